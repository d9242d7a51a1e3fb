using Egregore;
using Egregore.Voxels;
using VoxelArena.Terrain;
using static VoxelArena.Checks;
using static VoxelArena.Creations;
using static VoxelArena.Landscape;
using static VoxelArena.Pacing;

namespace VoxelArena;

/// <summary>Maps become buildings on free ground, around the player who stands at the entry.</summary>
public sealed class Construction(Landscape landscape) : GameSystem
{
    /// <summary>The maximum number of tiles in a map that can be built.</summary>
    public const int BuildingTilesMax = 1_024;

    /// <summary>The maximum number of blocks that one building may change.</summary>
    public const int BuildingBlocksMax = 4_000;

    /// <summary>How far the ground may rise or fall under a building, in blocks.</summary>
    public const int SlopeMax = 4;

    // The height that is cleared above the ground. No tree is taller.
    private const int ClearedBlocks = 10;
    private const long BuildingCostMs = 60_000;

    public void Build(ReducerContext ctx, in MoveState body, ReadOnlyMemory<byte> map)
    {
        var plan = Architect.Of(map);
        if (plan.Width * plan.Height > BuildingTilesMax)
            ctx.Reject($"A building may have {BuildingTilesMax} tiles; this map is larger.");
        // Choose the floor level and the corner so that the player stands at the entry.
        var level = (body.Y >> 12) - 1;
        var (left, back) = ((body.X >> 12) - plan.EntryX, (body.Z >> 12) - plan.EntryZ);
        CheckFree(ctx, plan, left, level, back);
        var pace = PaceOf(ctx);
        StorePace(
            ctx,
            pace with
            {
                BuildingUntil = BusyUntil(ctx, pace.BuildingUntil, BuildingCostMs, BuildingCostMs),
            }
        );

        var changed = 0;
        for (var tile = 0; tile < plan.Width * plan.Height; tile++)
        {
            var column = plan.Column(tile);
            if (column.IsEmpty)
                continue;
            var (x, z) = (left + (tile % plan.Width), back + (tile / plan.Width));
            for (var y = level - SlopeMax; y < Math.Min(level + ClearedBlocks, TerrainGenerator.Height); y++)
            {
                var natural = landscape.Terrain.At(x, y, z);
                var height = y - level;
                var wanted = height switch
                {
                    < 0 => VoxelWorld.Class(natural) == VoxelClass.Solid ? natural : BlockKind.Cobble,
                    _ when height < column.Length => (BlockKind)column[height],
                    _ => BlockKind.Air,
                };
                if (wanted == natural)
                    continue;
                if (++changed > BuildingBlocksMax)
                    ctx.Reject("The ground is too uneven here.");
                landscape.SetBlock(ctx, new BlockAt(x, y, z), wanted);
            }
        }
    }

    private void CheckFree(ReducerContext ctx, Floorplan plan, int left, int level, int back)
    {
        var (right, front) = (left + plan.Width, back + plan.Height);
        CheckInWorld(ctx, left, Math.Max(0, level - SlopeMax), back);
        CheckInWorld(ctx, right, level + ClearedBlocks, front);
        var (nearX, nearZ) = ((long)Math.Clamp(0, left, right), (long)Math.Clamp(0, back, front));
        const int plaza = TerrainGenerator.PlazaRadius + 2;
        if ((nearX * nearX) + (nearZ * nearZ) <= plaza * plaza)
            ctx.Reject("The plaza must stay clear. Move farther away.");
        for (var x = left; x < right; x++)
        {
            for (var z = back; z < front; z++)
            {
                var ground = landscape.Terrain.Generator.GroundAt(x, z);
                if (ground < TerrainGenerator.WaterLevel)
                    ctx.Reject("There is water on this ground.");
                if (Math.Abs(ground - level) > SlopeMax)
                    ctx.Reject("The ground is too uneven here.");
            }
        }

        var box = new BodyBox(
            (long)left << 12,
            (long)(level - SlopeMax) << 12,
            (long)back << 12,
            (long)right << 12,
            (long)(level + ClearedBlocks) << 12,
            (long)front << 12
        );
        var cells = new CellRange(box);
        for (var i = 0; i < cells.Count; i++)
        {
            foreach (var block in Blocks.InCell(cells[i]))
            {
                var at = BlockAt.Of(block.At);
                if (at.X >= left && at.X < right && at.Z >= back && at.Z < front)
                    ctx.Reject("Somebody has built or dug here.");
            }

            foreach (var thing in Things.InCell(cells[i]))
            {
                if (BodyBox.Around(thing.At, 1, 1, 1).Meets(box))
                    ctx.Reject($"{thing.Name} is in the way.");
            }
        }

        if (LooseBodies.TopOfBodies(box) is not null)
            ctx.Reject("Something is in the way.");
        // Search a radius around the centre that includes the corners.
        var middle = Position.At((left + right) / 2.0, level, (back + front) / 2.0);
        foreach (var peer in ctx.PeersNear(middle, plan.Width + plan.Height))
        {
            if (
                peer != ctx.Sender
                && MoveState.TryRead(ctx.State(peer), out var body)
                && BodyBox.Around(new Triple(body.X, body.Y, body.Z), 2048, 2048, 2048).Meets(box)
            )
            {
                ctx.Reject("Somebody is standing there.");
            }
        }
    }
}
