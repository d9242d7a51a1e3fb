using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Egregore.Internal;

namespace Egregore;

/// <summary>A little-endian field of a motion's state that has <see cref="SmoothAttribute"/>.</summary>
internal readonly struct SmoothField(int offset, int sizeBytes, bool wraps, bool isFloat)
{
    /// <summary>Finds the marked parameters of a state's constructor among its fields.</summary>
    /// <exception cref="ArgumentException">A marked parameter cannot be interpolated.</exception>
    public static SmoothField[] Of(
        [DynamicallyAccessedMembers(MotionLayout.Members)] Type state,
        IReadOnlyList<MotionField> fields
    )
    {
        List<SmoothField> found = [];
        foreach (var constructor in state.GetConstructors())
        {
            foreach (var parameter in constructor.GetParameters())
            {
                if (!parameter.IsDefined(typeof(SmoothAttribute), inherit: false))
                    continue;
                var parts = fields.Where(one => one.Name.Split('.')[0] == parameter.Name).ToArray();
                if (
                    parts.Length == 0
                    || parts.Any(one => one.SizeBytes > 4 || one.IsBool || one.Source!.FieldType.IsEnum)
                )
                {
                    throw new ArgumentException(
                        $"{state.Name}.{parameter.Name} cannot be [Smooth]: it must be a field of a record struct, "
                            + "and a float, an integer of up to 32 bits, or a struct of these."
                    );
                }

                foreach (var part in parts)
                    found.Add(new SmoothField(part.Offset, part.SizeBytes, wraps: !part.IsSigned, part.IsFloat));
            }
        }

        return [.. found];
    }

    /// <inheritdoc cref="IMotion.Interpolate"/>
    public void Interpolate(ReadOnlySpan<byte> previous, double fraction, Span<byte> state)
    {
        if (isFloat)
        {
            var (a, b) = (MemoryMarshal.Read<float>(previous[offset..]), MemoryMarshal.Read<float>(state[offset..]));
            MemoryMarshal.Write(state[offset..], float.IsFinite(b - a) ? (float)(a + ((b - a) * fraction)) : b);
            return;
        }

        var from = Read(previous);
        var change = Read(state) - from;
        var value = from + (long)Math.Round((wraps ? SignExtend(change) : change) * fraction);
        for (var i = 0; i < sizeBytes; i++)
            state[offset + i] = (byte)(value >> (8 * i));
    }

    private long Read(ReadOnlySpan<byte> state)
    {
        var value = 0L;
        for (var i = 0; i < sizeBytes; i++)
            value |= (long)state[offset + i] << (8 * i);
        return SignExtend(value);
    }

    /// <summary>Truncates a value to the field's size. For a difference, that gives the shorter way around.</summary>
    private long SignExtend(long value) => value << (64 - (8 * sizeBytes)) >> (64 - (8 * sizeBytes));
}
