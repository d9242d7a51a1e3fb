using System.Buffers;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>What generated code needs for the nested records, unions and collections of a game.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FlatValues
{
    /// <summary>Records can share their parts, so a small graph can have a huge encoding.</summary>
    private const int MeasuredBytesMax = 16 << 20;

    /// <summary>Keys with equal hash codes take quadratic time, and a client can choose such keys.</summary>
    private const int CollisionsMax = 256;

    /// <summary>Stops measuring a value that no reader would accept.</summary>
    public static void CheckBounds(int sizeBytes, int depth)
    {
        if (depth > VerifyLimits.Default.DepthMax)
            throw new ArgumentException($"A value is nested over {depth - 1} levels deep. Use a list for a chain.");
        if (sizeBytes > MeasuredBytesMax)
            throw new ArgumentException($"A value takes over {MeasuredBytesMax} bytes. Split it into rows.");
    }

    /// <summary>The error for a null, and for a derived type that the build has not seen.</summary>
    public static ArgumentException Unwritable<T>(T? value) =>
        new(
            value is null
                ? $"A value of type {typeof(T).Name} is null. Give it a value, or add a ? to its type."
                : $"A {value.GetType().Name} cannot be written as {typeof(T).Name}. Declare it without type "
                    + "parameters, in the project that declares the table or the call."
        );

    /// <summary>The one case of a union that a buffer holds.</summary>
    public static T OnlyCase<T>(T?[] cases)
        where T : class => cases.Single(static one => one is not null)!;

    /// <summary>A set's items in the order in which they are written, so that equal sets have equal bytes.</summary>
    public static ImmutableArray<T> InOrder<T>(IEnumerable<T> set, object comparer, KeyCodec<T> keys) =>
        Sort([.. set], static item => item, comparer, keys);

    /// <summary>The same for a dictionary's entries.</summary>
    public static ImmutableArray<KeyValuePair<TKey, TValue>> InOrder<TKey, TValue>(
        IEnumerable<KeyValuePair<TKey, TValue>> entries,
        object comparer,
        KeyCodec<TKey> keys
    ) => Sort([.. entries], static entry => entry.Key, comparer, keys);

    /// <summary>Collects what a buffer holds.</summary>
    /// <exception cref="ArgumentException">A key repeats.</exception>
    public static ImmutableHashSet<T> ToImmutableHashSet<T>(ImmutableArray<T> items) =>
        Distinct(ImmutableHashSet.CreateRange(Scattered(items, static item => item)), items.Length);

    /// <inheritdoc cref="ToImmutableHashSet"/>
    public static ImmutableSortedSet<T> ToImmutableSortedSet<T>(ImmutableArray<T> items) =>
        Distinct(ImmutableSortedSet.CreateRange(StringComparer.Ordinal as IComparer<T>, items), items.Length);

    /// <inheritdoc cref="ToImmutableHashSet"/>
    public static ImmutableDictionary<TKey, TValue> ToImmutableDictionary<TKey, TValue>(
        ImmutableArray<KeyValuePair<TKey, TValue>> items
    )
        where TKey : notnull =>
        Distinct(ImmutableDictionary.CreateRange(Scattered(items, static item => item.Key)), items.Length);

    /// <inheritdoc cref="ToImmutableHashSet"/>
    public static ImmutableSortedDictionary<TKey, TValue> ToImmutableSortedDictionary<TKey, TValue>(
        ImmutableArray<KeyValuePair<TKey, TValue>> items
    )
        where TKey : notnull =>
        Distinct(ImmutableSortedDictionary.CreateRange(StringComparer.Ordinal as IComparer<TKey>, items), items.Length);

    /// <summary>Compares two rows by value, including their nested collections.</summary>
    public static bool HaveSameBytes<T>(T left, T right)
        where T : class, IFlatTable<T>
    {
        if (ReferenceEquals(left, right))
            return true;
        var size = left.SizeMax;
        if (size != right.SizeMax)
            return false;
        var buffer = ArrayPool<byte>.Shared.Rent(2 * size);
        var isSame = buffer
            .AsSpan(0, left.Write(buffer))
            .SequenceEqual(buffer.AsSpan(size, right.Write(buffer.AsSpan(size))));
        ArrayPool<byte>.Shared.Return(buffer);
        return isSame;
    }

    /// <summary>Interpolates a rotation along the shorter arc, with the same result on every machine.</summary>
    public static Quaternion Blend(Quaternion from, Quaternion to, double fraction)
    {
        var weight = (float)(Dot(from, to) < 0 ? -fraction : fraction);
        var sum = (from * (float)(1 - fraction)) + (to * weight);
        return fraction > 0 && MathF.Sqrt(Dot(sum, sum)) is > 0 and var length ? sum * (1 / length) : from;

        static float Dot(Quaternion a, Quaternion b) => (a.X * b.X) + (a.Y * b.Y) + (a.Z * b.Z) + (a.W * b.W);
    }

    private static ImmutableArray<T> Sort<T, TKey>(
        T[] items,
        Converter<T, TKey> keyOf,
        object comparer,
        KeyCodec<TKey> codec
    )
    {
        if (
            comparer != EqualityComparer<TKey>.Default
            && comparer != Comparer<TKey>.Default
            && comparer != StringComparer.Ordinal
        )
        {
            throw new ArgumentException(
                "A collection's comparer is not stored. Use the default, and normalize the keys."
            );
        }
        var keys = Array.ConvertAll(items, keyOf);
        if (!Array.TrueForAll(keys, codec.IsValid))
            throw new ArgumentException("A key must not contain half of a surrogate pair.");
        Array.Sort(keys, items, codec);
        var sorted = ImmutableCollectionsMarshal.AsImmutableArray(items);
        return comparer is IComparer<TKey> ? sorted : Scattered(sorted, keyOf);
    }

    private static ImmutableArray<T> Scattered<T, TKey>(ImmutableArray<T> items, Converter<T, TKey> keyOf)
    {
        int[] hashes = items.Length > CollisionsMax ? [.. items.Select(item => keyOf(item)!.GetHashCode())] : [];
        Array.Sort(hashes);
        for (var i = CollisionsMax; i < hashes.Length; i++)
        {
            if (hashes[i] == hashes[i - CollisionsMax])
                throw new ArgumentException($"Over {CollisionsMax} keys have one hash code. Use a sorted collection.");
        }
        return items;
    }

    private static T Distinct<T>(T collection, int count)
        where T : System.Collections.ICollection =>
        collection.Count == count ? collection : throw new ArgumentException("A key repeats.");
}
