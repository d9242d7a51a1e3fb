namespace Egregore.Client.Core;

/// <summary>
/// The client's estimate of the server's time, for drawing. Each ping corrects the estimate; this clock follows by
/// running up to 10 % faster or slower, so that nothing on the screen jumps.
/// </summary>
/// <param name="core">Measures the server's clock.</param>
/// <param name="delayMs">The game's <see cref="Game.SmoothDelayMs"/>.</param>
public sealed class ServerClock(ClientCore core, int delayMs)
{
    private const double SlewRate = 0.1;

    /// <summary>A larger error is corrected at once.</summary>
    private const double SlewMsMax = 250;

    private double _nowMs;
    private double _offsetMs;
    private double _smoothOffsetMs;
    private bool _isSet;

    /// <summary>The interpolation delay, in milliseconds.</summary>
    public int DelayMs => core.Rollback is null ? delayMs : (int)core.Clock.TimeOf(1);

    /// <summary>The server's time, in milliseconds since the Unix epoch.</summary>
    /// <remarks>In a rollback room, it is the time that the simulation shows.</remarks>
    public double TimeMs => core.Rollback is { Replica.Tick: > 0 } ? SmoothTimeMs : _nowMs + _offsetMs;

    /// <summary>The server time at which smoothed fields are drawn: <c>TimeMs - RTT / 2 - DelayMs</c>.</summary>
    /// <remarks>In a rollback room, it lies between the two newest simulated ticks.</remarks>
    public double SmoothTimeMs =>
        _nowMs + (core.Rollback is { Replica.Tick: > 0 } rollback ? rollback.DrawnOffsetMs(_nowMs) : _smoothOffsetMs);

    /// <summary>Call it once per frame, with the platform's clock.</summary>
    public void Advance(double nowMs)
    {
        var stepMs = _isSet ? SlewRate * Math.Max(0, nowMs - _nowMs) : SlewMsMax;
        _nowMs = nowMs;
        _isSet |= core.IsLive;
        Follow(ref _offsetMs, core.ServerOffsetMs, stepMs);
        Follow(ref _smoothOffsetMs, core.ServerOffsetMs - (Math.Max(0, core.ServerRttMs) / 2) - delayMs, stepMs);
        core.Context.SmoothOffsetMs = _smoothOffsetMs;
    }

    private static void Follow(ref double value, double target, double stepMs) =>
        value = Math.Abs(target - value) > SlewMsMax ? target : Math.Clamp(target, value - stepMs, value + stepMs);
}
