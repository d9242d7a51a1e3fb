using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

public sealed class SchedulingTests
{
    private readonly Rig _rig = new(Rig.NoServer, Rig.HelperAudits);

    [Fact]
    public void Copies_of_one_task_never_go_to_the_same_owner_or_network()
    {
        var rig = new Rig(Rig.NoServer with { CriticalQuorum = 4 }, kind: VerificationClass.Critical);
        var first = rig.Join(1, range: 10);
        rig.Submit();
        rig.Join(1, range: 11);
        rig.Join(2, range: 10);
        var independent = rig.Join(3, range: 12);
        rig.Advance(100_000);
        Assert.Equal([first, independent], rig.Assigned.Select(sent => sent.Helper));
    }

    [Fact]
    public void The_player_who_orders_a_task_never_computes_it()
    {
        _rig.Join(1);
        _rig.Submit(Rig.Task() with { Payer = Rig.Peer(1) });
        Assert.Empty(_rig.Assigned);
        Assert.Equal(_rig.Join(2), Assert.Single(_rig.Assigned).Helper);
    }

    [Fact]
    public void A_helper_that_cannot_meet_the_deadline_is_not_asked()
    {
        // An unmeasured helper is assumed to have a latency of 60 ms.
        _rig.Join(1);
        Submit(deadlineMs: 50);
        Assert.Empty(_rig.Assigned);
        Submit(deadlineMs: 150);
        Assert.Single(_rig.Assigned);
    }

    [Fact]
    public void A_slow_helper_gets_only_tasks_with_enough_time()
    {
        var rig = new Rig(roll: Rig.ServerAudits);
        var slow = rig.Join(1, slots: 1);
        rig.Submit(Rig.Task() with { DeadlineMs = 1_000 });
        rig.Now += 400_000;
        rig.AnswerAll();
        rig.CompleteRuns();

        rig.Submit(Rig.Task() with { DeadlineMs = 300 });
        Assert.Empty(rig.Assigned);
        Assert.Equal(rig.Join(2, slots: 1), Assert.Single(rig.Assigned).Helper);
        rig.Submit(Rig.Task() with { DeadlineMs = 3_000 });
        Assert.Equal(slow, rig.Assigned[1].Helper);
    }

    [Fact]
    public void A_claimed_speed_counts_for_at_most_four_times_the_usual_one()
    {
        var helper = _rig.Join(1);
        _rig.Park(helper, new WorkPark { Tried = (byte[])[.. Rig.Kernel.ToArray(), 255, 255, 255, 255] });
        // At 8,000 fuel a microsecond it takes 125 ms, which with the latency exceeds a lease of 180 ms.
        _rig.Submit(Rig.Task() with { FuelExpected = 1_000_000_000 });
        Assert.Empty(_rig.Assigned);
        _rig.Submit(Rig.Task() with { FuelExpected = 900_000_000 });
        Assert.Single(_rig.Assigned);
    }

    [Fact]
    public void A_helper_that_holds_the_block_is_preferred_and_is_not_sent_it_again()
    {
        _rig.JoinMany(30);
        var task = Rig.Task() with { Shared = Rig.Block([1, 2, 3]), DeadlineMs = 1_000 };
        _rig.Submit(task);
        _rig.Submit(task);
        var (first, second) = (_rig.Assigned[0], _rig.Assigned[1]);
        Assert.Equal([1, 2, 3], first.Task.SharedBytes.ToArray());
        Assert.Equal(task.Shared.Hash.ToArray(), second.Task.Shared.ToArray());
        Assert.Equal((first.Helper, 0), (second.Helper, second.Task.SharedBytes.Length));

        // One helper has lost the block, and another one says that it has it.
        var holder = _rig.Join(99);
        _rig.Park(holder, new WorkPark { Held = task.Shared.Hash.ToArray() });
        _rig.Fail(second, WorkFault.Missing);
        Assert.Equal((holder, 0), (_rig.Assigned[2].Helper, _rig.Assigned[2].Task.SharedBytes.Length));
        _rig.Submit(task with { Payer = Rig.Peer(99) });
        Assert.Equal(3, _rig.Assigned[3].Task.SharedBytes.Length);
    }

    [Fact]
    public void A_helper_that_offers_slots_gets_the_waiting_tasks_by_priority_and_age()
    {
        _rig.Submit(Rig.Task("background") with { Priority = TaskPriority.Background });
        _rig.Submit("older");
        _rig.Submit("newer");
        _rig.Submit(Rig.Task("urgent") with { Priority = TaskPriority.Urgent });
        var helper = _rig.Join(1, slots: 1);
        Assert.Single(_rig.Assigned);
        _rig.Park(helper, new WorkPark { Slots = 3 });
        Assert.Equal(["urgent", "older", "newer", "background"], _rig.Assigned.Select(sent => sent.Input));
    }

    [Fact]
    public void When_a_helper_leaves_its_task_is_reassigned_at_once()
    {
        var first = _rig.Join(1);
        _rig.Submit();
        var second = _rig.Join(2);
        _rig.Leave(first);
        Assert.Equal([first, second], _rig.Assigned.Select(sent => sent.Helper));
        _rig.Answer(_rig.Assigned[0]);
        Assert.Empty(_rig.Settlements);
        _rig.Answer(_rig.Assigned[1]);
        Assert.Equal(FailoverLevel.AnotherPeer, Assert.Single(_rig.Settlements).Level);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_three_expired_leases_a_helper_gets_nothing_for_a_second(bool reconnects)
    {
        var helper = _rig.Join(1, slots: 10);
        for (var i = 1; i <= 3; i++)
        {
            // A helper that was too slow is tried again after a while.
            _rig.Advance(16_000_000, stepUs: 1_000_000);
            _rig.Submit();
            _rig.Advance(210_000);
            Assert.Equal(
                (i, i, TaskFailure.DeadlineMissed),
                (_rig.Assigned.Count, _rig.Cancelled.Count, _rig.Settlements[^1].Failure)
            );
            if (reconnects)
            {
                _rig.Leave(helper);
                helper = _rig.Join(1, slots: 10);
            }
        }

        Submit(deadlineMs: 5_000);
        _rig.Advance(900_000);
        Assert.Equal(3, _rig.Assigned.Count);
        _rig.Advance(100_000);
        Assert.Equal((4, 3u), (_rig.Assigned.Count, _rig.ReputationOf(1).Kernels[0].Late));
    }

    [Fact]
    public void A_helper_that_stalls_before_its_first_result_is_assumed_to_need_its_whole_lease()
    {
        _rig.Join(1, slots: 10);
        _rig.Submit();
        _rig.Advance(210_000);
        _rig.Submit();
        Assert.Single(_rig.Assigned);
        Submit(deadlineMs: 1_000);
        _rig.Answer(_rig.Assigned[1]);
        _rig.Advance(6_000_000);
        _rig.Submit("later");
        Assert.Equal("later", _rig.Assigned[^1].Input);
    }

    [Fact]
    public void At_its_deadline_a_task_waits_for_a_busy_server_unless_the_servers_queue_is_full()
    {
        var rig = new Rig(new WorkOptions { LocalRunsMax = 1 });
        for (var i = 0; i < ServerRuns.QueuedMax + 2; i++)
            rig.Submit();
        rig.Advance(5_000_000, stepUs: 10_000);
        Assert.Equal(TaskFailure.DeadlineMissed, Assert.Single(rig.Settlements).Failure);
        Assert.Equal(ServerRuns.QueuedMax + 1, rig.CompleteRuns());
        Assert.All(rig.Settlements.Skip(1), settled => Assert.Equal(TaskOutcome.Verified, settled.Outcome));
        Assert.Equal(0, rig.Work.TaskCount);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 100)]
    [InlineData(true, 0)]
    [InlineData(true, 100)]
    public void The_server_leaves_proven_helpers_their_whole_lease_if_a_delay_is_acceptable(bool isProven, int lateMs)
    {
        var rig = new Rig(roll: Rig.HelperAudits);
        var helper = rig.Join(1, slots: 1);
        rig.Park(helper, new WorkPark { Tried = (byte[])[.. Rig.Kernel.ToArray(), 0, 0, 0, 1] });
        if (isProven)
            rig.Train();

        // The server needs about 80 ms, so it starts after 100 of the lease's 180 ms, or when the lease ends.
        rig.Submit(Rig.Task() with { FuelExpected = 160_000_000, LateMs = lateMs });
        Assert.Single(rig.Assigned);
        rig.Advance(95_000);
        Assert.Empty(rig.Runs);
        rig.Advance(80_000);
        Assert.Equal(isProven && lateMs > 0 ? 0 : 1, rig.Runs.Count);
        rig.Advance(10_000);
        Assert.Single(rig.Runs);
    }

    [Fact]
    public void Small_runs_say_little_about_a_helpers_speed()
    {
        _rig.Join(1, slots: 1);
        for (var i = 0; i < 10; i++)
            Run(8_000_000, runUs: 20_000);
        // Mostly setup: 3 fuel a microsecond, where large runs have 400.
        for (var i = 0; i < 50; i++)
            Run(30_000, runUs: 10_000);
        _rig.Submit(Rig.Task() with { FuelExpected = 8_000_000, DeadlineMs = 100 });
        Assert.Equal(61, _rig.Assigned.Count);

        void Run(ulong fuel, uint runUs)
        {
            _rig.Submit(Rig.Task() with { FuelExpected = fuel, DeadlineMs = 1_000 });
            _rig.Now += runUs + 5_000;
            _rig.Answer(_rig.Assigned[^1], fuel: fuel, runUs: runUs);
            _rig.Advance(1_100_000, stepUs: 50_000);
        }
    }

    [Fact]
    public void A_task_fails_over_from_a_peer_to_another_peer_to_a_cloud_worker_and_to_the_server()
    {
        var rig = new Rig();
        rig.JoinMany(2);
        rig.Join(3, tier: HelperTier.Cloud);
        rig.Submit(Rig.Task() with { DeadlineMs = 600 });
        for (var i = 0; i < 3; i++)
            rig.Fail(rig.Assigned[i], WorkFault.Declined);
        Assert.Equal(
            [HelperTier.Peer, HelperTier.Peer, HelperTier.Cloud],
            rig.Assigned.Select(sent => sent.Helper.Entry.Profile.Tier)
        );
        rig.Advance(100_000);
        rig.Complete(Assert.Single(rig.Runs));
        Assert.Equal(FailoverLevel.Server, Assert.Single(rig.Settlements).Level);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_slow_lease_is_hedged_and_the_loser_is_cancelled(bool isAudited)
    {
        var rig = new Rig(roll: Rig.HelperAudits);
        var first = rig.Join(1);
        rig.Train(latencyUs: 5_000);
        rig.Park(first, new WorkPark { Paused = true });
        rig.Join(2);
        rig.Train(latencyUs: 5_000);
        rig.Park(first, new WorkPark { Slots = 1 });
        rig.Submit(Rig.Task() with { DeadlineMs = 2_000, FuelExpected = isAudited ? 1_000 : Rig.Fuel });
        rig.Advance(400_000);
        Assert.Equal((2, 1L), (rig.Assigned.Count, rig.Work.Counters.Hedges));

        // Fuel far above the estimate always leads to an audit, which the server takes over.
        rig.Answer(rig.Assigned[1]);
        Assert.Equal(isAudited ? 1 : 0, rig.Runs.Count);
        Assert.Equal(WorkVerdict.Cancelled, rig.Answer(rig.Assigned[0]));
    }

    [Fact]
    public void The_loser_of_a_hedge_between_new_helpers_serves_as_the_audit()
    {
        _rig.JoinMany(40);
        // Each lease earns a share of a hedge.
        for (var i = 0; i < 40; i++)
            _rig.Work.Cancel(_rig.Submit().Task, _rig.Now);
        _rig.Assigned.Clear();
        _rig.Reports.Clear();

        Submit(deadlineMs: 2_000);
        _rig.Advance(400_000);
        _rig.Answer(_rig.Assigned[1]);
        _rig.Answer(_rig.Assigned[0]);
        Assert.Equal((2, 1L), (_rig.Assigned.Count, _rig.Work.Counters.Hedges));
        Assert.Equal([TaskOutcome.Provisional, TaskOutcome.Confirmed], _rig.Settlements.Select(one => one.Outcome));
    }

    [Fact]
    public void Hedges_stay_within_their_share()
    {
        _rig.JoinMany(20, slots: 60);
        for (var i = 0; i < 1_000; i++)
        {
            Submit(deadlineMs: 2_000);
            _rig.Advance(i % 5 == 0 ? 400_000 : 20_000, stepUs: 5_000);
            _rig.AnswerAll();
        }

        Assert.InRange(_rig.Work.Counters.Hedges, 5, 0.03 * _rig.Work.Counters.Leases);
    }

    [Fact]
    public void The_submitter_may_cancel_a_task()
    {
        _rig.Join(1);
        var task = _rig.Submit().Task;
        _rig.Work.Cancel(task, _rig.Now);
        _rig.Work.Cancel(task, _rig.Now);
        Assert.Equal(TaskFailure.Cancelled, Assert.Single(_rig.Settlements).Failure);
        Assert.Single(_rig.Cancelled);
        Assert.Equal(WorkVerdict.Cancelled, _rig.Answer(_rig.Assigned[0]));
    }

    [Fact]
    public void Ten_thousand_waiting_helpers_each_get_only_what_they_have_offered()
    {
        _rig.JoinMany(10_000, slots: 1);
        for (var i = 0; i < 2_000; i++)
            Submit(deadlineMs: 10_000);
        Assert.Equal(2_000, _rig.Assigned.DistinctBy(sent => sent.Helper).Count());
        Assert.Equal(8_000, _rig.Work.ParkedCount);
    }

    private void Submit(int deadlineMs) => _rig.Submit(Rig.Task() with { DeadlineMs = deadlineMs });
}
