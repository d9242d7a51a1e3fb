using Egregore.Kernels.Work;

namespace Egregore.Tasks.Work.Tests;

/// <summary>The budgets for players' and worlds' tasks, and the tasks that the server runs itself.</summary>
public sealed class BudgetTests
{
    private const long Fuel = (long)Rig.Fuel;

    [Fact]
    public void New_keys_that_order_work_for_a_colluding_helper_get_no_more_than_half_of_the_budget()
    {
        // A burst of 40 tasks.
        var options = new WorkOptions { WorldFuelPerSecond = 40 * Fuel / 600 };
        var rig = new Rig(options, Rig.ServerAudits, kind: VerificationClass.Cosmetic);
        rig.Join(1);
        Assert.Equal(20, Enumerable.Range(100, 100).Count(key => Run(rig, key)));
        Assert.Equal(20 * (Fuel / 1_000), rig.BalanceOf(Rig.Peer(1)));
        Assert.True(rig.Submit().Taken);
    }

    [Fact]
    public void A_world_beyond_its_budget_runs_its_tasks_itself_until_the_budget_has_refilled()
    {
        var rig = new Rig(new WorkOptions { WorldFuelPerSecond = 150 }, Rig.ServerAudits);
        rig.Join(1);
        Run(rig, payer: null);
        rig.Submit();
        Assert.Empty(rig.Assigned);
        Assert.Equal(1, rig.CompleteRuns());
        rig.Advance(100_000_000, stepUs: 1_000_000);
        rig.Submit();
        Assert.NotEmpty(rig.Assigned);
    }

    [Fact]
    public void A_player_is_charged_what_its_task_has_used_and_pays_with_credits_beyond_its_allowance()
    {
        // A burst of two tasks.
        var rig = new Rig(new WorkOptions { PlayerFuelPerSecond = 2 * Fuel / 50, SendFuel = 0 }, Rig.ServerAudits);
        rig.Join(1);
        Assert.Equal([true, true, false], [Run(rig, 2, fuel: 1), Run(rig, 2, fuel: 1), Run(rig, 2, fuel: 1)]);

        rig.Credits.TryPay(new(Rig.Peer(2), default, 150, Rig.Kernel, 0), rig.Now);
        Assert.Equal([true, false], [Run(rig, 2), Run(rig, 2)]);
        Assert.Equal(50, rig.BalanceOf(Rig.Peer(2)));
    }

    [Fact]
    public void A_high_threshold_for_sending_does_not_use_up_a_players_allowance()
    {
        var rig = new Rig(new WorkOptions { SendFuel = long.MaxValue });
        Assert.All(Enumerable.Range(0, 20), _ => Assert.True(Run(rig, 2)));
    }

    [Fact]
    public void A_flood_of_keys_renews_no_allowance_and_takes_bounded_memory()
    {
        var rig = new Rig(new WorkOptions { PlayerFuelPerSecond = Fuel / 100, SendFuel = 0 });
        Assert.Equal(Budgets.PayersMax, Enumerable.Range(1, Budgets.PayersMax + 10).Count(key => Run(rig, key)));
        Assert.False(Run(rig, 1));
        rig.Now += 101_000_000;
        Assert.True(Run(rig, Budgets.PayersMax + 1));
    }

    [Fact]
    public void A_kernel_without_estimates_stays_on_the_server_once_it_has_proved_cheap()
    {
        var (rig, task) = (new Rig(), Rig.Task() with { IsLocalIfCheaper = true });
        rig.Submit(task);
        rig.Complete(Assert.Single(rig.Runs));
        rig.Join(1);
        rig.Submit(task);
        Assert.Equal((2, 0), (rig.Runs.Count, rig.Assigned.Count));
    }

    private static bool Run(Rig rig, int? payer, ulong fuel = Rig.Fuel)
    {
        var task = Rig.Task() with
        {
            Payer = payer is { } key ? Rig.Peer(key) : default,
            FuelExpected = fuel,
            IsLocalIfCheaper = rig.Work.HelperCount == 0,
        };
        var result = rig.Submit(task);
        Assert.True(result.Refusal is TaskFailure.None or TaskFailure.NoCredit);
        rig.AnswerAll();
        rig.CompleteRuns();
        return result.Taken;
    }
}
