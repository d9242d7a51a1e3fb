using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>Sends what a thin client sends on its WebSocket. It follows only its own hero and the monsters.</summary>
internal sealed class OrchardPlayer(LightSocket socket, Position ground, int index, string ticket, IMotion motion)
    : LightPlayer(socket, ground, index)
{
    private const int LeadMs = 100;
    private const int PingMs = 5_000;

    private readonly byte[] _hello = new Hello
    {
        Ticket = ticket,
        Protocol = ProtocolLimits.Version,
        Name = $"Hero {index}",
        IsThin = true,
    }.ToArray();

    private readonly MotionClock _clock = new(motion.TickRateHz);
    private readonly SnapshotReader _snapshots = new(UncompressedStates.Of(motion).PackedBytes + 1);
    private readonly Dictionary<ushort, (PeerId Id, Position At)> _monsters = [];
    private ClickToMoveInput _input;
    private ClickToMoveInput _sentInput;
    private long _sentTick;
    private long _clickedTick;
    private long _pingsAtMs;
    private uint _request;
    private bool _isInParts;

    protected override void Receive(ReadOnlySpan<byte> message, long nowMs)
    {
        if (EnvelopeCodec.TryRead(message, out var envelope) != VerifyError.None)
            throw new BenchException("the server sent a malformed message");
        var payload = envelope.Payload;
        switch (envelope.Header.Kind)
        {
            case Kind.OwnState when OwnStateView.TryRead(payload, out var own) == VerifyError.None:
                (Here, HasJoined) = (Position.FromRaw(own.X, own.Y, own.Z), true);
                IsWalking = own.Tick < _clickedTick || MemoryMarshal.Read<ClickToMoveState>(own.State).WayX != 0;
                break;
            case Kind.Neighbours when NeighboursView.TryRead(payload, out var near) == VerifyError.None:
                OnNeighbours(near);
                break;
            case Kind.Snapshot when _monsters.Count > 0:
                OnSnapshot(payload[SnapshotHeader.SizeBytes..]);
                break;
            case Kind.Delta:
                Acknowledge(payload);
                break;
            case Kind.Part:
                if (!_isInParts)
                    Acknowledge(payload[1..]);
                _isInParts = payload[0] == (byte)Kind.None;
                break;
            case Kind.CallResult when CallResultView.TryRead(payload, out var result) == VerifyError.None:
                // The game rejects a strike at a monster that has just fallen.
                if (result.Code is RefusalCode.None or RefusalCode.Rejected)
                    OnAnswer(nowMs);
                else
                    Refusal = $"{result.Code}: {result.Text}";
                break;
            case Kind.Refusal when RefusalView.TryRead(payload, out var refusal) == VerifyError.None:
                Refusal = $"{refusal.Code}: {refusal.Text}";
                break;
        }
    }

    protected override void Advance(long nowMs)
    {
        if (_pingsAtMs == 0)
        {
            Send(Kind.Hello, _hello);
            _pingsAtMs = nowMs + PingMs;
        }
        else if (HasJoined && nowMs >= _pingsAtMs)
        {
            Send(Kind.Ping, new Ping { Id = 1 }.ToArray());
            _pingsAtMs = nowMs + PingMs;
        }

        var tick = _clock.TickAt(nowMs + LeadMs);
        var waitTicks = _input == _sentInput ? _clock.TickAt(ProtocolLimits.InputHeartbeatMs) : 1;
        if (HasJoined && tick >= _sentTick + waitTicks)
            SendInputs(tick);
    }

    protected override void Click() => _input = ClickToMoveInput.To(Goal);

    protected override void Dash() => Call(Skills.Calls.Dash(Goal));

    protected override void Strike(PeerId monster) => Call(Combat.Calls.Strike(monster));

    protected override (PeerId Id, Position At)? FindNearestMonster() =>
        _monsters.Count == 0 ? null : _monsters.Values.MinBy(monster => monster.At.DistanceTo(Here));

    private void SendInputs(long tick)
    {
        Span<byte> runs = stackalloc byte[InputRuns.HeaderBytes + (2 * (1 + motion.InputSizeBytes))];
        var length = InputRuns.Begin(runs, header: 0);
        for (var held = Math.Max(_sentTick + 1, tick - motion.TickRateHz); held < tick; held++)
            length = InputRuns.Append(runs, length, MemoryMarshal.AsBytes([_sentInput]));
        length = InputRuns.Append(runs, length, MemoryMarshal.AsBytes([_input]));
        Send(Kind.Inputs, runs[..length], (uint)tick);
        _clickedTick = _input == default ? _clickedTick : tick;
        (_sentTick, _sentInput, _input) = (tick, _input, default);
    }

    private void OnNeighbours(NeighboursView near)
    {
        for (var i = 0; i < near.Left.Count; i++)
        {
            if (_monsters.Remove(near.Left[i]))
                _snapshots.Remove(near.Left[i]);
        }

        for (var i = 0; i < near.Peers.Count; i++)
        {
            var one = near.Peers[i];
            if (one.IsBot && _monsters.TryAdd(one.Handle, (one.Peer, Position.FromRaw(one.X, one.Y, one.Z))))
                _snapshots.Add(one.Handle);
        }
    }

    private void OnSnapshot(ReadOnlySpan<byte> records)
    {
        for (ushort handle = 0; _snapshots.TryRead(ref records, ref handle, out var at, out _); )
        {
            // A snapshot has a flat game's y in its z.
            if (_monsters.TryGetValue(handle, out var monster))
                _monsters[handle] = (monster.Id, Position.FromRaw(at.RawX, at.RawZ, 0));
        }
    }

    private void Acknowledge(ReadOnlySpan<byte> delta)
    {
        var reader = new PartReader(delta);
        if (DeltaHeader.Read(ref reader).Ack is > 0 and var number)
            Send(Kind.DeltaAck, BitConverter.GetBytes(number));
    }

    private void Call(ReducerCall call)
    {
        var request = new CallRequest
        {
            Request = ++_request,
            Reducer = call.Reducer,
            Arguments = call.Arguments,
            Tick = (uint)_sentTick,
        };
        Send(Kind.Call, request.ToArray());
    }

    private void Send(Kind kind, ReadOnlySpan<byte> payload, uint sequence = 1)
    {
        Span<byte> envelope = stackalloc byte[EnvelopeCodec.SizeMax(payload.Length)];
        Socket.Send(envelope[..EnvelopeCodec.Write(envelope, kind, sequence, payload)]);
    }
}
