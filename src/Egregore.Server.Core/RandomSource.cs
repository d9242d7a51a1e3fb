using System.Runtime.InteropServices;

namespace Egregore.Server.Core;

/// <summary>
/// The core's only source of randomness. A server supplies one that players cannot predict, and a test a seeded one.
/// </summary>
internal abstract class RandomSource
{
    public abstract void Fill(Span<byte> bytes);

    public byte[] NextBytes(int count)
    {
        var bytes = new byte[count];
        Fill(bytes);
        return bytes;
    }

    public ulong NextUInt64()
    {
        var value = 0UL;
        Fill(MemoryMarshal.AsBytes(new Span<ulong>(ref value)));
        return value;
    }

    /// <summary>A number from 0 to just below <paramref name="count"/>.</summary>
    public int Next(int count) => (int)(((NextUInt64() >> 32) * (ulong)count) >> 32);
}
