namespace Egregore.Immunity.Detectors;

/// <summary>
/// Compares the ticks that a neighbour counts with the time that passes here. A state may come late for many reasons,
/// but none comes before it was made: only the earliest ones tell the neighbour's clock.
/// </summary>
/// <param name="tickMs">Time of a tick, milliseconds.</param>
public sealed class StreamClock(double tickMs)
{
    /// <summary>Clocks differ: ticks may run 5 % faster than time.</summary>
    private const double HasteMax = 0.05;

    private const int AheadMsMax = 100;

    /// <summary>
    /// A busy machine or a full line delays everything for a while, and then everything comes sooner. So much sooner,
    /// and again as much after <see cref="HasteMsMax"/> / <see cref="HasteRegained"/> milliseconds.
    /// </summary>
    private const double HasteMsMax = 500;

    private const double HasteRegained = 0.01;

    // The states of one, ten and two seconds.
    private readonly int _statesPerLook = (int)Math.Round(1_000 / tickMs);
    private readonly int _statesPerBlock = (int)Math.Round(10_000 / tickMs);
    private readonly int _statesToLearn = (int)Math.Round(2_000 / tickMs);

    // The least offsets of this block of states and of the one before it. A program that paused for a moment counts
    // behind time from then on; that is its usual offset when both blocks have passed.
    private double _block = double.MaxValue;
    private double _blockBefore = double.MaxValue;
    private double _hasteMs = HasteMsMax;
    private long _lastMs;
    private long _learnedMs;
    private int _states;
    private int _late;
    private bool _recovered;

    /// <summary>A state came. Says whether the neighbour counts more ticks than there is time.</summary>
    /// <param name="tick">The state's.</param>
    /// <param name="toleranceMs">How late it may be: <see cref="LinkTolerance.Ms"/>.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="delay">Whether many of the last states came later than that, and others in time again: a program
    /// that paused never catches up.</param>
    public Look Add(uint tick, int toleranceMs, long nowMs, out Look delay)
    {
        delay = Look.Nothing;
        var offsetMs = nowMs - (tick * tickMs);
        var earliestMs = Math.Min(_block, _blockBefore);
        var pace = Look.Nothing;
        // A receiver that paused as the link opened reads many states at once: they take no time, and teach nothing.
        if (_states == 0)
            _learnedMs = nowMs + (long)(_statesToLearn * tickMs / 2);
        if (_states >= _statesToLearn && nowMs >= _learnedMs && offsetMs < earliestMs)
        {
            var fastestMs = earliestMs - ((nowMs - _lastMs) * HasteMax);
            var haste = fastestMs - offsetMs;
            if (haste <= AheadMsMax)
            {
                _block = Math.Max(offsetMs, fastestMs);
            }
            else
            {
                _block = offsetMs;
                if (haste <= _hasteMs)
                    _hasteMs -= haste;
                else
                    pace = Look.Forbidden;
            }
        }
        else
        {
            _block = Math.Min(_block, offsetMs);
        }

        _hasteMs = Math.Min(HasteMsMax, _hasteMs + ((nowMs - _lastMs) * HasteRegained));
        _lastMs = nowMs;
        if (offsetMs - earliestMs > toleranceMs)
            _late++;
        else
            _recovered |= _late > 0;
        if (++_states % _statesPerBlock == 0)
            (_blockBefore, _block) = (_block, double.MaxValue);
        if (_states % _statesPerLook != 0)
            return pace;
        delay =
            _late <= _statesPerLook / 4 ? Look.Fine
            : _recovered ? Look.Wrong
            : Look.Nothing;
        (_late, _recovered) = (0, false);
        return pace == Look.Nothing ? Look.Fine : pace;
    }
}
