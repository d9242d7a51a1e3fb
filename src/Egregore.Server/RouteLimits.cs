namespace Egregore.Server;

/// <summary>
/// Adjusts the rate limit of routes. Every request counts against its address's
/// <see cref="ServerOptions.RequestUnitsPerSecond"/>: by default 4 units, and one more for each 8 KiB of its response.
/// </summary>
public static class RouteLimits
{
    /// <summary>Sets what a request costs, in units of about 0.1 ms of CPU time.</summary>
    /// <example><c>routes.MapPost("/api/render", Render).WithCost(200); // about 20 ms</c></example>
    /// <exception cref="ArgumentOutOfRangeException">The cost is less than 1.</exception>
    public static T WithCost<T>(this T routes, int units)
        where T : IEndpointConventionBuilder
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(units, 1);
        return routes.WithMetadata(new RouteCost(units));
    }

    /// <summary>
    /// Also limits how often one address may call these routes, for those that use something scarce, such as another
    /// service's quota. Further requests get status 429. The routes of a group share one count.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The limit is less than 1.</exception>
    public static T WithLimitPerMinute<T>(this T routes, int requests)
        where T : IEndpointConventionBuilder
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(requests, 1);
        return routes.WithMetadata(new RouteLimit(requests));
    }
}

internal sealed record RouteCost(int Units);

/// <summary>Not a record: each instance has its own count.</summary>
internal sealed class RouteLimit(int perMinute)
{
    public int PerMinute => perMinute;
}
