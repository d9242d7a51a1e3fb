using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Wire;

namespace Egregore.Authority;

// The handlers of MessageKinds that run in the world's loop. A player who is moving to another zone gets no answer:
// its client sends the message again there.
internal sealed partial class WorldAuthority
{
    public static void OnCall(WorldAuthority world, Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        // Inputs that arrived in time may be queued behind the call, so deadlines go by its arrival.
        if (world._crowd is { } crowd && !session.IsSpectator)
            crowd.Simulation.ReceiveCall(session, payload, world._receivedMs);
        else
            world.RunCall(session, payload, nowMs);
    }

    /// <summary>Runs a player's call, now that the simulation has reached its tick.</summary>
    public void RunCall(Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (Zone?.Leaves(session) == true)
            return;
        Statistics?.Actions += 1;
        if (CallRefusal(session, payload) is var (code, text))
            Decline(session, payload, code, text);
        else
            _truth.Submit(session.Id, payload, nowMs);
    }

    public void OnRuleFailed(string rule, Exception exception, long nowMs)
    {
        if (_failureLines.TryTake(1, nowMs))
            LogRule(_log, rule, exception);
    }

    private void OnRejected(string reducer, string reason)
    {
        if (!_rejectionLines.TryTake(1, NowMs))
        {
            _rejectionsUnlogged++;
            return;
        }

        // The reason may quote a player.
        LogRejected(_log, reducer, Effects.GameLogWriter.Clean(reason, lengthMax: 500), _rejectionsUnlogged);
        _rejectionsUnlogged = 0;
    }

    public void OnMispredicts(Session session, long nowMs)
    {
        if (nowMs < _mispredictionLineMs)
            return;
        _mispredictionLineMs = nowMs + 60_000;
        LogMispredicts(_log, session.Peer, session.Motion!.Delay.Ms, _options.Movement.InputWindowMs);
    }

    public static void OnExcessCall(WorldAuthority world, Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        // Calls are answered in order.
        world._crowd?.Simulation.ReleaseCalls(session, nowMs);
        world.RefuseCall(session, payload);
    }

    public void RefuseCall(Session session, ReadOnlySpan<byte> payload) =>
        Decline(session, payload, RefusalCode.RateLimited, "too many actions");

    private void Decline(Session session, ReadOnlySpan<byte> payload, RefusalCode code, string text)
    {
        if (!session.IsMoving && ActionRequestView.TryRead(payload, out var action) == VerifyError.None)
            _truth.Decline(session.Id, action.Request, code, text);
    }

    public static void OnSubscribe(WorldAuthority world, Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (!session.IsMoving && world._truth.Subscribe(session.Id, payload) is var code and not RefusalCode.None)
            ServerMeter.Refused(code);
    }

    public static void OnLeave(WorldAuthority world, Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        PeerLeaveView.TryRead(payload, out var leave);
        world.Leave(session, mayReturn: leave.ReasonUtf8.SequenceEqual("reload"u8), nowMs);
    }

    public static void OnModuleMessage(WorldAuthority world, Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (ModuleMessageView.TryRead(payload, out var message) != VerifyError.None)
            return;
        foreach (var module in world._modules)
        {
            if (!message.NameUtf8.SequenceEqual(module.NameUtf8))
                continue;
            if (!module.TryReceive(session.Peer, message.Body, nowMs) && session.Connection is { } connection)
            {
                Refuse(
                    connection,
                    RefusalCode.Internal,
                    $"module {module.ModuleName} failed",
                    CloseStatus.InternalError
                );
            }

            return;
        }

        ServerMeter.Refused(RefusalCode.UnknownTarget);
        var refusal = new Refusal { Code = RefusalCode.UnknownTarget, Text = "the server has no module of that name" };
        world.Send(session, Kind.Refusal, refusal.ToArray());
    }
}
