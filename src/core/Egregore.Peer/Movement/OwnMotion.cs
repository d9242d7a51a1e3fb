using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Client-side prediction of the player's own movement. It runs the game's step at the server's ticks, and reconciles
/// a correction by replaying the later inputs from the server's state.
/// </summary>
/// <remarks>Use it on the thread of its <see cref="ClientCore"/>.</remarks>
public sealed class OwnMotion
{
    // After a long frame, older ticks get no input: it would reach the server too late.
    private const int CatchUpMsMax = 350;

    // After the program has slept, older ticks are not predicted at all.
    private const int PredictedMsMax = 2_000;

    // The clock follows a new estimate of the server's time more slowly than the server lets a delay fall.
    private const double SlewRate = 0.0025;
    private const double SlewMsMax = 100;

    // The welcome's estimate is rough, so the first pings replace it at once.
    private const int SettleMs = 2_000;

    // Players in sight are many units away, so the server's idea of a spectator's camera may be rough.
    private const int CameraIntervalMs = 250;
    private const double CameraErrorUnits = 1;

    private readonly ClientCore _client;
    private readonly IMotion _motion;
    private readonly MotionClock _clock;
    private readonly int _inputTicks;
    private readonly byte[] _inputs;
    private readonly byte[] _shown;
    private byte[] _before;
    private byte[] _now;
    private long _settledTick;
    private double _offsetMs;
    private double _advancedMs;
    private ShownPosition _error;
    private Position? _camera;
    private (Position? Camera, double AtMs) _told;

    internal OwnMotion(ClientCore client)
    {
        (_client, _motion) = (client, client.Rules);
        _clock = new MotionClock(_motion.TickRateHz);
        _inputTicks = ProtocolLimits.OutageSecondsMax * _motion.TickRateHz;
        _inputs = new byte[_inputTicks * _motion.InputSizeBytes];
        _shown = new byte[_motion.StateSizeBytes];
        _before = new byte[_motion.StateSizeBytes];
        _now = new byte[_motion.StateSizeBytes];
    }

    /// <summary>Whether the server has said where the player is.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The newest predicted state.</summary>
    public ReadOnlySpan<byte> Now => _now;

    /// <summary>The position in <see cref="Now"/>, or that of a spectator's camera.</summary>
    public Position Position => _camera ?? _motion.Position(_now);

    /// <summary>The tick of <see cref="Now"/>; see <see cref="MotionClock"/>.</summary>
    public long Tick { get; private set; }

    /// <summary>The oldest tick that <see cref="InputAt"/> has.</summary>
    internal long OldestInputTick => Tick - _inputTicks + 1;

    /// <summary>Predicts the ticks that are due, each with the same input, and sends them.</summary>
    /// <param name="nowMs">The host's clock, with fractions where it has them.</param>
    /// <param name="input">What the player holds down, <see cref="IMotion.InputSizeBytes"/> bytes.</param>
    public void Advance(double nowMs, ReadOnlySpan<byte> input)
    {
        if (!HasBegun)
            return;
        var passedMs = Math.Max(0, nowMs - _advancedMs);
        _advancedMs = nowMs;
        _error *= Interpolation.ErrorLeftAfter(passedMs);
        var driftMs = _client.TruthOffsetMs - _offsetMs;
        var isStep = Tick < _settledTick || Math.Abs(driftMs) > SlewMsMax;
        _offsetMs += isStep ? driftMs : Math.Clamp(driftMs, -SlewRate * passedMs, SlewRate * passedMs);

        var due = _clock.TickAt((long)(nowMs + _offsetMs));
        if (_client.IsSpectator)
        {
            Tick = due;
            SendCamera(nowMs);
            return;
        }

        // The estimate of the server's clock was far ahead, and the server has dropped those inputs.
        if (Tick > due + _clock.TickAt(PredictedMsMax))
            Skip(due);
        else if (Tick < due - _clock.TickAt(PredictedMsMax))
            Skip(due - _clock.TickAt(PredictedMsMax));
        while (Tick < due)
        {
            var isRecent = due - Tick <= _clock.TickAt(CatchUpMsMax);
            var next = InputAt(++Tick);
            _motion.Release(_now, next);
            var isReleased = !isRecent || input[..next.Length].SequenceEqual(next);
            if (!isReleased)
                input[..next.Length].CopyTo(next);
            Step(Tick);
            _client.Inputs.OnTick(isIdle: isReleased && _now.AsSpan().SequenceEqual(_before));
            if (isRecent)
                _client.Motion.Send(Tick, _now, (long)nowMs);
        }

        _client.Cache.States.Set(_client.Self, _now);
        _client.Inputs.Send((long)nowMs);
    }

    /// <summary>Moves a spectator's camera. It receives the players, rows and events around that position.</summary>
    /// <exception cref="InvalidOperationException">The client is not a spectator.</exception>
    public void LookAt(Position position) =>
        _camera = _client.IsSpectator
            ? position
            : throw new InvalidOperationException("Only a spectator has a camera. A player sees what is around it.");

    /// <summary>Where to draw the player: between its last two states, gliding over a small correction.</summary>
    public ShownPosition Place(double nowMs) =>
        ShownPosition.Between(_camera ?? _motion.Position(_before), Position, FractionAt(nowMs)) + _error;

    /// <summary>
    /// The state to draw: <see cref="Now"/> with interpolated <c>[Smooth]</c> fields. It is valid until the next call.
    /// </summary>
    public ReadOnlySpan<byte> ShownState(double nowMs)
    {
        Now.CopyTo(_shown);
        _motion.Interpolate(_before, FractionAt(nowMs), _shown);
        return _shown;
    }

    /// <summary>A new connection has not heard of the camera.</summary>
    internal void OnWelcome() => _told = default;

    internal Span<byte> InputAt(long tick) =>
        _inputs.AsSpan((int)(tick % _inputTicks) * _motion.InputSizeBytes, _motion.InputSizeBytes);

    /// <summary>Computes a tick from a state of this player, with the input that produced that state.</summary>
    internal void Extrapolate(ReadOnlySpan<byte> state, long tick, Span<byte> next) =>
        Step(state, state[^_motion.InputSizeBytes..], tick, next);

    /// <summary>Continues from the server's state after a tick. Returns whether the prediction has changed.</summary>
    internal bool Reconcile(long tick, ReadOnlySpan<byte> state)
    {
        var shown = Place(_advancedMs);
        Span<byte> predicted = stackalloc byte[_now.Length];
        _now.CopyTo(predicted);
        state.CopyTo(_now);
        if (_client.IsSpectator)
        {
            state.CopyTo(_before);
            (HasBegun, _offsetMs) = (true, _client.TruthOffsetMs);
            return false;
        }

        if (!HasBegun || tick > Tick || tick < OldestInputTick)
        {
            (Tick, _offsetMs) = (tick, _client.TruthOffsetMs);
            _settledTick = tick + _clock.TickAt(SettleMs);
            _client.Inputs.Restart(tick);
        }

        // A correction of the newest tick leaves the state before it as it was.
        if (!HasBegun || (tick == Tick && !predicted.SequenceEqual(_now)))
            state.CopyTo(_before);
        while (tick < Tick)
            Step(++tick);
        _client.Cache.States.Set(_client.Self, _now);
        var hasChanged = HasBegun && !predicted.SequenceEqual(_now);
        HasBegun = true;
        if (!hasChanged)
            return false;
        _error = Interpolation.Smoothed(_error + shown - Place(_advancedMs));
        _client.Motion.BreakStream();
        return true;
    }

    /// <summary>Starts from the server's state after a tick, and replays inputs that have been sent already.</summary>
    internal void TakeOver(long tick, ReadOnlySpan<byte> state, ReadOnlySpan<byte> inputs)
    {
        Reconcile(tick, state);
        (_settledTick, _advancedMs) = (0, _client.NowMs);
        for (; !inputs.IsEmpty; inputs = inputs[_motion.InputSizeBytes..])
        {
            inputs[.._motion.InputSizeBytes].CopyTo(InputAt(++Tick));
            Step(Tick);
        }

        _client.Inputs.Restart(Tick);
    }

    private void SendCamera(double nowMs)
    {
        if (
            _camera is not { } camera
            || !_client.Server.IsLive
            || nowMs - _told.AtMs < CameraIntervalMs
            || _told.Camera?.DistanceTo(camera) < CameraErrorUnits
        )
        {
            return;
        }

        _told = (camera, nowMs);
        var message = new Camera
        {
            X = camera.RawX,
            Y = camera.RawY,
            Z = camera.RawZ,
        };
        _client.Server.Send(Kind.Camera, message.ToArray());
    }

    private double FractionAt(double nowMs) =>
        Math.Clamp((nowMs + _offsetMs - _clock.TimeOf(Tick)) * _motion.TickRateHz / 1_000, 0, 1);

    private void Step(long tick)
    {
        (_before, _now) = (_now, _before);
        Step(_before, InputAt(tick), tick, _now);
    }

    private void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, long tick, Span<byte> next)
    {
        try
        {
            using var scope = _motion.BeginStep(_client.Cache.Db);
            _motion.Step(state, input, new StepContext(_client.Cache.Db, _client.Self, _clock.TimeOf(tick)), next);
        }
        // The server skips this step too, and logs the exception.
        catch (StepBudgetException)
        {
            state.CopyTo(next);
        }
    }

    private void Skip(long last)
    {
        for (var tick = Math.Max(Tick, last - _inputTicks) + 1; tick <= last; tick++)
            _motion.Release(_now, InputAt(tick));
        Tick = last;
        _client.Inputs.Restart(last);
    }
}
