using Egregore.Wire;

namespace Egregore.World.Feeds;

/// <summary>
/// Bounds the work that one player causes by changing subscriptions and by resuming. The cost is known only afterwards,
/// so work is admitted unless the budget is in debt. Work that every player needs is periodically free of charge:
/// loading a table, moving an area by a step, and catching up.
/// </summary>
/// <remarks>The host keeps it from one session of a player to the next. Times are world times.</remarks>
internal sealed class SubscriptionBudget(int bytesPerSecond, long freeLoadMs, long freeStepMs)
{
    /// <summary>The cost of reading a row or a cell, which may send nothing.</summary>
    public const int BytesPerRead = 16;

    private const int BurstSeconds = 16;

    private readonly Dictionary<(TableFeed? Feed, bool IsStep), long> _freeFromMs = [];
    private TokenBucket _bytes = new(bytesPerSecond, BurstSeconds * bytesPerSecond, 0);
    private bool _isFree;

    /// <summary>Whether a piece of work may be done now. If so, call <see cref="Charge"/> after the work.</summary>
    /// <param name="feed">The table; null for a catch-up, which covers all tables.</param>
    /// <param name="isStep">Whether an area moves by a few cells only.</param>
    /// <param name="nowMs">The time.</param>
    public bool TryAdmit(TableFeed? feed, bool isStep, long nowMs)
    {
        _isFree = nowMs >= _freeFromMs.GetValueOrDefault((feed, isStep), long.MinValue);
        if (_isFree)
        {
            _freeFromMs[(feed, isStep)] = nowMs + (isStep ? freeStepMs : freeLoadMs);
        }
        return _isFree || _bytes.TryTake(0, nowMs);
    }

    /// <summary>Pays for work, unless it was admitted as free. The debt is at most one burst.</summary>
    public void Charge(long bytes)
    {
        if (!_isFree)
        {
            _bytes.Charge((int)Math.Min(bytes, int.MaxValue));
        }
        _isFree = false;
    }
}
