using Egregore.Client;

namespace Egregore.Bench.Play;

/// <summary>
/// Runs at the nearest enemy and sidesteps, follows it with the mouse in every frame, and fires in bursts while it is
/// in range. As on the page, the aim leaves the client only with a shot.
/// </summary>
internal sealed class SkirmishBot(GameClient client, int seed) : Bot(client, seed)
{
    // The stats of the standard rifle.
    private const int Range = 10;
    private const int ReloadMs = 220;

    private TopDownInput _keys;
    private double _aim;
    private double _wantedAim;
    private bool _fires;
    private long _reloadedAtMs;

    protected override void Decide()
    {
        var (me, fighters) = (
            Client.Me,
            Client.Table<Skirmish.Fighter, int>().Rows.Where(one => one.Health > 0).ToArray()
        );
        _fires = false;
        if (fighters.FirstOrDefault(one => one.Player == me.Id) is not { } own)
            return;
        var (x, y) = Client
            .Players.Where(other => fighters.Any(one => one.Player == other.Id && one.Team != own.Team))
            .Select(enemy => (X: enemy.X - me.X, Y: enemy.Y - me.Y))
            .DefaultIfEmpty((X: Range, Y: 0))
            .MinBy(offset => double.Hypot(offset.X, offset.Y));
        _wantedAim = Math.Atan2(y, x);
        _fires =
            double.Hypot(x, y) < Range
            && Random.Next(3) > 0
            && Client.Table<Skirmish.Round, int>().Find(0) is { Winner: null };
        if (Random.Next(3) == 0)
            return;
        var (sin, cos) = Math.SinCos(_wantedAim + (Random.Next(-2, 3) * Math.PI / 4));
        var keys = new TopDownInput((sbyte)(127 * Toward(cos)), (sbyte)(127 * Toward(sin)));
        Count("key changes", keys == _keys ? 0 : 1);
        Client.Move(_keys = keys);
    }

    protected override void OnFrame()
    {
        _aim += Math.IEEERemainder(_wantedAim - _aim, Math.Tau) / 5;
        if (!_fires || NowMs < _reloadedAtMs)
            return;
        _reloadedAtMs = NowMs + ReloadMs;
        Call("shots", Skirmish.Calls.Shoot((ushort)(long)(_aim / Math.Tau * 65_536)));
    }
}
