using System.Security.Cryptography;
using Egregore.Authority.Identity;
using Egregore.Cluster.Storage;
using Egregore.Server;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Egregore.Cluster.Players;

/// <summary>
/// Lets each step of a login go to any node: it keeps <see cref="LoginKeys"/> and the used nonces in the database.
/// </summary>
internal sealed partial class ClusterLogins(
    LoginKeys keys,
    NpgsqlDataSource data,
    TimeProvider time,
    ILogger<ClusterLogins> log
) : BackgroundService, IUsedNonces
{
    /// <summary>A new key starts this long after the rotation, so that all nodes have read it by then.</summary>
    internal const int KeyDelayMs = 10_000;

    private const int RefreshMs = 2_000;

    /// <summary>A rotation deletes all but this many keys.</summary>
    private const int KeysMax = 8;

    /// <summary>A nonce is stored this much longer than it lasts, for nodes whose clocks are behind.</summary>
    private const int ClockSkewMs = 60_000;

    private const int PendingMax = 16_384;

    private readonly Lock _lock = new();
    private List<PendingNonce> _pending = [];
    private bool _isWriting;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <remarks>
    /// Nonces are written in groups, on one connection. So a flood of logins delays another one by a round trip, and
    /// leaves the pool to the journals.
    /// </remarks>
    public Task<IdentityResult> UseAsync(byte[] nonce, long expiresMs)
    {
        var pending = new PendingNonce(nonce, expiresMs, new(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_lock)
        {
            if (_pending.Count == PendingMax)
                return Task.FromResult(IdentityResult.Unavailable);
            _pending.Add(pending);
            if (!_isWriting)
                _ = Task.Run(WriteNoncesAsync);
            _isWriting = true;
        }

        return pending.Result.Task;
    }

    /// <summary>Adds a key that replaces the current one on all nodes.</summary>
    /// <returns>The Unix time at which it starts, in milliseconds.</returns>
    /// <exception cref="NpgsqlException">The database does not answer.</exception>
    public async Task<long> RotateAsync()
    {
        var startsMs = NowMs + KeyDelayMs;
        await ExecuteAsync("INSERT INTO login_key VALUES ($1, $2) ON CONFLICT DO NOTHING", startsMs, NewSecret());
        await ExecuteAsync(
            $"DELETE FROM login_key WHERE starts NOT IN (SELECT starts FROM login_key ORDER BY 1 DESC LIMIT {KeysMax})"
        );
        return startsMs;
    }

    /// <summary>Reads the keys before the node listens.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RefreshAsync();
        }
        catch (NpgsqlException e)
        {
            throw new EgregoreEnvironmentException($"the cluster's database: {e.Message}", e);
        }

        await base.StartAsync(cancellationToken);
    }

    /// <summary>Reads the keys, after creating the first if there is none, and deletes expired nonces.</summary>
    internal async Task RefreshAsync()
    {
        await ExecuteAsync(
            "INSERT INTO login_key SELECT 0, $1 WHERE NOT EXISTS (SELECT FROM login_key) ON CONFLICT DO NOTHING",
            NewSecret()
        );
        await ExecuteAsync("DELETE FROM login_nonce WHERE expires < $1", NowMs - ClockSkewMs);
        List<LoginKey> stored = [];
        await using var command = data.CreateCommand("SELECT starts, secret FROM login_key ORDER BY 1 DESC");
        await using var reader = await command.ExecuteReaderAsync();
        while (await reader.ReadAsync())
            stored.Add(new(reader.GetInt64(0), reader.GetFieldValue<byte[]>(1)));
        if (stored.Count > 0)
            keys.Replace([.. stored]);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(RefreshMs), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await RefreshAsync();
            }
            catch (NpgsqlException e)
            {
                LogOutage(log, e.Message);
            }
        }
    }

    private async Task WriteNoncesAsync()
    {
        while (TakeGroup() is { Count: > 0 } group)
        {
            var inserted = await InsertAsync(group);
            foreach (var (nonce, _, result) in group)
            {
                result.SetResult(
                    inserted is null ? IdentityResult.Unavailable
                    : inserted.Remove(Convert.ToHexString(nonce)) ? IdentityResult.Ok
                    : IdentityResult.Replayed
                );
            }
        }
    }

    private List<PendingNonce> TakeGroup()
    {
        lock (_lock)
        {
            var group = _pending;
            (_pending, _isWriting) = ([], group.Count > 0);
            return group;
        }
    }

    /// <returns>The nonces that were new, in hexadecimal; null if the database has failed.</returns>
    private async Task<HashSet<string>?> InsertAsync(List<PendingNonce> group)
    {
        // In order, so that the groups of two nodes cannot deadlock.
        const string Sql =
            "INSERT INTO login_nonce SELECT * FROM unnest($1, $2) ORDER BY 1 ON CONFLICT DO NOTHING RETURNING nonce";
        try
        {
            await using var command = data.CreateCommand(
                Sql,
                group.Select(one => one.Nonce).ToArray(),
                group.Select(one => one.ExpiresMs).ToArray()
            );
            await using var reader = await command.ExecuteReaderAsync();
            HashSet<string> inserted = [];
            while (await reader.ReadAsync())
                inserted.Add(Convert.ToHexString(reader.GetFieldValue<byte[]>(0)));
            return inserted;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static byte[] NewSecret() => RandomNumberGenerator.GetBytes(LoginKeys.KeyBytes);

    private async Task<int> ExecuteAsync(string sql, params object[] values)
    {
        await using var command = data.CreateCommand(sql, values);
        return await command.ExecuteNonQueryAsync();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "players cannot log in, because the database fails: {Why}")]
    private static partial void LogOutage(ILogger log, string why);

    private sealed record PendingNonce(byte[] Nonce, long ExpiresMs, TaskCompletionSource<IdentityResult> Result);
}
