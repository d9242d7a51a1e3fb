namespace Egregore.World;

/// <summary>
/// A binary diff between two versions of a row with the same length: a sequence of runs, and then a zero byte. A run
/// starts with a byte whose high half counts unchanged bytes, and whose low half counts the new bytes that follow.
/// Longer spans take several runs. A patch is idempotent.
/// </summary>
internal static class RowPatch
{
    private const int HalfMax = 15;

    /// <summary>
    /// Writes the patch and returns its length. Returns 0 if the rows differ in length, or if the patch does not fit in
    /// <paramref name="destination"/>.
    /// </summary>
    public static int Write(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, Span<byte> destination)
    {
        if (before.Length != after.Length)
        {
            return 0;
        }
        var length = 0;
        var from = 0;
        while (from < after.Length)
        {
            var at = from + before[from..].CommonPrefixLength(after[from..]);
            if (at == after.Length)
            {
                break;
            }
            var to = at + 1;
            // Include a single unchanged byte in the run, because starting a new run would also cost one byte.
            while (
                to < after.Length
                && (before[to] != after[to] || (to + 1 < after.Length && before[to + 1] != after[to + 1]))
            )
            {
                to++;
            }
            for (var skip = at - from; from < to; skip = at - from)
            {
                var stays = Math.Min(skip, HalfMax);
                var others = stays < skip ? 0 : Math.Min(to - at, HalfMax);
                if (length + 1 + others >= destination.Length)
                {
                    return 0;
                }
                destination[length++] = (byte)(stays << 4 | others);
                after.Slice(at, others).CopyTo(destination[length..]);
                length += others;
                at += others;
                from += stays + others;
            }
        }
        if (length == destination.Length)
        {
            return 0;
        }
        destination[length] = 0;
        return length + 1;
    }

    /// <summary>
    /// Applies the first patch in <paramref name="patches"/>, and advances past it. Returns false if the patch is
    /// unterminated, or extends beyond the row.
    /// </summary>
    public static bool TryApply(scoped Span<byte> row, ref ReadOnlySpan<byte> patches)
    {
        var at = 0;
        while (!patches.IsEmpty)
        {
            int run = patches[0];
            if (run == 0)
            {
                patches = patches[1..];
                return true;
            }
            var others = run & HalfMax;
            at += run >> 4;
            if (at + others > row.Length || 1 + others > patches.Length)
            {
                return false;
            }
            patches.Slice(1, others).CopyTo(row[at..]);
            at += others;
            patches = patches[(1 + others)..];
        }
        return false;
    }
}
