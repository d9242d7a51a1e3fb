using System.Diagnostics;
using Egregore.Cluster.Failovers;
using Egregore.Server.Core.Lifecycle;
using Egregore.World.Journal;

namespace Egregore.Cluster.Storage;

/// <summary>The records of a cluster's rooms and zones, in the rows of their worlds. Thread-safe.</summary>
/// <param name="redo">The database.</param>
/// <param name="options">This node's options.</param>
/// <param name="server">Its rules for rooms.</param>
/// <param name="activeNodes">The addresses of the nodes that are up.</param>
/// <param name="openJournal">Takes a world over.</param>
internal sealed class PgRoomStore(
    RedoLog redo,
    ClusterOptions options,
    Server.AuthorityOptions server,
    Func<string[]> activeNodes,
    Func<string, IJournalStore> openJournal
) : IRoomStore
{
    private const int MoveRetentionDays = 30;
    private const long DayMs = 86_400_000;

    private const string Columns = """
        name, coalesce(maker, '') AS origin, coalesce(creator, '') AS creator, alarm, has_calls AS hasCalls,
        idle_since AS idleSince, is_unplayed AS isUnplayed, problem, problem_since AS problemSince
        """;

    // Postponing its alarm claims a room. Each node takes those that ran on it last, and those of nodes that are gone.
    // A node that warms up is not a member yet, but its room is not abandoned.
    private const string Claim = """
        WITH unused AS (DELETE FROM world WHERE epoch = 0 AND alarm <= @dueMs)
        UPDATE world SET alarm = @retryMs WHERE name IN (
          SELECT name FROM world WHERE epoch > 0 AND alarm <= @dueMs AND node <> ALL(@others) AND name <> ALL(@running)
            AND NOT (name LIKE 'm-%-warm-up' AND taken > now() - interval '1 min')
          ORDER BY alarm LIMIT @countMax FOR UPDATE SKIP LOCKED)
        RETURNING name
        """;

    private static readonly TimeSpan CountEvery = TimeSpan.FromMinutes(1);

    private volatile Dictionary<string, int> _created = [];
    private volatile IReadOnlyList<StoredRoom> _troubled = [];
    private long _count;
    private long _countedAt;

    public long CountPerNode => Volatile.Read(ref _count) / Math.Max(1, activeNodes().Length);

    public IReadOnlyList<StoredRoom> Troubled => _troubled;

    public int CountOf(PeerId creator) => _created.GetValueOrDefault($"{creator}");

    public int CountOfOrigin(string origin)
    {
        const string Sql = "SELECT count(*)::int FROM world WHERE maker = @origin";
        return PgJournalStore.Translated(() => redo.Data.Query<int>(Sql, new { origin }))[0];
    }

    public StoredRoom? Find(string name) => Read("name = @name", new { name }).FirstOrDefault();

    public void Add(StoredRoom room)
    {
        const string Sql = """
            INSERT INTO world (name, epoch, owner, node, maker, alarm, idle_since, is_unplayed)
            VALUES (@Name, 0, gen_random_uuid(), '', @Origin, @DueMs, @IdleSinceMs, @IsUnplayed) ON CONFLICT DO NOTHING
            """;
        var values = new
        {
            room.Name,
            room.Origin,
            room.DueMs,
            room.IdleSinceMs,
            room.IsUnplayed,
        };
        Interlocked.Add(ref _count, Write(Sql, values));
    }

    public IJournalStore OpenJournal(string name) => openJournal(name);

    public void Put(StoredRoom room)
    {
        const string Sql = """
            UPDATE world SET creator = @creator, alarm = @DueMs, has_calls = @HasCalls, idle_since = @IdleSinceMs,
              is_unplayed = @IsUnplayed, problem = @Problem, problem_since = @ProblemSinceMs
            WHERE name = @Name AND node = @NodeUrl
            """;
        var values = new
        {
            room.Name,
            options.NodeUrl,
            creator = room.Creator.IsNone ? null : $"{room.Creator}",
            room.DueMs,
            room.HasCalls,
            room.IdleSinceMs,
            room.IsUnplayed,
            room.Problem,
            room.ProblemSinceMs,
        };
        Write(Sql, values);
    }

    public void Delete(string name, IJournalStore journal)
    {
        const string Sql = """
            WITH old AS (SELECT name FROM world WHERE name = @name AND owner = @Owner FOR UPDATE),
              groups AS (DELETE FROM journal_group USING old WHERE world = name),
              snapshots AS (DELETE FROM snapshot USING old WHERE world = name),
              parts AS (DELETE FROM snapshot_part USING old WHERE world = name)
            DELETE FROM world USING old WHERE world.name = old.name
            """;
        Interlocked.Add(ref _count, -Write(Sql, new { name, ((PgJournalStore)journal).Owner }));
    }

    /// <summary>It also refreshes what the properties report.</summary>
    public IReadOnlyList<string> TakeDue(long dueMs, long retryMs, int countMax, IReadOnlySet<string> running)
    {
        if (_countedAt == 0)
        {
            ApplyOptions();
            ForgetAddresses();
        }

        if (_countedAt == 0 || Stopwatch.GetElapsedTime(_countedAt) > CountEvery)
            Count();
        _troubled = Read($"problem IS NOT NULL ORDER BY name LIMIT {IRoomStore.TroubledMax}", values: null);
        var values = new
        {
            dueMs,
            retryMs,
            countMax,
            others = Array.FindAll(activeNodes(), node => node != options.NodeUrl),
            running = running.ToArray(),
        };
        return PgJournalStore.Translated(() => redo.Data.Query<string>(Claim, values));
    }

    /// <summary>
    /// This node may have a lower <c>RoomKeepDays</c> than its predecessors, or mend a problem. A room without a record
    /// is woken once, and gets one.
    /// </summary>
    private void ApplyOptions() =>
        Execute(
            """
            UPDATE world SET alarm = CASE WHEN problem IS NULL THEN idle_since + @keepMs ELSE 0 END
            WHERE alarm > 0 AND (problem IS NOT NULL OR (NOT has_calls AND alarm > idle_since + @keepMs));
            UPDATE world SET alarm = 0 WHERE alarm IS NULL AND idle_since = 0 AND name NOT LIKE '(%'
            """,
            new { keepMs = server.RoomKeepDays * DayMs }
        );

    /// <summary>
    /// 0.1.0 has stored the addresses of creators. This computes their <see cref="RoomOrigin"/>: the site of an IPv6
    /// address is its first 14 characters.
    /// </summary>
    private void ForgetAddresses() =>
        Execute(
            """
            UPDATE world SET maker = '#' || left(encode(sha256(convert_to(
              CASE WHEN maker LIKE '%::' THEN left(maker, 14) ELSE maker END, 'UTF8')), 'hex'), 4)
            WHERE maker NOT IN ('', @server) AND maker NOT LIKE '#%'
            """,
            new { server = StoredRoom.ServerAddress }
        );

    private void Count()
    {
        const string Shares = """
            SELECT creator, count(*)::int FROM world WHERE creator IS NOT NULL GROUP BY 1 HAVING count(*) >= @share
            """;
        var shares = PgJournalStore.Translated(() =>
            redo.Data.Query<(string, int)>(Shares, new { share = server.RoomsPerPlayerMax })
        );
        _created = shares.ToDictionary();
        Volatile.Write(
            ref _count,
            PgJournalStore.Translated(() => redo.Data.Query<long>("SELECT count(maker) FROM world"))[0]
        );
        Execute("DELETE FROM move WHERE at < now() - @age", new { age = TimeSpan.FromDays(MoveRetentionDays) });
        _countedAt = Stopwatch.GetTimestamp();
    }

    private int Execute(string sql, object values) => PgJournalStore.Translated(() => redo.Data.Execute(sql, values));

    /// <summary>Returns how many rooms it has changed. After a failover, it fits however many that are.</summary>
    private int Write(string sql, object values) =>
        PgJournalStore.Translated(() =>
        {
            using var connection = redo.Data.OpenConnection();
            var statement = Statements.Of($"{sql} RETURNING 1", values);
            return redo.Write(connection, [statement], _ => 1, _ => [Statements.Always, statement]).Count;
        });

    private List<StoredRoom> Read(string condition, object? values) =>
        PgJournalStore
            .Translated(() => redo.Data.Query<Row>($"SELECT {Columns} FROM world WHERE {condition}", values))
            .ConvertAll(row => new StoredRoom(row.Name, row.Origin)
            {
                Creator = PeerId.TryParse(row.Creator, out var creator) ? creator : default,
                DueMs = row.Alarm,
                HasCalls = row.HasCalls,
                IdleSinceMs = row.IdleSince,
                IsUnplayed = row.IsUnplayed,
                Problem = row.Problem,
                ProblemSinceMs = row.ProblemSince,
            });

    private sealed record Row(
        string Name,
        string Origin,
        string Creator,
        long? Alarm,
        bool HasCalls,
        long IdleSince,
        bool IsUnplayed,
        string? Problem,
        long ProblemSince
    );
}
