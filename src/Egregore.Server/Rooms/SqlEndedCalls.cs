using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>
/// Keeps the receipts of deleted rooms for 30 days, in <c>calls.db</c> or a cluster's database. The first call with an
/// idempotency key creates the table. It belongs to the game, so a restore rewinds it.
/// </summary>
internal sealed class SqlEndedCalls(Func<SqlDatabase> open) : EndedCalls, IDisposable
{
    public const string FileName = "calls.db";

    public static readonly SqlFormat Format = new("calls", "call_schema", new(First: 1, new SqlStep(CreateTable)));

    private const long KeepMs = 30 * 86_400_000L;

    // The digest is signed, and the value is in Base64.
    private const string CreateTable = """
        CREATE TABLE ended_call (
          room text NOT NULL, key text NOT NULL, digest bigint NOT NULL, value text NOT NULL, ended_ms bigint NOT NULL,
          PRIMARY KEY (room, key));
        CREATE INDEX ended_call_time ON ended_call (ended_ms);
        """;

    private readonly Lazy<SqlDatabase> _database = new(open);
    private volatile bool _hasTable;

    /// <summary>In a copy of a data folder, forgets the ends of the rooms that the copy still has.</summary>
    /// <param name="data">The copy.</param>
    /// <param name="sinceMs">The time whose state it has.</param>
    /// <exception cref="JournalStoreException">The file cannot be changed.</exception>
    public static void Rewind(string data, long sinceMs)
    {
        var path = Path.Combine(data, FileName);
        if (!File.Exists(path))
            return;
        using var file = new Sqlite.Database(path, readOnly: false);
        file.Execute(Format.CreateVersion);
        if (file.Scalar($"SELECT coalesce(({Format.SelectVersion}), 0)") == 0)
            return;
        var ended = file.Query("SELECT DISTINCT room FROM ended_call WHERE ended_ms >= ?1", sinceMs)
            .Select(row => row.GetString(0))
            .ToList();
        file.Transaction(() =>
        {
            foreach (var room in ended.Where(room => Directory.Exists(Path.Combine(data, "rooms", room))))
                file.Execute("DELETE FROM ended_call WHERE room = ?1 AND ended_ms >= ?2", room, sinceMs);
        });
    }

    public override void Keep(string room, IReadOnlyList<CallReceipt> receipts)
    {
        var rows = JsonSerializer.Serialize(
            receipts.Select(one => new object[] { one.Key, (long)one.Digest, Convert.ToBase64String(one.Value.Span) })
        );
        UseAsync(database => database.WriteAsync(sql => Insert(sql, database.IsPostgres))).GetAwaiter().GetResult();

        // SQLite needs the WHERE to tell the upsert from a join.
        int Insert(Sql sql, bool isPostgres)
        {
            sql.Run($"DELETE FROM ended_call WHERE ended_ms < {sql.NowMs - KeepMs}");
            var statement = $$"""
                INSERT INTO ended_call SELECT {1}, value ->> 0, CAST(value ->> 1 AS bigint), value ->> 2, {2}
                FROM {{(isPostgres ? "json_array_elements(CAST({0} AS json))" : "json_each({0})")}}
                WHERE true ON CONFLICT DO NOTHING
                """;
            return sql.Run(FormattableStringFactory.Create(string.Intern(statement), rows, room, sql.NowMs));
        }
    }

    public void Dispose()
    {
        if (_database.IsValueCreated)
            _database.Value.Dispose();
    }

    protected override Task<CallReceipt?> FindAsync(string room, string key) =>
        UseAsync(database =>
            database.ReadAsync(sql =>
                sql.Stream<(long Digest, string Value)>(
                        $"SELECT digest, value FROM ended_call WHERE room = {room} AND key = {key}"
                    )
                    .Select(row => new CallReceipt
                    {
                        Key = key,
                        Digest = (ulong)row.Digest,
                        Value = Convert.FromBase64String(row.Value),
                    })
                    .FirstOrDefault()
            )
        );

    private async Task<T> UseAsync<T>(Func<SqlDatabase, Task<T>> work)
    {
        try
        {
            if (!_hasTable)
                await _database.Value.WriteAsync(Format.Upgrade);
            _hasTable = true;
            return await work(_database.Value);
        }
        catch (Exception e) when (e is DbException or TimeoutException or IOException)
        {
            // A failover may have lost the table.
            _hasTable = false;
            throw new JournalStoreException($"the keys of calls in ended rooms are unavailable: {e.Message}", e);
        }
    }
}
