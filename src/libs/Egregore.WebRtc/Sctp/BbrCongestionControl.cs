namespace Egregore.WebRtc.Sctp;

/// <summary>
/// Congestion control by a model of the path instead of by loss: the greatest delivery rate of the last ten rounds and
/// the least round trip of the last ten seconds give the window and the pace. After BBR (draft-ietf-ccwg-bbr), reduced:
/// the rate is measured once a round over all that was delivered in it.
/// </summary>
/// <remarks>
/// <para>
/// Random loss up to some percent does not slow it, unlike Reno and CUBIC, since it comes while the queue is short.
/// Loss counts as congestion if all packets of the round waited in a queue, or if the smoothed loss is above
/// <see cref="LossRateMax"/>. The window is then cut to 70 % of what was in flight. While the queue stays, the window
/// grows by one packet a round, as Reno's does, so that both find their share; without a queue it grows by an eighth.
/// </para>
/// <para>
/// Startup slows down as soon as the round trip rises, as in HyStart++ (RFC 9406): otherwise it would overflow the
/// queue by as much as it holds, and a flow that has just begun would lose its first packets. After a timeout the
/// window starts again with two packets. It never exceeds <see cref="WindowMax"/>.
/// </para>
/// </remarks>
internal sealed class BbrCongestionControl : ICongestionControl
{
    /// <summary>Bytes in flight at the very most.</summary>
    public const long WindowMax = 64L << 20;

    /// <summary>Share of lost bytes above which loss counts as congestion.</summary>
    public const double LossRateMax = 0.08;

    private const int InitialPackets = 10;
    private const int MinPackets = 4;
    private const int RateRounds = 10;
    private const int LossPacketsMin = 6;
    private const long RttExpiry = 10_000_000;
    private const long ProbeRttTime = 200_000;
    private const long RoundMin = 1_000;
    private const long BurstMax = 64 << 10;
    private const double StartupGain = 2.77;
    private const double CarefulGain = 1.25;
    private const double LossCut = 0.7;
    private const int FirstRtts = 8;
    private const long QueueMin = 1_000;
    private const long StartupQueueMin = 4_000;
    private const long StartupQueueMax = 16_000;
    private static readonly double[] Cycle = [1.25, 0.75, 1, 1, 1, 1, 1, 1];

    private enum Phase : byte
    {
        Startup,
        Drain,
        Steady,
        ProbeRtt,
    }

    private readonly double[] _rates = new double[RateRounds];
    private int _rateIndex;
    private double _rate;
    private double _fullRate;
    private int _fullRounds;
    private Phase _phase = Phase.Startup;
    private int _cycle;
    private long _phaseSince;
    private long _leastRtt;
    private long _leastRttAt;
    private long _roundSince;
    private long _roundDelivered;
    private long _roundLost;
    private double _lossRate;
    private long _packet = 1_172;
    private long _window = InitialPackets * 1_172;
    private long _lossCap = WindowMax;
    private bool _wasCut;
    private bool _hasStarted;

    // Round trips of this round, and the longest mean of a round, which falls slowly.
    private long _roundRtt = long.MaxValue;
    private long _roundRttSum;
    private int _roundRtts;
    private long _longestRtt;
    private bool _isCareful;

    // Acknowledgements that come in lumps (BBR.extra_acked of the draft): how much more than the rate explains, at most
    // in the last rounds.
    private readonly long[] _extras = new long[RateRounds];
    private int _extraIndex;
    private long _extra;
    private long _lumpSince;
    private long _lumpBytes;

    /// <inheritdoc/>
    public long WindowBytes => _window;

    /// <inheritdoc/>
    public long PacingBytesPerSecond => _rate <= 0 ? 0 : (long)Math.Max(_rate * PacingGain, PacingFloor);

    /// <inheritdoc/>
    public long BurstBytes => Math.Max(10 * _packet, Math.Min((long)(_rate * 0.002), BurstMax));

    private double PacingGain =>
        _phase switch
        {
            Phase.Startup => _isCareful ? CarefulGain : StartupGain,
            Phase.Drain => 1 / StartupGain,
            Phase.Steady => Cycle[_cycle],
            _ => 1,
        };

    /// <summary>
    /// The least window in a round trip, and while the path is not known the initial one (the draft's initial pacing
    /// rate): a first round in which the application sent next to nothing says nothing about the path, and a pace after
    /// it would be a standstill.
    /// </summary>
    private double PacingFloor =>
        _phase == Phase.Startup
            ? StartupGain * InitialPackets * _packet * 1e6 / Math.Max(_leastRtt, RoundMin)
            : MinPackets * _packet * 1e6 / Math.Max(_leastRtt, RoundMin);

    private long BandwidthDelay => (long)(_rate * _leastRtt / 1e6);

    /// <inheritdoc/>
    public void OnPacketSize(int bytes)
    {
        _packet = bytes;
        if (!_hasStarted)
            _window = InitialPackets * _packet;
    }

    /// <inheritdoc/>
    public void OnAck(in SctpAckSample sample)
    {
        if (!_hasStarted)
        {
            _hasStarted = true;
            _roundSince = sample.Now;
            _leastRttAt = sample.Now;
        }
        var isRttOld = sample.Now - _leastRttAt > RttExpiry;
        if (sample.Rtt > 0 && (_leastRtt == 0 || sample.Rtt <= _leastRtt || isRttOld))
        {
            _leastRtt = sample.Rtt;
            _leastRttAt = sample.Now;
        }
        if (sample.Rtt > 0)
        {
            _roundRtt = Math.Min(_roundRtt, sample.Rtt);
            _roundRttSum += sample.Rtt;
            if (++_roundRtts == FirstRtts)
                _isCareful = _roundRtt - _leastRtt >= Math.Clamp(_leastRtt / 8, StartupQueueMin, StartupQueueMax);
        }
        _roundDelivered += sample.AckedBytes;
        _roundLost += sample.LostBytes;
        WatchLumps(sample);
        if (sample.RoundEnded && sample.Now - _roundSince >= RoundMin)
            EndRound(sample);
        Advance(sample, isRttOld);
        Resize(sample);
    }

    /// <inheritdoc/>
    public void OnTimeout(long now)
    {
        _window = 2 * _packet;
        _roundSince = now;
        _roundDelivered = 0;
        _roundLost = 0;
    }

    /// <inheritdoc/>
    public void OnIdle(long now)
    {
        _roundSince = now;
        _roundDelivered = 0;
        _roundLost = 0;
        _window = Math.Min(_window, Math.Max(InitialPackets * _packet, 2 * BandwidthDelay));
    }

    /// <summary>
    /// A peer or a network that is held up and then acknowledges much at once (a busy machine, a radio) would leave the
    /// sender idle meanwhile: the window has room for as much as came beyond the rate. A queue's acknowledgements come
    /// at the rate, so that it gets nothing from this.
    /// </summary>
    private void WatchLumps(in SctpAckSample sample)
    {
        var expected = _rate * (sample.Now - _lumpSince) / 1e6;
        if (_lumpBytes <= expected)
        {
            _lumpSince = sample.Now;
            _lumpBytes = 0;
            expected = 0;
        }
        _lumpBytes += sample.AckedBytes;
        var more = Math.Min(_lumpBytes - (long)expected, _window);
        _extras[_extraIndex] = Math.Max(_extras[_extraIndex], more);
        _extra = Math.Max(_extra, more);
    }

    private void EndRound(in SctpAckSample sample)
    {
        _extraIndex = (_extraIndex + 1) % RateRounds;
        _extras[_extraIndex] = 0;
        _extra = 0;
        foreach (var each in _extras)
            _extra = Math.Max(_extra, each);
        var measured = _roundDelivered * 1e6 / (sample.Now - _roundSince);
        if (!sample.AppLimited || measured > _rate)
        {
            _rateIndex = (_rateIndex + 1) % RateRounds;
            _rates[_rateIndex] = measured;
            _rate = 0;
            foreach (var each in _rates)
                _rate = Math.Max(_rate, each);
        }
        var lossNow = (double)_roundLost / Math.Max(1, _roundLost + _roundDelivered);
        _lossRate += (lossNow - _lossRate) / 4;
        var hasQueue = HasQueue();
        var isFlooded = _lossRate > LossRateMax && lossNow > LossRateMax && _roundLost >= LossPacketsMin * _packet;
        var isCongested = isFlooded || (hasQueue && _roundLost > 0 && !sample.AppLimited);
        // The round after a cut still shows what was sent before it.
        if (isCongested && !_wasCut)
        {
            var cut = Math.Min(_lossCap, Math.Max(sample.InFlightBefore, BandwidthDelay)) * LossCut;
            _lossCap = Math.Max(MinPackets * _packet, (long)cut);
            _wasCut = true;
        }
        else
        {
            _lossCap = Math.Min(WindowMax, _lossCap + Math.Max(_packet, hasQueue ? 0 : _lossCap / 8));
            _wasCut = false;
        }
        if (_phase == Phase.Startup && (!sample.AppLimited || isCongested))
            WatchStartup(isCongested, sample.Now);
        _roundSince = sample.Now;
        _roundDelivered = 0;
        _roundLost = 0;
        _roundRtt = long.MaxValue;
        _roundRttSum = 0;
        _roundRtts = 0;
    }

    /// <summary>
    /// Whether every packet of the round waited, and more than half as long as they do on average when the queue is
    /// longest. Jitter does not look like that, nor does the short queue of a probe.
    /// </summary>
    private bool HasQueue()
    {
        if (_roundRtts == 0)
            return false;
        _longestRtt = Math.Max(_roundRttSum / _roundRtts, _longestRtt - ((_longestRtt - _leastRtt) / 64));
        var queue = _roundRtt - _leastRtt;
        return queue > Math.Max(QueueMin, _leastRtt / 10) && queue > (_longestRtt - _leastRtt) / 2;
    }

    /// <summary>Startup ends when three rounds brought no quarter more.</summary>
    private void WatchStartup(bool isCongested, long now)
    {
        if (_rate >= _fullRate * 1.25)
        {
            _fullRate = _rate;
            _fullRounds = 0;
        }
        else
        {
            _fullRounds++;
        }
        if (_fullRounds >= 3 || isCongested)
            Enter(Phase.Drain, now);
    }

    private void Advance(in SctpAckSample sample, bool isRttOld)
    {
        switch (_phase)
        {
            case Phase.Drain when sample.InFlight <= BandwidthDelay || sample.Now - _phaseSince > 4 * _leastRtt:
                _cycle = CycleStart(sample.Now);
                Enter(Phase.Steady, sample.Now);
                break;
            case Phase.Steady when isRttOld && !sample.AppLimited:
                Enter(Phase.ProbeRtt, sample.Now);
                break;
            case Phase.Steady when sample.Now - _phaseSince >= Math.Max(_leastRtt, RoundMin):
                _cycle = (_cycle + 1) % Cycle.Length;
                _phaseSince = sample.Now;
                break;
            case Phase.ProbeRtt when sample.Now - _phaseSince >= ProbeRttTime:
                _cycle = CycleStart(sample.Now);
                Enter(Phase.Steady, sample.Now);
                break;
            default:
                break;
        }
    }

    private void Resize(in SctpAckSample sample)
    {
        var target = _phase switch
        {
            Phase.ProbeRtt => Math.Max(MinPackets * _packet, BandwidthDelay / 2),
            Phase.Startup when _rate <= 0 => WindowMax,
            Phase.Startup or Phase.Drain => (long)((_isCareful ? CarefulGain : StartupGain) * BandwidthDelay)
                + BurstBytes,
            _ => (2 * BandwidthDelay) + BurstBytes + _extra,
        };
        target = Math.Clamp(Math.Min(target, _lossCap), MinPackets * _packet, WindowMax);
        // Grows by what is acknowledged, as in slow start, up to what the model allows.
        _window = _window < target ? Math.Min(target, _window + sample.AckedBytes) : target;
    }

    /// <summary>Anywhere but in the probing phases, so that flows over one bottleneck do not probe in step.</summary>
    private static int CycleStart(long now) => 2 + (int)(now % (Cycle.Length - 2));

    private void Enter(Phase next, long now)
    {
        _phase = next;
        _phaseSince = now;
    }
}
