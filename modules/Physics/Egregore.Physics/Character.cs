using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Physics.Internal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Physics;

#pragma warning disable EGGAME107 // It reads the bytes of numbers that are validated, so none is NaN.

/// <summary>
/// Players walk and jump through a 3D <see cref="Physics.Level"/>, as upright capsules. They climb slopes and steps,
/// ride on moving bodies, push bodies and each other, and are pushed. It needs the <see cref="PhysicsModule"/>.
/// </summary>
/// <remarks>
/// A character that falls off the level stops 64 units below it, so give the level an area that returns it. An invalid
/// setting stops the server from starting.
/// </remarks>
public sealed class Character : Motion<CharacterState, CharacterInput>, ICollidingMotion
{
    /// <summary>The limit of a character's speed along each axis, in units a second.</summary>
    internal const int SpeedMax = 60;

    /// <summary>The limit of the speed at which others carry or push it.</summary>
    internal const int ForcedSpeedMax = 30;

    // A jump still works this long after the character has left the ground.
    internal const int CoyoteMs = 100;
    private const int FallUnitsMax = 64;
    private const double SlopeDegreesDefault = 46;

    private readonly IReadOnlyList<HitBox>? _hitBoxes;

    /// <summary>Its default tick rate is 30 Hz.</summary>
    public Character() => TickRateHz = 30;

    /// <summary>The ground, the walls and the spawn points.</summary>
    public required Level Level { get; init; }

    /// <summary>The walking speed in units a second, 0.5 to 30. Default 6.</summary>
    public double Speed { get; init; } = 6;

    /// <summary>
    /// How fast it starts, turns and stops on the ground, in units a second squared, 1 to 1,000. Default 50.
    /// </summary>
    public double Acceleration { get; init; } = 50;

    /// <summary>The same in the air, 0 to 1,000. Default 15.</summary>
    public double AirAcceleration { get; init; } = 15;

    /// <summary>The height of a jump in units, 0 to 10. Default 1.25.</summary>
    public double JumpHeight { get; init; } = 1.25;

    /// <summary>The downward acceleration in units a second squared, 1 to 100. Default 20.</summary>
    public int Gravity { get; init; } = 20;

    /// <summary>The capsule's radius in units, 0.1 to 2. Default 0.4.</summary>
    public double Radius { get; init; } = 0.4;

    /// <summary>The capsule's height in units: at least 0.1 more than its width, and at most 8. Default 1.8.</summary>
    public double Height { get; init; } = 1.8;

    /// <summary>The highest step that it walks up, in units, from 0 to half its height. Default 0.35.</summary>
    public double StepHeight { get; init; } = 0.35;

    /// <summary>The steepest slope that it stands on, in degrees, 5 to 70. Default 46.</summary>
    public double SlopeDegrees
    {
        get;
        init => (field, Slope) = (value, SlopeOf(value));
    } = SlopeDegreesDefault;

    /// <summary>Whether players stop and push each other. Default true.</summary>
    public bool SolidPlayers { get; init; } = true;

    /// <summary>What rays can hit. Default: a sphere named <c>head</c> on top of a capsule named <c>body</c>.</summary>
    public IReadOnlyList<HitBox> HitBoxes
    {
        get =>
            _hitBoxes
            ??
            [
                new("head", RigidBody.Sphere(Egregore.Position.At(0, Height * 0.88), Math.Max(0.05, Height * 0.12))),
                new(
                    "body",
                    RigidBody.Capsule(
                        Egregore.Position.At(0, Height * 0.4),
                        Radius,
                        Math.Max(Height * 0.8, (2 * Radius) + 0.02)
                    )
                ),
            ];
        init => _hitBoxes = value;
    }

    /// <inheritdoc/>
    public override bool IsFlat => false;

    /// <inheritdoc/>
    public override INavMesh NavMesh => Level.NavMesh;

    /// <inheritdoc/>
    public override ushort Fingerprint
    {
        get
        {
            ReadOnlySpan<double> settings =
            [
                Speed,
                Acceleration,
                AirAcceleration,
                JumpHeight,
                Gravity,
                Radius,
                Height,
                StepHeight,
                SlopeDegrees,
                TickRateHz,
                SolidPlayers ? 1 : 0,
            ];
            return (ushort)(Fnv.Add(Level.Hash, MemoryMarshal.AsBytes(settings)) >> 16);
        }
    }

    int ICollidingMotion.ObstacleGravity => Gravity;

    /// <summary>The angle of the steepest slope in radians, and its cosine.</summary>
    internal Vector2 Slope { get; private init; } = SlopeOf(SlopeDegreesDefault);

    /// <inheritdoc/>
    protected override double ReachPerTick => Reach(default);

    private double JumpSpeed => Math.Sqrt(2 * Gravity * JumpHeight);

    bool ICollidingMotion.IsSolid(in StepContext step, int x, int y, int z) => false;

    Extent ICollidingMotion.BoxOf(ReadOnlySpan<byte> state)
    {
        var own = MemoryMarshal.Read<CharacterState>(state);
        var (x, y, z) = (own.FineX, own.FineY, own.FineZ);
        var (radius, height) = ((int)(Radius * Extent.PerUnit), (int)(Height * Extent.PerUnit));
        return new(x - radius, y, z - radius, x + radius, y + height, z + radius);
    }

    Position ICollidingMotion.WishOf(ReadOnlySpan<byte> state) => WishOf(state).ToPosition();

    /// <inheritdoc/>
    protected override void Complete(WorldBuilder world, IReadOnlyList<object>? modules)
    {
        var problem =
            modules?.OfType<PhysicsModule>().FirstOrDefault() is var module && modules is not null && module is null
                ? "it needs new PhysicsModule() in Game.Modules"
            : module is { Level: not null } or { Map: not null } or { IsSolid: not null }
                ? "its Level has the walls, so remove Level, Map and IsSolid from the PhysicsModule"
            : Check(nameof(Speed), Speed, 0.5, 30)
                ?? Check(nameof(Acceleration), Acceleration, 1, 1_000)
                ?? Check(nameof(AirAcceleration), AirAcceleration, 0, 1_000)
                ?? Check(nameof(JumpHeight), JumpHeight, 0, 10)
                ?? Check(nameof(Gravity), Gravity, 1, 100)
                ?? Check(nameof(Radius), Radius, 0.1, 2)
                ?? Check(nameof(Height), Height, Math.Round((2 * Radius) + 0.1, 6), 8)
                ?? Check(nameof(StepHeight), StepHeight, 0, Height / 2)
                ?? Check(nameof(SlopeDegrees), SlopeDegrees, 5, 70)
                ?? Level.Walkable.FindProblem(this)
                ?? HitBoxes
                    .Select(static box =>
                        box.Shape.FindProblem(8) is { } text ? $"the hit box {box.Name} is invalid: {text}" : null
                    )
                    .FirstOrDefault(static text => text is not null);
        if (problem is not null)
            throw new InvalidOperationException($"Character: {problem}.");
        // Even a client's own character walks by the kernel.
        Rapier.LoadInClients(world, levelWithout: PredictionLevel.None);

        static string? Check(string name, double value, double min, double max) =>
            value >= min && value <= max
                ? null
                : FormattableString.Invariant($"{name} is {value}; it must be {min} to {max}");
    }

    /// <summary>The capsule with its feet at a point. It keeps a gap to the ground.</summary>
    internal KernelBody CapsuleAt(Vec feet) =>
        new()
        {
            Kind = KernelBodyKinds.Capsule,
            Half = new((float)Radius, (float)((Height - CharacterMove.Skin) / 2), (float)Radius),
            At = new Vec(feet.X, feet.Y + ((Height + CharacterMove.Skin) / 2), feet.Z).ToFloats(),
            Rotation = Quaternion.Identity,
            Density = 1,
            Groups = (KernelBody.Players << 16) | KernelBody.Layers,
        };

    /// <summary>See <see cref="KernelBody.OfPlayer"/>. It reaches down to its feet.</summary>
    internal KernelBody AsBody(in CharacterState state)
    {
        var body = CapsuleAt(state.Feet - new Vec(0, CharacterMove.Skin, 0));
        body.Kind |= KernelBodyKinds.Upright;
        body.Velocity = (state.Velocity + state.Ground).ToFloats();
        body.Density = (float)(1 / KernelBody.VolumeOf(new Vec(body.Half), isRound: true));
        return body;
    }

    /// <summary>The velocity that the last input of a state asks for.</summary>
    internal Vec WishOf(ReadOnlySpan<byte> state) =>
        WishOf(MemoryMarshal.Read<CharacterState>(state), MemoryMarshal.Read<CharacterInput>(state[^InputSizeBytes..]));

    /// <inheritdoc/>
    protected override CharacterState Start(PeerId peer) =>
        Teleport(
            default,
            Level.Spawns is { Count: > 0 } spawns ? spawns[(int)((uint)peer.Low % (uint)spawns.Count)] : default
        );

    /// <summary>Moves a row's body by one of the game's ticks. Call it in a <c>[Step]</c>.</summary>
    /// <example><code>hero with { Body = Walk.Step(hero.Body, new(pad.Move.X, pad.Move.Y)) }</code></example>
    /// <param name="body">The body before the tick.</param>
    /// <param name="input">Where it walks, and whether it jumps.</param>
    /// <param name="speed">In units per second, 0 to 30. Default: <see cref="Speed"/>.</param>
    /// <remarks>Bodies in rows pass through each other, and push nothing.</remarks>
    /// <exception cref="InvalidOperationException">No character is the terrain of the game's controls.</exception>
    public Body Step(Body body, CharacterInput input, double? speed = null)
    {
        if (((IMotion)ReducerContext.Current.Db.Definition.Motion!).Terrain is not Character)
            throw new InvalidOperationException("Character.Step needs new Controls<TInput> { Terrain = character }.");
        var motion = (Character)InRunningGame(out var step);
        var state = CharacterState.Of(body);
        var share = speed is { } own ? (own > 0 ? Math.Min(own, 30) / Speed : 0) : 1;
        return motion.Walk(state, input, WishOf(state, input) * share, step).ToBody();
    }

    /// <inheritdoc/>
    protected override CharacterState Step(CharacterState state, CharacterInput input, in StepContext step) =>
        Walk(state, input, WishOf(state, input), step);

    private CharacterState Walk(CharacterState state, CharacterInput input, Vec wish, in StepContext step)
    {
        var (seconds, tickMs) = (1.0 / TickRateHz, (1_000 + (TickRateHz / 2)) / TickRateHz);
        var velocity = state.Velocity;
        var grip = state is { IsGrounded: true, StunMs: 0 } ? Acceleration : AirAcceleration;
        var level = velocity.Level + (wish - velocity.Level).Limited(grip * seconds);
        var (used, airMs, rise) = (state.UsedButtons & input.Buttons, (int)state.AirMs, velocity.Y);
        if (
            (input.Buttons & ~used & CharacterButtons.Jump) != 0
            && airMs <= CoyoteMs
            && state.StunMs == 0
            && JumpHeight > 0
        )
        {
            (used, airMs, rise) = (used | CharacterButtons.Jump, CoyoteMs + 1, JumpSpeed + Math.Max(0, state.Ground.Y));
        }

        var move = new CharacterMove(
            this,
            state,
            wish,
            new Vec(level.X, airMs == 0 ? 0 : rise, level.Z),
            isGrounded: airMs == 0
        );
        move.Run(step);
        var floor = Level.Bottom - FallUnitsMax;
        if (move.Feet.Y <= floor)
            move.Land(floor);
        return state.With(move.Feet, move.Velocity, move.Ground) with
        {
            Yaw = input.Yaw,
            Pitch = Math.Clamp(input.Pitch, (short)-16_384, (short)16_384),
            StunMs = (ushort)Math.Max(0, state.StunMs - tickMs),
            AirMs = (ushort)(move.IsGrounded ? 0 : Math.Min(60_000, airMs + tickMs)),
            UsedButtons = used,
        };
    }

    /// <inheritdoc/>
    protected override double Reach(in CharacterState state) =>
        StepHeight
        + ((state.Velocity.Length + SpeedOf(state) + JumpSpeed + Gravity + (2 * ForcedSpeedMax)) / TickRateHz);

    /// <summary>The character goes on looking in the same direction.</summary>
    protected override CharacterInput Release(in CharacterState state) => new(0, 0, state.Yaw, state.Pitch);

    /// <summary>Stops the character; a stun and a boost continue.</summary>
    protected override CharacterState Teleport(CharacterState state, Position destination) =>
        state.With(new Vec(destination), default, default) with
        {
            AirMs = CoyoteMs + 1,
        };

    /// <summary>An upward push lifts the character off the ground.</summary>
    protected override CharacterState Push(CharacterState state, Position velocity) =>
        state.With(state.Feet, state.Velocity + new Vec(velocity), state.Ground) with
        {
            AirMs = velocity.Y > 0 ? Math.Max(state.AirMs, (ushort)(CoyoteMs + 1)) : state.AirMs,
        };

    /// <inheritdoc/>
    protected override CharacterInput Steer(in CharacterState state, Position target)
    {
        var offset = (new Vec(target) - state.Feet).Level;
        if (offset.Length < Radius / 4)
            return Release(state);
        // It slows down in time to stop at the target.
        var share = Math.Min(1, Math.Sqrt(Acceleration * offset.Length) / Math.Max(0.5, SpeedOf(state)));
        var yaw = DeterministicMath.ToInt(DeterministicMath.Atan2(-offset.X, -offset.Z) * 32_768 / Math.PI);
        return new(0, (sbyte)DeterministicMath.ToInt(-127 * share), (ushort)yaw, state.Pitch);
    }

    /// <inheritdoc/>
    protected override Position Position(in CharacterState state) => state.Position;

    private static Vector2 SlopeOf(double degrees) =>
        new((float)(degrees * Math.PI / 180), (float)DeterministicMath.Cos(degrees * Math.PI / 180));

    private double SpeedOf(in CharacterState state) =>
        Speed * (100 + Math.Clamp((int)state.BoostPercent, -100, 400)) / 100;

    private Vec WishOf(in CharacterState state, CharacterInput input)
    {
        if (state.StunMs > 0 || (input.X == 0 && input.Y == 0))
            return default;
        var (sin, cos) = (IntegerMath.Sin(input.Yaw), IntegerMath.Cos(input.Yaw));
        var direction = new Vec((input.X * cos) + (input.Y * sin), 0, (input.Y * cos) - (input.X * sin));
        return (direction * (1.0 / (127 * IntegerMath.One))).Limited(1) * SpeedOf(state);
    }
}
