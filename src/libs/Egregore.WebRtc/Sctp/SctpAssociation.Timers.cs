using System.Buffers.Binary;

namespace Egregore.WebRtc.Sctp;

/// <content>Timers by deadline: T3, tail probe, delayed SACK, heartbeat, and the shutdown (RFC 9260 sections 6.3, 8.3
/// and 9.2).</content>
internal sealed partial class SctpAssociation
{
    private const long ProbeTimeoutMin = 10_000;
    private const long HeartbeatStroke = 100_000;

    private long _retransmitDeadline = Never;
    private long _probeDeadline = Never;
    private long _heartbeatDeadline = Never;
    private long _shutdownDeadline = Never;
    private bool _hasProbed;
    private bool _isHeartbeatOut;
    private int _timeoutsInRow;
    private bool _hasSentSinceTimeout;

    /// <summary>Does what is due. Call it at <see cref="NextDeadline"/> or later, then <see cref="Flush"/>.</summary>
    /// <param name="now">The time, in microseconds.</param>
    public void Tick(long now)
    {
        EnterOnce();
        try
        {
            if (now >= _handshakeDeadline)
                OnHandshakeTimeout(now);
            if (now >= _retransmitDeadline)
                OnRetransmitTimeout(now);
            if (now >= _outbound.ReorderDeadline && _outbound.LoseLate(now) is { LostBytes: > 0 } sample)
                _congestion.OnAck(sample);
            if (now >= _probeDeadline)
                OnProbeTimeout(now);
            if (now >= _ackDeadline)
            {
                _ackDeadline = Never;
                _ackAtOnce = true;
            }
            if (now >= _reconfigDeadline)
                OnReconfigTimeout(now);
            if (now >= _shutdownDeadline)
                OnShutdownTimeout(now);
            if (now >= _heartbeatDeadline)
                OnHeartbeatTimeout(now);
            if (now >= _sizeDeadline)
                OnSizeTimeout(now);
            if (now >= _paceDeadline)
                _paceDeadline = Never;
        }
        finally
        {
            Leave();
        }
    }

    private void OnRetransmitTimeout(long now)
    {
        _retransmitDeadline = Never;
        if (_outbound.OutstandingChunks == 0)
            return;
        if (!_hasSentSinceTimeout && _outbound.InFlightBytes == 0)
        {
            // All is lost already and still waits for the pace: there is nothing that the peer could have answered.
            _retransmitDeadline = now + _rtt.Rto;
            return;
        }
        _hasSentSinceTimeout = false;
        Statistics.Timeouts++;
        if (CountError())
            return;
        _rtt.Backoff();
        _outbound.LoseAll(forgetGaps: ++_timeoutsInRow >= 2, now);
        if (_timeoutsInRow >= 2)
            FallBackToSafeSize(now);
        _congestion.OnTimeout(now);
        _probeDeadline = Never;
        // Runs again even if nothing can be sent, so that a FORWARD-TSN is repeated.
        _retransmitDeadline = now + _rtt.Rto;
    }

    /// <summary>
    /// After about two round trips without an answer the last chunk and a FORWARD-TSN are sent again (the tail loss
    /// probe of RFC 8985), once for each tail.
    /// </summary>
    private void OnProbeTimeout(long now)
    {
        _probeDeadline = Never;
        if (_hasProbed || _outbound.HasLost || !(_outbound.TryLoseLast(now) | _outbound.RepeatForward()))
            return;
        _hasProbed = true;
        Statistics.TailProbes++;
    }

    private void ArmProbe(long now)
    {
        if (_hasProbed || _rtt.Smoothed == 0 || (_outbound.InFlightBytes == 0 && !_outbound.HasForward))
            return;
        // A single packet that did not ask for an answer may wait for the peer's delayed SACK.
        var mayWait = !_outbound.HasForward && _outbound.InFlightBytes <= PacketDataBytes && !_asksForAck;
        var delay = Math.Max(ProbeTimeoutMin, 2 * _rtt.Smoothed) + (mayWait ? 200_000 : 0);
        if (now + delay < _retransmitDeadline)
            _probeDeadline = now + delay;
    }

    /// <returns>True if the association is closed since the peer is unreachable.</returns>
    private bool CountError()
    {
        if (++_errorCount <= _options.RetransmitsMax)
            return false;
        SendAbort(ErrorCause.UserInitiated, []);
        Close(SctpCloseReason.PeerUnreachable);
        return true;
    }

    private void RestartHeartbeat(long now)
    {
        _isHeartbeatOut = false;
        if (_options.HeartbeatMs == 0)
        {
            _heartbeatDeadline = Never;
            return;
        }
        // On a stroke of the host's clock: many idle associations wake it together.
        var at = now + (_options.HeartbeatMs * 1_000L) + HeartbeatStroke - 1;
        _heartbeatDeadline = at - (at % HeartbeatStroke);
    }

    private void OnHeartbeatTimeout(long now)
    {
        _heartbeatDeadline = Never;
        if (!IsOpen)
            return;
        if (_isHeartbeatOut && CountError())
            return;
        if (_outbound.OutstandingChunks == 0)
            _inbound.Trim();
        _isHeartbeatOut = true;
        _heartbeatDeadline = now + Math.Min(_rtt.Rto << Math.Min(_errorCount, 6), _options.RtoMaxMs * 1_000L);
        Span<byte> value = stackalloc byte[16];
        var length = WriteParameter(value, ParameterType.HeartbeatInfo, stackalloc byte[8]);
        BinaryPrimitives.WriteInt64BigEndian(value[4..], now ^ HeartbeatMask);
        SendControl(ChunkType.Heartbeat, 0, value[..length]);
    }

    private long HeartbeatMask => ((long)_localInitialTsn << 32) | _localTag;

    private void OnHeartbeatAck(ReadOnlySpan<byte> value, long now)
    {
        if (!IsOpen)
            return;
        if (value.Length == 4 + SizeProbeInfoBytes)
            OnSizeAck(value[4..], now);
        if (!_isHeartbeatOut || value.Length != 12)
            return;
        var rttSample = now - (BinaryPrimitives.ReadInt64BigEndian(value[4..]) ^ HeartbeatMask);
        if (rttSample < 0 || rttSample > 120_000_000)
        {
            Statistics.ChunksInvalid++;
            return;
        }
        _rtt.Sample(rttSample);
        OnOtherAnswer();
        RestartHeartbeat(now);
    }

    /// <summary>
    /// The peer answered something other than data. If it answers heartbeats or stream resets but never acknowledges
    /// data, it is not alive (stricter than RFC 9260 section 8.1, there being one path only).
    /// </summary>
    private void OnOtherAnswer()
    {
        if (_outbound.OutstandingChunks == 0)
            _errorCount = 0;
    }

    private void AdvanceShutdown(long now)
    {
        if (_outbound.OutstandingChunks > 0 || _outbound.HasQueued)
            return;
        if (State == SctpState.ShutdownPending)
        {
            ChangeState(SctpState.ShutdownSent);
            SendShutdown(now);
        }
        else if (State == SctpState.ShutdownReceived)
        {
            ChangeState(SctpState.ShutdownAckSent);
            SendShutdownAck(now);
        }
    }

    private void SendShutdown(long now)
    {
        Span<byte> value = stackalloc byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(value, _inbound.CumulativeTsn);
        SendControl(ChunkType.Shutdown, 0, value);
        _shutdownDeadline = now + _rtt.Rto;
    }

    private void SendShutdownAck(long now)
    {
        SendControl(ChunkType.ShutdownAck, 0, []);
        _shutdownDeadline = now + _rtt.Rto;
    }

    private void OnShutdownTimeout(long now)
    {
        _shutdownDeadline = Never;
        if (CountError())
            return;
        _rtt.Backoff();
        if (State == SctpState.ShutdownSent)
            SendShutdown(now);
        else if (State == SctpState.ShutdownAckSent)
            SendShutdownAck(now);
    }

    private void OnShutdown(ReadOnlySpan<byte> value, long now)
    {
        if (value.Length != 4)
        {
            Statistics.ChunksInvalid++;
            return;
        }
        if (IsOpen)
            OnAcknowledgement(BinaryPrimitives.ReadUInt32BigEndian(value), null, [], now);
        if (State is SctpState.Established or SctpState.ShutdownPending)
        {
            ChangeState(SctpState.ShutdownReceived);
        }
        else if (State == SctpState.ShutdownSent)
        {
            ChangeState(SctpState.ShutdownAckSent);
            SendShutdownAck(now);
        }
    }

    private void OnShutdownAck()
    {
        if (State is not (SctpState.ShutdownSent or SctpState.ShutdownAckSent))
            return;
        SendControl(ChunkType.ShutdownComplete, 0, []);
        Close(SctpCloseReason.Shutdown);
    }
}
