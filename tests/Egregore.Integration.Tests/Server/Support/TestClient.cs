using System.Buffers.Text;
using System.Net.Http.Json;
using System.Net.WebSockets;
using Egregore.Protocol;
using Egregore.Server.Core.Routing;

namespace Egregore.Server.Tests.Support;

/// <summary>A player on a real socket. Every wait has a timeout, which only a failing test reaches.</summary>
internal sealed class TestClient : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly ClientWebSocket _socket = new();
    private readonly ReceivedDeltas _deltas = new();
    private byte[] _buffer = new byte[4_096]; // grows up to the longest message: tests measure memory
    private uint _sequence;
    private ulong _markedAt;

    public TestClient(TestKey? key = null) => Key = key ?? new TestKey();

    public TestKey Key { get; }

    /// <summary>The client address to forward, as a local proxy would; null forwards none.</summary>
    public string? Address { get; init; }

    public Welcome Welcome { get; private set; } = new();

    public WebSocketCloseStatus? CloseStatus => _socket.CloseStatus;

    /// <summary>Joins as a normal client does: ticket, socket, hello and welcome.</summary>
    public static async Task<TestClient> JoinAsync(
        TestServer server,
        TestKey? key = null,
        ulong session = 0,
        string name = "",
        string? address = null,
        Uri? at = null,
        string path = "/ws"
    )
    {
        var client = new TestClient(key) { Address = address };
        await client.ConnectAsync(server, address: address, at: at, path: path);
        await client.SendAsync(
            Kind.Hello,
            new Hello
            {
                Ticket = await client.TicketAsync(server),
                Protocol = ProtocolLimits.Version,
                Session = session,
                Name = name,
            }
        );
        client.Welcome = (await client.ReceiveAsync(Kind.Welcome)).As<Welcome>();
        return client;
    }

    public async Task<string> TicketAsync(TestServer server)
    {
        var challenge = await ChallengeAsync(server);
        using var response = await TicketAsync(server, challenge, Key.Sign(Login(challenge)));
        response.EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync<Api.TicketResponse>())!.Ticket;
    }

    /// <summary>The bytes that answer a challenge when they are signed.</summary>
    public static byte[] Login(string challenge) =>
        [.. "egregore login 2\nlocalhost\n"u8, .. Base64Url.DecodeFromChars(challenge)];

    public async Task<string> ChallengeAsync(TestServer server)
    {
        using var response = await PostAsync(
            server,
            "/api/session/challenge",
            new { publicKey = Base64Url.EncodeToString(Key.PublicKey) }
        );
        response.EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync<Api.ChallengeResponse>())!.Challenge;
    }

    public Task<HttpResponseMessage> TicketAsync(TestServer server, string challenge, byte[] signature) =>
        PostAsync(
            server,
            "/api/session/ticket",
            new
            {
                publicKey = Base64Url.EncodeToString(Key.PublicKey),
                challenge,
                signature = Base64Url.EncodeToString(signature),
                host = "localhost",
            }
        );

    private async Task<HttpResponseMessage> PostAsync(TestServer server, string path, object body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = JsonContent.Create(body) };
        if (Address is not null)
            request.Headers.Add("X-Forwarded-For", Address);
        return await server.Http.SendAsync(request);
    }

    /// <summary>Opens the socket. With an address, it acts as a local proxy for a client at that address.</summary>
    public Task ConnectAsync(
        TestServer server,
        string? origin = null,
        string path = "/ws",
        string? address = null,
        Uri? at = null
    )
    {
        // Accept the server's self-signed certificate, as a player does once.
        if (at is not null)
            _socket.Options.RemoteCertificateValidationCallback = (_, _, _, _) => true;
        if (address is not null)
            _socket.Options.SetRequestHeader("X-Forwarded-For", address);
        if (origin is not null)
            _socket.Options.SetRequestHeader("Origin", origin);
        return _socket.ConnectAsync(new Uri(at ?? server.Socket, path), CancellationToken.None).WaitAsync(WaitTimeout);
    }

    public Task SendAsync<T>(Kind kind, T value, PeerId target = default, PeerId sender = default, ulong time = 0)
        where T : class, IFlatTable<T> => SendAsync(kind, value.ToArray(), target, sender, time);

    public Task SendAsync(
        Kind kind,
        byte[] payload,
        PeerId target = default,
        PeerId sender = default,
        ulong time = 0,
        uint sequence = 0
    )
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        var length = EnvelopeCodec.Write(
            bytes,
            kind,
            sequence == 0 ? ++_sequence : sequence,
            payload,
            sender: sender,
            target: target,
            time: time
        );
        return SendRawAsync(bytes.AsMemory(0, length));
    }

    public Task SendRawAsync(
        ReadOnlyMemory<byte> message,
        WebSocketMessageType type = WebSocketMessageType.Binary,
        bool final = true
    ) => _socket.SendAsync(message, type, final, CancellationToken.None).AsTask().WaitAsync(WaitTimeout);

    public Task SendCallAsync(uint request, string reducer, byte[] arguments) =>
        SendAsync(
            Kind.Call,
            new CallRequest
            {
                Request = request,
                Reducer = reducer,
                Arguments = arguments,
            }
        );

    /// <summary>Moves the player of a <see cref="LineGame"/>, with the session's first request.</summary>
    public async Task TeleportAsync(int x, int z = 0)
    {
        await SendCallAsync(1, "teleport", new Teleport { X = x, Z = z }.ToArray());
        Assert.Equal(RefusalCode.None, (await ReceiveAsync(Kind.CallResult)).As<CallResult>().Code);
    }

    /// <summary>
    /// Holds an input of a <see cref="LineGame"/> until a task ends. On a busy machine, some ticks' inputs are late.
    /// </summary>
    public async Task HoldAsync(TestServer server, LineInput input, Task until)
    {
        do
        {
            var tick = LineGame.Clock.TickAt(server.Time.GetUtcNow().ToUnixTimeMilliseconds()) + 2;
            await SendAsync(Kind.Inputs, LineGame.Inputs(input), sequence: (uint)tick);
            await until.WaitAsync(TimeSpan.FromMilliseconds(50)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        } while (!until.IsCompleted);
        await until;
    }

    /// <summary>Puts a mark into the world of a <see cref="MarkGame"/>.</summary>
    public async Task MarkAsync(uint id, string text)
    {
        await SendCallAsync(id, "set_mark", new SetMark { Id = id, Text = text }.ToArray());
        var result = (await ReceiveAsync(Kind.CallResult)).As<CallResult>();
        Assert.Equal(RefusalCode.None, result.Code);
        _markedAt = result.Transaction;
    }

    /// <summary>The marks in its world, once it has the first rows and those of <see cref="MarkAsync"/>.</summary>
    /// <param name="until">A further condition to wait for.</param>
    public async Task<IEnumerable<string>> MarksAsync(Func<Mark[], bool>? until = null)
    {
        while (!HasRows() || until?.Invoke(_deltas.Marks) == false)
            Assert.True(await ReceiveAsync() is not null, "The server has closed the connection.");
        return _deltas.Marks.Select(mark => mark.Text);

        bool HasRows() => _deltas.Cache.IsLoaded && _deltas.Cache.Transaction >= _markedAt;
    }

    /// <summary>Acknowledges the deltas up to a number, unless the connection is gone.</summary>
    public async Task AcknowledgeAsync(uint number)
    {
        try
        {
            await SendAsync(Kind.DeltaAck, BitConverter.GetBytes(number));
        }
        catch (WebSocketException)
        {
            // The next read reports it.
        }
    }

    /// <summary>The next message, or null when the server closed. A delta is acknowledged if it asks for it.</summary>
    public async Task<Received?> ReceiveAsync()
    {
        using var timeout = new CancellationTokenSource(WaitTimeout);
        var length = 0;
        while (true)
        {
            if (length == _buffer.Length && length < Received.BytesMax)
                Array.Resize(ref _buffer, 2 * length);
            ValueWebSocketReceiveResult result;
            try
            {
                result = await _socket.ReceiveAsync(_buffer.AsMemory(length), timeout.Token);
            }
            catch (WebSocketException)
            {
                return null;
            }

            if (result.MessageType == WebSocketMessageType.Close)
                return null;
            length += result.Count;
            if (!result.EndOfMessage)
                continue;
            var received = Received.Of(_buffer.AsSpan(0, length));
            if (_deltas.Add(received) is > 0 and var number)
                await AcknowledgeAsync(number);
            return received;
        }
    }

    /// <summary>The next message of the given kind that meets the condition. Earlier messages are skipped.</summary>
    public async Task<Received> ReceiveAsync(Kind kind, Func<Received, bool>? that = null)
    {
        while (true)
        {
            var received = await ReceiveAsync()
                ?? throw new InvalidOperationException(
                    $"closed ({_socket.CloseStatus} {_socket.CloseStatusDescription}) while waiting for {kind}"
                );
            if (received.Kind == kind && (that is null || that(received)))
                return received;
        }
    }

    /// <summary>Reads until the server closes the connection, and returns the last refusal.</summary>
    public async Task<Refusal> ReceiveUntilClosedAsync()
    {
        var refusal = new Refusal();
        while (await ReceiveAsync() is { } received)
        {
            if (received.Kind == Kind.Refusal)
                refusal = received.As<Refusal>();
        }

        return refusal;
    }

    /// <summary>Pings and waits for the pong. By then, the server has processed all earlier messages.</summary>
    public async Task PingAsync(uint id, Action<Received>? before = null)
    {
        await SendAsync(Kind.Ping, new Ping { Id = id, Sent = 7 });
        while (await ReceiveAsync() is { } received && (received.Kind != Kind.Pong || received.As<Pong>().Id != id))
            before?.Invoke(received);
    }

    public void Abort() => _socket.Abort();

    public async ValueTask DisposeAsync()
    {
        if (_socket.State == WebSocketState.Open)
        {
            try
            {
                await _socket
                    .CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, CancellationToken.None)
                    .WaitAsync(WaitTimeout);
            }
            catch (WebSocketException)
            {
                // The server has already closed the connection.
            }
        }

        _socket.Dispose();
    }
}
