using System.CommandLine;
using System.Diagnostics;
using Egregore.Server;
using Egregore.Simulator;

namespace Egregore.Tools;

/// <summary><c>egregore simulate all</c>: each seed draws a game, its players and its faults.</summary>
internal sealed class SimulateAllCommand : Command
{
    private readonly Option<ulong> _seed = new("--seed")
    {
        Description = "The first seed",
        DefaultValueFactory = _ => 1,
    };
    private readonly Option<uint?> _seeds = new("--seeds")
    {
        Description = "The number of seeds [default: 1, or as many as fit into --minutes]",
    };
    private readonly Option<double?> _minutes = new("--minutes") { Description = "Start no run after this long" };
    private readonly Option<ushort> _shrink = new("--shrink")
    {
        Description = "The runs to spend on shortening a failing script",
        DefaultValueFactory = _ => Campaign.ShrinkRunsDefault,
    };
    private readonly Option<Features[]> _with = new("--with")
    {
        Description = "Skip the seeds whose games lack one of these features",
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<bool> _counts = new("--counts") { Description = "Print how often each event has happened" };

    public SimulateAllCommand()
        : base("all", "Random games, players and faults: whether anything crashes, is lost, leaks or hangs")
    {
        foreach (var option in (Option[])[_seed, _seeds, _minutes, _shrink, _with, _counts])
            Add(option);
        SetAction((result, cancel) => Task.FromResult(Run(result, cancel)));
    }

    private int Run(ParseResult result, CancellationToken cancel)
    {
        var minutes = result.GetValue(_minutes);
        var seeds = result.GetValue(_seeds) ?? (minutes is null ? 1 : uint.MaxValue);
        var campaign = new Campaign(result.GetValue(_shrink));
        var wanted = (result.GetValue(_with) ?? []).Aggregate(Features.None, (all, one) => all | one);
        var clock = Stopwatch.StartNew();
        for (var i = 0u; i < seeds && clock.Elapsed.TotalMinutes < (minutes ?? double.MaxValue); i++)
        {
            cancel.ThrowIfCancellationRequested();
            var seed = result.GetValue(_seed) + i;
            if (Script.Draw(seed).Features.Has(wanted) && campaign.Play(seed, cancel) is { } report)
                Console.WriteLine($"{report}\n");
        }

        foreach (var (what, count) in result.GetValue(_counts) ? campaign.Counts : [])
            Console.WriteLine($"{count, 10} {what}");
        Console.WriteLine($"{campaign.Runs} seeds, {campaign.FailedRuns} failed; checksum {campaign.Checksum:x8}");
        return campaign.FailedRuns == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }
}
