using System.ComponentModel;

namespace Egregore.World;

/// <summary>The viewer or team for which a table's visibility rule runs.</summary>
/// <param name="Player">The viewer; the default value if the rule runs for a team.</param>
/// <param name="Team">The team, if the rule runs for one.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Observer(PeerId Player, int Team);

/// <summary>A table's visibility rule. It has either <see cref="Test"/> or <see cref="Select"/>.</summary>
/// <param name="IsByTeam">Whether it runs once for each team, and not for each player.</param>
/// <param name="ReadsPositions">Whether it may read players' positions and the time.</param>
internal sealed record RowRule<TRow>(bool IsByTeam, bool ReadsPositions)
{
    public Func<Observer, TRow, Database, bool>? Test { get; init; }

    /// <summary>Whether two versions of a row differ in a field that the test reads; null if that is unknown.</summary>
    public Func<TRow, TRow, bool>? InputsDiffer { get; init; }

    public Func<Observer, IEnumerable<TRow>>? Select { get; init; }
}
