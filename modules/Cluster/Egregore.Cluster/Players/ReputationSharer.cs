using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Server.Core.Immunity;
using Microsoft.Extensions.Logging;

namespace Egregore.Cluster.Players;

/// <summary>
/// Exchanges sanctions and reputation with the other nodes, as a log of records in the database. A node's failure
/// therefore loses nothing that it has shared. One caller at a time.
/// </summary>
internal sealed partial class ReputationSharer(IReputationLog own, RedoLog redo, ILogger<ReputationSharer> log)
{
    /// <summary>After this many records, one record of the whole state replaces the log.</summary>
    private const int RowsMax = 64;

    /// <summary>Serializes appends, so that a reader never sees a number before a lower one is committed.</summary>
    private const long AppendLock = 0x434f_4e44_5543_5400;

    private const string Append =
        "INSERT INTO conduct (bytes) SELECT @bytes FROM pg_advisory_xact_lock(@AppendLock) RETURNING number";

    private int _server = redo.Server;
    private long _read;
    private byte[]? _unsent;

    /// <summary>Reads the other nodes' records, and appends this node's changes.</summary>
    /// <param name="all">If false, appends only if a sanction has changed.</param>
    /// <param name="cancel">Cancels the operation.</param>
    /// <exception cref="Npgsql.NpgsqlException">The database is down. The next call retries the rest.</exception>
    public async Task ShareAsync(bool all, CancellationToken cancel)
    {
        // After a failover, the log may lack records, and use their numbers again.
        if (redo.Server is var server && server != _server)
        {
            _server = server;
            _read = 0;
            _unsent = own.Export();
        }

        await ReadAsync(cancel);
        _unsent ??= own.ExportChanges(all);
        if (_unsent is null)
            return;
        var row = await redo.Data.QueryAsync<long>(Append, new { bytes = _unsent, AppendLock }, cancel);
        _unsent = null;
        if (row[0] % RowsMax != 0)
            return;
        await ReadAsync(cancel);
        const string Replace = $"WITH old AS (DELETE FROM conduct WHERE number <= @read) {Append}";
        await redo.Data.ExecuteAsync(
            Replace,
            new
            {
                read = _read,
                bytes = own.Export(),
                AppendLock,
            },
            cancel
        );
    }

    private async Task ReadAsync(CancellationToken cancel)
    {
        const string Sql = "SELECT number, bytes FROM conduct WHERE number > @read ORDER BY 1";
        foreach (var (number, bytes) in await redo.Data.QueryAsync<(long, byte[])>(Sql, new { read = _read }, cancel))
        {
            if (own.Import(bytes) is { } problem)
                LogUnreadable(log, problem);
            _read = number;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "another node's reputation record cannot be read: {Why}")]
    private static partial void LogUnreadable(ILogger log, string why);
}
