using Egregore.Protocol;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Movement;

/// <summary>Passes each change of a seat on to storage and to interest management.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class SeatChanges(IMotion motion, SeatBodies bodies, PositionStore positions, TimeProvider time)
{
    /// <param name="seat">The seat.</param>
    /// <param name="changes">None if its avatar is unchanged, but viewers may have predicted it wrongly.</param>
    public void Report(Seat seat, AvatarChanges changes)
    {
        var isEdited = changes.HasFlag(AvatarChanges.Edited);
        if (changes != AvatarChanges.None)
        {
            seat.MovedMs = time.NowMs();
            seat.Version++;
        }

        PositionStore.OnChanged(seat, changes);
        if (isEdited)
            OnEdited(seat);
        if (isEdited || changes.HasFlag(AvatarChanges.Leapt))
            bodies.OnJumped();
        bodies.Update(seat, changes & ~AvatarChanges.Leapt);

        var isUrgent = seat is BotSeat bot ? HasStopped(bot) : IsNewInputInFight(changes);
        if (seat.Handle != 0 && (changes == AvatarChanges.None || isEdited || isUrgent))
            bodies.Interest.SendAtOnce(seat.Handle);
    }

    /// <summary>Tells a player's viewers what the immune system has found.</summary>
    public void SetReputation(Seat seat, AvatarMarks reputation)
    {
        if (seat.Reputation == reputation)
            return;
        seat.Reputation = reputation;
        Report(seat, AvatarChanges.None);
    }

    private void OnEdited(Seat seat)
    {
        seat.Edits++;
        seat.EditedMs = time.NowMs();
        // A ghost's session will start from the stored state.
        if (seat.Kind == SeatKind.Ghost)
            positions.Store(seat);
    }

    /// <summary>
    /// Distant viewers would extrapolate a bot's walk until their next update, and then pull it back.
    /// </summary>
    private bool HasStopped(BotSeat bot)
    {
        if (motion.FollowsOrders)
            return false;
        var state = bot.PartState<BotState>();
        var wasWalking = state.IsWalking;
        state.IsWalking = !bodies.IsReleased(bot);
        return wasWalking && !state.IsWalking;
    }

    /// <summary>In a fight, distant viewers must see a step out of cover at once too.</summary>
    private bool IsNewInputInFight(AvatarChanges changes) =>
        changes.HasFlag(AvatarChanges.InputChanged) && motion.RewindMs > 0;

    private sealed class BotState
    {
        public bool IsWalking { get; set; }
    }
}
