namespace Egregore.World.Replication;

/// <summary>
/// The difference between two strings of bytes: the new length; for each run of changed bytes its gap plus 1, its
/// length and the bytes; and 0. The numbers are varints. Bytes beyond the old string count as 0.
/// </summary>
internal static class ByteRuns
{
    public static void Write(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, PartWriter writer)
    {
        writer.Varint((ulong)after.Length);
        for (int end = 0, start = 0; start < after.Length; start++)
        {
            var isPadding = start - Math.Max(end, before.Length) >= RowLayout.ExpansionMax;
            if (after[start] == (start < before.Length ? before[start] : 0) && !isPadding)
                continue;
            writer.Varint((ulong)(start - end) + 1);
            // A new run costs two bytes, so it takes three unchanged ones to end this one.
            end = start + 1;
            for (var at = end; at < after.Length && at < end + 3; at++)
                end = after[at] == (at < before.Length ? before[at] : 0) ? end : at + 1;
            writer.Varint((ulong)(end - start));
            writer.Raw(after[start..end]);
            start = end;
        }

        writer.Varint(0);
    }

    /// <summary>Reads the runs that follow the length. Returns false if one exceeds it.</summary>
    /// <param name="reader">Stands after the length.</param>
    /// <param name="length">The new length.</param>
    /// <param name="bytes">The old string, cut or padded to that length; empty to skip the runs.</param>
    public static bool TryApply(ref PartReader reader, int length, Span<byte> bytes)
    {
        for (long at = 0, gap; (gap = reader.Count()) > 0; )
        {
            var run = reader.Raw((uint)reader.Count());
            at += gap - 1 + run.Length;
            if (at > length)
                return false;
            if (!bytes.IsEmpty)
                run.CopyTo(bytes[((int)at - run.Length)..]);
        }

        return true;
    }
}
