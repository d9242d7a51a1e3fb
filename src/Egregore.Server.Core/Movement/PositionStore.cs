using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Movement;

/// <summary>Writes the motion states of seats to the journal, and knows which have changed since.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class PositionStore(WorldSettings settings, Transactor transactor)
{
    /// <summary>Whether it has a teleport that must be stored now, so that a crash does not undo it.</summary>
    public static bool IsUrgent(Seat seat) => seat.PartState<State>().IsUrgent;

    public static void OnChanged(Seat seat, AvatarChanges changes)
    {
        var state = seat.PartState<State>();
        state.HasMoved |= changes != AvatarChanges.None;
        state.IsUrgent |= changes.HasFlag(AvatarChanges.Teleported);
    }

    /// <summary>Whether a seat's state has changed since it was stored, or that write may have been undone.</summary>
    public bool HasMoved(Seat seat) =>
        seat.PartState<State>() is var state && (state.HasMoved || state.Undone != transactor.Journal.Undone);

    /// <summary>The tick after which a seat's state holds.</summary>
    public long TickOf(Seat seat) =>
        seat is ClientSeat { Session.Inputs: { CatchUp: not null } inputs }
            ? inputs.NewestTick
            : transactor.Simulation.Tick;

    /// <summary>Stores a player's state, if it has changed since it was stored.</summary>
    public void StoreChanged(Session session)
    {
        if (session.Inputs is null)
            return;
        if (HasMoved(session.Seat) || session.Seat.Avatar!.Changes != AvatarChanges.None)
            Store(session.Seat);
    }

    /// <summary>
    /// Stores a teleport in the group of the transaction that has caused it, so that no crash parts them.
    /// </summary>
    public void StoreTeleport(Session session)
    {
        if (session is not { Inputs: not null, Seat: { Avatar: { } avatar } seat } || settings.Motion.FollowsRows)
            return;
        if (avatar.Changes.HasFlag(AvatarChanges.Teleported) && seat.PartState<State>().Teleports != avatar.Teleports)
            Store(seat);
    }

    public void Store(Seat seat)
    {
        var (state, before) = (seat.PartState<State>(), transactor.Transaction);
        state.IsUrgent = false;
        state.Teleports = seat.Avatar?.Teleports;
        state.Undone = transactor.Journal.Undone;
        settings.Motion.Keep(transactor, seat.Id, seat.State, settings.Clock.TimeOf(TickOf(seat)));
        // The journal may have refused it.
        state.HasMoved = transactor.Transaction == before;
    }

    private sealed class State
    {
        public bool HasMoved { get; set; }

        public bool IsUrgent { get; set; }

        /// <summary>The avatar's count, when it was stored.</summary>
        public byte? Teleports { get; set; }

        /// <summary>The journal's count, when it was stored.</summary>
        public long Undone { get; set; }
    }
}
