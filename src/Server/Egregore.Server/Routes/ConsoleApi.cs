using System.Diagnostics.CodeAnalysis;
using Egregore.Authority.Telemetry;
using Egregore.Server.Access;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Egregore.Server.Routes;

/// <summary>The holder of an API key, and the server that it has signed in to.</summary>
internal sealed record OperatorInfo(string Name, IReadOnlyList<string> Roles, string Game, bool IsCluster);

/// <summary>The current load.</summary>
/// <param name="Total">The sum over all nodes.</param>
/// <param name="Rooms">Rooms and zones that run.</param>
/// <param name="Nodes">Each node's part.</param>
/// <param name="Silent">The nodes that have not answered, and are missing from these numbers.</param>
internal sealed record Overview(
    WorldLoad Total,
    int Rooms,
    IReadOnlyList<NodeLoad> Nodes,
    IReadOnlyList<string> Silent
);

/// <summary>An announcement.</summary>
/// <param name="Text">1 to 200 characters.</param>
/// <param name="Room">A room's name or <c>(main)</c>; null for all players.</param>
internal sealed record AnnouncementRequest(string? Text, string? Room = null);

/// <summary>The number of players that an announcement was sent to, and the nodes that have not answered.</summary>
internal sealed record AnnouncementResult(int Recipients, IReadOnlyList<string> Silent);

/// <summary>A refusal of a request to the console. Its message is for the operator.</summary>
[SuppressMessage("Design", "CA1032", Justification = "It always has a status.")]
[SuppressMessage("Design", "CA1064", Justification = "It never leaves the console's routes.")]
internal sealed class ConsoleRefusalException(int status, string message) : Exception(message)
{
    public int Status => status;
}

/// <summary>The routes below <c>/api/console</c>. Any node answers them for the whole cluster.</summary>
internal static class ConsoleApi
{
    public const int TextLengthMax = 200;

    /// <summary>The cost of a request that goes through all rooms, or reads the database.</summary>
    public const int QueryCost = 30;

    private const int AnnouncementsPerMinuteMax = 10;

    public static void AddConsole(this IServiceCollection services)
    {
        services.TryAddSingleton<RecentLogs>();
        services.AddSingleton<ILoggerProvider>(s => s.GetRequiredService<RecentLogs>());
        services.TryAddSingleton<ConsoleDatabase>();
        services.TryAddSingleton<PlayerDirectory>();
        services.TryAddSingleton<SanctionStore>();
        services.TryAddSingleton<LoadHistory>();
        services.TryAddSingleton<WorldInspector>();
        services.TryAddSingleton(s => new NodeAgent(s));
        services.TryAddSingleton<NodeRequests>();
        services.AddHostedService<ConsoleRecorder>();
    }

    public static void Map(RouteGroupBuilder api)
    {
        var console = api.MapGroup("/console").WithTags("console").AddEndpointFilter(AnswerRefusalsAsync);
        var (reads, actions) = (console.MapGroup(""), console.MapGroup(""));
        reads.RequireApiKey(ApiRoles.Auditor);
        actions.RequireApiKey(ApiRoles.Moderator);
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
            .MapGet("/reducers", (CallApi calls) => calls.Describe())
            .WithSummary("The reducers that POST /api/call/NAME runs, with their parameters");
        actions
            .MapPost("/announcements", AnnounceAsync)
            .WithLimitPerMinute(AnnouncementsPerMinuteMax)
            .WithSummary("Shows a message to all connected players, or to those in one room");
        ConsoleRoomApi.Map(reads, actions);
        ConsolePlayerApi.Map(reads, actions);
    }

    public static ConsoleRefusalException Bad(string text) => new(StatusCodes.Status400BadRequest, text);

    public static ConsoleRefusalException Missing(string text) => new(StatusCodes.Status404NotFound, text);

    /// <summary>Checks a text that players will read.</summary>
    public static string TextOf(string? text, string field) =>
        text?.Trim() is { Length: > 0 and <= TextLengthMax } trimmed && !trimmed.Any(char.IsControl)
            ? trimmed
            : throw Bad($"The {field} must be one line of 1 to {TextLengthMax} characters. Players will read it.");

    /// <summary>An endpoint filter that turns refusals and outages into problem details.</summary>
    public static async ValueTask<object?> AnswerRefusalsAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        try
        {
            return await next(invocation);
        }
        catch (ConsoleRefusalException e)
        {
            return Problem(e.Status, e.Message);
        }
        catch (RoomNotFoundException e)
        {
            return Problem(StatusCodes.Status404NotFound, e.Message);
        }
        catch (Exception e)
            when (ConsoleDatabase.IsOutage(e) || e is EgregoreEnvironmentException or InvalidOperationException)
        {
            return Problem(StatusCodes.Status503ServiceUnavailable, $"{e.Message.TrimEnd('.')}. Try again.");
        }
    }

    private static ProblemHttpResult Problem(int status, string text) => TypedResults.Problem(text, statusCode: status);

    private static OperatorInfo Describe(HttpContext context, Game game)
    {
        var key = context.Features.GetRequiredFeature<ApiKey>();
        var isCluster = context.RequestServices.GetService<INodes>() is not null;
        return new OperatorInfo(key.Name, [.. key.RoleNames], game.Name, isCluster);
    }

    private static async Task<Overview> OverviewAsync(NodeRequests nodes)
    {
        var (loads, silent) = await nodes.AskAsync<NodeLoad>(new(NodeOperation.Load));
        return new Overview(
            WorldLoad.Sum(loads.Select(node => node.Load)),
            loads.Sum(node => node.Rooms),
            loads,
            silent
        );
    }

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
        var (text, room) = (TextOf(body.Text, "text"), body.Room is null ? null : ConsoleRoomApi.NameOf(body.Room));
        context.Audit($"to {room ?? "everybody"}: {text}");
        var (counts, silent) = await nodes.AskAsync<int>(new(NodeOperation.Announce, room) { Text = text });
        return room is not null && counts is []
            ? throw ConsoleRoomApi.NotRunning(room, silent)
            : new AnnouncementResult(counts.Sum(), silent);
    }
}
