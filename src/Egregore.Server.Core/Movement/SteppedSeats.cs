using System.Runtime.InteropServices;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Movement;

/// <summary>
/// The seats whose avatars the simulation steps. It collects what steps and reducers have done to them.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class SteppedSeats(
    WorldSettings settings,
    Simulation simulation,
    SeatChanges changes,
    InputReceiver inputs,
    AddressBudgets budgets
)
{
    private readonly List<Seat> _all = [];

    /// <summary>In the order in which they were added.</summary>
    public ReadOnlySpan<Seat> All => CollectionsMarshal.AsSpan(_all);

    /// <summary>Whether the next tick has something to do for them, apart from avatars that move.</summary>
    public bool IsBusy =>
        ((simulation.TickRule is not null || simulation.Rows is not null) && _all.Count > 0)
        || _all.Exists(static seat => seat is ClientSeat { Session: { Connection: not null, Inputs.IsBusy: true } })
        || (settings.IsRollback && _all.Exists(static seat => seat.Avatar!.Changes != AvatarChanges.None));

    /// <summary>Steps a session's avatar from now on, with the inputs of its new connection.</summary>
    /// <inheritdoc cref="InputReceiver.Begin"/>
    public void Start(Session session, long? catchUpFromMs, long? outageEndMs, long nowMs)
    {
        inputs.Begin(session, catchUpFromMs, outageEndMs, nowMs);
        var avatar = session.Seat.Avatar!;
        FollowJump(avatar);
        avatar.Changes = AvatarChanges.None;
        avatar.IsMispredicted = false;
        avatar.RunsBot = false;
        // A returning player has entered its areas before.
        if (catchUpFromMs is not null)
            simulation.ResetAreas(avatar);
        Add(session.Seat);
    }

    /// <summary>Steps a seat's avatar from now on. Adding it again changes nothing.</summary>
    public void Add(Seat seat)
    {
        seat.Avatar!.Inputs = seat.Inputs;
        seat.Avatar.IsBot = seat.Kind == SeatKind.Bot;
        seat.History ??= PositionHistory.For(settings.Motion);
        var state = seat.PartState<State>();
        if (!state.IsListed)
            _all.Add(seat);
        state.IsListed = true;
    }

    /// <summary>Removes a seat whose player continues in another one, which can then be rewound as far.</summary>
    public void Replace(Seat before, Seat after)
    {
        after.History = before.History;
        Remove(before);
    }

    public void Remove(Seat seat)
    {
        seat.PartState<State>().IsListed = false;
        // Another seat may have taken the avatar over.
        if (_all.Remove(seat) && (seat.Kind == SeatKind.Bot || seat.Avatar!.Inputs == seat.Inputs))
            seat.Avatar!.Inputs = null;
    }

    /// <summary>Reports the avatars that have changed, and records their positions for lag compensation.</summary>
    public void CollectChanges(bool hasStepped)
    {
        foreach (var seat in _all)
        {
            var avatar = seat.Avatar!;
            if (avatar is { IsMispredicted: true, Inputs: not null } && !settings.IsRollback)
                FollowJump(avatar);
            var changed = avatar.Changes;
            avatar.Changes = AvatarChanges.None;
            if (seat is ClientSeat client)
                Verify(client.Session, hasStepped, hasChanged: changed != AvatarChanges.None);
            avatar.IsMispredicted = false;
            ChargeSteps(seat, avatar);
            // A ghost's state that has arrived since the last tick belongs to the next snapshot.
            if (hasStepped || changed != AvatarChanges.None)
                seat.History?.Record(simulation.Tick, avatar);
            if (changed != AvatarChanges.None)
                changes.Report(seat, changed);
        }
    }

    /// <summary>Ends a step whose changes add up until the next <see cref="CollectChanges"/>.</summary>
    public void DeferChanges()
    {
        foreach (var seat in _all)
        {
            ChargeSteps(seat, seat.Avatar!);
            seat.History?.Record(simulation.Tick, seat.Avatar!);
        }
    }

    /// <inheritdoc cref="PlayerInputs.OnSkipped"/>
    public void OnSkipped(long first, long last)
    {
        foreach (var seat in _all)
        {
            if (seat is ClientSeat client && inputs.HasPredictor(client.Session))
                client.Session.Inputs?.OnSkipped(first, last);
        }
    }

    /// <summary>Asks for a correction if a player's prediction is wrong.</summary>
    private void Verify(Session session, bool hasStepped, bool hasChanged)
    {
        if (session.Seat.Avatar!.IsMispredicted)
        {
            // The change starts on the server's clock, however many ticks the player has missed.
            inputs.EndCatchUp(session);
            session.Inputs!.Correction.RequestAtOnce();
        }

        if (hasStepped)
            session.Inputs!.Verify(simulation.Tick, hasChanged);
    }

    /// <summary>Charges the time of a player's steps, so that expensive inputs are postponed as calls are.</summary>
    private void ChargeSteps(Seat seat, Avatar avatar)
    {
        // A charge takes locks, so short steps add up first.
        if (avatar.Work.TotalMilliseconds is not (>= 1 and var ms))
            return;
        avatar.Work = default;
        var address = seat is ClientSeat client ? client.Session.CurrentAddress : "";
        budgets.ChargeLoopTime(address, Math.Min(ms, AddressBudgets.CommandMsMax));
    }

    private void FollowJump(Avatar avatar) => simulation.Rows?.FollowJump(simulation.Rows.Of(avatar.Id), avatar);

    private sealed class State
    {
        public bool IsListed { get; set; }
    }
}
