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
        if (!world.TryHold(session, payload, isExcess: false))
            world.RunCall(session, payload, nowMs);
    }

    /// <summary>Runs or refuses a call whose tick has come.</summary>
    public void RunHeldCall(Session session, ReadOnlySpan<byte> payload, bool isExcess)
    {
        var (started, tickMs) = (_time.GetTimestamp(), _truth.WorldTimeMs + _truth.LagMs);
        // A kicked player's next call must not run.
        RemoveKicked(tickMs);
        if (!session.IsOpen)
            return;
        RestoreAccount(session, tickMs);
        if (isExcess)
            RefuseCall(session, payload);
        else
            RunCall(session, payload, tickMs);
        ChargeLoopTime(session.Connection?.Address ?? session.Address, started);
    }

    private bool TryHold(Session session, ReadOnlySpan<byte> payload, bool isExcess)
    {
        if (_crowd is not { Ticks.HasTicks: true } || session.IsSpectator)
            return false;
        _crowd.Ticks.ReceiveCall(session, payload, isExcess, _receivedMs);
        return true;
    }

    private void RunCall(Session session, ReadOnlySpan<byte> payload, long nowMs)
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
        LogMispredicts(_log, session.Peer, session.RttMs);
    }

    public static void OnExcessCall(WorldAuthority world, Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (!world.TryHold(session, payload, isExcess: true))
            world.RefuseCall(session, payload);
    }

    private void RefuseCall(Session session, ReadOnlySpan<byte> payload) =>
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
