using Egregore;

// Doors and pickups.
public sealed partial class Skirmish
{
    private const int DoorOpenMs = 1_200;
    private const int PickupRespawnMs = 12_000;
    private const int AmmoMax = 5;
    private const short BoostPercent = 45;

    /// <summary>What a pickup gives.</summary>
    public enum Item
    {
        /// <summary>Full health.</summary>
        Health,

        /// <summary>Two rockets.</summary>
        Rockets,

        /// <summary>More speed for eight seconds.</summary>
        Speed,
    }

    /// <summary>Steps read the time in this row, so the door closes at the same tick on every machine.</summary>
    [Table(Durable = false)]
    public partial record Door([Key] int Tile, long OpenUntilMs);

    /// <summary>An item on the floor, and the time at which it becomes available.</summary>
    [Table(Durable = false)]
    public partial record Pickup([Key] int Id, Item Item, Vec At, long ReadyAtMs);

    /// <summary>A fighter has picked up an item.</summary>
    [Event]
    public partial record Gain(int Seat, Item Item, Vec At);

    private static int TileId(int x, int y) => (y << 16) | x;

    private Func<int, int, bool> IsOpen(ReducerContext ctx) =>
        (x, y) => Doors.Find(TileId(x, y))?.OpenUntilMs > ctx.WorldTimeMs;

    private bool IsClear(ReducerContext ctx, Vec from, Vec to) => Impact(ctx, from, to) is null;

    /// <summary>Where a line meets a wall, a closed door or a crate; null if it does not.</summary>
    private Vec? Impact(ReducerContext ctx, Vec from, Vec to)
    {
        var end = Level.Raycast(from.ToPosition(), to.ToPosition(), IsOpen(ctx));
        foreach (var crate in Crates.Rows)
            end = crate.Body.Raycast(from.ToPosition(), end ?? to.ToPosition()) ?? end;
        return end is { } at ? Vec.Of(at) : null;
    }

    // A door opens early enough for the row to reach a running player's client before the player reaches the door.
    private void OpenDoors(ReducerContext ctx, List<Target> living)
    {
        foreach (var door in Level.Find('+'))
        {
            var tile = TileId((int)door.X, (int)door.Y);
            var staysOpen = Doors.Find(tile)?.OpenUntilMs > ctx.WorldTimeMs + (DoorOpenMs / 2);
            if (!staysOpen && living.Any(one => one.Team != Team.Monsters && IsNear(one.At - Vec.Of(door))))
                Doors.Put(new Door(tile, ctx.WorldTimeMs + DoorOpenMs));
        }

        // A square, so that both leaves open together for a player who comes straight at them.
        static bool IsNear(Vec offset) => Math.Max(Math.Abs(offset.X), Math.Abs(offset.Y)) < 2.5f;
    }

    private void TakePickups(ReducerContext ctx, List<Target> living)
    {
        foreach (var pickup in Pickups.Rows.Where(pickup => ctx.WorldTimeMs >= pickup.ReadyAtMs))
        {
            if (living.Find(one => one.Team != Team.Monsters && one.At.DistanceTo(pickup.At) < 0.9f) is not { } taker)
                continue;
            Pickups.Put(pickup with { ReadyAtMs = ctx.WorldTimeMs + PickupRespawnMs });
            Give(ctx, Fighters.Find(taker.Seat)!, pickup.Item, pickup.At);
        }
    }

    private void Give(ReducerContext ctx, Fighter fighter, Item item, Vec at)
    {
        ctx.Emit(new Gain(fighter.Seat, item, at));
        if (item == Item.Health)
            Fighters.Put(fighter with { Health = 100, HitBy = null });
        else if (item == Item.Rockets)
            Fighters.Put(fighter with { Ammo = Math.Min(AmmoMax, fighter.Ammo + 2) });
        else
            Boost(ctx, fighter, forMs: 8_000);
    }

    private void Boost(ReducerContext ctx, Fighter fighter, int forMs)
    {
        Fighters.Put(fighter with { BoostUntilMs = forMs > 0 ? ctx.WorldTimeMs + forMs : 0 });
        var percent = forMs > 0 ? BoostPercent : (short)0;
        ctx.Change<TopDownState>(fighter.Player, state => state with { BoostPercent = percent });
    }
}
