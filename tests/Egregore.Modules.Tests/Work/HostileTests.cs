using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

/// <summary>A hostile message is refused with a reason, and changes nothing but its sender's reputation.</summary>
public sealed class HostileTests
{
    private readonly Rig _rig = new(roll: Rig.HelperAudits);

    [Fact]
    public void A_forged_lease_is_refused()
    {
        _rig.Join(1);
        _rig.Submit();
        var sent = Assert.Single(_rig.Assigned);
        foreach (var lease in new[] { 0UL, 1UL, ulong.MaxValue, sent.Task.Lease ^ (1UL << 40), sent.Task.Lease + 1 })
        {
            var forged = sent with { Task = sent.Task with { Lease = lease } };
            _rig.Answer(forged);
            _rig.Fail(forged, WorkFault.Declined);
        }

        Assert.Equal(Enumerable.Repeat(WorkVerdict.Refused, 10), _rig.Receipts.Select(receipt => receipt.Verdict));
        Assert.Empty(_rig.Settlements);
        _rig.Answer(sent);
        Assert.Equal(TaskOutcome.Provisional, Assert.Single(_rig.Settlements).Outcome);
    }

    [Fact]
    public void Using_another_helpers_lease_is_a_forgery_and_the_lease_stays_valid()
    {
        _rig.Join(1);
        _rig.Submit();
        var sent = Assert.Single(_rig.Assigned);
        var stolen = sent with { Helper = _rig.Join(2) };
        Assert.Equal(WorkVerdict.Refused, _rig.Answer(stolen));
        Assert.Empty(_rig.Settlements);
        Assert.StartsWith("forged", _rig.ReputationOf(2).Reason, StringComparison.Ordinal);
        Assert.Equal(WorkVerdict.Provisional, _rig.Answer(sent));
        Assert.Equal(WorkVerdict.Refused, _rig.Answer(stolen));
        Assert.Equal(2, _rig.Work.Counters.Forged);
    }

    [Fact]
    public void A_repeat_is_refused_and_pays_once()
    {
        _rig.JoinMany(2);
        _rig.Submit();
        _rig.Answer(_rig.Assigned[0]);
        _rig.Answer(_rig.Assigned[1]);
        for (var i = 0; i < 5; i++)
        {
            Assert.Equal(WorkVerdict.Refused, _rig.Answer(_rig.Assigned[0]));
            Assert.Equal(WorkVerdict.Refused, _rig.Answer(_rig.Assigned[1], [9, 9]));
        }

        Assert.Equal((2, 2, 0L), (_rig.Payments.Count, _rig.Settlements.Count, _rig.Work.Counters.Wrong));
    }

    [Fact]
    public void A_late_result_is_refused_even_before_a_tick()
    {
        var rig = new Rig(Rig.NoServer);
        rig.Join(1, slots: 1);
        rig.Submit();
        rig.Now += 250_000;
        Assert.Equal(WorkVerdict.Late, rig.Answer(Assert.Single(rig.Assigned)));
        Assert.Equal(TaskFailure.DeadlineMissed, Assert.Single(rig.Settlements).Failure);
        Assert.Empty(rig.Payments);
        Assert.Equal(1u, rig.ReputationOf(1).Kernels[0].Late);
    }

    [Fact]
    public void An_oversized_output_and_fuel_out_of_range_are_wrong()
    {
        _rig.JoinMany(3, slots: 1);
        _rig.Submit();
        Assert.Equal(WorkVerdict.Wrong, _rig.Answer(_rig.Assigned[0], new byte[1_025]));
        Assert.Equal(WorkVerdict.Wrong, _rig.Answer(_rig.Assigned[1], fuel: 1_000_000_001));
        Assert.Equal(WorkVerdict.Wrong, _rig.Answer(_rig.Assigned[2], fuel: 0));
        Assert.Empty(_rig.Settlements);
        Assert.Equal(3, _rig.Work.Counters.Wrong);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public void A_wrong_hash_is_a_forgery(byte fill)
    {
        var helper = _rig.Join(1);
        _rig.Submit();
        var hash = Enumerable.Repeat(fill, KernelHash.Size).ToArray();
        var result = new WorkResult
        {
            Lease = _rig.Assigned[0].Task.Lease,
            Output = Rig.Right(),
            Hash = hash,
            Fuel = 100,
        };
        _rig.Send(helper, Kind.WorkResult, result.ToArray());
        Assert.Equal((WorkVerdict.Wrong, 1L), (Assert.Single(_rig.Receipts).Verdict, _rig.Work.Counters.Forged));
        Assert.Empty(_rig.Settlements);
    }

    [Fact]
    public void A_result_that_violates_its_invariant_is_never_reported()
    {
        var rig = new Rig(
            invariant: new Check(output => output[0] == 0 ? InvariantVerdict.Held : InvariantVerdict.Broken("no"))
        );
        rig.JoinMany(2, slots: 1);
        rig.Submit();
        Assert.Equal(WorkVerdict.Wrong, rig.Answer(rig.Assigned[0], [1]));
        Assert.Empty(rig.Settlements);
        Assert.Equal("no", rig.Receipts[0].Text);
        Assert.Equal(WorkVerdict.Provisional, rig.Answer(rig.Assigned[1], [0]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_server_decides_a_doubted_result_so_a_right_one_is_not_penalized(bool isRight)
    {
        var rig = new Rig(invariant: new Check(_ => InvariantVerdict.Doubted("unlikely")));
        rig.Join(1, slots: 1);
        rig.Submit();
        rig.Answer(rig.Assigned[0], isRight ? null : [1, 2, 3]);
        Assert.Empty(rig.Settlements);

        rig.Complete(Assert.Single(rig.Runs));
        var settled = Assert.Single(rig.Settlements);
        Assert.Equal(
            (TaskOutcome.Verified, VerifiedBy.Server, FailoverLevel.Server),
            (settled.Outcome, settled.By, settled.Level)
        );
        Assert.Equal(Rig.Right(), settled.Output.ToArray());
        var receipt = Assert.Single(rig.Receipts);
        Assert.Equal(isRight ? WorkVerdict.Accepted : WorkVerdict.Wrong, receipt.Verdict);
        Assert.Equal(isRight ? null : "unlikely", receipt.Text);
    }

    [Fact]
    public void A_doubted_result_is_wrong_if_the_server_runs_nothing()
    {
        var rig = new Rig(Rig.NoServer, invariant: new Check(_ => InvariantVerdict.Doubted("unlikely")));
        rig.Join(1);
        rig.Submit();
        Assert.Equal(WorkVerdict.Wrong, rig.Answer(rig.Assigned[0]));
        Assert.Empty(rig.Settlements);
    }

    [Fact]
    public void Overstated_fuel_is_wrong_although_the_output_stands()
    {
        var rig = new Rig(roll: Rig.ServerAudits);
        rig.Join(1);
        rig.Submit();
        rig.Answer(rig.Assigned[0], fuel: Rig.Fuel + 1);
        rig.CompleteRuns();
        Assert.Equal((TaskOutcome.Confirmed, Rig.Fuel), (rig.Settlements[1].Outcome, rig.Settlements[1].Fuel));
        Assert.Equal(WorkVerdict.Wrong, Assert.Single(rig.Receipts).Verdict);
        Assert.Empty(rig.Payments);
    }

    [Fact]
    public void Two_results_with_different_fuel_go_to_the_server()
    {
        _rig.JoinMany(2);
        _rig.Submit();
        _rig.Answer(_rig.Assigned[0]);
        _rig.Answer(_rig.Assigned[1], fuel: 5);
        _rig.Complete(Assert.Single(_rig.Runs));
        Assert.Equal([WorkVerdict.Accepted, WorkVerdict.Wrong], _rig.Receipts.Select(receipt => receipt.Verdict));
    }

    [Fact]
    public void A_helper_cannot_offer_unlimited_slots_and_a_pause_withdraws_them()
    {
        var (helper, task) = (_rig.Join(1), Rig.Task() with { DeadlineMs = 60_000 });
        for (var i = 0; i < 10_000; i++)
            _rig.Park(helper, new WorkPark { Slots = ushort.MaxValue });
        for (var i = 0; i < 100; i++)
            _rig.Submit(task);
        Assert.Equal(WorkCoordinator.FreeSlotsMax, _rig.Assigned.Count);

        _rig.Park(helper, new WorkPark { Paused = true, Slots = 4 });
        _rig.Answer(_rig.Assigned[0]);
        Assert.Equal((WorkCoordinator.FreeSlotsMax, 0), (_rig.Assigned.Count, _rig.Work.ParkedCount));
    }

    [Fact]
    public void Messages_that_helpers_may_not_send_are_refused_and_lead_to_a_ban()
    {
        var helper = _rig.Join(1);
        foreach (var kind in new[] { Kind.Call, Kind.Ping, Kind.WorkAssign, Kind.HelperHello, Kind.None })
            Assert.Equal(RefusalCode.Forbidden, _rig.Send(helper, kind, []));
        Assert.Equal((5L, 3_600_000u), (_rig.Work.Counters.Forged, _rig.ReputationOf(1).BannedMs));
        Assert.All(_rig.Receipts, receipt => Assert.Equal(WorkVerdict.Refused, receipt.Verdict));

        _rig.Park(helper, new WorkPark { Slots = 4 });
        _rig.Submit();
        Assert.Empty(_rig.Assigned);
        Assert.Null(_rig.TryJoin(1));
        _rig.Now += 3_600_000_001;
        Assert.NotNull(_rig.TryJoin(1));
    }

    [Fact]
    public void Malformed_payloads_are_refused_and_end_no_lease()
    {
        var helper = _rig.Join(1);
        _rig.Submit();
        var shortHash = new WorkResult
        {
            Lease = _rig.Assigned[0].Task.Lease,
            Hash = new byte[31],
            Fuel = 1,
        };
        Assert.Equal(RefusalCode.Malformed, _rig.Send(helper, Kind.WorkResult, [1, 2, 3]));
        Assert.Equal(RefusalCode.Malformed, _rig.Send(helper, Kind.WorkResult, shortHash.ToArray()));
        _rig.Answer(_rig.Assigned[0]);
        Assert.Equal(TaskOutcome.Provisional, Assert.Single(_rig.Settlements).Outcome);
    }

    [Fact]
    public void Random_bytes_as_messages_never_throw()
    {
        var random = new Random(5);
        var template = new WorkPark
        {
            Slots = 3,
            Held = new byte[64],
            Tried = (byte[])[.. Rig.Kernel.ToArray(), 1, 2, 3, 4],
        }.ToArray();
        for (var i = 1; i <= 20_000; i++)
        {
            byte[] bytes = [.. template];
            for (var j = random.Next(4); j >= 0; j--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var helper = _rig.TryJoin(i)!;
            _rig.Send(helper, (Kind)random.Next(50, 59), i % 2 == 0 ? bytes : bytes[..random.Next(bytes.Length)]);
            _rig.Leave(helper);
        }

        Assert.Equal((0, 0), (_rig.Work.HelperCount, _rig.Work.ParkedCount));
    }

    private sealed class Check(Func<byte[], InvariantVerdict> check) : IInvariant
    {
        InvariantVerdict IInvariant.Check(
            ReadOnlySpan<byte> shared,
            ReadOnlySpan<byte> input,
            ReadOnlySpan<byte> output
        ) => check(output.ToArray());
    }
}
