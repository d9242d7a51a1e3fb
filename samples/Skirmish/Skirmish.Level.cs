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
    public partial record Gain(int Seat, Item Item);

    private static int TileId(int x, int y) => (y << 16) | x;

    private Func<int, int, bool> IsOpen(ReducerContext ctx) =>
        (x, y) => Doors.Find(TileId(x, y))?.OpenUntilMs > ctx.WorldTimeMs;

    private bool IsClear(ReducerContext ctx, Vec from, Vec to) => Impact(ctx, from, to) is null;

    /// <summary>Where a line meets a wall, a closed door or a crate; null if it does not.</summary>
    private Vec? Impact(ReducerContext ctx, Vec from, Vec to)
    {
        var end = Level.Raycast(from.ToPosition(), to.ToPosition(), IsOpen(ctx));
        var (middle, reach) = ((from + to) * 0.5f, from.DistanceTo(to) / 2);
        foreach (var crate in Crates.Rows)
        {
            if (MayTouch(crate, middle, reach))
                end = crate.Body.Raycast(from.ToPosition(), end ?? to.ToPosition()) ?? end;
        }

        return end is { } at ? Vec.Of(at) : null;
    }

    private void PlaceDoors()
    {
        foreach (var door in Level.Find('+'))
            Doors.Put(new Door(TileId((int)door.X, (int)door.Y), OpenUntilMs: 0));
    }

    // A door opens early, so that even a replicated client has the row before its running player reaches the door.
    private void OpenDoors(ReducerContext ctx, List<Target> living)
    {
        foreach (var door in Doors.Rows)
        {
            var at = new Vec((door.Tile & 0xFFFF) + 0.5f, (door.Tile >> 16) + 0.5f);
            // A square, so that both leaves open together for a player who comes straight at them.
            if (door.OpenUntilMs <= ctx.WorldTimeMs + (DoorOpenMs / 2) && FindInSquare(living, at, 2.5f) is not null)
                Doors.Put(door with { OpenUntilMs = ctx.WorldTimeMs + DoorOpenMs });
        }
    }

    private void TakePickups(ReducerContext ctx, List<Target> living)
    {
        foreach (var pickup in Pickups.Rows)
        {
            if (ctx.WorldTimeMs < pickup.ReadyAtMs || FindInSquare(living, pickup.At, 0.8f) is not { } taker)
                continue;
            Pickups.Put(pickup with { ReadyAtMs = ctx.WorldTimeMs + PickupRespawnMs });
            Give(ctx, Fighters.Find(taker.Seat)!, pickup.Item);
        }
    }

    /// <summary>The first player or bot that is within a distance of a point on both axes, or null.</summary>
    private static Target? FindInSquare(List<Target> living, Vec centre, float reach)
    {
        foreach (var one in living)
        {
            var at = one.At;
            if (Math.Abs(at.X - centre.X) < reach && Math.Abs(at.Y - centre.Y) < reach && one.Team != Team.Monsters)
                return one;
        }

        return null;
    }

    private void Give(ReducerContext ctx, Fighter fighter, Item item)
    {
        ctx.Emit(new Gain(fighter.Seat, item));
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
