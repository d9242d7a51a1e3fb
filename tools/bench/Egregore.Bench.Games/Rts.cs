using System.Collections.Immutable;

namespace Egregore.Bench.Strategy;

/// <summary>
/// A strategy game for two, with a table row for each of 1,000 units. Units march to their orders, push each other
/// apart, and hurt the enemies that they touch. A dead unit returns at its base.
/// </summary>
internal sealed partial class Rts : Game
{
    /// <summary>The number of units. Their ids start at 1, and the odd ones belong to team 0.</summary>
    public const int UnitCount = 1_000;

    /// <summary>The side of the map, in 1/256 units.</summary>
    public const int MapSize = 128 * 256;

    /// <summary>The health of a new unit.</summary>
    public const int HealthMax = 200;

    private const int GridSize = 32;
    private const int CellSize = MapSize / GridSize;
    private const int Speed = 64;
    private const int Reach = 128;

    /// <summary>Players act through <c>Command</c>, so their input is empty.</summary>
    public readonly record struct NoInput(byte Unused);

    /// <summary>A unit, and where it is going.</summary>
    [Table(Durable = false)]
    public partial record Unit(
        [Key] int Id,
        byte Team,
        [Smooth] ushort X,
        [Smooth] ushort Y,
        byte Health,
        ushort ToX,
        ushort ToY
    );

    /// <summary>A player's team.</summary>
    [Table]
    public partial record Seat([Key] PeerId Player, byte Team);

    /// <summary>Whether only the server simulates the match, for comparison. Default false.</summary>
    public bool IsReplicated { get; init; }

    public override int PlayersMax => 2;

    protected override Netcode Netcode => IsReplicated ? Netcode.Replicated : Netcode.Rollback;

    protected override IMotion Motion => new Controls<NoInput> { TickRateHz = 10 };

    protected override void OnJoin(ReducerContext ctx)
    {
        if (!Seats.Contains(ctx.Sender))
            Seats.Put(new Seat(ctx.Sender, Seats.Rows.Any(seat => seat.Team == 0) ? (byte)1 : (byte)0));
    }

    protected override void OnLeave(ReducerContext ctx) => Seats.Delete(ctx.Sender);

    /// <summary>Sends units to a position, where they form ranks of 32.</summary>
    [Reducer(Predicted = true)]
    private void Command(ReducerContext ctx, ImmutableArray<ushort> ids, ushort x, ushort y)
    {
        var team = Seats.Find(ctx.Sender)?.Team ?? throw ctx.Reject("You have no seat.");
        for (var i = 0; i < ids.Length; i++)
        {
            if (Units.Find(ids[i]) is { } unit && unit.Team == team)
                Units.Put(unit with { ToX = OnMap(x + (i % 32 * 160)), ToY = OnMap(y + (i / 32 * 160)) });
        }
    }

    protected override void OnTick(ReducerContext ctx)
    {
        for (var id = Units.Count + 1; id <= UnitCount; id++)
            Units.Put(Recruit(id));
        Step(Units.Rows.ToArray(), Units.Put);
    }

    /// <summary>Simulates one tick, and reports each unit that has changed.</summary>
    public static void Step(Unit[] units, Action<Unit> put)
    {
        // Each cell of the grid has a linked list of its units: an index plus one, and 0 at the end.
        var (first, next) = (new int[GridSize * GridSize], new int[units.Length]);
        for (var i = 0; i < units.Length; i++)
        {
            var cell = CellOf(units[i]);
            (next[i], first[cell]) = (first[cell], i + 1);
        }

        foreach (var unit in units)
        {
            var (x, y, hits) = ((int)unit.X, (int)unit.Y, 0);
            var (toTargetX, toTargetY) = (unit.ToX - x, unit.ToY - y);
            var distance = DeterministicMath.ToInt(
                MathF.Sqrt(((float)toTargetX * toTargetX) + ((float)toTargetY * toTargetY))
            );
            if (distance > Speed)
                (x, y) = (x + (toTargetX * Speed / distance), y + (toTargetY * Speed / distance));
            for (var at = first[CellOf(unit)]; at != 0; at = next[at - 1])
            {
                var other = units[at - 1];
                var (gapX, gapY) = (unit.X - other.X, unit.Y - other.Y);
                if ((gapX * gapX) + (gapY * gapY) >= Reach * Reach)
                    continue;
                (x, y) = (x + (gapX / 8), y + (gapY / 8));
                hits += other.Team == unit.Team ? 0 : 1;
            }

            if (hits >= unit.Health)
                put(Recruit(unit.Id));
            else if (x != unit.X || y != unit.Y || hits > 0)
                put(unit with { X = OnMap(x), Y = OnMap(y), Health = (byte)(unit.Health - hits) });
        }
    }

    /// <summary>A new unit sets out for the enemy's base.</summary>
    private static Unit Recruit(int id)
    {
        var (team, rank) = ((id - 1) % 2, (id - 1) / 2);
        var (x, y) = (1_000 + (rank % 32 * 200), OnMap(8_000 + (rank / 32 * 200)));
        return new Unit(id, (byte)team, OnMap(x + (team * 24_000)), y, HealthMax, OnMap(x + ((1 - team) * 24_000)), y);
    }

    /// <summary>Clamps a coordinate to the map.</summary>
    public static ushort OnMap(int at) => (ushort)Math.Clamp(at, 0, MapSize - 1);

    private static int CellOf(Unit unit) => (unit.Y / CellSize * GridSize) + (unit.X / CellSize);
}
