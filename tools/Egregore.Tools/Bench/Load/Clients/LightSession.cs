using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Tools.Bench.Load;

/// <summary>A light client of our server. This part uses only the WebSocket: it joins, pings and calls.</summary>
internal abstract class LightSession(LightSocket socket, string ticket) : LightClient(socket)
{
    private const int PingMs = 5_000;

    private byte[]? _hello = new Hello
    {
        Ticket = ticket,
        Protocol = ProtocolLimits.Version,
        Name = "Light",
    }.ToArray();

    private byte[] _firstPart = [];
    private long _pingsAtMs;
    private uint _request;
    private bool _isInParts;

    public override bool IsReady => HasJoined;

    protected bool HasJoined { get; private set; }

    public override void Frame(long nowMs)
    {
        if (!Socket.IsOpen)
            return;
        if (_hello is not null)
            Send(Kind.Hello, _hello);
        _hello = null;
        if (HasJoined && nowMs >= _pingsAtMs)
        {
            Send(Kind.Ping, new Ping { Id = 1, RttMs = 1 }.ToArray());
            _pingsAtMs = nowMs + PingMs;
        }

        if (HasJoined)
            Play(nowMs);
        Socket.Flush();
    }

    /// <summary>Runs a frame of the game.</summary>
    protected abstract void Play(long nowMs);

    /// <summary>Handles a message from the socket. Of a message in parts, it gets only the first.</summary>
    protected virtual void OnMessage(Kind kind, uint sequence, ReadOnlySpan<byte> payload, long nowMs) { }

    protected virtual void OnAnswer(long nowMs) { }

    protected sealed override void Receive(ReadOnlySpan<byte> message, long nowMs)
    {
        if (EnvelopeCodec.TryRead(message, out var envelope) != VerifyError.None)
            throw new BenchException("the server sent a malformed message");
        if (envelope.Header.Kind == Kind.Part)
            ReceivePart((Kind)envelope.Payload[0], envelope.Payload[1..], nowMs);
        else
            Receive(envelope.Header.Kind, envelope.Header.Sequence, envelope.Payload, nowMs);
    }

    protected void Call(ReducerCall call, long tick = 0)
    {
        var request = new CallRequest
        {
            Request = ++_request,
            Reducer = call.Reducer,
            Arguments = call.Arguments,
            Tick = (uint)tick,
        };
        Span<byte> bytes = stackalloc byte[request.SizeMax];
        Send(Kind.Call, bytes[..request.Write(bytes)]);
    }

    protected void Send(Kind kind, ReadOnlySpan<byte> payload, uint sequence = 1)
    {
        Span<byte> envelope = stackalloc byte[EnvelopeCodec.SizeMax(payload.Length)];
        Socket.Send(envelope[..EnvelopeCodec.Write(envelope, kind, sequence, payload)]);
    }

    /// <summary>Only the last part names the message's kind, and only the first has its header.</summary>
    private void ReceivePart(Kind kind, ReadOnlySpan<byte> part, long nowMs)
    {
        if (!_isInParts)
            _firstPart = part.ToArray();
        _isInParts = kind == Kind.None;
        if (!_isInParts)
            Receive(kind, 0, _firstPart, nowMs);
    }

    private void Receive(Kind kind, uint sequence, ReadOnlySpan<byte> payload, long nowMs)
    {
        HasJoined |= kind == Kind.Welcome;
        switch (kind)
        {
            case Kind.Delta:
                var reader = new PartReader(payload);
                if (DeltaHeader.Read(ref reader).Ack is > 0 and var number)
                    Send(Kind.DeltaAck, BitConverter.GetBytes(number));
                break;
            // A game may reject a call, such as a strike at a monster that has just fallen.
            case Kind.CallResult when CallResultView.TryRead(payload, out var result) == VerifyError.None:
                if (result.Code is not (RefusalCode.None or RefusalCode.Rejected))
                {
                    Refusal = $"{result.Code}: {result.Text}";
                    break;
                }

                Answers++;
                OnAnswer(nowMs);
                break;
            case Kind.Refusal when RefusalView.TryRead(payload, out var refusal) == VerifyError.None:
                Refusal = $"{refusal.Code}: {refusal.Text}";
                break;
        }

        OnMessage(kind, sequence, payload, nowMs);
    }
}
