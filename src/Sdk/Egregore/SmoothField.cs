using System.Diagnostics.CodeAnalysis;

namespace Egregore;

/// <summary>A little-endian field of a motion's state that has <see cref="SmoothAttribute"/>.</summary>
internal readonly struct SmoothField(int offset, int sizeBytes, bool wraps)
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
                var field = fields.FirstOrDefault(one => one.Name == parameter.Name);
                if (field is not { SizeBytes: <= 4 } || parameter.ParameterType.IsEnum)
                {
                    throw new ArgumentException(
                        $"{state.Name}.{parameter.Name} cannot be [Smooth]: it must be a field of a record struct, "
                            + "and an integer of up to 32 bits."
                    );
                }

                found.Add(new SmoothField(field.Offset, field.SizeBytes, wraps: field.Type[0] == 'u'));
            }
        }

        return [.. found];
    }

    /// <inheritdoc cref="IMotion.Interpolate"/>
    public void Interpolate(ReadOnlySpan<byte> previous, double fraction, Span<byte> state)
    {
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
