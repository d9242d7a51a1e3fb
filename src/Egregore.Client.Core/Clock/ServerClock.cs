using Egregore.World.Client;

namespace Egregore.Client.Core;

/// <summary>
/// The client's estimate of the server's time, for drawing. Pings correct the estimate, and the interpolation delay
/// follows the line. This clock follows both by running up to 10 % faster or slower, so nothing on the screen jumps.
/// </summary>
public sealed class ServerClock
{
    private const double SlewRate = 0.1;

    /// <summary>A larger error is corrected at once.</summary>
    private const double SlewMsMax = 250;

    // A row moves a small part of its width in this time.
    private const int ReportToleranceMs = 8;

    private readonly ClientContext _context;
    private readonly ServerSession _server;
    private readonly NeighbourView _view;
    private readonly RollbackClient? _rollback;
    private readonly InterpolationDelay _delay;
    private double _nowMs;
    private double _offsetMs;
    private double _arrivalOffsetMs;
    private double _delayMs;
    private int _reportedDelayMs;
    private bool _isSet;

    internal ServerClock(ClientContext context, ServerSession server, NeighbourView view, RollbackClient? rollback)
    {
        _context = context;
        _server = server;
        _view = view;
        _rollback = rollback;
        _delay = new InterpolationDelay(context.World);
        _delayMs = _delay.WantedMs;
        context.Cache.MotionArrived = (table, atMs) => _delay.Add(table, atMs, context.NowMs + ArrivalOffsetMs - atMs);
    }

    /// <summary>The interpolation delay, in milliseconds.</summary>
    public int DelayMs => _context.IsRollback ? (int)_context.Clock.TimeOf(1) : (int)Math.Round(_delayMs);

    /// <summary>The server's time, in milliseconds since the Unix epoch.</summary>
    /// <remarks>In a rollback room, it is the time that the simulation shows.</remarks>
    public double TimeMs => IsSimulating ? SmoothTimeMs : _nowMs + _offsetMs;

    /// <summary>The server time at which smoothed fields are drawn: <c>TimeMs - RTT / 2 - DelayMs</c>.</summary>
    /// <remarks>In a rollback room, it lies between the two newest simulated ticks.</remarks>
    public double SmoothTimeMs =>
        _nowMs + (IsSimulating ? _rollback!.DrawnOffsetMs(_nowMs) : _arrivalOffsetMs - _delayMs);

    /// <summary>The times of the current frame.</summary>
    public DrawnTimes Times => new(SmoothTimeMs, PlayersTimeMs, DelayMs);

    /// <summary>Whether lag compensation on the server needs to hear of the delay again.</summary>
    internal bool IsReportDue =>
        _context.Motion.RewindMs > 0 && Math.Abs(DelayMs - _reportedDelayMs) > ReportToleranceMs;

    private bool IsSimulating => _context.IsRollback && _rollback!.Replica.Tick > 0;

    /// <summary>The server time of a message that arrives without delay, minus the platform's clock.</summary>
    private double ArrivalOffsetMs => _server.OffsetMs - (Math.Max(0, _server.RttMs) / 2);

    /// <summary>The server time at which other players are drawn; infinite unless that is in the past.</summary>
    private double PlayersTimeMs
    {
        get
        {
            if (_context.IsRollback || _context.Motion is Still)
                return double.PositiveInfinity;
            if (_context.Motion.FollowsRows)
                return SmoothTimeMs;
            return _view.UnlinkedDelayMs is > 0 and var delayMs ? TimeMs - delayMs : double.PositiveInfinity;
        }
    }

    /// <summary>Call it once per frame, with the platform's clock.</summary>
    public void Advance(double nowMs)
    {
        var stepMs = _isSet ? SlewRate * Math.Max(0, nowMs - _nowMs) : SlewMsMax;
        _nowMs = nowMs;
        _isSet |= _server.IsLive;
        Follow(ref _offsetMs, _server.OffsetMs, stepMs);
        var arrivalBeforeMs = _arrivalOffsetMs;
        Follow(ref _arrivalOffsetMs, ArrivalOffsetMs, stepMs);
        var leftMs = Math.Max(0, stepMs - Math.Abs(_arrivalOffsetMs - arrivalBeforeMs));
        _delayMs = Math.Clamp(_delay.WantedMs, _delayMs - leftMs, _delayMs + leftMs);
        _context.SmoothOffsetMs = _arrivalOffsetMs - _delayMs;
    }

    /// <summary>Continues with the delay of a thin client.</summary>
    internal void TakeOver(int delayMs)
    {
        _delayMs = _delay.WantedMs = delayMs;
        // The first frame predicts before it advances this clock, and needs the drawn time for that.
        Advance(_context.NowMs);
    }

    /// <summary>The delay for a ping.</summary>
    internal int ReportDelay() => _reportedDelayMs = DelayMs;

    private static void Follow(ref double value, double target, double stepMs) =>
        value = Math.Abs(target - value) > SlewMsMax ? target : Math.Clamp(target, value - stepMs, value + stepMs);
}
