namespace Egregore.Immunity.Detectors;

/// <summary>
/// How much later than usual a neighbour's messages may come: 50 ms, the jitter of the last eight heartbeats, and 20 ms
/// for each percent of loss; together at most <see cref="MsMax"/>. It is measured on heartbeats, so a player who holds
/// back states alone does not earn it.
/// </summary>
public sealed class LinkTolerance
{
    /// <summary>The most that a bad link excuses, milliseconds.</summary>
    public const int MsMax = 500;

    private const int MsMin = 50;
    private const int LossWindow = 64;

    private readonly int[] _rttMs = new int[8];
    private int _next;
    private int _leastMs = int.MaxValue;
    private double _loss;

    /// <summary>In milliseconds.</summary>
    public int Ms { get; private set; } = MsMax;

    /// <summary>A heartbeat was answered after so long.</summary>
    public void Heartbeat(int rttMs)
    {
        // The way may have become longer: what was least is forgotten by and by.
        _leastMs = Math.Min(rttMs, _leastMs == int.MaxValue ? rttMs : _leastMs + 1);
        _rttMs[_next++ & 7] = rttMs;
        // Until there are as many as are remembered, the link may be any.
        var jitterMs = _next < _rttMs.Length ? MsMax : _rttMs.Max() - _leastMs;
        Ms = (int)Math.Min(MsMax, MsMin + jitterMs + (2_000 * _loss));
    }

    /// <summary>A state came, so many ticks after the one before it.</summary>
    public void State(uint ticks) => _loss += (((ticks - 1) / (double)ticks) - _loss) / LossWindow;
}
