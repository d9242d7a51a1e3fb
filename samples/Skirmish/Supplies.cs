using System.Numerics;
using Egregore;
using static Battle;
using static Skirmish;
using static Spawning;

/// <summary>Pickups, and what they give.</summary>
public sealed partial class Supplies : GameSystem
{
    private const float Reach = 0.8f;

    public enum Item
    {
        Health,
        Rockets,
        Speed,
    }

    /// <summary>An item on the floor, and the time at which it becomes available.</summary>
    [Table(Durable = false)]
    public partial record Pickup([Key] int Id, Item Item, Vector2 At, long ReadyAtMs);

    /// <summary>A fighter has picked up an item.</summary>
    [Event]
    public partial record Gain(int Seat, Item Item);

    public static void Place(TileMap level)
    {
        var id = 0;
        for (var item = 0; item < Battlefield.PickupTiles.Length; item++)
        {
            foreach (var at in level.Find(Battlefield.PickupTiles[item]))
                Pickups.Put(new Pickup(id++, (Item)item, at.XY, ReadyAtMs: 0));
        }
    }

    public static void Collect(ReducerContext ctx, List<Target> living)
    {
        foreach (var pickup in Pickups.Rows)
        {
            if (ctx.WorldTimeMs < pickup.ReadyAtMs || FindInSquare(living, pickup.At, Reach) is not { } taker)
                continue;
            Pickups.Put(pickup with { ReadyAtMs = ctx.WorldTimeMs + Tuning.Pickup.RespawnMs });
            Give(ctx, Fighters.Find(taker.Seat)!, pickup.Item);
        }
    }

    public static void Give(ReducerContext ctx, Fighter fighter, Item item)
    {
        ctx.Emit(new Gain(fighter.Seat, item));
        switch (item)
        {
            case Item.Health:
                Fighters.Put(fighter with { Health = Tuning.Player.Health, HitBy = null });
                break;
            case Item.Rockets:
                var ammo = Math.Min(Tuning.Player.AmmoMax, fighter.Ammo + Tuning.Pickup.Rockets);
                Fighters.Put(fighter with { Ammo = ammo });
                break;
            case Item.Speed:
                Boost(ctx, fighter, Tuning.Pickup.BoostPercent, ctx.WorldTimeMs + Tuning.Pickup.BoostMs);
                break;
        }
    }

    public static void EndBoost(ReducerContext ctx, Fighter fighter) => Boost(ctx, fighter, percent: 0, untilMs: 0);

    private static void Boost(ReducerContext ctx, Fighter fighter, short percent, long untilMs)
    {
        Fighters.Put(fighter with { BoostUntilMs = untilMs });
        ctx.Change<TopDownState>(fighter.Player, state => state with { BoostPercent = percent });
    }
}
