using Egregore.Authority.Sessions;
using Egregore.Modules;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Movement;

/// <summary>
/// A player without a connection. Its session is in no list of sessions, so it takes no seat, gets no messages, and
/// does not keep a room awake.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class NpcBody(WorldAuthority world, Session session) : INpcBody, IInputSource
{
    public ReadOnlySpan<byte> State => session.LastState;

    public bool IsKicked { get; set; }

    public bool WasChanged { get; set; }

    public bool IsWalking { get; set; }

    public INpcDriver? Driver { get; set; }

    public bool TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input)
    {
        Driver?.Steer(state, input, new MotionClock(world.Definition.Motion!.TickRateHz).TimeOf(tick));
        return Driver is not null;
    }

    public void Look(int units, int countMax, List<(PeerId Id, Position At, bool IsNpc)> seen) =>
        world.Crowd!.Look(session, units, countMax, seen);

    public CallOutcome Call(ReducerCall call) =>
        world.Room.ClosedBecause is { } reason
            ? new CallOutcome(RefusalCode.RoomClosed, reason, 0)
            : world.Transactor.Calls.RunAsPlayer(call, session.Peer, world.NowMs);

    public void Remove() => world.Crowd!.RemoveNpc(session);
}
