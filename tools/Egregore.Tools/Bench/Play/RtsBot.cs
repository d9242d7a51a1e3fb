using Egregore.Bench.Strategy;

namespace Egregore.Tools.Bench.Play;

/// <summary>About 1.5 times a second, it selects 20 to 100 units around one, and sends them somewhere.</summary>
internal sealed class RtsBot(IBotClient client, int seed) : Bot(client, seed)
{
    private Dictionary<int, Rts.Unit> _seen = [];
    private long _seenAtMs;

    protected override void Decide()
    {
        var units = Db.Table<Rts.Unit, int>().Rows.ToDictionary(unit => unit.Id);
        var moving = units.Values.Count(unit =>
            _seen.TryGetValue(unit.Id, out var was) && (was.X, was.Y) != (unit.X, unit.Y)
        );
        Count("seconds of a unit's movement", moving * (NowMs - _seenAtMs) / 1_000);
        (_seen, _seenAtMs) = (units, NowMs);

        var team = Db.Table<Rts.Seat, PeerId>().Find(Core.Self)?.Team;
        if (Random.Next(8) >= 3 || units.Values.Where(unit => unit.Team == team).ToArray() is not { Length: > 0 } own)
            return;
        var centre = own[Random.Next(own.Length)];
        var ids = own.OrderBy(unit => Math.Abs(unit.X - centre.X) + Math.Abs(unit.Y - centre.Y))
            .Take(Random.Next(20, 101))
            .Select(unit => (ushort)unit.Id);
        Call("orders", Rts.Calls.Command([.. ids], (ushort)Random.Next(Rts.MapSize), (ushort)Random.Next(Rts.MapSize)));
    }
}
