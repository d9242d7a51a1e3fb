namespace Egregore.Server.Core.Zones;

/// <summary>The levels of load shedding. Each includes the ones before it.</summary>
public enum LoadStep : byte
{
    /// <summary>No load shedding.</summary>
    Normal = 0,

    /// <summary>Distant players and rows are updated twice a second.</summary>
    FewerUpdates = 1,

    /// <summary>
    /// They are updated once a second, and modules skip optional work, such as photos. Only zones go further.
    /// </summary>
    NoExtras = 2,

    /// <summary>The time of reducers and scheduled calls runs at half speed, and so does sending.</summary>
    TimeDilation = 3,
}

/// <summary>
/// Decides how a world sheds load: one <see cref="LoadStep"/> up for each period in which it was busy throughout, and
/// one down for each in which it was calm. Between the two bounds nothing changes.
/// </summary>
/// <param name="options">The bounds.</param>
/// <param name="dilatesTime">Whether the world takes the last step, as only zones do.</param>
public sealed class LoadShedder(LoadOptions options, bool dilatesTime)
{
    /// <summary>The interval of distant updates at the first step. Clients extrapolate for twice as long.</summary>
    internal const int FewerUpdatesMs = 500;

    // With this share of late ticks, a world takes the first step although its mean load is not too high.
    private const int LatePercent = 10;

    // A recovery that has brought the overload back is tried again after this long, or at a lower load.
    private const int RetrySeconds = 300;

    // Time catches up by a tenth, so that timers do not bring the load back at once.
    private const int CatchUpParts = 10;

    // The limit of time dilation: how far a zone's time may fall behind the clock.
    private const long LagMsMax = 60_000;

    private int _busySeconds;
    private long _calmSeconds;
    private int _peakPercent;
    private long _lagParts;
    private long _seconds;
    private (long Second, int Percent, bool HasFailed)? _recovery;

    /// <summary>The current level.</summary>
    public LoadStep Step { get; private set; }

    /// <summary>The load of the last second, percent.</summary>
    public int LoadPercent { get; private set; }

    /// <summary>How far the zone's time is behind the clock, milliseconds.</summary>
    public long LagMs => _lagParts / CatchUpParts;

    /// <summary>The interval between updates of distant players and rows; 0 while they are not slowed.</summary>
    internal int DistantMs => FewerUpdatesMs * Math.Min((int)Step, (int)LoadStep.NoExtras);

    /// <summary>Accounts for elapsed real time.</summary>
    public void Pass(long elapsedMs)
    {
        var parts = Math.Max(0, elapsedMs) * (Step == LoadStep.TimeDilation ? CatchUpParts / 2 : -1);
        _lagParts = Math.Clamp(_lagParts + parts, 0, LagMsMax * CatchUpParts);
    }

    /// <summary>Records one second's measurements.</summary>
    /// <param name="threadPercent">The share of that second in which the zone's thread was busy.</param>
    /// <param name="players">The number of connected players.</param>
    /// <param name="latePercent">The share of the ticks that ended after the next one was due.</param>
    public void Measure(int threadPercent, int players, int latePercent = 0)
    {
        _seconds++;
        var playersPercent = options.BusyPlayers == 0 ? 0 : players * options.BusyPercent / options.BusyPlayers;
        LoadPercent = Math.Max(threadPercent, playersPercent);
        var isCalm = LoadPercent < options.CalmPercent;
        var isLate = Step == LoadStep.Normal && !isCalm && latePercent >= LatePercent;
        _busySeconds = LoadPercent >= options.BusyPercent || isLate ? _busySeconds + 1 : 0;
        _calmSeconds = isCalm ? _calmSeconds + 1 : 0;
        _peakPercent = isCalm ? Math.Max(_peakPercent, LoadPercent) : 0;
        if (_busySeconds >= options.BusySeconds)
        {
            Shed();
        }
        else if (isCalm && _calmSeconds % options.CalmSeconds == 0)
        {
            Recover();
        }
    }

    private void Shed()
    {
        _busySeconds = 0;
        if (_recovery is { } last && _seconds - last.Second <= options.BusySeconds + options.CalmSeconds)
            _recovery = last with { HasFailed = true };
        if (Step < (dilatesTime ? LoadStep.TimeDilation : LoadStep.NoExtras))
            Step++;
    }

    private void Recover()
    {
        var peakPercent = _peakPercent;
        _peakPercent = 0;
        var wouldFail =
            _recovery is { HasFailed: true } last
            && _seconds - last.Second < RetrySeconds
            && peakPercent > Math.Max(last.Percent * 3 / 4, options.CalmPercent / 4);
        if (Step == LoadStep.Normal || wouldFail)
            return;
        Step--;
        _recovery = (_seconds, peakPercent, HasFailed: false);
    }
}
