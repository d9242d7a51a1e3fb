using System.Collections.Immutable;
using Egregore;
using Egregore.Voxels;
using VoxelArena.Terrain;

namespace VoxelArena;

// Crates, and what all bodies have in common: ids, room, waking, where physics brought them, and when they go.
public partial class VoxelArenaGame
{
    /// <summary>
    /// Bodies in the world. Where one more comes, the oldest rubble goes, and without rubble the oldest crate.
    /// </summary>
    public const int BodiesMax = 1024;

    /// <summary>
    /// Bodies that one <c>move_bodies</c> takes: 64 bytes each, so that its arguments stay below 4,096.
    /// </summary>
    public const int StepsMax = 60;

    /// <summary>Rubble that slept so long goes.</summary>
    public const long RubbleRestsMs = 30_000;

    private const long SweepEveryMs = 5_000;
    private const long CrateTakesMs = 250;
    private const long CrateBurstMs = 1_000;
    private const int ThrowSpeed = 12 * MoveState.BlockUnits;
    private const int ThrowLift = 2 * MoveState.BlockUnits;
    private const int ThrowSpin = 2 * MoveState.BlockUnits;
    private const int StackMax = 8;

    // A body this near a changed block may rest on it or lean on it.
    private const int WakeUnits = MoveState.BlockUnits / 4;

    // The box of a turned body is larger than the body.
    private const int OverlapUnits = MoveState.BlockUnits / 8;
    private const int StackGapUnits = MoveState.BlockUnits / 256;
    private const int FallenUnits = -16 * MoveState.BlockUnits;

    // No body reaches farther from its centre than this: the diagonal of a block.
    private const int ReachUnits = MoveState.BlockUnits;

    private static readonly HalfExtents CrateHalf = new(1843, 1843, 1843);

    // From the eyes, in 1/4096 block: the nearer ones for who looks at the ground or a wall.
    private static readonly int[] ThrowFrom = [4915, 3277, 1638];

    [Reducer(Predicted = true), Gone(0, 1, 2)]
    private void ThrowCrate(ReducerContext ctx, ushort yaw, sbyte pitch)
    {
        var body = BodyOf(ctx);
        CheckInWorld(ctx, body.X >> 12, 1, body.Z >> 12);
        var look = Direction(yaw, pitch);
        var eye = new Triple(body.X, body.Y + MovementLimits.Default.EyeHeight, body.Z);
        var rotation = Rotation.Heading(yaw);
        foreach (var distance in ThrowFrom)
        {
            var at = eye + look.WithLength(distance);
            var box = BodyBox.Of(at, CrateHalf, rotation);
            if (
                at.Y >> 12 >= TerrainGenerator.Height
                || IsSolidIn(box)
                || TopOfBodies(box.Grown(-OverlapUnits)) is not null
            )
            {
                continue;
            }

            TakeTimeForCrate(ctx);
            var spin = new Triple(look.Z, 0, -look.X).WithLength(look.X == 0 && look.Z == 0 ? 0 : ThrowSpin);
            Insert(
                ctx,
                NextBodyId(ctx),
                BodyKind.Crate,
                BlockKind.Planks,
                at,
                CrateHalf,
                rotation,
                look.WithLength(ThrowSpeed) + new Triple(0, ThrowLift, 0),
                spin
            );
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
        var at = Triple.MiddleOf(cell) with { Y = (cell.Y << 12) + CrateHalf.Y };
        for (
            var i = 0;
            TopOfBodies(BodyBox.Of(at, CrateHalf, Rotation.None).Grown(-StackGapUnits / 2)) is long top;
            i++
        )
        {
            if (i == StackMax)
                ctx.Reject("There is no room.");
            at = at with { Y = (int)top + CrateHalf.Y + StackGapUnits };
        }
        CheckReach(ctx, body, new BlockAt(cell.X, at.Y >> 12, cell.Z));
        if (IsSolidIn(BodyBox.Of(at, CrateHalf, Rotation.None)))
            ctx.Reject("There is no room.");
        TakeTimeForCrate(ctx);
        Insert(ctx, NextBodyId(ctx), BodyKind.Crate, BlockKind.Planks, at, CrateHalf, Rotation.None, default, default);
    }

    // From truth's host: where physics brought bodies, at most 60.
    [Reducer(Internal = true)]
    private void MoveBodies(ReducerContext ctx, uint frame, ImmutableArray<BodyStep> bodies)
    {
        foreach (var step in bodies)
        {
            if (Bodies.Find(step.Id) is not { } body || body.Touched != step.Touched)
                continue;
            Bodies.Update(
                body with
                {
                    At = step.At,
                    Velocity = step.Velocity,
                    Spin = step.Spin,
                    Rotation = step.Rotation,
                    Awake = step.Awake,
                    Frame = frame,
                    Rested = step.Awake ? 0 : Math.Max(1, ctx.WorldTimeMs),
                }
            );
        }
    }

    // From truth's schedule: rubble that slept long enough goes, and what fell out of the world.
    [Reducer(Internal = true)]
    private void SweepBodies(ReducerContext ctx)
    {
        var goOn = false;
        var gone = new List<Body>();
        foreach (var body in Bodies.Rows)
        {
            var isOut =
                body.At.Y < FallenUnits
                || Math.Abs((long)body.At.X) > WorldRadius * (long)MoveState.BlockUnits
                || Math.Abs((long)body.At.Z) > WorldRadius * (long)MoveState.BlockUnits;
            if (
                isOut
                || (body is { Kind: BodyKind.Rubble, Awake: false } && ctx.WorldTimeMs - body.Rested >= RubbleRestsMs)
            )
            {
                gone.Add(body);
            }
            else
            {
                goOn |= body.Awake || body.Kind == BodyKind.Rubble;
            }
        }
        foreach (var body in gone)
            Bodies.Delete(body.Id);
        foreach (var body in gone)
            Wake(ctx, BodyBox.Of(body), BodyKind.Crate);
        Sweeps.Delete(0);
        if (goOn)
            SweepLater(ctx);
    }

    // Nothing is swept where only crates sleep.
    private void SweepLater(ReducerContext ctx)
    {
        if (ctx.IsPrediction || Sweeps.Contains(0))
            return;
        var due = ctx.WorldTimeMs + SweepEveryMs;
        Sweeps.Insert(new Sweep(0, due));
        ctx.Schedule(Calls.SweepBodies(), due);
    }

    // Truth's ids rise; a prediction's lie above them all, and are the same each time it runs again.
    private static ulong NextBodyId(ReducerContext ctx) =>
        ctx.IsPrediction ? 1UL << 63 | ctx.Random.NextUInt64() >> 1 & ~0xFFUL : ctx.Transaction << 8;

    private void Insert(
        ReducerContext ctx,
        ulong id,
        BodyKind kind,
        BlockKind block,
        Triple at,
        HalfExtents half,
        Rotation rotation,
        Triple velocity,
        Triple spin
    )
    {
        while (Bodies.Count >= BodiesMax)
        {
            var oldest = BodiesByRubble(true).FirstOrDefault() ?? Bodies.Rows.First();
            Bodies.Delete(oldest.Id);
            Wake(ctx, BodyBox.Of(oldest), BodyKind.Crate);
        }
        Bodies.Insert(
            new Body(
                id,
                kind,
                block,
                Awake: true,
                at,
                half,
                rotation,
                velocity,
                spin,
                Touched: 0,
                Frame: 0,
                ctx.WorldTimeMs,
                Rested: 0,
                ctx.Sender
            )
        );
        SweepLater(ctx);
    }

    /// <summary>
    /// Wakes what rests on or leans on something that changed. Only crates where rubble goes: the rubble on it goes
    /// soon itself.
    /// </summary>
    private void Wake(ReducerContext ctx, in BodyBox changed, BodyKind? only = null)
    {
        var near = changed.Grown(WakeUnits);
        var cells = new CellRange(near.Grown(ReachUnits));
        for (var i = 0; i < cells.Count; i++)
        {
            foreach (var body in Bodies.InCell(cells[i]))
            {
                if (body.Awake || (only is not null && body.Kind != only) || !BodyBox.Of(body).Meets(near))
                    continue;
                Bodies.Update(body with { Awake = true, Rested = 0, Touched = body.Touched + 1 });
                SweepLater(ctx);
            }
        }
    }

    /// <summary>The highest point of the bodies that meet a box; null: none does.</summary>
    private long? TopOfBodies(in BodyBox box)
    {
        long? top = null;
        if (Bodies.Count == 0)
            return top;
        var cells = new CellRange(box.Grown(ReachUnits));
        for (var i = 0; i < cells.Count; i++)
        {
            foreach (var body in Bodies.InCell(cells[i]))
            {
                var other = BodyBox.Of(body);
                if (other.Meets(box))
                    top = Math.Max(top ?? long.MinValue, other.MaxY);
            }
        }
        return top;
    }

    private bool IsSolidIn(in BodyBox box)
    {
        var voxels = Voxels;
        for (var x = (int)(box.MinX >> 12); x <= (int)((box.MaxX - 1) >> 12); x++)
        {
            for (var z = (int)(box.MinZ >> 12); z <= (int)((box.MaxZ - 1) >> 12); z++)
            {
                for (var y = (int)(box.MinY >> 12); y <= (int)((box.MaxY - 1) >> 12); y++)
                {
                    if (VoxelWorld.Class(voxels.KindAt(x, y, z)) == VoxelClass.Solid)
                        return true;
                }
            }
        }
        return false;
    }

    private void TakeTimeForCrate(ReducerContext ctx)
    {
        var pace = PaceOf(ctx);
        Keep(ctx, pace with { CratesUntil = BusyUntil(ctx, pace.CratesUntil, CrateTakesMs, CrateBurstMs) });
    }

    // Where a heading and a pitch point, of length 2^14: as VoxelRaycast.Look has it.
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
