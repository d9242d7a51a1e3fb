using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

public sealed class BoundsTests
{
    [Fact]
    public void A_flood_of_submits_is_refused_with_a_reason_and_sheds_cosmetic_tasks_first()
    {
        const int Cosmetic = TaskTable.WaitingMax / 4 * 3;
        var rig = new Rig(Rig.NoServer, kind: VerificationClass.Cosmetic);
        for (var i = 0; i < Cosmetic; i++)
            Assert.True(rig.Submit($"{i}").Taken);
        Assert.Equal(TaskFailure.Overloaded, rig.Submit().Refusal);

        var simulated = Rig.Task() with { Class = VerificationClass.Simulated };
        for (var i = 0; i < TaskTable.WaitingMax; i++)
            Assert.True(rig.Submit(simulated).Taken);
        Assert.Equal(TaskFailure.Overloaded, rig.Submit(simulated).Refusal);
        Assert.Equal(
            Enumerable.Range(0, Cosmetic).Select(i => ($"{i}", TaskFailure.Overloaded)),
            rig.Reports.Select(one =>
                (System.Text.Encoding.ASCII.GetString(one.Task.Input.Span), one.Settlement.Failure)
            )
        );
    }

    [Fact]
    public void The_memory_of_tasks_is_bounded()
    {
        var (rig, task) = (new Rig(Rig.NoServer), Rig.Task() with { Input = new byte[1 << 20] });
        Assert.Equal(256, Enumerable.Range(0, 300).Count(_ => rig.Submit(task).Taken));
        rig.Advance(200_000);
        Assert.Equal(0, rig.Work.TaskCount);
        Assert.True(rig.Submit(task).Taken);
    }

    [Fact]
    public void An_unknown_kernel_and_a_large_input_are_refused()
    {
        var rig = new Rig();
        var large = Rig.Task() with { Shared = Rig.Block(new byte[1 << 20]) };
        Assert.Equal(TaskFailure.TooLarge, rig.Submit(large).Refusal);
        rig.Work.RemoveKernel(Rig.Kernel);
        Assert.Equal(TaskFailure.UnknownKernel, rig.Submit().Refusal);
        Assert.Equal(0, rig.Work.TaskCount);
    }

    [Fact]
    public void Kernels_and_blocks_are_bounded_and_only_unused_blocks_make_room()
    {
        var rig = new Rig(Rig.NoServer);
        var kernels = Enumerable.Range(0, 100).Select(i => KernelHash.Of([(byte)i]));
        Assert.Equal(63, kernels.Count(hash => rig.Work.AddKernel(new KernelManifest { Hash = hash, Name = "k" })));

        var tasks = Enumerable.Range(0, BlockStore.BlocksMax).Select(i => Submit(i).Task).ToList();
        Assert.Equal(TaskFailure.Overloaded, Submit(-1).Refusal);
        rig.Work.Cancel(tasks[7], rig.Now);
        Assert.True(Submit(-1).Taken);

        SubmitResult Submit(int block) =>
            rig.Submit(Rig.Task() with { Shared = Rig.Block(BitConverter.GetBytes(block)) });
    }

    [Fact]
    public void New_keys_evict_the_longest_absent_owner_but_neither_a_ban_nor_a_balance()
    {
        var rig = new Rig(roll: Rig.ServerAudits);
        var banned = rig.Join(1);
        for (var i = 0; i < 4; i++)
            rig.Send(banned, Kind.Call, []);
        rig.Leave(banned);
        var paid = rig.Join(2);
        rig.Train(tasks: 1);
        rig.Leave(paid);

        for (var number = 3; number <= Reputations.OwnersMax + 1; number++)
            rig.Leave(rig.TryJoin(number)!);
        Assert.Null(rig.TryJoin(1));
        Assert.Null(rig.ReputationOf(2));
        Assert.NotNull(rig.ReputationOf(3));
        Assert.Equal(100, rig.BalanceOf(Rig.Peer(2)));
    }
}
