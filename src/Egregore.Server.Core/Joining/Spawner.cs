using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Joining;

/// <summary>Gives a player an avatar before the game's <c>OnJoin</c> runs for it.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Spawner(Transactor transactor, Seating seating, BotSeating? bots, WorldLog log)
{
    /// <summary>Returns when the player's position was stored; null if the game's motion failed to spawn it.</summary>
    /// <inheritdoc cref="Seating.Prepare" path="/param"/>
    public long? TrySpawn(PeerId player, Session? old)
    {
        try
        {
            bots?.HandBack(player);
            return seating.Prepare(player, old);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            log.RuleFailed("the motion's Start", e);
            return null;
        }
    }

    /// <summary>Refills the non-durable tables, in the order of the joins, before any other reducer runs.</summary>
    public void RebuildRows(long nowMs)
    {
        if (!transactor.Definition.HasNonDurableTables)
            return;
        Rooms.Rebuild(transactor, nowMs);
        var names = transactor.Db.Table<KeptName, string>();
        var peers = transactor.Sessions.All.Select(state => state.Peer).Union(BotSeats.Of(transactor.Db));
        foreach (var peer in peers.OrderBy(peer => names.Find(peer.ToString())?.Came).ToArray())
        {
            if (Presence.Spectators(transactor.Db).Find(peer) is { } spectator)
            {
                transactor.Rebuild("OnSpectatorJoin", Presence.Spectate(peer, spectator.Name), peer, nowMs);
            }
            else if (TrySpawn(peer, old: null) is not null)
            {
                transactor.Rebuild("OnJoin", new ReducerCall(EngineNames.Connect, default), peer, nowMs);
                transactor.Simulation.Avatars.Remove(peer);
            }
        }
    }
}
