using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Client.Core;

/// <summary>
/// A local seat's clock and input. It decides which ticks are due and when their inputs are final, has them predicted,
/// and says where to draw the seat's body.
/// </summary>
/// <remarks>Use it on the thread of its <see cref="ClientCore"/>.</remarks>
public sealed class OwnMotion
{
    // After the program has slept, older ticks are not predicted at all.
    private const int PredictedMsMax = 2_000;

    // Players in sight are many units away, so the server needs only an approximate position of a spectator's camera.
    private const int CameraIntervalMs = 250;
    private const double CameraErrorUnits = 1;

    private readonly ClientContext _context;
    private readonly ServerSession _server;
    private readonly Prediction _prediction;
    private readonly InputSender _inputs;
    private readonly InputExchanges? _exchanges;
    private readonly RollbackClient? _rollback;
    private readonly IMotion _motion;
    private readonly MotionClock _clock;
    private readonly InputQuantizer _quantizer;
    private readonly InputLatch _latch;
    private readonly byte[] _shown;

    // Null until the first correction of a connection.
    private AvatarMarks? _teleports;
    private long _catchUpUntilTick;

    // Until this time of the platform, a change of input still reaches the server before the newest tick.
    private double _deadlineMs;
    private double _advancedMs;
    private double _trackOffsetMs;
    private ShownPosition _error;
    private Position? _camera;
    private (Position? Camera, double AtMs) _sentCamera;

    internal OwnMotion(
        ClientContext context,
        ServerSession server,
        Prediction prediction,
        InputSender inputs,
        InputExchanges? exchanges,
        RollbackClient? rollback
    )
    {
        _context = context;
        _server = server;
        _prediction = prediction;
        _inputs = inputs;
        _exchanges = exchanges;
        _rollback = rollback;
        _motion = context.Motion;
        _clock = context.Clock;
        _latch = new InputLatch(context.Motion);
        if (!context.Options.IsSpectator)
            Predictor.Seats.Add(prediction);
        if (context.World.IsRollback)
            prediction.Sent = new SentInputs(prediction, _motion);
        _quantizer = new InputQuantizer(_motion);
        _shown = new byte[_motion.StateSizeBytes];
    }

    /// <summary>Whether the server has sent the player's initial state.</summary>
    public bool HasBegun => _prediction.HasBegun;

    /// <summary>The newest predicted state.</summary>
    public ReadOnlySpan<byte> Now => _prediction.Now;

    /// <summary>The position in <see cref="Now"/>, or that of a spectator's camera.</summary>
    public Position Position => _camera ?? _motion.Position(_prediction.Now);

    /// <summary>The tick of <see cref="Now"/>; see <see cref="MotionClock"/>.</summary>
    public long Tick => _prediction.Tick;

    /// <summary>The further seats, which advance with this one.</summary>
    internal LocalSeats? OtherSeats { get; set; }

    internal Lead Lead => _prediction.Lead;

    internal PredictedSeat Seat => _prediction;

    internal long ActiveTick => _prediction.ActiveTick;

    private Predictor Predictor => _context.Cache.Predictor;

    private RollbackClient? Rollback => _context.IsRollback ? _rollback : null;

    private bool IsReplicaRunning => Rollback is { Replica.Tick: > 0 };

    private bool IsUnpredicted => _context.Budget.Level == PredictionLevel.None;

    private bool HasInputChanged => !InputAt(Tick).SequenceEqual(InputAt(Tick - 1));

    internal Span<byte> InputAt(long tick) => _prediction.InputAt(tick);

    /// <summary>
    /// Records what the player holds down between two frames, so that a short press is not lost. A change is sent at
    /// once if it is still in time for the newest tick, which is then predicted again.
    /// </summary>
    /// <param name="nowMs">The platform's clock.</param>
    /// <param name="input">Has <see cref="World.IMotionRules.InputSizeBytes"/> bytes.</param>
    public void Sample(long nowMs, ReadOnlySpan<byte> input)
    {
        _latch.Sample(_quantizer.Apply(input));
        if (nowMs >= _deadlineMs || _prediction.FinalTick >= Tick || _prediction.RuledTick == Tick)
            return;
        _latch.Next(InputAt(Tick));
        if (!HasInputChanged)
            return;
        _context.NowMs = nowMs;
        _prediction.ActiveTick = _prediction.ChangedTick = _prediction.FinalTick = Tick;
        Step(Tick, isRepeat: true);
        _inputs.OnTick(nowMs);
        Send();
        ShowRows();
    }

    /// <summary>Predicts the ticks that are due, and sends their inputs.</summary>
    /// <param name="nowMs">The platform's clock, with fractions where it has them.</param>
    /// <param name="input">What the player holds down, as for <see cref="Sample"/>.</param>
    public void Advance(double nowMs, ReadOnlySpan<byte> input)
    {
        var passedMs = _advancedMs == 0 ? 0 : Math.Max(0, nowMs - _advancedMs);
        _advancedMs = nowMs;
        // The first seat runs what all seats share.
        var isFirst = _prediction.Number == 0;
        if (isFirst)
            Lead.AddFrame(passedMs);
        if (!HasBegun)
            return;
        _error *= ShownPosition.ErrorLeftAfter(passedMs);
        if (isFirst)
            Lead.Advance(passedMs, _server.OffsetMs, nowMs);
        var due = _clock.TickAt((long)(nowMs + Lead.OffsetMs));
        if (_context.Options.IsSpectator)
        {
            _prediction.Tick = due;
            SendCamera(nowMs);
            return;
        }

        // The program has slept, or one of the two clocks has jumped.
        if (Math.Abs(due - Tick) > _clock.TickAt(PredictedMsMax))
        {
            Skip(due > Tick ? due - _clock.TickAt(PredictedMsMax) : due);
            _server.DoubtClock();
        }

        _latch.Sample(_quantizer.Apply(input));
        var hasTicks = Tick < due;
        while (Tick < due)
            PredictNext(nowMs, isNewest: Tick + 1 == due);
        Send();
        if (!isFirst)
            return;
        OtherSeats?.Advance(nowMs);
        Rollback?.Advance(nowMs, passedMs);
        if (!hasTicks)
            return;
        UpdateShownTime();
        Predictor.StepLinked(Tick);
        ShowRows();
    }

    /// <summary>Moves a spectator's camera. It receives the players, rows and events around that position.</summary>
    /// <exception cref="InvalidOperationException">The client is not a spectator.</exception>
    public void LookAt(Position position) =>
        _camera = _context.Options.IsSpectator
            ? position
            : throw new InvalidOperationException("Only a spectator has a camera. A player sees what is around it.");

    /// <summary>Where to draw the player: between its last two states, with small corrections smoothed.</summary>
    public ShownPosition ShownAt(double nowMs)
    {
        if (_prediction.Track is not { } track)
        {
            return ShownPosition.Between(_camera ?? _motion.Position(_prediction.Before), Position, FractionAt(nowMs))
                + _error;
        }
        if (Rollback is { } rollback)
            _trackOffsetMs = rollback.DrawnOffsetMs(nowMs);
        else if (IsUnpredicted)
            _trackOffsetMs = _server.OffsetMs - (_server.RttMs / 2) - _server.PauseMs - _clock.TimeOf(1);
        return track.Show(nowMs, _trackOffsetMs, out _);
    }

    /// <summary>
    /// The state to draw: <see cref="Now"/> with interpolated <c>[Smooth]</c> fields. It is valid until the next call.
    /// </summary>
    public ReadOnlySpan<byte> ShownState(double nowMs)
    {
        Now.CopyTo(_shown);
        _motion.Interpolate(_prediction.Before, FractionAt(nowMs), _shown);
        return _shown;
    }

    /// <summary>A call runs in the next tick and sees <see cref="Now"/>, which can no longer change.</summary>
    internal long TakeCallTick()
    {
        _deadlineMs = 0;
        return Tick + 1;
    }

    /// <summary>Continues from the state of a welcome. Returns whether the prediction has changed.</summary>
    internal bool OnWelcome(Welcome welcome)
    {
        _sentCamera = default;
        var tick = MotionClock.Bound(welcome.StateTick);
        _prediction.Corrections.Restart(tick);
        var hasChanged = Reconcile(tick, welcome.State.Span, marks: null, uint.MaxValue, welcome.Rows.Span);
        // After an outage or a handoff, the server waits for the inputs up to its present, idle ones included.
        _catchUpUntilTick = _clock.TickAt((long)(_context.NowMs + Lead.OffsetMs));
        _inputs.Restart(tick);
        _inputs.Flush();
        return hasChanged;
    }

    /// <summary>Handles the payload of a correction. Returns whether the prediction has changed.</summary>
    internal bool OnCorrection(long tick, ReadOnlySpan<byte> correction, bool isDatagram = false)
    {
        // It may have overtaken the seat's welcome, or a change of the level.
        if (isDatagram && (_prediction.IsJoining || IsUnpredicted))
            return false;
        var (size, reader) = (_motion.StateSizeBytes, _prediction.Corrections);
        var verdict = reader.Read(tick, correction[(size + 1)..], isDatagram, _context.Cache.Transaction);
        // A heartbeat shows the server that the prediction is still wrong, even if the seat is at rest.
        if (verdict == CorrectionVerdict.Unreadable)
            _prediction.ActiveTick = Tick + 1;
        if (verdict != CorrectionVerdict.Apply)
            return false;
        var isFirstPrediction = _prediction.AwaitsRows;
        var hasChanged = Reconcile(
            tick,
            correction[..size],
            (AvatarMarks)correction[size],
            reader.LastCall,
            reader.Rows
        );
        if (isFirstPrediction)
            _context.Cache.RaiseChanges(new(ChangeKind.CatchingUp, Predictor.ShownMs));
        else
            _context.Cache.RaiseChanges(isCorrection: true);
        return hasChanged;
    }

    private bool Reconcile(
        long tick,
        ReadOnlySpan<byte> state,
        AvatarMarks? marks,
        uint lastCall,
        ReadOnlySpan<byte> rows
    )
    {
        var isTeleport = marks is not null && (marks & AvatarMarks.Teleports) != _teleports;
        _teleports = marks & AvatarMarks.Teleports;
        _deadlineMs = 0;
        _prediction.AwaitsRows = false;
        var shown = ShownAt(_advancedMs);
        var (predicted, isSame) = (_prediction.Checksum, state.SequenceEqual(Now));
        state.CopyTo(_prediction.Now);
        if (_context.Options.IsSpectator)
        {
            state.CopyTo(_prediction.Before);
            _prediction.HasBegun = true;
            return false;
        }

        if (!HasBegun || tick > Tick || tick <= Tick - _prediction.InputTicks)
            Skip(tick);

        if (IsUnpredicted)
        {
            state.CopyTo(_prediction.Before);
            (_prediction.Track ??= new MotionTrack(_context, _prediction.Id)).SetBase(tick, state, isTeleport);
            _prediction.HasBegun = true;
            return false;
        }

        // A correction of the newest tick leaves the state before it as it was.
        if (!HasBegun || (tick == Tick && !isSame))
            state.CopyTo(_prediction.Before);
        if (!IsReplicaRunning)
        {
            _prediction.Track = null;
            Predictor.Reconcile(_prediction, tick, lastCall, rows);
        }

        var hasChanged = HasBegun && predicted != _prediction.Checksum;
        _prediction.HasBegun = true;
        if (!hasChanged)
            return false;
        // The checksums in flight are of the old prediction, so the server has to see a new one.
        _prediction.ActiveTick = Tick + 1;
        _error = isTeleport ? default : ShownPosition.Smoothed(_error + shown - ShownAt(_advancedMs));
        return true;
    }

    /// <summary>Starts from the server's state after a tick, and replays inputs that have been sent already.</summary>
    internal void ResumeFrom(long tick, ReadOnlySpan<byte> state, ReadOnlySpan<byte> inputs)
    {
        OnCorrection(MotionClock.Bound(tick), state);
        // A thin client has only the rows of deltas. The exact ones come with a correction, a round trip from now.
        _prediction.AwaitsRows = Predictor.HasSteps;
        for (; !inputs.IsEmpty; inputs = inputs[_motion.InputSizeBytes..])
        {
            inputs[.._motion.InputSizeBytes].CopyTo(InputAt(++_prediction.Tick));
            Step(Tick);
            _latch.Sample(InputAt(Tick));
            _latch.Next(InputAt(Tick));
        }

        _inputs.Restart(Tick);
        // That correction may arrive before the next tick.
        UpdateShownTime();
    }

    private void PredictNext(double nowMs, bool isNewest)
    {
        var input = InputAt(++_prediction.Tick);
        _deadlineMs = _context.NowMs + Lead.DeadlineMs(_clock.TimeOf(Tick)) - nowMs;
        // After a long frame, the server has run the older ticks with the last input.
        if (_deadlineMs < _context.NowMs && !isNewest)
            InputAt(Tick - 1).CopyTo(input);
        else
            _latch.Next(input);
        Span<byte> released = stackalloc byte[input.Length];
        _context.Simulation.Release(_prediction.Now, released);
        var hasMoved = Step(Tick);

        // In a rollback room, each heartbeat also acknowledges the server's ticks.
        var isReleased = (Rollback is null || _prediction.Number > 0) && input.SequenceEqual(released);
        var isCatchingUp = Tick <= _catchUpUntilTick;
        if (isCatchingUp || HasInputChanged)
            _prediction.ChangedTick = Tick;
        if (_prediction.ChangedTick == Tick || !isReleased || hasMoved)
            _prediction.ActiveTick = Tick;
        // The ticks before a welcome are overdue through no fault of the frame rate.
        _inputs.OnTick(isCatchingUp ? _context.NowMs : Math.Min(_context.NowMs, (long)Math.Ceiling(_deadlineMs)));

        var finalTick = _prediction.FinalTick;
        var heartbeatMs =
            isReleased && _motion.FollowsOrders ? ProtocolLimits.OrderCheckMs : ProtocolLimits.InputHeartbeatMs;
        var isHeartbeat = _prediction.ActiveTick > finalTick && Tick - finalTick >= _clock.TickAt(heartbeatMs);
        if (isNewest && (isHeartbeat || _prediction.ChangedTick > finalTick))
            _prediction.FinalTick = Tick;
    }

    private void Send()
    {
        _context.Cache.States.Set(_prediction.Id, _prediction.Now);
        _inputs.Flush();
        _exchanges?.Send();
    }

    private void SendCamera(double nowMs)
    {
        if (
            _camera is not { } camera
            || !_server.IsLive
            || nowMs - _sentCamera.AtMs < CameraIntervalMs
            || _sentCamera.Camera?.DistanceTo(camera) < CameraErrorUnits
        )
        {
            return;
        }

        _sentCamera = (camera, nowMs);
        var message = new Camera
        {
            X = camera.RawX,
            Y = camera.RawY,
            Z = camera.RawZ,
        };
        _server.Send(Kind.Camera, message.ToArray());
    }

    private double FractionAt(double nowMs) =>
        Math.Clamp((nowMs + Lead.OffsetMs - _clock.TimeOf(Tick)) * _motion.TickRateHz / 1_000, 0, 1);

    private bool Step(long tick, bool isRepeat = false)
    {
        if (IsReplicaRunning || IsUnpredicted)
            return false;
        _prediction.Track = null;
        return Predictor.Step(_prediction, tick, isRepeat);
    }

    private void UpdateShownTime() =>
        Predictor.ShownMs = (long)(_clock.TimeOf(Tick + 1) - Lead.OffsetMs + _context.SmoothOffsetMs);

    private void ShowRows()
    {
        if (Predictor.HasRows)
            _context.Cache.RaiseChanges(new(ChangeKind.Early, Predictor.ShownMs));
    }

    /// <summary>Makes a tick the newest one, without steps. Skipped ticks get the inputs that the server ran.</summary>
    private void Skip(long last)
    {
        var heldTick = _prediction.FinalTick + _clock.TickAt(ProtocolLimits.InputHoldMs);
        for (var tick = Math.Max(HasBegun ? Tick : last - 1, last - _prediction.InputTicks) + 1; tick <= last; tick++)
        {
            if (tick <= heldTick)
                InputAt(tick - 1).CopyTo(InputAt(tick));
            else
                _context.Simulation.Release(_prediction.Now, InputAt(tick));
        }

        _prediction.Tick = last;
        _inputs.Restart(last);
    }
}
