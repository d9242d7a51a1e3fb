using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.World;
using static Egregore.BodyMemory;

namespace Egregore;

/// <summary>
/// Players name a destination, and walk there around walls, as in <c>new ClickToMove(new TopDown { Map = map })</c>.
/// </summary>
/// <remarks>
/// The path is part of the step, so the player's client and its viewers predict the whole walk from one input. If the
/// destination cannot be reached, the player goes as close to it as <see cref="TileMap.FindPath"/> gets. A teleport
/// ends the walk. In a game that hides players, viewers learn only the present direction. Each player's searches have
/// a budget. After several long ones in a row, the player heads straight for a new destination for a moment.
/// </remarks>
public sealed class ClickToMove : Motion<ClickToMoveState, ClickToMoveInput>, ICollidingMotion
{
    // A point counts as reached at this distance, in 1/256 unit.
    private const int Reached = 4;

    // A concealed walk leads to a point this many times the input away: about 16 units.
    private const int DecoyScale = 32;

    // A TopDownState, and then a TopDownInput.
    private const int WalkerBytes = 20;

    // About half of the longest search on open ground.
    private const int TileReadsPerSecond = 4_000;
    private const int SearchBurstSeconds = 4;
    private const int SearchPauseSecondsMax = 2;

    private readonly TopDown _walking;

    /// <param name="walking">The map, the speed, the tick rate and the other rules of walking.</param>
    public ClickToMove(TopDown walking) =>
        (_walking, TickRateHz, RewindMs) = (walking, walking.TickRateHz, walking.RewindMs);

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override bool FollowsOrders => true;

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override ushort Fingerprint => (ushort)~_walking.Fingerprint;

    int ICollidingMotion.ObstacleGravity => 0;

    /// <inheritdoc/>
    protected override double ReachPerTick => Reach(default);

    private IMotion Walking => _walking;

    /// <inheritdoc/>
    protected override double Reach(in ClickToMoveState state) =>
        Walking.Reach(Bytes(state.Walker, stackalloc byte[WalkerBytes])) / (double)Egregore.Position.RawPerUnit;

    /// <inheritdoc/>
    protected override ClickToMoveState Start(PeerId peer)
    {
        Span<byte> walker = stackalloc byte[WalkerBytes];
        Walking.Start(peer, walker);
        return default(ClickToMoveState).With(walker);
    }

    /// <summary>Moves a row's body by one of the game's ticks. Call it in a <c>[Step]</c>.</summary>
    /// <example><code>hero with { Body = Walk.Step(hero.Body, pad.Order) }</code></example>
    /// <param name="body">The body before the tick.</param>
    /// <param name="order">A new destination, or the default value to walk on.</param>
    /// <param name="speed">In units per second, 0 to 100. Default: that of its <see cref="TopDown"/>.</param>
    public Body Step(Body body, ClickToMoveInput order, double? speed = null)
    {
        var walking = _walking.ForBody(out var step);
        return Walk(ClickToMoveState.Of(body), order, walking, MotionEffects.RawSpeed(speed ?? walking.Speed), step)
            .ToBody();
    }

    /// <inheritdoc/>
    protected override ClickToMoveState Step(ClickToMoveState state, ClickToMoveInput input, in StepContext step) =>
        Walk(state, input, _walking, _walking.SpeedOf(state.Walker), step);

    private ClickToMoveState Walk(
        ClickToMoveState state,
        ClickToMoveInput input,
        TopDown walking,
        int rawSpeed,
        in StepContext step
    )
    {
        if (input == new ClickToMoveInput(state.RawX, state.RawY))
            state = state.Stopped;
        else if (input != default && input != new ClickToMoveInput(state.RawOrderX, state.RawOrderY))
            state = Head(state with { RawOrderX = input.RawX, RawOrderY = input.RawY }, OrderOf(input));
        if (state.SearchTicks > 0)
            state = state with { SearchTicks = (ushort)(state.SearchTicks - 1) };
        if (state.NeedsPath != 0 && state.SearchTicks <= SearchBurstSeconds * walking.TickRateHz)
            state = Plan(state, isOrder: true, walking.TickRateHz, step);
        var keys =
            state.WayX == 0
                ? default
                : walking.InputToward(state.Walker, PointOf(state, state.WayX, state.WayY), rawSpeed);
        var next = state.With(walking.Walk(state.Walker, keys, rawSpeed, step));
        // The order is forgotten only after its release, so a held button causes no further searches.
        if (state.WayX == 0)
            return input == default ? next with { RawOrderX = 0, RawOrderY = 0 } : next;
        var (here, way) = (Position(next), PointOf(state, state.WayX, state.WayY));
        var hasArrived = here.IsWithinRaw(Reached, way);
        if (hasArrived && (state.WayX, state.WayY) == (state.EndX, state.EndY))
            return next.Stopped;
        if (next.NeedsPath != 0)
            return next;
        // A door has closed, or a push has put a wall in the way.
        var isBlocked = here == Position(state) && _walking.Map?.IsWalkable(step, here, way) == false;
        if (!hasArrived && !isBlocked)
            return next;
        next = Plan(next, isOrder: false, walking.TickRateHz, step);
        return isBlocked && (next.WayX, next.WayY) == (state.WayX, state.WayY) ? next.Stopped : next;
    }

    /// <summary>Replaces the destination by a point straight ahead, so that the walk seems to go on.</summary>
    protected override ClickToMoveState Conceal(in ClickToMoveState state)
    {
        var keys =
            state.WayX == 0 ? default : _walking.InputToward(state.Walker, PointOf(state, state.WayX, state.WayY));
        var walker = state.Stopped with { RawOrderX = 0, RawOrderY = 0, SearchTicks = 0 };
        for (var scale = DecoyScale; scale > 0 && keys != default; scale--)
        {
            var (x, y) = (state.RawX + (keys.X * scale), state.RawY + (keys.Y * scale));
            if (x <= 0 || y <= 0 || x >= _walking.Width << 8 || y >= _walking.Height << 8)
                continue;
            var decoy = walker with { RawOrderX = x, RawOrderY = y };
            return Head(decoy, Egregore.Position.FromRaw(x, y, 0)) with { NeedsPath = 0 };
        }

        return walker;
    }

    /// <inheritdoc/>
    protected override ClickToMoveState Teleport(ClickToMoveState state, Position destination)
    {
        var walker = Bytes(state.Walker, stackalloc byte[WalkerBytes]);
        Walking.Teleport(walker, destination);
        return state.With(walker).Stopped;
    }

    /// <inheritdoc/>
    protected override ClickToMoveState Push(ClickToMoveState state, Position velocity)
    {
        var walker = Bytes(state.Walker, stackalloc byte[WalkerBytes]);
        Walking.Push(walker, velocity);
        return state.With(walker);
    }

    /// <inheritdoc/>
    protected override ClickToMoveInput Steer(in ClickToMoveState state, Position target) =>
        state.WayX == 0 && target == Position(state) ? default : ClickToMoveInput.To(target);

    /// <inheritdoc/>
    protected override int? GroundHeight(in StepContext step, int x, int z, int nearHeight) =>
        Walking.GroundHeight(step, x, z, nearHeight);

    /// <inheritdoc/>
    protected override Position Position(in ClickToMoveState state) =>
        Egregore.Position.FromRaw(state.RawX, state.RawY, 0);

    void ICollidingMotion.ExpectObstacles() => ((ICollidingMotion)_walking).ExpectObstacles();

    bool ICollidingMotion.IsSolid(in StepContext step, int x, int y, int z) =>
        ((ICollidingMotion)_walking).IsSolid(step, x, y, z);

    // Both states begin with the same fields.
    Extent ICollidingMotion.BoxOf(ReadOnlySpan<byte> state) => ((ICollidingMotion)_walking).BoxOf(state);

    Position ICollidingMotion.WishOf(ReadOnlySpan<byte> state)
    {
        var own = MemoryMarshal.Read<ClickToMoveState>(state);
        var walker = Bytes(own.Walker, stackalloc byte[WalkerBytes]);
        if (own.WayX != 0)
        {
            MemoryMarshal.Write(
                walker[^_walking.InputSizeBytes..],
                _walking.InputToward(own.Walker, PointOf(own, own.WayX, own.WayY))
            );
        }

        return ((ICollidingMotion)_walking).WishOf(walker);
    }

    private static Span<byte> Bytes(in TopDownState walker, Span<byte> bytes)
    {
        MemoryMarshal.Write(bytes, walker);
        return bytes;
    }

    /// <summary>Walks straight towards a goal until there is a path.</summary>
    private static ClickToMoveState Head(ClickToMoveState state, Position goal)
    {
        var (column, row) = (TileOf(goal.RawX), TileOf(goal.RawY));
        return state with { WayX = column, WayY = row, EndX = column, EndY = row, NeedsPath = 1 };
    }

    /// <summary>Finds the next waypoint. Only orders are charged, since the walking speed bounds the others.</summary>
    private ClickToMoveState Plan(ClickToMoveState state, bool isOrder, int rateHz, in StepContext step)
    {
        var goal = PointOf(state, state.EndX, state.EndY);
        var (way, end, reads) = _walking.Map?.FindWay(step, Position(state), goal) ?? (goal, goal, 0);
        var ticks = isOrder ? Math.Min(reads / (TileReadsPerSecond / rateHz), SearchPauseSecondsMax * rateHz) : 0;
        return state with
        {
            SearchTicks = (ushort)(state.SearchTicks + ticks),
            NeedsPath = 0,
            WayX = TileOf(way.RawX),
            WayY = TileOf(way.RawY),
            EndX = TileOf(end.RawX),
            EndY = TileOf(end.RawY),
        };
    }

    private static ushort TileOf(int raw) => (ushort)((raw >> 8) + 1);

    /// <summary>The point to walk to in a tile: the ordered one if it lies there, and otherwise the centre.</summary>
    private Position PointOf(in ClickToMoveState state, ushort x, ushort y) =>
        OrderOf(new(state.RawOrderX, state.RawOrderY)) is var order
        && (TileOf(order.RawX), TileOf(order.RawY)) == (x, y)
            ? order
            : Egregore.Position.At(x - 0.5, y - 0.5);

    /// <summary>The ordered point, moved away from walls so that a player fits there.</summary>
    private Position OrderOf(ClickToMoveInput input)
    {
        var x = Math.Clamp(input.RawX, 0, (_walking.Width << 8) - 1);
        var y = Math.Clamp(input.RawY, 0, (_walking.Height << 8) - 1);
        var order = Egregore.Position.FromRaw(x, y, 0);
        var fits =
            _walking.Map is not { } map
            || (map.Layout is null && new TilePaths(map, default, static (_, _) => false).IsWalkable(order, order));
        return fits ? order : Egregore.Position.FromRaw(Fit(x), Fit(y), 0);

        static int Fit(int raw) =>
            (raw & ~0xFF) + Math.Clamp(raw & 0xFF, MotionEffects.HalfWidth, 256 - MotionEffects.HalfWidth);
    }
}

/// <summary>The state of a player in a <see cref="ClickToMove"/> game.</summary>
/// <param name="RawX">The distance from the left edge, in 1/256 unit.</param>
/// <param name="RawY">The distance from the top edge, in 1/256 unit.</param>
/// <param name="RawPushX">The remaining velocity from pushes, in 1/256 unit per second.</param>
/// <param name="RawPushY">The remaining velocity from pushes, in 1/256 unit per second.</param>
/// <param name="StunMs">For this many more milliseconds, the player does not walk.</param>
/// <param name="BoostPercent">The change of speed, -100 to 400 percent. It lasts until a reducer resets it.</param>
/// <param name="RawOrderX">The last destination, in 1/256 unit.</param>
/// <param name="RawOrderY">The last destination, in 1/256 unit.</param>
/// <param name="WayX">The column of the next waypoint, plus 1; 0 while the player stands.</param>
/// <param name="WayY">The row of the next waypoint, plus 1.</param>
/// <param name="EndX">The column in which the path ends, plus 1.</param>
/// <param name="EndY">The row in which the path ends, plus 1.</param>
/// <param name="SearchTicks">The ticks that it takes to pay for the player's recent searches.</param>
/// <param name="NeedsPath">1 while an order waits for its search.</param>
public readonly record struct ClickToMoveState(
    int RawX,
    int RawY,
    [property: EditorBrowsable(EditorBrowsableState.Never)] short RawPushX = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] short RawPushY = 0,
    ushort StunMs = 0,
    short BoostPercent = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] int RawOrderX = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] int RawOrderY = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ushort WayX = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ushort WayY = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ushort EndX = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ushort EndY = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ushort SearchTicks = 0,
    [property: EditorBrowsable(EditorBrowsableState.Never)] ushort NeedsPath = 0
)
{
    /// <summary>The same state without its walk, for <c>ctx.Change</c>.</summary>
    public ClickToMoveState Stopped => this with { WayX = 0, WayY = 0, EndX = 0, EndY = 0, NeedsPath = 0 };

    internal TopDownState Walker => new(RawX, RawY, RawPushX, RawPushY, StunMs, BoostPercent);

    internal static ClickToMoveState Of(in Body body)
    {
        var (orderX, orderY, way, end, search) = body.Memory;
        return default(ClickToMoveState).With(TopDownState.Of(body)) with
        {
            RawOrderX = orderX,
            RawOrderY = orderY,
            WayX = (ushort)way,
            WayY = (ushort)(way >> 16),
            EndX = (ushort)end,
            EndY = (ushort)(end >> 16),
            SearchTicks = (ushort)search,
            NeedsPath = (ushort)(search >> 16),
        };
    }

    internal Body ToBody() =>
        Walker.ToBody() with
        {
            Memory = new(RawOrderX, RawOrderY, Pair(WayX, WayY), Pair(EndX, EndY), Pair(SearchTicks, NeedsPath)),
        };

    internal ClickToMoveState With(ReadOnlySpan<byte> walker) => With(MemoryMarshal.Read<TopDownState>(walker));

    internal ClickToMoveState With(TopDownState walker) =>
        this with
        {
            RawX = walker.RawX,
            RawY = walker.RawY,
            RawPushX = walker.RawPushX,
            RawPushY = walker.RawPushY,
            StunMs = walker.StunMs,
        };
}

/// <summary>
/// A destination in 1/256 unit, while the player presses a button. With both fields 0, the current walk goes on.
/// The player's own position stops it.
/// </summary>
public readonly record struct ClickToMoveInput(int RawX, int RawY)
{
    /// <summary>The order to walk to a position.</summary>
    public static ClickToMoveInput To(Position destination) =>
        new(Math.Max(1, destination.RawX), Math.Max(1, destination.RawY));
}
