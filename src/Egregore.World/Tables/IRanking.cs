namespace Egregore.World.Shared;

/// <summary>The definition of a ranked field.</summary>
/// <param name="Name">The field's name in the schema.</param>
/// <param name="IsAscending">Whether the lowest score is the best.</param>
/// <param name="Score">Selects a row's score.</param>
/// <param name="Group">Selects the ranking to which a row belongs; null if there is only one.</param>
internal sealed record RankDefinition(
    string Name,
    bool IsAscending,
    Func<object, double> Score,
    Func<object, string>? Group
)
{
    public bool IsGrouped => Group is not null;

    public string GroupOf(object row) => Group?.Invoke(row) ?? "";

    /// <summary>The best score has the lowest order, and NaN the highest. Adding 0 turns -0 into 0.</summary>
    public double OrderOf(object row) =>
        Score(row) is var score && double.IsNaN(score) ? double.PositiveInfinity : (IsAscending ? score : -score) + 0.0;
}

/// <summary>A row with its rank, for code that does not know the row's type.</summary>
internal readonly record struct RankedObject(int Rank, object Row);

/// <summary>The rankings of one field, one for each group.</summary>
internal interface IRanking
{
    int CountOf(string group);

    List<RankedObject> Top(string group, int count);

    /// <summary>A row of the table, with up to <paramref name="count"/> neighbours on each side.</summary>
    List<RankedObject> Around(object row, int count);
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
