using System.ComponentModel;

namespace Egregore.World.Rollback;

/// <summary>The first place in which two runs of the same ticks differ.</summary>
/// <param name="Tick">The tick after which they were compared.</param>
/// <param name="Expected">A row, or the description of a player; null if the first run has no more.</param>
/// <param name="Actual">The same item of the second run. Both are null if only checksums have differed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StateDifference(long Tick, object? Expected, object? Actual)
{
    public override string ToString() =>
        $"{Finding}. Simulated code must depend only on public tables and inputs, and must keep nothing in fields.";

    private string Finding =>
        (Expected ?? Actual) is null
            ? $"Shortly before tick {Tick}, the client's checksum differed from the server's, but no row differs now"
            : $"After tick {Tick}, {Expected ?? "nothing"} was expected, but the client has {Actual ?? "nothing"}";
}
