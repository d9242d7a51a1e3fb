using Egregore.Protocol;
using Egregore.Server.Core;

namespace Egregore.Testing;

/// <summary>A random source that produces the same numbers and keys for the same seed.</summary>
internal sealed class SeededRandom(ulong seed) : RandomSource
{
    private readonly DeterministicRandom _random = new(seed);

    /// <summary>Returns a number in [0, 1).</summary>
    public double NextDouble() => (_random.NextUInt64() >> 11) / (double)(1UL << 53);

    public override void Fill(Span<byte> bytes)
    {
        var bits = 0UL;
        for (var i = 0; i < bytes.Length; i++, bits >>= 8)
        {
            if (i % sizeof(ulong) == 0)
                bits = _random.NextUInt64();
            bytes[i] = (byte)bits;
        }
    }

    public EcdsaP256 NextKey()
    {
        var secret = NextBytes(32);
        // The private key must be above 0 and below the order of the curve.
        secret[0] = (byte)((secret[0] & 0x3F) | 0x40);
        return EcdsaP256.FromScalar(secret);
    }
}
