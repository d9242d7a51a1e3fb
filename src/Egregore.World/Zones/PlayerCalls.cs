namespace Egregore.World.Zones;

/// <summary>
/// Records which scheduled calls move with a player. Unlike the player's rows, they are never copied to a neighbour,
/// which would run them too.
/// </summary>
internal static class PlayerCalls
{
    private const string IndexName = "player";

    public static TableDefinition<PlayerCall, ScheduledId> Define(int ordinal, KeyCodec<ScheduledId> codec) =>
        new TableDefinition<PlayerCall, ScheduledId>("$player_calls", ordinal, IdOf, codec) { IsSystem = true }.Index(
            IndexName,
            static call => new PeerId(call.High, call.Low)
        );

    /// <exception cref="ReducerRejectedException">The player is in another zone.</exception>
    public static void Add(Database db, ScheduledId id, PeerId player)
    {
        if (db.Definition.PlayerCalls is not { } calls || player.IsNone)
            return;
        db.GuardPlayer?.Invoke(player);
        var call = new PlayerCall
        {
            Id = id.Number,
            At = id.AtMs,
            High = player.High,
            Low = player.Low,
        };
        db.Table(calls).Insert(call);
    }

    /// <summary>A player's scheduled calls, and their records here.</summary>
    public static IEnumerable<(Table Table, object Row)> RowsOf(Database db, PeerId player)
    {
        var (scheduled, records) = (db.Table(db.Definition.Scheduled), db.Table(db.Definition.PlayerCalls!));
        foreach (var record in records.Where(IndexName, player))
        {
            var call = scheduled.Find(IdOf(record));
            Protocol.Invariant.Check(call is not null);
            yield return (scheduled, call);
            yield return (records, record);
        }
    }

    private static ScheduledId IdOf(PlayerCall call) => new(call.At, call.Id);
}
