namespace Egregore.Photos.Server;

/// <summary>
/// Fits one photo's tasks to its helpers, as congestion control does (RFC 5681). A tile's deadline also runs while it
/// waits for a helper, so slow helpers need few tiles in flight, and long deadlines.
/// </summary>
internal sealed class TilePace
{
    public const int WindowMax = 48;

    /// <summary>One tile runs, and the next one waits for the helper.</summary>
    private const int WindowMin = 2;

    private const int DeadlineMsMax = 60_000;

    /// <summary>A photo is abandoned after this many deadlines in a row without any tile.</summary>
    private const int SilentRoundsMax = 4;

    private long _slowedMs = long.MinValue;
    private long _answeredMs = long.MinValue;
    private int _silentRounds;

    /// <summary>How many tiles may be in flight.</summary>
    public int Window
    {
        get;
        private set => field = Math.Clamp(value, WindowMin, WindowMax);
    } = 4;

    /// <summary>The deadline of the next tile.</summary>
    public int DeadlineMs { get; private set; } = 6_000;

    /// <summary>Records the result of a tile that was submitted at <paramref name="submittedMs"/>.</summary>
    public void Answered(long submittedMs, long nowMs)
    {
        _answeredMs = nowMs;
        _silentRounds = 0;
        if (nowMs - submittedMs < DeadlineMs / 4)
            Window++;
        else if (nowMs - submittedMs > DeadlineMs / 2)
            SlowDown(submittedMs, nowMs, needsMoreTime: Window <= WindowMin);
    }

    /// <summary>Records the failure of a tile.</summary>
    /// <returns>False if the photo should be abandoned: no tile at all was answered in several deadlines.</returns>
    public bool Failed(long submittedMs, long nowMs, bool hasHelpers)
    {
        if (SlowDown(submittedMs, nowMs, needsMoreTime: hasHelpers) && _answeredMs < submittedMs)
            _silentRounds++;
        return _silentRounds < SilentRoundsMax;
    }

    /// <returns>False if the tile was submitted before the last slowdown, which already accounts for it.</returns>
    private bool SlowDown(long submittedMs, long nowMs, bool needsMoreTime)
    {
        if (submittedMs < _slowedMs)
            return false;
        _slowedMs = nowMs;
        Window /= 2;
        if (needsMoreTime)
            DeadlineMs = Math.Min(DeadlineMsMax, 2 * DeadlineMs);
        return true;
    }
}
