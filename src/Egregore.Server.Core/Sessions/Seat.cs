using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Server.Core.Inputs;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Server.Core.Sessions;

/// <summary>Where a <see cref="Seat"/> gets its inputs from.</summary>
internal enum SeatKind : byte
{
    /// <summary>A device's own player.</summary>
    Player,

    /// <summary>A further player on a device. Its rows, events and calls use the session of that device.</summary>
    LocalPlayer,

    /// <summary>A client that only watches: it has a camera, but no avatar, no inputs and no links.</summary>
    Spectator,

    /// <summary>The server plays it. It has no session, so it gets no messages and keeps no room awake.</summary>
    Bot,

    /// <summary>A player of a neighbouring zone, or one who has arrived from there and not connected yet.</summary>
    Ghost,
}

/// <summary>A place in the simulation and in interest management, with the source of its inputs.</summary>
/// <remarks>
/// It has only what several parts read, and one part writes each property. Belongs to the world's loop.
/// </remarks>
internal abstract class Seat(PeerId id, SeatKind kind)
{
    private static int _stateTypes;
    private object?[] _states = [];

    public PeerId Id => id;

    public SeatKind Kind => kind;

    public abstract string Name { get; }

    /// <summary>What the simulation reads in each tick. A ghost and a spectator take no steps.</summary>
    public virtual IInputSource? Inputs => null;

    /// <summary>Whether it is still stepping through the ticks of an outage or a handoff.</summary>
    public virtual bool IsCatchingUp => false;

    /// <summary>Its id in snapshots; 0 while it is not in the world.</summary>
    public ushort Handle { get; set; }

    /// <summary>Null for a spectator, and until the seat has been placed.</summary>
    public Avatar? Avatar { get; private set; }

    /// <summary>The newest motion state; empty in a game without motion.</summary>
    public byte[] State { get; private set; } = [];

    /// <summary>Where a spectator looks; null for other kinds.</summary>
    public Position? Camera { get; set; }

    /// <summary>Null in a game without lag compensation.</summary>
    public PositionHistory? History { get; set; }

    /// <summary>Whether other players should exchange inputs with it.</summary>
    public AvatarMarks Reputation { get; set; } = kind == SeatKind.Ghost ? AvatarMarks.ServerOnly : AvatarMarks.None;

    /// <summary>Counts the changes of <see cref="State"/>.</summary>
    public long Version { get; set; }

    /// <summary>Counts those by reducers, which no viewer can predict.</summary>
    public long Edits { get; set; }

    /// <summary>When <see cref="State"/> last changed.</summary>
    public long MovedMs { get; set; }

    /// <summary>When a reducer last changed it.</summary>
    public long EditedMs { get; set; }

    /// <summary>The flags that its viewers receive with each state.</summary>
    public AvatarMarks Marks =>
        Reputation | (AvatarMarks)(byte)(Edits << 6) | ((AvatarMarks)(Avatar?.Teleports ?? 0) & AvatarMarks.Teleports);

    /// <summary>From now on, <see cref="State"/> is the avatar's.</summary>
    public void Occupy(Avatar avatar)
    {
        Avatar = avatar;
        State = avatar.State;
    }

    /// <summary>Gives a spectator a state that no step changes.</summary>
    public void Watch(byte[] state) => State = state;

    /// <summary>
    /// A part's own timers and flags for this seat. They are created at their first use, and go with the seat.
    /// </summary>
    /// <typeparam name="T">A private class of that part, so that no other part can write it.</typeparam>
    public T PartState<T>()
        where T : class, new()
    {
        var index = StateType<T>.Index;
        if (index >= _states.Length)
            Array.Resize(ref _states, Volatile.Read(ref _stateTypes));
        return (T)(_states[index] ??= new T());
    }

    private static class StateType<T>
    {
        public static readonly int Index = Interlocked.Increment(ref _stateTypes) - 1;
    }
}

/// <summary>The seat of a <see cref="Sessions.Session"/>: a player, a local player or a spectator.</summary>
internal sealed class ClientSeat(Session session, SeatKind kind) : Seat(session.Peer, kind)
{
    public Session Session => session;

    public override string Name => session.Name;

    public override IInputSource? Inputs => session.Inputs;

    public override bool IsCatchingUp => session.Inputs?.CatchUp is not null;
}

/// <summary>A seat that a module's driver or the game's <c>[Bot]</c> method plays.</summary>
internal sealed class BotSeat(PeerId id, string name, MotionClock clock) : Seat(id, SeatKind.Bot), IInputSource
{
    public override string Name => name;

    public override IInputSource Inputs => this;

    /// <summary>Chooses the inputs of a module's bot.</summary>
    public IBotDriver? Driver { get; set; }

    /// <summary>Whether the game has kicked it. Its owner then removes it.</summary>
    public bool IsKicked { get; private set; }

    public void Kick() => IsKicked = true;

    /// <summary>Returns whether it was kicked since the last call.</summary>
    public bool TakeKick()
    {
        var wasKicked = IsKicked;
        IsKicked = false;
        return wasKicked;
    }

    public bool TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input)
    {
        Driver?.ChooseInput(state, input, clock.TimeOf(tick));
        return Driver is not null;
    }
}

/// <inheritdoc cref="SeatKind.Ghost"/>
internal sealed class GhostSeat(PeerId id, string name) : Seat(id, SeatKind.Ghost)
{
    public override string Name => name;

    /// <summary>The zone that it belongs to. Any thread may read it.</summary>
    public ZoneId Zone { get; set; }

    /// <summary>When a zone has last reported it.</summary>
    public long SeenMs { get; set; }
}
