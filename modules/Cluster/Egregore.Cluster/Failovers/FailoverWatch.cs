using System.Diagnostics;
using Dapper;
using Egregore.Cluster.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Egregore.Cluster.Failovers;

/// <summary>
/// Keeps a node from using a database server that is read-only, or that may be behind what the nodes have acknowledged.
/// </summary>
/// <remarks>
/// A failover breaks all connections, so each new one is checked before it enters the pool. If it leads to another
/// server, the node waits as in an outage, until the nodes have agreed on that server in a <see cref="Refill"/>.
/// </remarks>
internal sealed partial class FailoverWatch : IDisposable
{
    /// <summary>How long the nodes wait for one that was running. Calls wait for longer.</summary>
    private const int AbsenceMsMax = 8_000;

    private const int PollMs = 50;
    private const int BeatMs = 1_000;

    private const string ServerSql =
        "SELECT pg_postmaster_start_time(), current_setting('transaction_read_only')::bool";

    // It is kept like any write, so that even an idle node notices a gap.
    private const string BeatSql = """
        WITH pruned AS (DELETE FROM redo_receipt WHERE writer = @Writer AND number < @FirstNeeded)
        INSERT INTO redo_node VALUES (@url, @Writer) ON CONFLICT (url) DO UPDATE SET writer = @Writer, seen = now()
        RETURNING 1
        """;

    private const string ForgetSql = """
        DELETE FROM redo_node WHERE seen < now() - interval '1 day';
        DELETE FROM redo_receipt WHERE at < now() - interval '1 day' AND writer NOT IN (SELECT writer FROM redo_node)
        """;

    private readonly NpgsqlDataSource _unchecked;
    private readonly string _url;
    private readonly Action<string> _giveUp;
    private readonly ManualResetEventSlim _isStopping = new();
    private readonly Thread _thread;
    private ILogger _log = NullLogger.Instance;
    private long _serverTicks;
    private string? _outcome;
    private volatile bool _hasMoved;

    /// <summary>Joins the cluster's writers. It waits for a refill that is under way.</summary>
    /// <param name="data">Connections that nothing checks. It owns them.</param>
    /// <param name="options">The node's options.</param>
    /// <param name="giveUp">Ends the process, whose memory is ahead of the database for good.</param>
    /// <exception cref="NpgsqlException">The database has failed.</exception>
    public FailoverWatch(NpgsqlDataSource data, ClusterOptions options, Action<string> giveUp)
    {
        _unchecked = data;
        _url = options.NodeUrl;
        _giveUp = giveUp;
        _thread = new Thread(Run) { Name = "failover watch", IsBackground = true };
        var builder = new NpgsqlDataSourceBuilder(ClusterDatabase.Settings(options.Database).ConnectionString);
        builder.UsePhysicalConnectionInitializer(
            connection => Admit(connection.QuerySingle<(DateTime, bool)>(ServerSql)),
            async connection => Admit(await connection.QuerySingleAsync<(DateTime, bool)>(ServerSql))
        );
        Redo = new RedoLog(builder.Build());
        Agree(isNew: true);
        Redo.Data.Execute(ForgetSql, new { });
        Beat();
    }

    /// <summary>All writes that have to survive a failover go through it. Its connections are checked.</summary>
    public RedoLog Redo { get; }

    public FailoverWatch Start(ILogger log)
    {
        _log = log;
        Report();
        _thread.Start();
        return this;
    }

    /// <summary>Call it after the node's last write, since the other nodes no longer wait for it.</summary>
    public void Dispose()
    {
        _isStopping.Set();
        if (_thread.IsAlive)
            _thread.Join();
        try
        {
            const string Leave = """
                DELETE FROM redo_node WHERE writer = @Writer AND (SELECT started FROM redo_server) = @server
                  AND pg_postmaster_start_time() = @server
                """;
            _unchecked.Execute(Leave, new { Redo.Writer, server = new DateTime(_serverTicks, DateTimeKind.Utc) });
        }
        // The next refill waits for this node in vain.
        catch (NpgsqlException) { }

        Redo.Data.Dispose();
        _unchecked.Dispose();
        _isStopping.Dispose();
    }

    private static DateTime RequireWritable((DateTime Started, bool IsReadOnly) server) =>
        server.IsReadOnly ? throw RedoLog.Unavailable("it is read-only") : server.Started;

    private void Admit((DateTime, bool) server)
    {
        if (RequireWritable(server).Ticks == Volatile.Read(ref _serverTicks))
            return;
        _hasMoved = true;
        throw RedoLog.Unavailable("it has restarted or failed over, and the nodes are checking it");
    }

    private void Run()
    {
        for (var beat = Stopwatch.StartNew(); !_isStopping.Wait(PollMs); )
        {
            try
            {
                if (_hasMoved)
                {
                    Agree(isNew: false);
                    Report();
                }
                else if (beat.ElapsedMilliseconds >= BeatMs)
                {
                    beat.Restart();
                    Beat();
                }
            }
            catch (NpgsqlException e)
            {
                // A demoted writer may keep its sessions, while new ones reach its successor.
                if (e.SqlState == PostgresErrorCodes.ReadOnlySqlTransaction)
                    Redo.Data.Clear();
                _unchecked.Clear();
                if (!e.IsTransient)
                    LogFailed(_log, e.Message);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private void Beat()
    {
        using var connection = Redo.Data.OpenConnection();
        var values = new
        {
            Redo.Writer,
            Redo.FirstNeeded,
            url = _url,
        };
        Redo.Write(connection, [Statements.Of(BeatSql, values)], _ => 1, _ => [Statements.Always]);
    }

    private void Agree(bool isNew)
    {
        using var connection = _unchecked.OpenConnection();
        var server = RequireWritable(connection.QuerySingle<(DateTime, bool)>(ServerSql));
        if (server.Ticks != _serverTicks)
        {
            Redo.Suspend();
            Redo.Data.Clear();
            var waited = Stopwatch.StartNew();
            for (var uploads = !isNew; !TryAgree(connection, server, isNew, uploads, waited); uploads = false)
                Thread.Sleep(PollMs);
        }

        Redo.Resume();
        Volatile.Write(ref _serverTicks, server.Ticks);
        _hasMoved = false;
    }

    private bool TryAgree(NpgsqlConnection connection, DateTime server, bool isNew, bool uploads, Stopwatch waited)
    {
        using var transaction = connection.BeginTransaction();
        // A frozen node must not keep the lock.
        connection.Execute("SET LOCAL idle_in_transaction_session_timeout = 10000");
        var isAgreed = connection.ExecuteScalar<DateTime>("SELECT started FROM redo_server FOR UPDATE") == server;
        var refill = new Refill(connection, server);
        if (!isAgreed && uploads)
        {
            refill.Upload(Redo, _url);
        }
        else if (!isAgreed && (!refill.IsWaiting || waited.ElapsedMilliseconds > AbsenceMsMax))
        {
            refill.Finish();
            _outcome = connection.ExecuteScalar<string>("SELECT outcome FROM redo_server");
        }

        var isLeftOut = isAgreed && !isNew && !refill.Includes(Redo);
        if (isLeftOut && uploads)
            refill.GiveUp(Redo, _url);
        if (isAgreed && !isNew)
            _outcome = connection.ExecuteScalar<string>("SELECT outcome FROM redo_server");
        transaction.Commit();
        if (!isLeftOut)
            return isAgreed;
        Report();
        _giveUp("the database has restarted or failed over, and this node could not bring it up to date in time");
        throw new ObjectDisposedException(nameof(FailoverWatch));
    }

    private void Report()
    {
        if (_outcome is { } outcome)
            LogOutcome(_log, outcome);
        _outcome = null;
    }

    [LoggerMessage(LogLevel.Warning, "the database has failed over: {Outcome}")]
    private static partial void LogOutcome(ILogger log, string outcome);

    [LoggerMessage(LogLevel.Error, "the cluster's database: {Why}")]
    private static partial void LogFailed(ILogger log, string why);
}
