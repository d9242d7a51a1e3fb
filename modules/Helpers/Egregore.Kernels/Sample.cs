using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Egregore.Kernels;

/// <summary>
/// Chooses the parts of an output that an invariant checks: a SplitMix64 sequence, seeded by the task's bytes and a
/// salt. Without a secret salt, a helper could compute the sample and falsify the rest. The hash is fast and not
/// cryptographic, so many verdicts could reveal the salt; change it periodically.
/// </summary>
internal struct Sample
{
    private const ulong Odd = 0x9E3779B97F4A7C15;
    private ulong _state;

    private Sample(ulong state) => _state = state;

    public static Sample Of(ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ulong salt) =>
        new(Mix(Mix(salt ^ Odd, shared), input));

    /// <summary>Compares floats by their bits, which distinguishes 0 from -0.</summary>
    public static bool HasSameBits<T>(T first, T second)
        where T : unmanaged => MemoryMarshal.AsBytes([first]).SequenceEqual(MemoryMarshal.AsBytes([second]));

    /// <summary>The next number below <paramref name="bound"/>, which is at least 1.</summary>
    public int Next(int bound)
    {
        _state += Odd;
        return (int)Math.BigMul(Avalanche(_state), (ulong)bound, out _);
    }

    private static ulong Mix(ulong hash, ReadOnlySpan<byte> bytes)
    {
        hash = Avalanche(hash + (ulong)bytes.Length);
        // Four independent lanes hide the latency of the multiplications; a scene has a million bytes.
        (var a, var b) = (hash, Avalanche(hash + Odd));
        (var c, var d) = (Avalanche(a + b), Avalanche(a ^ b));
        for (; bytes.Length >= 32; bytes = bytes[32..])
        {
            a = Step(a, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            b = Step(b, BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]));
            c = Step(c, BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]));
            d = Step(d, BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..]));
        }
        hash = Step(Step(Step(a, b), c), d);
        for (; bytes.Length >= 8; bytes = bytes[8..])
            hash = Step(hash, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (var rest in bytes)
            hash = (hash ^ rest) * Odd;
        return Avalanche(hash);
    }

    private static ulong Step(ulong hash, ulong word) => (ulong.RotateLeft(hash, 23) ^ word) * Odd;

    private static ulong Avalanche(ulong z)
    {
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }
}
