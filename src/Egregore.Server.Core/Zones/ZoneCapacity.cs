namespace Egregore.Server.Core.Zones;

/// <summary>Holds a zone to its limits for the seats that arrive from other zones.</summary>
internal sealed class ZoneCapacity(Database db, int spectatorsMax)
{
    /// <summary>Call it in the transaction of an arrival: only the seat's rows tell of which kind it is.</summary>
    /// <exception cref="ReducerRejectedException">The zone has no room for it.</exception>
    public void Admit(PeerId seat)
    {
        if (BotSeats.Find(db, seat) is { IsStandIn: false } && BotSeats.Of(db).Length > BotSeats.CountMax)
            throw new ReducerRejectedException($"that part of the world has {BotSeats.CountMax} bots");
        if (Presence.Spectators(db).Contains(seat) && Presence.Spectators(db).Count > spectatorsMax)
            throw new ReducerRejectedException($"that part of the world has {spectatorsMax} spectators");
    }
}
