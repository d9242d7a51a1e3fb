using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

public sealed class VerificationTests
{
    [Fact]
    public void The_fourth_wrong_result_bans_for_an_hour_and_reassigns_the_helpers_tasks()
    {
        var rig = new Rig(roll: Rig.ServerAudits);
        var liar = rig.Join(1, slots: 20);
        for (var i = 0; i < 4; i++)
        {
            rig.Submit();
            rig.AnswerAll([66]);
            if (i == 3)
                rig.Submit("leased");
            rig.CompleteRuns();
            Assert.Equal(i == 3 ? 3_600_000u : 0, rig.ReputationOf(1).BannedMs);
        }

        Assert.Equal((1L, 4), (rig.Work.Counters.Bans, liar.Standings));
        Assert.Equal(rig.Assigned[0].Task.Lease, Assert.Single(rig.Cancelled));
        Assert.Equal((rig.Join(2), "leased"), (rig.Assigned[1].Helper, rig.Assigned[1].Input));
    }

    [Fact]
    public void Without_the_server_a_third_copy_decides()
    {
        var rig = new Rig(Rig.NoServer);
        rig.JoinMany(3);
        rig.Submit();
        rig.Answer(rig.Assigned[0], [13]);
        rig.Answer(rig.Assigned[1]);
        rig.Answer(rig.Assigned[2]);
        Assert.Equal(
            (TaskOutcome.RolledBack, VerifiedBy.Replication),
            (rig.Settlements[1].Outcome, rig.Settlements[1].By)
        );
        Assert.Equal(Rig.Right(), rig.Settlements[1].Output.ToArray());
        Assert.Equal(1, rig.Work.Counters.Wrong);
    }

    [Fact]
    public void A_task_fails_if_all_results_differ()
    {
        var rig = new Rig(Rig.NoServer);
        rig.JoinMany(3);
        rig.Submit();
        for (byte i = 0; i < 3; i++)
            rig.Answer(rig.Assigned[i], [i]);
        rig.Advance(1_000_000);
        Assert.Equal(TaskFailure.Undecided, rig.Settlements[1].Failure);
        Assert.Empty(rig.Payments);
    }

    [Fact]
    public void The_server_recomputes_some_agreements_and_catches_colluders()
    {
        var rig = new Rig(roll: Rig.HelperAudits);
        rig.JoinMany(2);
        rig.Submit();
        rig.Answer(rig.Assigned[0], [13]);
        rig.Roll = 0.09;
        rig.Answer(rig.Assigned[1], [13]);
        rig.Complete(Assert.Single(rig.Runs));
        Assert.Equal((TaskOutcome.RolledBack, 2L), (rig.Settlements[1].Outcome, rig.Work.Counters.Wrong));
    }

    [Fact]
    public void When_a_helper_is_caught_its_recent_unsampled_results_are_rolled_back()
    {
        var rig = new Rig(roll: Rig.HelperAudits);
        rig.Join(1, slots: 60);
        rig.Train();
        for (var i = 0; i < 10; i++)
        {
            rig.Roll = i == 9 ? 0.01 : Rig.HelperAudits;
            rig.Submit($"lie{i}");
            rig.AnswerAll([7]);
            rig.Advance(80_000);
        }

        // The first four were final after 500 ms.
        rig.CompleteRuns();
        Assert.Equal(4, rig.Settlements.Count(settled => settled.Outcome == TaskOutcome.Confirmed));
        Assert.Equal(6, rig.Settlements.Count(settled => settled.Outcome == TaskOutcome.RolledBack));
    }

    [Fact]
    public void A_critical_result_fails_if_the_server_cannot_verify_it()
    {
        var rig = new Rig(Rig.NoServer, kind: VerificationClass.Critical);
        rig.JoinMany(4);
        rig.Submit();
        rig.AnswerAll();
        rig.Advance(1_000_000);
        Assert.Equal(TaskFailure.Undecided, Assert.Single(rig.Settlements).Failure);
    }

    [Fact]
    public void With_a_quorum_a_critical_result_needs_that_many_agreeing_helpers()
    {
        var rig = new Rig(Rig.NoServer with { CriticalQuorum = 3 }, kind: VerificationClass.Critical);
        rig.JoinMany(5);
        rig.Submit();
        rig.Answer(rig.Assigned[0]);
        rig.Answer(rig.Assigned[1]);
        Assert.Equal((3, 0), (rig.Assigned.Count, rig.Settlements.Count));
        rig.Answer(rig.Assigned[2]);
        var settled = Assert.Single(rig.Settlements);
        Assert.Equal((TaskOutcome.Verified, VerifiedBy.Replication), (settled.Outcome, settled.By));
        Assert.Equal(Rig.Right(), settled.Output.ToArray());
    }

    [Theory]
    [InlineData(WorkFault.Trapped, TaskFailure.KernelRefused, 0)]
    [InlineData(WorkFault.None, TaskFailure.None, 1)]
    public void The_server_judges_a_reported_trap(WorkFault onServer, TaskFailure failure, long wrong)
    {
        var rig = new Rig();
        rig.Join(1);
        rig.Submit();
        rig.Fail(rig.Assigned[0], WorkFault.Trapped);
        rig.Complete(Assert.Single(rig.Runs), onServer);
        Assert.Equal((failure, wrong), (Assert.Single(rig.Settlements).Failure, rig.Work.Counters.Wrong));
    }

    [Fact]
    public void A_run_on_the_server_ends_once()
    {
        var rig = new Rig();
        rig.Submit();
        rig.Advance(40_000);
        rig.Complete(rig.Runs[0]);
        rig.Complete(rig.Runs[0], WorkFault.Trapped);
        Assert.Equal(TaskOutcome.Verified, Assert.Single(rig.Settlements).Outcome);
    }

    [Fact]
    public void If_the_servers_run_fails_helpers_make_the_audit()
    {
        var rig = new Rig(roll: Rig.ServerAudits);
        rig.JoinMany(2);
        rig.Submit();
        rig.Answer(rig.Assigned[0]);
        rig.Complete(Assert.Single(rig.Runs), WorkFault.Internal);
        rig.Answer(rig.Assigned[1]);
        Assert.Equal(
            (TaskOutcome.Confirmed, VerifiedBy.Replication),
            (rig.Settlements[1].Outcome, rig.Settlements[1].By)
        );
    }

    [Fact]
    public void A_ringer_looks_like_any_task_is_paid_like_one_and_catches_a_lie()
    {
        var rig = new Rig(roll: Rig.EverySample);
        var first = rig.Join(1);
        rig.Submit("known");
        rig.AnswerAll();
        rig.CompleteRuns();
        rig.Submit("never the same twice");
        Assert.Single(rig.Assigned);
        rig.Park(first, new WorkPark { Paused = true });

        foreach (
            var (number, output, verdict) in new[]
            {
                (2, Rig.Right("lie"), WorkVerdict.Wrong),
                (3, Rig.Right("known"), WorkVerdict.Accepted),
            }
        )
        {
            var helper = rig.Join(number, slots: 2);
            rig.Submit("new");
            var (real, ringer) = (rig.Assigned[^2], rig.Assigned[^1]);
            Assert.Equal((helper, "known"), (ringer.Helper, ringer.Input));
            Assert.Equal(
                real.Task.ToArray(),
                (ringer.Task with { Lease = real.Task.Lease, Input = real.Task.Input }).ToArray()
            );
            Assert.Equal(verdict, rig.Answer(ringer, output, park: 0));
        }

        Assert.Equal((0L, 100L), (rig.ReputationOf(2).Balance, rig.ReputationOf(3).Balance));
    }

    [Fact]
    public void A_secret_task_never_becomes_a_ringer()
    {
        var rig = new Rig(roll: Rig.EverySample);
        rig.Submit(Rig.Task("secret") with { IsSecret = true });
        Assert.Equal(1, rig.CompleteRuns());
        rig.Join(1);
        rig.Submit("public");
        Assert.Equal("public", Assert.Single(rig.Assigned).Input);
    }

    [Fact]
    public void Penalties_increase_from_late_to_wrong_to_forged()
    {
        var honest = Trust(_ => { });
        var late = Trust(rig => rig.Advance(200_000));
        var wrong = Trust(rig => rig.Answer(rig.Assigned[0], new byte[1_025]));
        var forged = Trust(rig => rig.Send(rig.Assigned[0].Helper, Kind.Call, []));
        Assert.True(honest > late && late > wrong && wrong > forged, $"{honest} {late} {wrong} {forged}");

        static int Trust(Action<Rig> offend)
        {
            var rig = new Rig(roll: Rig.HelperAudits);
            rig.Join(1);
            rig.Train(tasks: 20);
            rig.Submit();
            offend(rig);
            return rig.ReputationOf(1).Kernels[0].Trust;
        }
    }

    [Fact]
    public void A_reputation_outlasts_a_disconnect()
    {
        var rig = new Rig();
        var helper = rig.Join(1);
        rig.Train(tasks: 30);
        var before = rig.ReputationOf(1);
        rig.Leave(helper);
        rig.Join(1);
        Assert.Equal(before.ToArray(), rig.ReputationOf(1).ToArray());
        Assert.True(before.Kernels[0].Trust > 900);
    }

    [Fact]
    public void A_trusted_helper_that_always_lies_escapes_as_rarely_as_sampling_predicts()
    {
        const int Runs = 400;
        const int Lies = 30;
        var escaped = Enumerable
            .Range(1, Runs)
            .Count(seed =>
            {
                var rig = new Rig(seed: seed, kind: VerificationClass.Cosmetic);
                rig.Join(1);
                rig.Train();
                for (var i = 0; i < Lies && rig.Runs.Count == 0; i++)
                {
                    rig.Submit();
                    rig.AnswerAll([1]);
                }

                return rig.Runs.Count == 0;
            });
        var expected = Math.Pow(0.95, Lies);
        var deviation = Math.Sqrt(expected * (1 - expected) / Runs);
        Assert.InRange(escaped / (double)Runs, expected - (4 * deviation), expected + (4 * deviation));
    }

    [Fact]
    public void The_audited_share_follows_the_reputation_down_to_its_floor()
    {
        var (rig, audits) = (new Rig(kind: VerificationClass.Cosmetic), 0);
        rig.Join(1);
        for (var i = 0; i < 400; i++)
        {
            rig.Submit();
            var expected = audits < 10 ? 1_000 : Math.Max(50, 3_000 / (2.0 + audits));
            Assert.InRange(rig.ReputationOf(1).Kernels[0].Sampled, expected - 2, expected + 2);
            rig.AnswerAll();
            audits += rig.CompleteRuns();
        }

        Assert.InRange(audits, 40, 140);
    }
}
