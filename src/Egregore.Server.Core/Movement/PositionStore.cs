using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Movement;

/// <summary>Writes the motion states of seats to the journal, and knows which have changed since.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class PositionStore(WorldSettings settings, Transactor transactor)
{
    /// <summary>Whether a seat's state has changed since it was stored.</summary>
    public static bool HasMoved(Seat seat) => seat.PartState<State>().HasMoved;

    /// <summary>Whether it has a teleport that must be stored now, so that a crash does not undo it.</summary>
    public static bool IsUrgent(Seat seat) => seat.PartState<State>().IsUrgent;

    public static void OnChanged(Seat seat, AvatarChanges changes)
    {
        var state = seat.PartState<State>();
        state.HasMoved |= changes != AvatarChanges.None;
        state.IsUrgent |= changes.HasFlag(AvatarChanges.Teleported);
    }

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

    public void Store(Seat seat)
    {
        var state = seat.PartState<State>();
        state.HasMoved = false;
        state.IsUrgent = false;
        settings.Motion.Keep(transactor, seat.Id, seat.State, settings.Clock.TimeOf(TickOf(seat)));
    }

    private sealed class State
    {
        public bool HasMoved { get; set; }

        public bool IsUrgent { get; set; }
    }
}
