using System.ComponentModel;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Egregore.World.Replication;

/// <summary>
/// Rounds a rotation to the three smallest parts of its quaternion. The fourth follows from its length of 1.
/// </summary>
/// <remarks>
/// Each part keeps its own lane and its sign, so a change of the omitted part disturbs only two lanes. A fifth lane has
/// the <i>form</i>, which says what was omitted. All arithmetic gives the same result on every machine.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SmallestThree
{
    /// <summary>The lanes before that of the form: x, y, z and w.</summary>
    internal const int Parts = 4;

    /// <summary>The form of a quaternion that is not rounded: the lanes hold the bits of its floats.</summary>
    internal const int Exact = 0;

    internal const double StepMin = 1.0 / (1 << 30);
    internal const double StepMax = 1 / 4.0;

    // The error is at most 3.7 steps in radians, so this step keeps it below 0.83 degrees.
    private const double StepDefault = 1 / 256.0;

    // Any other form has the index of the omitted part in its low bits, and above them its sign, as 1 or -1.
    private const int IndexBits = 2;

    // How far the squared length of a rotation may be from 1.
    private const double NormErrorMax = 0.01;

    // At a quarter turn, two parts are equal. Without a bias, a body that jitters there would keep changing its form.
    private const double Bias = 0.04;

    /// <summary>
    /// A rotation as clients get it by default, within one degree. A rotation that is rounded already, or a quaternion
    /// whose length is not 1, is returned unchanged.
    /// </summary>
    public static Quaternion Round(Quaternion rotation)
    {
        Span<int> parts = stackalloc int[Parts];
        var form = Pack(rotation, StepDefault, parts);
        return form == Exact ? rotation : Unpack(parts, form, StepDefault);
    }

    /// <summary>The step for a field's precision, which is 0 if the game has set none.</summary>
    internal static double StepFor(double precision) =>
        precision > 0 ? Math.Clamp(precision, StepMin, StepMax) : StepDefault;

    /// <summary>Writes the parts, and returns the form. If the length is not 1, it writes nothing.</summary>
    internal static int Pack(Quaternion rotation, double step, Span<int> parts)
    {
        var norm = 0.0;
        var largest = Parts - 1;
        var uneven = Parts - 1;
        for (var i = Parts - 1; i >= 0; i--)
        {
            norm += (double)rotation[i] * rotation[i];
            largest = Math.Abs(rotation[i]) > Math.Abs(rotation[largest]) + Bias ? i : largest;
            uneven = double.IsInteger(rotation[i] / step) ? uneven : i;
        }

        if (!(Math.Abs(norm - 1) <= NormErrorMax))
            return Exact;
        // Rounding can make another part the largest, so a rounded rotation omits its part that is between two steps.
        var divisor = Math.Sqrt(norm) * step;
        var form = PackWithout(uneven, rotation, divisor, parts);
        return Unpack(parts, form, step) == rotation ? form : PackWithout(largest, rotation, divisor, parts);
    }

    /// <summary>With any form other than <see cref="Exact"/>, any parts give finite numbers.</summary>
    internal static Quaternion Unpack(ReadOnlySpan<int> parts, int form, double step)
    {
        if (form == Exact)
            return MemoryMarshal.Read<Quaternion>(MemoryMarshal.AsBytes(parts));
        var rotation = default(Quaternion);
        var rest = 1.0;
        for (var i = 0; i < Parts; i++)
        {
            var part = parts[i] * step;
            rotation[i] = (float)part;
            rest -= part * part;
        }

        rotation[form & (Parts - 1)] = (float)(Math.Sqrt(Math.Max(0, rest)) * (form >> IndexBits));
        return rotation;
    }

    private static int PackWithout(int omitted, Quaternion rotation, double divisor, Span<int> parts)
    {
        for (var i = 0; i < Parts; i++)
            parts[i] = i == omitted ? 0 : (int)Math.Round(rotation[i] / divisor);
        var sign = rotation[omitted] < 0 ? -1 : 1;
        return (sign << IndexBits) | omitted;
    }
}
