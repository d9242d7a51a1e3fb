namespace Egregore.WebRtc.Sctp;

/// <summary>Estimates the round-trip time and the retransmission timeout (RFC 9260 section 6.3.1).</summary>
internal sealed class RttEstimator
{
    public const long InitialTimeoutUs = 1_000_000;
    public const long TimeoutUsMax = 10_000_000;

    // Above the 200 ms by which peers may delay an acknowledgement.
    private const long TimeoutUsMin = 400_000;

    private long _variationUs;

    /// <summary>The smoothed round-trip time; 0 before the first sample.</summary>
    public long SmoothedUs { get; private set; }

    public long TimeoutUs { get; private set; } = InitialTimeoutUs;

    public void Sample(long rttUs)
    {
        if (SmoothedUs == 0)
        {
            (SmoothedUs, _variationUs) = (Math.Max(1, rttUs), rttUs / 2);
        }
        else
        {
            _variationUs += (Math.Abs(SmoothedUs - rttUs) - _variationUs) / 4;
            SmoothedUs += (rttUs - SmoothedUs) / 8;
        }

        TimeoutUs = Math.Clamp(SmoothedUs + (4 * _variationUs), TimeoutUsMin, TimeoutUsMax);
    }

    /// <summary>Doubles the timeout until the next sample.</summary>
    public void BackOff() => TimeoutUs = Math.Min(2 * TimeoutUs, TimeoutUsMax);
}
