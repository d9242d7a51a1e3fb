using System.Runtime.CompilerServices;

namespace Egregore.Tools.Bench.Games;

/// <summary>
/// Measures the cost of the features that complete games use. Each part is a class with a <c>RunAsync</c> method.
/// </summary>
public sealed class GamesArea : IBenchArea
{
    private static readonly Func<BenchContext, Task<Measure[]>>[] Parts =
    [
        HiddenCost.RunAsync,
        MatchRound.RunAsync,
        RankCost.RunAsync,
        BudgetCost.RunAsync,
        SkipCost.RunAsync,
    ];

    /// <inheritdoc/>
    public string Name => "games";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("hidden rows, matchmaking, leaderboards, step budgets and skipped time", "nothing", Seconds: 60);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        foreach (var part in Parts)
        {
            cancellation.ThrowIfCancellationRequested();
            foreach (var measure in await part(context).ConfigureAwait(false))
                yield return measure;
        }
    }
}
