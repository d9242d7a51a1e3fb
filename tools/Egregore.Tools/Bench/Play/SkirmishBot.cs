using Egregore.Client;

namespace Egregore.Bench.Play;

/// <summary>
/// Runs at the nearest enemy and sidesteps, follows it with the mouse in every frame, and fires in bursts while it is
/// in range. As on the page, the aim leaves the client only with a shot. That is a press of a button, or on a central
/// server a call with lag compensation.
/// </summary>
internal sealed class SkirmishBot : Bot
{
    // The stats of the standard rifle.
    private const int Range = 10;
    private const int ReloadMs = 220;

    private TopDownInput _keys;
    private double _aim;
    private double _wantedAim;
    private bool _fires;
    private long _reloadedAtMs;

    public SkirmishBot(GameClient client, int seed)
        : base(client, seed)
    {
        client.On<Skirmish.Shot>(shot => CountOwn(shot, 1), cancelled: shot => CountOwn(shot, -1));

        void CountOwn(Skirmish.Shot shot, int amount) =>
            Count("shots", client.Table<Skirmish.Fighter, int>().Find(shot.Seat)?.Player == client.Self ? amount : 0);
    }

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
        if (Client.ClientCore.Rollback is null)
        {
            Call("calls", Skirmish.Calls.Shoot((ushort)(long)(_aim / Math.Tau * 65_536)));
            return;
        }

        var aim = (byte)(long)Math.Round(_aim / Math.Tau * 256);
        Client.Move(_keys with { Aim = aim, Buttons = TopDownButtons.Primary });
        Client.Move(_keys);
    }
}
