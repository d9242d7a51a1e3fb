using System.Runtime.InteropServices;
using Egregore.Internal;

namespace Egregore;

/// <summary>
/// Gives each value of a state or an input one form, because they are compared byte by byte and a client can send any
/// bytes. Padding and NaN become 0, and a bool 0 or 1. In an input, an undefined enum value becomes 0 too, and floats
/// are clamped.
/// </summary>
internal sealed class MotionNormalizer
{
    /// <summary>The range of a <see cref="Position"/>. Products of such numbers stay finite.</summary>
    private const float InputMax = 1 << 23;

    private readonly List<Repair> _repairs = [];

    private delegate void Repair(Span<byte> bytes);

    /// <summary>Returns null if all bytes are valid, as in a struct of integers without padding.</summary>
    public static MotionNormalizer? Of(IReadOnlyList<MotionField> fields, int sizeBytes, bool isInput)
    {
        var normalizer = new MotionNormalizer();
        var isUsed = new bool[sizeBytes];
        foreach (var field in fields)
        {
            Array.Fill(isUsed, true, field.Offset, field.SizeBytes);
            if (RepairOf(field, isInput) is { } repair)
                normalizer._repairs.Add(repair);
        }

        // An integer has no fields, and a list that was written by hand need not be complete.
        for (var i = 0; fields is [{ Source: not null }, ..] && i < sizeBytes; i++)
        {
            var at = i;
            if (!isUsed[at])
                normalizer._repairs.Add(bytes => bytes[at] = 0);
        }

        return normalizer._repairs.Count > 0 ? normalizer : null;
    }

    public void Apply(Span<byte> bytes)
    {
        for (var i = 0; i < _repairs.Count; i++)
            _repairs[i](bytes);
    }

    private static Repair? RepairOf(MotionField field, bool isInput)
    {
        var (at, size, max) = (field.Offset, field.SizeBytes, isInput ? InputMax : double.PositiveInfinity);
        if (field.IsBool)
            return bytes => bytes[at] = Math.Min(bytes[at], (byte)1);
        if (field.Type == "float")
            return bytes => MemoryMarshal.Write(bytes[at..], (float)Clamp(MemoryMarshal.Read<float>(bytes[at..])));
        if (field.Type == "double")
            return bytes => MemoryMarshal.Write(bytes[at..], Clamp(MemoryMarshal.Read<double>(bytes[at..])));
        if (!isInput || field.Choice is null)
            return null;
        var values = Enum.GetValuesAsUnderlyingType(field.Choice);
        var defined = new byte[values.Length * size];
        Buffer.BlockCopy(values, 0, defined, 0, defined.Length);
        return bytes => ClearIfUndefined(bytes.Slice(at, size), defined);

        double Clamp(double value) => double.IsNaN(value) ? 0 : Math.Clamp(value, -max, max);
    }

    private static void ClearIfUndefined(Span<byte> value, ReadOnlySpan<byte> defined)
    {
        while (!defined.IsEmpty && !defined.StartsWith(value))
            defined = defined[value.Length..];
        if (defined.IsEmpty)
            value.Clear();
    }
}
