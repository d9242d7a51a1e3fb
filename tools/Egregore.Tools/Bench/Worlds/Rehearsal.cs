using System.Text.Json;
using Egregore.Testing;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>
/// Orchard on the virtual clock, where the server's positions and each client's screen can be read at one instant.
/// </summary>
internal static class Rehearsal
{
    private const int FrameMs = 50;
    private const int WarmUpMs = 45_000;

    // About what a screen shows, in tiles.
    private const int ScreenRadius = 16;

    /// <summary>Returns the distances between drawn and actual positions on all screens, in tiles.</summary>
    /// <param name="players">The number of players.</param>
    /// <param name="seconds">How long to measure.</param>
    /// <param name="trace">Receives a line of JSON for each tick, with each fighter's position and row.</param>
    public static List<double> Run(int players, int seconds, TextWriter trace)
    {
        var options = new TestWorldOptions
        {
            Server = new() { DirectLinks = false },
            Network = new() { LatencyMs = Net.LossyLink.DelayMs },
        };
        var world = new TestWorld<Orchard>(options: options);
        var heroes = Enumerable.Range(0, players).Select(i => world.Join($"Hero {i}")).ToArray();
        var bots = heroes
            .Select((hero, i) => new Adventurer(hero.ClientCore, i, call => hero.BeginCall(call)))
            .ToArray();
        List<double> errors = [];
        for (var timeMs = 0; timeMs < WarmUpMs + (seconds * 1_000); timeMs += FrameMs)
        {
            for (var i = 0; i < players; i++)
                heroes[i].Move(bots[i].Frame(world.NowMs));
            world.Advance(FrameMs / 1_000.0);
            if (timeMs < WarmUpMs)
                continue;
            var fighters = world
                .Rows<Combat.Fighter>()
                .Select(row => (Row: row, At: world.PositionOf(row.Id) ?? default))
                .ToArray();
            trace.WriteLine(JsonSerializer.Serialize(fighters.Select(Describe)));
            foreach (var hero in heroes)
            {
                foreach (var (row, at) in fighters.Where(one => one.At.DistanceTo(hero.Position) < ScreenRadius))
                {
                    // A larger distance is a teleport that is still on its way.
                    if (row.Id != hero.Id && hero.Draws(row.Id)?.DistanceTo(at) is < ScreenRadius and var error)
                        errors.Add(error);
                }
            }
        }

        return errors;

        static object[] Describe((Combat.Fighter Row, Position At) one) =>
            [
                one.Row.Id.ToString()[..9],
                one.At.X,
                one.At.Y,
                one.Row.Kind,
                one.Row.Level,
                one.Row.Health,
                one.Row.HealthMax,
                one.Row.Strikes,
            ];
    }
}
