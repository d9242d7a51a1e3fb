using System.Collections.Immutable;
using static Egregore.Bench.Strategy.Rts;

namespace Egregore.Bench.Strategy;

/// <summary>
/// <see cref="Rts"/> with fog of war, and so replicated. Both armies roam the whole map, so nearly all 1,000 units are
/// in sight, and a unit that has arrived sets out again.
/// </summary>
internal sealed partial class FoggedRts : Game
{
    private const int GridSize = 32;
    private const int SightCells = 2;

    /// <summary>A unit. <c>SeenBy</c> has a bit for each team.</summary>
    [Table(Durable = false)]
    public partial record Unit([Key] int Id, byte Team, [Smooth] ushort X, [Smooth] ushort Y, byte Health, byte SeenBy);

    /// <summary>Where a unit is going.</summary>
    [Table(Durable = false, Private = true)]
    public partial record Order([Key] int Id, ushort X, ushort Y);

    /// <summary>A player's team.</summary>
    [Table]
    public partial record Seat([Key] PeerId Player, byte Team);

    protected override void OnJoin(ReducerContext ctx) => Seats.Put(new Seat(ctx.Sender, (byte)(Seats.Count % 2)));

    [Visibility]
    private bool Sees(PeerId viewer, Unit unit) =>
        Seats.Find(viewer) is { } seat && ((unit.SeenBy >> seat.Team) & 1) != 0;

    /// <summary>Sends units to a position, where they form ranks of 32.</summary>
    [Reducer]
    private void Command(ReducerContext ctx, ImmutableArray<ushort> ids, ushort x, ushort y)
    {
        var team = Seats.Find(ctx.Sender)?.Team ?? throw ctx.Reject("You have no seat.");
        for (var i = 0; i < ids.Length; i++)
        {
            if (Units.Find(ids[i])?.Team == team)
                Orders.Put(new Order(ids[i], OnMap(x + (i % 32 * 160)), OnMap(y + (i / 32 * 160))));
        }
    }

    [Reducer(EveryMs = 100)]
    private void March(ReducerContext ctx)
    {
        for (var id = Units.Count + 1; id <= UnitCount; id++)
            Units.Put(new Unit(id, (byte)(id % 2), Anywhere(), Anywhere(), HealthMax, 0));
        var army = new Rts.Unit[UnitCount];
        var seenBy = new byte[GridSize, GridSize];
        foreach (var unit in Units.Rows)
        {
            var order = Orders.Find(unit.Id);
            if (order is null || Math.Abs(order.X - unit.X) + Math.Abs(order.Y - unit.Y) < 256)
                Orders.Put(order = new Order(unit.Id, Anywhere(), Anywhere()));
            army[unit.Id - 1] = new Rts.Unit(unit.Id, unit.Team, unit.X, unit.Y, unit.Health, order.X, order.Y);
            for (var x = Square(unit.X, -SightCells); x <= Square(unit.X, SightCells); x++)
            {
                for (var y = Square(unit.Y, -SightCells); y <= Square(unit.Y, SightCells); y++)
                    seenBy[x, y] |= (byte)(1 << unit.Team);
            }
        }

        Step(army, unit =>
            Units.Put(new Unit(unit.Id, unit.Team, unit.X, unit.Y, unit.Health, seenBy[Square(unit.X), Square(unit.Y)]))
        );

        ushort Anywhere() => (ushort)ctx.Random.Next(MapSize);
    }

    private static int Square(ushort at, int offset = 0) =>
        Math.Clamp((at * GridSize / MapSize) + offset, 0, GridSize - 1);
}
