using Egregore.Wire;

namespace Egregore.World.Shared;

/// <summary>What a game has registered of a ranked field.</summary>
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
    /// <summary>Rises with each change of a group's ranking; 0 for an empty group.</summary>
    long VersionOf(string group);

    int CountOf(string group);

    /// <summary>A row's position from 0, without ties; -1 if the row is in another group.</summary>
    int PositionOf(string group, object row);

    /// <summary>The rows at up to <paramref name="count"/> positions.</summary>
    IEnumerable<RankedObject> Range(string group, int from, int count);
}

/// <summary>Keeps a table's rows sorted by score and key, in one list for each group.</summary>
/// <remarks>
/// A list consists of sorted chunks. A position costs two binary searches and the sum of the earlier chunks' sizes,
/// which is about 3,000 additions for a million rows.
/// </remarks>
internal sealed class RankIndex<TRow, TKey>(RankDefinition<TRow> definition, Func<TRow, TKey> keyOf) : IRankIndex
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
{
    private const int ChunkEntriesMax = 512;

    private readonly Dictionary<string, Board> _boards = new(StringComparer.Ordinal);
    private long _version;

    public string Name => definition.Name;

    public void Change(TRow? before, TRow? after)
    {
        if (before is not null)
        {
            var board = _boards[GroupOf(before)];
            var (chunk, at) = Find(board, OrderOf(before), before);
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

    public long VersionOf(string group) => _boards.GetValueOrDefault(group)?.Version ?? 0;

    public int CountOf(string group) => _boards.GetValueOrDefault(group)?.Count ?? 0;

    public int PositionOf(string group, object row) =>
        GroupOf((TRow)row) == group ? CountBefore(_boards[group], OrderOf((TRow)row), (TRow)row) : -1;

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
                var (order, row) = chunk[at];
                // Equal scores share the rank of the first of them.
                rank =
                    rank == 0 ? CountBefore(board, order, null) + 1
                    : order == previous ? rank
                    : start + at + 1;
                previous = order;
                yield return new RankedObject(
                    rank,
                    row,
                    definition.Score(row),
                    FormattableString.Invariant($"{keyOf(row)}")
                );
            }

            start += chunk.Count;
        }
    }

    private void Insert(TRow row)
    {
        var (group, order) = (GroupOf(row), OrderOf(row));
        if (!_boards.TryGetValue(group, out var board))
            _boards.Add(group, board = new Board());
        if (board.Count == 0)
            board.Chunks.Add([]);
        var (index, at) = Find(board, order, row);
        var chunk = board.Chunks[index];
        chunk.Insert(at, new Entry(order, row));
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

    private int CountBefore(Board board, double order, TRow? row)
    {
        var (chunk, count) = Find(board, order, row);
        for (var i = 0; i < chunk; i++)
            count += board.Chunks[i].Count;
        return count;
    }

    /// <summary>Where a row is or belongs; without a row, where the rows of that order begin.</summary>
    private (int Chunk, int At) Find(Board board, double order, TRow? row)
    {
        var (low, high) = (0, board.Chunks.Count - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = IsBefore(board.Chunks[middle][^1], order, row) ? (middle + 1, high) : (low, middle);
        }

        var (index, chunk) = (low, board.Chunks[low]);
        (low, high) = (0, chunk.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = IsBefore(chunk[middle], order, row) ? (middle + 1, high) : (low, middle);
        }

        return (index, low);
    }

    private bool IsBefore(Entry entry, double order, TRow? row)
    {
        if (entry.Order != order || row is null)
            return entry.Order < order;
        var (left, right) = (keyOf(entry.Row), keyOf(row));
        return (left is string text ? string.CompareOrdinal(text, right as string) : left.CompareTo(right)) < 0;
    }

    private readonly record struct Entry(double Order, TRow Row);

    private sealed class Board
    {
        public List<List<Entry>> Chunks { get; } = [];

        public int Count { get; set; }

        public long Version { get; set; }
    }
}
