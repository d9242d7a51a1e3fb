using System.Diagnostics;
using System.Net.WebSockets;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Tools.Bench.Nodes;

/// <summary>
/// A lightweight client with only a key, a ticket and a WebSocket (docs/reference/server-protocol.md). It keeps no
/// rows, and has no movement or direct links.
/// </summary>
internal sealed class LeanPlayer : IDisposable
{
    private const int MessageBytesMax = 64 * 1024;

    private readonly ClientWebSocket _socket = new();
    private byte[] _received = new byte[512]; // grows up to the longest message: thousands of players wait
    private byte[] _sent = new byte[512];
    private uint _sequence;
    private uint _request;
    private uint _answered;
    private uint _ping;
    private uint _ack;

    private LeanPlayer() { }

    /// <summary>Logs in and enters a world.</summary>
    /// <param name="login">The login client for the node that runs the world.</param>
    /// <param name="world">The world's WebSocket.</param>
    /// <param name="sockets">Opens the sockets of many players.</param>
    /// <param name="address">
    /// The player's apparent address. The benchmark acts as a proxy on the server's machine.
    /// </param>
    /// <param name="cancellation">Cancels the join.</param>
    /// <exception cref="BenchException">The server refused.</exception>
    public static async Task<LeanPlayer> JoinAsync(
        ServerLogin login,
        Uri world,
        HttpMessageInvoker sockets,
        string address,
        CancellationToken cancellation
    )
    {
        using var key = EcdsaP256.Create();
        var player = new LeanPlayer();
        try
        {
            var ticket = await login.TicketAsync(key, cancellation).ConfigureAwait(false);
            player._socket.Options.KeepAliveInterval = TimeSpan.Zero;
            player._socket.Options.SetRequestHeader("X-Forwarded-For", address);
            await player._socket.ConnectAsync(world, sockets, cancellation).ConfigureAwait(false);
            var hello = new Hello { Ticket = ticket, Protocol = ProtocolLimits.Version }.ToArray();
            await player.SendAsync(Kind.Hello, hello, cancellation).ConfigureAwait(false);
            while (await player.ReceiveAsync(cancellation).ConfigureAwait(false) != Kind.Welcome) { }
            return player;
        }
        catch
        {
            player.Dispose();
            throw;
        }
    }

    /// <summary>Calls a reducer, and waits until its changes are durable.</summary>
    /// <exception cref="BenchException">The server refused.</exception>
    public async Task CallAsync(ReducerCall call, CancellationToken cancellation)
    {
        var action = new CallRequest
        {
            Request = ++_request,
            Reducer = call.Reducer,
            Arguments = call.Arguments,
        };
        await SendAsync(Kind.Call, action.ToArray(), cancellation).ConfigureAwait(false);
        while (_answered != _request)
            await ReceiveAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Asks for the server's time, as players do every five seconds, and reads all messages up to the response.
    /// </summary>
    /// <exception cref="BenchException">The server refused.</exception>
    public async Task PingAsync(CancellationToken cancellation)
    {
        var ping = new Ping { Id = ++_ping };
        await SendAsync(Kind.Ping, ping.ToArray(), cancellation).ConfigureAwait(false);
        while (await ReceiveAsync(cancellation).ConfigureAwait(false) != Kind.Pong) { }
    }

    /// <summary>
    /// Reads messages for a while, and returns the longest time between two updates, in milliseconds.
    /// </summary>
    /// <exception cref="BenchException">The server refused.</exception>
    public async Task<double> WatchAsync(TimeSpan time, CancellationToken cancellation)
    {
        // Earlier updates have piled up.
        await PingAsync(cancellation).ConfigureAwait(false);
        var (started, last, longest) = (Stopwatch.GetTimestamp(), TimeSpan.Zero, TimeSpan.Zero);
        while (last < time)
        {
            if (await ReceiveAsync(cancellation).ConfigureAwait(false) is not (Kind.Delta or Kind.Batch))
                continue;
            var now = Stopwatch.GetElapsedTime(started);
            (last, longest) = (now, now - last > longest ? now - last : longest);
        }

        return longest.TotalMilliseconds;
    }

    /// <summary>Drops the connection without a goodbye.</summary>
    public void Dispose()
    {
        _socket.Abort();
        _socket.Dispose();
    }

    private ValueTask SendAsync(Kind kind, byte[] payload, CancellationToken cancellation)
    {
        if (_sent.Length < EnvelopeCodec.SizeMax(payload.Length))
            _sent = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        var length = EnvelopeCodec.Write(_sent, kind, ++_sequence, payload);
        return _socket.SendAsync(_sent.AsMemory(0, length), WebSocketMessageType.Binary, true, cancellation);
    }

    /// <summary>Receives the next message.</summary>
    private async Task<Kind> ReceiveAsync(CancellationToken cancellation)
    {
        var length = 0;
        while (true)
        {
            if (length == _received.Length)
            {
                if (length >= MessageBytesMax)
                    throw new BenchException("the server sent a message that is too long");
                Array.Resize(ref _received, 2 * length);
            }

            var part = await _socket.ReceiveAsync(_received.AsMemory(length), cancellation).ConfigureAwait(false);
            if (part.MessageType == WebSocketMessageType.Close)
                throw new BenchException($"the server closed a socket: {_socket.CloseStatusDescription}");
            length += part.Count;
            if (!part.EndOfMessage)
                continue;
            var kind = Read(length);
            if (kind == Kind.Delta && _ack != 0)
                await SendAsync(Kind.DeltaAck, BitConverter.GetBytes(_ack), cancellation).ConfigureAwait(false);
            return kind;
        }
    }

    private Kind Read(int length)
    {
        if (EnvelopeCodec.TryRead(_received.AsSpan(0, length), out var envelope) is var error and not VerifyError.None)
            throw new BenchException($"the server sent a malformed message: {error}");
        switch (envelope.Header.Kind)
        {
            case Kind.Refusal when RefusalView.TryRead(envelope.Payload, out var refusal) == VerifyError.None:
                throw new BenchException($"the server refused: {refusal.Code} {refusal.Text}");
            case Kind.CallResult when CallResultView.TryRead(envelope.Payload, out var result) == VerifyError.None:
                if (result.Code != RefusalCode.None)
                    throw new BenchException($"a reducer call was refused: {result.Code} {result.Text}");
                _answered = result.Request;
                break;
            case Kind.Delta:
                // After its first byte, a delta has the number to acknowledge, as a varint.
                var header = envelope.Payload[1..];
                var at = 0;
                for (_ack = header[0] & 0x7Fu; header[at] >= 0x80; at++)
                    _ack |= (header[at + 1] & 0x7Fu) << (7 * (at + 1));
                break;
        }

        return envelope.Header.Kind;
    }
}
