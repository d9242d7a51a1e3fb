using Egregore.Server.Access;
using Egregore.Server.Nodes;
using Microsoft.AspNetCore.Mvc;

namespace Egregore.Server.Routes;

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

/// <summary>The operator's routes for the nodes of a cluster.</summary>
internal static class NodeApi
{
    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapPost("/api/nodes/drain", DrainAsync)
            .WithTags("world")
            .WithSummary("Makes nodes of a cluster finish their running rooms, start no others, and exit")
            .Produces<DrainReply>()
            .ProducesProblem(StatusCodes.Status404NotFound)
            .ProducesProblem(StatusCodes.Status409Conflict)
            .AddEndpointFilter(Problems.AnswerOutageAsync)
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
                .AddEndpointFilter(Problems.AnswerOutageAsync)
                .RequireApiKey(ApiRoles.Host);
            nodes
                .MapDashboard(app, "/orleans")
                .ExcludeFromDescription()
                .RequireApiKey(ApiRoles.Host, takesCookie: true);
        }
    }

    private static async Task<IResult> DrainAsync(
        DrainRequest request,
        HttpContext context,
        [FromServices] INodes? nodes,
        CancellationToken cancel
    )
    {
        if (nodes is null)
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
}
