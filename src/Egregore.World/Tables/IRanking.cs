namespace Egregore.World;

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
    /// <summary>Whether players may watch it, unless its table is hidden.</summary>
    public bool IsPublic { get; init; }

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
