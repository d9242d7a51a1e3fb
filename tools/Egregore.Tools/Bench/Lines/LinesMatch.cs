using Egregore.Testing;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Lines;

/// <summary>A match of bots on the virtual clock.</summary>
internal sealed record LinesMatch(Setup Setup, int Seconds, TestLines Lines = TestLines.Rough, int Seed = 1)
{
    private const int WarmUpSeconds = 10;
    private const int DrainSeconds = 2;

    // Hands and screens are in step neither with each other nor with the ticks.
    private const double HandMs = 16.1;
    private const double FrameDriftMs = 0.02;

    public LinesResult Play(CancellationToken cancellation)
    {
        var options = new TestWorldOptions
        {
            Lines = Lines,
            Server = Setup.Apply(new Egregore.Server.AuthorityOptions()),
        };
        var world = new TestWorld(Setup.CreateGame, (ulong)Seed, options);
        var screens = new Screen?[Setup.Players];
        LinesPlayer[] players = [.. Enumerable.Range(0, Setup.Players).Select(Join)];
        var fromUs = world.Clock.NowUs + (WarmUpSeconds * 1_000_000L);
        var toUs = fromUs + (Seconds * 1_000_000L);
        foreach (var (index, player) in players.Index())
        {
            var bot = Setup.CreateBot(player, (Seed * players.Length) + index);
            screens[index] = Setup.Part == PlayPart.Football ? new Screen(player.Core, players) : null;
            Repeat(HandMs + (index * FrameDriftMs), () =>
            {
                player.Watch(world.World(null).Transactor.Simulation.Avatars.Get(player.Core.Self)!);
                if (world.Clock.NowUs < toUs)
                    bot.Frame(world.NowMs);
            });
        }

        world.Advance(WarmUpSeconds);
        var before = Traffic();
        for (var second = 0; second < Seconds; second++)
        {
            cancellation.ThrowIfCancellationRequested();
            world.Advance(seconds: 1);
        }

        var after = Traffic();
        world.Advance(DrainSeconds);
        var changes = players.SelectMany(one => one.Changes).Where(one => one.PressedUs >= fromUs).ToArray();
        var outcomes = screens.SelectMany(one => one?.Outcomes ?? []).Where(one => one.PressedUs >= fromUs).ToArray();
        return new LinesResult
        {
            Egress = Rate(after.FromServer - before.FromServer),
            ToServer = Rate(after.ToServer - before.ToServer),
            ToPeers = Rate(after.ToPeers - before.ToPeers),
            Changes = Rate(changes.Length),
            LateShare = changes.Average(change => change.IsLate ? 1 : 0),
            Presses = players.Sum(player => player.Presses),
            LostPresses = players.Sum(player => player.PendingPresses),
            OutcomesMs = [.. outcomes.Select(outcome => outcome.DelayMs)],
            LinkShares =
            [
                .. outcomes
                    .GroupBy(outcome => Math.Min(9, 10 * (outcome.PressedUs - fromUs) / (toUs - fromUs)))
                    .OrderBy(tenth => tenth.Key)
                    .Select(tenth => tenth.Average(outcome => outcome.IsFromLink ? 1 : 0)),
            ],
        };

        LinesPlayer Join(int index)
        {
            var player = world.Add($"Bot{index}", room: "", network: null, world.Random.NextKey());
            player.FrameMs = (1_000.0 / Frames.RateHz) + ((index - ((Setup.Players - 1) / 2.0)) * FrameDriftMs);
            // This runs right after each of the player's frames.
            Repeat(player.FrameMs, () => screens[index]?.Draw(world.Clock.NowUs));
            return new LinesPlayer(player.WaitUntilJoined(), world.Clock);
        }

        void Repeat(double intervalMs, Action action)
        {
            world.Clock.After(0, Run);

            void Run()
            {
                world.Clock.After(intervalMs, Run);
                action();
            }
        }

        (long FromServer, long ToServer, long ToPeers) Traffic() =>
            (
                players.Sum(player => player.Traffic.FromServerBytes),
                players.Sum(player => player.Traffic.ToServerBytes),
                players.Sum(player => player.Traffic.ToPeersBytes)
            );

        double Rate(double amount) => amount / Seconds / players.Length;
    }
}

/// <summary>The figures of a match. Traffic, in IP bytes, and changes are for each player and second.</summary>
internal sealed record LinesResult
{
    public double Egress { get; init; }

    public double ToServer { get; init; }

    public double ToPeers { get; init; }

    public double Upload => ToServer + ToPeers;

    public double Changes { get; init; }

    public double LateShare { get; init; }

    public int Presses { get; init; }

    public int LostPresses { get; init; }

    /// <summary>In Football, the delay of each change for each rival.</summary>
    public double[] OutcomesMs { get; init; } = [];

    /// <summary>For each tenth of the match, the share of those that a link delivered first.</summary>
    public double[] LinkShares { get; init; } = [];
}
