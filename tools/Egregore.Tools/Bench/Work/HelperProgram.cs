using System.Buffers.Text;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text.Json;
using Egregore.Protocol;

namespace Egregore.Tools.Bench.Work;

/// <summary>
/// The helpers for <c>work.*</c>, in a separate process. They log in, park, and immediately answer each task with an
/// empty result, as the empty kernel would.
/// </summary>
public static class HelperProgram
{
    private const int LoginsAtOnce = 16;

    /// <summary>Connects the helpers, prints "ready", and answers tasks until standard input closes.</summary>
    /// <param name="url">The server.</param>
    /// <param name="count">The number of helpers.</param>
    /// <param name="slots">The number of concurrent tasks per helper.</param>
    /// <param name="fuel">The fuel that one run of the empty kernel uses.</param>
    public static async Task RunAsync(Uri url, int count, int slots, ulong fuel)
    {
        using var http = new HttpClient(new SocketsHttpHandler { MaxConnectionsPerServer = LoginsAtOnce })
        {
            BaseAddress = url,
        };
        using var gate = new SemaphoreSlim(LoginsAtOnce);
        var helpers = new Task<ClientWebSocket>[count];
        for (var i = 0; i < count; i++)
            helpers[i] = JoinAsync(http, url, slots, gate);
        var sockets = await Task.WhenAll(helpers).ConfigureAwait(false);
        Task[] running = [.. sockets.Select(socket => Task.Run(() => AnswerAsync(socket, fuel)))];
        await Console.Out.WriteLineAsync("ready").ConfigureAwait(false);
        await Console.In.ReadToEndAsync().ConfigureAwait(false);
        foreach (var socket in sockets)
            socket.Abort();
        await Task.WhenAll(running).ConfigureAwait(false);
        foreach (var socket in sockets)
            socket.Dispose();
    }

    private static async Task<ClientWebSocket> JoinAsync(HttpClient http, Uri url, int slots, SemaphoreSlim gate)
    {
        await gate.WaitAsync().ConfigureAwait(false);
        try
        {
            using var key = EcdsaP256.Create();
            var publicKey = Base64Url.EncodeToString(key.PublicKey.Span);
            var challenge = await PostAsync(http, "api/session/challenge", new { publicKey }, "challenge")
                .ConfigureAwait(false);
            byte[] signed = [.. "egregore login 2\nlocalhost\n"u8, .. Base64Url.DecodeFromChars(challenge)];
            var signature = Base64Url.EncodeToString(key.Sign(signed));
            var ticket = await PostAsync(
                    http,
                    "api/session/ticket",
                    new
                    {
                        publicKey,
                        challenge,
                        signature,
                        host = "localhost",
                    },
                    "ticket"
                )
                .ConfigureAwait(false);
            var socket = new ClientWebSocket();
            socket.Options.KeepAliveInterval = TimeSpan.Zero;
            await socket
                .ConnectAsync(new UriBuilder(url) { Scheme = "ws", Path = "/work" }.Uri, CancellationToken.None)
                .ConfigureAwait(false);
            await SendAsync(
                    socket,
                    Kind.HelperHello,
                    new HelperHello
                    {
                        Ticket = ticket,
                        Protocol = 1,
                        Slots = (byte)Math.Min(64, slots),
                        Name = "bench",
                    }.ToArray()
                )
                .ConfigureAwait(false);
            await SendAsync(socket, Kind.WorkPark, new WorkPark { Slots = (ushort)slots }.ToArray())
                .ConfigureAwait(false);
            return socket;
        }
        finally
        {
            gate.Release();
        }
    }

    private static async Task<string> PostAsync(HttpClient http, string path, object body, string field)
    {
        using var reply = await http.PostAsJsonAsync(path, body).ConfigureAwait(false);
        reply.EnsureSuccessStatusCode();
        using var json = JsonDocument.Parse(await reply.Content.ReadAsStringAsync().ConfigureAwait(false));
        return json.RootElement.GetProperty(field).GetString()!;
    }

    private static async Task AnswerAsync(ClientWebSocket socket, ulong fuel)
    {
        var received = new byte[64 * 1024];
        var result = new byte[256];
        var sending = new byte[512];
        ReadOnlyMemory<byte> nothing = SHA256.HashData([]);
        try
        {
            var length = 0;
            while (true)
            {
                var part = await socket
                    .ReceiveAsync(received.AsMemory(length), CancellationToken.None)
                    .ConfigureAwait(false);
                if (part.MessageType == WebSocketMessageType.Close)
                    return;
                length += part.Count;
                if (!part.EndOfMessage)
                    continue;
                var answer = Answer(received.AsSpan(0, length), nothing, fuel, result, sending);
                length = 0;
                if (answer > 0)
                {
                    await socket
                        .SendAsync(
                            sending.AsMemory(0, answer),
                            WebSocketMessageType.Binary,
                            true,
                            CancellationToken.None
                        )
                        .ConfigureAwait(false);
                }
            }
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The run is over.
        }
    }

    private static int Answer(
        ReadOnlySpan<byte> message,
        ReadOnlyMemory<byte> hash,
        ulong fuel,
        byte[] result,
        byte[] sending
    )
    {
        if (
            EnvelopeCodec.TryRead(message, out var envelope) != VerifyError.None
            || envelope.Header.Kind != Kind.WorkAssign
        )
        {
            return 0;
        }

        if (WorkAssignView.TryRead(envelope.Payload, out var assign) != VerifyError.None)
            return 0;
        var written = new WorkResult
        {
            Lease = assign.Lease,
            Hash = hash,
            Fuel = fuel,
            RunUs = 1,
            Park = 1,
        }.Write(result);
        return EnvelopeCodec.Write(sending, Kind.WorkResult, 0, result.AsSpan(0, written));
    }

    private static Task SendAsync(ClientWebSocket socket, Kind kind, byte[] payload)
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        return socket
            .SendAsync(
                bytes.AsMemory(0, EnvelopeCodec.Write(bytes, kind, 0, payload)),
                WebSocketMessageType.Binary,
                true,
                CancellationToken.None
            )
            .AsTask();
    }
}
