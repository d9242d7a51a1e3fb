using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Server.Regions;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using static Egregore.Server.Routes.ConsoleRequests;

namespace Egregore.Server.Routes;

/// <summary>The holder of an API key, and the server that it has signed in to.</summary>
internal sealed record OperatorInfo(string Name, IReadOnlyList<string> Roles, string Game, bool IsCluster)
{
    /// <summary>This region; null for a game with one server.</summary>
    public string? Region { get; init; }

    /// <summary>All regions, each with a console of its own.</summary>
    public IReadOnlyList<Region> Regions { get; init; } = [];
}

/// <summary>The current load.</summary>
/// <param name="Total">The sum over all nodes.</param>
/// <param name="Rooms">Rooms and zones that run.</param>
/// <param name="Nodes">Each node's part.</param>
/// <param name="Silent">The nodes that have not answered, and are missing from these numbers.</param>
/// <param name="Closed">The first 200 worlds that cannot open or end.</param>
internal sealed record Overview(
    WorldLoad Total,
    int Rooms,
    IReadOnlyList<NodeLoad> Nodes,
    IReadOnlyList<string> Silent,
    IReadOnlyList<ClosedWorld> Closed
)
{
    /// <summary>When a backup last left the machine: 0 for never, and null unless the host keeps track.</summary>
    public long? LastCopyMs { get; init; }
}

/// <summary>An announcement.</summary>
/// <param name="Text">1 to 200 characters.</param>
/// <param name="Room">A room's name or <c>(main)</c>; null for all players.</param>
internal sealed record AnnouncementRequest(string? Text, string? Room = null);

/// <summary>The number of players that an announcement was sent to, and the nodes that have not answered.</summary>
internal sealed record AnnouncementResult(int Recipients, IReadOnlyList<string> Silent);

/// <summary>The routes below <c>/api/console</c>. Any node answers them for the whole cluster.</summary>
internal static class ConsoleApi
{
    private const int AnnouncementsPerMinuteMax = 10;

    public static void Map(RouteGroupBuilder reads, RouteGroupBuilder actions)
    {
        reads.MapGet("/me", Describe).WithSummary("The name and the roles of the API key");
        reads.MapGet("/overview", OverviewAsync).WithCost(QueryCost).WithSummary("The current load of all nodes");
        reads
            .MapGet("/history", HistoryAsync)
            .WithCost(QueryCost)
            .WithSummary("The load and the bill of the last hour, day or month");
        reads
            .MapGet("/days", (PlayerDirectory players) => players.DaysAsync())
            .WithSummary("The distinct players of each of the last 90 days, in UTC");
        reads
            .MapGet("/reducers", (JsonReducers reducers) => reducers.All.Select(reducer => reducer.Describe()))
            .WithSummary("The reducers that POST /api/call/NAME runs, with their parameters");
        actions
            .MapPost("/announcements", AnnounceAsync)
            .WithLimitPerMinute(AnnouncementsPerMinuteMax)
            .WithSummary("Shows a message to all connected players, or to those in one room");
    }

    private static OperatorInfo Describe(
        HttpContext context,
        Game game,
        [FromServices] INodes? nodes,
        [FromServices] GameRegions? regions
    )
    {
        var key = context.Features.GetRequiredFeature<ApiKey>();
        return new OperatorInfo(key.Name, [.. key.RoleNames], game.Name, IsCluster: nodes is not null)
        {
            Region = regions?.Here,
            Regions = regions?.All ?? [],
        };
    }

    private static async Task<Overview> OverviewAsync(NodeRequests nodes, ClosedWorlds closed)
    {
        var (loads, silent) = await nodes.AskAsync<NodeLoad>(new(NodeOperation.Load));
        return new Overview(
            WorldLoad.Sum(loads.Select(node => node.Load)),
            loads.Sum(node => node.Rooms),
            loads,
            silent,
            closed.List()
        )
        {
            LastCopyMs = FindLastCopyMs(),
        };
    }

    /// <summary>The script that copies backups touches this file. A missing file is from the year 1601.</summary>
    private static long? FindLastCopyMs() =>
        Environment.GetEnvironmentVariable("EGREGORE_COPY_STAMP") is { Length: > 0 } stamp
            ? Math.Max(0, new DateTimeOffset(File.GetLastWriteTimeUtc(stamp)).ToUnixTimeMilliseconds())
            : null;

    private static Task<HistoryReport> HistoryAsync(LoadHistory history, string range = "hour") =>
        LoadHistory.Ranges.TryGetValue(range, out var found)
            ? history.ReadAsync(found.StepMs, found.LengthMs)
            : throw Bad("The range must be hour, day or month.");

    private static async Task<AnnouncementResult> AnnounceAsync(
        AnnouncementRequest body,
        HttpContext context,
        NodeRequests nodes
    )
    {
        var text = TextOf(body.Text, "text");
        var room = body.Room is null ? null : NameOf(body.Room);
        context.Audit($"to {room ?? "everybody"}: {text}");
        var (counts, silent) = await nodes.AskAsync<int>(new(NodeOperation.Announce, room) { Text = text });
        return room is not null && counts is []
            ? throw NotRunning(room, silent)
            : new AnnouncementResult(counts.Sum(), silent);
    }
}
