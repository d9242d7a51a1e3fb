using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>
/// A rate limiter that gains <c>perSecond</c> tokens per second, holds at most <c>burst</c>, and starts full. It is a
/// mutable struct: store it in a field, and do not copy it. Not thread-safe.
/// </summary>
/// <param name="perSecond">The refill rate, in tokens per second.</param>
/// <param name="burst">The bucket's capacity.</param>
/// <param name="nowMs">The host's clock, milliseconds.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public struct TokenBucket(int perSecond, int burst, long nowMs)
{
    private long _milliTokens = burst * 1000L;
    private long _lastMs = nowMs;

    /// <summary>
    /// Takes tokens, or takes none and returns false. Cost may exceed the burst only when the bucket is full; then it
    /// runs into debt.
    /// </summary>
    public bool TryTake(int cost, long nowMs)
    {
        Refill(nowMs);
        if (_milliTokens < Math.Min(cost, burst) * 1000L)
            return false;
        _milliTokens -= cost * 1000L;
        return true;
    }

    /// <summary>Adds the tokens that are due, and returns how many there are; less than 0 in debt.</summary>
    public long Refill(long nowMs)
    {
        if (nowMs > _lastMs)
        {
            _milliTokens = Math.Min(burst * 1000L, _milliTokens + (Math.Min(nowMs - _lastMs, 3_600_000) * perSecond));
            _lastMs = nowMs;
        }

        return _milliTokens / 1000;
    }

    /// <summary>Takes tokens even if too few are available. Later requests fail until the debt is repaid.</summary>
    public void Charge(int cost) => _milliTokens = Math.Max(-burst * 1000L, _milliTokens - (cost * 1000L));
}
