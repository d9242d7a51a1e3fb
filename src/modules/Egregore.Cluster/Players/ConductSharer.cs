using Egregore.Authority.Sessions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Egregore.Cluster.Players;

/// <summary>
/// Tells the other nodes who broke the rules, within a second, and whose word weighs how much, every half a minute. It
/// goes through the database, so that a node's end takes nothing away.
/// </summary>
internal sealed partial class ConductSharer(
    Conduct conduct,
    NpgsqlDataSource data,
    TimeProvider time,
    ILogger<ConductSharer> log
) : BackgroundService
{
    private const int TrustEverySeconds = 30;

    /// <summary>Every so many rows, one takes the place of all: it is as large as what a node remembers.</summary>
    private const int RowsMax = 64;

    // One row after the other.
    private const long RowLock = 0x434f_4e44_5543_5400;

    private long _read;
    private byte[]? _news;

    /// <summary>Learns what others know, and tells what they do not.</summary>
    /// <param name="all">Trust, too.</param>
    /// <param name="cancel">Gives up.</param>
    /// <exception cref="NpgsqlException">The database does not answer; the next call goes on where this one
    /// ended.</exception>
    internal async Task ShareAsync(bool all, CancellationToken cancel)
    {
        await LearnAsync(cancel);
        _news ??= conduct.TakeNews(all);
        if (_news is null)
            return;
        var row = await AddAsync("INSERT INTO conduct (bytes) SELECT $1", _news);
        _news = null;
        if (row % RowsMax != 0)
            return;
        await LearnAsync(cancel);
        await AddAsync(
            $"WITH old AS (DELETE FROM conduct WHERE number <= {_read}) INSERT INTO conduct (bytes) SELECT $1",
            conduct.Export()
        );

        async Task<long> AddAsync(string sql, byte[] bytes)
        {
            await using var command = data.CreateCommand(
                $"{sql} FROM pg_advisory_xact_lock({RowLock}) RETURNING number"
            );
            command.Parameters.Add(new NpgsqlParameter { Value = bytes });
            return (long)(await command.ExecuteScalarAsync(cancel))!;
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        for (var second = 0; !stoppingToken.IsCancellationRequested; second++)
        {
            await TryShareAsync(all: second % TrustEverySeconds == 0, stoppingToken);
            try
            {
                await timer.WaitForNextTickAsync(stoppingToken);
            }
            catch (OperationCanceledException)
            {
                break;
            }
        }

        await TryShareAsync(all: true, CancellationToken.None);
    }

    private async Task TryShareAsync(bool all, CancellationToken cancel)
    {
        try
        {
            await ShareAsync(all, cancel);
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
        catch (NpgsqlException e)
        {
            LogMissed(log, e.Message);
        }
    }

    private async Task LearnAsync(CancellationToken cancel)
    {
        await using var command = data.CreateCommand("SELECT number, bytes FROM conduct WHERE number > $1 ORDER BY 1");
        command.Parameters.Add(new NpgsqlParameter { Value = _read });
        await using var reader = await command.ExecuteReaderAsync(cancel);
        while (await reader.ReadAsync(cancel))
        {
            if (conduct.Import(reader.GetFieldValue<byte[]>(1)) is { } problem)
                LogUnknown(log, problem);
            _read = reader.GetInt64(0);
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "players' conduct is not shared: {Why}")]
    private static partial void LogMissed(ILogger log, string why);

    [LoggerMessage(Level = LogLevel.Warning, Message = "what another node knows of players is not understood: {Why}")]
    private static partial void LogUnknown(ILogger log, string why);
}
