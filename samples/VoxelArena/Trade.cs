using Egregore;
using Egregore.Npcs;
using static VoxelArena.Attendance;
using static VoxelArena.Cues;
using static VoxelArena.Law;
using static VoxelArena.Progression;
using static VoxelArena.Questing;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>
/// What a player can buy and sell. No rule moves gold between players, so a second account earns nothing for the first.
/// </summary>
public sealed partial class Trade(Farming farming) : GameSystem
{
    private const int BreadMax = 9;
    private const int StoneSoldMax = 10;

    /// <summary>What the village sells.</summary>
    public enum Ware
    {
        Pickaxe,
        Sword,
        Armour,
        Bread,
        Blade,
        Guard,
        Fences,
    }

    [YarnFunction]
    public static int Price(ReducerContext ctx, Ware ware) =>
        ware == Ware.Bread ? PriceOf(ware) + (Farming.LostCrops(ctx) / 4) : PriceOf(ware);

    public static int PriceOf(Ware ware) =>
        ware switch
        {
            Ware.Pickaxe => 5,
            Ware.Sword => 15,
            Ware.Armour => 25,
            Ware.Blade => 80,
            Ware.Guard => 10,
            Ware.Fences => 30,
            _ => 2,
        };

    /// <summary>Whether the player already has a ware, and cannot use another one.</summary>
    [YarnFunction]
    private bool Has(ReducerContext ctx, Ware ware)
    {
        var player = AdventurerOf(ctx.Sender);
        return ware switch
        {
            Ware.Pickaxe => player.HasPickaxe,
            Ware.Sword => player.HasSword,
            Ware.Armour => player.HasArmour,
            Ware.Blade => player.HasBlade,
            Ware.Guard => Villages.Find(0) is not { IsGuarded: false } || !farming.Gaps().Any(),
            Ware.Fences => !farming.Gaps().Any(),
            _ => player.Bread >= BreadMax,
        };
    }

    /// <summary>The first quest needs a pickaxe, so a player who cannot afford one pays what it has.</summary>
    [YarnCommand]
    private void Buy(ReducerContext ctx, Ware ware)
    {
        var buyer = AdventurerOf(ctx.Sender);
        var price = Price(ctx, ware);
        if (Outlaws.Contains(ctx.Sender))
            throw ctx.Reject("Nobody trades with an outlaw.");
        if (Has(ctx, ware))
            throw ctx.Reject("That is not needed any more.");
        if (buyer.Gold < price && ware != Ware.Pickaxe)
            throw ctx.Reject($"It costs {price} gold, and you have {buyer.Gold}.");
        if (ware == Ware.Guard)
            Villages.Put(Villages.Find(0)! with { IsGuarded = true });
        if (ware == Ware.Fences)
        {
            foreach (var plot in VillagePlan.Fields)
                farming.RaiseFence(ctx, plot);
        }

        buyer = buyer with
        {
            Gold = Math.Max(0, buyer.Gold - price),
            HasHelped = buyer.HasHelped || ware is Ware.Guard or Ware.Fences,
        };
        Save(With(buyer, ware));
        Notify(ctx, ctx.Sender, CueKind.Bought, "");
    }

    /// <summary>For operators: gives a player a ware for free. The console offers it on the player's page.</summary>
    [Reducer(Internal = true)]
    private void Grant(ReducerContext ctx, PeerId player, Ware ware)
    {
        if (!Players.Contains(player))
            throw ctx.Reject("That player has never been in this world.");
        if (ware is Ware.Guard or Ware.Fences)
            throw ctx.Reject("That belongs to the village, not to a player.");
        Save(With(AdventurerOf(player), ware));
    }

    private static Adventurer With(Adventurer player, Ware ware) =>
        player with
        {
            HasPickaxe = player.HasPickaxe || ware == Ware.Pickaxe,
            HasSword = player.HasSword || ware == Ware.Sword,
            HasArmour = player.HasArmour || ware == Ware.Armour,
            HasBlade = player.HasBlade || ware == Ware.Blade,
            Bread = player.Bread + (ware == Ware.Bread ? 1 : 0),
        };

    /// <summary>The stone that the smith would buy now: one load a day, and none that a quest needs.</summary>
    [YarnFunction]
    private int SpareStone(ReducerContext ctx) =>
        AdventurerOf(ctx.Sender) is var seller && ctx.WorldTimeMs >= seller.SellsAtMs
            ? Math.Clamp(seller.Stone - (Errands.Find(ctx.Sender)?.StoneNeeded() ?? 0), 0, StoneSoldMax)
            : 0;

    [YarnCommand]
    private void SellStone(ReducerContext ctx)
    {
        var seller = AdventurerOf(ctx.Sender);
        var count = SpareStone(ctx);
        seller = seller with { Stone = seller.Stone - count, SellsAtMs = ctx.WorldTimeMs + VillageLife.DayLengthMs };
        Pay(ctx, seller, count, "stone");
    }
}
