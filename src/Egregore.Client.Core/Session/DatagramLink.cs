using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World.Replication;

namespace Egregore.Client.Core;

/// <summary>
/// The unreliable data channel to the server, for inputs, snapshots and rows. To the platform, it is a direct link to
/// the peer without an id. The session works without it: any failure closes it, and a later offer tries again.
/// </summary>
internal sealed class DatagramLink(ClientContext context, ServerSession server)
{
    private const int ConnectMsMax = 10_000;

    // The pause doubles with each failure, so that a blocked port costs little.
    private const int RetryMsMin = 2_000;
    private const int RetryMsMax = 64_000;

    // An acknowledgement covers 32 datagrams, and each should be in two.
    private const int AckEveryDatagrams = 16;

    private readonly byte[] _batch = new byte[ProtocolLimits.DatagramBytesMax];
    private State _state;
    private uint _attempt;
    private long _dueMs;
    private int _retryMs;
    private SnapshotSet _applied;
    private SnapshotSet _rows;
    private uint _ackedRows;
    private bool _needsAck;
    private long _ackedMs;

    private enum State : byte
    {
        Unavailable,
        Waiting,
        Dialing,
        Offered,
        Open,
    }

    public bool IsOpen => _state == State.Open;

    /// <summary>
    /// The least time between two datagrams that repeat the same inputs, in milliseconds. By default, that is every
    /// frame of a 60 Hz screen. Repeats take a third of the allowed messages at most.
    /// </summary>
    public int RepeatMs { get; private set; }

    /// <summary>A channel belongs to one connection. Null: the socket has closed.</summary>
    public void Restart(Welcome? welcome)
    {
        if (_state >= State.Dialing)
            context.Platform.HangUp(default);
        _state = welcome is { TakesDatagrams: true } ? State.Waiting : State.Unavailable;
        _dueMs = 0;
        _retryMs = RetryMsMin;
        _applied = default;
        _needsAck = false;
        _rows = default;
        _ackedRows = 0;
        RepeatMs = (int)Math.Max(14, 2_800 / (welcome?.MessagesPerSecond is > 0 and var rate ? rate : uint.MaxValue));
    }

    /// <summary>Call it once per frame.</summary>
    public void Update()
    {
        // Repeats and acknowledgements would triple the messages that a slow device has to handle.
        if (context.Budget.Level == PredictionLevel.None)
        {
            if (_state >= State.Dialing)
                Close();
        }
        else if (_state == State.Waiting && context.NowMs >= _dueMs)
        {
            (_state, _dueMs) = (State.Dialing, context.NowMs + ConnectMsMax);
            context.Platform.Dial(default, ++_attempt);
        }
        else if (_state is State.Dialing or State.Offered && context.NowMs >= _dueMs)
        {
            Close();
        }
        else if (IsOpen && _needsAck && context.NowMs - _ackedMs >= ProtocolLimits.SnapshotAckMs)
        {
            context.Platform.SendLink(default, LinkChannel.Motion, WriteAck(_batch));
        }
    }

    /// <summary>The server needs no candidates: it answers the address from which the checks come.</summary>
    public void OnLocalSignal(uint attempt, SignalType type, string data)
    {
        if (attempt != _attempt || _state != State.Dialing || type != SignalType.Offer)
            return;
        _state = State.Offered;
        SendSignal(type, data);
    }

    public void OnSignal(Signal signal)
    {
        if (signal is { Type: SignalType.Answer } && signal.Connection == _attempt && _state == State.Offered)
            context.Platform.RemoteSignal(default, _attempt, signal.Type, signal.Data, signal.Mid);
        else
            OnClosed(signal.Connection);
    }

    public void OnOpened(uint attempt)
    {
        // The first datagram tells the server that the channel works.
        if (attempt == _attempt && _state == State.Offered)
            (_state, _dueMs, _needsAck) = (State.Open, context.NowMs + RetryMsMax, true);
    }

    public void OnClosed(uint attempt)
    {
        if (attempt == _attempt && _state >= State.Dialing)
            Close();
    }

    /// <summary>Falls back to the WebSocket.</summary>
    public void Close()
    {
        context.Platform.HangUp(default);
        if (_state != State.Dialing)
            SendSignal(SignalType.Bye, "");
        var pauseMs = IsOpen && context.NowMs >= _dueMs ? RetryMsMin : _retryMs;
        (_state, _dueMs, _retryMs) = (State.Waiting, context.NowMs + pauseMs, Math.Min(2 * pauseMs, RetryMsMax));
    }

    /// <summary>Records a snapshot from either path. Returns false if a newer one has overtaken it.</summary>
    public bool TryAccept(uint number)
    {
        if (number < _applied.Newest)
            return false;
        (_applied, _needsAck) = (_applied.With(number), true);
        return true;
    }

    /// <summary>Records an applied delta: the number of its datagram, or 0 for the socket.</summary>
    public void OnDelta(uint datagram)
    {
        _needsAck |= context.Cache.Delta > 0;
        _rows = _rows.With(datagram);
        if (IsOpen && _rows.Newest - _ackedRows >= AckEveryDatagrams)
            context.Platform.SendLink(default, LinkChannel.Motion, WriteAck(_batch));
    }

    /// <summary>Sends a message, with the acknowledgement of snapshots. Returns false if it is too long.</summary>
    public bool TrySend(Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        // The envelopes of the message, the acknowledgement and their batch take less than this.
        const int EnvelopesBytes = 128;
        if (payload.Length > ProtocolLimits.DatagramBytesMax - EnvelopesBytes)
            return false;
        var length = EnvelopeCodec.Write(context.Scratch, kind, sequence, payload);
        if (_needsAck && context.NowMs - _ackedMs >= ProtocolLimits.SnapshotAckMs / 2)
        {
            var batch = new BatchWriter(_batch);
            batch.TryAdd(context.Scratch.AsSpan(0, length));
            batch.TryAdd(WriteAck(context.Scratch));
            length = EnvelopeCodec.Write(context.Scratch, Kind.Batch, 0, batch.Written);
        }

        context.Platform.SendLink(default, LinkChannel.Motion, context.Scratch.AsSpan(0, length));
        return true;
    }

    private Span<byte> WriteAck(Span<byte> buffer)
    {
        _needsAck = false;
        _ackedMs = context.NowMs;
        _ackedRows = _rows.Newest;
        ReadOnlySpan<uint> words = [_applied.Newest, _applied.Bits, _rows.Newest, _rows.Bits, context.Cache.Delta];
        var payload = MemoryMarshal.AsBytes(context.Cache.Delta > 0 ? words : words[..2]);
        return buffer[..EnvelopeCodec.Write(buffer, Kind.SnapshotAck, 0, payload)];
    }

    private void SendSignal(SignalType type, string data) =>
        server.Send(
            Kind.Signal,
            new Signal
            {
                Type = type,
                Connection = _attempt,
                Data = data,
            }.ToArray()
        );
}
