using Egregore.Work.Credits;

namespace Egregore.Work.Tests;

/// <summary>What players may ask for, what a world buys, and what the server runs at once.</summary>
public sealed class BudgetTests
{
    private const long Fuel = 100_500;

    [Fact]
    public void New_keys_that_order_work_for_a_colluding_helper_get_no_more_than_half_of_the_budget()
    {
        var options = new WorkOptions
        {
            WorldFuelMax = 40 * Fuel,
            WorldFuelPerSecond = 0,
            RingerPermille = 0,
        };
        var bench = new Bench(options, kind: VerificationClass.Cosmetic);
        bench.Join(1);
        var taken = Enumerable.Range(100, 100).Count(key => Run(bench, key) == SubmitStatus.Accepted);

        Assert.Equal(20, taken);
        Assert.Equal(20 * (Fuel / 1_000), bench.Coordinator.Ledger.BalanceOf(AccountId.Of(Bench.Peer(1))));
        Assert.True(bench.Submit().Taken);
    }

    [Fact]
    public void A_world_beyond_its_budget_runs_its_tasks_itself_until_the_budget_has_grown_back()
    {
        var bench = new Bench(new WorkOptions { WorldFuelMax = 1_000, WorldFuelPerSecond = Fuel / 10 });
        bench.Join(1);
        Run(bench, null);
        bench.Submit();
        Assert.Empty(bench.Assigned);
        Assert.True(Assert.Single(bench.Locals).Urgent);

        bench.Advance(11_000_000);
        bench.Submit();
        Assert.NotEmpty(bench.Assigned);
    }

    [Fact]
    public void A_player_is_charged_what_its_task_has_used_and_pays_with_credits_beyond_its_allowance()
    {
        var bench = new Bench(
            new WorkOptions
            {
                PlayerFuelMax = 2 * Fuel,
                PlayerFuelPerSecond = 0,
                SendFuel = 0,
            }
        );
        bench.Join(1);
        Assert.Equal(
            [SubmitStatus.Accepted, SubmitStatus.Accepted, SubmitStatus.NoCredit],
            [Run(bench, 2, fuel: 1), Run(bench, 2, fuel: 1), Run(bench, 2, fuel: 1)]
        );

        var (ledger, account) = (bench.Coordinator.Ledger, AccountId.Of(Bench.Peer(2)));
        ledger.TryTransfer(AccountId.Mint, account, 150, 0, out _);
        Assert.Equal([SubmitStatus.Accepted, SubmitStatus.NoCredit], [Run(bench, 2), Run(bench, 2)]);
        Assert.Equal(50, ledger.BalanceOf(account));
    }

    [Fact]
    public void A_high_threshold_for_sending_does_not_use_up_a_players_allowance()
    {
        var bench = new Bench(new WorkOptions { SendFuel = long.MaxValue });
        Assert.All(Enumerable.Range(0, 20), _ => Assert.Equal(SubmitStatus.Accepted, Run(bench, 2)));
    }

    [Fact]
    public void A_flood_of_keys_renews_no_allowance_and_takes_bounded_memory()
    {
        var options = new WorkOptions
        {
            PayersMax = 2,
            PlayerFuelMax = 1,
            PlayerFuelPerSecond = Fuel / 10,
            SendFuel = 0,
        };
        var bench = new Bench(options);
        Assert.Equal(2, Enumerable.Range(1, 4).Count(key => Run(bench, key) == SubmitStatus.Accepted));
        Assert.Equal(SubmitStatus.NoCredit, Run(bench, 1));
        bench.Advance(11_000_000);
        Assert.Equal(SubmitStatus.Accepted, Run(bench, 3));
    }

    [Fact]
    public void A_kernel_without_estimates_stays_on_the_server_once_it_has_proved_cheap()
    {
        var bench = new Bench();
        bench.Submit(isLocalIfCheaper: true);
        bench.AnswerLocal(Assert.Single(bench.Locals));
        bench.Join(1);
        bench.Submit(isLocalIfCheaper: true);
        Assert.Equal((2, 0), (bench.Locals.Count, bench.Assigned.Count));
    }

    private static SubmitStatus Run(Bench bench, int? payer, ulong fuel = Fuel)
    {
        var status = bench.Submit(payer: payer is { } key ? Bench.Peer(key) : default, fuelExpected: fuel).Status;
        for (var round = 0; round < 10; round++)
        {
            Bench.Sent[] assigned = [.. bench.Assigned];
            bench.Assigned.Clear();
            Array.ForEach(assigned, sent => bench.Answer(sent));
            Bench.Local[] locals = [.. bench.Locals];
            bench.Locals.Clear();
            Array.ForEach(locals, local => bench.AnswerLocal(local));
            bench.Advance(60_000, stepUs: 10_000);
        }

        return status;
    }
}
