using System.Buffers.Binary;

namespace Egregore.WebRtc.Sctp;

/// <content>Stream reset (RFC 6525), by which data channels close.</content>
internal sealed partial class SctpAssociation
{
    private const int ResetStreamsMax = 128;
    private const int OutgoingResetFixedBytes = 12;

    private readonly List<ushort> _resetsWanted = [];
    private readonly List<ushort> _resetsRequested = [];
    private bool _hasRequest;
    private bool _isRequestUnsent;
    private bool _isRetryOfInProgress;
    private bool _wasRequestSent;
    private uint _requestNumber;
    private uint _earlierRequestNumber;
    private uint _requestLastTsn;
    private uint _nextRequest;
    private uint _expectedRequest;
    private uint _latestResult = ReconfigResult.Performed;
    private uint _responseNumber;
    private bool _isResponseUnsent;
    private long _reconfigDeadline = Never;

    /// <summary>
    /// Resets an outgoing stream once everything queued on it was sent; nothing more can be queued until
    /// <see cref="ISctpSink.OnOutgoingStreamReset"/>.
    /// </summary>
    /// <returns>
    /// False if the association is not open, the peer cannot, or the stream is above the count; true also if it was
    /// asked before.
    /// </returns>
    public bool ResetStream(ushort stream)
    {
        if (State != SctpState.Established || !_peerReconfigures || stream >= StreamCount)
            return false;
        var state = _outbound.StreamOf(stream);
        if (state.ResetState != StreamResetState.None)
            return true;
        state.ResetState = StreamResetState.Wanted;
        _resetsWanted.Add(stream);
        return true;
    }

    private void ResetReconfiguration()
    {
        _resetsWanted.Clear();
        _resetsRequested.Clear();
        _hasRequest = false;
        _isRequestUnsent = false;
        _isResponseUnsent = false;
        _reconfigDeadline = Never;
    }

    private void RequestResets(long now)
    {
        if (_hasRequest || _resetsWanted.Count == 0 || State != SctpState.Established)
            return;
        for (var i = 0; i < _resetsWanted.Count && _resetsRequested.Count < ResetStreamsMax; )
        {
            var stream = _outbound.StreamOf(_resetsWanted[i]);
            if (stream.MessageCount > 0)
            {
                i++;
                continue;
            }
            stream.ResetState = StreamResetState.Requested;
            _resetsRequested.Add(_resetsWanted[i]);
            _resetsWanted.RemoveAt(i);
        }
        if (_resetsRequested.Count == 0)
            return;
        _hasRequest = true;
        _isRequestUnsent = true;
        _wasRequestSent = false;
        _requestLastTsn = _outbound.NextTsn - 1;
        _requestNumber = _earlierRequestNumber = _nextRequest++;
        _reconfigDeadline = now + _rtt.Rto;
    }

    private void WriteReconfig(ref PacketWriter writer, long now)
    {
        if (_isResponseUnsent)
        {
            _isResponseUnsent = false;
            var value = writer.Chunk(ChunkType.ReConfig, 0, 12);
            BinaryPrimitives.WriteUInt16BigEndian(value, ParameterType.ReconfigResponse);
            BinaryPrimitives.WriteUInt16BigEndian(value[2..], 12);
            BinaryPrimitives.WriteUInt32BigEndian(value[4..], _responseNumber);
            BinaryPrimitives.WriteUInt32BigEndian(value[8..], _latestResult);
        }
        if (
            !_isRequestUnsent
            || writer.Room < PacketWriter.ChunkHeaderBytes + 4 + OutgoingResetFixedBytes + (2 * _resetsRequested.Count)
        )
        {
            return;
        }

        _isRequestUnsent = false;
        _wasRequestSent = true;
        var length = 4 + OutgoingResetFixedBytes + (2 * _resetsRequested.Count);
        var request = writer.Chunk(ChunkType.ReConfig, 0, length);
        BinaryPrimitives.WriteUInt16BigEndian(request, ParameterType.OutgoingReset);
        BinaryPrimitives.WriteUInt16BigEndian(request[2..], (ushort)length);
        BinaryPrimitives.WriteUInt32BigEndian(request[4..], _requestNumber);
        BinaryPrimitives.WriteUInt32BigEndian(request[8..], _expectedRequest - 1);
        BinaryPrimitives.WriteUInt32BigEndian(request[12..], _requestLastTsn);
        for (var i = 0; i < _resetsRequested.Count; i++)
            BinaryPrimitives.WriteUInt16BigEndian(request[(16 + (2 * i))..], _resetsRequested[i]);
        _reconfigDeadline = now + _rtt.Rto;
    }

    private void OnReconfigTimeout(long now)
    {
        _reconfigDeadline = Never;
        if (!_hasRequest)
            return;
        if (_isRetryOfInProgress)
        {
            // A peer that was not ready answers only a new number (some implementations repeat their first answer to
            // the old one).
            _isRetryOfInProgress = false;
            _earlierRequestNumber = _requestNumber;
            _requestNumber = _nextRequest++;
        }
        else
        {
            if (CountError())
                return;
            _rtt.Backoff();
        }
        _isRequestUnsent = true;
        _reconfigDeadline = now + _rtt.Rto;
    }

    private void OnReconfig(ReadOnlySpan<byte> value, long now)
    {
        var parameters = new ParameterReader(value);
        // At most two parameters stand in a RE-CONFIG (RFC 6525 section 3.1).
        for (var i = 0; i < 2 && parameters.Next() && State != SctpState.Closed; i++)
        {
            switch (parameters.Type)
            {
                case ParameterType.OutgoingReset when parameters.Value.Length >= OutgoingResetFixedBytes:
                    OnOutgoingReset(parameters.Value);
                    break;
                case ParameterType.IncomingReset when parameters.Value.Length >= 4:
                    OnIncomingReset(parameters.Value);
                    break;
                case ParameterType.SsnTsnReset
                or ParameterType.AddOutgoingStreams
                or ParameterType.AddIncomingStreams when parameters.Value.Length >= 4:
                    if (TryBeginRequest(parameters.Value, out _))
                        _latestResult = ReconfigResult.Denied;
                    break;
                case ParameterType.ReconfigResponse when parameters.Value.Length >= 8:
                    OnReconfigResponse(
                        BinaryPrimitives.ReadUInt32BigEndian(parameters.Value),
                        BinaryPrimitives.ReadUInt32BigEndian(parameters.Value[4..]),
                        now
                    );
                    break;
                default:
                    Statistics.ChunksInvalid++;
                    break;
            }
        }
        if (parameters.IsMalformed)
            Statistics.ChunksInvalid++;
    }

    /// <summary>
    /// Checks a request's number. A repeated request gets the earlier answer, unless that was "in progress".
    /// </summary>
    private bool TryBeginRequest(ReadOnlySpan<byte> value, out uint number)
    {
        number = BinaryPrimitives.ReadUInt32BigEndian(value);
        _responseNumber = number;
        _isResponseUnsent = true;
        if (number == _expectedRequest)
        {
            _expectedRequest++;
            return true;
        }
        if (number == _expectedRequest - 1)
            return _latestResult == ReconfigResult.InProgress;
        _isResponseUnsent = false;
        Statistics.ChunksInvalid++;
        SendReconfigResult(number, ReconfigResult.BadSequenceNumber);
        return false;
    }

    private void SendReconfigResult(uint number, uint result)
    {
        Span<byte> value = stackalloc byte[12];
        BinaryPrimitives.WriteUInt16BigEndian(value, ParameterType.ReconfigResponse);
        BinaryPrimitives.WriteUInt16BigEndian(value[2..], 12);
        BinaryPrimitives.WriteUInt32BigEndian(value[4..], number);
        BinaryPrimitives.WriteUInt32BigEndian(value[8..], result);
        SendControl(ChunkType.ReConfig, 0, value);
    }

    /// <summary>
    /// <code>
    /// request number 4, response number 4, last assigned TSN 4, streams 2 each (none: all)
    /// </code>
    /// </summary>
    private void OnOutgoingReset(ReadOnlySpan<byte> value)
    {
        if (!TryBeginRequest(value, out _))
            return;
        var lastTsn = BinaryPrimitives.ReadUInt32BigEndian(value[8..]);
        if (Serial.Less(_inbound.CumulativeTsn, lastTsn))
        {
            _latestResult = ReconfigResult.InProgress;
            return;
        }
        var list = value[OutgoingResetFixedBytes..];
        _latestResult = ReconfigResult.Performed;
        for (var rest = list; rest.Length >= 2; rest = rest[2..])
        {
            if (BinaryPrimitives.ReadUInt16BigEndian(rest) < _inbound.StreamCount)
                continue;
            _latestResult = ReconfigResult.WrongSsn;
            return;
        }
        if (list.IsEmpty)
        {
            for (var stream = 0; stream < _inbound.StreamCount; stream++)
                ResetIncoming((ushort)stream);
        }
        for (; list.Length >= 2; list = list[2..])
            ResetIncoming(BinaryPrimitives.ReadUInt16BigEndian(list));
    }

    private void ResetIncoming(ushort stream)
    {
        _inbound.ResetStream(stream);
        _sink.OnIncomingStreamReset(stream);
    }

    /// <summary>The peer asks that we reset streams towards it: request number 4, streams 2 each.</summary>
    private void OnIncomingReset(ReadOnlySpan<byte> value)
    {
        if (!TryBeginRequest(value, out _))
            return;
        _latestResult = ReconfigResult.Performed;
        for (var rest = value[4..]; rest.Length >= 2; rest = rest[2..])
            ResetStream(BinaryPrimitives.ReadUInt16BigEndian(rest));
    }

    private void OnReconfigResponse(uint number, uint result, long now)
    {
        if (!_hasRequest || (number != _requestNumber && number != _earlierRequestNumber))
            return;
        if (result is ReconfigResult.InProgress or ReconfigResult.RequestInProgress)
        {
            OnOtherAnswer();
            _isRetryOfInProgress = result == ReconfigResult.InProgress && number == _requestNumber;
            _reconfigDeadline = now + Math.Max(ProbeTimeoutMin, 2 * _rtt.Smoothed);
            return;
        }
        CompleteRequest(result is ReconfigResult.NothingToDo or ReconfigResult.Performed);
    }

    /// <summary>
    /// The peer uses a stream anew, so it has performed our reset of it, although its answer is still on the way or
    /// lost.
    /// </summary>
    internal void ConfirmReset(ushort stream)
    {
        if (_hasRequest && _wasRequestSent && _resetsRequested.Contains(stream))
            CompleteRequest(performed: true);
    }

    private void CompleteRequest(bool performed)
    {
        _hasRequest = false;
        _isRequestUnsent = false;
        _isRetryOfInProgress = false;
        _reconfigDeadline = Never;
        OnOtherAnswer();
        Span<ushort> done = stackalloc ushort[ResetStreamsMax];
        var count = _resetsRequested.Count;
        for (var i = 0; i < count; i++)
            done[i] = _resetsRequested[i];
        _resetsRequested.Clear();
        foreach (var id in done[..count])
        {
            var stream = _outbound.StreamOf(id);
            stream.ResetState = StreamResetState.None;
            if (performed)
            {
                stream.NextSequence = 0;
                _outbound.RemoveIdle(id);
            }
            _sink.OnOutgoingStreamReset(id, performed);
        }
    }
}
