namespace Egregore.World.Zones;

/// <summary>
/// The scheduled calls that move with a player. Unlike the player's rows, they are never copied to a neighbour,
/// which would run them too.
/// </summary>
internal static class PlayerCalls
{
    /// <summary>A player's scheduled calls, and their records here.</summary>
    public static IEnumerable<(Table Table, object Row)> RowsOf(Database db, PeerId player)
    {
        var (scheduled, records) = (db.Table(db.Definition.Scheduled), db.Table(db.Definition.PlayerCalls!));
        foreach (var record in records.Where(WorldDefinition.PlayerCallsIndex, player))
        {
            var call = scheduled.Find(records.Typed.Key(record));
            Protocol.Invariant.Check(call is not null);
            yield return (scheduled, call);
            yield return (records, record);
        }
    }
}
