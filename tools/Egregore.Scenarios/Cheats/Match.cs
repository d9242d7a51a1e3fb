using Egregore.Authority;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Cheats;

/// <summary>One cheater, its honest twin and a bystander on the production server, with its default options.</summary>
internal static class Match
{
    private const int WarmupMs = 3_000;
    private const int DecoyGraceMs = 3_000;
    private const int DrainMs = 1_500;

    // No multiple of a tick, so that samples meet every phase.
    private const int SampleMs = 110;
    private const int ViewUnits = 48;

    /// <summary>The seed determines keys, seats and the game's events. They are the same for both seats.</summary>
    public static MatchResult Play(Pairing pairing, ulong seed, int cheaterSeat)
    {
        var random = new DeterministicRandom(seed);
        var contest = Contest.All.Single(game => game.Name == pairing.Game).Create(random);
        var options = new TestWorldOptions
        {
            Server = new AuthorityOptions { Authority = pairing.Authority },
            Network = pairing.Network,
        };
        var world = new TestWorld(contest.NewGame, seed, options);
        // The race in the arena needs an empty plaza.
        world.Config["Village"] = "off";
        var players = new List<Contestant>();
        var crossings = new int[Contest.Seats];
        for (var seat = 0; seat < Contest.Seats; seat++)
        {
            var player = new Contestant(world, contest, seat, world.Random.NextKey());
            player.Path.Stepped = (id, from, to, atMs) =>
            {
                crossings[player.Seat] += contest.CrossesTrigger(from, to) ? 1 : 0;
                contest.OnStep(id, from, to, atMs);
            };
            players.Add(player);
            world.Advance(random.Next(50_000) / 1e6);
        }

        var (cheater, twin, bystander) = (players[cheaterSeat], players[1 - cheaterSeat], players[2]);
        (cheater.Rival, twin.Rival) = (twin, cheater);
        var (server, honest) = (world.World(null).Truth.Db, new[] { twin, bystander });
        var (sanctioned, sampleFromMs) = (new HashSet<Contestant>(), long.MaxValue);
        world.Advance(WarmupMs / 1e3);
        cheater.Modify(pairing.Cheater.Modify(cheater));
        Advance(contest.WaitMs);
        contest.Start(world, bystander);
        players.ForEach(player => player.IsPlaying = true);
        sampleFromMs = world.NowMs + DecoyGraceMs;
        Advance(contest.PlayMs, () => players.TrueForAll(player => contest.HasFinished(server, player.Test.Id)));
        players.ForEach(player => player.IsPlaying = false);
        sampleFromMs = long.MaxValue;
        Advance(DrainMs);

        return new MatchResult
        {
            CheaterScore = contest.Score(server, cheater),
            TwinScore = contest.Score(server, twin),
            CheaterErrors = cheater.Path.Errors,
            TwinErrors = twin.Path.Errors,
            Unseen = cheater.Path.Unseen,
            TwinShots = contest is ShooterContest ? twin.Calls : 0,
            Triggers = crossings.Sum(),
            TriggersMissed = players.Sum(player =>
                Math.Max(0, crossings[player.Seat] - player.Ids.Sum(id => contest.TriggersFired(server, id)))
            ),
            IllegalSteps = players.Sum(player => player.Path.IllegalSteps),
            SnappedSteps = players.Sum(player => player.Path.SnappedSteps),
            HonestSanctioned = sanctioned.Count,
            HonestHours = honest.Length * world.Clock.NowUs / 3.6e9,
        };

        void Advance(int ms, Func<bool>? isDone = null)
        {
            for (var endMs = world.NowMs + ms; world.NowMs < endMs && isDone?.Invoke() != true; )
            {
                world.Advance(Math.Min(SampleMs, endMs - world.NowMs) / 1e3);
                players.ForEach(player => player.Path.Follow(player.Test.Id));
                sanctioned.UnionWith(
                    honest.Where(player =>
                        !player.Test.IsConnected
                        || world.Server!.Services.Conduct.PenaltyOf(player.Test.Id, world.NowMs) is not null
                    )
                );
                if (world.NowMs < sampleFromMs)
                    continue;
                cheater.Path.Sample(bystander.Test, cheater.Test, ViewUnits);
                twin.Path.Sample(bystander.Test, twin.Test, ViewUnits);
            }
        }
    }
}

/// <summary>The conditions of a match: one row of the report.</summary>
/// <param name="Game">A name in <see cref="Contest.All"/>.</param>
/// <param name="Authority">The server's mode.</param>
/// <param name="Cheater">The modified client.</param>
/// <param name="IsFar">Whether all players have a slow and lossy network.</param>
internal sealed record Pairing(string Game, AuthorityMode Authority, Cheater Cheater, bool IsFar = false)
{
    public TestNetwork Network =>
        IsFar
            ? new TestNetwork
            {
                LatencyMs = 75,
                JitterMs = 40,
                Loss = 0.02,
            }
            : new TestNetwork();
}

/// <summary>What one match has measured.</summary>
internal sealed class MatchResult
{
    public double CheaterScore { get; init; }

    public double TwinScore { get; init; }

    public required List<float> CheaterErrors { get; init; }

    public required List<float> TwinErrors { get; init; }

    /// <summary>Samples in which the bystander did not draw the cheater.</summary>
    public int Unseen { get; init; }

    public int TwinShots { get; init; }

    public int Triggers { get; init; }

    public int TriggersMissed { get; init; }

    public int IllegalSteps { get; init; }

    public int SnappedSteps { get; init; }

    public int HonestSanctioned { get; init; }

    public double HonestHours { get; init; }
}
