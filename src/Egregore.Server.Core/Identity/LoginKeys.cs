namespace Egregore.Server.Core.Identity;

/// <summary>A secret of <see cref="LoginKeys.KeyBytes"/> bytes, and the Unix time from which it is used.</summary>
public readonly record struct LoginKey(long StartsMs, ReadOnlyMemory<byte> Secret);

/// <summary>
/// The secrets that protect everything that a client carries from one request to the next: challenges, tickets, and the
/// state of sign-ins. A single server generates one when it starts. The nodes of a cluster read theirs from the
/// database. Thread-safe.
/// </summary>
public sealed class LoginKeys
{
    /// <summary>The length of a secret.</summary>
    public const int KeyBytes = 32;

    private readonly TimeProvider _time;
    private volatile LoginKey[] _keys;

    internal LoginKeys(TimeProvider time, RandomSource random) =>
        (_time, _keys) = (time, [new(0, random.NextBytes(KeyBytes))]);

    /// <summary>The secret for new values.</summary>
    public ReadOnlyMemory<byte> Current => Accepted(lifetimeMs: 0).Last();

    /// <summary>Replaces all keys.</summary>
    /// <param name="newestFirst">At least one key.</param>
    public void Replace(LoginKey[] newestFirst) => _keys = newestFirst;

    /// <summary>
    /// The secrets that may have protected a value that has not expired, newest first. They include keys that have yet
    /// to start, since another node's clock may be ahead.
    /// </summary>
    /// <param name="lifetimeMs">How long such a value lasts.</param>
    public IEnumerable<ReadOnlyMemory<byte>> Accepted(long lifetimeMs)
    {
        var oldestMs = _time.NowMs() - lifetimeMs;
        foreach (var key in _keys)
        {
            yield return key.Secret;
            if (key.StartsMs <= oldestMs)
                yield break;
        }
    }
}
