namespace Egregore.Server.Zones;

/// <summary>What all zones of the server's world share.</summary>
/// <param name="Post">Carries their messages.</param>
/// <param name="SideCellsMin">As <see cref="Game.ZoneCellsMin"/>; 0: zones never split.</param>
internal sealed record ZonedWorld(ZonePost Post, int SideCellsMin);
