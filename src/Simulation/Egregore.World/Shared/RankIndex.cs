using System.Buffers.Binary;
using System.Security.Cryptography;
using Egregore.Wire;

namespace Egregore.World.Shared;

/// <summary>The definition of a ranked field.</summary>
/// <param name="Name">The field's name in the schema.</param>
/// <param name="IsAscending">Whether the lowest score is the best.</param>
/// <param name="IsGrouped">Whether each value of another field has its own ranking.</param>
internal abstract record RankDefinition(string Name, bool IsAscending, bool IsGrouped);

internal sealed record RankDefinition<TRow>(
    string Name,
    bool IsAscending,
    Func<TRow, double> Score,
    Func<TRow, string>? Group
) : RankDefinition(Name, IsAscending, Group is not null);

/// <summary>A row with its rank, for code that does not know the row's type.</summary>
internal readonly record struct RankedObject(int Rank, object Row, double Score, string Key);

/// <summary>The rankings of one field, for code that does not know the row's type.</summary>
internal interface IRankIndex
{
    /// <summary>Increases with each change to a group's ranking; 0 for an empty group.</summary>
    long VersionOf(string group);

    int CountOf(string group);

    /// <summary>A row's position from 0, without ties; -1 if the row is in another group.</summary>
    int PositionOf(string group, object row);

    /// <summary>The rows at up to <paramref name="count"/> positions.</summary>
    IEnumerable<RankedObject> Range(string group, int from, int count);
}

/// <summary>Keeps a table's rows sorted by score and then by arrival, in one list for each group.</summary>
/// <remarks>
/// A list consists of sorted chunks. A position costs two binary searches and the sum of the earlier chunks' sizes,
/// which is about 3,000 additions for a million rows.
/// <para>
/// Players choose their ids, so keys must not break ties. The shared journal stores a <see cref="RankStamp"/> for each
/// entry instead. Its id covers the score, so it never changes while its entry exists: a write adds the new stamp,
/// changes the row, and then deletes the old stamp. Rollbacks, recovery and other nodes follow the same steps, and a
/// snapshot has the stamps before the rows. Rows without a stamp come first, in key order.
/// </para>
/// </remarks>
internal sealed class RankIndex<TRow, TKey>(
    RankDefinition<TRow> definition,
    TableDefinition<TRow, TKey> table,
    Database db
) : IRankIndex
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
{
    private const int ChunkEntriesMax = 512;

    private readonly Dictionary<string, Board> _boards = new(StringComparer.Ordinal);
    private long _version;

    public string Name => definition.Name;

    /// <summary>Null except in the database of the shared journal.</summary>
    private Table<RankStamp, ulong>? Stamps => db.Find(WorldBuilder.RankStampsName) as Table<RankStamp, ulong>;

    /// <summary>Before a write: puts a row with a new score after the rows that already have that score.</summary>
    public void AddStamp(TRow? before, TRow? after)
    {
        if (after is null || HaveSameScore(before, after) || Stamps is not { } stamps)
            return;
        var (order, number) = (OrderOf(after), 1L);
        if (_boards.TryGetValue(GroupOf(after), out var board))
        {
            var (chunk, at) = Find(board, new Entry(order, long.MaxValue, after));
            Entry? last =
                at > 0 ? board.Chunks[chunk][at - 1]
                : chunk > 0 ? board.Chunks[chunk - 1][^1]
                : null;
            number += last?.Order == order ? last.Value.Stamp : 0;
        }

        var id = StampIdOf(after);
        db.AllowChanges(1);
        stamps.ApplyRow(id, new RankStamp { Id = id, Number = number });
    }

    /// <summary>After a write: deletes the stamp of the earlier score.</summary>
    public void RemoveStamp(TRow? before, TRow? after)
    {
        if (before is null || HaveSameScore(before, after) || Stamps is not { } stamps)
            return;
        db.AllowChanges(1);
        stamps.ApplyRow(StampIdOf(before), null);
    }

    public void Change(TRow? before, TRow? after)
    {
        if (before is not null)
        {
            var board = _boards[GroupOf(before)];
            var (chunk, at) = Find(board, EntryOf(before));
            board.Chunks[chunk].RemoveAt(at);
            if (board.Chunks[chunk].Count == 0)
                board.Chunks.RemoveAt(chunk);
            board.Version = ++_version;
            if (--board.Count == 0)
                _boards.Remove(GroupOf(before));
        }

        if (after is not null)
            Insert(after);
    }

    public void Rebuild(OrderedMap<TKey, TRow> rows)
    {
        _boards.Clear();
        foreach (var row in rows)
            Insert(row);
    }

    public long VersionOf(string group) => _boards.GetValueOrDefault(group)?.Version ?? 0;

    public int CountOf(string group) => _boards.GetValueOrDefault(group)?.Count ?? 0;

    public int PositionOf(string group, object row) =>
        GroupOf((TRow)row) == group ? CountBefore(_boards[group], EntryOf((TRow)row)) : -1;

    public IEnumerable<RankedObject> Range(string group, int from, int count)
    {
        if (!_boards.TryGetValue(group, out var board))
            yield break;
        var (start, rank, previous) = (0, 0, 0.0);
        foreach (var chunk in board.Chunks)
        {
            for (var at = Math.Max(0, from - start); at < chunk.Count; at++)
            {
                if (count-- <= 0)
                    yield break;
                var (order, _, row) = chunk[at];
                // Equal scores share the rank of the first of them.
                rank =
                    rank == 0 ? CountBefore(board, new Entry(order, long.MinValue, row)) + 1
                    : order == previous ? rank
                    : start + at + 1;
                previous = order;
                yield return new RankedObject(
                    rank,
                    row,
                    definition.Score(row),
                    FormattableString.Invariant($"{table.Key(row)}")
                );
            }

            start += chunk.Count;
        }
    }

    private void Insert(TRow row)
    {
        var (group, entry) = (GroupOf(row), EntryOf(row));
        if (!_boards.TryGetValue(group, out var board))
            _boards.Add(group, board = new Board());
        if (board.Count == 0)
            board.Chunks.Add([]);
        var (index, at) = Find(board, entry);
        var chunk = board.Chunks[index];
        chunk.Insert(at, entry);
        (board.Count, board.Version) = (board.Count + 1, ++_version);
        if (chunk.Count < ChunkEntriesMax)
            return;
        board.Chunks.Insert(index + 1, chunk[(ChunkEntriesMax / 2)..]);
        chunk.RemoveRange(ChunkEntriesMax / 2, ChunkEntriesMax / 2);
    }

    private string GroupOf(TRow row) => definition.Group?.Invoke(row) ?? "";

    /// <summary>The best score has the lowest order, and NaN the highest.</summary>
    private double OrderOf(TRow row) =>
        definition.Score(row) is var score && double.IsNaN(score) ? double.PositiveInfinity
        : definition.IsAscending ? score
        : -score;

    private bool HaveSameScore(TRow? one, TRow? other) =>
        one is not null && other is not null && OrderOf(one) == OrderOf(other) && GroupOf(one) == GroupOf(other);

    private Entry EntryOf(TRow row) => new(OrderOf(row), Stamps?.Find(StampIdOf(row))?.Number ?? 0, row);

    /// <summary>A cryptographic hash, so that no player can force a collision with the stamp of another row.</summary>
    private ulong StampIdOf(TRow row)
    {
        var (bytes, key) = (db.Scratch, table.Key(row));
        bytes.Clear();
        bytes.UInt32(table.Id);
        bytes.Text(definition.Name);
        bytes.Text(GroupOf(row));
        // Adding 0 turns -0 into 0, which it equals.
        bytes.Int64(BitConverter.DoubleToInt64Bits(OrderOf(row) + 0.0));
        bytes.Advance(table.Codec.Write(key, bytes.GetSpan(table.Codec.SizeBytes(key))));
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(bytes.Written.Span, hash);
        return BinaryPrimitives.ReadUInt64LittleEndian(hash);
    }

    private int CountBefore(Board board, in Entry entry)
    {
        var (chunk, count) = Find(board, entry);
        for (var i = 0; i < chunk; i++)
            count += board.Chunks[i].Count;
        return count;
    }

    /// <summary>Returns an entry's position, or the position at which to insert it.</summary>
    private (int Chunk, int At) Find(Board board, in Entry entry)
    {
        var (low, high) = (0, board.Chunks.Count - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = IsBefore(board.Chunks[middle][^1], entry) ? (middle + 1, high) : (low, middle);
        }

        var (index, chunk) = (low, board.Chunks[low]);
        (low, high) = (0, chunk.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = IsBefore(chunk[middle], entry) ? (middle + 1, high) : (low, middle);
        }

        return (index, low);
    }

    private bool IsBefore(in Entry one, in Entry other)
    {
        if (one.Order != other.Order)
            return one.Order < other.Order;
        if (one.Stamp != other.Stamp)
            return one.Stamp < other.Stamp;
        var (left, right) = (table.Key(one.Row), table.Key(other.Row));
        return (left is string text ? string.CompareOrdinal(text, right as string) : left.CompareTo(right)) < 0;
    }

    private readonly record struct Entry(double Order, long Stamp, TRow Row);

    private sealed class Board
    {
        public List<List<Entry>> Chunks { get; } = [];

        public int Count { get; set; }

        public long Version { get; set; }
    }
}
