using System.Net.WebSockets;
using System.Threading.Channels;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Npcs.Server;

/// <summary>The WebSocket of a machine that runs minds. Each binary message is one of <c>npcs.fbs</c>.</summary>
internal static class HostSockets
{
    public const string Path = "api/npcs/trusted-host";
    public const int CapacityMax = 20_000;

    private const int HostsMax = 64;

    // A host with more queued messages than this is too slow.
    private const int QueuedMax = 256;

    /// <summary>Both ends ping, so that a dead connection frees its slot.</summary>
    public static TimeSpan KeepAlive { get; } = TimeSpan.FromSeconds(10);

    public static WebSocketOptions Options => new() { KeepAliveInterval = KeepAlive, KeepAliveTimeout = KeepAlive };

    public static async Task ServeAsync(HttpContext context)
    {
        var (services, query) = (context.RequestServices, context.Request.Query);
        var pool = services.GetRequiredService<NpcHostPool>();
        if (!context.WebSockets.IsWebSocketRequest || !int.TryParse(query["count"], out var count) || count < 1)
        {
            await Results.Problem("Connect with: egregore npcs URL", statusCode: 400).ExecuteAsync(context);
            return;
        }

        if (pool.Hosts.Count >= HostsMax)
        {
            await Results.Problem($"The server already has {HostsMax} hosts.", statusCode: 503).ExecuteAsync(context);
            return;
        }

        var outbox = Channel.CreateBounded<byte[]>(QueuedMax);
        var name = PlayerName.Clean(query["name"].ToString());
        var link = new HostLink($"machine {name}", isTrusted: true, outbox.Writer.TryWrite)
        {
            Capacity = Math.Min(count, CapacityMax),
        };
        link.Closed += () => outbox.Writer.TryComplete();
        pool.Add(link);
        var stopping = services.GetRequiredService<Egregore.Server.Nodes.NodeDrain>().StartedOrStopping;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            Task[] both = [SendAsync(socket, outbox.Reader, end.Token), ReceiveAsync(socket, link, end.Token)];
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
            link.Close();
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

    private static async Task ReceiveAsync(WebSocket socket, HostLink link, CancellationToken cancel)
    {
        var buffer = new byte[ProtocolLimits.ModuleBytesMax];
        while (await ReadAsync(socket, buffer, cancel) is >= 0 and var length)
            link.Receive(buffer.AsSpan(0, length));
    }

    private static async Task SendAsync(WebSocket socket, ChannelReader<byte[]> outbox, CancellationToken cancel)
    {
        await foreach (var message in outbox.ReadAllAsync(cancel))
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, cancel);
    }
}
