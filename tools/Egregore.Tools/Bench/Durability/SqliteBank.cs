using SQLitePCL;

namespace Egregore.Tools.Bench.Durability;

/// <summary>
/// The same accounts in plain SQLite, as stored by a program that needs only durability: one row per account,
/// statements prepared once, one thread, and WAL with synchronous=FULL as in our journal.
/// </summary>
internal sealed class SqliteBank : IDisposable
{
    private const string Upsert =
        "INSERT INTO account(id, balance) VALUES(?1, ?2) "
        + "ON CONFLICT(id) DO UPDATE SET balance = balance + excluded.balance";

    private readonly sqlite3 _db;
    private readonly sqlite3_stmt _begin;
    private readonly sqlite3_stmt _deposit;
    private readonly sqlite3_stmt _commit;

    public SqliteBank(string path)
    {
        Batteries_V2.Init();
        Check(
            raw.sqlite3_open_v2(
                path,
                out _db,
                raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_CREATE | raw.SQLITE_OPEN_NOMUTEX,
                null
            )
        );
        foreach (
            var sql in new[]
            {
                // No other process opens the file, so SQLite needs no locks and no shared memory, which is faster.
                "PRAGMA locking_mode = EXCLUSIVE",
                "PRAGMA journal_mode = WAL",
                "PRAGMA synchronous = FULL",
                "PRAGMA wal_autocheckpoint = 2000",
                "CREATE TABLE account(id INTEGER PRIMARY KEY, balance INTEGER NOT NULL)",
            }
        )
        {
            Check(raw.sqlite3_exec(_db, sql));
        }
        _begin = Prepare("BEGIN IMMEDIATE");
        _deposit = Prepare(Upsert);
        _commit = Prepare("COMMIT");
    }

    public static string Version => raw.sqlite3_libversion().utf8_to_string();

    public void Begin() => Run(_begin);

    public void Deposit(ulong account, long amount)
    {
        Check(raw.sqlite3_bind_int64(_deposit, 1, (long)account));
        Check(raw.sqlite3_bind_int64(_deposit, 2, amount));
        Run(_deposit);
    }

    /// <summary>Returns when the transaction is on disk.</summary>
    public void Commit() => Run(_commit);

    public void Dispose()
    {
        _begin.Dispose();
        _deposit.Dispose();
        _commit.Dispose();
        _db.Dispose();
    }

    private sqlite3_stmt Prepare(string sql)
    {
        Check(raw.sqlite3_prepare_v2(_db, sql, out var statement));
        return statement;
    }

    private void Run(sqlite3_stmt statement)
    {
        var code = raw.sqlite3_step(statement);
        raw.sqlite3_reset(statement);
        Check(code == raw.SQLITE_DONE ? raw.SQLITE_OK : code);
    }

    private void Check(int code)
    {
        if (code != raw.SQLITE_OK)
            throw new InvalidOperationException($"SQLite: {raw.sqlite3_errmsg(_db).utf8_to_string()} ({code})");
    }
}
