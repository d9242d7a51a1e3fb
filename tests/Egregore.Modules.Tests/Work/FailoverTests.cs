using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

public sealed class FailoverTests
{
    private readonly Rig _rig = new(roll: Rig.HelperAudits);

    public static IEnumerable<object[]> Cases =>
        from failure in "lost late lying refusing".Split(' ')
        from level in Enum.GetValues<FailoverLevel>()
        select new object[] { failure, level };

    [Theory]
    [MemberData(nameof(Cases))]
    public void Each_failure_moves_a_task_to_the_next_level(string failure, FailoverLevel level)
    {
        _rig.JoinMany(3);
        _rig.Join(4, tier: HelperTier.Cloud);
        _rig.Submit(Rig.Task() with { DeadlineMs = 600 });
        for (var i = 0; i < _rig.Assigned.Count && (i < (int)level || level == FailoverLevel.Server); i++)
        {
            Assert.Empty(_rig.Runs);
            Fail(_rig.Assigned[i], failure);
            while (_rig.Assigned.Count == i + 1 && _rig.Runs.Count == 0)
                _rig.Advance(1_000);
        }

        if (level == FailoverLevel.Server)
            _rig.CompleteRuns();
        else
            _rig.Answer(_rig.Assigned[^1]);
        var result = Assert.Single(_rig.Settlements);
        Assert.Equal(level, result.Level);
        Assert.InRange(result.ElapsedUs, 0, 600_000);
        Assert.Equal(1, _rig.Work.Counters.ByLevel[(int)level]);
        Assert.Equal(_rig.Work.Counters.ByLevel, _rig.Work.Kernels.Single().ByLevel);
    }

    [Fact]
    public void A_late_helper_may_still_answer_first()
    {
        _rig.JoinMany(2);
        _rig.Submit(Rig.Task() with { DeadlineMs = 600 });
        _rig.Advance(300_000);
        Assert.Equal(2, _rig.Assigned.Count);
        _rig.Answer(_rig.Assigned[0]);
        Assert.Equal(FailoverLevel.Peer, Assert.Single(_rig.Settlements).Level);
    }

    [Fact]
    public void A_cloud_worker_that_holds_the_block_still_comes_after_the_peers()
    {
        var task = Rig.Task() with { Shared = Rig.Block([1, 2, 3]) };
        var cloud = _rig.Join(1, tier: HelperTier.Cloud);
        _rig.Submit(task);
        var peer = _rig.Join(2);
        _rig.Submit(task);
        Assert.Equal([cloud, peer], _rig.Assigned.Select(sent => sent.Helper));
    }

    [Fact]
    public void One_stall_with_many_leases_does_not_exclude_a_helper()
    {
        _rig.Join(1, slots: 20);
        _rig.Train(latencyUs: 5_000);
        for (var i = 0; i < 10; i++)
            _rig.Submit();
        _rig.Advance(200_000);
        _rig.Submit(Rig.Task("next") with { DeadlineMs = 150 });
        Assert.Equal((10L, "next"), (_rig.Work.Counters.Late, _rig.Assigned[^1].Input));
    }

    private void Fail(Rig.Sent sent, string failure)
    {
        if (failure == "lost")
            _rig.Leave(sent.Helper);
        else if (failure == "lying")
            _rig.Answer(sent, output: new byte[2_000]);
        else if (failure == "refusing")
            _rig.Fail(sent, WorkFault.Declined);
    }
}
