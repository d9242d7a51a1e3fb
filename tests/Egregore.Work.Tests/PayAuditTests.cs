using Egregore.Wire;

namespace Egregore.Work.Tests;

/// <summary>Two helpers that confirm whatever the other one says.</summary>
public sealed class PayAuditTests
{
    private const ulong Fuel = 100_500;
    private const long Price = 100;

    private static readonly WorkOptions NoOtherAudits = new()
    {
        TruthAuditPermille = 0,
        AgreementCheckPermille = 0,
        RingerPermille = 0,
        PayBatchUs = 10_000_000,
    };

    [Fact]
    public void True_results_are_paid_in_full_and_by_the_player_once_also_after_the_helper_has_left()
    {
        var bench = Pair(NoOtherAudits);
        for (var i = 0; i < 5; i++)
            Run(bench);
        bench.Coordinator.Leave(bench.Assigned[0].Helper, bench.Now);
        Wait(bench, seconds: 9);
        Assert.Empty(bench.Receipts);
        Wait(bench, seconds: 1);
        Assert.Equal((10 * Price, 5 * Price), (Paid(bench), PaidByPlayer(bench)));
        Assert.Equal(
            bench.Lines.DistinctBy(line => (line.To, line.Payer)).Count(),
            bench.Coordinator.Counters.LocalAudits
        );
        Assert.Equal(5 * Price, bench.Receipts.Sum(one => one.Receipt.Credits));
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
                var bench = Pair(NoOtherAudits, (ulong)seed);
                for (var i = 0; i < 8; i++)
                    Run(bench, i < lies ? factor * Fuel : Fuel, i < lies && isInvented ? [1] : null);
                Wait(bench, seconds: 10);
                Assert.Equal(16, bench.Receipts.Count);
                return Paid(bench) / (2.0 * Price);
            });
        Assert.InRange(results, 0.85 * (8 - lies), 1.1 * (8 - lies));
    }

    [Theory]
    [InlineData(WorkFault.Trapped, 1)]
    [InlineData(WorkFault.Missing, 0)]
    [InlineData(WorkFault.TooLate, 0)]
    public void An_audit_that_fails_pays_nothing_and_only_a_trap_counts_against_the_helper(WorkFault fault, int wrong)
    {
        var bench = Pair(NoOtherAudits with { PayBatchSize = 1 });
        Run(bench);
        bench.Advance(1_000);
        bench.Coordinator.FailLocal(Assert.Single(bench.Locals).Token, fault, bench.Now);
        Assert.Equal((0, wrong), (Paid(bench), bench.Coordinator.Counters.Wrong));
        Assert.NotEqual(WorkVerdict.Accepted, Assert.Single(bench.Receipts).Receipt.Verdict);
    }

    [Fact]
    public void Unpaid_results_that_fill_the_memory_stop_new_tasks_until_they_are_audited()
    {
        var bench = Pair(
            NoOtherAudits with
            {
                BytesMax = 1 << 20,
                PayBatchSize = 65_536,
                WindowUs = 0,
                PlayerFuelMax = long.MaxValue,
            }
        );
        var taken = Enumerable.Range(0, 10_000).TakeWhile(_ => Run(bench).Taken).Count();
        Assert.InRange(taken, 4_000, 8_192);
        Wait(bench, seconds: 1);
        Assert.True(Run(bench).Taken);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Overstated_fuel_does_not_use_up_the_asking_players_allowance(int localRuns)
    {
        var bench = Pair(NoOtherAudits with { LocalRunsMax = localRuns, PlayerFuelMax = 2 * (long)Fuel, SendFuel = 0 });
        Run(bench, fuel: 10_000_000);
        Assert.Equal(Math.Min(1, localRuns), bench.Coordinator.Counters.Wrong);
        Assert.True(Run(bench).Taken);
    }

    [Fact]
    public void Claims_do_not_raise_the_estimate_of_later_tasks()
    {
        var bench = Pair(NoOtherAudits);
        Run(bench, fuel: 4_000_000, expected: 0);
        Assert.Equal(0, bench.Coordinator.Counters.Wrong);
        Run(bench, fuel: 4_000_001, expected: 0);
        Assert.Equal(1, bench.Coordinator.Counters.Wrong);
    }

    [Fact]
    public void True_results_for_an_accomplice_hide_no_lie_to_another_player()
    {
        var bench = Pair(NoOtherAudits);
        for (var i = 0; i < 100; i++)
            Run(bench, payer: 8);
        Run(bench, fuel: 2 * Fuel);
        Wait(bench, seconds: 12);
        Assert.True(Paid(bench) >= 100 * Price);
        Assert.Equal(0, PaidByPlayer(bench));
    }

    [Fact]
    public void A_flood_of_urgent_runs_delays_pay_by_one_more_period()
    {
        var bench = Pair(NoOtherAudits);
        Run(bench);
        for (var second = 0; second < 25; second++)
        {
            Assert.True(second >= 20 || Paid(bench) == 0);
            for (var i = 0; i < 4; i++)
                bench.Submit(deadlineUs: bench.Now + 50_000_000, fuelExpected: 1, isLocalIfCheaper: true);
            bench.Advance(1_000_000, stepUs: 1_000_000);
            bench.AnswerLocal(bench.Locals[second]);
        }
        Assert.Equal(2 * Price, Paid(bench));
    }

    [Fact]
    public void Work_that_was_paid_into_a_wallet_buys_no_tasks_as_well()
    {
        var bench = Pair(NoOtherAudits with { PlayerFuelMax = 1, PlayerFuelPerSecond = 0, SendFuel = 0 });
        Run(bench, payer: 1);
        Wait(bench, seconds: 10);
        Assert.Equal(2 * Price, Paid(bench));
        Assert.Equal(SubmitStatus.NoCredit, Run(bench, payer: 1).Status);
    }

    [Fact]
    public void A_host_that_stops_can_finish_the_audits()
    {
        var bench = Pair(NoOtherAudits);
        Run(bench);
        Assert.False(bench.Coordinator.FinishPayAudits(bench.Now));
        Wait(bench, seconds: 0);
        Assert.True(bench.Coordinator.FinishPayAudits(bench.Now));
        Assert.Equal(2 * Price, Paid(bench));
    }

    [Fact]
    public void The_holders_of_a_block_do_not_shut_a_newcomer_out()
    {
        var bench = Pair(NoOtherAudits);
        bench.Coordinator.AddBlock("grid"u8, out var block);
        Work();
        var newcomer = bench.Join(3);
        Work();
        Assert.InRange(bench.Assigned.Count(one => one.Helper == newcomer), 20, 100);

        void Work()
        {
            bench.Assigned.Clear();
            for (int i = 0, answered = 0; i < 200; i++)
            {
                bench.Coordinator.Submit(
                    new()
                    {
                        Kernel = bench.Kernel,
                        World = new(Bench.World),
                        Shared = block,
                        Input = "hello"u8,
                    },
                    bench.Now
                );
                bench.Advance(10_000);
                while (answered < bench.Assigned.Count)
                    bench.Answer(bench.Assigned[answered++]);
            }
        }
    }

    private static long PaidByPlayer(Bench bench) =>
        bench.Lines.Where(line => line.Payer == Bench.Peer(9)).Sum(line => line.Amount);

    private static Bench Pair(WorkOptions options, ulong seed = 1)
    {
        var bench = new Bench(options, seed, auditsPay: true);
        bench.Join(1);
        bench.Join(2);
        return bench;
    }

    private static long Paid(Bench bench) => bench.Lines.Sum(line => line.Amount);

    private static SubmitResult Run(
        Bench bench,
        ulong fuel = Fuel,
        byte[]? output = null,
        ulong expected = Fuel,
        int payer = 9
    )
    {
        bench.Assigned.Clear();
        var submitted = bench.Submit(fuelExpected: expected, payer: Bench.Peer(payer));
        for (var i = 0; i < bench.Assigned.Count; i++)
            bench.Answer(bench.Assigned[i], output, fuel);
        Wait(bench, seconds: 0);
        return submitted;
    }

    private static void Wait(Bench bench, int seconds)
    {
        bench.Advance(seconds * 1_000_000L, stepUs: 1_000_000);
        for (var i = 0; i < bench.Locals.Count; i++)
            bench.AnswerLocal(bench.Locals[i]);
        bench.Locals.Clear();
    }
}
