using System.Text.Json;
using Egregore.Protocol;
using Egregore.Server.Access;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Server.Rooms;
using Microsoft.AspNetCore.Http.HttpResults;
using static Egregore.Server.Routes.ConsoleRequests;

namespace Egregore.Server.Routes;

/// <summary>Running worlds.</summary>
/// <param name="Count">How many match the request.</param>
/// <param name="Rooms">The first 200.</param>
/// <param name="Silent">The nodes that have not answered, and whose rooms are missing.</param>
internal sealed record RoomList(int Count, IReadOnlyList<RoomSummary> Rooms, IReadOnlyList<string> Silent);

/// <summary>The routes below <c>/api/console/rooms</c>. The main world's name is <c>(main)</c>.</summary>
internal static class ConsoleRoomApi
{
    public const int ListedMax = 200;

    private const int ReadRowsCost = 100;

    private static readonly Dictionary<string, Func<RoomSummary, double>> Orders = new()
    {
        ["cpu"] = room => room.Load.CpuPercent,
        ["traffic"] = room => room.Load.BytesInPerSecond + room.Load.BytesOutPerSecond,
        ["errors"] = room => room.Errors,
        ["players"] = room => room.Load.Players,
        ["suspects"] = room => room.Suspects,
    };

    public static void Map(RouteGroupBuilder reads, RouteGroupBuilder actions, RouteGroupBuilder repairs)
    {
        reads
            .MapGet("/rooms", ListAsync)
            .WithCost(QueryCost)
            .WithSummary("The running worlds of all nodes, sorted by cpu, traffic, errors, players or suspects");
        reads
            .MapGet("/rooms/{room}", (string room, string? @as, NodeRequests nodes) =>
                AskAsync<RoomDetails>(nodes, new(NodeOperation.Room, NameOf(room)) { Player = @as })
            )
            .WithCost(QueryCost)
            .WithSummary("A running world's tables, players, mesh and suspects");
        reads
            .MapGet("/rooms/{room}/tables/{table}", RowsAsync)
            .WithCost(ReadRowsCost)
            .WithSummary(
                $"The first {WorldInspector.RowsMax} rows of a table: all, or those that the player `as` sees"
            );
        reads.MapGet("/rooms/{room}/log", LogAsync).WithSummary("A world's latest log lines, the oldest first");
        reads
            .MapGet("/rooms/{room}/modules", (string room, NodeRequests nodes) =>
                AskAsync<ModuleReports>(nodes, new(NodeOperation.Modules, NameOf(room)))
            )
            .WithSummary("The reports of a running world's modules");
        reads
            .MapGet("/rooms/{room}/replay", ReplayAsync)
            .WithCost(ReadRowsCost)
            .WithSummary("The replay file of a running room's match");
        actions
            .MapPost("/rooms/{room}/wake", WakeAsync)
            .WithCost(RoomLookup.WakeCost)
            .WithSummary("Starts a room that sleeps, so that it can be read");
        actions
            .MapPost("/rooms/{room}/close", CloseAsync)
            .WithCost(RoomLookup.WakeCost)
            .WithSummary("Disconnects a room's players, runs OnRoomEnd, and deletes it with its rows");
        repairs
            .MapPost("/rooms/{room}/accept-loss", AcceptLossAsync)
            .WithCost(RoomLookup.WakeCost)
            .WithSummary("Opens a closed world without the transactions that its journal has lost");
    }

    private static async Task<T> AskAsync<T>(NodeRequests nodes, NodeRequest request)
    {
        var (answers, silent) = await nodes.AskAsync<T>(request);
        return answers is [var answer, ..] ? answer : throw NotRunning(request.Room!, silent);
    }

    private static async Task<RoomList> ListAsync(NodeRequests nodes, string sort = "cpu", string find = "")
    {
        var order = Orders.GetValueOrDefault(sort) ?? throw Bad($"Sort by one of: {string.Join(", ", Orders.Keys)}.");
        var (lists, silent) = await nodes.AskAsync<RoomSummary[]>(new(NodeOperation.Rooms));
        var found = lists
            .SelectMany(rooms => rooms)
            .Where(room => room.Room.Contains(find.Trim(), StringComparison.OrdinalIgnoreCase))
            .OrderByDescending(order)
            .ThenByDescending(room => room.Load.Players)
            .ThenBy(room => room.Room, StringComparer.Ordinal)
            .ToArray();
        return new RoomList(found.Length, [.. found.Take(ListedMax)], silent);
    }

    private static Task<JsonElement> RowsAsync(
        string room,
        string table,
        string? @as,
        NodeRequests nodes,
        WorldInspector inspector
    ) =>
        inspector.TableNames.Contains(table)
            ? AskAsync<JsonElement>(nodes, new(NodeOperation.Rows, NameOf(room)) { Text = table, Player = @as })
            : throw Missing($"The game has no such table. It has {string.Join(", ", inspector.TableNames)}.");

    private static async Task<LogLine[]> LogAsync(string room, NodeRequests nodes) =>
        [
            .. (await nodes.GatherAsync<LogLine>(new(NodeOperation.Log, NameOf(room))))
                .OrderBy(line => line.TimeMs)
                .TakeLast(RecentLogs.LinesMax),
        ];

    private static async Task<FileContentHttpResult> ReplayAsync(string room, NodeRequests nodes) =>
        await AskAsync<byte[]>(nodes, new(NodeOperation.Replay, NameOf(room))) is [_, ..] file
            ? TypedResults.File(file, "application/octet-stream", $"{NameOf(room)}.replay")
            : throw Missing(
                "This room has no replay. A game records its matches with Netcode.Rollback and ReplaySeconds."
            );

    private static async Task<NoContent> WakeAsync(string room, WorldCalls calls)
    {
        await calls.WakeAsync(RoomOf(room));
        return TypedResults.NoContent();
    }

    private static async Task<NoContent> CloseAsync(
        string room,
        ReasonRequest body,
        HttpContext context,
        WorldCalls calls
    )
    {
        var reason = TextOf(body.Reason, "reason");
        context.Audit(reason);
        var outcome = await calls.CallAsync(RoomEnds.ByOperator(reason), RoomOf(room), creates: false);
        return outcome.Code == RefusalCode.None
            ? TypedResults.NoContent()
            : throw new InvalidOperationException($"The room is not closed: {outcome.Text}");
    }

    private static async Task<ClosedWorld> AcceptLossAsync(string room, HttpContext context, ClosedWorlds closed)
    {
        var name = NameOf(room);
        var world = closed.List().FirstOrDefault(one => one.Room == name) ?? throw Missing($"{name} is not closed.");
        context.Audit(world.Problem);
        await closed.AcceptLossAsync(name);
        return world;
    }

    private static string RoomOf(string room) =>
        NameOf(room) is var name && name != HostedWorlds.Main && !RoomNames.IsZone(name)
            ? name
            : throw Bad("This works only for rooms, not for the main world and its zones.");
}
