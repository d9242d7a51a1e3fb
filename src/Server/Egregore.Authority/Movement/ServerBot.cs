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
internal sealed class ServerBot(WorldAuthority world, Session session) : IBot, IInputSource
{
    private bool _isRemoved;

    public ReadOnlySpan<byte> State => session.LastState;

    public bool IsKicked { get; set; }

    public bool WasChanged { get; set; }

    public bool IsWalking { get; set; }

    public IBotDriver? Driver { get; set; }

    public bool TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input)
    {
        Driver?.ChooseInput(state, input, new MotionClock(world.Definition.Motion!.TickRateHz).TimeOf(tick));
        return Driver is not null;
    }

    public void FindNearby(int units, List<(PeerId Id, Position At, bool IsBot)> seen) =>
        world.Motion!.FindNearby(session, units, seen);

    public (Position At, bool IsBot)? Locate(PeerId other) => world.Motion!.Locate(session, other);

    public CallOutcome Call(ReducerCall call)
    {
        var outcome = new CallOutcome(RefusalCode.None, "", 0);
        world.Waiting.Run(this, () => _isRemoved ? default : Run(call), done => outcome = done);
        return outcome;
    }

    private CallOutcome Run(ReducerCall call) =>
        world.Room.ClosedBecause is { } reason
            ? new CallOutcome(RefusalCode.RoomClosed, reason, 0)
            : world.Transactor.Calls.RunAsPlayer(call, session.Peer, world.NowMs);

    public void Rejoin() =>
        world.Transactor.Rebuild(
            "OnJoin",
            new ReducerCall(WorldBuilder.ConnectName, default),
            session.Peer,
            world.NowMs
        );

    public void Remove()
    {
        _isRemoved = true;
        world.Motion!.RemoveBot(session);
    }
}
