using Egregore;
using Egregore.Physics;
using Egregore.Voxels;
using VoxelArena.Terrain;
using static VoxelArena.Checks;
using static VoxelArena.Pacing;

namespace VoxelArena;

/// <summary>Crates, and the logic that all bodies share: ids, the limit on their number, and removal.</summary>
public sealed partial class LooseBodies(Landscape landscape) : GameSystem
{
    /// <summary>
    /// The maximum number of bodies. At the limit, a new body replaces the oldest rubble or, if there is none, the
    /// oldest crate.
    /// </summary>
    public const int BodiesMax = 1024;

    /// <summary>Rubble is removed after it has been asleep for this long.</summary>
    public const long RubbleSleepMs = 30_000;

    // Some overlap is allowed, because the bounding box of a rotated body is larger than the body.
    public const int OverlapUnits = MoveState.BlockUnits / 8;

    private const long SweepEveryMs = 5_000;
    private const long CrateCostMs = 250;
    private const long CrateBurstMs = 1_000;
    private const int ThrowSpeed = 12 * MoveState.BlockUnits;
    private const int ThrowLift = 2 * MoveState.BlockUnits;
    private const int ThrowSpin = 2 * MoveState.BlockUnits;
    private const int StackMax = 8;
    private const int StackGapUnits = MoveState.BlockUnits / 256;
    private const int CrateHalfUnits = 1840;

    // An upper bound on how far a body extends from its centre.
    private const int ReachUnits = MoveState.BlockUnits;

    // The distances from the eyes at which a thrown crate may start, in 1/4096 block. The shorter ones are for a player
    // who faces the ground or a wall.
    private static readonly int[] ThrowFrom = [4915, 3277, 1638];

    /// <summary>A rigid body: a crate or rubble. Physics moves it while it is awake.</summary>
    /// <param name="Id">An increasing id, made of the transaction number and an index within the transaction.</param>
    /// <param name="Kind">Whether it is a crate or rubble.</param>
    /// <param name="Block">Its material; planks for a crate.</param>
    /// <param name="Rigid">Its shape, pose and motion.</param>
    /// <param name="Born">The world time of its creation, in milliseconds.</param>
    /// <param name="By">The player who created it.</param>
    [Table(Version = 2, Range = Landscape.ViewRange)]
    public partial record Body([Key] ulong Id, BodyKind Kind, BlockKind Block, RigidBody Rigid, long Born, PeerRef By)
    {
        /// <summary>Whether it is rubble, which is removed first when the body limit is reached.</summary>
        [Index]
        public bool Rubble => Kind == BodyKind.Rubble;
    }

    /// <summary>The next scheduled clean-up of bodies. There is one row, or none if nothing is scheduled.</summary>
    [Table(Private = true)]
    private partial record Sweep([Key] uint Id, long Due);

    [Reducer(Predicted = true), Gone(0, 1, 2)]
    private void ThrowCrate(ReducerContext ctx, ushort yaw, sbyte pitch)
    {
        var body = BodyOf(ctx);
        CheckInWorld(ctx, body.X >> 12, 1, body.Z >> 12);
        var aim = Direction(yaw, pitch);
        var eye = new Triple(body.X, body.Y + MovementLimits.Default.EyeHeight, body.Z);
        foreach (var distance in ThrowFrom)
        {
            var at = eye + aim.WithLength(distance);
            var crate = Crate(at) with { Rotation = Rotation.FromYaw(yaw) };
            var box = BodyBox.Of(crate);
            if (
                at.Y >> 12 >= TerrainGenerator.Height
                || landscape.IsSolidIn(box)
                || TopOfBodies(box.Grown(-OverlapUnits)) is not null
            )
            {
                continue;
            }

            ChargeCrate(ctx);
            var spin = new Triple(aim.Z, 0, -aim.X).WithLength(aim.X == 0 && aim.Z == 0 ? 0 : ThrowSpin);
            var velocity = aim.WithLength(ThrowSpeed) + new Triple(0, ThrowLift, 0);
            crate = crate with { Velocity = velocity.ToPosition(), Spin = spin.ToPosition() };
            Insert(ctx, NextBodyId(ctx), BodyKind.Crate, BlockKind.Planks, crate);
            return;
        }
        ctx.Reject("There is no room to throw.");
    }

    [Reducer(Predicted = true), Gone(3, 4, 5)]
    private void PlaceCrate(ReducerContext ctx, int x, int y, int z)
    {
        var cell = new BlockAt(x, y, z);
        var body = BodyOf(ctx);
        CheckReach(ctx, body, cell);
        var at = Triple.MiddleOf(cell) with { Y = (cell.Y << 12) + CrateHalfUnits };
        for (var i = 0; TopOfBodies(BodyBox.Of(Crate(at)).Grown(-StackGapUnits / 2)) is long top; i++)
        {
            if (i == StackMax)
                ctx.Reject("There is no room.");
            at = at with { Y = (int)top + CrateHalfUnits + StackGapUnits };
        }
        CheckReach(ctx, body, new BlockAt(cell.X, at.Y >> 12, cell.Z));
        if (landscape.IsSolidIn(BodyBox.Of(Crate(at))))
            ctx.Reject("There is no room.");
        ChargeCrate(ctx);
        Insert(ctx, NextBodyId(ctx), BodyKind.Crate, BlockKind.Planks, Crate(at));
    }

    private static RigidBody Crate(Triple at) => RigidBody.Box(at.ToPosition(), 0.9, 0.9, 0.9);

    // Removes rubble that has been asleep long enough.
    [Reducer(Internal = true)]
    private void SweepBodies(ReducerContext ctx)
    {
        foreach (var body in BodiesByRubble(true).ToArray())
        {
            if (body.Rigid.IsAsleep && ctx.WorldTimeMs - body.Rigid.MovedAtMs >= RubbleSleepMs)
                Bodies.Delete(body.Id);
        }
        Sweeps.Delete(0);
        if (BodiesByRubble(true).Count > 0)
            SweepLater(ctx);
    }

    private static void SweepLater(ReducerContext ctx)
    {
        if (ctx.IsPrediction || Sweeps.Contains(0))
            return;
        var due = ctx.WorldTimeMs + SweepEveryMs;
        Sweeps.Insert(new Sweep(0, due));
        ctx.Schedule(Calls.SweepBodies(), due);
    }

    // The server's ids increase. Predicted ids are greater than all of them, and stay the same when a prediction
    // reruns.
    public static ulong NextBodyId(ReducerContext ctx) =>
        ctx.IsPrediction ? 1UL << 63 | ctx.Random.NextUInt64() >> 1 & ~0xFFUL : ctx.Transaction << 8;

    public static void Insert(ReducerContext ctx, ulong id, BodyKind kind, BlockKind block, RigidBody rigid)
    {
        while (Bodies.Count >= BodiesMax)
            Bodies.Delete((BodiesByRubble(true).FirstOrDefault() ?? Bodies.Rows.First()).Id);
        Bodies.Insert(new Body(id, kind, block, rigid, ctx.WorldTimeMs, ctx.Sender));
        if (kind == BodyKind.Rubble)
            SweepLater(ctx);
    }

    /// <summary>The highest point of the bodies that overlap a box; null if none does.</summary>
    internal static long? TopOfBodies(in BodyBox box)
    {
        long? top = null;
        if (Bodies.Count == 0)
            return top;
        var cells = new CellRange(box.Grown(ReachUnits));
        for (var i = 0; i < cells.Count; i++)
        {
            foreach (var body in Bodies.InCell(cells[i]))
            {
                var other = BodyBox.Of(body.Rigid);
                if (other.Meets(box))
                    top = Math.Max(top ?? long.MinValue, other.MaxY);
            }
        }
        return top;
    }

    private static void ChargeCrate(ReducerContext ctx)
    {
        var pace = PaceOf(ctx);
        StorePace(ctx, pace with { CratesUntil = BusyUntil(ctx, pace.CratesUntil, CrateCostMs, CrateBurstMs) });
    }

    // The direction vector for a yaw and a pitch, with length 2^14. It matches VoxelRaycast.Look.
    private static Triple Direction(ushort yaw, sbyte pitch)
    {
        var up = Math.Max(pitch, (sbyte)-127) * 16_384 / 127;
        var flat = IntegerMath.Cos((ushort)up);
        return new Triple(
            -IntegerMath.Sin(yaw) * flat / IntegerMath.One,
            IntegerMath.Sin((ushort)up),
            -IntegerMath.Cos(yaw) * flat / IntegerMath.One
        );
    }
}
