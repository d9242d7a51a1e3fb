using System.Runtime.InteropServices;
using Egregore.Client;
using Egregore.Physics;

namespace Egregore.Bench.Play;

/// <summary>Runs as Scramble's bots do, with a keyboard's eight directions, and looks ten times a second.</summary>
internal sealed class ScrambleBot(GameClient client, int seed) : Bot(client, seed)
{
    private const int LookMs = 100;

    private CharacterInput _keys;
    private long _looksAtMs;

    protected override void Decide()
    {
        if (Client.Table<Scramble.Race, int>().Find(0) is { Phase: Scramble.Phase.Lobby })
            Call("starts", Scramble.Calls.Start());
    }

    protected override void OnFrame()
    {
        if (NowMs < _looksAtMs || Client.Table<Scramble.Racer, PeerId>().Find(Client.Self) is not { } racer)
            return;
        _looksAtMs = NowMs + LookMs;
        var keys = default(CharacterInput);
        if (Client.Table<Scramble.Race, int>().Find(0) is { Phase: Scramble.Phase.Running } race && racer.Place == 0)
        {
            var own = MemoryMarshal.Read<CharacterState>(Client.ClientCore.Player.Now);
            var obstacles = Client.Table<Scramble.Obstacle, int>().Rows;
            var wish = Scramble.Think(race.Round, racer.Seat, own, obstacles, Random.Next(100));
            keys = wish with { X = (sbyte)(127 * Toward(wish.X / 127.0)), Y = (sbyte)(127 * Toward(wish.Y / 127.0)) };
        }

        Count("key changes", keys == _keys ? 0 : 1);
        Client.Move(_keys = keys);
    }
}
