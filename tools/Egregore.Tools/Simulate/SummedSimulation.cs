using System.CommandLine;
using Egregore.Server;

namespace Egregore.Tools;

/// <summary>A command that simulates many seeds, and prints one combined report.</summary>
/// <typeparam name="TSettings">The settings of a run.</typeparam>
/// <typeparam name="TResult">The result of a run.</typeparam>
internal abstract class SummedSimulation<TSettings, TResult> : Command
{
    private const int SeedsMax = 100_000;

    private readonly Option<ulong> _seed = new("--seed")
    {
        Description = "Seed of the (first) run",
        DefaultValueFactory = _ => 1,
    };
    private readonly Option<int> _seeds = new("--seeds")
    {
        Description = "Number of runs, with seeds counting up from --seed",
        DefaultValueFactory = _ => 10,
    };
    private readonly Option<bool> _json = new("--json") { Description = "Print the totals of all runs as JSON" };

    protected SummedSimulation(string name, string description)
        : base(name, description)
    {
        foreach (var option in (Option[])[_seed, _seeds, _json])
            Add(option);
        // The other options are read by the simulator itself.
        TreatUnmatchedTokensAsErrors = false;
        SetAction(RunAsync);
    }

    /// <summary>Parses the other options. Returns false with an error message if one is invalid.</summary>
    protected abstract bool TryParse(IReadOnlyList<string> knobs, out TSettings settings, out string error);

    protected abstract TResult Run(TSettings settings, ulong seed, CancellationToken cancel);

    /// <summary>Combines all results into readable text or a line of JSON, and reports whether they pass.</summary>
    protected abstract (string Text, bool Passed) Sum(TResult[] results, TSettings settings, ulong first, bool json);

    private Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        if (!TryParse([.. result.UnmatchedTokens], out var settings, out var error))
        {
            Console.Error.WriteLine($"error: {error}");
            return Task.FromResult(ExitCodes.Usage);
        }

        var first = result.GetValue(_seed);
        var results = new TResult[Math.Clamp(result.GetValue(_seeds), 1, SeedsMax)];
        Parallel.For(
            0,
            results.Length,
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount, CancellationToken = cancel },
            i => results[i] = Run(settings, first + (ulong)i, cancel)
        );
        (var text, var passed) = Sum(results, settings, first, result.GetValue(_json));
        Console.WriteLine(text);
        return Task.FromResult(passed ? ExitCodes.Success : ExitCodes.Failed);
    }
}
