using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Sqlite;
using static Egregore.Server.Operations.ConsoleDatabase;

namespace Egregore.Server.Operations;

/// <summary>A player who has joined a world at some time.</summary>
/// <param name="Player">Its id.</param>
/// <param name="Name">The name with which it joined last.</param>
/// <param name="FirstMs">Its first join.</param>
/// <param name="SeenMs">When it was last seen, to within ten minutes.</param>
/// <param name="Visits">Its last rooms, the newest first.</param>
internal sealed record PlayerEntry(
    string Player,
    string Name,
    long FirstMs,
    long SeenMs,
    IReadOnlyList<RoomVisit> Visits
)
{
    /// <summary>The rooms in which it has a session now.</summary>
    public IReadOnlyList<string> Online { get; init; } = [];

    /// <summary>The anti-cheat's trust in it, from 0 to 1. A new player has 0.5.</summary>
    public double Trust { get; init; }
}

/// <summary>A room, and when a player was last seen in it.</summary>
internal sealed record RoomVisit(string Room, long AtMs);

/// <summary>The distinct players of one UTC day, and how many of them were new.</summary>
internal sealed record DailyPlayers(long DayMs, long Players, long Newcomers);

/// <summary>Everybody who has played, by name and id. Only the rows of one search are in memory. Thread-safe.</summary>
internal sealed class PlayerDirectory(ConsoleDatabase database)
{
    /// <summary>The visits of one write.</summary>
    public const int BatchMax = 1_000;

    public const int FoundMax = 50;

    private const int VisitsMax = 10;
    private const int DaysMax = 90;

    // A batch is one JSON parameter, so it takes a few round trips to the database however large it is.
    private readonly string _selectBatch = $"""
        SELECT player, name, first_ms, seen_ms, rooms FROM console_player
        WHERE player IN (SELECT value->>0 FROM {BatchIn(database)})
        """;

    private readonly string _putBatch = $"""
        INSERT INTO console_player
        SELECT value->>0, value->>1, value->>2, CAST(value->>3 AS bigint), CAST(value->>4 AS bigint),
          CAST(value->>5 AS bigint), value->>6
        FROM {BatchIn(database)} WHERE true
        ON CONFLICT (player) DO UPDATE SET name = excluded.name, name_key = excluded.name_key,
          seen_ms = excluded.seen_ms, has_returned = excluded.has_returned, rooms = excluded.rooms
        """;

    /// <summary>
    /// The directory's capacity. The least recently seen players are evicted, and one-day visitors first, since anybody
    /// can create guests.
    /// </summary>
    internal long PlayersMax { get; init; } = 2_000_000;

    public Task RecordAsync(IReadOnlyList<Visit> visits) =>
        database.Sql.WriteAsync(sql =>
        {
            var ids = JsonSerializer.Serialize(visits.Select(visit => new[] { visit.Player.ToString() }));
            var known = sql.Rows<Row>(FormattableStringFactory.Create(_selectBatch, ids))
                .ToDictionary(row => row.Player, row => row.ToEntry());
            List<(long DayMs, bool IsNew)> firstOfDay = [];
            foreach (var visit in visits)
            {
                var id = visit.Player.ToString();
                var before = known.GetValueOrDefault(id);
                if (before is null || DayOf(before.SeenMs) < DayOf(visit.AtMs))
                    firstOfDay.Add((DayOf(visit.AtMs), before is null));
                known[id] = With(before ?? new(id, "", visit.AtMs, 0, []), visit);
            }

            var rows = JsonSerializer.Serialize(known.Values.Select(ColumnsOf));
            sql.Run(FormattableStringFactory.Create(_putBatch, rows));
            foreach (var day in firstOfDay.GroupBy(one => one.DayMs))
                AddToDay(sql, day.Key, day.Count(), day.Count(one => one.IsNew));
            if (firstOfDay.Count(one => one.IsNew) is > 0 and var added)
                Evict(sql, added);
        });

    /// <summary>The players whose name or id begins with a text, or the latest players if it is empty.</summary>
    public Task<List<PlayerEntry>> FindAsync(string text) =>
        database.Sql.ReadAsync(sql =>
        {
            var from = KeyOf(text);
            var rows =
                from == ""
                    ? Latest(sql, 0).Concat(Latest(sql, 1)).OrderByDescending(row => row.SeenMs)
                    : Matching(sql, from, to: from + char.ConvertFromUtf32(0x10FFFF));
            return rows.Distinct().Take(FoundMax).Select(row => row.ToEntry()).ToList();
        });

    public Task<PlayerEntry?> FindAsync(PeerId player) =>
        database.Sql.ReadAsync(sql =>
            sql.Find<Row>($"SELECT player, name, first_ms, seen_ms, rooms FROM console_player WHERE player = {player}")
                ?.ToEntry()
        );

    public Task DeleteAsync(PeerId player) =>
        database.Sql.WriteAsync(sql => Count(sql, -sql.Run($"DELETE FROM console_player WHERE player = {player}")));

    /// <summary>Days without players are left out.</summary>
    public Task<List<DailyPlayers>> DaysAsync() =>
        database.Sql.ReadAsync(sql =>
            sql.Rows<DailyPlayers>($"SELECT day_ms, players, newcomers FROM console_day ORDER BY day_ms")
        );

    public static void Trim(Sql sql) =>
        sql.Run($"DELETE FROM console_day WHERE day_ms < {sql.NowMs - (DaysMax * DayMs)}");

    private static string BatchIn(ConsoleDatabase database) =>
        database.Sql.IsPostgres ? "json_array_elements(CAST({0} AS json))" : "json_each({0})";

    private static long DayOf(long ms) => ms - (ms % DayMs);

#pragma warning disable CA1308 // Ids are in lower case.
    private static string KeyOf(string name) => name.Trim().ToLowerInvariant();
#pragma warning restore CA1308

    private static PlayerEntry With(PlayerEntry entry, Visit visit) =>
        entry with
        {
            Name = visit.Name == "" ? entry.Name : visit.Name,
            SeenMs = Math.Max(entry.SeenMs, visit.AtMs),
            Visits =
            [
                new(visit.Room, visit.AtMs),
                .. entry.Visits.Where(old => old.Room != visit.Room).Take(VisitsMax - 1),
            ],
        };

    private static object[] ColumnsOf(PlayerEntry entry) =>
        [
            entry.Player,
            entry.Name,
            KeyOf(entry.Name),
            entry.FirstMs,
            entry.SeenMs,
            DayOf(entry.FirstMs) < DayOf(entry.SeenMs) ? 1 : 0,
            string.Join(' ', entry.Visits.Select(visit => $"{visit.Room}:{visit.AtMs}")),
        ];

    private static List<Row> Latest(Sql sql, int hasReturned) =>
        sql.Rows<Row>(
            $"""
            SELECT player, name, first_ms, seen_ms, rooms FROM console_player WHERE has_returned = {hasReturned}
            ORDER BY seen_ms DESC LIMIT {FoundMax}
            """
        );

    /// <summary>A short text is also the start of many ids, so it finds only names.</summary>
    private static IEnumerable<Row> Matching(Sql sql, string from, string to)
    {
        var byName = sql.Rows<Row>(
            $"""
            SELECT player, name, first_ms, seen_ms, rooms FROM console_player
            WHERE name_key >= {from} AND name_key < {to} ORDER BY name_key, seen_ms DESC LIMIT {FoundMax}
            """
        );
        var byId = sql.Rows<Row>(
            $"""
            SELECT player, name, first_ms, seen_ms, rooms FROM console_player
            WHERE player >= {from} AND player < {to} ORDER BY player LIMIT {FoundMax}
            """
        );
        const int IdLengthMin = 6;
        return from.Length < IdLengthMin ? byName : byId.Concat(byName);
    }

    private static void AddToDay(Sql sql, long dayMs, int players, int newcomers) =>
        sql.Run(
            $"""
            INSERT INTO console_day AS d VALUES ({dayMs}, {players}, {newcomers}) ON CONFLICT (day_ms)
            DO UPDATE SET players = d.players + excluded.players, newcomers = d.newcomers + excluded.newcomers
            """
        );

    private static long Count(Sql sql, int change) =>
        sql.Rows<long>($"UPDATE console_player_count SET players = players + {change} RETURNING players")[0];

    private void Evict(Sql sql, int added)
    {
        if (Count(sql, added) - PlayersMax is not (> 0 and var excess))
            return;
        var evicted = sql.Run(
            $"""
            DELETE FROM console_player
            WHERE player IN (SELECT player FROM console_player ORDER BY has_returned, seen_ms LIMIT {excess})
            """
        );
        Count(sql, -evicted);
    }

    private sealed record Row(string Player, string Name, long FirstMs, long SeenMs, string Rooms)
    {
        public PlayerEntry ToEntry() =>
            new(
                Player,
                Name,
                FirstMs,
                SeenMs,
                [
                    .. Rooms
                        .Split(' ')
                        .Select(visit => visit.Split(':'))
                        .Select(parts => new RoomVisit(parts[0], long.Parse(parts[1], CultureInfo.InvariantCulture))),
                ]
            );
    }
}
