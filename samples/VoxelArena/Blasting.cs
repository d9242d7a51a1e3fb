using Egregore;
using Egregore.Physics;
using Egregore.Voxels;
using VoxelArena.Terrain;
using static VoxelArena.Checks;
using static VoxelArena.LooseBodies;
using static VoxelArena.Pacing;

namespace VoxelArena;

/// <summary>A blast breaks blocks into bodies.</summary>
public sealed partial class Blasting(Landscape landscape, Law law) : GameSystem
{
    /// <summary>How far a player's eyes may be from the centre of a blast, in blocks.</summary>
    public const int BlastReachBlocks = 24;

    /// <summary>
    /// The maximum number of bodies that one blast creates. It breaks the nearest blocks, and leaves the others.
    /// </summary>
    public const int BlastBodiesMax = 200;

    private const int BlastRadiusMin = 3;
    public const int BlastRadiusMax = 4;
    private const long BlastCostMs = 1_000;
    private const long BlastBurstMs = 2_000;

    // The rubble's speed at the centre and at the rim, in 1/4096 block per second.
    private const int BlastSpeed = 11 * MoveState.BlockUnits;
    private const int BlastRimSpeed = 5 * MoveState.BlockUnits;
    private const int BlastLift = 4 * MoveState.BlockUnits;
    private const int BlastSpin = 3 * MoveState.BlockUnits;

    private static readonly (int X, int Y, int Z)[][] Balls = [BallOf(BlastRadiusMin), BallOf(BlastRadiusMax)];

    [Reducer(Predicted = true), Gone(4, 5, 6)]
    private void Blast(ReducerContext ctx, int x, int y, int z, byte radius)
    {
        var middle = new BlockAt(x, y, z);
        if (radius is < BlastRadiusMin or > BlastRadiusMax)
            ctx.Reject("A blast reaches 3 or 4 blocks.");
        CheckReach(ctx, BodyOf(ctx), middle, BlastReachBlocks);
        var pace = PaceOf(ctx);
        StorePace(ctx, pace with { BlastsUntil = BusyUntil(ctx, pace.BlastsUntil, BlastCostMs, BlastBurstMs) });

        var centre = Triple.MiddleOf(middle);
        Push(centre, radius);
        var id = LooseBodies.NextBodyId(ctx);
        var broken = 0;
        foreach ((var dx, var dy, var dz) in Balls[radius - BlastRadiusMin])
        {
            var at = new BlockAt(middle.X + dx, middle.Y + dy, middle.Z + dz);
            // The bottom layer is indestructible, and there are no blocks above the top layer.
            if (at.Y is < 1 or >= TerrainGenerator.Height)
                continue;
            var kind = landscape.KindAt(at);
            if (kind == BlockKind.Bedrock || VoxelWorld.Class(kind) != VoxelClass.Solid || VillageLife.IsBlastProof(at))
                continue;
            if (broken == BlastBodiesMax)
                break;
            landscape.SetBlock(ctx, at, BlockKind.Air);
            var offset = new Triple(dx << 12, dy << 12, dz << 12);
            var spin = new Triple(dz << 12, dx << 12, -(dy << 12)).WithLength(BlastSpin);
            var rubble = Rubble(Triple.MiddleOf(at), kind) with
            {
                Velocity = BlastVelocity(offset, radius).ToPosition(),
                Spin = spin.ToPosition(),
            };
            LooseBodies.Insert(ctx, id + (ulong)broken++, BodyKind.Rubble, kind, rubble);
        }
        law.Witness(ctx, middle, broken);
        if (broken == 0)
            ctx.Reject("There is nothing to blast.");
    }

    // Players walk through rubble. The heaviest kind is five times the lightest, so that piles are stable.
    private static RigidBody Rubble(Triple at, BlockKind block) =>
        RigidBody.Box(at.ToPosition(), 0.8, 0.8, 0.8) with
        {
            IgnoresPlayers = true,
            Mass = block switch
            {
                BlockKind.Leaves or BlockKind.Snow => 0.6f,
                BlockKind.Wood or BlockKind.Planks => 0.9f,
                BlockKind.Dirt or BlockKind.Grass or BlockKind.Sand => 2f,
                _ => 3f,
            },
        };

    // Pushes the bodies within twice the blast's radius.
    private static void Push(Triple centre, int radius)
    {
        var reach = 2 * radius * MoveState.BlockUnits;
        var cells = new CellRange(BodyBox.Around(centre, reach, reach, reach));
        for (var i = 0; i < cells.Count; i++)
        {
            foreach (var body in Bodies.InCell(cells[i]))
            {
                var at = Triple.Of(body.Rigid.At);
                var mass = body.Rigid.Mass;
                if (at.SquareTo(centre) > (long)reach * reach)
                    continue;
                var by = BlastVelocity(new Triple(at.X - centre.X, at.Y - centre.Y, at.Z - centre.Z), 2 * radius)
                    .ToPosition();
                Bodies.Update(
                    body with
                    {
                        Rigid = body.Rigid.Push(Position.At(by.X * mass, by.Y * mass, by.Z * mass)),
                    }
                );
            }
        }
    }

    // The velocity of rubble: outwards and slightly up, and slower farther out. A downward velocity is reflected by the
    // ground.
    private static Triple BlastVelocity(Triple offset, int radius)
    {
        long distance = IntegerMath.Sqrt((ulong)offset.SquareTo(default));
        var speed = BlastSpeed - ((BlastSpeed - BlastRimSpeed) * Math.Min(distance, radius << 12) / (radius << 12));
        var velocity = offset.WithLength((int)speed);
        return velocity with { Y = (velocity.Y < 0 ? -velocity.Y / 2 : velocity.Y) + BlastLift };
    }

    // The block offsets within a sphere, nearest first.
    private static (int X, int Y, int Z)[] BallOf(int radius)
    {
        var ball = new List<(int X, int Y, int Z)>();
        for (var x = -radius; x <= radius; x++)
        {
            for (var y = -radius; y <= radius; y++)
            {
                for (var z = -radius; z <= radius; z++)
                {
                    if ((x * x) + (y * y) + (z * z) <= radius * radius)
                        ball.Add((x, y, z));
                }
            }
        }
        return
        [
            .. ball.OrderBy(at => (at.X * at.X) + (at.Y * at.Y) + (at.Z * at.Z))
                .ThenByDescending(at => at.Y)
                .ThenBy(at => at.X)
                .ThenBy(at => at.Z),
        ];
    }
}
