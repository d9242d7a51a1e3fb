using System.ComponentModel;

namespace Egregore;

/// <summary>Fixed-point sine, cosine and square root for motions. Games use <see cref="Math"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class IntegerMath
{
    /// <summary>The fixed-point value of 1 in the results of <see cref="Sin"/> and <see cref="Cos"/>.</summary>
    public const int One = 1 << 14;

    // A quarter turn in 1,024 steps, computed with the Taylor series to the 9th power in units of 2^-28; the largest
    // error is half of 2^-14.
    private static readonly short[] QuarterSine = ComputeQuarterSine();

    /// <summary>
    /// The sine, scaled by 2^14. A full turn is 65,536; the angle is rounded down to a multiple of 16.
    /// </summary>
    public static int Sin(ushort angle)
    {
        var step = angle >> 4 & 0x3FF;
        return (angle >> 14) switch
        {
            0 => QuarterSine[step],
            1 => QuarterSine[1024 - step],
            2 => -QuarterSine[step],
            _ => -QuarterSine[1024 - step],
        };
    }

    /// <summary>
    /// The cosine, scaled by 2^14. A full turn is 65,536; the angle is rounded down to a multiple of 16.
    /// </summary>
    public static int Cos(ushort angle) => Sin((ushort)(angle + 0x4000));

    /// <summary>The largest integer whose square is not above <paramref name="value"/>.</summary>
    public static uint Sqrt(ulong value)
    {
        ulong root = 0;
        var bit = 1UL << ((63 - System.Numerics.BitOperations.LeadingZeroCount(value | 1)) & ~1);
        for (; bit != 0; bit >>= 2)
        {
            if (value >= root + bit)
            {
                value -= root + bit;
                root = (root >> 1) + bit;
            }
            else
            {
                root >>= 1;
            }
        }
        return (uint)root;
    }

    private static short[] ComputeQuarterSine()
    {
        const long halfPi = 421_657_428; // pi/2 * 2^28
        var table = new short[1025];
        for (var i = 0; i <= 1024; i++)
        {
            var x = halfPi * i >> 10;
            var square = x * x >> 28;
            var sum = x;
            var term = x;
            for (var n = 3; n <= 9; n += 2)
            {
                term = -(term * square >> 28) / (n * (n - 1));
                sum += term;
            }
            table[i] = (short)Math.Min(One, (sum + (1 << 13)) >> 14);
        }
        return table;
    }
}
