using Egregore.Server.Api;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.Server.Regions;
using Egregore.Server.Rooms;
using Microsoft.AspNetCore.Mvc;

namespace Egregore.Server.Routes;

/// <summary>Liveness and readiness endpoints for process monitors.</summary>
internal static class HealthApi
{
    public static void Map(IEndpointRouteBuilder app)
    {
        var health = app.MapGroup("/health").WithTags("health");
        health.MapGet("", Ready).WithSummary("The same as ready");
        health.MapGet("/live", () => TypedResults.Ok(new HealthResponse("ok"))).WithSummary("The process is running");
        health
            .MapGet("/ready", Ready)
            .WithSummary("Every world's loop is running and its journal is writable; otherwise 503")
            .Produces<HealthResponse>()
            .Produces<HealthResponse>(StatusCodes.Status503ServiceUnavailable);
    }

    private static IResult Ready(
        MainWorld main,
        WorldWatchdog watchdog,
        GameRooms rooms,
        NodeDrain drain,
        TimeProvider time,
        [FromServices] RegionUpkeep? region
    )
    {
        // A region that is cut off still runs its matches, so it must not be restarted.
        var warning = region?.Problem is { } problem ? $"players avoid this region: {problem}" : rooms.Warning;
        var status = watchdog.Check() ?? StatusOf(main, drain, time);
        return status == "ok"
            ? TypedResults.Ok(new HealthResponse(status) { Warning = warning })
            : TypedResults.Json(new HealthResponse(status), statusCode: StatusCodes.Status503ServiceUnavailable);
    }

    private static string StatusOf(MainWorld main, NodeDrain drain, TimeProvider time)
    {
        if (drain.IsDraining)
            return "draining";
        if (main.Problem is { } problem)
            return $"the main world is closed: {problem}";
        var statistics = main.World?.Parts.Statistics;
        // The main world is restarting, or another node runs it. This node serves players of other worlds.
        if (statistics is null && (main.IsHere || !main.IsAlone))
            return "ok";
        if (statistics is not { HasBegun: true })
            return "starting";
        var ageMs = time.GetUtcNow().ToUnixTimeMilliseconds() - statistics.Latest.Stats.TimeMs;
        return ageMs > WorldHealth.StuckMs ? "the world's loop is stalled" : "ok";
    }
}
