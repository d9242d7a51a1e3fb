using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Movement;

/// <summary>The time in which a world has not run, before its start.</summary>
/// <param name="StartMs">The world's time in its journal.</param>
/// <param name="EndMs">When it was recovered.</param>
internal readonly record struct Downtime(long StartMs, long EndMs);

/// <summary>Puts seats of every kind into the world, and takes them out of it.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Seating(
    WorldSettings settings,
    Transactor transactor,
    SessionTable sessions,
    SeatTable seats,
    SeatBodies bodies,
    SteppedSeats stepped,
    PositionStore positions,
    NeighbourSender neighbours,
    Corrections corrections,
    RollbackMatch? rollback,
    WorldLog log,
    Downtime downtime
)
{
    // The maximum duration of movement that is preserved during a handoff between zones.
    private const int HandoffMsMax = 3_000;

    // After a restart, returning players keep at most this much of their movement.
    private const int OutageMsMax = 60_000;

    // An outage lasts until clients have had this long to notice its end.
    private const int ReconnectMs = 5_000;

    private readonly IMotion _motion = settings.Motion;
    private readonly Simulation _simulation = transactor.Simulation;
    private readonly byte[] _state = new byte[settings.Motion.StateSizeBytes];

    /// <summary>The stored state of a player who is not here; empty if the motion fails.</summary>
    public ReadOnlySpan<byte> Restore(PeerId player)
    {
        try
        {
            using var scope = transactor.Db.Meter.Begin();
            _motion.Restore(player, transactor.Db, _state);
            return _state;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            log.RuleFailed("the motion's Start", e);
            return [];
        }
    }

    /// <summary>
    /// Gives reducers the state of a player who is about to join, so that <c>OnJoin</c> can read and change it.
    /// </summary>
    /// <param name="player">The player.</param>
    /// <param name="old">Its earlier session, if that is still here.</param>
    /// <returns>The time of the stored state; 0 if there is none.</returns>
    public long Prepare(PeerId player, Session? old)
    {
        // A reducer may have moved its ghost since the last tick.
        if (old is null && _simulation.Avatars.Get(player) is { Changes: not AvatarChanges.None })
            stepped.CollectChanges(hasStepped: false);
        using var scope = transactor.Db.Meter.Begin();
        var avatar = old?.Seat.Avatar;
        var storedMs = avatar is null ? _motion.Restore(player, transactor.Db, _state) : 0;
        _simulation.Avatars.Set(player, avatar?.State ?? _state);
        return storedMs;
    }

    /// <summary>
    /// Steps a session's seat with the inputs of its new connection. Call <see cref="Prepare"/> first.
    /// </summary>
    /// <param name="session">The session.</param>
    /// <param name="opening">How it was opened.</param>
    /// <param name="storedMs">The result of <see cref="Prepare"/>.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Attach(Session session, in SessionOpening opening, long storedMs, long nowMs)
    {
        var seat = session.Seat;
        if (session.IsSpectator)
        {
            // Its camera starts where a player would.
            seat.Watch(new byte[_motion.StateSizeBytes]);
            _motion.Start(seat.Id, seat.State);
            seat.Camera = _motion.Position(seat.State);
            return;
        }

        var catchUpFromMs = seat.Avatar is null ? FindCatchUpStart(opening, storedMs, nowMs) : null;
        SetState(seat, _simulation.Avatars.Find(seat.Id));
        // OnJoin may have moved the player.
        PositionStore.OnChanged(seat, seat.Avatar!.Changes);
        stepped.Start(session, catchUpFromMs, opening.CameMs is null ? downtime.EndMs + ReconnectMs : null, nowMs);
        rollback?.OnAttached(session);
    }

    /// <summary>Makes a welcomed session visible.</summary>
    /// <param name="session">The session.</param>
    /// <param name="ghost">The seat that has represented its player until now, if it comes from another zone.</param>
    public void Show(Session session, GhostSeat? ghost)
    {
        // A spectator has no body, so it cannot continue the one that its key has had as a player.
        if (session.IsSpectator && ghost is not null)
            RemoveGhost(ghost);
        if (!TryShow(session.Seat, ghost, session.IsThin))
            return;
        NeighbourSender.Restart(session);
        SnapshotSender.Restart(session);
        if (session.IsThin)
            corrections.SendOwnState(session);
    }

    /// <summary>
    /// Lets a ghost continue a seat that is handed off, so that its viewers keep seeing the same body.
    /// </summary>
    public void Replace(Seat seat, GhostSeat ghost)
    {
        seat.Avatar!.RunsBot = false;
        TryShow(ghost, seat, isThin: false);
    }

    /// <summary>Adds a ghost to the world, or moves it.</summary>
    /// <param name="ghost">The ghost.</param>
    /// <param name="state">Its motion state.</param>
    /// <param name="teleports">Its zone's count of its teleports; null to keep the count.</param>
    public void Show(GhostSeat ghost, ReadOnlySpan<byte> state, byte? teleports)
    {
        SetState(ghost, state);
        ghost.Avatar!.Teleports = teleports ?? ghost.Avatar.Teleports;
        stepped.Add(ghost);
        if (ghost.Handle == 0)
            TryShow(ghost, before: null, isThin: false);
        else
            bodies.Update(ghost, AvatarChanges.Edited);
        // A ghost that got no handle is not in the world.
        ghost.Avatar.IsPresent = ghost.Handle != 0;
    }

    /// <summary>Puts a bot into the world; null if that is full.</summary>
    /// <inheritdoc cref="Modules.IWorldModuleContext.AddBot" path="/param"/>
    public BotSeat? AddBot(PeerId id, string name, Position? at, ReadOnlySpan<byte> state)
    {
        StartBot(id, at, rollback?.TakeRecoveredBot(id)?.State ?? state);
        var bot = new BotSeat(id, name, settings.Clock);
        // A bot from another zone continues its ghost, so that its viewers keep seeing the same body.
        var ghost = seats.RemoveGhost(id);
        if (ghost is not null)
            stepped.Replace(ghost, bot);
        if (!bodies.TryAdd(bot, ghost))
            return null;
        seats.Add(bot);
        SetState(bot, _state);
        stepped.Add(bot);
        bodies.Update(bot, AvatarChanges.Edited);
        neighbours.InvalidateViewersOf(bot);
        return bot;
    }

    public void RemoveBot(BotSeat bot)
    {
        RemoveSeat(bot);
        seats.Remove(bot);
    }

    public void RemoveGhost(GhostSeat ghost) => RemoveSeat(ghost);

    /// <summary>Takes a session out of the world and out of its table, without a transaction.</summary>
    public void Remove(Session session)
    {
        if (session.Seat.Avatar is { RunsBot: true })
            positions.StoreChanged(session);
        RemoveSeat(session.Seat);
        sessions.Remove(session);
    }

    /// <summary>Handles the loss of a session's connection.</summary>
    /// <param name="session">The session.</param>
    /// <param name="lingers">Whether its player stays in the world for a while.</param>
    public void Detach(Session session, bool lingers)
    {
        positions.StoreChanged(session);
        var stays = (lingers && settings.Options.LingerSeconds != 0) || session.Seat.Avatar is { RunsBot: true };
        if (!stays)
            Leave(session.Seat);
    }

    /// <summary>Takes a seat out of the world. Its avatar is kept for a resume.</summary>
    public void Leave(Seat seat)
    {
        if (seat.Handle == 0)
            return;
        Hide(seat);
        seat.Avatar?.IsPresent = false;
    }

    /// <summary>Hides a seat from all viewers. Reducers can still access its state.</summary>
    public void Hide(Seat seat)
    {
        if (seat.Handle == 0)
            return;
        neighbours.InvalidateViewersOf(seat);
        bodies.Remove(seat);
    }

    /// <summary>Moves a spectator's point of view, from a validated message.</summary>
    public void MoveCamera(Session spectator, ReadOnlySpan<byte> payload)
    {
        CameraView.TryRead(payload, out var camera);
        spectator.Seat.Camera = Position.FromRaw(Bounded(camera.X), Bounded(camera.Y), Bounded(camera.Z));
        bodies.Update(spectator.Seat, AvatarChanges.Edited);

        // Interest management adds distances to it.
        static int Bounded(int raw) => Math.Clamp(raw, int.MinValue / 2, int.MaxValue / 2);
    }

    /// <summary>Stores teleports, and takes out the players who have lingered long enough.</summary>
    public void Tick(long nowMs)
    {
        foreach (var session in sessions.All)
        {
            var hasLingered =
                session is { Connection: null, Seat: { Handle: not 0, Avatar.RunsBot: false } }
                && nowMs - session.DetachedMs >= settings.Options.LingerSeconds * 1_000;
            if (hasLingered || PositionStore.IsUrgent(session.Seat))
                positions.StoreChanged(session);
            if (hasLingered)
                Leave(session.Seat);
        }
    }

    /// <summary>
    /// For a session that comes from another zone, or from before a restart: the time from which its client may send
    /// the inputs that it has missed. Null for a new session.
    /// </summary>
    private long? FindCatchUpStart(in SessionOpening opening, long storedMs, long nowMs)
    {
        if (opening.CameMs is not null)
            return Math.Max(storedMs, nowMs - HandoffMsMax);
        if (!opening.SameSession)
            return null;
        // After a restart, controlled rows are not as old as the stored state, so their steps cannot be repeated.
        var outageMsMax = _simulation.Rows is null ? OutageMsMax : 0;
        var lostSinceMs = downtime.StartMs - (WorldSettings.StorePositionsSeconds * 1_000);
        return Math.Max(Math.Max(storedMs, lostSinceMs), nowMs - outageMsMax);
    }

    private bool TryShow(Seat seat, Seat? before, bool isThin)
    {
        if (before is not null)
            stepped.Replace(before, seat);
        if (!bodies.TryAdd(seat, before))
            return false;
        bodies.Interest.ClearView(seat.Handle);
        bodies.Interest.SetThin(seat.Handle, isThin);
        if (seat.State.Length > 0)
            bodies.Update(seat, AvatarChanges.Edited);
        return true;
    }

    /// <summary>Writes a bot's first state into the scratch state.</summary>
    private void StartBot(PeerId id, Position? at, ReadOnlySpan<byte> state)
    {
        using var scope = transactor.Db.Meter.Begin();
        if (state.Length < _state.Length)
            _motion.Start(id, _state);
        state.CopyTo(_state);
        if (!state.IsEmpty || at is not { } start)
            return;
        if (_motion.FollowsRows)
            MemoryMarshal.Write(_state, start);
        else if (start != _motion.Position(_state))
            _motion.Teleport(_state, start);
    }

    /// <summary>Its avatar stays only if another seat has taken it over.</summary>
    private void RemoveSeat(Seat seat)
    {
        Leave(seat);
        stepped.Remove(seat);
        if (seat.Avatar is { IsPresent: false } avatar && _simulation.Avatars.Get(seat.Id) == avatar)
            _simulation.Avatars.Remove(seat.Id);
    }

    private void SetState(Seat seat, ReadOnlySpan<byte> state)
    {
        _simulation.Avatars.Set(seat.Id, state);
        seat.Occupy(_simulation.Avatars.Get(seat.Id)!);
    }
}
