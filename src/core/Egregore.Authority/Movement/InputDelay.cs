namespace Egregore.Authority.Movement;

/// <summary>
/// The measured delay of one player's inputs: the least in the last second. It extends their deadline, but the server
/// also holds them for that long. A client that fakes lag therefore acts on the world no sooner than an honest one.
/// </summary>
internal struct InputDelay(int maxMs)
{
    private const int BucketMs = 500;

    // While the delay falls, the player's ticks run faster than time by this fraction.
    private const double FallRate = 0.005;

    // A delay that has been too high by this much for this long would take too long to fall.
    private const int ExcessMsMax = 80;
    private const int ExcessLastsMs = 3_000;

    private double _ms = maxMs;
    private int _least = int.MaxValue;
    private int _leastBefore = int.MaxValue;
    private long _bucketMs;
    private long _updatedMs;
    private long _fittedMs;

    /// <summary>In milliseconds. It is the limit until the first input arrives.</summary>
    public readonly int Ms => (int)_ms;

    /// <summary>Whether recent inputs were faster than <see cref="Ms"/>.</summary>
    public readonly bool IsFalling => Recent < Ms;

    /// <summary>Whether the delay has long been much higher than that of the inputs.</summary>
    public readonly bool IsOutdated => _updatedMs - _fittedMs >= ExcessLastsMs && Ms - Recent > ExcessMsMax;

    private readonly int Recent => Math.Min(_least, _leastBefore);

    /// <summary>Records the time from a tick to the arrival of its input.</summary>
    /// <param name="delayMs">That time.</param>
    /// <param name="waitedMsMax">How long the input may have waited for its message to leave.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Add(long delayMs, int waitedMsMax, long nowMs)
    {
        var isFirst = _bucketMs == 0;
        if (nowMs - _bucketMs >= BucketMs)
            (_leastBefore, _least, _bucketMs) = (_least, int.MaxValue, nowMs);
        _least = Math.Min(_least, (int)Math.Clamp(delayMs, 0, maxMs));
        var fallenMs = _ms - (Math.Min(nowMs - _updatedMs, BucketMs) * FallRate);
        _ms = isFirst ? Recent : Math.Max(Math.Clamp(_ms, Recent - waitedMsMax, Recent), fallenMs);
        (_updatedMs, _fittedMs) = (nowMs, Ms - Recent > ExcessMsMax ? _fittedMs : nowMs);
    }

    /// <summary>
    /// Records the first message after a rest, by the delays of its first and its last tick. The delay moves towards
    /// that of the first tick, as far as recent inputs bear it out, so the first step takes effect on arrival.
    /// </summary>
    public void AddAfterRest(long firstMs, long lastMs, long nowMs)
    {
        var mostMs = Math.Min(maxMs, Math.Max(_ms, Recent));
        Add(lastMs, waitedMsMax: 0, nowMs);
        _ms = Math.Max(Recent, Math.Min(firstMs, mostMs));
    }

    /// <summary>Lets the delay fall at once. A player at rest gains nothing by that.</summary>
    public void Settle() => _ms = Math.Min(_ms, Recent);
}
