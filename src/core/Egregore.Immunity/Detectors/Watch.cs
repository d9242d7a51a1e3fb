using Egregore.World;

namespace Egregore.Immunity.Detectors;

/// <summary>
/// One neighbour as a receiver sees it: all detectors, and what they make it think. Methods return the offence that the
/// receiver should accuse the neighbour of now, or null; the same one again every five seconds while it goes on.
/// </summary>
/// <remarks>About 500 bytes. One thread.</remarks>
/// <param name="tickRateHz">Of the game's movement.</param>
/// <param name="callsPerSecond">That the game allows.</param>
/// <param name="nowMs">The host's clock.</param>
public sealed class Watch(int tickRateHz, int callsPerSecond, long nowMs)
{
    private const int AgainMs = 5_000;
    private const int Offences = (int)Offence.Aim + 1;

    private readonly Suspicion[] _suspicions = new Suspicion[Offences];
    private readonly long[] _accusedMs = new long[Offences];
    private readonly StreamClock _clock = new(1_000.0 / tickRateHz);
    private readonly SigningDetector _signing = new();
    private readonly FloodDetector _flood = new(callsPerSecond, nowMs);
    private uint _newest;

    /// <summary>What the link excuses.</summary>
    public LinkTolerance Tolerance { get; } = new();

    /// <summary>How the receiver votes when others accuse the neighbour.</summary>
    public bool IsGuilty(Offence offence) => _suspicions[(int)offence].IsStrong;

    /// <summary>A state came from the neighbour itself. The rules do not judge one that comes late.</summary>
    /// <param name="tick">The state's.</param>
    /// <param name="verdict">What <see cref="IMotionRules.Check"/> says of it.</param>
    /// <param name="nowMs">The host's clock.</param>
    public Offence? State(uint tick, in Verdict verdict, long nowMs)
    {
        var pace = _clock.Add(tick, Tolerance.Ms, nowMs, out var delay);
        if (tick <= _newest)
            return Add(Offence.Pace, pace, nowMs) ?? Add(Offence.Delay, delay, nowMs);
        if (_newest != 0)
            Tolerance.State(tick - _newest);
        _newest = tick;
        var step = verdict.Kind switch
        {
            VerdictKind.Reject => Look.Forbidden,
            VerdictKind.Accept => Look.Fine,
            _ => Look.Nothing,
        };
        return Add(Offence.Movement, step, nowMs)
            ?? Add(Offence.Pace, pace, nowMs)
            ?? Add(Offence.Delay, delay, nowMs)
            ?? Add(Offence.Withholding, _signing.State(Tolerance.Ms, nowMs), nowMs);
    }

    /// <summary>Whether it was asked, and has not answered yet.</summary>
    public bool IsAsked => _signing.IsAsked;

    /// <summary>The neighbour was asked for its signed states (<see cref="SignedPast"/>).</summary>
    public void Ask(long nowMs) => _signing.Ask(nowMs);

    /// <summary>It answered, and this is what <see cref="Account.Judge"/> says.</summary>
    public Offence? Answer(AccountVerdict verdict, long nowMs)
    {
        // All states are there now: what looked wrong was a gap.
        if (verdict == AccountVerdict.Innocent)
            Add(Offence.Movement, Look.Explained, nowMs);
        return Add(Offence.Withholding, _signing.Answer(verdict), nowMs);
    }

    /// <summary>The neighbour acted.</summary>
    public Offence? Action(long nowMs) => Add(Offence.Flood, _flood.Action(nowMs), nowMs);

    /// <summary>The neighbour hit something that it could see for so long.</summary>
    public Offence? Hit(int visibleMs, long nowMs) => Add(Offence.Aim, AimDetector.Hit(visibleMs), nowMs);

    /// <summary>The neighbour acted on something that it was sent, or not; null: that is not known here.</summary>
    public Offence? Act(bool? wasSent, long nowMs) =>
        Add(Offence.Clairvoyance, ClairvoyanceDetector.Act(wasSent), nowMs);

    private Offence? Add(Offence offence, Look look, long nowMs)
    {
        ref var accusedMs = ref _accusedMs[(int)offence];
        if (!_suspicions[(int)offence].Add(look) || (accusedMs != 0 && nowMs - accusedMs < AgainMs))
            return null;
        accusedMs = nowMs;
        return offence;
    }
}
