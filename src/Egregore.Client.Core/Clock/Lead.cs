namespace Egregore.Client.Core;

/// <summary>
/// The clock by which a client predicts. It runs ahead of the server's, so that each input arrives just before its
/// tick.
/// </summary>
/// <remarks>
/// <para>
/// A sample is the server's clock when a message arrived, minus this platform's when it left: the one-way delay, plus
/// the difference of the clocks. So nothing assumes that both directions take equally long. The lead is the slowest
/// recent sample, plus a small margin. A sample far above the newest ones is a retransmission, and is ignored: covering
/// it would delay every input to save a few. Prediction runs one frame further ahead, so that a frame precedes each
/// deadline.
/// </para>
/// <para>The clock follows by running at 0.98 to 1.1 times its normal speed, as in Unity's Netcode for Entities.</para>
/// </remarks>
internal sealed class Lead
{
    private const int SafetyMs = 6;
    private const int JitterMsMax = 80;
    private const int NewestSamples = 4;
    private const int AveragedFrames = 20;
    private const int FrameMsMax = 250;

    // The estimate of the server's clock is at most 250 ms ahead, so this stays within ProtocolLimits.LeadMsMax.
    private const int LeadMsMax = 600;
    private const double RiseRate = 0.1;
    private const double FallRate = 0.02;
    private const int SlewMsMax = 150;

    // The sample from the welcome message is imprecise, so the first pings replace it at once.
    private const int SettleMs = 2_000;

    private readonly long[] _samples = new long[24];
    private int _count;
    private long _frames;
    private long _fastestMs;
    private long _slowestMs;
    private double _settledMs;

    /// <summary>The offset of this clock from the platform's clock, in milliseconds.</summary>
    public double OffsetMs { get; private set; }

    /// <summary>The usual time between two frames.</summary>
    public double FrameMs { get; private set; } = 17;

    /// <summary>How much earlier than necessary an input is sent on the fastest route, in milliseconds.</summary>
    public double MarginMs => OffsetMs - FrameMs - _fastestMs;

    /// <summary>The platform's time by which the input for a time of the server has to be sent.</summary>
    public double DeadlineMs(long serverMs) => serverMs - OffsetMs + FrameMs;

    public void AddSample(long arrivedMinusSentMs)
    {
        _samples[_count++ % _samples.Length] = arrivedMinusSentMs;
        _fastestMs = arrivedMinusSentMs;
        for (var i = Math.Max(0, _count - NewestSamples); i < _count; i++)
            _fastestMs = Math.Min(_fastestMs, _samples[i % _samples.Length]);
        _slowestMs = _fastestMs;
        var recent = _samples.AsSpan(0, Math.Min(_count, _samples.Length));
        foreach (var sample in recent)
            _slowestMs = sample <= _fastestMs + JitterMsMax ? Math.Max(_slowestMs, sample) : _slowestMs;
        // The fewer the samples, the more likely the next one is slower than all of them.
        _slowestMs += 2 * (_slowestMs - _fastestMs) / recent.Length;
    }

    /// <summary>
    /// Discards all samples, which may come from another server clock, and starts from a rough estimate.
    /// </summary>
    public void Restart(long arrivedMinusSentMs, long serverOffsetMs, double nowMs)
    {
        (_count, _fastestMs, _slowestMs, _settledMs) = (0, arrivedMinusSentMs, arrivedMinusSentMs, nowMs + SettleMs);
        OffsetMs = Target(serverOffsetMs);
    }

    /// <summary>
    /// Starts from a thin client's estimate. Its pings have settled that, and the player may be moving, so the clock
    /// follows new samples slowly.
    /// </summary>
    public void TakeOver(long arrivedMinusSentMs, long serverOffsetMs, double nowMs)
    {
        Restart(arrivedMinusSentMs, serverOffsetMs, nowMs);
        _settledMs = nowMs;
    }

    /// <summary>Call it once per frame, also before the first welcome.</summary>
    public void AddFrame(double passedMs)
    {
        if (passedMs > 0)
            FrameMs += (Math.Min(passedMs, FrameMsMax) - FrameMs) / Math.Min(++_frames, AveragedFrames);
    }

    /// <summary>Call it once per frame.</summary>
    /// <param name="passedMs">The time since the last frame.</param>
    /// <param name="serverOffsetMs">The estimate of the server's clock, minus the platform's.</param>
    /// <param name="nowMs">The platform's clock.</param>
    public void Advance(double passedMs, long serverOffsetMs, double nowMs)
    {
        var errorMs = Target(serverOffsetMs) - OffsetMs;
        OffsetMs +=
            nowMs < _settledMs || errorMs is > SlewMsMax or < -2 * SlewMsMax
                ? errorMs
                : Math.Clamp(errorMs, -FallRate * passedMs, RiseRate * passedMs);
    }

    private double Target(long serverOffsetMs) =>
        Math.Clamp(_slowestMs + FrameMs + SafetyMs, serverOffsetMs, serverOffsetMs + LeadMsMax);
}
