using Egregore;
using Egregore.Npcs;
using static VoxelArena.Checks;
using static VoxelArena.Cues;
using static VoxelArena.Fighting;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>The fields: their crops, which raiders steal, and their fences.</summary>
public sealed partial class Farming(Landscape landscape) : GameSystem
{
    /// <summary>The number of crops when both fields are full.</summary>
    public const int CropsMax = 16;

    /// <summary>The most crops that the farmers plant in a day.</summary>
    public const int SeedsPerDay = 8;

    /// <summary>The number of gaps that goblins tear into a complete fence as they leave.</summary>
    public const int TornGaps = 3;

    public const int CropsToSave = 12;

    /// <summary>A raider in the middle of a field takes a crop.</summary>
    [Reducer]
    private void Steal(ReducerContext ctx)
    {
        if (Creatures.Find(ctx.Sender)?.IsRaider() != true)
            throw ctx.Reject("You are not allowed to do that.");
        var crops = VillagePlan
            .Fields.Where(plot => plot.Middle.DistanceTo(ctx.Here) <= 2)
            .SelectMany(plot => plot.Crops);
        var crop = crops.FirstOrDefault(at => landscape.KindAt(at) == BlockKind.Leaves);
        if (crop == default)
            throw ctx.Reject("There is nothing to steal.");
        landscape.SetVillageBlock(ctx, crop, BlockKind.Air);
        CountCrops();
        EmitSound(ctx, CueKind.Stolen, ctx.Sender);
    }

    [YarnFunction]
    public static int Crops(ReducerContext ctx) => Villages.Find(0)?.Crops ?? 0;

    [YarnFunction]
    public static int LostCrops(ReducerContext ctx) => Villages.Find(0)?.Lost ?? 0;

    public bool CanBeRaided(int index) =>
        VillagePlan.Fields[index] is var plot
        && GapsOf(plot).Any()
        && plot.Crops.Any(at => landscape.KindAt(at) == BlockKind.Leaves);

    /// <summary>Without this, one complete fence would end the raids for good. Returns whether there was one.</summary>
    public bool TearFences(ReducerContext ctx)
    {
        var intact = VillagePlan.Fields.Where(plot => !GapsOf(plot).Any()).ToArray();
        foreach (var plot in intact)
        {
            var tops = plot.FenceTops.ToArray();
            foreach (var at in tops.Skip(ctx.Random.Next(tops.Length - TornGaps)).Take(TornGaps))
                landscape.SetVillageBlock(ctx, at, BlockKind.Air);
        }

        return intact.Length > 0;
    }

    /// <summary>The blocks that a field's fence lacks to be two high.</summary>
    private IEnumerable<BlockAt> GapsOf(Plot plot) => plot.FenceTops.Where(at => !landscape.IsSolid(at));

    public IEnumerable<BlockAt> Gaps() => VillagePlan.Fields.SelectMany(GapsOf);

    public void RaiseFence(ReducerContext ctx, Plot plot)
    {
        foreach (var top in plot.FenceTops)
        {
            foreach (var at in (BlockAt[])[top with { Y = top.Y - 1 }, top])
            {
                if (!landscape.IsSolid(at) && !IsOccupied(ctx, at))
                    landscape.SetVillageBlock(ctx, at, BlockKind.Wood);
            }
        }
    }

    public void CountCrops()
    {
        var crops = VillagePlan
            .Fields.SelectMany(plot => plot.Crops)
            .Count(at => landscape.KindAt(at) == BlockKind.Leaves);
        if (Villages.Find(0) is { } village && village.Crops != crops)
            Villages.Put(village with { Crops = crops });
    }
}
