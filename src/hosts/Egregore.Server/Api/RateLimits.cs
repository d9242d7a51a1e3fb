using System.Net;
using Egregore.Authority.Telemetry;
using Egregore.Wire;

namespace Egregore.Server.Api;

/// <summary>Which of an address's requests are counted together.</summary>
internal enum RateOf
{
    Identity,

    /// <summary>Finding a world and entering a room: as many as of the first kind, since joins need both.</summary>
    Way,
    Api,
    Kernels,

    /// <summary>Room codes that do not exist.</summary>
    WrongCode,
}

/// <summary>
/// Limits for each address. An IPv6 address counts as its /64: one host has that many. ASP.NET Core's own limiter wakes
/// two threads twenty times a second while nobody asks for anything, a quarter of what a quiet world costs.
/// </summary>
internal sealed class RateLimits(ServerOptions options, TimeProvider time)
{
    private const int BurstSeconds = 10;
    private const int MinuteSeconds = 60;

    /// <summary>Addresses that are counted one by one; those that come beyond share one count.</summary>
    private const int AddressesMax = 65_536;

    private readonly Lock _lock = new();
    private readonly Dictionary<(RateOf, string), Count> _counts = [];
    private long _forgotMs;

    /// <summary>Refuses the request with 429, or lets it pass.</summary>
    public Task LimitAsync(HttpContext context, RequestDelegate next)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<RateLimited>() is not { } limited)
            return next(context);
        if (TryTake(limited.As, AddressOf(context)))
            return next(context);
        ServerMeter.Refused(RefusalCode.RateLimited);
        context.Response.Headers.RetryAfter = "1";
        return TypedResults
            .Problem(
                "too many requests from this address",
                statusCode: StatusCodes.Status429TooManyRequests,
                extensions: [new("code", "rate-limited")]
            )
            .ExecuteAsync(context);
    }

    /// <summary>Whether an address may try a room code. If not, right codes are refused as well.</summary>
    public bool MayTryCode(string address) => TryTake(RateOf.WrongCode, address, cost: 0, needs: MinuteSeconds);

    /// <summary>Counts a room code that does not exist.</summary>
    public void CountWrongCode(string address) => TryTake(RateOf.WrongCode, address, cost: 0, debt: MinuteSeconds);

    /// <summary>The address, as limits count it.</summary>
    public static string AddressOf(HttpContext context) => AddressOf(context.Connection.RemoteIpAddress);

    /// <summary>The same of a connection.</summary>
    public static string AddressOf(IPAddress? address)
    {
        address ??= IPAddress.None;
        if (address.IsIPv4MappedToIPv6)
            address = address.MapToIPv4();
        if (address.AddressFamily != System.Net.Sockets.AddressFamily.InterNetworkV6)
            return address.ToString();
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(8).Clear();
        return new IPAddress(bytes).ToString();
    }

    private bool TryTake(RateOf what, string address, int cost = 1, int debt = 0, int needs = 0)
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        lock (_lock)
        {
            if (_counts.TryGetValue((what, address), out var count))
                return count.Has(needs, nowMs) && count.TryTake(cost, debt, nowMs);
            if (_counts.Count >= AddressesMax && nowMs - _forgotMs >= 1_000)
                Forget(nowMs);
            var key = (what, _counts.Count < AddressesMax ? address : "");
            if (!_counts.TryGetValue(key, out count))
            {
                var perSecond = what is RateOf.Identity or RateOf.Way
                    ? options.IdentityRequestsPerSecond
                    : options.ApiRequestsPerSecond;
                _counts[key] = count =
                    what == RateOf.WrongCode
                        // A rate per minute: each wrong code costs 60 tokens.
                        ? new Count(options.WrongCodesPerMinute, MinuteSeconds, nowMs)
                        : new Count(perSecond, BurstSeconds, nowMs);
            }

            return count.Has(needs, nowMs) && count.TryTake(cost, debt, nowMs);
        }
    }

    /// <summary>
    /// Forgets clients that were idle for a burst period: their allowance is full again, like a new one's.
    /// </summary>
    private void Forget(long nowMs)
    {
        _forgotMs = nowMs;
        foreach (var (key, count) in _counts)
        {
            if (nowMs - count.UsedMs >= (key.Item1 == RateOf.WrongCode ? 2 * MinuteSeconds : BurstSeconds) * 1_000)
                _counts.Remove(key);
        }
    }

    private sealed class Count(int perSecond, int burstSeconds, long nowMs)
    {
        private TokenBucket _left = new(perSecond, burstSeconds * perSecond, nowMs);

        public long UsedMs { get; private set; }

        public bool Has(int tokens, long nowMs)
        {
            var copy = _left;
            return tokens == 0 || copy.TryTake(tokens, nowMs);
        }

        public bool TryTake(int cost, int debt, long nowMs)
        {
            UsedMs = nowMs;
            var isTaken = _left.TryTake(cost, nowMs);
            _left.Charge(debt);
            return isTaken;
        }
    }
}

/// <summary>Says of an endpoint that its requests are limited.</summary>
internal sealed record RateLimited(RateOf As);
