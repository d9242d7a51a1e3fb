using System.Net.Sockets;
using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// A light client of a game with a motion. It sends what a browser with .NET sends: inputs and acknowledgements as
/// datagrams, at the times at which <c>InputSender</c> and <c>DatagramLink</c> send them.
/// </summary>
/// <typeparam name="TInput">The motion's input.</typeparam>
internal abstract class LightPlayer<TInput> : LightSession
    where TInput : unmanaged, IEquatable<TInput>
{
    // A real client adapts its lead to the line. This one suits a server on the same machine.
    private const int LeadMs = 50;
    private const int RepeatMs = 14;
    private const int RepeatBackoff = 4;
    private const int AckEveryDatagrams = 16;
    private const int HistoryTicks = 128;

    private readonly LightChannel _channel;
    private readonly MotionClock _clock;
    private readonly TInput[] _inputs = new TInput[HistoryTicks];

    // The newest tick that has an input, that was sent, that has a new input, and that the server has.
    private long _tick;
    private long _sentTick;
    private long _changedTick;
    private long _ackedTick;
    private long _sentMs;
    private long _changedMs;
    private int _repeatMs;

    private SnapshotSet _snapshots;
    private SnapshotSet _rows;
    private uint _ackedRows;
    private uint _delta;
    private bool _needsAck = true;
    private long _ackedMs;

    protected LightPlayer(LightSocket socket, string ticket, int index, int tickRateHz)
        : base(socket, ticket)
    {
        _channel = new LightChannel(index, ReceiveDatagram);
        _clock = new MotionClock(tickRateHz);
    }

    public override SafeSocketHandle[] Handles => [Socket.Handle, _channel.Handle];

    public override Traffic Traffic =>
        base.Traffic with
        {
            DatagramsDown = _channel.Received,
            DatagramsUp = _channel.Sent,
        };

    public override bool IsReady => HasJoined && _channel.IsOpen && !HasLostChannel;

    /// <summary>What the player holds down.</summary>
    protected TInput Input { get; set; }

    /// <summary>The newest tick that has got its input.</summary>
    protected long Tick => _tick;

    protected virtual Kind InputKind => Kind.Inputs;

    protected virtual int HeartbeatMs => ProtocolLimits.InputHeartbeatMs;

    private bool HasLostChannel { get; set; }

    public override void Read(int handle, long nowMs)
    {
        if (handle == 0)
            base.Read(handle, nowMs);
        else
            _channel.Read();
    }

    public override void Dispose()
    {
        _channel.Dispose();
        base.Dispose();
    }

    /// <summary>Sets the <see cref="Input"/>, and calls reducers.</summary>
    protected abstract void Decide(long nowMs);

    /// <summary>Call it after a tick has taken the input.</summary>
    protected virtual void OnSampled() { }

    /// <summary>Writes what comes before the runs of inputs, and returns its length.</summary>
    protected virtual int WriteDigest(Span<byte> payload) => 0;

    /// <summary>The checksum for the next message. The server ignores 0, and corrects any other.</summary>
    protected virtual uint TakeChecksum() => 0;

    protected sealed override void Play(long nowMs)
    {
        _channel.Frame(nowMs);
        Decide(nowMs);
        Sample(_clock.TickAt(nowMs + LeadMs));
        SendInputsIfDue(nowMs);
        if (_channel.IsOpen && _needsAck && nowMs - _ackedMs >= ProtocolLimits.SnapshotAckMs)
            SendAck(nowMs);
    }

    protected override void OnMessage(Kind kind, uint sequence, ReadOnlySpan<byte> payload, long nowMs)
    {
        switch (kind)
        {
            case Kind.Welcome:
                _tick = _sentTick = _ackedTick = _clock.TickAt(nowMs);
                Send(Kind.Signal, new Signal { Type = SignalType.Offer, Data = _channel.Offer }.ToArray());
                break;
            case Kind.Signal when Signal.TryRead(payload, out var signal) == VerifyError.None:
                HasLostChannel = signal!.Type != SignalType.Answer;
                if (HasLostChannel)
                    Refusal = "the server has closed a data channel";
                else
                    _channel.Connect(signal.Data);
                break;
            case Kind.Delta:
                var reader = new PartReader(payload);
                _delta = DeltaHeader.Read(ref reader).StartsCount ? 1 : _delta + Math.Min(_delta, 1);
                _needsAck |= _delta > 0;
                break;
            case Kind.Snapshot:
                var snapshot = MemoryMarshal.Read<SnapshotHeader>(payload);
                OnReport(sequence, snapshot);
                _snapshots = _snapshots.With(snapshot.Number);
                _needsAck = true;
                break;
            case Kind.Confirmation:
                var confirmation = MemoryMarshal.Read<SnapshotHeader>(payload);
                OnReport(confirmation.Number, confirmation);
                break;
        }
    }

    private void OnReport(uint tick, SnapshotHeader header) =>
        _ackedTick = Math.Max(_ackedTick, MotionClock.Expand(tick, _tick) + header.InputTicks);

    private void ReceiveDatagram(ReadOnlySpan<byte> datagram)
    {
        var kind = (Kind)datagram[0];
        var sequence = BitConverter.ToUInt32(datagram[1..]);
        var payload = datagram[ProtocolLimits.DatagramHeadBytes..];
        if (kind == Kind.Batch)
        {
            ReceiveDatagram(payload[..(int)sequence]);
            ReceiveDatagram(payload[(int)sequence..]);
        }
        else if (kind == Kind.Delta)
        {
            _rows = _rows.With(sequence);
            _needsAck = true;
            if (_rows.Newest - _ackedRows >= AckEveryDatagrams)
                SendAck(LightCrowd.NowMs);
        }
        else
        {
            OnMessage(kind, sequence, payload, LightCrowd.NowMs);
        }
    }

    private void Sample(long tick)
    {
        while (_tick < tick)
        {
            if (!Input.Equals(_inputs[_tick % HistoryTicks]))
                _changedTick = _tick + 1;
            _inputs[++_tick % HistoryTicks] = Input;
            OnSampled();
        }
    }

    /// <summary>A change is sent twice at once, and then ever less often until it is acknowledged.</summary>
    private void SendInputsIfDue(long nowMs)
    {
        if (_changedTick > _sentTick)
        {
            var isAlone = nowMs - _changedMs >= RepeatBackoff * RepeatMs;
            _sentTick = _tick;
            _changedMs = nowMs;
            _repeatMs = (isAlone ? 2 : 1) * RepeatMs;
            SendInputs(nowMs);
            if (isAlone && _channel.IsOpen)
                SendInputs(nowMs);
        }
        else if (_tick - _sentTick >= _clock.TickAt(HeartbeatMs))
        {
            _sentTick = _tick;
            SendInputs(nowMs);
        }
        else if (_changedTick > _ackedTick && nowMs - _sentMs >= _repeatMs)
        {
            _repeatMs *= RepeatBackoff;
            SendInputs(nowMs);
        }
    }

    private void SendInputs(long nowMs)
    {
        _sentMs = nowMs;
        Span<byte> payload = stackalloc byte[ProtocolLimits.DatagramBytesMax];
        var digestBytes = WriteDigest(payload);
        var runs = payload[digestBytes..];
        var length = InputRuns.Begin(runs, TakeChecksum());
        for (var tick = Math.Clamp(_ackedTick + 1, _tick - HistoryTicks + 1, _sentTick); tick <= _sentTick; tick++)
            length = InputRuns.Append(runs, length, MemoryMarshal.AsBytes([_inputs[tick % HistoryTicks]]));
        payload = payload[..(digestBytes + length)];
        if (_channel.IsOpen)
        {
            SendWithAck(payload, nowMs);
            return;
        }

        Send(InputKind, payload, (uint)_sentTick);
        _ackedTick = _sentTick;
    }

    private void SendWithAck(scoped ReadOnlySpan<byte> inputs, long nowMs)
    {
        Span<byte> message = stackalloc byte[ProtocolLimits.DatagramBytesMax];
        var length = EnvelopeCodec.Write(message, InputKind, (uint)_sentTick, inputs);
        if (_needsAck && nowMs - _ackedMs >= ProtocolLimits.SnapshotAckMs / 2)
        {
            var batch = new BatchWriter(stackalloc byte[ProtocolLimits.DatagramBytesMax]);
            batch.TryAdd(message[..length]);
            batch.TryAdd(message[..WriteAck(message, nowMs)]);
            length = EnvelopeCodec.Write(message, Kind.Batch, 0, batch.Written);
        }

        _channel.Send(message[..length]);
    }

    private void SendAck(long nowMs)
    {
        Span<byte> message = stackalloc byte[EnvelopeCodec.SizeMax(5 * sizeof(uint))];
        _channel.Send(message[..WriteAck(message, nowMs)]);
    }

    private int WriteAck(Span<byte> message, long nowMs)
    {
        _needsAck = false;
        _ackedMs = nowMs;
        _ackedRows = _rows.Newest;
        ReadOnlySpan<uint> words = [_snapshots.Newest, _snapshots.Bits, _rows.Newest, _rows.Bits, _delta];
        return EnvelopeCodec.Write(message, Kind.SnapshotAck, 0, MemoryMarshal.AsBytes(words[..(_delta > 0 ? 5 : 2)]));
    }
}
