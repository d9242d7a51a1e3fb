using Egregore.Games;
using Egregore.Wire;

namespace Egregore.Tests;

public sealed class NaNTests
{
    [Fact]
    public void Rows_have_the_same_bytes_whichever_NaN_the_processor_computed()
    {
        var onX64 = BytesWith(0xFFF8_0000_0000_0000);

        Assert.Equal(onX64, BytesWith(0x7FF8_0000_0000_0000));
        Assert.Equal(onX64, BytesWith(0x7FFC_1234_0000_0001));
    }

    [Fact]
    public void Negative_zero_keeps_its_sign() => Assert.NotEqual(BytesWith(0), BytesWith(1UL << 63));

    private static byte[] BytesWith(ulong bits)
    {
        var wide = BitConverter.UInt64BitsToDouble(bits);
        var pair = new Drift.Pair((float)wide, wide);
        return
        [
            .. new Drift.Aim(default, pair.Narrow, wide, pair).ToArray(),
            .. new Drift.Sample(1, [wide], [pair.Narrow], [pair], [], default).ToArray(),
        ];
    }
}
