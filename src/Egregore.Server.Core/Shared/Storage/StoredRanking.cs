using System.Buffers.Binary;
using System.Text;
using Egregore.World;

namespace Egregore.Server.Core.Shared;

/// <summary>The rankings of one field as entries, of which only those that are read need to be in memory.</summary>
/// <remarks>
/// <para>
/// Each row has an entry whose key sorts by group, score and stamp, so neighbours are a range query. Players choose
/// their ids, so the stamp breaks ties: it grows with the time at which the score was reached.
/// </para>
/// <para>
/// A rank is one more than the number of better scores. A radix tree over the eight bytes of a score holds these
/// numbers: each node is one entry, and lists how many rows are under each of its digits. So a rank costs eight
/// lookups, whatever the number of rows, and all eight keys are known in advance.
/// </para>
/// </remarks>
internal sealed class StoredRanking(OnDemandTable rows, TableDefinition table, int ordinal, EntryCache cache) : IRanking
{
    // A node is a list of a digit and an i32 count, sorted by digit.
    private const int ChildBytes = 1 + sizeof(int);
    private const int AllDigits = 256;

    private readonly RankDefinition _field = table.Rankings[ordinal];

    /// <summary>Changes the count of a node's digit. Returns the new node, or null if it is empty.</summary>
    public static byte[]? Add(ReadOnlySpan<byte> node, byte digit, int change)
    {
        var at = 0;
        while (at < node.Length && node[at] < digit)
            at += ChildBytes;
        var exists = at < node.Length && node[at] == digit;
        var count = change + (exists ? BinaryPrimitives.ReadInt32LittleEndian(node[(at + 1)..]) : 0);
        Span<byte> child = [digit, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32LittleEndian(child[1..], count);
        byte[] changed = [.. node[..at], .. count > 0 ? child : [], .. node[(exists ? at + ChildBytes : at)..]];
        return changed.Length == 0 ? null : changed;
    }

    public int CountOf(string group) => CountBelow(Prefix(EntryKeys.RankCounts, group), AllDigits);

    public List<RankedObject> Top(string group, int count)
    {
        var prefix = Prefix(EntryKeys.Rank, group);
        return Rank(cache.Scan(EntryKeys.Under(prefix, count)), prefix, position: 0);
    }

    public List<RankedObject> Around(object row, int count)
    {
        var (keyPart, stamps) = rows.Locate(row);
        var (own, all) = (
            KeyOf(row, stamps[ordinal], keyPart),
            EntryKeys.Under(Prefix(EntryKeys.Rank, _field.GroupOf(row)))
        );
        var entries = cache.Scan(new KeyRange(all.From, own, count, IsReversed: true));
        entries.Reverse();
        entries.AddRange(cache.Scan(new KeyRange(own, all.To, count + 1)));
        return Rank(entries, all.From, position: null);
    }

    public byte[] KeyOf(object row, long stamp, byte[] keyPart) =>
        [
            .. Prefix(EntryKeys.Rank, _field.GroupOf(row)),
            .. OrderOf(row),
            .. EntryKeys.Number((ulong)stamp),
            .. keyPart,
        ];

    /// <summary>The nodes that count a row, each with the row's digit.</summary>
    public IEnumerable<(byte[] Node, byte Digit)> PathOf(object? row)
    {
        if (row is null)
            yield break;
        var (root, order) = (Prefix(EntryKeys.RankCounts, _field.GroupOf(row)), OrderOf(row));
        for (var depth = 0; depth < order.Length; depth++)
            yield return ([.. root, .. order[..depth]], order[depth]);
    }

    /// <summary>Counts a row under its new score. Returns false if its score and group are the same.</summary>
    public bool TryMove(object? before, object? after)
    {
        if (before is not null && after is not null && PlaceOf(before) == PlaceOf(after))
            return false;
        foreach (var (row, change) in (ReadOnlySpan<(object?, int)>)[(before, -1), (after, 1)])
        {
            foreach (var (key, digit) in PathOf(row))
            {
                var node = cache.Find(key)?.Value;
                cache.Write(new EntryChange(key, node, Add(node, digit, change)));
            }
        }

        return true;
    }

    private (string, double) PlaceOf(object row) => (_field.GroupOf(row), _field.OrderOf(row));

    /// <param name="entries">Consecutive entries of one ranking.</param>
    /// <param name="prefix">What their keys begin with.</param>
    /// <param name="position">The number of rows before the first; null if that is unknown.</param>
    private List<RankedObject> Rank(List<EntryCache.Entry> entries, byte[] prefix, int? position)
    {
        List<RankedObject> ranked = [];
        foreach (var entry in entries)
        {
            if (rows.FindPart(entry.Key.AsSpan(prefix.Length + (2 * sizeof(long)))) is not { } row)
                continue;
            var isTie = ranked.Count > 0 && _field.OrderOf(ranked[^1].Row) == _field.OrderOf(row);
            var rank = isTie ? ranked[^1].Rank : 1 + (position ?? PathOf(row).Sum(at => CountBelow(at.Node, at.Digit)));
            // The first entry may be anywhere among its ties, but a later score begins at its rank.
            position = ranked.Count > 0 && !isTie ? rank : position + 1;
            ranked.Add(new RankedObject(rank, row));
        }

        return ranked;
    }

    private int CountBelow(byte[] key, int digit)
    {
        var count = 0;
        for (var node = (cache.Find(key)?.Value).AsSpan(); !node.IsEmpty && node[0] < digit; node = node[ChildBytes..])
            count += BinaryPrimitives.ReadInt32LittleEndian(node[1..]);
        return count;
    }

    private byte[] Prefix(byte kind, string group) =>
        [.. rows.Generation.Of(kind), (byte)ordinal, .. EntryKeys.Part(Encoding.UTF8.GetBytes(group))];

    /// <summary>
    /// Bytes that sort as the numbers do: the sign bit is flipped, and all bits of a negative number.
    /// </summary>
    private byte[] OrderOf(object row)
    {
        var bits = BitConverter.DoubleToInt64Bits(_field.OrderOf(row));
        return EntryKeys.Number((ulong)(bits < 0 ? ~bits : bits | long.MinValue));
    }
}
