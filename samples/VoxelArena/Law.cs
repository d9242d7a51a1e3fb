using Egregore;
using Egregore.Npcs;
using static VoxelArena.Checks;
using static VoxelArena.Cues;
using static VoxelArena.Progression;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>Guards chase and fine a player who blasts the village.</summary>
public sealed partial class Law(Farming farming, Fighting fighting) : GameSystem
{
    public const int AlarmBlocks = 22;
    private const int OutlawMs = 120_000;
    private const int FineGold = 10;

    /// <summary>A player that the guards chase, and that nobody trades with.</summary>
    /// <param name="Player">The player.</param>
    /// <param name="UntilMs">When the guards give up.</param>
    [Table]
    public partial record Outlaw([Key] PeerId Player, long UntilMs);

    [Reducer]
    private void Arrest(ReducerContext ctx, PeerId player)
    {
        RequireNpc(ctx, "guard");
        fighting.RequireReach(ctx, player, Fighting.StrikeBlocks);
        if (!Outlaws.Delete(player))
            throw ctx.Reject("That player is not an outlaw.");
        var outlaw = AdventurerOf(player);
        var fine = Math.Min(outlaw.Gold, FineGold);
        Save(outlaw with { Gold = outlaw.Gold - fine });
        Fighting.SendToWell(
            ctx,
            player,
            CueKind.Arrested,
            $"{NameOf(ctx.Sender)} caught you. You paid a fine of {fine} gold."
        );
    }

    [YarnFunction]
    private bool IsOutlaw(ReducerContext ctx) => Outlaws.Contains(ctx.Sender);

    /// <summary>Makes a player an outlaw if its blast was in or next to the village.</summary>
    public void Witness(ReducerContext ctx, BlockAt middle, int brokenBlocks)
    {
        if (brokenBlocks == 0 && VillageLife.IsBlastProof(middle))
            throw ctx.Reject("The plaza is protected. Blast outside of the village.");
        if (ctx.IsPrediction || Villages.Find(0) is not { } village)
            return;
        var at = Position.At(middle.X, middle.Y, middle.Z);
        ctx.Emit(new Cue(CueKind.Blast, at, ctx.Sender, ""), at, 2 * CueBlocks);
        if (VillagePlan.Across(at, VillagePlan.Well) > AlarmBlocks)
            return;
        if (!Outlaws.Contains(ctx.Sender))
        {
            var name = Attendance.NameOfPlayer(ctx.Sender);
            ctx.Emit(new Cue(CueKind.Alarm, at, ctx.Sender, $"The guards are after {name}!"));
        }

        Outlaws.Put(new Outlaw(ctx.Sender, ctx.WorldTimeMs + OutlawMs));
        ctx.RememberDeed(
            village.Smith,
            ctx.Sender,
            "blasted the village of",
            -40,
            seconds: VillageLife.DayLengthMs / 1_000
        );
        var hit = VillagePlan
            .Plots.Index()
            .Where(one => one.Item.RingOf(middle) <= Plot.Radius + Blasting.BlastRadiusMax);
        Villages.Put(village with { Damaged = village.Damaged | hit.Sum(one => 1 << one.Index) });
        farming.CountCrops();
    }
}
