using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.Kernels;

/// <summary>
/// Reads a kernel's input field by field, without copying. Each kernel's constructor is a sequence of these reads, and
/// is the only place in C# that states the layout's bounds. Every method throws an <see cref="ArgumentException"/> for
/// bytes that the kernel would refuse.
/// </summary>
/// <remarks>Kernels and all supported platforms are little-endian, so structs are read in place.</remarks>
internal ref struct LayoutReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;

    public readonly bool IsAtEnd => _rest.IsEmpty;

    public static void Require(bool condition, string problem)
    {
        if (!condition)
            throw new ArgumentException(problem);
    }

    /// <summary>Returns the value if it is within the bounds. A NaN never is.</summary>
    public static T InRange<T>(string name, T value, T min, T max)
        where T : INumber<T> =>
        value >= min && value <= max
            ? value
            : throw new ArgumentException($"The {name} is {value}; it must be {min} to {max}.");

    public static Vector3 InRange(string name, Vector3 value, float min, float max) =>
        new(InRange(name, value.X, min, max), InRange(name, value.Y, min, max), InRange(name, value.Z, min, max));

    public ReadOnlySpan<T> Array<T>(int count)
        where T : unmanaged
    {
        var size = count * Unsafe.SizeOf<T>();
        Require(size <= _rest.Length, "There are fewer values than the sizes and counts require.");
        var values = MemoryMarshal.Cast<byte, T>(_rest[..size]);
        _rest = _rest[size..];
        return values;
    }

    public T Read<T>()
        where T : unmanaged => Array<T>(1)[0];

    public byte U8(string name, int min, int max) => (byte)InRange(name, (int)Read<byte>(), min, max);

    public int U16(string name, int min, int max) => InRange(name, (int)Read<ushort>(), min, max);

    public int I32(string name, int min, int max) => InRange(name, Read<int>(), min, max);

    public float F32(string name, float min, float max) => InRange(name, Read<float>(), min, max);

    public Vector3 Vector(string name, float min, float max) => InRange(name, Read<Vector3>(), min, max);

    /// <summary>Reads the width, height and depth of a box of voxels, a byte each.</summary>
    public (int X, int Y, int Z) Size(int sideMax, int cellsMax = int.MaxValue)
    {
        (int X, int Y, int Z) size = (U8("width", 1, sideMax), U8("height", 1, sideMax), U8("depth", 1, sideMax));
        InRange("number of cells", size.X * size.Y * size.Z, 1, cellsMax);
        return size;
    }

    public void Reserved(int count) => Require(!Array<byte>(count).ContainsAnyExcept((byte)0), "Padding must be 0.");

    public readonly void End() => Require(IsAtEnd, "There are more values than the sizes and counts allow.");
}
