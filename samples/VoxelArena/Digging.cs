using Egregore;
using static VoxelArena.Checks;
using static VoxelArena.Pacing;

namespace VoxelArena;

/// <summary>Digging and building. The server decides, and the player's client predicts the result.</summary>
public sealed partial class Digging(Landscape landscape, VillageLife villageLife, Questing questing) : GameSystem
{
    private const long ChangeCostMs = 100;
    private const long BurstMs = 1000;

    [Reducer(Predicted = true), Gone(4, 5, 6)]
    private void PlaceBlock(ReducerContext ctx, int x, int y, int z, BlockKind kind)
    {
        var at = new BlockAt(x, y, z);
        if (kind is BlockKind.Air or BlockKind.Bedrock or BlockKind.Water || !Enum.IsDefined(kind))
            ctx.Reject("You cannot build with that block.");
        CheckReach(ctx, BodyOf(ctx), at);
        if (landscape.KindAt(at) is not (BlockKind.Air or BlockKind.Water))
            ctx.Reject("There is already a block there.");
        if (IsOccupied(ctx, at))
            ctx.Reject("Somebody is standing there.");
        if (LooseBodies.TopOfBodies(BodyBox.Of(at).Grown(-LooseBodies.OverlapUnits)) is not null)
            ctx.Reject("Something is in the way.");
        if (!landscape.HasNeighbour(at))
            ctx.Reject("A block must be placed against another block.");
        Change(ctx, at, kind);
    }

    [Reducer(Predicted = true), Gone(3, 4, 5)]
    private void DigBlock(ReducerContext ctx, int x, int y, int z)
    {
        var at = new BlockAt(x, y, z);
        CheckReach(ctx, BodyOf(ctx), at);
        switch (landscape.KindAt(at))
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
        villageLife.CheckVillageBlock(ctx, at, kind);
        if (!ctx.IsPrediction)
            questing.CountWork(ctx, at, kind);
        landscape.SetBlock(ctx, at, kind);
    }
}
