namespace Egregore.World;

/// <summary>
/// A game's areas, and the reducer call for a crossing: the area, whether the crossing is an exit, and its time.
/// </summary>
internal sealed record AreaTriggers(IReadOnlyList<Area> Areas, Func<Area, bool, long, ReducerCall> CallOf);
