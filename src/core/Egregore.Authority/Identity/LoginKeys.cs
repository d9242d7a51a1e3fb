namespace Egregore.Authority.Identity;

/// <summary>A secret of <see cref="LoginKeys.KeyBytes"/> bytes, and the Unix time from which it is used.</summary>
internal readonly record struct LoginKey(long StartsMs, byte[] Secret);

/// <summary>
/// The secrets that protect everything that a client carries from one request to the next: challenges, tickets, and the
/// state of sign-ins. A single server draws one when it starts. The nodes of a cluster read theirs from the database.
/// Thread-safe.
/// </summary>
internal sealed class LoginKeys(TimeProvider time, RandomSource random)
{
    public const int KeyBytes = 32;

    private volatile LoginKey[] _keys = [new(0, random.NextBytes(KeyBytes))];

    /// <summary>The secret for new values.</summary>
    public byte[] Current => Accepted(lifetimeMs: 0).Last();

    /// <param name="newestFirst">At least one key.</param>
    public void Replace(LoginKey[] newestFirst) => _keys = newestFirst;

    /// <summary>
    /// The secrets that may have protected a value that has not expired, newest first. They include keys that have yet
    /// to start, since another node's clock may be ahead.
    /// </summary>
    /// <param name="lifetimeMs">How long such a value lasts.</param>
    public IEnumerable<byte[]> Accepted(long lifetimeMs)
    {
        var oldestMs = time.NowMs() - lifetimeMs;
        foreach (var key in _keys)
        {
            yield return key.Secret;
            if (key.StartsMs <= oldestMs)
                yield break;
        }
    }
}
