using System.Collections.Immutable;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>A game with a table for each way of replicating rows.</summary>
internal sealed partial class Frontier : Game
{
    public enum Mood : byte
    {
        Calm,
        Angry,
    }

    public readonly record struct Mixed(byte Small, double Large, short Middle);

    /// <summary>Every type of field.</summary>
    [Table]
    public partial record Sample(
        [Key] long Id,
        string Text = "none",
        ImmutableArray<long> Numbers = default,
        ImmutableArray<string> Words = default,
        ReadOnlyMemory<byte> Bytes = default,
        Mixed Mixed = default,
        PeerId? Player = null,
        int? Maybe = null,
        float Real = 1.5f,
        uint Large = 0,
        sbyte Signed = -3,
        bool IsOn = true,
        Mood Mood = Mood.Angry
    );

    [Table(Range = 20)]
    public partial record Chest([Key] int Id, [Cell] Position At, int Gold, [Private] string Trap = "");

    [Table(Range = 20, Atomic = true)]
    public partial record Scale([Key] int Id, [Cell] Position At, int Weight);

    [Table(Durable = false)]
    public partial record Unit(
        [Key] int Id,
        [Smooth, Precision(0.05)] Position At,
        [Private] Position Step = default,
        [Priority] byte Rank = 1,
        int Health = 0
    );

    [Table]
    public partial record Badge([Key, Nearby] PeerId Player, int Stars);

    [Table]
    public partial record Pet([Key] int Id, [Nearby] PeerId Keeper, int Age);

    [Table(Range = 40)]
    public partial record Mine([Key] int Id, [Owner] PeerId Layer, [Cell] Position At, bool IsFound, int Age);

    /// <summary>A team sees its own scouts, and all within ten units of them.</summary>
    [Table]
    public partial record Scout([Key] int Id, int Team, [Cell] Position At);

    [Table]
    public partial record Order([Key] int Id, int Team, int Age);

    /// <summary>A player sees those within five units.</summary>
    [Table]
    public partial record Herb([Key] int Id, Position At);

    [Table(Private = true)]
    public partial record Seat([Key] PeerId Player, int Team);

    [Event]
    public partial record Cheer(int Number);

    /// <summary>How often a visibility method has run. A test may reset it.</summary>
    public Action? OnRule { get; init; }

    public bool IsStill { get; init; }

    public int Zones { get; init; }

    public override int ZoneCells => Zones;

    public override int SightRange => 30;

    public override int SpectatorsMax => 1;

    protected override IMotion Motion =>
        IsStill
            ? new Still()
            : new TopDown
            {
                Speed = 20,
                Width = 600,
                Height = 100,
            };

    protected override int? TeamOf(PeerId player) => Seats.Find(player)?.Team;

    [Visibility]
    private bool Sees(PeerId viewer, Mine mine)
    {
        OnRule?.Invoke();
        return mine.IsFound;
    }

    [Visibility]
    private IEnumerable<Scout> ScoutsSeenBy(int team) =>
        Scouts.Rows.Where(scout => scout.Team == team).SelectMany(scout => Scouts.Near(scout.At, 10));

    [Visibility]
    private bool Sees(int team, Order order)
    {
        OnRule?.Invoke();
        return order.Team == team;
    }

    [Visibility]
    private bool Sees(ReducerContext ctx, PeerId viewer, Herb herb) => ctx.PositionOf(viewer)?.DistanceTo(herb.At) < 5;

    [Reducer]
    private void Go(ReducerContext ctx, PeerId player, Position to) => ctx.Teleport(player, to);

    [Reducer]
    private void Enlist(ReducerContext ctx, PeerId player, int team)
    {
        if (team == 0)
            Seats.Delete(player);
        else
            Seats.Put(new Seat(player, team));
    }

    [Reducer]
    private void PutChest(ReducerContext ctx, int id, Position at, int gold = 0, string trap = "") =>
        Chests.Put(new Chest(id, at, gold, trap));

    [Reducer]
    private void PutMine(ReducerContext ctx, int id, PeerId layer, bool isFound, int age) =>
        Mines.Put(new Mine(id, layer, Position.At(300, 50), isFound, age));

    [Reducer]
    private void PutOrder(ReducerContext ctx, int id, int team, int age) => Orders.Put(new Order(id, team, age));

    [Reducer]
    private void PutUnit(ReducerContext ctx, int id, Position at, Position step, byte rank = 1) =>
        Units.Put(new Unit(id, at, step, rank));

    [Reducer]
    private void PutBytes(ReducerContext ctx, ReadOnlyMemory<byte> bytes) => Samples.Put(new Sample(1, Bytes: bytes));

    /// <summary>Adds units that walk straight, each in its own direction.</summary>
    [Reducer]
    private void Recruit(ReducerContext ctx, int count)
    {
        for (var id = 1; id <= count; id++)
            Units.Put(new Unit(id, Position.At(id % 500, 50), Position.At(0.1 + (id % 7 * 0.03), id % 5 * 0.05)));
    }

    /// <summary>Changes every unit, chest and scale. The scales' weights always sum up to 0.</summary>
    [Reducer]
    private void Stir(ReducerContext ctx, int scales = 0)
    {
        foreach (var unit in Units.Rows)
            Units.Put(unit with { Health = unit.Health + 1 });
        foreach (var chest in Chests.Rows)
            Chests.Put(chest with { Gold = chest.Gold + 1 });
        for (var (id, weight) = (0, ctx.Random.Next(1_000_000)); id < scales; id++)
            Scales.Put(new Scale(id, Position.At(300, 50), id % 2 == 0 ? weight : -weight));
    }

    [Reducer]
    private void Heal(ReducerContext ctx, int id) => Units.Put(Units.Find(id)! with { Health = 1_000_000 });

    [Reducer]
    private void Shout(ReducerContext ctx, int number)
    {
        Samples.Put(new Sample(1, Maybe: number));
        ctx.Emit(new Cheer(number));
    }

    /// <summary>Makes one random change to each table.</summary>
    [Reducer]
    private void Shuffle(ReducerContext ctx, ImmutableArray<PeerId> players)
    {
        var random = ctx.Random;
        var (id, deletes) = (random.Next(12), random.Chance(1, 5));
        var (player, age) = (players[random.Next(players.Length)], random.Next(3));
        Change(Samples, id, Randomize(Samples.Find(id) ?? new Sample(id), random));
        Change(Chests, id, new Chest(id, Anywhere(), age, "poison"));
        Change(Badges, player, new Badge(player, age));
        Change(Pets, id, new Pet(id, player, age));
        Change(Mines, id, new Mine(id, player, Anywhere(), random.Chance(1, 2), age));
        Change(Scouts, id, new Scout(id, 1 + random.Next(2), Position.At(280 + random.Next(40), 50)));
        Change(Orders, id, new Order(id, 1 + random.Next(2), age));
        Change(Herbs, id, new Herb(id, Anywhere()));
        Change(Units, id, new Unit(id, Anywhere(), Position.At(age * 0.21, age * -0.13)));

        Position Anywhere() => Position.At(240 + random.Next(120), 48 + random.Next(4));

        void Change<TRow, TKey>(Table<TRow, TKey> table, TKey key, TRow row)
            where TRow : class, Protocol.IFlatTable<TRow>
            where TKey : notnull
        {
            if (deletes)
                table.Delete(key);
            else
                table.Put(row);
        }
    }

    [Reducer(EveryMs = 100)]
    private void March(ReducerContext ctx)
    {
        foreach (var unit in Units.Rows.Where(unit => unit.Step != default))
            Units.Put(unit with { At = Position.At(unit.At.X + unit.Step.X, unit.At.Y + unit.Step.Y) });
    }

    private static Sample Randomize(Sample row, DeterministicRandom random)
    {
        var (count, bits) = (random.Next(5), (long)random.NextUInt64() * random.Next(2));
        return random.Next(9) switch
        {
            0 => row with { Text = count == 0 ? "none" : new string('é', count - 1) },
            1 => row with { Numbers = [.. Enumerable.Repeat(bits, count)] },
            2 => row with { Words = [.. Enumerable.Range(0, count).Select(length => new string('w', length))] },
            3 => row with { Bytes = Enumerable.Range(0, 3 * count).Select(i => (byte)(bits >> i)).ToArray() },
            4 => row with { Mixed = new Mixed((byte)bits, bits / 3.0, (short)bits) },
            5 => row with { Player = count == 0 ? null : new PeerId((ulong)bits, 0) },
            6 => row with { Maybe = count == 0 ? null : (int)bits, IsOn = count > 2 },
            7 => row with
            {
                Real =
                    count == 0 ? 1.5f
                    : count == 1 ? float.NaN
                    : bits,
                Mood = (Mood)(count % 2),
            },
            _ => row with { Large = (uint)bits, Signed = count == 0 ? (sbyte)-3 : (sbyte)bits },
        };
    }
}
