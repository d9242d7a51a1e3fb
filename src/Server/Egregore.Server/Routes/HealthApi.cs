using Egregore.Authority;
using Egregore.Authority.Telemetry;
using Egregore.Server.Api;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;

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
        RoomRetention rooms,
        NodeDrain drain,
        TimeProvider time
    )
    {
        var statistics = main.World?.Statistics;
        var status =
            watchdog.Check() is { } problem ? problem
            : drain.IsDraining ? "draining"
            // The main world is restarting, or another node runs it. This node serves players of other worlds.
            : statistics is null && (main.IsHere || !main.IsAlone) ? "ok"
            : statistics is not { HasBegun: true } ? "starting"
            : time.GetUtcNow().ToUnixTimeMilliseconds() - statistics.Latest.Stats.TimeMs > WorldHealth.StuckMs
                ? "the world's loop is stalled"
            : "ok";
        return status == "ok"
            ? TypedResults.Ok(new HealthResponse(status) { Warning = rooms.Warning })
            : TypedResults.Json(new HealthResponse(status), statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
