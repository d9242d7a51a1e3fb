using Egregore;
using Egregore.Npcs;
using VoxelArena.Minds;

namespace VoxelArena;

// The night's gameplay: the raids on the fields, their fences, the hired guard, and the harvest at dawn.
public partial class VoxelArenaGame
{
    /// <summary>The most crops that the farmers plant in a day.</summary>
    public const int SeedsPerDay = 8;

    /// <summary>The number of gaps that goblins tear into a complete fence as they leave.</summary>
    public const int TornGaps = 3;

    private const int NoField = -1;
    private const int RaidFromBlocks = 28;
    private const int RaidersMax = 6;

    // Keeps the rows that one dawn changes within the bound of a transaction.
    private const int ThankedMax = 200;

    /// <summary>A raider in the middle of a field takes a crop.</summary>
    [Reducer]
    private void Steal(ReducerContext ctx)
    {
        if (Creatures.Find(ctx.Sender)?.IsRaider() != true)
            throw ctx.Reject("You are not allowed to do that.");
        var crops = VillagePlan
            .Fields.Where(plot => plot.Middle.DistanceTo(ctx.Here) <= 2)
            .SelectMany(plot => plot.Crops);
        var crop = crops.FirstOrDefault(at => KindAt(at) == BlockKind.Leaves);
        if (crop == default)
            throw ctx.Reject("There is nothing to steal.");
        SetVillageBlock(ctx, crop, BlockKind.Air);
        CountCrops();
        EmitSound(ctx, CueKind.Stolen, ctx.Sender);
    }

    [YarnFunction]
    private int Crops(ReducerContext ctx) => Villages.Find(0)?.Crops ?? 0;

    [YarnFunction]
    private int LostCrops(ReducerContext ctx) => Villages.Find(0)?.Lost ?? 0;

    /// <summary>Runs each second at night. All raiders go for one field, so that one player can stop them.</summary>
    private void Raid(ReducerContext ctx, Village before)
    {
        int[] fields = before.Target == 0 ? [0, 1] : [1, 0];
        var village = before with { Target = fields.FirstOrDefault(CanBeRaided, NoField) };
        var needsGuard = village.HiredGuard == default || village.Target != before.Target;
        if (village.IsGuarded && village.Target != NoField && needsGuard)
        {
            ctx.Despawn(village.HiredGuard);
            village = village with
            {
                HiredGuard = ctx.Spawn<Guard>("Torvald", VillagePlan.Fields[village.Target].Middle),
            };
        }

        // A raid comes every two hours. It grows with the number of players, and an empty world has none.
        var hour = village.HoursAt(ctx.WorldTimeMs);
        if (hour >= village.RaidHour + 2 && Objectives.Count > 0)
        {
            village = village with { RaidHour = hour };
            var raiders = Math.Min(1 + Objectives.Count, RaidersMax);
            // A player who comes late faces two raids at most.
            var room = (2 * raiders) - Creatures.Rows.Count(goblin => goblin.IsRaider());
            SpawnGoblins(ctx, VillagePlan.Well, RaidFromBlocks, Math.Min(raiders, room), leavesAtMs: 0);
        }

        if (village != before)
            Villages.Put(village);
    }

    private bool CanBeRaided(int index) =>
        VillagePlan.Fields[index] is var plot
        && GapsOf(plot).Any()
        && plot.Crops.Any(at => KindAt(at) == BlockKind.Leaves);

    private void EndNight(ReducerContext ctx, Village village)
    {
        var crops = village.Crops;
        ctx.Despawn(village.HiredGuard);
        Villages.Put(
            village with
            {
                IsNight = false,
                Lost = CropsMax - crops,
                Target = (int)(village.HoursAt(ctx.WorldTimeMs) / 24 % 2),
                IsGuarded = false,
                HiredGuard = default,
            }
        );
        var text = $"Dawn. The fields have {crops} of {CropsMax} crops.";
        if (crops <= CropsToSave)
            text += $" Bread now costs {Price(ctx, Ware.Bread)} gold.";
        if (crops < CropsToSave)
            text += " Higher fences would help.";
        ctx.Emit(new Cue(CueKind.Dawn, VillagePlan.Well, default, text));
        if (Objectives.Count > 0 && TearFences(ctx))
            ctx.Emit(new Cue(CueKind.Stolen, VillagePlan.Well, default, "The goblins have torn gaps into a fence."));

        var helpers = Objectives.Rows.Select(here => AdventurerOf(here.Player)).Where(player => player.HasHelped);
        foreach (var helper in helpers.Take(ThankedMax).ToArray())
        {
            var hasSaved = helper.HasSavedHarvest || crops >= CropsToSave;
            Pay(ctx, helper with { HasHelped = false, HasSavedHarvest = hasSaved }, crops, "guarding the crops");
        }
    }

    /// <summary>Without this, one complete fence would end the raids for good. Returns whether there was one.</summary>
    private bool TearFences(ReducerContext ctx)
    {
        var intact = VillagePlan.Fields.Where(plot => !GapsOf(plot).Any()).ToArray();
        foreach (var plot in intact)
        {
            var tops = plot.FenceTops.ToArray();
            foreach (var at in tops.Skip(ctx.Random.Next(tops.Length - TornGaps)).Take(TornGaps))
                SetVillageBlock(ctx, at, BlockKind.Air);
        }

        return intact.Length > 0;
    }

    /// <summary>The blocks that a field's fence lacks to be two high.</summary>
    private IEnumerable<BlockAt> GapsOf(Plot plot) => plot.FenceTops.Where(at => !IsSolid(at));

    private IEnumerable<BlockAt> Gaps() => VillagePlan.Fields.SelectMany(GapsOf);

    private void RaiseFence(ReducerContext ctx, Plot plot)
    {
        foreach (var top in plot.FenceTops)
        {
            foreach (var at in (BlockAt[])[top with { Y = top.Y - 1 }, top])
            {
                if (!IsSolid(at) && !IsOccupied(ctx, at))
                    SetVillageBlock(ctx, at, BlockKind.Wood);
            }
        }
    }

    private void CountCrops()
    {
        var crops = VillagePlan.Fields.SelectMany(plot => plot.Crops).Count(at => KindAt(at) == BlockKind.Leaves);
        if (Villages.Find(0) is { } village && village.Crops != crops)
            Villages.Put(village with { Crops = crops });
    }
}
