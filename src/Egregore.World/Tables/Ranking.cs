using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>A row of a <see cref="Ranking{TRow, TKey}"/>.</summary>
/// <param name="Rank">The rank, starting at 1. Equal scores share a rank, as in 1, 2, 2, 4.</param>
/// <param name="Row">The row.</param>
public readonly record struct RankedRow<TRow>(int Rank, TRow Row);

/// <summary>
/// The rows of a table in the order of a <c>[Ranked]</c> field, best first. Among equal scores, the one that was
/// reached earlier comes first. It includes what the running reducer has written, and is valid only during that call.
/// </summary>
/// <remarks>
/// In a prediction, a query or a visibility method, it has only the rows that the room has, with ties in key order.
/// </remarks>
public readonly struct Ranking<TRow, TKey>
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    private const int RowsMax = 1_000;

    private readonly Table<TRow, TKey> _table;
    private readonly int _field;
    private readonly string _group;

    internal Ranking(Table<TRow, TKey> table, int field, string group) =>
        (_table, _field, _group) = (table, field, group);

    /// <summary>The number of rows.</summary>
    public int Count => _table.Database.RecordOrReplay(Entries?.CountOf(_group) ?? 0);

    /// <summary>Null in a replay, which gets the recorded answers instead.</summary>
    private IRanking? Entries =>
        _table.Database.Recorded is not null
            ? null
            : _table.Source?.Rankings[_field] ?? new SortedRanking(_table, _table.Definition.Rankings[_field]);

    /// <summary>The rank of a key's row, from 1; null if the ranking has no such row.</summary>
    public int? RankOf(TKey key) => Around(key, 0) is [var own] ? own.Rank : null;

    /// <summary>The best rows.</summary>
    /// <param name="count">The maximum number of rows, 0 to 1,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The count is out of range.</exception>
    public IReadOnlyList<RankedRow<TRow>> Top(int count)
    {
        Check(count);
        return Read(Entries?.Top(_group, count) ?? []);
    }

    /// <summary>A key's row with its neighbours; empty if the ranking has no such row.</summary>
    /// <param name="key">The key of the row in the middle.</param>
    /// <param name="count">The maximum number of neighbours on each side, 0 to 1,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The count is out of range.</exception>
    public IReadOnlyList<RankedRow<TRow>> Around(TKey key, int count)
    {
        Check(count);
        var row = _table.Find(key);
        var isRanked = row is not null && _table.Definition.Rankings[_field].GroupOf(row) == _group;
        return Read((isRanked ? Entries?.Around(row!, count) : null) ?? []);
    }

    private static void Check(int count)
    {
        if (count is < 0 or > RowsMax)
            throw new ArgumentOutOfRangeException(nameof(count), count, $"It must be 0 to {RowsMax}.");
    }

    /// <summary>The journal stores the answer, because a replay does not have the other rows.</summary>
    private RankedRow<TRow>[] Read(List<RankedObject> found)
    {
        var db = _table.Database;
        var rows = new RankedRow<TRow>[Math.Clamp(db.RecordOrReplay(found.Count), 0, (2 * RowsMax) + 1)];
        for (var i = 0; i < rows.Length; i++)
        {
            var (rank, row) = db.Recorded is null ? (found[i].Rank, found[i].Row) : (0, _table.SeenRows!.Dequeue());
            db.Reads?.RecordSeen(_table, row);
            rows[i] = new RankedRow<TRow>(db.RecordOrReplay(rank), (TRow)row);
        }

        return rows;
    }
}

/// <summary>Ranks the few rows of a mirror or of a client's cache, by sorting them. Ties are in key order.</summary>
internal sealed class SortedRanking(Table table, RankDefinition field) : IRanking
{
    public int CountOf(string group) => Sort(group).Count;

    public List<RankedObject> Top(string group, int count) => Slice(Sort(group), 0, count);

    public List<RankedObject> Around(object row, int count)
    {
        var sorted = Sort(field.GroupOf(row));
        var at = sorted.FindIndex(entry => ReferenceEquals(entry.Row, row));
        return Slice(sorted, Math.Max(0, at - count), at + count + 1);
    }

    private static List<RankedObject> Slice(List<RankedObject> sorted, int from, int to) =>
        sorted.GetRange(from, Math.Min(to, sorted.Count) - from);

    private List<RankedObject> Sort(string group)
    {
        List<RankedObject> rows = [];
        foreach (var row in table.Objects)
        {
            // Until the rows are sorted, the rank holds their position in key order.
            if (field.GroupOf(row) == group)
                rows.Add(new RankedObject(rows.Count, row));
        }

        rows.Sort((one, other) => Compare(one, other) is not 0 and var order ? order : one.Rank - other.Rank);
        for (var i = 0; i < rows.Count; i++)
            rows[i] = rows[i] with { Rank = i > 0 && Compare(rows[i - 1], rows[i]) == 0 ? rows[i - 1].Rank : i + 1 };
        return rows;
    }

    private int Compare(RankedObject one, RankedObject other) =>
        field.OrderOf(one.Row).CompareTo(field.OrderOf(other.Row));
}
