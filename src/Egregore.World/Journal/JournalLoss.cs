using System.Buffers.Binary;
using System.ComponentModel;

namespace Egregore.World.Journal;

/// <summary>The transactions that a journal has acknowledged, and can no longer supply.</summary>
/// <param name="Transactions">How many there are.</param>
/// <param name="IsExact">False if there may be more, because some groups cannot be counted.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record JournalLoss(long Transactions, bool IsExact)
{
    private const int RecordCountOffset = 24;

    /// <summary>As in <c>at least 3 transactions are missing</c>.</summary>
    public override string ToString() =>
        (IsExact, Transactions) switch
        {
            (false, 0) => "transactions may be missing",
            (_, 1) => $"{(IsExact ? "" : "at least ")}1 transaction is missing",
            _ => $"{(IsExact ? "" : "at least ")}{Transactions} transactions are missing",
        };

    /// <summary>Counts the records from a group on. A group that is gone had at least one.</summary>
    /// <param name="store">The journal.</param>
    /// <param name="firstGroup">The first group that could not be read to its end.</param>
    /// <param name="recordsKept">How many of its records could.</param>
    /// <param name="lastGroup">The last group that the journal is known to have had.</param>
    internal static JournalLoss Count(IJournalStore store, ulong firstGroup, int recordsKept, ulong lastGroup)
    {
        var records = 0L;
        var counted = 0L;
        var isExact = true;
        try
        {
            foreach (var group in store.ReadGroups(firstGroup))
            {
                lastGroup = Math.Max(lastGroup, group.Group);
                if (RecordsIn(group.Bytes.Span) is not { } count)
                    continue;
                records += count;
                counted++;
            }
        }
        catch (JournalStoreException exception) when (exception.Damaged)
        {
            isExact = false;
        }

        var uncounted = (long)(lastGroup + 1 - Math.Min(firstGroup, lastGroup + 1)) - counted;
        return new JournalLoss(Math.Max(0, records + uncounted - recordsKept), isExact && uncounted == 0);
    }

    /// <summary>Null if the group's header cannot be right.</summary>
    private static int? RecordsIn(ReadOnlySpan<byte> group) =>
        group.Length >= JournalFormat.GroupHeaderBytes
        && BinaryPrimitives.ReadInt32LittleEndian(group[RecordCountOffset..]) is > 0 and var count
        && count <= group.Length / JournalFormat.BodyHeaderBytes
            ? count
            : null;
}
