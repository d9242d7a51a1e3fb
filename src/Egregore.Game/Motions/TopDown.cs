using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.World;
using static Egregore.MotionEffects;

namespace Egregore;

/// <summary>Players walk on a plane seen from above, in any direction, at one speed.</summary>
/// <remarks>
/// A player who walks straight at a wall within half a unit of its corner slides around it. A push carries a player
/// about a sixth of its velocity per second.
/// </remarks>
public sealed class TopDown : Motion<TopDownState, TopDownInput>, ICollidingMotion
{
    private const int Unit = 256;
    private const int CornerMax = Unit / 2;

    private bool _hasObstacles;

    /// <summary>The speed in units per second, 1 to 100. Default 6.</summary>
    public int Speed { get; init; } = 6;

    /// <summary>The world's width in units, 1 to 10,000. Default 100. A <see cref="Map"/> replaces it.</summary>
    public int Width
    {
        get => Map?.Width ?? field;
        init;
    } = 100;

    /// <summary>The world's height in units, 1 to 10,000. Default 100. A <see cref="Map"/> replaces it.</summary>
    public int Height
    {
        get => Map?.Height ?? field;
        init;
    } = 100;

    /// <summary>Walls, doors and spawn points. A player is a square of 3/4 unit. Default null: none.</summary>
    public TileMap? Map { get; init; }

    /// <summary>Whether players and bots block each other. Default false: they pass through each other.</summary>
    public bool SolidPlayers { get; init; }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override ushort Fingerprint =>
        (ushort)((Map?.Hash(base.Fingerprint) ?? base.Fingerprint) + (_hasObstacles ? 1 : 0) + (SolidPlayers ? 2 : 0));

    int ICollidingMotion.ObstacleGravity => 0;

    /// <inheritdoc/>
    protected override double ReachPerTick => Reach(default);

    /// <inheritdoc/>
    /// <remarks>A step rounds the input's length down, which makes some directions up to 1/127 faster.</remarks>
    protected override double Reach(in TopDownState state) =>
        (
            (Boosted(Speed, state.BoostPercent) * 128 / (127 * TickRateHz))
            + ((Math.Abs((int)state.RawPushX) + Math.Abs((int)state.RawPushY)) / TickRateHz)
            + 1
        ) / (double)Unit;

    /// <summary>
    /// Spawns a player at a random one of the map's spawn points, or else in the middle third of the world.
    /// </summary>
    protected override TopDownState Start(PeerId peer) =>
        Map?.Spawns is { } spawns
            ? Teleport(default, spawns[(int)((uint)peer.Low % (uint)spawns.Count)])
            : new(Middle(Width, (uint)peer.Low), Middle(Height, (uint)(peer.Low >> 32)));

    /// <summary>Moves a row's body by one of the game's ticks. Call it in a <c>[Step]</c>.</summary>
    /// <example><code>hero with { Body = Walk.Step(hero.Body, pad.Move, speed: pad.Run ? 12 : 6) }</code></example>
    /// <param name="body">The body before the tick.</param>
    /// <param name="move">Where it walks.</param>
    /// <param name="speed">In units per second, 0 to 100. Default: <see cref="Speed"/>.</param>
    public Body Step(Body body, Stick move, double? speed = null) =>
        ForBody(out var step).Walk(TopDownState.Of(body), new(move), RawSpeed(speed ?? Speed), step).ToBody();

    internal TopDown ForBody(out StepContext step) => (TopDown)InRunningGame(out step);

    /// <summary>In 1/256 unit per second.</summary>
    internal int SpeedOf(in TopDownState state) => Boosted(Speed, state.BoostPercent);

    /// <inheritdoc/>
    protected override TopDownState Step(TopDownState state, TopDownInput input, in StepContext step) =>
        Walk(state, input, SpeedOf(state), step);

    /// <summary>Simulates one tick, also for <see cref="ClickToMove"/>.</summary>
    internal TopDownState Walk(TopDownState state, TopDownInput input, int rawSpeed, in StepContext step)
    {
        var (x, y) = Within(state.RawX, state.RawY);
        if (Map?.FindWayOut(step, x, y, Math.Min(HalfWidth, Speed * Unit / TickRateHz)) is var (outX, outY))
            return state with { RawX = x + outX, RawY = y + outY };
        var (dx, dy) = Wish(state, input, rawSpeed, TickRateHz);
        (dx, dy) = (dx + (state.RawPushX / TickRateHz), dy + (state.RawPushY / TickRateHz));
        if (Map is not null && dy == 0)
            (dx, dy) = RoundCorner(dx, Map.Sidestep(step, Around(x), Around(y), dx, isVertical: false, CornerMax));
        else if (Map is not null && dx == 0)
            (dy, dx) = RoundCorner(dy, Map.Sidestep(step, Around(y), Around(x), dy, isVertical: true, CornerMax));

        dx = Map?.Sweep(step, Around(x), Around(y), dx, isVertical: false) ?? dx;
        x = Within(x + SweepObstacles(step, x, y, 0, dx), y).X;
        dy = Map?.Sweep(step, Around(y), Around(x), dy, isVertical: true) ?? dy;
        y = Within(x, y + SweepObstacles(step, x, y, 1, dy)).Y;
        return state with
        {
            RawX = x,
            RawY = y,
            RawPushX = Slowed(state.RawPushX, TickRateHz),
            RawPushY = Slowed(state.RawPushY, TickRateHz),
            StunMs = Elapsed(state.StunMs, TickRateHz),
        };

        static (int, int) Around(int centre) => (centre - HalfWidth, centre + HalfWidth);

        // The sideways distance is subtracted from the forward distance, so rounding a corner adds no speed.
        static (int Ahead, int Aside) RoundCorner(int distance, int shift)
        {
            var lateral = Math.Clamp(shift, -Math.Abs(distance), Math.Abs(distance));
            return (distance - (Math.Sign(distance) * Math.Abs(lateral)), lateral);
        }
    }

    void ICollidingMotion.ExpectObstacles() => _hasObstacles = true;

    bool ICollidingMotion.IsSolid(in StepContext step, int x, int y, int z) =>
        (uint)x >= Width || (uint)y >= Height || Map?.StopsObstacles(step, x, y, hasPlatforms: false) == true;

    Extent ICollidingMotion.BoxOf(ReadOnlySpan<byte> state)
    {
        var own = MemoryMarshal.Read<TopDownState>(state);
        return BoxAt(own.RawX, own.RawY);
    }

    Position ICollidingMotion.WishOf(ReadOnlySpan<byte> state)
    {
        var input = MemoryMarshal.Read<TopDownInput>(state[^InputSizeBytes..]);
        var own = MemoryMarshal.Read<TopDownState>(state);
        var (x, y) = Wish(own, input, SpeedOf(own), ticksPerSecond: 1);
        return Egregore.Position.FromRaw(x, y, 0);
    }

    private static Extent BoxAt(int x, int y) => Box(x, y - HalfWidth, y + HalfWidth);

    private static (int X, int Y) Wish(in TopDownState state, TopDownInput input, int rawSpeed, int ticksPerSecond)
    {
        // A key gives 127 in one direction; two keys are no faster than one.
        var length = (int)Math.Sqrt((input.X * input.X) + (input.Y * input.Y));
        var full = Math.Max(length, sbyte.MaxValue) * ticksPerSecond;
        var speed = state.StunMs > 0 ? 0 : rawSpeed;
        return (input.X * speed / full, input.Y * speed / full);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int SweepObstacles(in StepContext step, int x, int y, int axis, int distance)
    {
        distance = Sweep(step, BoxAt(x, y), axis, distance);
        return SolidPlayers ? SweepPlayers(step, x, y, 2 * HalfWidth, axis, distance) : distance;
    }

    /// <summary>Ends a push; a stun and a boost continue.</summary>
    protected override TopDownState Teleport(TopDownState state, Position destination)
    {
        var (x, y) = Within(destination.RawX, destination.RawY);
        return new TopDownState(x, y, StunMs: state.StunMs, BoostPercent: state.BoostPercent);
    }

    /// <inheritdoc/>
    protected override TopDownState Push(TopDownState state, Position velocity) =>
        state with
        {
            RawPushX = Added(state.RawPushX, velocity.RawX),
            RawPushY = Added(state.RawPushY, velocity.RawY),
        };

    /// <inheritdoc/>
    protected override TopDownInput Steer(in TopDownState state, Position target) => InputToward(state, target);

    /// <inheritdoc/>
    protected override bool IsOnCourse(in TopDownState state, TopDownInput last, Position target)
    {
        var (dx, dy) = ((long)target.RawX - state.RawX, (long)target.RawY - state.RawY);
        var (ahead, aside) = (((dx * last.X) + (dy * last.Y)) / 127, ((dx * last.Y) - (dy * last.X)) / 127);
        return last.Buttons == TopDownButtons.None
            && (last.X * last.X) + (last.Y * last.Y) >= 126 * 126
            && ahead > Boosted(Speed, state.BoostPercent) / TickRateHz
            && Math.Abs(aside) <= Math.Max(Unit / 16, ahead / 32);
    }

    internal TopDownInput InputToward(in TopDownState state, Position target, int? rawSpeed = null)
    {
        var (dx, dy) = ((double)target.RawX - state.RawX, (double)target.RawY - state.RawY);
        // The last step is shorter, so that it ends at the target.
        var step = Math.Max(1, (rawSpeed ?? SpeedOf(state)) / TickRateHz);
        var scale = sbyte.MaxValue / Math.Max(Math.Sqrt((dx * dx) + (dy * dy)), step);
        return new TopDownInput((sbyte)Math.Round(dx * scale), (sbyte)Math.Round(dy * scale));
    }

    /// <inheritdoc/>
    protected override int? GroundHeight(in StepContext step, int x, int z, int nearHeight) =>
        (uint)x < Width && (uint)z < Height && Map?.IsWalkable(step, x, z) != false ? 0 : null;

    /// <inheritdoc/>
    protected override Position Position(in TopDownState state) => Egregore.Position.FromRaw(state.RawX, state.RawY, 0);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private (int X, int Y) Within(int x, int y) => (Math.Clamp(x, 0, Width * Unit), Math.Clamp(y, 0, Height * Unit));

    private static int Middle(int size, uint random) =>
        (size * Unit / 3) + (int)(random % (uint)Math.Max(1, size * Unit / 3));
}

/// <summary>The state of a player in a <see cref="TopDown"/> game.</summary>
/// <param name="RawX">The distance from the left edge, in 1/256 unit.</param>
/// <param name="RawY">The distance from the top edge, in 1/256 unit.</param>
/// <param name="RawPushX">The remaining velocity from pushes, in 1/256 unit per second.</param>
/// <param name="RawPushY">The remaining velocity from pushes, in 1/256 unit per second.</param>
/// <param name="StunMs">For this many more milliseconds, input has no effect.</param>
/// <param name="BoostPercent">The change of speed, -100 to 400 percent. It lasts until a reducer resets it.</param>
public readonly record struct TopDownState(
    int RawX,
    int RawY,
    [property: EditorBrowsable(EditorBrowsableState.Never)] short RawPushX = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] short RawPushY = 0,
    ushort StunMs = 0,
    short BoostPercent = 0
)
{
    internal static TopDownState Of(in Body body) =>
        new(body.At.RawX, body.At.RawY, Added(0, body.Velocity.RawX), Added(0, body.Velocity.RawY));

    internal Body ToBody() => new(Position.FromRaw(RawX, RawY, 0), Position.FromRaw(RawPushX, RawPushY, 0));
}

/// <summary>A <see cref="TopDown"/> player's input. The motion reads X and Y, and <c>OnTick</c> the rest.</summary>
/// <remarks>Clients quantize it like a <see cref="Stick"/> and an <see cref="Egregore.Aim"/>.</remarks>
/// <param name="X">The direction of movement, -127 to 127; positive is right.</param>
/// <param name="Y">The direction of movement, -127 to 127; positive is down.</param>
/// <param name="Aim">256 for a turn, clockwise from the right. Changes cost traffic, so set it with a button.</param>
/// <param name="Buttons">The buttons that are held down.</param>
public readonly record struct TopDownInput(
    [field: Analog(AnalogKind.Stick)] sbyte X,
    sbyte Y,
    [field: Analog(AnalogKind.Aim)] byte Aim = 0,
    TopDownButtons Buttons = TopDownButtons.None
)
{
    /// <summary>The input of a stick and an aim, as in <c>new TopDownInput(Stick.Of(x, y))</c>.</summary>
    public TopDownInput(Stick move, Aim aim = default, TopDownButtons buttons = TopDownButtons.None)
        : this(move.X, move.Y, (byte)((aim.Angle + 128) >> 8), buttons) { }
}

/// <summary>The buttons of a <see cref="TopDownInput"/>. The game defines what they do.</summary>
[Flags]
public enum TopDownButtons : byte
{
    /// <summary>No button.</summary>
    None = 0,

    /// <summary>The game's main action, such as a shot.</summary>
    Primary = 1,

    /// <summary>Its second action.</summary>
    Secondary = 2,

    /// <summary>Its third action.</summary>
    Tertiary = 4,

    /// <summary>Uses something.</summary>
    Interact = 8,
}
