namespace Egregore.Photos.Server;

/// <summary>
/// Fits one photo's tasks to its helpers, as congestion control does (RFC 5681). A tile's deadline also runs while it
/// waits for a helper, so slow helpers need few tiles in flight, and long deadlines.
/// </summary>
internal sealed class TilePace(PhotoOptions options)
{
    /// <summary>One tile runs, and the next one waits for the helper.</summary>
    private const int WindowMin = 2;

    private const int WindowFirst = 4,
        DeadlineMsMax = 60_000;

    private long _slowedMs = long.MinValue;
    private long _answeredMs = long.MinValue;
    private int _silentRounds;

    /// <summary>How many tiles may be in flight.</summary>
    public int Window
    {
        get;
        private set => field = Math.Min(options.TilesInFlight, Math.Max(WindowMin, value));
    } = Math.Min(options.TilesInFlight, WindowFirst);

    /// <summary>The deadline of the next tile.</summary>
    public int DeadlineMs { get; private set; } = options.TileMs;

    /// <summary>A tile that was submitted at <paramref name="askedMs"/> has its answer.</summary>
    public void Answered(long askedMs, long nowMs)
    {
        (_answeredMs, _silentRounds) = (nowMs, 0);
        if (nowMs - askedMs < DeadlineMs / 4)
            Window++;
        else if (nowMs - askedMs > DeadlineMs / 2)
            SlowDown(askedMs, nowMs, needsMoreTime: Window <= WindowMin);
    }

    /// <summary>Such a tile has failed.</summary>
    /// <returns>False if the photo is to be given up: no tile at all was answered in several deadlines.</returns>
    public bool Failed(long askedMs, long nowMs, bool hasHelpers)
    {
        if (SlowDown(askedMs, nowMs, needsMoreTime: hasHelpers) && _answeredMs < askedMs)
            _silentRounds++;
        return _silentRounds < options.TriesMax;
    }

    /// <returns>False if the tile was submitted before the last slowdown, which has allowed for it already.</returns>
    private bool SlowDown(long askedMs, long nowMs, bool needsMoreTime)
    {
        if (askedMs < _slowedMs)
            return false;
        _slowedMs = nowMs;
        Window /= 2;
        if (needsMoreTime)
            DeadlineMs = Math.Min(DeadlineMsMax, 2 * DeadlineMs);
        return true;
    }
}
