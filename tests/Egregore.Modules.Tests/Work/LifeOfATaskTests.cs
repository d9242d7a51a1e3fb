using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

public sealed class LifeOfATaskTests
{
    [Fact]
    public void A_new_helpers_result_is_confirmed_by_a_second_helper_and_both_are_paid()
    {
        var rig = new Rig(roll: Rig.HelperAudits);
        rig.JoinMany(2);
        Assert.True(rig.Submit().Taken);
        var first = Assert.Single(rig.Assigned);
        Assert.Equal(("hello", 180u), (first.Input, first.Task.RunMs));

        rig.Now += 20_000;
        rig.Answer(first);
        var provisional = Assert.Single(rig.Settlements);
        Assert.Equal((TaskOutcome.Provisional, 20_000L), (provisional.Outcome, provisional.ElapsedUs));
        Assert.Equal(Rig.Right(), provisional.Output.ToArray());
        Assert.NotEqual(first.Helper, rig.Assigned[1].Helper);

        rig.Answer(rig.Assigned[1]);
        Assert.Equal(
            (TaskOutcome.Confirmed, VerifiedBy.Replication),
            (rig.Settlements[1].Outcome, rig.Settlements[1].By)
        );
        // 100,500 fuel at 1,000 millionths of a credit per million fuel.
        Assert.Equal(
            [(WorkVerdict.Accepted, 100L), (WorkVerdict.Accepted, 100L)],
            rig.Receipts.Select(one => (one.Verdict, one.Credits))
        );
        Assert.Equal((100L, 100L, 0), (rig.ReputationOf(1).Balance, rig.ReputationOf(2).Balance, rig.Work.TaskCount));
    }

    [Fact]
    public void Without_a_helper_the_server_computes_after_the_time_for_finding_one()
    {
        var rig = new Rig();
        rig.Submit();
        rig.Advance(29_000);
        Assert.Empty(rig.Runs);
        rig.Advance(2_000);
        rig.Complete(Assert.Single(rig.Runs));
        var settled = Assert.Single(rig.Settlements);
        Assert.Equal(
            (TaskOutcome.Verified, VerifiedBy.Server, FailoverLevel.Server),
            (settled.Outcome, settled.By, settled.Level)
        );
        Assert.Equal(Rig.Right(), settled.Output.ToArray());
    }

    [Fact]
    public void A_wrong_result_is_rolled_back_by_the_server()
    {
        var rig = new Rig(roll: Rig.ServerAudits);
        rig.Join(1);
        rig.Submit();
        rig.Answer(rig.Assigned[0], [1, 2, 3]);
        rig.Complete(Assert.Single(rig.Runs));
        Assert.Equal([TaskOutcome.Provisional, TaskOutcome.RolledBack], rig.Settlements.Select(one => one.Outcome));
        Assert.Equal(Rig.Right(), rig.Settlements[1].Output.ToArray());
        Assert.Equal(WorkVerdict.Wrong, Assert.Single(rig.Receipts).Verdict);
        Assert.StartsWith("wrong", rig.ReputationOf(1).Reason, StringComparison.Ordinal);
        Assert.Empty(rig.Payments);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_critical_result_is_not_reported_before_the_server_has_computed_it(bool isRight)
    {
        var rig = new Rig(roll: Rig.HelperAudits, kind: VerificationClass.Critical);
        rig.JoinMany(2);
        rig.Submit();
        rig.Answer(rig.Assigned[0], isRight ? null : [9]);
        Assert.Empty(rig.Settlements);
        rig.Complete(Assert.Single(rig.Runs));
        var settled = Assert.Single(rig.Settlements);
        Assert.Equal((TaskOutcome.Verified, VerifiedBy.Server), (settled.Outcome, settled.By));
        Assert.Equal(Rig.Right(), settled.Output.ToArray());
    }

    [Fact]
    public void A_callback_may_submit_and_cancel()
    {
        var rig = new Rig(Rig.NoServer);
        rig.JoinMany(2);
        var other = rig.Submit("other").Task;
        rig.Submit(Rig.Task() with { OnSettled = OnSettled });
        rig.Answer(rig.Assigned[1]);
        Assert.Contains(rig.Assigned, sent => sent.Input == "next");
        Assert.Equal(TaskFailure.Cancelled, rig.Settlements[^1].Failure);

        void OnSettled(Settlement settlement)
        {
            Assert.True(rig.Submit("next").Taken);
            rig.Work.Cancel(other, rig.Now);
        }
    }

    [Fact]
    public void The_same_calls_give_the_same_decisions()
    {
        Assert.Equal(Run(5), Run(5));
        Assert.NotEqual(Run(5), Run(6));

        static List<(ulong, PeerId)> Run(int seed)
        {
            var (rig, leases) = (new Rig(seed: seed), new List<(ulong, PeerId)>());
            rig.JoinMany(20);
            for (var i = 0; i < 500; i++)
            {
                rig.Submit($"t{i}");
                rig.Advance(i * 7_919 % 20_000);
                leases.AddRange(rig.Assigned.Select(sent => (sent.Task.Lease, sent.Helper.Entry.Profile.Owner)));
                rig.AnswerAll();
                rig.CompleteRuns();
            }

            return leases;
        }
    }

    [Fact]
    public void Whatever_happens_each_task_is_settled_once_and_the_balances_match_the_receipts()
    {
        for (var seed = 1; seed <= 12; seed++)
        {
            var options = new WorkOptions { LocalRunsMax = seed % 3, CriticalQuorum = seed % 4 == 0 ? 3 : 0 };
            var (rig, random) = (new Rig(options, seed: seed, kind: VerificationClass.Cosmetic), new Random(seed));
            var (helpers, tasks) = (new List<Rig.Helper>(), new List<TaskId>());
            for (var step = 0; step < 3_000; step++)
            {
                rig.Now += random.Next(4_000);
                rig.Roll = random.Next(10) == 0 ? Rig.EverySample : null;
                var sent = rig.Assigned.ElementAtOrDefault(rig.Assigned.Count - 1 - random.Next(12));
                switch (random.Next(10))
                {
                    case 0 when rig.TryJoin(1 + random.Next(60), (ulong)random.Next(8)) is { } joined:
                        rig.Park(joined, new WorkPark { Slots = (ushort)random.Next(5) });
                        helpers.Add(joined);
                        break;
                    case 1 when helpers.Count > 5:
                        rig.Leave(helpers[random.Next(helpers.Count)]);
                        break;
                    case 2 or 3:
                        var task = Rig.Task($"t{step}") with { Class = (VerificationClass)random.Next(3) };
                        tasks.Add(rig.Submit(task with { IsAlwaysAudited = random.Next(4) == 0 }).Task);
                        break;
                    case 4 when rig.Runs.Count > 0:
                        var run = rig.Runs[Math.Max(0, rig.Runs.Count - 1 - random.Next(3))];
                        rig.Complete(run, random.Next(5) == 0 ? (WorkFault)random.Next(8) : WorkFault.None);
                        break;
                    case 5 when tasks.Count > 0:
                        rig.Work.Cancel(tasks[random.Next(tasks.Count)], rig.Now);
                        break;
                    case 6 when sent is not null:
                        rig.Fail(sent, (WorkFault)random.Next(8), park: 1);
                        break;
                    case > 6 when sent is not null:
                        rig.Answer(sent, random.Next(12) == 0 ? [1] : null, random.Next(20) == 0 ? 7 : null);
                        break;
                }
            }

            rig.Advance(3_000_000, stepUs: 5_000);
            rig.CompleteRuns();
            Assert.Equal((0, null), (rig.Work.TaskCount, rig.Work.NextTickUs));
            var finals = rig.Reports.Where(report => report.Settlement.IsFinal).Select(report => report.Task).ToList();
            Assert.Equal(tasks.Count, finals.Count);
            Assert.Equal(tasks.Count, finals.Distinct().Count());
            Assert.Equal(rig.Payments.Sum(payment => payment.Amount), rig.Credits.Balances.Values.Sum());
            Assert.InRange(rig.Receipts.Sum(receipt => receipt.Credits), 1, rig.Work.Counters.Paid);
        }
    }
}
