using System.ComponentModel;

namespace Egregore.Wire;

/// <summary>
/// Rate limit: <c>perSecond</c> tokens flow in, at most <c>burst</c> are kept; it starts full. A value: keep it in a
/// field, and copy it nowhere. Not thread-safe.
/// </summary>
/// <param name="perSecond">Tokens a second.</param>
/// <param name="burst">Most tokens that are kept.</param>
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
        if (nowMs > _lastMs)
        {
            _milliTokens = Math.Min(burst * 1000L, _milliTokens + (Math.Min(nowMs - _lastMs, 3_600_000) * perSecond));
            _lastMs = nowMs;
        }

        if (_milliTokens < Math.Min(cost, burst) * 1000L)
            return false;
        _milliTokens -= cost * 1000L;
        return true;
    }

    /// <summary>Takes tokens that need not be there: who owes some waits until they have flowed in again.</summary>
    public void Charge(int cost) => _milliTokens = Math.Max(-burst * 1000L, _milliTokens - (cost * 1000L));
}
