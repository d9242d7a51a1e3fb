using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Movement rules over two structs. They must depend only on their arguments, so that clients predict what the server
/// computes. Override one of the two <c>Step</c> methods.
/// </summary>
/// <typeparam name="TState">A player's position and velocity: numbers, bools, enums and structs.</typeparam>
/// <typeparam name="TInput">
/// A player's input for one tick: <see cref="Stick"/>, <see cref="Aim"/>, numbers, bools, enums and structs.
/// </typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class Motion<
    [DynamicallyAccessedMembers(MotionLayout.Members)] TState,
    [DynamicallyAccessedMembers(MotionLayout.Members)] TInput
> : IMotion
    where TState : unmanaged
    where TInput : unmanaged
{
    private const int TrialTicks = 512;
    private const int TrialHoldTicks = 16;

    private static readonly int StateBytes = Unsafe.SizeOf<TState>();

    private readonly SmoothField[] _smoothFields;
    private readonly MotionNormalizer? _states;
    private readonly MotionNormalizer? _inputs;
    private readonly StepThrottle _throttle = new();
    private int _fingerprint = -1;
    private int _tickRateHz = 20;
    private Motion<TState, TInput>? _atOtherRate;

    /// <summary>Null for the engine's own motions.</summary>
    private StepMeter? _meter;

    /// <summary>Whether its own methods count steps. Those of a module's motion do not.</summary>
    private bool _isWoven;

    /// <exception cref="ArgumentException">
    /// The state or the input has a field of an unsupported type.
    /// </exception>
    protected Motion()
    {
        _smoothFields = SmoothField.Of(typeof(TState), StateFields);
        _states = MotionNormalizer.Of(StateFields, StateBytes, isInput: false);
        _inputs = MotionNormalizer.Of(InputFields, InputSizeBytes, isInput: true);
    }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<MotionField> StateFields { get; } = MotionLayout.FieldsOf<TState>();

    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<MotionField> InputFields { get; } = MotionLayout.FieldsOf<TInput>();

    [EditorBrowsable(EditorBrowsableState.Never)]
    public int InputSizeBytes => Unsafe.SizeOf<TInput>();

    /// <summary>The size of a state in bytes, including the input at its end.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public int StateSizeBytes => StateBytes + InputSizeBytes;

    /// <summary>The tick rate in Hz, 10 to 60. Default 20.</summary>
    public virtual int TickRateHz
    {
        get => _tickRateHz;
        init => _tickRateHz = value;
    }

    /// <summary>
    /// The limit of lag compensation, in milliseconds, 0 to 1,000; 250 is usual. Above 0, <c>ctx.SeenBySender</c>
    /// works, a <c>[Touch]</c> finds moving rows where the player has drawn them, and clients interpolate other players
    /// instead of extrapolating them. Default 0.
    /// </summary>
    public int RewindMs { get; init; }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual bool IsFlat => true;

    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual bool FollowsOrders => false;

    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual INavMesh? NavMesh => null;

    /// <inheritdoc/>
    Type IMotionRules.StateType => typeof(TState);

    Type IMotionRules.InputType => typeof(TInput);

    bool IMotionRules.FollowsRows => typeof(TState) == typeof(ControlsState);

    bool IMotionRules.MetersItself => true;

    /// <summary>
    /// See <see cref="IMotionRules.Fingerprint"/>. The default is the hash of 512 simulated ticks. Override it to
    /// include anything that this simulation may not reach, such as a level's distant walls: see
    /// <see cref="TileMap.Hash"/>.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual ushort Fingerprint => (ushort)(_fingerprint < 0 ? _fingerprint = HashTrialWalk() : _fingerprint);

    /// <summary>The maximum distance that a player can move in one tick, in units. It must be above 0.</summary>
    protected abstract double ReachPerTick { get; }

    /// <summary>Returns the spawn state of a new player.</summary>
    /// <param name="peer">
    /// Random bits that stay the same for a player in a room. It is not the player's id, which a player can choose. To
    /// place a particular player, call <c>ctx.Teleport</c> in <c>OnJoin</c>.
    /// </param>
    protected abstract TState Start(PeerId peer);

    /// <summary>Simulates one tick. Both arguments are untrusted: return a legal state for any values.</summary>
    protected virtual TState Step(TState state, TInput input) =>
        throw new NotSupportedException($"{GetType().Name} must override one of the two Step methods.");

    /// <summary>Simulates one tick that depends on rows or on the time, as for doors and moving platforms.</summary>
    protected virtual TState Step(TState state, TInput input, in StepContext step) => Step(state, input);

    /// <summary>
    /// The maximum distance in one tick from a state, for motions in which a push or a power-up exceeds
    /// <see cref="ReachPerTick"/>. In units.
    /// </summary>
    protected virtual double Reach(in TState state) => ReachPerTick;

    /// <summary>The input of a player who holds nothing down. Default: all fields are 0.</summary>
    protected virtual TInput Release(in TState state) => default;

    /// <summary>
    /// In a game with a <see cref="Game.Visibility"/> rule, the state that other players receive. Remove what they
    /// cannot see, such as a destination, but keep the position. Their clients extrapolate from the result, and with
    /// <see cref="FollowsOrders"/>, get no input. Default: the whole state.
    /// </summary>
    protected virtual TState Conceal(in TState state) => state;

    /// <summary>Returns the state after <see cref="ReducerContext.Teleport"/>. By default, it throws.</summary>
    protected virtual TState Teleport(TState state, Position destination) =>
        throw IMotionRules.Unsupported(this, nameof(Teleport));

    /// <summary>Returns the state after <see cref="ReducerContext.Push"/>. By default, it throws.</summary>
    /// <param name="state">The current state.</param>
    /// <param name="velocity">The velocity to add, in units per second.</param>
    protected virtual TState Push(TState state, Position velocity) =>
        throw IMotionRules.Unsupported(this, nameof(Push));

    /// <summary>Returns the input that moves a bot straight toward a point. By default, it throws.</summary>
    protected virtual TInput Steer(in TState state, Position target) => throw IMotion.CannotSteer(this);

    /// <summary>
    /// Whether a bot's last input still takes it to a point. It then keeps that input, which costs its viewers no
    /// update. Default false.
    /// </summary>
    protected virtual bool IsOnCourse(in TState state, TInput last, Position target) => false;

    /// <summary>For a step of a <see cref="Body"/>: this motion at the running game's tick rate. Any thread.</summary>
    /// <param name="step">Receives the tables, the seat and the time of the running step or reducer.</param>
    protected Motion<TState, TInput> InRunningGame(out StepContext step)
    {
        var ctx = ReducerContext.Current;
        step = new(ctx.Db, ctx.Sender, ctx.WorldTimeMs) { Avatars = IsFlat ? ctx.Db.SimulationState?.Avatars : null };
        var rateHz = ctx.Db.Definition.Motion!.TickRateHz;
        var motion = _atOtherRate ?? this;
        if (motion._tickRateHz == rateHz)
            return motion;
        motion = (Motion<TState, TInput>)MemberwiseClone();
        motion._tickRateHz = rateHz;
        motion._atOtherRate = null;
        return _atOtherRate = motion;
    }

    /// <inheritdoc cref="IMotion.Complete"/>
    protected virtual void Complete(WorldBuilder world, IReadOnlyList<object>? modules) { }

    /// <inheritdoc cref="IMotion.GroundHeight"/>
    protected virtual int? GroundHeight(in StepContext step, int x, int z, int nearHeight) => nearHeight;

    /// <summary>
    /// Returns a state's position. If the state counts in 1/256 unit, use <see cref="Position.FromRaw"/>.
    /// </summary>
    protected abstract Position Position(in TState state);

    /// <inheritdoc/>
    void IMotion.Start(PeerId peer, Span<byte> state)
    {
        state.Clear();
        Write(state, Start(peer));
    }

    /// <inheritdoc/>
    void IMotionRules.Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, in StepContext step, Span<byte> next)
    {
        using var scope = BeginScope(step);
        var held = ReadInput(input);
        Write(next, Step(Read(state), held, step));
        WriteInput(next[StateBytes..], held);
    }

    /// <inheritdoc/>
    void IMotionRules.Release(ReadOnlySpan<byte> state, Span<byte> input)
    {
        using var scope = BeginScope();
        WriteInput(input, Release(Read(state)));
    }

    /// <inheritdoc/>
    void IMotionRules.Conceal(Span<byte> state)
    {
        using var scope = BeginScope();
        Write(state, Conceal(Read(state)));
        if (FollowsOrders || ((IMotionRules)this).FollowsRows)
            WriteInput(state[StateBytes..], Release(Read(state)));
    }

    /// <inheritdoc/>
    void IMotion.Steer(ReadOnlySpan<byte> state, Position target, Span<byte> input)
    {
        using var scope = BeginScope();
        var last = ReadInput(state[StateBytes..]);
        WriteInput(input, IsOnCourse(Read(state), last, target) ? last : Steer(Read(state), target));
    }

    /// <inheritdoc/>
    int? IMotion.GroundHeight(in StepContext step, int x, int z, int nearHeight)
    {
        using var scope = BeginScope(step);
        return GroundHeight(step, x, z, nearHeight);
    }

    /// <inheritdoc/>
    void IMotion.Interpolate(ReadOnlySpan<byte> previous, double fraction, Span<byte> state)
    {
        foreach (var field in _smoothFields)
            field.Interpolate(previous, fraction, state);
    }

    /// <inheritdoc/>
    void IMotion.Complete(WorldBuilder world, IReadOnlyList<object>? modules)
    {
        Complete(world, modules);
        _meter = GetType().Assembly == typeof(Game).Assembly ? null : new StepMeter(world.Budget);
        _isWoven = StepMeter.IsWoven(GetType());
        if (ReachPerTick is not > 0 && this is not Still)
        {
            throw new InvalidOperationException(
                $"{GetType().Name}.ReachPerTick is {ReachPerTick}; it must be above 0. Return the top speed in units "
                    + "per second divided by the tick rate, as in 12.0 / TickRateHz."
            );
        }
    }

    /// <inheritdoc/>
    Position IMotionRules.Position(ReadOnlySpan<byte> state) =>
        _isWoven ? PositionOf(Read(state)) : Position(Read(state));

    /// <inheritdoc/>
    int IMotionRules.Reach(ReadOnlySpan<byte> state) => RawReach(Read(state));

    /// <inheritdoc/>
    void IMotionRules.Teleport(Span<byte> state, Position destination) =>
        Write(state, Teleport(Read(state), destination));

    /// <inheritdoc/>
    void IMotionRules.Push(Span<byte> state, Position velocity) => Write(state, Push(Read(state), velocity));

    /// <inheritdoc/>
    void IMotionRules.Normalize(Span<byte> state) => _states?.Apply(state);

    /// <inheritdoc/>
    long IMotion.Restore(PeerId peer, Database world, Span<byte> state) =>
        StoredPositions.Restore(this, peer, world, state);

    /// <inheritdoc/>
    void IMotion.Keep(Transactor transactor, PeerId peer, ReadOnlySpan<byte> state, long timeMs) =>
        StoredPositions.Keep(this, transactor, peer, state, timeMs);

    private static T Read<T>(ReadOnlySpan<byte> bytes, MotionNormalizer? normalizer)
        where T : unmanaged
    {
        var value = MemoryMarshal.Read<T>(bytes);
        normalizer?.Apply(MemoryMarshal.AsBytes(new Span<T>(ref value)));
        return value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private TState Read(ReadOnlySpan<byte> state) =>
        _states is null ? MemoryMarshal.Read<TState>(state) : Read<TState>(state, _states);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private TInput ReadInput(ReadOnlySpan<byte> input) =>
        _inputs is null ? MemoryMarshal.Read<TInput>(input) : Read<TInput>(input, _inputs);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Write(Span<byte> bytes, in TState state)
    {
        MemoryMarshal.Write(bytes, state);
        _states?.Apply(bytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void WriteInput(Span<byte> bytes, in TInput input)
    {
        MemoryMarshal.Write(bytes, input);
        _inputs?.Apply(bytes);
    }

    /// <summary>Only a world's meter has a clock, so only steps in a world are throttled, for each player.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private StepScope BeginScope(in StepContext step = default) =>
        _meter is null ? default : (step.Meter ?? _meter).BeginShort(step.Throttle ?? _throttle);

    private Position PositionOf(in TState state)
    {
        using var scope = BeginScope();
        return Position(state);
    }

    private int RawReach(in TState state)
    {
        using var scope = BeginScope();
        return (int)Math.Min(Math.Ceiling(Reach(state) * Egregore.Position.RawPerUnit), int.MaxValue);
    }

    /// <summary>FNV-1a of all states of a walk whose inputs are drawn from that same hash.</summary>
    private ushort HashTrialWalk()
    {
        using var scope = _meter is null ? default : _meter.Begin();
        var hash = 2166136261;
        Span<byte> state = stackalloc byte[StateBytes];
        Write(state, Start(default));
        Span<byte> input = stackalloc byte[InputSizeBytes];
        for (var tick = 0; tick < TrialTicks; tick++)
        {
            for (var i = 0; tick % TrialHoldTicks == 0 && i < input.Length; i++)
                input[i] = (byte)((hash *= 16777619) >> 24);
            Write(state, Step(Read(state), ReadInput(input), default));
            foreach (var one in state)
                hash = (hash ^ one) * 16777619;
        }

        return (ushort)(hash >> 16);
    }
}
