using System.Diagnostics;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Tools.Bench.Games;

/// <summary>
/// The time of a reducer call with the step budget woven in, divided by that of the same source without. It covers the
/// transaction and its journal record, without sockets and disk.
/// </summary>
internal static class BudgetCost
{
    // The builds alternate in many short rounds, so that noise affects both equally.
    private const int RoundsPerRun = 40;
    private const double RoundMs = 5;

    public static async Task<Measure[]> RunAsync(BenchContext context) =>
        [
            await WorstAsync(
                    context,
                    "games.budget_cost",
                    [Dungeon.Calls.Score(), Dungeon.Calls.Deal(), Dungeon.Calls.Chase(), Dungeon.Calls.Search()]
                )
                .ConfigureAwait(false),
            await WorstAsync(context, "games.budget_bare_cost", [Dungeon.Calls.Add(20_000), Dungeon.Calls.Recurse(18)])
                .ConfigureAwait(false),
        ];

    private static async Task<Measure> WorstAsync(BenchContext context, string name, ReducerCall[] calls)
    {
        List<(string Reducer, Figure Cost)> costs = [];
        foreach (var call in calls)
        {
            var (woven, plain) = (Open(new Egregore.Bench.Budget.Dungeon()), Open(new Dungeon()));
            List<double> runs = [];
            await Sampling
                .InterleavedAsync(context.Repeats, warmUps: 2, () =>
                {
                    var ratios = Enumerable.Range(0, RoundsPerRun).Select(_ => Play(woven, call) / Play(plain, call));
                    runs.Add(Sampling.Middle([.. ratios]));
                    return Task.FromResult(runs[^1]);
                })
                .ConfigureAwait(false);
            costs.Add((call.Reducer, Figure.Of(runs.TakeLast(context.Repeats))));
            context.Log($"{call.Reducer}: {Play(plain, call):0.00} us per call, {woven.Db.Meter.LastSteps} steps");
        }

        return Measure.Alone(
            name,
            "of no budget",
            costs.MaxBy(one => one.Cost.Middle).Cost,
            "the worst of " + string.Join(", ", costs.Select(one => $"{one.Cost.Middle:0.00} for {one.Reducer}"))
        );
    }

    private static Transactor Open(Game game)
    {
        var transactor = new Transactor(WorldDefinition.Of(game), new TransactorOptions(), new Output());
        transactor.Db.Meter.Clock = TimeProvider.System;
        transactor.Run(Dungeon.Calls.Fill(), default, 1);
        return transactor;
    }

    /// <returns>Microseconds for each call.</returns>
    private static double Play(Transactor transactor, ReducerCall call)
    {
        var (calls, started) = (0, Stopwatch.GetTimestamp());
        do
        {
            for (var i = 0; i < 16; i++, calls++)
                transactor.Run(call, default, 1);
            transactor.Journal.Persisted(transactor.Journal.TakeGroup()!);
            transactor.Replicator.Flush();
        } while (Stopwatch.GetElapsedTime(started).TotalMilliseconds < RoundMs);
        return Stopwatch.GetElapsedTime(started).TotalMicroseconds / calls;
    }

    private sealed class Output : ITransactorOutput
    {
        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

        public void ReducerFailed(string reducer, Exception exception) =>
            throw new InvalidOperationException($"{reducer} failed.", exception);
    }
}
