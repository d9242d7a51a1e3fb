namespace Egregore.Immunity.Detectors;

/// <summary>
/// Notices who sends states but does not sign them when asked. Only time in which states come counts: when they do not,
/// the link may be down, and that is nobody's fault.
/// </summary>
public sealed class SigningDetector
{
    /// <summary>Time to sign and answer, beside what the link is excused, milliseconds.</summary>
    public const int AnswerMs = 1_000;

    private const int GapMsMax = 100;

    private long _lastMs;
    private long _waitedMs = -1;

    /// <summary>Whether an answer is awaited.</summary>
    public bool IsAsked => _waitedMs >= 0;

    /// <summary>The player was asked for its signed states.</summary>
    public void Ask(long nowMs)
    {
        if (!IsAsked)
            (_lastMs, _waitedMs) = (nowMs, 0);
    }

    /// <summary>The player answered.</summary>
    public Look Answer(AccountVerdict verdict)
    {
        _waitedMs = -1;
        return verdict is AccountVerdict.OtherThanSent or AccountVerdict.Malformed ? Look.Certain : Look.Fine;
    }

    /// <summary>A state came.</summary>
    public Look State(int toleranceMs, long nowMs)
    {
        if (!IsAsked)
            return Look.Nothing;
        _waitedMs += Math.Clamp(nowMs - _lastMs, 0, GapMsMax);
        _lastMs = nowMs;
        if (_waitedMs < AnswerMs + toleranceMs)
            return Look.Nothing;
        _waitedMs = -1;
        return Look.Certain;
    }
}
