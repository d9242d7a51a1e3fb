using System.Security.Cryptography;
using System.Text;
using Egregore.Protocol;
using Egregore.Server.Api;
using Egregore.Server.Core;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Security;
using Egregore.Server.Transport;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Egregore.Server.Sockets;

/// <summary>
/// The opening handshake of RFC 6455, section 4.2, over HTTP/1.1, after which the connection's host has the socket to
/// itself. No extension and no subprotocol.
/// </summary>
/// <remarks>
/// ASP.NET Core's WebSocket is slower: each receive passes through two more asynchronous layers, and each message costs
/// a lock, a flush and a system call. Here, all of a tick's messages are sent in one system call.
/// </remarks>
internal sealed class SocketEndpoint(
    OriginPolicy origins,
    UdpServer udp,
    ServerOptions options,
    AuthorityServices services,
    IHostApplicationLifetime application,
    ILogger<SocketEndpoint> log
)
{
    /// <summary>What a handshake costs, with the hello that follows it; see <see cref="RouteLimits"/>.</summary>
    public const int Cost = 10;

    private const int KeyBytes = 16;

    /// <summary>Whether a request has the headers of an opening handshake.</summary>
    public static bool IsHandshake(HttpRequest request) =>
        string.Equals(request.Headers.Upgrade, "websocket", StringComparison.OrdinalIgnoreCase)
        && request.Headers.SecWebSocketVersion == "13"
        && IsKey(request.Headers.SecWebSocketKey);

    /// <summary>Handles one request for a host's sockets.</summary>
    public Task HandleAsync(HttpContext context, IConnectionTransport host) => HandleAsync(context, host.Slots, host);

    /// <summary>Answers a request that is not a handshake with the reason why a handshake would be refused.</summary>
    public Task ExplainAsync(HttpContext context, AddressSlots slots) => HandleAsync(context, slots, host: null);

    private async Task HandleAsync(HttpContext context, AddressSlots slots, IConnectionTransport? host)
    {
        if (origins.Refusal(context.Request) is { } refusal)
        {
            await RefuseAsync(context, RefusalCode.Forbidden, StatusCodes.Status403Forbidden, refusal);
            return;
        }

        // Refusals come before the check for an upgrade. A page cannot see why its handshake failed, so it asks again
        // with a plain GET.
        var address = RateLimits.AddressOf(context);
        var slot = application.ApplicationStopping.IsCancellationRequested ? SlotResult.Full : slots.TryTake(address);
        if (slot == SlotResult.Full)
        {
            await RefuseAsync(
                context,
                RefusalCode.Overloaded,
                StatusCodes.Status503ServiceUnavailable,
                "the server is full"
            );
            return;
        }

        if (slot == SlotResult.AddressFull)
        {
            await RefuseAsync(
                context,
                RefusalCode.RateLimited,
                StatusCodes.Status429TooManyRequests,
                "too many connections from this address"
            );
            return;
        }

        try
        {
            if (
                host is not null
                && context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true } upgrade
                && IsHandshake(context.Request)
            )
            {
                await RunAsync(context, upgrade, address, host);
                return;
            }

            context.Response.Headers.SecWebSocketVersion = "13";
            await RefuseAsync(
                context,
                RefusalCode.Malformed,
                StatusCodes.Status426UpgradeRequired,
                "this is a WebSocket (RFC 6455, HTTP/1.1)"
            );
        }
        finally
        {
            slots.Return(address);
        }
    }

    private async Task RunAsync(
        HttpContext context,
        IHttpUpgradeFeature upgrade,
        string address,
        IConnectionTransport host
    )
    {
        var response = context.Response.Headers;
        response.Connection = "Upgrade";
        response.Upgrade = "websocket";
        response.SecWebSocketAccept = Accept(context.Request.Headers.SecWebSocketKey.ToString());
        await using var stream = await upgrade.UpgradeAsync();
        await stream.FlushAsync();
        context.Features.Get<HttpConnections.Slot>()?.Leave();
        var transport = context.Features.GetRequiredFeature<IConnectionTransportFeature>().Transport;
        var lifetime = context.Features.GetRequiredFeature<IConnectionLifetimeFeature>();
        // The server cannot send before the 101 response is out, because the client sends its hello first.
        var poll = context.Features.Get<ITlsConnectionFeature>() is null
            ? context.Features.Get<PollConnection>()
            : null;
        var connection = new WebSocketConnection(transport, poll, lifetime, address, host, log);
        if (host is MessageRouter)
        {
            if (services.IsLocal && !LocalPlay.IsLocal(options, context))
                services.IsLocal = false;
            udp.Attach(connection, host, context);
        }
        else if (context.GetEndpoint()?.Metadata.GetMetadata<NeedsStun>() is not null)
        {
            udp.AnnounceStun(connection, context);
        }

        host.OnOpened(connection);
        try
        {
            await connection.RunAsync();
        }
        finally
        {
            host.OnClosed(connection);
        }
    }

    private static async Task RefuseAsync(HttpContext context, RefusalCode code, int status, string text)
    {
        ServerMeter.Refused(code);
        await TypedResults.Problem(text, statusCode: status).ExecuteAsync(context);
    }

    private static bool IsKey(string? key)
    {
        Span<byte> bytes = stackalloc byte[KeyBytes + 2];
        return key is { Length: 24 } && Convert.TryFromBase64String(key, bytes, out var written) && written == KeyBytes;
    }

    private static string Accept(string key) =>
        Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")));
}
