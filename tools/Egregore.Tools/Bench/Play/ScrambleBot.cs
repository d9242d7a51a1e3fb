using System.Runtime.InteropServices;
using Egregore.Physics;

namespace Egregore.Tools.Bench.Play;

/// <summary>Runs as Scramble's bots do, and looks ten times a second.</summary>
internal sealed class ScrambleBot(IBotClient client, int seed) : Bot(client, seed)
{
    private const int LookMs = 100;

    private CharacterInput _wish;
    private long _looksAtMs;

    protected override void Decide()
    {
        if (Db.Table<Racing.Race, int>().Find(0) is { Phase: Racing.Phase.Lobby })
            Call("starts", Racing.Calls.Start());
    }

    protected override void OnFrame(double x, double y)
    {
        Client.Move(_wish with { X = (sbyte)(127 * x), Y = (sbyte)(127 * y) });
        Look();
    }

    private void Look()
    {
        if (NowMs < _looksAtMs || Db.Table<Entrants.Racer, PeerId>().Find(Core.Self) is not { } racer)
            return;
        _looksAtMs = NowMs + LookMs;
        _wish = default;
        if (Db.Table<Racing.Race, int>().Find(0) is { Phase: Racing.Phase.Running } race && racer.Place == 0)
        {
            var own = MemoryMarshal.Read<CharacterState>(Core.Player.Now);
            var obstacles = Db.Table<Machinery.Obstacle, int>().Rows;
            _wish = Autopilot.Think(race.Round, racer.Seat, own, obstacles, Random.Next(100));
        }

        Steer(_wish.X / 127.0, _wish.Y / 127.0);
    }
}
