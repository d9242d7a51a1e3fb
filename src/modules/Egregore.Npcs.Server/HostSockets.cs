using System.Net.WebSockets;
using System.Threading.Channels;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Npcs.Server;

/// <summary>The WebSocket of a machine that runs minds. Each binary message is one of <c>npcs.fbs</c>.</summary>
internal static class HostSockets
{
    public const string TrustedPath = "api/npcs/trusted-host";
    public const string UntrustedPath = "api/npcs/host";
    public const int CapacityMax = 20_000;

    // A host that lets more messages wait is too slow.
    private const int QueuedMax = 256;

    /// <summary>Both ends ping, so that a dead connection frees its slot.</summary>
    public static TimeSpan KeepAlive { get; } = TimeSpan.FromSeconds(10);

    public static WebSocketOptions Options => new() { KeepAliveInterval = KeepAlive, KeepAliveTimeout = KeepAlive };

    public static async Task ServeAsync(HttpContext context, bool isTrusted)
    {
        var (services, query) = (context.RequestServices, context.Request.Query);
        var (pool, options) = (services.GetRequiredService<NpcHostPool>(), services.GetRequiredService<NpcsOptions>());
        if (!context.WebSockets.IsWebSocketRequest || !int.TryParse(query["count"], out var count) || count < 1)
        {
            await Results.Problem("Connect with: egregore npcs URL", statusCode: 400).ExecuteAsync(context);
            return;
        }

        var outbox = Channel.CreateBounded<byte[]>(QueuedMax);
        var name = PlayerName.Clean(query["name"].ToString());
        var link = new HostLink($"machine {name}", isTrusted, outbox.Writer.TryWrite)
        {
            Capacity = Math.Min(count, isTrusted ? CapacityMax : options.NpcsPerUntrustedHostMax),
        };
        link.Closed += _ => outbox.Writer.TryComplete();
        if (!pool.TryAdd(link, isTrusted ? options.TrustedHostsMax : options.UntrustedHostsMax))
        {
            await Results
                .Problem("The server takes no more hosts of this sort.", statusCode: 503)
                .ExecuteAsync(context);
            return;
        }

        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            Task[] both =
            [
                SendAsync(socket, outbox.Reader, link, end.Token),
                ReceiveAsync(socket, pool, link, end.Token),
            ];
            await Task.WhenAny(both);
            await end.CancelAsync();
            await Task.WhenAll(both);
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or IOException)
        {
            // A host may vanish at any time. Its NPCs continue on the server.
        }
        finally
        {
            link.Close("its connection has ended");
        }
    }

    /// <summary>Reads one message. Returns its length, or -1 at the end or if it does not fit.</summary>
    public static async Task<int> ReadAsync(WebSocket socket, Memory<byte> buffer, CancellationToken cancel)
    {
        for (var length = 0; length < buffer.Length; )
        {
            var part = await socket.ReceiveAsync(buffer[length..], cancel);
            length += part.Count;
            if (part.EndOfMessage)
                return part.MessageType == WebSocketMessageType.Binary ? length : -1;
        }

        return -1;
    }

    private static async Task ReceiveAsync(WebSocket socket, NpcHostPool pool, HostLink link, CancellationToken cancel)
    {
        var buffer = new byte[ProtocolLimits.ModuleBytesMax];
        while (await ReadAsync(socket, buffer, cancel) is >= 0 and var length)
        {
            // A host that has been dismissed is still told why.
            if (!pool.Receive(link, buffer.AsSpan(0, length)) && link.ClosedBecause is null)
                return;
        }
    }

    private static async Task SendAsync(
        WebSocket socket,
        ChannelReader<byte[]> outbox,
        HostLink link,
        CancellationToken cancel
    )
    {
        await foreach (var message in outbox.ReadAllAsync(cancel))
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, cancel);
        // A close frame holds 123 bytes.
        var reason = string.Concat(link.ClosedBecause!.Where(char.IsAscii).Take(120));
        await socket.CloseOutputAsync(WebSocketCloseStatus.PolicyViolation, reason, cancel);
    }
}
