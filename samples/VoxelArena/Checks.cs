using Egregore;
using Egregore.Npcs;
using Egregore.Voxels;
using VoxelArena.Terrain;

namespace VoxelArena;

/// <summary>What reducers check of their caller: where it is, what it can reach, and whether it is an NPC.</summary>
internal static class Checks
{
    /// <summary>How far a player's eyes may be from the centre of a block, in blocks.</summary>
    public const int ReachBlocks = 6;

    private const int WorldRadius = 65_000;

    /// <summary>The caller's body, at the server's position and not at one that it claims.</summary>
    public static MoveState BodyOf(ReducerContext ctx)
    {
        if (!MoveState.TryRead(ctx.State(ctx.Sender), out var body))
            ctx.Reject("You have not spawned yet.");
        return body;
    }

    public static void CheckReach(ReducerContext ctx, in MoveState body, BlockAt at, int reachBlocks = ReachBlocks)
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

    public static void CheckInWorld(ReducerContext ctx, int x, int y, int z)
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

    public static bool IsOccupied(ReducerContext ctx, BlockAt at)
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

    /// <summary>An NPC calls the same reducers as a player, so a reducer for NPCs has to refuse players.</summary>
    public static void RequireNpc(ReducerContext ctx, params string[] kinds)
    {
        if (!kinds.Contains(ctx.FindNpc(ctx.Sender)?.Kind))
            throw ctx.Reject("You are not allowed to do that.");
    }
}
