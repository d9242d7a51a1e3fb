using System.Collections.Immutable;
using System.ComponentModel;
using System.Numerics;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Repeatable random numbers. As <see cref="ReducerContext.Random"/> on the server, they are cryptographic. When
/// created from a seed, they come from xoshiro256** (Blackman and Vigna, 2018) and are the same on every machine and
/// build.
/// </summary>
/// <remarks>A seeded generator is not for secrets: a few of its numbers reveal all the others.</remarks>
public sealed class DeterministicRandom
{
    private ulong _s0;
    private ulong _s1;
    private ulong _s2;
    private ulong _s3;

    /// <summary>Supplies the bits instead of the seeded generator; null to use the seeded generator.</summary>
    internal Func<ulong>? Source { get; set; }

    /// <summary>Creates a generator from a seed.</summary>
    public DeterministicRandom(ulong seed) => Reset(seed);

    /// <summary>Restarts the generator from a seed.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void Reset(ulong seed)
    {
        Source = null;
        _s0 = SplitMix(ref seed);
        _s1 = SplitMix(ref seed);
        _s2 = SplitMix(ref seed);
        _s3 = SplitMix(ref seed);
    }

    /// <summary>64 random bits.</summary>
    public ulong NextUInt64()
    {
        if (Source is not null)
        {
            return Source();
        }
        var result = BitOperations.RotateLeft(_s1 * 5, 7) * 9;
        var t = _s1 << 17;
        _s2 ^= _s0;
        _s3 ^= _s1;
        _s1 ^= _s2;
        _s0 ^= _s3;
        _s2 ^= t;
        _s3 = BitOperations.RotateLeft(_s3, 45);
        return result;
    }

    /// <summary>
    /// Returns an unbiased random integer from 0 to <paramref name="exclusiveMax"/> - 1 (Lemire, 2019).
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="exclusiveMax"/> is not above 0.</exception>
    public int Next(int exclusiveMax)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(exclusiveMax);
        var range = (uint)exclusiveMax;
        var product = (NextUInt64() >> 32) * range;
        if ((uint)product < range)
        {
            var threshold = (0u - range) % range;
            while ((uint)product < threshold)
            {
                product = (NextUInt64() >> 32) * range;
            }
        }
        return (int)(product >> 32);
    }

    /// <summary>Returns a random integer from <paramref name="min"/> to <paramref name="exclusiveMax"/> - 1.</summary>
    public int Next(int min, int exclusiveMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(exclusiveMax, min);
        return checked(min + Next(checked(exclusiveMax - min)));
    }

    /// <summary>Returns a random integer from 0 to <see cref="int.MaxValue"/> - 1.</summary>
    public int Next() => Next(int.MaxValue);

    /// <summary>Returns a random integer from 0 to <paramref name="exclusiveMax"/> - 1.</summary>
    public long NextInt64(long exclusiveMax = long.MaxValue) => NextInt64(0, exclusiveMax);

    /// <summary>Returns a random integer from <paramref name="min"/> to <paramref name="exclusiveMax"/> - 1.</summary>
    public long NextInt64(long min, long exclusiveMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(exclusiveMax, min);
        var range = (ulong)(exclusiveMax - min);
        ulong offset;
        do
        {
            offset = NextUInt64() >> BitOperations.LeadingZeroCount(range);
        } while (offset >= range);
        return min + (long)offset;
    }

    /// <summary>Returns a random number that is at least 0 and below 1. It is exact on every machine.</summary>
    public double NextDouble() => (long)(NextUInt64() >> 11) * (1.0 / (1L << 53));

    /// <inheritdoc cref="NextDouble"/>
    public float NextSingle() => (int)(NextUInt64() >> 40) * (1f / (1 << 24));

    /// <summary>Fills a buffer with random bytes.</summary>
    public void NextBytes(Span<byte> buffer)
    {
        foreach (ref var value in buffer)
            value = (byte)(NextUInt64() >> 56);
    }

#pragma warning disable RS0030 // It draws only from this generator.
    /// <summary>Lets code that takes a <see cref="Random"/> draw from this generator.</summary>
    public static implicit operator Random(DeterministicRandom source) => new RandomAdapter(source);
#pragma warning restore RS0030

    /// <summary>
    /// Returns true with the probability <paramref name="numerator"/> / <paramref name="denominator"/>.
    /// </summary>
    public bool Chance(int numerator, int denominator) => Next(denominator) < numerator;

    /// <summary>
    /// Returns the items in a random order, each order equally likely (Fisher–Yates). The source is not changed.
    /// </summary>
    /// <param name="items">Any sequence with a repeatable order, such as an array, a list or a table's rows.</param>
    public ImmutableArray<T> Shuffle<T>(IEnumerable<T> items)
    {
        var shuffled = items.ToArray();
        for (var i = shuffled.Length - 1; i > 0; i--)
        {
            var other = Next(i + 1);
            (shuffled[i], shuffled[other]) = (shuffled[other], shuffled[i]);
        }
        return ImmutableArray.Create(shuffled);
    }

    /// <summary>Returns one of the items, each equally likely.</summary>
    /// <param name="items">Any sequence with a repeatable order, such as an array, a list or a table's rows.</param>
    /// <exception cref="ArgumentException">There are no items.</exception>
    public T Pick<T>(IEnumerable<T> items)
    {
        var list = items as IReadOnlyList<T> ?? items.ToArray();
        return list.Count > 0
            ? list[Next(list.Count)]
            : throw new ArgumentException("Cannot pick from an empty collection.", nameof(items));
    }

    private static ulong SplitMix(ref ulong state)
    {
        state += 0x9E3779B97F4A7C15;
        var z = state;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }
}
