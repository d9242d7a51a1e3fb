using System.Data.Common;
using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Server.Security;
using Egregore.Server.Takeovers;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Routes;

/// <summary>Where a world runs.</summary>
/// <param name="Node">
/// Address of its node. On a single server it is null, or during a takeover relative to the server's address.
/// </param>
/// <param name="Nodes">All nodes that are up; any of them can be asked.</param>
internal sealed record WorldLocation(Uri? Node, IReadOnlyList<Uri> Nodes);

/// <summary>A rotation of the cluster's login key.</summary>
/// <param name="StartsMs">The Unix time from which the nodes use the new key, in milliseconds.</param>
internal sealed record KeyRotation(long StartsMs);

/// <summary>The nodes to drain.</summary>
/// <param name="Nodes">Their addresses, as players reach them.</param>
/// <param name="Old">Whether to drain all nodes whose version differs from that of the node that started last.</param>
internal sealed record DrainRequest(string[]? Nodes = null, bool Old = false);

/// <summary>The nodes that drain because of a request.</summary>
/// <param name="Nodes">Their addresses.</param>
internal sealed record DrainReply(string[] Nodes);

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
        app.MapPost("/api/nodes/drain", DrainAsync)
            .WithTags("world")
            .WithSummary("Makes nodes of a cluster finish their running rooms, start no others, and exit")
            .Produces<DrainReply>()
            .ProducesProblem(StatusCodes.Status404NotFound)
            .ProducesProblem(StatusCodes.Status409Conflict)
            .AddEndpointFilter(AnswerOutageAsync)
            .RequireApiKey(ApiRoles.Host);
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
    public static void Use(WebApplication app, INodes? nodes)
    {
        var main = app.Services.GetRequiredService<MainWorld>();
        app.Use(
            async (context, next) =>
            {
                if (main.World is null && context.GetEndpoint()?.Metadata.GetMetadata<MainWorldOnly>() is not null)
                {
                    if (nodes is null || main.IsHere)
                    {
                        await Elsewhere().ExecuteAsync(context);
                        return;
                    }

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
            RoomRefusals.Describe(RoomRefusal.Elsewhere),
            statusCode: StatusCodes.Status421MisdirectedRequest
        );

    private static async Task<IResult> FindAsync(string? room, HttpContext context, CancellationToken cancel)
    {
        if (context.RequestServices.GetService<INodes>() is not { } nodes)
            return await FindAloneAsync(room, context);
        var rooms = context.RequestServices.GetRequiredService<SharedRooms>();
        var address = RateLimits.AddressOf(context);
        if (room is not null)
        {
            room = RoomNames.Normalize(room);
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

    private static async Task<IResult> FindAloneAsync(string? room, HttpContext context)
    {
        if (context.RequestServices.GetService<Succession>() is not { Predecessors.Count: > 0 } succession)
            return TypedResults.Ok(new WorldLocation(null, []));
        var (name, rooms) = (RoomNames.Normalize(room ?? ""), context.RequestServices.GetRequiredService<GameRooms>());
        var predecessor = succession.Running(name);
        // The answer tells whether a code is right.
        var refusal = await RoomApi.LookUpAsync(name, context, () =>
            Task.FromResult(predecessor is null ? rooms.Find(name, "", out _, creates: false) : RoomRefusal.None)
        );
        return refusal == RoomRefusal.RateLimited
            ? RoomApi.Refuse(refusal)
            : TypedResults.Ok(
                new WorldLocation(
                    predecessor is null ? new("./", UriKind.Relative) : NodeProxy.AddressOf(predecessor),
                    []
                )
            );
    }

    private static async Task<IResult> DrainAsync(DrainRequest request, HttpContext context, CancellationToken cancel)
    {
        if (context.RequestServices.GetService<INodes>() is not { } nodes)
        {
            return Refuse(
                StatusCodes.Status409Conflict,
                "This is a single server. To replace it, start the new version with --take-over."
            );
        }

        var all = (await nodes.LookAsync(cancel)).Nodes.Where(node => node.State is "up" or "draining").ToList();
        var named = (request.Nodes ?? []).Select(url => url?.TrimEnd('/')).ToHashSet();
        if (named.Except(all.Select(node => node.Url)).Any() || (named.Count == 0 && !request.Old))
        {
            var known = string.Join(", ", all.Select(node => node.Url));
            return Refuse(StatusCodes.Status404NotFound, $"Name some of the running nodes: {known}.");
        }

        var newest = all.Where(node => node.State == "up").MaxBy(node => node.SinceMs)?.Version;
        var chosen = all.FindAll(node => named.Contains(node.Url) || (request.Old && node.Version != newest));
        if (!all.Except(chosen).Any(node => node.State == "up"))
        {
            return Refuse(
                StatusCodes.Status409Conflict,
                "No node would be left for new rooms. Start another one first."
            );
        }
        string[] urls = [.. chosen.Select(node => node.Url)];
        context.Audit(string.Join(", ", urls));
        await nodes.DrainAsync(urls);
        return TypedResults.Ok(new DrainReply(urls));

        static IResult Refuse(int status, string reason) => TypedResults.Problem(reason, statusCode: status);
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
