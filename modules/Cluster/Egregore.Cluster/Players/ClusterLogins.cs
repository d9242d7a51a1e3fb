using System.Security.Cryptography;
using Egregore.Cluster.Storage;
using Egregore.Server.Core.Identity;
using Npgsql;

namespace Egregore.Cluster.Players;

/// <summary>
/// Lets each step of a login go to any node: it stores <see cref="LoginKeys"/> and the used nonces in the database.
/// </summary>
internal sealed class ClusterLogins(LoginKeys keys, NpgsqlDataSource data, TimeProvider time) : IUsedNonces
{
    /// <summary>A new key starts this long after the rotation, so that all nodes have read it by then.</summary>
    public const int KeyDelayMs = 10_000;

    /// <summary>How often a node has to call <see cref="RefreshAsync"/>.</summary>
    public const int RefreshMs = 2_000;

    /// <summary>A rotation deletes all but this many keys.</summary>
    private const int KeysMax = 8;

    /// <summary>A nonce is stored this much longer than it is valid, for nodes whose clocks are behind.</summary>
    private const int ClockSkewMs = 60_000;

    private const int PendingMax = 16_384;

    private readonly Lock _lock = new();
    private List<PendingNonce> _pending = [];
    private bool _isWriting;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <remarks>
    /// Nonces are written in groups, on one connection. So a flood of logins delays each login by only one round trip,
    /// and leaves the connection pool free for the journals.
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
        await data.ExecuteAsync(
            "INSERT INTO login_key VALUES (@startsMs, @secret) ON CONFLICT DO NOTHING",
            new { startsMs, secret = NewSecret() }
        );
        await data.ExecuteAsync(
            $"DELETE FROM login_key WHERE starts NOT IN (SELECT starts FROM login_key ORDER BY 1 DESC LIMIT {KeysMax})"
        );
        return startsMs;
    }

    /// <summary>Reads the keys, after creating the first if there is none, and deletes expired nonces.</summary>
    public async Task RefreshAsync()
    {
        await data.ExecuteAsync(
            "INSERT INTO login_key SELECT 0, @secret WHERE NOT EXISTS (SELECT FROM login_key) ON CONFLICT DO NOTHING",
            new { secret = NewSecret() }
        );
        await data.ExecuteAsync("DELETE FROM login_nonce WHERE expires < @oldMs", new { oldMs = NowMs - ClockSkewMs });
        var stored = await data.QueryAsync<(long StartsMs, byte[] Secret)>(
            "SELECT starts, secret FROM login_key ORDER BY 1 DESC"
        );
        if (stored.Count > 0)
            keys.Replace([.. stored.Select(key => new LoginKey(key.StartsMs, key.Secret))]);
    }

    private async Task WriteNoncesAsync()
    {
        while (DequeueBatch() is { Count: > 0 } group)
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

    private List<PendingNonce> DequeueBatch()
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
        // Insert in sorted order, so that the groups of two nodes cannot deadlock.
        const string Sql = """
            INSERT INTO login_nonce SELECT * FROM unnest(@nonces, @expiries) ORDER BY 1
            ON CONFLICT DO NOTHING RETURNING upper(encode(nonce, 'hex'))
            """;
        var (nonces, expiries) = (
            group.Select(one => one.Nonce).ToArray(),
            group.Select(one => one.ExpiresMs).ToArray()
        );
        try
        {
            return [.. await data.QueryAsync<string>(Sql, new { nonces, expiries })];
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static byte[] NewSecret() => RandomNumberGenerator.GetBytes(LoginKeys.KeyBytes);

    private sealed record PendingNonce(byte[] Nonce, long ExpiresMs, TaskCompletionSource<IdentityResult> Result);
}
