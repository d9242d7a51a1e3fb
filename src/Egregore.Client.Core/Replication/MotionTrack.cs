using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Client.Core;

/// <summary>
/// The recent motion states of one neighbour, one for each tick, and where they put it on the screen.
/// </summary>
/// <remarks>
/// The server's newest state is the base. Later ticks are simulated from it: with the neighbour's own inputs as far as
/// they have arrived over a direct link, and then with the last input (dead reckoning). A peer therefore cannot show a
/// move that the rules forbid. When a drawn tick proves to be mispredicted, the error is smoothed out. No allocation
/// after construction. Below <see cref="PredictionLevel.Full"/>, it only interpolates between the server's states.
/// </remarks>
public sealed class MotionTrack : LinkedSeat
{
    private const int HistorySeconds = 2;

    // Without a newer input or state, a neighbour stops after this long.
    private const int ExtrapolatedSeconds = 1;

    // A change of the drawing delay is applied at this fraction of the time that passes.
    private const double SlewRate = 0.1;
    private const int SlewMsMax = 250;

    private readonly IMotion _motion;
    private readonly Simulation _simulation;
    private readonly CpuBudget _budget;
    private readonly int _ticks;
    private readonly long[] _baseTicks;
    private readonly byte[] _states;
    private readonly byte[] _base;
    private readonly byte[] _shown;
    private long _oldestTick;
    private long _baseTick;
    private long _computedTick;
    private long _teleportTick;
    private double _offsetMs;
    private ShownPosition _error;
    private (ShownPosition Position, double Tick, double AtMs)? _drawn;

    internal MotionTrack(ClientContext context, PeerId player)
        : base(player)
    {
        var motion = _motion = context.Motion;
        (_budget, _simulation, _ticks) = (context.Budget, context.Simulation, HistorySeconds * motion.TickRateHz);
        _baseTicks = new long[_ticks];
        _states = new byte[_ticks * motion.StateSizeBytes];
        (_base, _shown) = (new byte[motion.StateSizeBytes], new byte[motion.StateSizeBytes]);
    }

    /// <summary>Whether no state is known.</summary>
    public bool IsEmpty { get; private set; } = true;

    /// <summary>The newest tick whose input is known or implied; 0 while the track is empty.</summary>
    public long NewestTick => IsEmpty ? 0 : Math.Max(HeardTick, Math.Min(ImpliedTick, LastStepTick));

    /// <summary>The state after <see cref="NewestTick"/>.</summary>
    /// <exception cref="InvalidOperationException">The track is empty.</exception>
    public ReadOnlySpan<byte> Newest =>
        IsEmpty ? throw new InvalidOperationException("the track is empty") : StateAt(NewestTick);

    /// <summary>The server sends only surprises, so the input is taken to be unchanged up to this tick.</summary>
    internal long ImpliedTick { get; set; }

    /// <summary>The newest tick of which a state or an input has arrived.</summary>
    public long HeardTick => Math.Max(_baseTick, DirectTick ?? 0);

    /// <summary>The newest tick whose input has come over a direct link; null if none is used.</summary>
    public long? DirectTick => Inputs?.NewestTick;

    private bool IsStepped => _budget.Level == PredictionLevel.Full;

    private long LastStepTick => !IsStepped ? 0 : HeardTick + (ExtrapolatedSeconds * _motion.TickRateHz);

    /// <summary>The neighbour's direct inputs; null while they are not used.</summary>
    internal InputStream? Inputs
    {
        get;
        set
        {
            if (field == value)
                return;
            field = value;
            IsStale = true;
            // A decoy may have run for more ticks than the track holds.
            _base.CopyTo(Slot(_baseTick));
            (_oldestTick, _computedTick) = (Math.Min(_oldestTick, _baseTick), _baseTick);
        }
    }

    /// <summary>The server time that the last frame showed, less its local time; null before the first.</summary>
    internal double? DrawnOffsetMs => _drawn is null ? null : _offsetMs;

    /// <summary>The server time that the last frame showed, if that frame is not older than a time.</summary>
    internal double? DrawnMs(double sinceMs) =>
        _drawn is { } drawn && drawn.AtMs >= sinceMs ? drawn.AtMs + _offsetMs : null;

    /// <inheritdoc/>
    public override ReadOnlySpan<byte> InputAt(long tick) => StateAt(tick)[^_motion.InputSizeBytes..];

    /// <summary>The position after a tick of the last two seconds; later ticks are extrapolated.</summary>
    public Position PositionAt(long tick) => _motion.Position(StateAt(tick));

    /// <summary>
    /// Makes a state the base. A state older than the previous base means that the server's clock was set back.
    /// </summary>
    internal void SetBase(long tick, ReadOnlySpan<byte> state, bool isTeleport)
    {
        if (IsEmpty || tick <= _oldestTick)
            _oldestTick = tick;
        else
            StateAt(tick - 1);
        IsEmpty = false;
        state.CopyTo(_base);
        state.CopyTo(Slot(tick));
        (_baseTick, _computedTick, _oldestTick) = (tick, tick, Math.Max(_oldestTick, tick - _ticks + 1));
        _baseTicks[MotionClock.IndexOf(tick, _ticks)] = tick;
        if (isTeleport)
            _teleportTick = tick;
    }

    /// <summary>Forgets the states after a tick, which were predictions.</summary>
    internal void Rewind(long tick)
    {
        if (tick > 0 && tick < _baseTick)
            SetBase(tick, StateAt(tick), isTeleport: false);
        Array.Clear(_baseTicks);
    }

    /// <summary>Invalidates the states from a tick on, because their inputs were mispredicted.</summary>
    internal void Resimulate(long tick)
    {
        IsStale = true;
        _computedTick = Math.Min(_computedTick, Math.Max(tick - 1, Math.Max(_baseTick, _oldestTick)));
    }

    /// <summary>Where to draw the neighbour.</summary>
    /// <param name="nowMs">The platform's clock.</param>
    /// <param name="offsetMs">The server time to show, minus the platform's.</param>
    /// <param name="state">
    /// The state to draw, with interpolated <c>[Smooth]</c> fields; valid until the next call.
    /// </param>
    internal ShownPosition Show(double nowMs, double offsetMs, out ReadOnlySpan<byte> state)
    {
        var passedMs = Math.Max(0, nowMs - (_drawn?.AtMs ?? 0));
        var stepMs = Math.Abs(offsetMs - _offsetMs) > SlewMsMax ? double.MaxValue : SlewRate * passedMs;
        _offsetMs += Math.Clamp(offsetMs - _offsetMs, -stepMs, stepMs);
        var tick = (nowMs + _offsetMs) * _motion.TickRateHz / 1_000;
        // Extrapolating one player of a rollback room would draw it inside the others.
        if (_simulation.Db.Definition.IsRollback)
            tick = Math.Min(tick, _baseTick);

        // The error to smooth is the difference between the last frame and what it should have shown.
        if (_drawn is { } drawn && passedMs < SlewMsMax && _teleportTick == 0)
            _error = ShownPosition.Smoothed(_error + drawn.Position - Interpolated(drawn.Tick));
        else
            _error = default;
        _error *= ShownPosition.ErrorLeftAfter(passedMs);
        var position = Interpolated(tick);
        _drawn = (position, tick, nowMs);
        if (tick >= _teleportTick)
            _teleportTick = 0;
        if (_simulation.Db.Definition.IsRollback && IsStepped)
        {
            // Fields that are not smoothed show the newest tick, as those of rows and of the local player do.
            _base.AsSpan().CopyTo(_shown);
            _motion.Interpolate(StateAt(_baseTick - 1), Math.Max(0, tick + 1 - _baseTick), _shown);
        }

        state = _shown;
        return position + _error;
    }

    private ShownPosition Interpolated(double tick)
    {
        var (before, after) = ((long)tick, (long)tick + 1);
        if (!IsStepped && before >= _oldestTick && after <= _baseTick)
        {
            while (after < _baseTick && _baseTicks[MotionClock.IndexOf(after, _ticks)] != after)
                after++;
            while (before > _oldestTick && _baseTicks[MotionClock.IndexOf(before, _ticks)] != before)
                before--;
        }

        var fraction = (tick - before) / (after - before);
        StateAt(after == _teleportTick ? before : after).CopyTo(_shown);
        var from = StateAt(before);
        var position = ShownPosition.Between(_motion.Position(from), _motion.Position(_shown), fraction);
        _motion.Interpolate(from, fraction, _shown);
        return position;
    }

    private Span<byte> StateAt(long tick)
    {
        var lastStep = LastStepTick;
        if (tick - _computedTick > _ticks)
        {
            Slot(_computedTick).CopyTo(Slot(tick - _ticks));
            _oldestTick = _computedTick = tick - _ticks;
        }

        for (; _computedTick < tick; _computedTick++)
        {
            var next = _computedTick + 1;
            var state = Slot(_computedTick);
            if (next > lastStep)
                state.CopyTo(Slot(next));
            else if (next > Inputs?.RefutedTick && Inputs.At(next) is { IsEmpty: false } input)
                _simulation.Move(Id, next, state, input, Slot(next));
            else
                _simulation.Move(Id, next, state, state[^_motion.InputSizeBytes..], Slot(next));
            _oldestTick = Math.Max(_oldestTick, next - _ticks + 1);
        }

        return Slot(Math.Max(tick, _oldestTick));
    }

    private Span<byte> Slot(long tick) =>
        _states.AsSpan(MotionClock.IndexOf(tick, _ticks) * _shown.Length, _shown.Length);
}
