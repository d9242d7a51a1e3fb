namespace Egregore.Server.Core.Telemetry;

/// <summary>A zone that is awake, as it last reported to the main world.</summary>
/// <param name="Name">Such as <c>z-1-0</c>; the main world is <c>z-0-0</c>.</param>
/// <param name="Players">The number of connected players.</param>
/// <param name="LoadPercent">Its load.</param>
/// <param name="Step">Its level of load shedding: a name of <see cref="Zones.LoadStep"/>.</param>
/// <param name="LagMs">How far its time is behind the clock.</param>
public sealed record ZoneInfo(string Name, int Players, int LoadPercent, string Step, long LagMs);
