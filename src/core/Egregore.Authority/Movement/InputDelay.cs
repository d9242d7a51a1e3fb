namespace Egregore.Authority.Movement;

/// <summary>
/// The measured delay of one player's inputs: the least in the last second. It extends their deadline, but the server
/// also holds them for that long. A client that fakes lag therefore acts on the world no sooner than an honest one.
/// </summary>
internal struct InputDelay(int maxMs)
{
    private const int BucketMs = 500;

    // While the delay falls, the player's ticks run faster than time by this fraction.
    private const double FallRate = 0.01;

    private double _ms = maxMs;
    private int _least = int.MaxValue;
    private int _leastBefore = int.MaxValue;
    private long _bucketMs;
    private long _updatedMs;
    private (int Least, int Before, long StartMs) _period = (maxMs, maxMs, 0);

    /// <summary>In milliseconds. It is the limit until the first input arrives.</summary>
    public readonly int Ms => (int)_ms;

    /// <summary>
    /// The least delay of the last 6 to 12 s, which is closer to the network's own than <see cref="Ms"/>. A player at
    /// rest sends inputs only with its calls, up to a tick late, and on time with its ping, every five seconds.
    /// </summary>
    public readonly int NetworkMs => Math.Min(_period.Least, _period.Before);

    /// <summary>Whether recent inputs were faster than <see cref="Ms"/>.</summary>
    public readonly bool IsFalling => Recent < Ms;

    private readonly int Recent => Math.Min(_least, _leastBefore);

    /// <summary>Records the time from a tick to the arrival of its input.</summary>
    public void Add(long delayMs, long nowMs)
    {
        var isFirst = _bucketMs == 0;
        if (nowMs - _bucketMs >= BucketMs)
            (_leastBefore, _least, _bucketMs) = (_least, int.MaxValue, nowMs);
        _least = Math.Min(_least, (int)Math.Clamp(delayMs, 0, maxMs));
        _ms = isFirst ? Recent : Math.Max(Recent, _ms - (Math.Min(nowMs - _updatedMs, BucketMs) * FallRate));
        _updatedMs = nowMs;
        if (nowMs - _period.StartMs >= 12 * BucketMs)
            _period = (maxMs, _period.Least, nowMs);
        _period.Least = (int)Math.Clamp(delayMs, 0, _period.Least);
    }

    /// <summary>Lets the delay fall at once. A player at rest gains nothing by that.</summary>
    public void Settle() => _ms = Math.Min(_ms, Recent);
}
