using System.CommandLine;
using Egregore.Server;
using Egregore.Tools.Scenarios.Money;

namespace Egregore.Tools;

/// <summary><c>egregore simulate money</c>.</summary>
internal sealed class SimulateMoneyCommand : Command
{
    public SimulateMoneyCommand()
        : base("money", "Payments under kills, provider faults and collusion: whether money is lost, doubled or minted")
    {
        var seed = new Option<ulong>("--seed") { Description = "The first seed", DefaultValueFactory = _ => 1 };
        var runs = new Option<int>("--runs") { Description = "Total runs", DefaultValueFactory = _ => 10_000 };
        var kills = new Option<ushort?>("--kills")
        {
            Description = "Runs with a kill for each scenario [default: one for each step]",
        };
        var months = new Option<byte>("--months")
        {
            Description = "The length of each scenario, in months",
            DefaultValueFactory = _ => MoneyReport.MonthsByDefault,
        };
        var json = new Option<bool>("--json") { Description = "Print the totals of all runs as one JSON line" };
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
