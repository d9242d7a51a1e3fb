using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Egregore.Authority.Routing;
using Egregore.Authority.Telemetry;
using Egregore.Wire;

namespace Egregore.Server.Api;

/// <summary>
/// Gives each address one budget for all its HTTP traffic: connections, routes, files, unknown paths and the bytes of
/// the responses. A unit is about 0.1 ms of CPU time. An address that has used its budget is slowed down first, and
/// refused only if it keeps many requests waiting.
/// </summary>
/// <remarks>
/// ASP.NET Core's limiter cannot charge by route or by size, and wakes two threads twenty times a second while idle.
/// </remarks>
internal sealed partial class RateLimits(ServerOptions options, TimeProvider time, ILogger<RateLimits> log)
{
    /// <summary>The cost of a file, of an unknown path, and of a route that states none.</summary>
    public const int DefaultCost = 2;

    private const int ResponseBytesPerUnit = 8_192;
    private const int BurstSeconds = 10;
    private const int MinuteSeconds = 60;

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>A refusal waits too, or a flood would be answered as fast as it arrives.</summary>
    private static readonly TimeSpan RefusalDelay = TimeSpan.FromSeconds(1);

    private readonly AddressRate _budget = new(options.RequestUnitsPerSecond, BurstSeconds, time);
    private readonly AddressRate _wrongCodes = PerMinute(options.WrongCodesPerMinute, time);
    private readonly AddressRate _logLines = PerMinute(1, time);
    private readonly ConcurrentDictionary<RouteLimit, AddressRate> _routes = new();

    /// <summary>The client's address, as quotas count it; see <see cref="AddressPrefix"/>.</summary>
    public static string AddressOf(HttpContext context) => AddressOf(context.Connection.RemoteIpAddress);

    /// <summary>The same of a connection.</summary>
    public static string AddressOf(IPAddress? address)
    {
        address ??= IPAddress.None;
        if (address.IsIPv4MappedToIPv6)
            address = address.MapToIPv4();
        return address.AddressFamily == AddressFamily.InterNetworkV6
            ? AddressPrefix.FormatIPv6(BinaryPrimitives.ReadUInt64BigEndian(address.GetAddressBytes()))
            : address.ToString();
    }

    /// <summary>The middleware: delays a request until its address can pay for it, or refuses it with 429.</summary>
    public async Task LimitAsync(HttpContext context, RequestDelegate next)
    {
        var (address, metadata) = (AddressOf(context), context.GetEndpoint()?.Metadata);
        var cost = metadata?.GetMetadata<RouteCost>()?.Units ?? DefaultCost;
        if (
            !await TryPayAsync(address, cost, context.RequestAborted)
            || (metadata?.GetMetadata<RouteLimit>() is { } limit && !RateOf(limit).TryTake(address))
        )
        {
            await RefuseAsync(context);
            return;
        }

        var body = context.Response.Body;
        context.Response.Body = new PacedStream(body, (bytes, cancel) =>
            Task.Delay(_budget.Charge(address, (double)bytes / ResponseBytesPerUnit), time, cancel)
        );
        try
        {
            await next(context);
            if (context.Response.BodyWriter.UnflushedBytes > 0)
                await context.Response.BodyWriter.FlushAsync();
        }
        finally
        {
            context.Response.Body = body;
        }
    }

    /// <summary>Waits until an address can pay. False: that would take too long, or the client has left.</summary>
    public async Task<bool> TryPayAsync(string address, int cost, CancellationToken cancel)
    {
        var wait = _budget.Reserve(address, cost, WaitMax);
        if (wait is null && _logLines.TryTake(""))
            LogRefused(log, address);
        await Task.Delay(wait ?? RefusalDelay, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return wait is not null && !cancel.IsCancellationRequested;
    }

    /// <summary>Whether an address may try a room code. If not, right codes are refused as well.</summary>
    public bool MayTryCode(string address) => _wrongCodes.Has(address, cost: 1);

    /// <summary>Counts a room code that does not exist.</summary>
    public void CountWrongCode(string address) => _wrongCodes.Charge(address, cost: 1);

    public static Task RefuseAsync(HttpContext context)
    {
        ServerMeter.Refused(RefusalCode.RateLimited);
        var headers = context.Response.Headers;
        headers.RetryAfter = "1";
        // Without these, a page of another origin could not tell the refusal from an outage.
        (headers.AccessControlAllowOrigin, headers.AccessControlExposeHeaders) = ("*", "Retry-After");
        return TypedResults
            .Problem(
                "too many requests from this address",
                statusCode: StatusCodes.Status429TooManyRequests,
                extensions: [new("code", "rate-limited")]
            )
            .ExecuteAsync(context);
    }

    private static AddressRate PerMinute(int count, TimeProvider time) =>
        new((double)count / MinuteSeconds, MinuteSeconds, time);

    private AddressRate RateOf(RouteLimit limit) => _routes.GetOrAdd(limit, _ => PerMinute(limit.PerMinute, time));

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "requests from {Address} are refused, because it exceeds RequestUnitsPerSecond. If it is a proxy, "
            + "name it with --proxy"
    )]
    private static partial void LogRefused(ILogger log, string address);
}
