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
    ClusterOptions options,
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

    /// <summary>A flood of logins must leave the pool's other connections to the journals.</summary>
    private const int ConnectionsMax = 2;

#pragma warning disable CA2213 // It has no handle, and logins may still wait for it while the node stops.
    private readonly SemaphoreSlim _connections = new(ConnectionsMax);
#pragma warning restore CA2213

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public async Task<IdentityResult> UseAsync(byte[] nonce, long expiresMs)
    {
        if (!await _connections.WaitAsync(TimeSpan.FromSeconds(options.DatabaseTimeoutSeconds)))
            return IdentityResult.Unavailable;
        try
        {
            const string Sql = "INSERT INTO login_nonce VALUES ($1, $2) ON CONFLICT DO NOTHING";
            return await ExecuteAsync(Sql, nonce, expiresMs) == 1 ? IdentityResult.Ok : IdentityResult.Replayed;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return IdentityResult.Unavailable;
        }
        finally
        {
            _connections.Release();
        }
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

    private static byte[] NewSecret() => RandomNumberGenerator.GetBytes(LoginKeys.KeyBytes);

    private async Task<int> ExecuteAsync(string sql, params object[] values)
    {
        await using var command = data.CreateCommand(sql, values);
        return await command.ExecuteNonQueryAsync();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "players cannot log in, because the database fails: {Why}")]
    private static partial void LogOutage(ILogger log, string why);
}
