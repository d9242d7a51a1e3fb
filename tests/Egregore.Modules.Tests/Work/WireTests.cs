using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

public sealed class WireTests
{
    [Fact]
    public void A_helper_learns_nothing_of_a_task_but_its_kernel_its_bytes_and_its_lease()
    {
        var rig = new Rig(roll: Rig.HelperAudits);
        rig.Join(1, range: 77);
        rig.Submit(
            Rig.Task() with
            {
                Payer = Rig.Peer(9),
                Origin = "a private room",
                Priority = TaskPriority.Urgent,
                Class = VerificationClass.Critical,
                FuelExpected = 123_456,
            }
        );

        var sent = Assert.Single(rig.Assigned).Task;
        var expected = new WorkAssign
        {
            Lease = sent.Lease,
            Kernel = Rig.Kernel.ToArray(),
            Input = "hello"u8.ToArray(),
            RunMs = 180,
            Fuel = 1_000_000_000,
            OutputMax = 1_024,
        };
        Assert.Equal(expected.ToArray(), sent.ToArray());
    }

    [Fact]
    public void The_signed_bytes_of_a_receipt_are_pinned()
    {
        var receipt = new Receipt(
            0x1122334455667788,
            KernelHash.Of("abc"u8),
            WorkVerdict.Accepted,
            1_000_000,
            1_000,
            null
        );
        Span<byte> bytes = stackalloc byte[ReceiptBytes.Size];
        ReceiptBytes.Write(bytes, new PeerId(0x0102030405060708, 0x090A0B0C0D0E0F10), receipt, 1_700_000_000_000);
        Assert.Equal(
            "65677265676F72652D726563656970742D31"
                + "0102030405060708090A0B0C0D0E0F10"
                + "8877665544332211"
                + "BA7816BF8F01CFEA414140DE5DAE2223B00361A396177A9CB410FF61F20015AD"
                + "01"
                + "40420F0000000000"
                + "E803000000000000"
                + "0068E5CF8B010000",
            Convert.ToHexString(bytes)
        );
        Assert.Throws<ArgumentException>(() => ReceiptBytes.Write(new byte[98], default, receipt, 0));
    }
}
