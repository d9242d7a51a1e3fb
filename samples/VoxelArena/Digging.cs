using Egregore;
using Egregore.Voxels;
using VoxelArena.Terrain;

namespace VoxelArena;

// Digging and building. The server decides, and the player's client predicts the result.
public partial class VoxelArenaGame
{
    /// <summary>How far a player's eyes may be from the centre of a block, in blocks.</summary>
    public const int ReachBlocks = 6;

    private const long ChangeCostMs = 100;
    private const long BurstMs = 1000;

    [Reducer(Predicted = true), Gone(4, 5, 6)]
    private void PlaceBlock(ReducerContext ctx, int x, int y, int z, BlockKind kind)
    {
        var at = new BlockAt(x, y, z);
        if (kind is BlockKind.Air or BlockKind.Bedrock or BlockKind.Water || !Enum.IsDefined(kind))
            ctx.Reject("You cannot build with that block.");
        CheckReach(ctx, BodyOf(ctx), at);
        if (KindAt(at) is not (BlockKind.Air or BlockKind.Water))
            ctx.Reject("There is already a block there.");
        if (IsOccupied(ctx, at))
            ctx.Reject("Somebody is standing there.");
        if (TopOfBodies(BodyBox.Of(at).Grown(-OverlapUnits)) is not null)
            ctx.Reject("Something is in the way.");
        if (!HasNeighbour(at))
            ctx.Reject("A block must be placed against another block.");
        Change(ctx, at, kind);
    }

    [Reducer(Predicted = true), Gone(3, 4, 5)]
    private void DigBlock(ReducerContext ctx, int x, int y, int z)
    {
        var at = new BlockAt(x, y, z);
        CheckReach(ctx, BodyOf(ctx), at);
        switch (KindAt(at))
        {
            case BlockKind.Air or BlockKind.Water:
                ctx.Reject("There is nothing to dig.");
                break;
            case BlockKind.Bedrock:
                ctx.Reject("Bedrock is too hard.");
                break;
        }
        Change(ctx, at, BlockKind.Air);
    }

    private void Change(ReducerContext ctx, BlockAt at, BlockKind kind)
    {
        var pace = PaceOf(ctx);
        StorePace(ctx, pace with { BusyUntil = BusyUntil(ctx, pace.BusyUntil, ChangeCostMs, BurstMs) });
        CheckVillageBlock(ctx, at, kind);
        if (!ctx.IsPrediction)
            CountWork(ctx, at, kind);
        SetBlock(ctx, at, kind);
    }

    private void SetBlock(ReducerContext ctx, BlockAt at, BlockKind kind)
    {
        // Stone that is put back keeps its row, or it could be mined again.
        if (kind == Terrain.At(at.X, at.Y, at.Z) && (kind != BlockKind.Stone || Villages.Count == 0))
            Blocks.Delete(at.Packed);
        else
            Blocks.Put(new Block(at.Packed, kind, ctx.Sender, ctx.WorldTimeMs));
    }

    /// <summary>The caller's body, at the server's position and not at one that it claims.</summary>
    private static MoveState BodyOf(ReducerContext ctx)
    {
        if (!MoveState.TryRead(ctx.State(ctx.Sender), out var body))
            ctx.Reject("You have not spawned yet.");
        return body;
    }

    private static void CheckReach(ReducerContext ctx, in MoveState body, BlockAt at, int reachBlocks = ReachBlocks)
    {
        CheckInWorld(ctx, at.X, at.Y, at.Z);
        const int half = MoveState.BlockUnits / 2;
        if (
            !Within(
                body.X,
                body.Y + (long)MovementLimits.Default.EyeHeight,
                body.Z,
                Middle(at.X),
                Middle(at.Y),
                Middle(at.Z),
                (reachBlocks * MoveState.BlockUnits) + half
            )
        )
        {
            ctx.Reject("That is too far away.");
        }
    }

    private static void CheckInWorld(ReducerContext ctx, int x, int y, int z)
    {
        if (
            y is < 1 or >= TerrainGenerator.Height
            || Math.Abs((long)x) > WorldRadius
            || Math.Abs((long)z) > WorldRadius
        )
        {
            ctx.Reject("That is outside of the world.");
        }
    }

    private Pace PaceOf(ReducerContext ctx) => Paces.Find(ctx.Sender) ?? new Pace(ctx.Sender);

    private void StorePace(ReducerContext ctx, Pace pace)
    {
        if (!ctx.IsPrediction)
            Paces.Put(pace);
    }

    // Rate-limits a player's actions. Each has a time cost, and unused time allows a burst: a block costs 0.1 s, with a
    // burst of one second.
    private static long BusyUntil(ReducerContext ctx, long busyUntil, long costMs, long burstMs)
    {
        busyUntil = Math.Max(ctx.WorldTimeMs, busyUntil) + costMs;
        if (busyUntil > ctx.WorldTimeMs + burstMs)
            ctx.Reject("Not so fast.");
        return busyUntil;
    }

    // A chunk as the page draws it: 16 x 64 x 16 block kinds, indexed by (y * 16 + z) * 16 + x.
    [Query]
    private ReadOnlyMemory<byte> Chunk(int x, int z)
    {
        var columns = new byte[TerrainGenerator.ChunkBytes];
        VoxelWorld.CopyChunk(Terrain, Blocks, x, z, columns);
        var blocks = new byte[TerrainGenerator.ChunkBytes];
        for (var column = 0; column < 256; column++)
        {
            for (var y = 0; y < TerrainGenerator.Height; y++)
                blocks[(y << 8) | column] = columns[(column * TerrainGenerator.Height) + y];
        }

        return blocks;
    }

    // The same chunk for a page that has not loaded .NET yet: pairs of a count and a kind, column by column, upwards.
    [Reducer]
    private ReadOnlyMemory<byte> ChunkRuns(ReducerContext ctx, int x, int z)
    {
        const int ChunksAwayMax = 8;
        if (Math.Max(Math.Abs(x - (ctx.Here.X / 16)), Math.Abs(z - (ctx.Here.Z / 16))) > ChunksAwayMax)
            throw ctx.Reject("That chunk is too far away.");
        Span<byte> rest = new byte[TerrainGenerator.ChunkBytes];
        VoxelWorld.CopyChunk(Terrain, Blocks, x, z, rest);
        List<byte> runs = [];
        while (!rest.IsEmpty)
        {
            var end = rest.IndexOfAnyExcept(rest[0]);
            var count = (byte)Math.Min(end < 0 ? rest.Length : end, byte.MaxValue);
            runs.Add(count);
            runs.Add(rest[0]);
            rest = rest[count..];
        }

        return runs.ToArray();
    }

    private VoxelWorld Voxels => new(Terrain, Blocks);

    private BlockKind KindAt(BlockAt at) => Voxels.KindAt(at.X, at.Y, at.Z);

    private bool IsSolid(BlockAt at) => VoxelWorld.Class(KindAt(at)) == VoxelClass.Solid;

    private bool HasNeighbour(BlockAt at)
    {
        var voxels = Voxels;
        return Solid(1, 0, 0)
            || Solid(-1, 0, 0)
            || Solid(0, 1, 0)
            || Solid(0, -1, 0)
            || Solid(0, 0, 1)
            || Solid(0, 0, -1);

        bool Solid(int dx, int dy, int dz) =>
            VoxelWorld.Class(voxels.KindAt(at.X + dx, at.Y + dy, at.Z + dz)) == VoxelClass.Solid;
    }

    private static bool IsOccupied(ReducerContext ctx, BlockAt at)
    {
        // The feet of a body that touches a block are less than three blocks from its centre.
        var middle = Position.At(at.X + 0.5, at.Y + 0.5, at.Z + 0.5);
        foreach (var peer in ctx.PeersNear(middle, 3))
        {
            if (MoveState.TryRead(ctx.State(peer), out var body) && IsInside(at, body))
                return true;
        }
        return false;
    }

    private static bool IsInside(BlockAt at, in MoveState body)
    {
        var limits = MovementLimits.Default;
        return Touches(at.X, (long)body.X - limits.HalfWidth, (long)body.X + limits.HalfWidth)
            && Touches(at.Y, body.Y, (long)body.Y + limits.Height)
            && Touches(at.Z, (long)body.Z - limits.HalfWidth, (long)body.Z + limits.HalfWidth);
    }

    private static bool Touches(int block, long low, long high) =>
        low < ((long)block + 1) * MoveState.BlockUnits && high > (long)block * MoveState.BlockUnits;

    private static long Middle(int block) => ((long)block * MoveState.BlockUnits) + (MoveState.BlockUnits / 2);

    private static bool Within(long x, long y, long z, long x2, long y2, long z2, long distance) =>
        Math.Abs(x - x2) <= distance
        && Math.Abs(y - y2) <= distance
        && Math.Abs(z - z2) <= distance
        && ((x - x2) * (x - x2)) + ((y - y2) * (y - y2)) + ((z - z2) * (z - z2)) <= distance * distance;
}
