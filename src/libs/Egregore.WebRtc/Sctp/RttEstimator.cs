namespace Egregore.WebRtc.Sctp;

/// <summary>Round trip and retransmission timeout (RFC 9260 section 6.3.1), in microseconds.</summary>
internal sealed class RttEstimator(SctpOptions options)
{
    private long _variation;
    private int _backoff;

    /// <summary>Smoothed round trip; 0 before the first sample.</summary>
    public long Smoothed { get; private set; }

    /// <summary>Least round trip seen; 0 before the first sample.</summary>
    public long Least { get; private set; }

    /// <summary>The latest sample.</summary>
    public long Latest { get; private set; }

    public long Rto { get; private set; } = options.RtoInitialMs * 1_000L;

    public void Sample(long rtt)
    {
        rtt = Math.Max(1, rtt);
        Latest = rtt;
        if (Smoothed == 0)
        {
            Smoothed = rtt;
            _variation = rtt / 2;
            Least = rtt;
        }
        else
        {
            _variation += (Math.Abs(Smoothed - rtt) - _variation) / 4;
            Smoothed += (rtt - Smoothed) / 8;
            Least = Math.Min(Least, rtt);
        }
        _backoff = 0;
        Compute();
    }

    /// <summary>Doubles the timeout.</summary>
    public void Backoff()
    {
        if (_backoff < 16)
            _backoff++;
        Compute();
    }

    private void Compute()
    {
        var rto =
            Smoothed == 0
                ? options.RtoInitialMs * 1_000L
                : Math.Max(Smoothed + Math.Max(4 * _variation, 1_000), options.RtoMinMs * 1_000L);
        Rto = Math.Min(rto << _backoff, options.RtoMaxMs * 1_000L);
    }
}
