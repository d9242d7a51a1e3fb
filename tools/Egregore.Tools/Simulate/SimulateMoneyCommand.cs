using System.CommandLine;
using Egregore.Scenarios.Money;
using Egregore.Server;

namespace Egregore.Tools;

/// <summary><c>egregore simulate money</c>.</summary>
internal sealed class SimulateMoneyCommand : Command
{
    public SimulateMoneyCommand()
        : base("money", "Payments under kills, provider faults and collusion: whether money is lost, doubled or minted")
    {
        var seed = new Option<ulong>("--seed") { Description = "Of the first scenario", DefaultValueFactory = _ => 1 };
        var runs = new Option<int>("--runs") { Description = "Runs in all", DefaultValueFactory = _ => 10_000 };
        var kills = new Option<ushort?>("--kills")
        {
            Description = "Runs with a kill for each scenario [default: one for each step]",
        };
        var months = new Option<byte>("--months")
        {
            Description = "The length of each scenario",
            DefaultValueFactory = _ => MoneyReport.MonthsByDefault,
        };
        var json = new Option<bool>("--json") { Description = "One JSON line with the figures of all runs" };
        foreach (var option in (Option[])[seed, runs, kills, months, json])
            Add(option);
        SetAction(
            async (result, cancel) =>
            {
                var count = Math.Max(1, result.GetValue(runs));
                var report = await MoneyReport.SimulateAsync(
                    result.GetValue(seed),
                    count,
                    result.GetValue(kills) ?? int.MaxValue,
                    result.GetValue(months),
                    cancel
                );
                Console.WriteLine(result.GetValue(json) ? report.ToJsonLine() : report.ToString());
                return report.Failure is null ? ExitCodes.Success : ExitCodes.Failed;
            }
        );
    }
}
