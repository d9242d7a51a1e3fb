using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.World;
using static Egregore.MotionEffects;

namespace Egregore;

/// <summary>
/// Players run and jump in a world seen from the side. They stand on the ground and on platforms, which they can jump
/// onto from below.
/// </summary>
/// <remarks>
/// It forgives near misses, as Celeste does. A jump works for 100 ms after the player has left the ground (coyote
/// time), and if it is pressed up to 100 ms before landing (jump buffer). A head that clips a corner by a quarter unit
/// passes it.
/// </remarks>
public sealed class Platformer : Motion<PlatformerState, PlatformerInput>, ICollidingMotion
{
    private const int Unit = 256;
    private const int FallSecondsMax = 1;
    private const int BodyHeight = 224;
    private const int GraceMs = 100;
    private const int CornerMax = Unit / 4;

    private bool _hasObstacles;

    /// <summary>The horizontal speed in units per second, 1 to 100. Default 8.</summary>
    public int Speed { get; init; } = 8;

    /// <summary>The height of a jump in units, 1 to 100. Default 4.</summary>
    public int JumpHeight { get; init; } = 4;

    /// <summary>The downward acceleration in units per second squared, 2 to 1,000. Default 40.</summary>
    public int Gravity { get; init; } = 40;

    /// <summary>The world's width in units, 1 to 10,000. Default 100. A <see cref="Map"/> replaces it.</summary>
    public int Width
    {
        get => Map?.Width ?? field;
        init;
    } = 100;

    /// <summary>
    /// The distance from the top edge to the ground in units, 1 to 10,000. Default 20. A <see cref="Map"/> replaces it.
    /// </summary>
    public int Height
    {
        get => Map?.Height ?? field;
        init;
    } = 20;

    /// <summary>
    /// Walls, doors, platforms and spawn points. A player is 3/4 unit wide and 7/8 unit high. Default null: none.
    /// </summary>
    public TileMap? Map { get; init; }

    /// <summary>The platforms that players can stand on, besides the ground. Default: none.</summary>
    public ImmutableArray<Platform> Platforms { get; init; } = [];

    /// <summary>Whether players and bots block and stand on each other. Default false: they do not.</summary>
    public bool SolidPlayers { get; init; }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override ushort Fingerprint
    {
        get
        {
            var hash = base.Fingerprint + (_hasObstacles ? 1 : 0) + (SolidPlayers ? 2 : 0);
            foreach (var (x, y, width) in Platforms)
                hash = (((((hash * 251) + x) * 251) + y) * 251) + width;
            return Map?.Hash(hash) ?? (ushort)hash;
        }
    }

    /// <inheritdoc/>
    protected override double ReachPerTick => Reach(default);

    int ICollidingMotion.ObstacleGravity => Math.Min(Gravity, 100);

    // All speeds are in 1/256 unit per tick.
    private int GravityPerTick => Math.Max(1, Gravity * Unit / (TickRateHz * TickRateHz));

    // The initial speed v for which v + (v - g) + (v - 2g) + ... reaches the jump height.
    private int JumpSpeed =>
        ((int)IntegerMath.Sqrt((ulong)(GravityPerTick * (GravityPerTick + (8L * JumpHeight * Unit)))) - GravityPerTick)
        / 2;

    private int FallSpeedMax => GravityPerTick * TickRateHz * FallSecondsMax;

    private int RiseSpeedMax => Math.Max(JumpSpeed, short.MaxValue / TickRateHz);

    /// <inheritdoc/>
    protected override double Reach(in PlatformerState state) =>
        (
            ((Boosted(Speed, state.BoostPercent) + Math.Abs((int)Added(state.RawPushX, 0))) / TickRateHz)
            + CornerMax
            + Math.Max(Math.Max(JumpSpeed, FallSpeedMax), -Math.Max(state.RawFall, -RiseSpeedMax))
            + 1
        ) / (double)Unit;

    /// <summary>
    /// Spawns a player at a random one of the map's spawn points, or else on the ground in the middle third.
    /// </summary>
    protected override PlatformerState Start(PeerId peer) =>
        Map?.Spawns is { } spawns && spawns[(int)((uint)peer.Low % (uint)spawns.Count)] is var spawn
            ? new(spawn.RawX, spawn.RawY + (Unit / 2), 0)
            : new((Width * Unit / 3) + (int)((uint)peer.Low % (uint)Math.Max(1, Width * Unit / 3)), Height * Unit, 0);

    /// <summary>Moves a row's body by one of the game's ticks. Call it in a <c>[Step]</c>.</summary>
    /// <example><code>hero with { Body = Run.Step(hero.Body, pad.Move, pad.Jump) }</code></example>
    /// <param name="body">The body before the tick.</param>
    /// <param name="move">Where it runs. Only X counts.</param>
    /// <param name="jump">Whether the button is held down.</param>
    /// <param name="speed">In units per second, 0 to 100. Default: <see cref="Speed"/>.</param>
    public Body Step(Body body, Stick move, bool jump, double? speed = null)
    {
        var motion = (Platformer)InRunningGame(out var step);
        var (at, velocity, memory) = body;
        var state = new PlatformerState(at.RawX, at.RawY, velocity.RawY / motion.TickRateHz, velocity.RawX)
        {
            // A late jump must not replace an upward push.
            CoyoteMs = velocity.RawY < 0 ? default : (ushort)memory.A,
            JumpBufferMs = (ushort)memory.B,
        };
        state = motion.Run(state, new(move.X, jump ? (byte)1 : (byte)0), RawSpeed(speed ?? Speed), step);
        velocity = Egregore.Position.FromRaw(state.RawPushX, state.RawFall * motion.TickRateHz, 0);
        return new(Position(state), velocity, new(state.CoyoteMs, state.JumpBufferMs));
    }

    /// <inheritdoc/>
    protected override PlatformerState Step(PlatformerState state, PlatformerInput input, in StepContext step) =>
        Run(state, input, Boosted(Speed, state.BoostPercent), step);

    private PlatformerState Run(PlatformerState state, PlatformerInput input, int rawSpeed, in StepContext step)
    {
        var x = Math.Clamp(state.RawX, 0, Width * Unit);
        var y = Math.Clamp(state.RawY, 0, Height * Unit);
        if (Map?.FindWayOut(step, x, y - 1, Math.Min(HalfWidth, Speed * Unit / TickRateHz)) is var (outX, outY))
            return state with { RawX = x + outX, RawY = y + outY, RawFall = 0 };
        var fall = Math.Clamp(state.RawFall, -RiseSpeedMax, FallSpeedMax);
        var push = Added(state.RawPushX, 0);
        if (state.StunMs > 0)
            input = default;
        var isGrounded = fall >= 0 && MoveVertically(step, x, y, 1) == 0;
        var coyoteMs = isGrounded ? (ushort)GraceMs : state.CoyoteMs;
        var bufferMs = input.Jump != 0 ? (ushort)GraceMs : state.JumpBufferMs;
        var jumps = coyoteMs > 0 && bufferMs > 0 && state.StunMs == 0;
        fall =
            jumps ? -JumpSpeed
            : isGrounded ? 0
            : Math.Min(fall + GravityPerTick, FallSpeedMax);

        var wish = Math.Max(input.X, (sbyte)-sbyte.MaxValue);
        var dx = (wish * rawSpeed / (sbyte.MaxValue * TickRateHz)) + (push / TickRateHz);
        x = MoveHorizontally(step, x, y, dx);
        if (fall < 0 && Map is not null)
        {
            var shift = Map.Sidestep(step, (y - BodyHeight, y), (x - HalfWidth, x + HalfWidth), fall, true, CornerMax);
            x = shift * dx < 0 ? x : MoveHorizontally(step, x, y, shift);
        }

        var dy = MoveVertically(step, x, y, fall);
        var isStopped = dy != fall || (fall > 0 && MoveVertically(step, x, y + dy, 1) == 0);
        return state with
        {
            RawX = x,
            RawY = y + dy,
            RawFall = isStopped ? 0 : fall,
            RawPushX = Slowed(push, TickRateHz),
            StunMs = Elapsed(state.StunMs, TickRateHz),
            CoyoteMs =
                jumps ? default
                : isGrounded ? coyoteMs
                : Elapsed(coyoteMs, TickRateHz),
            JumpBufferMs =
                jumps ? default
                : input.Jump != 0 ? bufferMs
                : Elapsed(bufferMs, TickRateHz),
        };
    }

    /// <summary>Ends a fall and a push; a stun and a boost continue.</summary>
    protected override PlatformerState Teleport(PlatformerState state, Position destination) =>
        state with
        {
            RawX = Math.Clamp(destination.RawX, 0, Width * Unit),
            RawY = Math.Clamp(destination.RawY, 0, Height * Unit),
            RawFall = 0,
            RawPushX = 0,
            CoyoteMs = 0,
        };

    /// <summary>A vertical push replaces the speed of a fall, so that a jump pad always has the same effect.</summary>
    protected override PlatformerState Push(PlatformerState state, Position velocity) =>
        state with
        {
            RawPushX = Added(state.RawPushX, velocity.RawX),
            RawFall = velocity.RawY == 0 ? state.RawFall : Added(0, velocity.RawY) / TickRateHz,
            CoyoteMs = velocity.RawY == 0 ? state.CoyoteMs : default,
        };

    /// <summary>Runs toward the target, and jumps if it is higher, or if a wall is in the way.</summary>
    protected override PlatformerInput Steer(in PlatformerState state, Position target)
    {
        var dx = (long)target.RawX - state.RawX;
        var isWalled = Map?[(state.RawX >> 8) + Math.Sign(dx), (state.RawY - 1) >> 8] == '#';
        return new PlatformerInput(
            (sbyte)Math.Clamp(dx * sbyte.MaxValue / Unit, -sbyte.MaxValue, sbyte.MaxValue),
            isWalled || target.RawY < (long)state.RawY - Unit ? (byte)1 : (byte)0
        );
    }

    /// <inheritdoc/>
    protected override Position Position(in PlatformerState state) =>
        Egregore.Position.FromRaw(state.RawX, state.RawY, 0);

    void ICollidingMotion.ExpectObstacles() => _hasObstacles = true;

    bool ICollidingMotion.IsSolid(in StepContext step, int x, int y, int z)
    {
        foreach (var platform in Platforms)
        {
            if (y == platform.Y && x >= platform.X && x < platform.X + platform.Width)
                return true;
        }

        return (uint)x >= Width || y >= Height || Map?.StopsObstacles(step, x, y, hasPlatforms: true) == true;
    }

    Extent ICollidingMotion.BoxOf(ReadOnlySpan<byte> state)
    {
        var own = MemoryMarshal.Read<PlatformerState>(state);
        return Box(own.RawX, own.RawY - BodyHeight, own.RawY);
    }

    Position ICollidingMotion.WishOf(ReadOnlySpan<byte> state)
    {
        var own = MemoryMarshal.Read<PlatformerState>(state);
        var wish = own.StunMs > 0 ? 0 : MemoryMarshal.Read<PlatformerInput>(state[^InputSizeBytes..]).X;
        return Egregore.Position.FromRaw(wish * Boosted(Speed, own.BoostPercent) / sbyte.MaxValue, 0, 0);
    }

    /// <summary>The x at which a move ends.</summary>
    private int MoveHorizontally(in StepContext step, int x, int y, int distance)
    {
        var (across, along) = ((y - BodyHeight, y), (x - HalfWidth, x + HalfWidth));
        distance = Map?.Sweep(step, along, across, distance, isVertical: false) ?? distance;
        return Math.Clamp(x + SweepObstacles(step, x, y, 0, distance), 0, Width * Unit);
    }

    private int SweepObstacles(in StepContext step, int x, int y, int axis, int distance)
    {
        distance = Sweep(step, Box(x, y - BodyHeight, y), axis, distance);
        return SolidPlayers ? SweepPlayers(step, x, y, BodyHeight, axis, distance) : distance;
    }

    /// <summary>How far feet at a position can rise (negative) or fall, at most that distance.</summary>
    private int MoveVertically(in StepContext step, int x, int y, int distance)
    {
        distance = Math.Clamp(distance, -y, Ground(x, y) - y);
        distance = SweepObstacles(step, x, y, 1, distance);
        return Map?.Sweep(
            step,
            (y - BodyHeight, y),
            (x - HalfWidth, x + HalfWidth),
            distance,
            isVertical: true,
            distance > 0
        ) ?? distance;
    }

    /// <summary>The Y of the first platform or ground at or below a position.</summary>
    private int Ground(int x, int y)
    {
        var ground = Height * Unit;
        foreach (var platform in Platforms)
        {
            var top = platform.Y * Unit;
            if (top >= y && top < ground && x >= platform.X * Unit && x <= (platform.X + platform.Width) * Unit)
                ground = top;
        }

        return ground;
    }
}

/// <summary>A platform that players can stand on. All values are in whole units.</summary>
/// <param name="X">The position of its left end.</param>
/// <param name="Y">The position of its surface, measured down from the top edge of the world.</param>
/// <param name="Width">Its width.</param>
public readonly record struct Platform(int X, int Y, int Width);

/// <summary>The state of a player in a <see cref="Platformer"/>.</summary>
/// <param name="RawX">The distance of the feet from the left edge, in 1/256 unit.</param>
/// <param name="RawY">The distance of the feet from the top edge, in 1/256 unit.</param>
/// <param name="RawFall">The downward velocity, in 1/256 unit per tick; negative while the player rises.</param>
/// <param name="RawPushX">The remaining velocity from horizontal pushes, in 1/256 unit per second.</param>
/// <param name="StunMs">For this many more milliseconds, input has no effect.</param>
/// <param name="BoostPercent">The change of speed, -100 to 400 percent. It lasts until a reducer resets it.</param>
/// <param name="CoyoteMs">For this many more milliseconds, the player can jump although it has left the ground.</param>
/// <param name="JumpBufferMs">For this many more milliseconds, the player jumps as soon as it can.</param>
public readonly record struct PlatformerState(
    int RawX,
    int RawY,
    int RawFall,
    [property: EditorBrowsable(EditorBrowsableState.Never)] int RawPushX = 0,
    ushort StunMs = 0,
    short BoostPercent = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ushort CoyoteMs = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ushort JumpBufferMs = 0
);

/// <summary>A player's input. X is -127 (left) to 127 (right); set Jump to 1 to jump.</summary>
/// <remarks>Clients quantize X like a <see cref="Stick"/>.</remarks>
public readonly record struct PlatformerInput([field: Analog(AnalogKind.Axis)] sbyte X, byte Jump);
