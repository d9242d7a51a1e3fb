using System.Diagnostics;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core.Shared;
using Egregore.Server.Hosting;
using Egregore.Server.Sqlite;
using Egregore.World;
using Microsoft.Extensions.Logging.Abstractions;

namespace Egregore.Tools.Bench.Games;

/// <summary>
/// A leaderboard of a million players on SQLite, after a restart. Each sample changes a random player's score in a
/// reducer, and then asks for that player's rank twice: as a reducer does, and as a page does. The times include
/// loading the rows.
/// </summary>
internal static partial class RankCost
{
    private const int Entries = 1_000_000;
    private const int SamplesPerRun = 1_000;

    // Many players have the same score, as in a real game.
    private const int ScoreMax = 10_000;

    public static Task<Measure[]> RunAsync(BenchContext context)
    {
        var folder = Directory.CreateTempSubdirectory("egregore-ranks-").FullName;
        try
        {
            return Task.FromResult(Run(context, folder));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static Measure[] Run(BenchContext context, string folder)
    {
        var random = new Random(1);
        var players = new PeerId[Entries];
        Fill(folder, players, random);
        using var thread = new LoopThread("shared tables");
        var (options, log) = (new AuthorityOptions(), NullLogger.Instance);
        using var shared = new SharedData(
            new Ladder(),
            new SqliteSharedStore(folder),
            options,
            TimeProvider.System,
            thread,
            log
        );
        shared.Open();

        using var store = new SqliteJournalStore(Path.Combine(folder, "room.db"));
        var transactor = WorldRecovery.Open(WorldDefinition.Of(new Ladder()), store).Transactor;
        var link = new SharedLink(shared, transactor, "room", store, new SharedOptions()) { MayBlock = true };
        List<double> ranks = [],
            commits = [];
        for (var run = -1; run < context.Repeats; run++)
        {
            var samples = Enumerable.Range(0, SamplesPerRun).Select(_ => Sample()).ToArray();
            if (run < 0)
                continue;
            ranks.Add(samples.Select(sample => sample.RankMs).Order().ElementAt(SamplesPerRun * 99 / 100));
            commits.Add(Sampling.Middle(samples.Select(sample => sample.CommitMs)));
        }

        return
        [
            Measure.Alone(
                "games.rank_ms",
                "ms",
                Figure.Of(ranks),
                $"99th percentile among {Entries:N0} entries: a reducer's rank, and a page's top ten and neighbours"
            ),
            Measure.Alone(
                "games.shared_commit_ms",
                "ms",
                Figure.Of(commits),
                "median time of a reducer that changes one of those rows, with its commit on SQLite"
            ),
        ];

        (double CommitMs, double RankMs) Sample()
        {
            var player = players[random.Next(Entries)];
            var (began, rankCall) = (Stopwatch.GetTimestamp(), Ladder.Calls.Rank());
            var write = transactor.Run(Ladder.Calls.Set(random.Next(ScoreMax)), player, 0);
            while (link.IsPending(link.Awaited))
                shared.Sync.Exchange();
            var committed = Stopwatch.GetTimestamp();
            var rank = rankCall.Read(transactor.Run(rankCall, player, 0).Value);
            var view = new LeaderboardView
            {
                Id = $"{player}:0",
                Board = "standings.points",
                Top = 10,
                Around = 2,
            };
            view = shared.Read(_ => LeaderboardRefresher.Read(shared.Rows, view));
            var rankMs = Stopwatch.GetElapsedTime(committed).TotalMilliseconds;
            var group = transactor.Journal.TakeGroup()!;
            store.Append(group.Number, group.Bytes.Span);
            transactor.Journal.Persisted(group);
            return write.Code == RefusalCode.None && view.Count == Entries && view.Ranks[view.Own] == rank
                ? (Stopwatch.GetElapsedTime(began, committed).TotalMilliseconds, rankMs)
                : throw new InvalidOperationException($"The write ended with {write.Code}, or the ranks differ.");
        }
    }

    private static void Fill(string folder, PeerId[] players, Random random)
    {
        for (var i = 0; i < Entries; i++)
            players[i] = new PeerId((ulong)random.NextInt64(), (ulong)random.NextInt64());
        using var store = new SqliteSharedStore(folder);
        var rows = players.Order().Select(player => new Ladder.Standing(player, random.Next(ScoreMax)));
        StoredRows.Fill(new Ladder(), store, ("standings", rows));
    }

    internal sealed partial class Ladder : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Standing([Key] PeerId Player, [Ranked] int Points);

        [Reducer]
        private void Set(ReducerContext ctx, int points) => Standings.Put(new Standing(ctx.Sender, points));

        [Reducer]
        private int Rank(ReducerContext ctx) => StandingsByPoints.RankOf(ctx.Sender) ?? 0;
    }
}
