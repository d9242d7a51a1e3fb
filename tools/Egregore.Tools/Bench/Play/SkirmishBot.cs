namespace Egregore.Tools.Bench.Play;

/// <summary>
/// Runs at the nearest enemy and sidesteps, follows it with the mouse in every frame, and fires in bursts while it is
/// in range. As on the page, the aim leaves the client only with a shot.
/// </summary>
internal sealed class SkirmishBot(IBotClient client, int seed) : Bot(client, seed)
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
            Core.Player.Position,
            Db.Table<Spawning.Fighter, int>().Rows.Where(one => one.Health > 0).ToArray()
        );
        _fires = false;
        if (fighters.FirstOrDefault(one => one.Player == Core.Self) is not { } own)
            return;
        var (x, y) = Core
            .Neighbours.Where(other => fighters.Any(one => one.Player == other.Peer && one.Team != own.Team))
            .Where(enemy => !enemy.Track.IsEmpty)
            .Select(enemy => Core.Rules.Position(enemy.Track.Newest))
            .Select(enemy => (X: enemy.X - me.X, Y: enemy.Y - me.Y))
            .DefaultIfEmpty((X: Range, Y: 0))
            .MinBy(offset => double.Hypot(offset.X, offset.Y));
        _wantedAim = Math.Atan2(y, x);
        _fires =
            double.Hypot(x, y) < Range
            && Random.Next(3) > 0
            && Db.Table<Referee.Round, int>().Find(0) is { Winner: null };
        if (Random.Next(3) == 0)
            return;
        var (sin, cos) = Math.SinCos(_wantedAim + (Random.Next(-2, 3) * Math.PI / 4));
        Steer(cos, sin);
    }

    protected override void OnFrame(double x, double y)
    {
        Client.Move(_keys = new TopDownInput((sbyte)(127 * x), (sbyte)(127 * y)));
        _aim += Math.IEEERemainder(_wantedAim - _aim, Math.Tau) / 5;
        if (!_fires || NowMs < _reloadedAtMs)
            return;
        _reloadedAtMs = NowMs + ReloadMs;
        var aim = (byte)(long)Math.Round(_aim / Math.Tau * 256);
        Client.Move(_keys with { Aim = aim, Buttons = TopDownButtons.Primary });
        Client.Move(_keys);
    }
}
