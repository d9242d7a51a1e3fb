using System.Text.Json;
using Egregore.Server.Api;
using Egregore.Server.Core;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Hosting;
using Egregore.Server.Pages;
using Egregore.World;

namespace Egregore.Server.Operations;

/// <summary>A running world, as the list of rooms shows it.</summary>
/// <param name="Room">Its name; <c>(main)</c> for the main world.</param>
/// <param name="Node">The address of its node; empty on a single server.</param>
/// <param name="Load">Its load in the last second.</param>
/// <param name="Errors">The errors in its log.</param>
/// <param name="Suspects">The players that the anti-cheat has acted against in the last minutes.</param>
internal sealed record RoomSummary(string Room, string Node, WorldLoad Load, long Errors, int Suspects);

/// <summary>The inside of a running world.</summary>
/// <param name="Summary">Its entry in the list of rooms.</param>
/// <param name="Transaction">The last transaction.</param>
/// <param name="Tables">All tables, including private ones.</param>
/// <param name="Players">At most 1,000.</param>
/// <param name="Mesh">The links that these players report.</param>
/// <param name="Suspects">The players that the anti-cheat has acted against in the last minutes.</param>
/// <param name="Incidents">The timelines of the suspects.</param>
/// <param name="Zones">For the main world, its zones that are awake.</param>
/// <param name="HasReplay">Whether the game records its matches.</param>
internal sealed record RoomDetails(
    RoomSummary Summary,
    ulong Transaction,
    IReadOnlyList<TableInfo> Tables,
    IReadOnlyList<SessionInfo> Players,
    MeshInfo Mesh,
    IReadOnlyList<SuspectInfo> Suspects,
    IReadOnlyList<IncidentInfo> Incidents,
    IReadOnlyList<ZoneInfo> Zones,
    bool HasReplay
);

/// <summary>A table.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Key">The columns that identify a row, separated by commas.</param>
/// <param name="Columns">The fields of a row.</param>
/// <param name="IsPrivate">Whether players are sent none of its rows.</param>
/// <param name="HasHiddenRows">Whether an owner or a visibility method decides who is sent a row.</param>
/// <param name="IsShared">Whether all worlds share it. A world then has only the rows that its players receive.</param>
internal sealed record TableInfo(
    string Name,
    string Key,
    IReadOnlyList<string> Columns,
    bool IsPrivate,
    bool HasHiddenRows,
    bool IsShared
)
{
    /// <summary>The number of rows.</summary>
    public int Rows { get; init; }

    /// <summary>How many rows the player in the parameter <c>as</c> sees; absent without that parameter.</summary>
    public int? Visible { get; init; }
}

/// <summary>Reads the players and rows of this node's worlds, between two transactions. Thread-safe.</summary>
internal sealed class WorldInspector(WorldDefinition game, ReputationService reputation)
{
    public const int RowsMax = 10_000;

    private const int PlayersMax = 1_000;

    private readonly Lazy<Dictionary<string, TableInfo>> _tables = new(() =>
        game.Tables.ToDictionary(table => table.Name, InfoOf, StringComparer.Ordinal)
    );

    public IEnumerable<string> TableNames => _tables.Value.Keys;

    /// <summary>Rows of a table as a JSON array.</summary>
    public static JsonElement ToJson(IEnumerable<object> rows) =>
        JsonSerializer.SerializeToElement(rows, GameJson.Options);

    public Task<RoomDetails> DescribeAsync(WorldAuthority world, RoomSummary summary, string? viewer)
    {
        var (tables, suspects) = (_tables.Value, world.Parts.Suspects.Recent(world.NowMs));
        IncidentInfo[] incidents = suspects is []
            ? []
            : [.. reputation.Incidents.Where(one => suspects.Any(suspect => suspect.Peer == one.Peer))];
        return world.ReadAsync(transactor =>
        {
            var sessions = world.Sessions.All.Take(PlayersMax);
            SessionInfo[] players =
            [
                .. sessions.Select(session => WorldStatistics.Describe(session, world.Parts.Motion.Bodies)),
            ];
            return new RoomDetails(
                summary,
                transactor.Transaction,
                [
                    .. tables.Select(table =>
                        table.Value with
                        {
                            Rows = transactor.Db.Find(table.Key)!.Count,
                            Visible = viewer is null ? null : RowsOf(world, table.Key, viewer).Count(),
                        }
                    ),
                ],
                players,
                MeshGraph.Of(sessions, players),
                suspects,
                incidents,
                world.Parts.Statistics?.Latest.Zones ?? [],
                world.Game.ReplaySeconds > 0 && world.Parts.Motion.Rollback is not null
            );
        });
    }

    public static async Task<JsonElement> RowsAsync(WorldAuthority world, string table, string? viewer) =>
        ToJson(await world.ReadAsync(_ => RowsOf(world, table, viewer).Take(RowsMax).ToArray()));

    /// <summary>A viewer without a session sees nothing. For the world's loop only.</summary>
    private static IEnumerable<object> RowsOf(WorldAuthority world, string table, string? viewer) =>
        viewer is null ? world.Transactor.Db.Find(table)!.Objects
        : PeerId.TryParse(viewer, out var player) && world.Sessions.Find(player) is { } session
            ? world.Transactor.Replicator.RowsSeenBy(session.Id, table)
        : [];

    private static TableInfo InfoOf(TableDefinition table)
    {
        var row = new ApiTypes().OfDefinition(table);
        return new TableInfo(
            table.Name,
            string.Join(',', row.Key.Select(JsonValues.NameOf)),
            [.. row.Fields.Select(JsonValues.NameOf)],
            table.IsHidden,
            HasHiddenRows: table is { IsPrivate: true, IsHidden: false },
            table.IsShared
        );
    }
}
