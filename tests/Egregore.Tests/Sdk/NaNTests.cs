using Egregore.Games;
using Egregore.Protocol;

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

    [Fact]
    public void A_row_is_a_copy_of_another_exactly_if_they_write_the_same_bytes()
    {
        double[] values = [0, -0.0, 1, double.NaN, -double.NaN];
        var rows = values
            .SelectMany(value =>
                new Drift.Aim[]
                {
                    new(default, (float)value, 0, default),
                    new(default, 0, value, default),
                    new(default, 0, 0, new Drift.Pair(0, value)),
                }
            )
            .ToArray();

        foreach (var (one, other) in rows.SelectMany(one => rows.Select(other => (one, other))))
            Assert.Equal(one.ToArray().SequenceEqual(other.ToArray()), ((IFlatTable<Drift.Aim>)one).IsCopyOf(other));
    }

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
