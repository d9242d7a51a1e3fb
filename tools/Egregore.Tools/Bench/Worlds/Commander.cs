using Egregore.Bench.Strategy;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>Gives orders in the strategy game with fog of war, as <see cref="RtsBot"/> does without.</summary>
internal sealed class Commander(IBotClient client, int seed) : Bot(client, seed)
{
    private long? _countedMs;

    protected override void Decide()
    {
        var units = Db.Table<FoggedRts.Unit, int>().Rows;
        Count("units in sight", units.Count * (NowMs - (_countedMs ?? NowMs)) / 1_000);
        _countedMs = NowMs;
        var team = Db.Table<FoggedRts.Seat, PeerId>().Find(Core.Self)?.Team;
        if (Random.Next(8) >= 3 || units.Where(unit => unit.Team == team).ToArray() is not { Length: > 0 } own)
            return;
        var centre = own[Random.Next(own.Length)];
        var ids = own.OrderBy(unit => Math.Abs(unit.X - centre.X) + Math.Abs(unit.Y - centre.Y))
            .Take(Random.Next(20, 101))
            .Select(unit => (ushort)unit.Id);
        var (x, y) = ((ushort)Random.Next(Rts.MapSize), (ushort)Random.Next(Rts.MapSize));
        Call("orders", FoggedRts.Calls.Command([.. ids], x, y));
    }
}
