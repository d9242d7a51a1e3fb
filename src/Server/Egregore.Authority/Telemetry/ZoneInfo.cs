namespace Egregore.Authority.Telemetry;

/// <summary>A zone that is awake, as it last reported to the main world.</summary>
/// <param name="Name">Such as <c>z-1-0</c>; the main world is <c>z-0-0</c>.</param>
/// <param name="Parent">The zone from which it was split; empty if there is none.</param>
/// <param name="SideCells">Cells along one side.</param>
/// <param name="SplitOff">Its quadrants that are zones of their own, 0 to 4.</param>
/// <param name="Players">The number of connected players.</param>
/// <param name="LoadPercent">Its load.</param>
/// <param name="Step">Its level of load shedding: a name of <see cref="Zones.LoadStep"/>.</param>
/// <param name="LagMs">How far its time is behind the clock.</param>
public sealed record ZoneInfo(
    string Name,
    string Parent,
    int SideCells,
    int SplitOff,
    int Players,
    int LoadPercent,
    string Step,
    long LagMs
);
