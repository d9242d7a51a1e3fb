using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Client-side prediction of the player's own movement. It runs the game's step ahead of the server, and reconciles
/// a correction by replaying the later inputs from the server's state.
/// </summary>
/// <remarks>Use it on the thread of its <see cref="ClientCore"/>.</remarks>
public sealed class OwnMotion
{
    // After a long frame, older ticks get no input: the server has run them without one.
    private const int CatchUpMsMax = 300;

    // After the program has slept, older ticks are not predicted at all.
    private const int PredictedMsMax = 2_000;

    // Players in sight are many units away, so the server's idea of a spectator's camera may be rough.
    private const int CameraIntervalMs = 250;
    private const double CameraErrorUnits = 1;

    private readonly ClientCore _client;
    private readonly IMotion _motion;
    private readonly MotionClock _clock;
    private readonly InputLatch _latch;
    private readonly int _inputTicks;
    private readonly byte[] _inputs;
    private readonly byte[] _shown;
    private byte[] _before;
    private byte[] _now;

    // Null until the first correction of a connection.
    private AvatarMarks? _teleports;
    private long _owedUntilTick;
    private double _advancedMs;
    private ShownPosition _error;
    private Position? _camera;
    private (Position? Camera, double AtMs) _told;

    internal OwnMotion(ClientCore client)
    {
        (_client, _motion) = (client, client.Rules);
        _clock = new MotionClock(_motion.TickRateHz);
        _latch = new InputLatch(_motion);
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

    internal Lead Lead { get; } = new();

    /// <summary>The newest tick in which the player held something down or moved.</summary>
    internal long ActiveTick { get; private set; }

    /// <summary>Records what the player holds down between two frames, so that a short press is not lost.</summary>
    /// <param name="input">Has <see cref="World.IMotionRules.InputSizeBytes"/> bytes.</param>
    public void Sample(ReadOnlySpan<byte> input) => _latch.Sample(input[.._motion.InputSizeBytes]);

    /// <summary>Predicts the ticks that are due, and sends their inputs.</summary>
    /// <param name="nowMs">The host's clock, with fractions where it has them.</param>
    /// <param name="input">What the player holds down, as for <see cref="Sample"/>.</param>
    public void Advance(double nowMs, ReadOnlySpan<byte> input)
    {
        var passedMs = _advancedMs == 0 ? 0 : Math.Max(0, nowMs - _advancedMs);
        _advancedMs = nowMs;
        Lead.AddFrame(passedMs);
        if (!HasBegun)
            return;
        _error *= ShownPosition.ErrorLeftAfter(passedMs);
        Lead.Advance(passedMs, _client.TruthOffsetMs, nowMs);
        var due = _clock.TickAt((long)(nowMs + Lead.OffsetMs));
        if (_client.IsSpectator)
        {
            Tick = due;
            SendCamera(nowMs);
            return;
        }

        // The program has slept, or one of the two clocks has jumped.
        if (Math.Abs(due - Tick) > _clock.TickAt(PredictedMsMax))
        {
            Skip(due > Tick ? due - _clock.TickAt(PredictedMsMax) : due);
            _client.Server.DoubtClock();
        }

        Sample(input);
        Span<byte> released = stackalloc byte[_motion.InputSizeBytes];
        while (Tick < due)
        {
            var next = InputAt(++Tick);
            _client.Simulation.Release(_now, released);
            if (due - Tick < _clock.TickAt(CatchUpMsMax))
                _latch.Next(next);
            else
                released.CopyTo(next);
            Step(Tick);
            // In a rollback room, each message also acknowledges the server's ticks.
            var isIdle =
                _client.Rollback is null && next.SequenceEqual(released) && _now.AsSpan().SequenceEqual(_before);
            ActiveTick = isIdle ? ActiveTick : Tick;
            // The ticks before a welcome are overdue through no fault of the frame rate.
            var overdueMs = Tick <= _owedUntilTick ? 0 : nowMs + Lead.OffsetMs - Lead.FrameMs - _clock.TimeOf(Tick);
            _client.Inputs.OnTick(isIdle && Tick > _owedUntilTick, _client.NowMs - (long)Math.Max(0, overdueMs));
        }

        _client.Cache.States.Set(_client.Self, _now);
        _client.Inputs.Flush();
        // No look into the future: peers get an input no sooner than the server would on a good connection.
        var heldMs = Math.Max(0, Lead.MarginMs - Lead.MarginMsMin);
        _client.Exchanges.Send(_clock.TickAt((long)(nowMs + Lead.OffsetMs - heldMs)));
        _client.Rollback?.Advance(nowMs, passedMs);
    }

    /// <summary>Moves a spectator's camera. It receives the players, rows and events around that position.</summary>
    /// <exception cref="InvalidOperationException">The client is not a spectator.</exception>
    public void LookAt(Position position) =>
        _camera = _client.IsSpectator
            ? position
            : throw new InvalidOperationException("Only a spectator has a camera. A player sees what is around it.");

    /// <summary>Where to draw the player: between its last two states, gliding over a small correction.</summary>
    public ShownPosition Place(double nowMs) =>
        _client.Rollback is { OwnTrack.IsEmpty: false } rollback
            ? rollback.OwnTrack.Show(nowMs, rollback.DrawnOffsetMs(nowMs), out _)
            : ShownPosition.Between(_camera ?? _motion.Position(_before), Position, FractionAt(nowMs)) + _error;

    /// <summary>
    /// The state to draw: <see cref="Now"/> with interpolated <c>[Smooth]</c> fields. It is valid until the next call.
    /// </summary>
    public ReadOnlySpan<byte> ShownState(double nowMs)
    {
        Now.CopyTo(_shown);
        _motion.Interpolate(_before, FractionAt(nowMs), _shown);
        return _shown;
    }

    /// <summary>Continues from the state of a welcome. Returns whether the prediction has changed.</summary>
    internal bool OnWelcome(Welcome welcome)
    {
        _told = default;
        var hasChanged = Reconcile(welcome.StateTick, welcome.State.Span, marks: null);
        // After an outage or a handoff, the server waits for the inputs up to its present, idle ones included.
        _owedUntilTick = _clock.TickAt((long)(_client.NowMs + Lead.OffsetMs));
        _client.Inputs.Restart(welcome.StateTick);
        _client.Inputs.Flush();
        return hasChanged;
    }

    /// <summary>In a rollback room, the simulation takes the player's steps.</summary>
    internal void SetState(ReadOnlySpan<byte> state)
    {
        (_before, _now) = (_now, _before);
        state.CopyTo(_now);
    }

    internal Span<byte> InputAt(long tick) =>
        _inputs.AsSpan((int)(tick % _inputTicks) * _motion.InputSizeBytes, _motion.InputSizeBytes);

    /// <summary>Writes the inputs of at most 255 ticks as <see cref="InputRuns"/>, and returns them.</summary>
    internal Span<byte> WriteInputs(long first, long last, uint header, Span<byte> payload)
    {
        var length = InputRuns.Begin(payload, header);
        for (var tick = first; tick <= last; tick++)
            length = InputRuns.Append(payload, length, InputAt(tick));
        return payload[..length];
    }

    /// <summary>Continues from the server's state after a tick. Returns whether the prediction has changed.</summary>
    internal bool Reconcile(long tick, ReadOnlySpan<byte> state, AvatarMarks? marks)
    {
        var isTeleport = marks is not null && (marks & AvatarMarks.Teleports) != _teleports;
        _teleports = marks & AvatarMarks.Teleports;
        var shown = Place(_advancedMs);
        Span<byte> predicted = stackalloc byte[_now.Length];
        _now.CopyTo(predicted);
        state.CopyTo(_now);
        if (_client.IsSpectator)
        {
            state.CopyTo(_before);
            HasBegun = true;
            return false;
        }

        if (!HasBegun || tick > Tick || tick <= Tick - _inputTicks)
            Skip(tick);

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
        _error = isTeleport ? default : ShownPosition.Smoothed(_error + shown - Place(_advancedMs));
        return true;
    }

    /// <summary>Starts from the server's state after a tick, and replays inputs that have been sent already.</summary>
    internal void TakeOver(long tick, ReadOnlySpan<byte> state, ReadOnlySpan<byte> inputs)
    {
        Reconcile(tick, state[..^1], (AvatarMarks)state[^1]);
        for (; !inputs.IsEmpty; inputs = inputs[_motion.InputSizeBytes..])
        {
            inputs[.._motion.InputSizeBytes].CopyTo(InputAt(++Tick));
            Step(Tick);
            _latch.Sample(InputAt(Tick));
            _latch.Next(InputAt(Tick));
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
        Math.Clamp((nowMs + Lead.OffsetMs - _clock.TimeOf(Tick)) * _motion.TickRateHz / 1_000, 0, 1);

    private void Step(long tick)
    {
        if (_client.Rollback is { Replica.Tick: > 0 })
            return;
        (_before, _now) = (_now, _before);
        _client.Simulation.Move(_client.Self, tick, _before, InputAt(tick), _now);
    }

    /// <summary>Makes a tick the newest one, without steps and without sending the ticks on the way.</summary>
    private void Skip(long last)
    {
        for (var tick = Math.Max(HasBegun ? Tick : last, last - _inputTicks) + 1; tick <= last; tick++)
            _client.Simulation.Release(_now, InputAt(tick));
        Tick = last;
        _client.Inputs.Restart(last);
    }
}
