using Egregore.Protocol;
using Egregore.World.Zones;

namespace Egregore.World.Journal;

/// <summary>
/// Earlier versions split a busy zone into quadrants, each with its own journal. This version would never open those,
/// so it refuses a zone that still depends on one (decision 155).
/// </summary>
internal static class SplitZoneCheck
{
    /// <summary>The stored table that says which quadrants are zones of their own.</summary>
    public const string QuadrantsTable = "$deeds";

    private const string RowsInTransitTable = "$land";

    /// <summary>What a quadrant still has of this zone, and what to do about it; null if it has nothing.</summary>
    public static string? FindProblem(SnapshotTarget loaded)
    {
        if (RowsOf(loaded, RowsInTransitTable).Any() || RowsOf(loaded, QuadrantsTable).Any(IsSplitOff))
        {
            return "a zone is split into quadrants, which this version of Egregore does not support. Run the previous "
                + "version until the console shows that they have merged";
        }
        var players = loaded.Db.Definition.Moved is { } moved ? loaded.Db.Table(moved).Rows.Count(IsInQuadrant) : 0;
        return players == 0
            ? null
            : $"{SchemaWording.Count(players, "player")} left this zone for a quadrant of a split zone, which this "
                + "version of Egregore does not support. Their rows may still be there, so keep the previous version";
    }

    private static IEnumerable<byte[]> RowsOf(SnapshotTarget loaded, string name) =>
        loaded.Retained.Tables.Where(table => table.Table.Name == name).SelectMany(table => table.Rows.Values);

    private static bool IsSplitOff(byte[] row) =>
        LandDeed.TryRead(row, out var deed) != VerifyError.None || deed!.Number % 2 == 1;

    private static bool IsInQuadrant(MovedPlayer player) => player.Zone != "" && !ZoneId.TryParse(player.Zone, out _);
}
