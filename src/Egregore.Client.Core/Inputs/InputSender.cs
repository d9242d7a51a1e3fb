using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Client.Core;

/// <summary>
/// Sends the server the changes of the player's input, and a heartbeat. The server holds the input in between.
/// </summary>
/// <remarks>
/// Each datagram has all inputs that the server has not acknowledged. A repeat would mostly miss the tick of a change,
/// so a change is sent twice at once, and then ever less often. The WebSocket sends each input once.
/// </remarks>
internal sealed class InputSender(
    ClientContext context,
    ServerSession server,
    DatagramLink datagrams,
    Prediction prediction,
    RollbackClient? rollback
)
{
    // The server reports on a tick within this time.
    private const int TimedSeconds = 4;

    // The channel counts as dead when this many acknowledgements in a row are missing.
    private const int MissedAcksMax = 3;

    private const int RepeatBackoff = 4;

    // Longer than the interval of heartbeats, so that only the last one before a rest is repeated.
    private const int RepeatMsMax = ProtocolLimits.InputHeartbeatMs + 100;

    private readonly byte[] _payload = new byte[InputRuns.SizeMax(context.Motion.InputSizeBytes)];
    private readonly (long Tick, long AtMs)[] _sampled = new (long, long)[TimedSeconds * context.Motion.TickRateHz];

    // The server has, or does not need, the ticks up to _doneTick.
    private long _doneTick;

    // The newest tick that the server has acknowledged, and the newest that was sent over the WebSocket.
    private long _ackedTick;
    private long _socketTick;

    // The newest final tick that was sent, with the checksum of the state after it.
    private (long Tick, uint Checksum) _final;
    private long _sentMs;
    private long _changedMs;
    private int _repeatMs;

    // The first datagram since an acknowledgement.
    private (long Tick, long AtMs)? _awaited;

    private bool IsLive => server.IsLive && !prediction.IsJoining;

    private RollbackClient? Rollback => context.IsRollback ? rollback : null;

    private Kind MessageKind =>
        prediction.Number > 0 ? Kind.Seat
        : Rollback is null ? Kind.Inputs
        : Kind.RollbackInputs;

    /// <summary>The server needs the inputs after this tick.</summary>
    public void Restart(long tick)
    {
        _doneTick = _ackedTick = _socketTick = _final.Tick = tick;
        prediction.ActiveTick = prediction.ChangedTick = prediction.FinalTick = prediction.Tick;
        prediction.Sent?.Restart(tick);
        _awaited = null;
    }

    /// <summary>Call it when the player's newest tick has got its input.</summary>
    /// <param name="sampledMs">When it was sampled, or should have been if the frame was long.</param>
    public void OnTick(long sampledMs)
    {
        var tick = prediction.Tick;
        _sampled[MotionClock.IndexOf(tick, _sampled.Length)] = IsLive ? (tick, sampledMs) : default;
        // The server computes idle ticks the same way without their inputs.
        if (_doneTick >= Math.Max(prediction.ActiveTick, prediction.FinalTick))
            _doneTick = Math.Max(_doneTick, tick - 1);
    }

    /// <summary>Handles the server's report of which inputs it has, and how early one of them arrived.</summary>
    public void OnReport(long snapshotTick, in SnapshotHeader header)
    {
        (_ackedTick, var timed) = (snapshotTick + header.InputTicks, snapshotTick + header.TimedTicks);
        _doneTick = Math.Max(_doneTick, _ackedTick);
        prediction.Sent?.OnAcknowledged(_ackedTick, snapshotTick);
        if (_doneTick >= _awaited?.Tick)
            _awaited = null;
        if (
            header.EarlyMs != SnapshotHeader.NotTimed
            && timed > 0
            && _sampled[timed % _sampled.Length] is var sampled
            && sampled.Tick == timed
        )
        {
            prediction.Lead.AddSample(context.Clock.TimeOf(timed) - header.EarlyMs - sampled.AtMs);
        }
    }

    /// <summary>Sends what is due: new inputs, a repeat, or a rollback client's digest.</summary>
    public void Flush()
    {
        if (!IsLive || context.Options.IsSpectator || context.Motion is Still)
            return;
        var ackMs = Rollback is null ? ProtocolLimits.InputAckMs : ProtocolLimits.ConfirmationMs;
        var silenceMsMax = server.RttMs + (MissedAcksMax * ackMs) + (2_000 / server.SendRateHz);
        if (datagrams.IsOpen && context.NowMs - _awaited?.AtMs > silenceMsMax)
            datagrams.Close();

        var quietMs = context.NowMs - _sentMs;
        var isDigestDue = Rollback is { HasNews: true } && quietMs >= 2 * datagrams.RepeatMs;
        var isRepeatDue =
            prediction.ChangedTick > _doneTick ? isDigestDue || quietMs >= _repeatMs : quietMs >= RepeatMsMax;
        if (prediction.FinalTick > _final.Tick)
        {
            SendNew();
        }
        else if (_doneTick < _final.Tick && (isRepeatDue || !datagrams.IsOpen))
        {
            _repeatMs = Math.Min(RepeatBackoff * _repeatMs, RepeatMsMax);
            SendPending();
        }
        // The server times new ticks, and would take a repeated heartbeat for a slow one.
        else if (isDigestDue && !TrySendDatagram(_ackedTick, _ackedTick))
        {
            server.Send(MessageKind, (uint)_ackedTick, Write(_ackedTick, _ackedTick));
        }
    }

    private void SendNew()
    {
        var hasChanged = prediction.ChangedTick > _final.Tick;
        _final = (prediction.FinalTick, prediction.Checksum);
        prediction.Corrections.Remember(_final.Checksum);
        SendPending();
        if (!hasChanged)
            return;
        // In a run of changes, each message repeats the one before, and the lead learns to allow for that.
        var isAlone = context.NowMs - _changedMs >= RepeatBackoff * datagrams.RepeatMs;
        if (isAlone && _doneTick < _final.Tick)
            SendPending();
        (_changedMs, _repeatMs) = (context.NowMs, (isAlone ? 2 : 1) * datagrams.RepeatMs);
    }

    private void SendPending()
    {
        // The server would ignore inputs on the socket that a datagram has overtaken, so it has those too.
        var first = (_ackedTick < _socketTick ? _ackedTick : _doneTick) + 1;
        if (_doneTick < _final.Tick && TrySendDatagram(first, _final.Tick))
        {
            _awaited ??= (_final.Tick, context.NowMs);
            return;
        }

        for (_awaited = null; _doneTick < _final.Tick; )
        {
            first = _doneTick + 1;
            _socketTick = _doneTick = Math.Min(first + ProtocolLimits.InputTicksMax - 1, _final.Tick);
            server.Send(MessageKind, (uint)_doneTick, Write(first, _doneTick));
        }
    }

    private bool TrySendDatagram(long first, long last) =>
        datagrams.IsOpen
        && last - first < ProtocolLimits.InputTicksMax
        && datagrams.TrySend(MessageKind, (uint)last, Write(first, last));

    private ReadOnlySpan<byte> Write(long first, long last)
    {
        _sentMs = context.NowMs;
        prediction.Sent?.OnSent(first, Math.Min(last, _final.Tick));
        var inputs = prediction.WriteInputs(first, last, _final.Checksum, _payload);
        if (prediction.Number > 0)
            return prediction.WithHeader(Kind.Inputs, inputs);
        return Rollback is not null ? Rollback.WithDigest(inputs) : inputs;
    }
}
