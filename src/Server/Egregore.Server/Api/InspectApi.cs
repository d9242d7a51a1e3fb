using System.Reflection;
using System.Text.Json;
using Egregore.Authority;
using Egregore.Authority.Telemetry;
using Egregore.Server.Access;
using Egregore.Server.Hosting;
using Egregore.Server.Pages;
using Egregore.Server.Rooms;
using Egregore.World;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Api;

/// <summary>The tables and players of a world.</summary>
/// <param name="Transaction">The last transaction. Rows do not change while it stays the same.</param>
/// <param name="Tables">All tables, including private ones.</param>
/// <param name="Players">At most 1,000.</param>
public sealed record InspectedWorld(
    ulong Transaction,
    IReadOnlyList<InspectedTable> Tables,
    IReadOnlyList<SessionInfo> Players
);

/// <summary>A table.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Key">The column that identifies a row.</param>
/// <param name="Columns">The fields of a row.</param>
/// <param name="IsPrivate">Whether players are sent none of its rows.</param>
/// <param name="Rows">The number of rows.</param>
public sealed record InspectedTable(
    string Name,
    string Key,
    IReadOnlyList<string> Columns,
    bool IsPrivate,
    int Rows = 0
)
{
    /// <summary>Whether an owner or a visibility method decides who is sent a row.</summary>
    public bool HasHiddenRows { get; init; }

    /// <summary>How many rows the player in the parameter <c>as</c> sees; null without that parameter.</summary>
    public int? Visible { get; init; }
}

/// <summary>Lets the developers of a <see cref="Game"/> inspect a world's players and rows. Needs an API key.</summary>
internal static class InspectApi
{
    private const int RowsMax = 10_000;
    private const int PlayersMax = 1_000;

    public static void Map(WebApplication app, RouteGroupBuilder api)
    {
        var tables = app
            .Services.GetRequiredService<WorldDefinition>()
            .Tables.ToDictionary(table => table.Name, table => new Columns(table), StringComparer.Ordinal);
        var inspect = api.MapGroup("/inspect").WithTags("inspect");
        inspect.RequireApiKey(ApiRoles.Auditor);
        inspect
            .MapGet("", (string? room, string? @as, MainWorld main, GameRooms rooms) =>
                InspectAsync(Find(room, main, rooms), tables, @as)
            )
            .WithSummary("Tables and players of the server's world, or of a room")
            .Produces<InspectedWorld>()
            .ProducesProblem(StatusCodes.Status403Forbidden)
            .ProducesProblem(StatusCodes.Status404NotFound);
        inspect
            .MapGet("/rooms/all", (GameRooms rooms) =>
                rooms
                    .Players()
                    .Where(room => !GameRooms.IsZone(room.Room))
                    .Select(room => new RoomInfo(room.Room, room.Players.Length, rooms.PlayersMax))
            )
            .WithSummary("This node's rooms that have players, including private rooms and matches");
        inspect
            .MapGet("/modules/all", async (string? room, MainWorld main, GameRooms rooms) =>
                Find(room, main, rooms) is { } world
                    ? Results.Ok(await world.ReadAsync(_ => world.Modules.Reports([], 0, world.NowMs)))
                    : Missing("Nobody is in that room.")
            )
            .WithSummary("The reports of the modules in the server's world, or in a room");
        inspect
            .MapGet("/{table}", (string table, string? room, string? @as, MainWorld main, GameRooms rooms) =>
                RowsAsync(Find(room, main, rooms), tables.GetValueOrDefault(table), @as)
            )
            .WithSummary($"The first {RowsMax} rows of a table in key order: all, or those that the player `as` sees")
            .Produces<object[]>()
            .ProducesProblem(StatusCodes.Status403Forbidden)
            .ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static WorldAuthority? Find(string? room, MainWorld main, GameRooms rooms) =>
        string.IsNullOrEmpty(room) ? main.World : rooms.FindWorld(GameRooms.Normalize(room));

    private static async Task<IResult> InspectAsync(
        WorldAuthority? world,
        Dictionary<string, Columns> tables,
        string? viewer
    )
    {
        if (world is null)
            return Missing("Nobody is in that room.");
        return TypedResults.Ok(
            await world.ReadAsync(transactor => new InspectedWorld(
                transactor.Transaction,
                [
                    .. tables.Values.Select(table =>
                        table.Info with
                        {
                            Rows = transactor.Db.Find(table.Info.Name)!.Count,
                            Visible = viewer is null ? null : RowsOf(world, table, viewer).Count(),
                        }
                    ),
                ],
                [.. world.Sessions.All.Take(PlayersMax).Select(one => WorldStatistics.Describe(one, world.Motion))]
            ))
        );
    }

    private static async Task<IResult> RowsAsync(WorldAuthority? world, Columns? table, string? viewer)
    {
        if (world is null || table is null)
            return Missing(world is null ? "Nobody is in that room." : "The game has no such table.");
        var rows = await world.ReadAsync(_ => RowsOf(world, table, viewer).Take(RowsMax).ToArray());
        return TypedResults.Json(rows.Select(table.Read), GameJson.Options);
    }

    /// <summary>A viewer without a session sees nothing. For the world's loop only.</summary>
    private static IEnumerable<object> RowsOf(WorldAuthority world, Columns table, string? viewer) =>
        viewer is null ? world.Transactor.Db.Find(table.Info.Name)!.Objects
        : PeerId.TryParse(viewer, out var player) && world.Sessions.Find(player) is { } session
            ? world.Transactor.Replicator.RowsSeenBy(session.Id, table.Info.Name)
        : [];

    private static ProblemHttpResult Missing(string text) =>
        TypedResults.Problem(text, statusCode: StatusCodes.Status404NotFound);

    /// <summary>Reads rows of one table, whatever their type.</summary>
    private sealed class Columns
    {
        private readonly (string Name, PropertyInfo Property)[] _columns;

        public Columns(TableDefinition table)
        {
            var row = table.GetType().GenericTypeArguments[0];
            var fields = table.Schema.Fields.Where(field => !field.Deprecated).ToArray();
            _columns =
            [
                .. fields
                    .Select(field => GameDescription.PropertyOf(row, field))
                    .Select(property => (JsonNamingPolicy.CamelCase.ConvertName(property.Name), property)),
            ];
            var key = GameDescription.KeyOf(row, table.Schema);
            Info = new InspectedTable(
                table.Name,
                _columns[Array.FindIndex(fields, field => field.Name == key)].Name,
                [.. _columns.Select(column => column.Name)],
                table.IsHidden
            )
            {
                HasHiddenRows = table is { IsPrivate: true, IsHidden: false },
            };
        }

        public InspectedTable Info { get; }

        public Dictionary<string, object?> Read(object row) =>
            _columns.ToDictionary(column => column.Name, column => column.Property.GetValue(row));
    }
}
