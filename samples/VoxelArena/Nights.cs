using Egregore;
using Egregore.Npcs;
using VoxelArena.Minds;
using static VoxelArena.Cues;
using static VoxelArena.Fighting;
using static VoxelArena.Law;
using static VoxelArena.Progression;
using static VoxelArena.Trade;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>Dusk, the raids on the fields, the hired guard, and the harvest at dawn.</summary>
public sealed partial class Nights(Farming farming, Fighting fighting) : GameSystem
{
    public const int NoField = -1;
    public const int RaidersMax = 6;
    private const int RaidFromBlocks = 28;

    // Keeps the rows that one dawn changes within the bound of a transaction.
    private const int ThankedMax = 200;

    [Reducer(EveryMs = 1_000)]
    private void PassTime(ReducerContext ctx)
    {
        var village = Villages.Find(0);
        var nowMs = ctx.WorldTimeMs;
        if (village is null && Creatures.Count == 0)
            return;
        var isNight = village?.IsNightAt(nowMs) ?? false;
        foreach (var goblin in Creatures.Rows.Where(one => one.IsRaider() ? !isNight : nowMs >= one.LeavesAtMs))
            Fighting.RemoveGoblin(ctx, goblin);
        foreach (var outlaw in Outlaws.Rows.Where(outlaw => nowMs >= outlaw.UntilMs))
            Outlaws.Delete(outlaw.Player);
        if (village is null)
            return;
        if (isNight && !village.IsNight)
        {
            Villages.Put(village = village with { IsNight = true });
            ctx.Emit(
                new Cue(CueKind.Dusk, VillagePlan.Well, default, "Night falls. Goblins are coming for the crops!")
            );
        }

        if (isNight)
            Raid(ctx, village);
        else if (village.IsNight)
            EndNight(ctx, village);
        // Goals depend on the night.
        foreach (var objective in Questing.RoundRobin(Objectives.Rows, Objectives.Count, nowMs / 1_000))
            Save(AdventurerOf(objective.Player));
    }

    [YarnFunction]
    private bool IsNight(ReducerContext ctx) => Villages.Find(0) is { IsNight: true };

    /// <summary>Runs each second at night. All raiders go for one field, so that one player can stop them.</summary>
    private void Raid(ReducerContext ctx, Village before)
    {
        int[] fields = before.Target == 0 ? [0, 1] : [1, 0];
        var village = before with { Target = fields.FirstOrDefault(farming.CanBeRaided, NoField) };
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
            fighting.SpawnGoblins(ctx, VillagePlan.Well, RaidFromBlocks, Math.Min(raiders, room), leavesAtMs: 0);
        }

        if (village != before)
            Villages.Put(village);
    }

    private void EndNight(ReducerContext ctx, Village village)
    {
        var crops = village.Crops;
        ctx.Despawn(village.HiredGuard);
        Villages.Put(
            village with
            {
                IsNight = false,
                Lost = Farming.CropsMax - crops,
                Target = (int)(village.HoursAt(ctx.WorldTimeMs) / 24 % 2),
                IsGuarded = false,
                HiredGuard = default,
            }
        );
        var text = $"Dawn. The fields have {crops} of {Farming.CropsMax} crops.";
        if (crops <= Farming.CropsToSave)
            text += $" Bread now costs {Trade.Price(ctx, Ware.Bread)} gold.";
        if (crops < Farming.CropsToSave)
            text += " Higher fences would help.";
        ctx.Emit(new Cue(CueKind.Dawn, VillagePlan.Well, default, text));
        if (Objectives.Count > 0 && farming.TearFences(ctx))
            ctx.Emit(new Cue(CueKind.Stolen, VillagePlan.Well, default, "The goblins have torn gaps into a fence."));

        var helpers = Objectives.Rows.Select(here => AdventurerOf(here.Player)).Where(player => player.HasHelped);
        foreach (var helper in helpers.Take(ThankedMax).ToArray())
        {
            var hasSaved = helper.HasSavedHarvest || crops >= Farming.CropsToSave;
            Pay(ctx, helper with { HasHelped = false, HasSavedHarvest = hasSaved }, crops, "guarding the crops");
        }
    }
}
