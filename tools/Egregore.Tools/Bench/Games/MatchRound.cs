using System.Diagnostics;
using Egregore.Server;
using Egregore.Server.Core.Matchmaking;
using Egregore.Server.Core.Sessions;

namespace Egregore.Tools.Bench.Games;

/// <summary>
/// One round of the server's matchmaker with 10,000 players in one pool, up to the encoded orders for the rooms. The
/// queues include ones in which few can be matched, since those players come back in every round.
/// </summary>
internal static class MatchRound
{
    private const int Players = 10_000;
    private const int ArrivalMs = 3;

    private static readonly Queue[] Queues =
    [
        new(
            "1 v 1",
            new()
            {
                Players = 2,
                SkillWindow = 1,
                SkillWindowPerSecond = 0.2,
            },
            [1]
        ),
        new(
            "5 v 5 with parties",
            new()
            {
                Players = 10,
                Teams = 2,
                SkillWindow = 1,
                SkillWindowPerSecond = 0.2,
            },
            [1, 1, 1, 2, 2, 3, 4, 5]
        ),
        new(
            "5 v 5 in narrow windows",
            new()
            {
                Players = 10,
                Teams = 2,
                SkillWindow = 0,
                SkillWindowPerSecond = 0.0005,
            },
            [1, 1, 1, 2, 2, 3, 4, 5]
        ),
        new("5 v 5 of parties that never fit", new() { Players = 10, Teams = 2 }, [2, 4]),
        new("100 in narrow windows", new() { Players = 100, SkillWindow = 0.1 }, [1]),
    ];

    public static async Task<Measure[]> RunAsync(BenchContext context)
    {
        var matchCounts = new int[Queues.Length];
        var times = await Sampling
            .InterleavedAsync(
                context.Repeats,
                warmUps: 5,
                [
                    .. Queues.Select(
                        (queue, i) => new Func<Task<double>>(() => Task.FromResult(Run(queue, out matchCounts[i])))
                    ),
                ]
            )
            .ConfigureAwait(false);
        var note = Queues.Select((queue, i) => $"{times[i].Middle:0.0} for {queue.Name} ({matchCounts[i]} matches)");
        return
        [
            Measure.Alone(
                "games.match_ms",
                "ms",
                times.MaxBy(time => time.Middle),
                $"one round with {Players} waiting; the worst of {string.Join(", ", note)}"
            ),
        ];
    }

    private static double Run(Queue queue, out int matchCounts)
    {
        var (host, random) = (new Host(), new Random(1));
        var matchmaker = new Matchmaker(new MatchmakingOptions(), host, host);
        for (ulong player = 0; player < Players; )
        {
            var size = (int)Math.Min((ulong)queue.Sizes[random.Next(queue.Sizes.Length)], Players - player);
            var party = size == 1 ? null : new MatchParty($"party-{player:0000}", size);
            for (var i = 0; i < size; i++, host.NowMs += ArrivalMs)
            {
                // Roughly normally distributed, like real ratings: the mean is 25, and the deviation 8.
                var skill = 1 + (16 * (random.NextDouble() + random.NextDouble() + random.NextDouble()));
                var request = new MatchRequest(new PeerId(1, ++player), $"{player}", "1", [], party);
                var terms = (queue.Rules with { Skill = skill }).ToTerms([], roomPlayersMax: 100);
                matchmaker.Add(
                    request,
                    terms,
                    new MatchWait(result => throw new InvalidOperationException(result.Text))
                );
            }
        }

        var started = Stopwatch.GetTimestamp();
        matchmaker.Round([]);
        matchCounts = host.MatchCount;
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }

    private sealed record Queue(string Name, MatchRules Rules, int[] Sizes);

    private sealed class Host : TimeProvider, IMatchmakerContext
    {
        public long NowMs { get; set; } = 1;

        public int MatchCount { get; private set; }

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(NowMs);

        public void After(int delayMs, Action action) { }

        public void ListVacancies(Action<IReadOnlyList<MatchVacancy>> done) { }

        public void Place(string? room, string[] addresses, RoomOrder order, Action<string, RoomAnswer> done) =>
            MatchCount++;
    }
}
