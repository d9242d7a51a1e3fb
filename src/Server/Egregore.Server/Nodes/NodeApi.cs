using System.Data.Common;
using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Hosting;
using Egregore.Server.Rooms;
using Egregore.Server.Security;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Nodes;

/// <summary>Where a world runs.</summary>
/// <param name="Node">Address of its node; null on a single server.</param>
/// <param name="Nodes">All nodes that are up; any of them can be asked.</param>
internal sealed record WorldLocation(Uri? Node, IReadOnlyList<Uri> Nodes);

/// <summary>A rotation of the cluster's login key.</summary>
/// <param name="StartsMs">The Unix time from which the nodes use the new key, in milliseconds.</param>
internal sealed record KeyRotation(long StartsMs);

/// <summary>Marks an endpoint that only the main world's node can serve.</summary>
internal sealed record MainWorldOnly;

/// <summary>
/// <c>GET /where</c> names the node of the main world, <c>GET /where/ROOM</c> that of a room: WebSockets do not follow
/// redirects, so players ask before they connect.
/// </summary>
internal static class NodeApi
{
    public static void Map(IEndpointRouteBuilder app)
    {
        var where = app.MapGroup("/where").ExcludeFromDescription();
        where.AddEndpointFilter(AnswerOutageAsync).AddEndpointFilter(SecurityHeaders.ReduceToJson);
        where.MapGet("", (HttpContext context, CancellationToken cancel) => FindAsync(null, context, cancel));
        where.MapGet("/{room}", FindAsync);
        if (app.ServiceProvider.GetService<INodes>() is { } nodes)
        {
            var report = app.MapGet("/api/nodes", (CancellationToken cancel) => nodes.LookAsync(cancel))
                .WithTags("world")
                .WithSummary("The cluster's nodes, their worlds, and recent moves between nodes")
                .ProducesProblem(StatusCodes.Status403Forbidden);
            report.RequireApiKey(ApiRoles.Auditor);
            app.MapPost("/api/nodes/rotate-key", async () => new KeyRotation(await nodes.RotateKeyAsync()))
                .WithTags("access")
                .WithSummary("Replaces the key of challenges, tickets and sign-ins on all nodes")
                .AddEndpointFilter(AnswerOutageAsync)
                .RequireApiKey(ApiRoles.Host);
            nodes
                .MapDashboard(app, "/orleans")
                .ExcludeFromDescription()
                .RequireApiKey(ApiRoles.Host, takesCookie: true);
        }
    }

    /// <summary>Redirects requests for the main world to its node.</summary>
    public static void Use(WebApplication app, INodes nodes)
    {
        var main = app.Services.GetRequiredService<MainWorld>();
        app.Use(
            async (context, next) =>
            {
                if (main.World is null && context.GetEndpoint()?.Metadata.GetMetadata<MainWorldOnly>() is not null)
                {
                    var node = await nodes.FindAsync(HostedWorlds.Main, context.RequestAborted);
                    if (main.World is null)
                    {
                        var target = new Uri(node, context.Request.GetEncodedPathAndQuery());
                        context.Response.Redirect(target.ToString(), permanent: false, preserveMethod: true);
                        return;
                    }
                }

                await next(context);
            }
        );
    }

    private static readonly Action<ILogger, string, Exception?> LogNotFound = LoggerMessage.Define<string>(
        LogLevel.Warning,
        default,
        "no node for a world: {Why}"
    );

    /// <summary>The response to a client that wants to enter a world that does not run on this node.</summary>
    public static ProblemHttpResult Elsewhere() =>
        TypedResults.Problem(
            "this world runs on another node; see /where",
            statusCode: StatusCodes.Status421MisdirectedRequest
        );

    private static async Task<IResult> FindAsync(string? room, HttpContext context, CancellationToken cancel)
    {
        if (context.RequestServices.GetService<INodes>() is not { } nodes)
            return TypedResults.Ok(new WorldLocation(null, []));
        var rooms = context.RequestServices.GetRequiredService<SharedRooms>();
        var address = RateLimits.AddressOf(context);
        if (room is not null)
        {
            room = GameRooms.Normalize(room);
            var refusal = await RoomApi.LookUpAsync(room, context, () => rooms.CheckAsync(room, address, cancel));
            if (refusal != RoomRefusal.None)
                return RoomApi.Refuse(refusal);
            // In a cluster, this request wakes the room, and not the socket.
            var limits = context.RequestServices.GetRequiredService<RateLimits>();
            if (!await nodes.IsAwakeAsync(room, cancel) && !await limits.TryPayAsync(address, RoomApi.WakeCost, cancel))
            {
                await RateLimits.RefuseAsync(context);
                return TypedResults.Empty;
            }
        }

        var node = await nodes.FindAsync(room ?? HostedWorlds.Main, cancel);
        return TypedResults.Ok(new WorldLocation(node, nodes.All));
    }

    /// <summary>
    /// An endpoint filter that tells clients to retry while the database or other nodes are unavailable.
    /// </summary>
    public static async ValueTask<object?> AnswerOutageAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        try
        {
            return await next(invocation);
        }
        catch (Exception e) when (e is EgregoreEnvironmentException or DbException)
        {
            var context = invocation.HttpContext;
            LogNotFound(context.RequestServices.GetRequiredService<ILogger<WorldLocation>>(), e.Message, null);
            return TypedResults.Problem(
                "no node can run this world at the moment",
                statusCode: StatusCodes.Status503ServiceUnavailable,
                extensions: new Dictionary<string, object?> { ["code"] = "unreachable" }
            );
        }
    }
}
