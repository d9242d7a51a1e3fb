using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Peer;

/// <summary>
/// Sends the player's inputs to the server, in the frame in which they are sampled. Ticks in which the player holds
/// nothing down and does not move are left out, since the server computes them the same way.
/// </summary>
/// <remarks>
/// Each datagram has all inputs that the server has not acknowledged, and one is sent in every frame, whatever the tick
/// rate. So a lost packet delays an input by one frame. The WebSocket sends each input once.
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

    private readonly byte[] _payload = new byte[InputRuns.SizeMax(context.Motion.InputSizeBytes)];
    private readonly (long Tick, long AtMs)[] _sampled = new (long, long)[TimedSeconds * context.Motion.TickRateHz];

    // The server has, or does not need, the ticks up to _doneTick. It needs none after _neededTick.
    private long _doneTick;
    private long _neededTick;

    // The newest tick that the server has acknowledged, and the newest that was sent over the WebSocket.
    private long _ackedTick;
    private long _socketTick;

    // The last datagram, and the first one since an acknowledgement.
    private (long Tick, long AtMs) _sent;
    private (long Tick, long AtMs)? _awaited;

    /// <summary>The server needs the inputs after this tick.</summary>
    public void Restart(long tick) =>
        (_doneTick, _ackedTick, _socketTick, _neededTick, _awaited) = (tick, tick, tick, prediction.Tick, null);

    /// <summary>Call it for each new tick of the player.</summary>
    /// <param name="isIdle">Whether the server gets the same result without its input.</param>
    /// <param name="sampledMs">When it was sampled, or should have been if the frame was long.</param>
    public void OnTick(bool isIdle, long sampledMs)
    {
        var tick = prediction.Tick;
        _sampled[tick % _sampled.Length] = server.IsLive ? (tick, sampledMs) : default;
        if (!isIdle)
            _neededTick = tick;
        else if (_doneTick >= _neededTick)
            _doneTick = tick;
    }

    /// <summary>Handles the server's report of which inputs it has, and how early one of them arrived.</summary>
    public void OnReport(long snapshotTick, SnapshotHeader header)
    {
        (_ackedTick, var timed) = (snapshotTick + header.InputTicks, snapshotTick + header.TimedTicks);
        _doneTick = _ackedTick >= _neededTick ? prediction.Tick : Math.Max(_doneTick, _ackedTick);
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

    /// <summary>Sends the pending inputs, with the checksum of the predicted state.</summary>
    public void Flush()
    {
        if (!server.IsLive || context.Options.IsSpectator || context.Motion is Still || _doneTick >= prediction.Tick)
            return;
        var ackMs = rollback is null ? ProtocolLimits.InputAckMs : ProtocolLimits.ConfirmationMs;
        var silenceMsMax = server.RttMs + (MissedAcksMax * ackMs) + (2_000 / server.SendRateHz);
        if (datagrams.IsOpen && context.NowMs - _awaited?.AtMs > silenceMsMax)
            datagrams.Close();
        if (datagrams.IsOpen && TrySendDatagram())
            return;
        for (_awaited = null; _doneTick < prediction.Tick; )
        {
            var first = _doneTick + 1;
            _socketTick = _doneTick = Math.Min(first + ProtocolLimits.InputTicksMax - 1, prediction.Tick);
            server.Send(MessageKind, (uint)_doneTick, Write(first, _doneTick));
        }
    }

    private Kind MessageKind => rollback is null ? Kind.Inputs : Kind.RollbackInputs;

    private ReadOnlySpan<byte> Write(long first, long last)
    {
        var inputs = prediction.WriteInputs(first, last, InputRuns.Checksum(prediction.Now), _payload);
        return rollback is not null ? rollback.WithDigest(inputs) : inputs;
    }

    /// <summary>Returns false if the inputs do not fit into one datagram.</summary>
    private bool TrySendDatagram()
    {
        var nowMs = context.NowMs;
        if (prediction.Tick == _sent.Tick && nowMs - _sent.AtMs < datagrams.RepeatMs)
            return true;
        _awaited ??= (prediction.Tick, nowMs);
        _sent = (prediction.Tick, nowMs);
        // The server would ignore inputs on the socket that a datagram has overtaken, so it has those too.
        var first = (_ackedTick < _socketTick ? _ackedTick : _doneTick) + 1;
        return prediction.Tick - first < ProtocolLimits.InputTicksMax
            && datagrams.TrySend(MessageKind, (uint)prediction.Tick, Write(first, prediction.Tick));
    }
}
