using System.Diagnostics.CodeAnalysis;
using System.Reflection;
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
                var name = NameOf(parameter, state);
                var parts = fields.Where(one => one.Name.Split('.')[0] == name).ToArray();
                if (
                    parts.Length == 0
                    || parts.Any(one => one.SizeBytes > 4 || one.IsBool || one.Source!.FieldType.IsEnum)
                )
                {
                    throw new ArgumentException(
                        $"{state.Name}.{name} cannot be [Smooth]: it must be a field of a record struct, "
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

    /// <summary>
    /// The trimmer of .NET 11 removes these parameters' names, because it ignores the annotation of a type parameter
    /// that must be a struct. A record has its fields in the order of its parameters.
    /// </summary>
    private static string NameOf(ParameterInfo parameter, Type state) =>
        parameter.Name is { Length: > 0 } name
            ? name
            : MotionLayout.NameOf(MotionLayout.PartsOf(state)[parameter.Position]);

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
