using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

/// <summary>Two helpers that confirm whatever the other one says, in a game with payments.</summary>
public sealed class PayAuditTests
{
    private const long Price = 100;

    private static readonly WorkOptions Options = new() { PayBatchUs = 10_000_000 };

    [Fact]
    public void True_results_are_paid_in_full_and_by_the_player_once_also_after_the_helper_has_left()
    {
        var rig = Rig.WithPayments(Options);
        var leaver = rig.Join(1);
        rig.Join(2);
        for (var i = 0; i < 5; i++)
            Run(rig);
        rig.Leave(leaver);
        Wait(rig, seconds: 9);
        Assert.Empty(rig.Receipts);

        Wait(rig, seconds: 1);
        Assert.Equal((10 * Price, 5 * Price), (Paid(rig), PaidByPlayer(rig)));
        Assert.Equal(rig.Payments.DistinctBy(one => (one.Helper, one.Payer)).Count(), rig.Work.Counters.ServerAudits);
        Assert.Equal(5 * Price, rig.Receipts.Sum(receipt => receipt.Credits));
    }

    [Theory]
    [InlineData(8, 4, false)]
    [InlineData(4, 4, false)]
    [InlineData(1, 4, false)]
    [InlineData(4, 1, true)]
    [InlineData(8, 1, true)]
    public void New_keys_that_lie_earn_on_average_only_their_true_results(int lies, ulong factor, bool isInvented)
    {
        var results = Enumerable
            .Range(1, 400)
            .Average(seed =>
            {
                var rig = Pair(Options, seed);
                for (var i = 0; i < 8; i++)
                    Run(rig, i < lies ? factor * Rig.Fuel : Rig.Fuel, i < lies && isInvented ? [1] : null);
                Wait(rig, seconds: 10);
                Assert.Equal(16, rig.Receipts.Count);
                return Paid(rig) / (2.0 * Price);
            });
        Assert.InRange(results, 0.85 * (8 - lies), 1.1 * (8 - lies));
    }

    [Theory]
    [InlineData(WorkFault.Trapped, 1)]
    [InlineData(WorkFault.Missing, 0)]
    [InlineData(WorkFault.TooLate, 0)]
    public void An_audit_that_fails_pays_nothing_and_only_a_trap_counts_against_the_helper(WorkFault fault, long wrong)
    {
        var rig = Pair(Options);
        Run(rig);
        rig.Advance(10_000_000, stepUs: 1_000_000);
        rig.Complete(Assert.Single(rig.Runs), fault);
        Assert.Equal((0, wrong), (Paid(rig), rig.Work.Counters.Wrong));
        Assert.NotEqual(WorkVerdict.Accepted, Assert.Single(rig.Receipts).Verdict);
    }

    [Fact]
    public void A_full_batch_is_audited_at_once()
    {
        var rig = Rig.WithPayments(Options);
        rig.Join(1);
        rig.Train(tasks: 10);
        for (var i = 0; i < Payouts.BatchSize; i++)
            Run(rig);
        Assert.Equal(0, PaidByPlayer(rig));
        Wait(rig, seconds: 1);
        Assert.Equal(Payouts.BatchSize * Price, PaidByPlayer(rig));
    }

    [Fact]
    public void Unpaid_results_that_fill_the_memory_stop_new_tasks_until_they_are_audited()
    {
        var rig = Pair(Options);
        var task = Rig.Task() with { Input = new byte[1 << 20], FuelExpected = Rig.Fuel };
        var accepted = Enumerable.Range(10, 300).TakeWhile(payer => Submit(payer)).Count();
        Assert.InRange(accepted, 250, 260);
        rig.CompleteRuns();
        Assert.True(rig.Submit(task).Taken);

        bool Submit(int payer)
        {
            var isAccepted = rig.Submit(task with { Payer = Rig.Peer(payer) }).Taken;
            rig.AnswerAll([1], Rig.Fuel);
            rig.Advance(600_000, stepUs: 600_000);
            return isAccepted;
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Overstated_fuel_does_not_use_up_the_asking_players_allowance(int runs)
    {
        var rig = Pair(
            Options with
            {
                LocalRunsMax = runs,
                PlayerFuelPerSecond = 2 * (long)Rig.Fuel / 50,
                SendFuel = 0,
            }
        );
        Run(rig, fuel: 10_000_000);
        Assert.Equal(Math.Min(1, runs), rig.Work.Counters.Wrong);
        Assert.True(Run(rig).Taken);
    }

    [Fact]
    public void Claims_do_not_raise_the_estimate_of_later_tasks()
    {
        var rig = Pair(Options);
        Run(rig, fuel: 4_000_000, expected: 0);
        Assert.Equal(0, rig.Work.Counters.Wrong);
        Run(rig, fuel: 4_000_001, expected: 0);
        Assert.Equal(1, rig.Work.Counters.Wrong);
    }

    [Fact]
    public void True_results_for_an_accomplice_hide_no_lie_to_another_player()
    {
        var rig = Pair(Options);
        for (var i = 0; i < 100; i++)
            Run(rig, payer: 8);
        Run(rig, fuel: 2 * Rig.Fuel);
        Wait(rig, seconds: 12);
        Assert.True(Paid(rig) >= 100 * Price);
        Assert.Equal(0, PaidByPlayer(rig));
    }

    [Fact]
    public void A_flood_of_urgent_runs_delays_pay_by_one_more_period()
    {
        var rig = Pair(Options);
        Run(rig);
        for (var second = 0; second < 25; second++)
        {
            Assert.True(second >= 20 || Paid(rig) == 0);
            for (var i = 0; i < 4; i++)
                rig.Submit(Rig.Task() with { DeadlineMs = 50_000, FuelExpected = 1, IsLocalIfCheaper = true });
            rig.Advance(1_000_000, stepUs: 1_000_000);
            rig.Complete(rig.Runs[second]);
        }

        Assert.Equal(2 * Price, Paid(rig));
    }

    [Fact]
    public void A_host_that_stops_can_finish_the_audits()
    {
        var rig = Pair(Options);
        Run(rig);
        Assert.False(rig.Work.FinishPayAudits(rig.Now));
        rig.CompleteRuns();
        Assert.True(rig.Work.FinishPayAudits(rig.Now));
        Assert.Equal(2 * Price, Paid(rig));
    }

    [Fact]
    public void The_holders_of_a_block_do_not_shut_a_newcomer_out()
    {
        var rig = Pair(Options);
        Work(null);
        Assert.InRange(Work(rig.Join(3)), 20, 100);

        int Work(Rig.Helper? counted)
        {
            for (int i = 0, answered = 0; i < 200; i++)
            {
                rig.Submit(Rig.Task() with { Shared = Rig.Block([1, 2]) });
                rig.Advance(10_000);
                while (answered < rig.Assigned.Count)
                    rig.Answer(rig.Assigned[answered++]);
            }

            var tasks = rig.Assigned.Count(sent => sent.Helper == counted);
            rig.Assigned.Clear();
            return tasks;
        }
    }

    private static long Paid(Rig rig) => rig.Payments.Sum(payment => payment.Amount);

    private static long PaidByPlayer(Rig rig) =>
        rig.Payments.Where(one => one.Payer == Rig.Peer(9)).Sum(one => one.Amount);

    private static Rig Pair(WorkOptions options, int seed = 1)
    {
        var rig = Rig.WithPayments(options, seed);
        rig.JoinMany(2);
        return rig;
    }

    private static SubmitResult Run(
        Rig rig,
        ulong fuel = Rig.Fuel,
        byte[]? output = null,
        ulong expected = Rig.Fuel,
        int payer = 9
    )
    {
        var submitted = rig.Submit(Rig.Task() with { FuelExpected = expected, Payer = Rig.Peer(payer) });
        rig.AnswerAll(output, fuel);
        rig.CompleteRuns();
        return submitted;
    }

    private static void Wait(Rig rig, int seconds)
    {
        rig.Advance(seconds * 1_000_000L, stepUs: 1_000_000);
        rig.CompleteRuns();
    }
}
