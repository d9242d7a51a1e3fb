using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.Polyfills;

[Substitutes(typeof(CollectionsMarshal), typeof(ConcurrentDictionary<,>), typeof(MemoryExtensions), typeof(Array))]
public static class Lists
{
    /// <summary>The package Polyfill would compile an expression, which IL2CPP can only interpret.</summary>
    public static Span<T> AsSpan<T>(List<T>? list) =>
        list is null ? default : new(Unsafe.As<ListFields<T>>(list).Items, 0, list.Count);

    public static bool TryRemove<TKey, TValue>(
        ConcurrentDictionary<TKey, TValue> map,
        KeyValuePair<TKey, TValue> pair
    ) => ((ICollection<KeyValuePair<TKey, TValue>>)map).Remove(pair);

    public static void Clear(Array array) => Array.Clear(array, 0, array.Length);

    public static bool Contains<T>(ReadOnlySpan<T> items, T item, IEqualityComparer<T>? comparer)
    {
        foreach (var one in items)
        {
            if ((comparer ?? EqualityComparer<T>.Default).Equals(one, item))
                return true;
        }

        return false;
    }

    /// <summary>The compiler chooses these for an array, in place of LINQ's.</summary>
    public static T? Min<T>(ReadOnlySpan<T> items) => Extreme(items, Comparer<T>.Default, sign: -1);

    public static T? Min<T>(ReadOnlySpan<T> items, IComparer<T>? comparer) => Extreme(items, comparer, sign: -1);

    public static T? Max<T>(ReadOnlySpan<T> items) => Extreme(items, Comparer<T>.Default, sign: 1);

    public static T? Max<T>(ReadOnlySpan<T> items, IComparer<T>? comparer) => Extreme(items, comparer, sign: 1);

    public static bool SequenceEqual<T>(ReadOnlySpan<T> a, ReadOnlySpan<T> b, IEqualityComparer<T>? comparer)
    {
        var equal = 0;
        while (
            equal < Math.Min(a.Length, b.Length) && (comparer ?? EqualityComparer<T>.Default).Equals(a[equal], b[equal])
        )
        {
            equal++;
        }
        return equal == a.Length && equal == b.Length;
    }

    /// <summary>Mono throws if an item is null.</summary>
    public static bool SequenceEqual<T>(ReadOnlySpan<T> a, ReadOnlySpan<T> b)
        where T : IEquatable<T> => default(T) is null ? SequenceEqual(a, b, null) : a.SequenceEqual(b);

    public static bool SequenceEqual<T>(Span<T> a, ReadOnlySpan<T> b)
        where T : IEquatable<T> => SequenceEqual((ReadOnlySpan<T>)a, b);

    public static bool StartsWith<T>(ReadOnlySpan<T> items, ReadOnlySpan<T> part)
        where T : IEquatable<T> => items.Length >= part.Length && SequenceEqual(items[..part.Length], part);

    public static bool EndsWith<T>(ReadOnlySpan<T> items, ReadOnlySpan<T> part)
        where T : IEquatable<T> => items.Length >= part.Length && SequenceEqual(items[^part.Length..], part);

    public static int IndexOf<T>(ReadOnlySpan<T> items, ReadOnlySpan<T> part)
        where T : IEquatable<T>
    {
        for (var start = 0; start <= items.Length - part.Length; start++)
        {
            if (StartsWith(items[start..], part))
                return start;
        }

        return -1;
    }

    public static int IndexOf<T>(ReadOnlySpan<T> items, T item)
        where T : IEquatable<T> =>
        default(T) is null ? IndexOf(items, MemoryMarshal.CreateReadOnlySpan(ref item, 1)) : items.IndexOf(item);

    public static int IndexOf<T>(Span<T> items, T item)
        where T : IEquatable<T> => IndexOf((ReadOnlySpan<T>)items, item);

    public static void Replace<T>(Span<T> items, T before, T after)
    {
        foreach (ref var item in items)
        {
            if (EqualityComparer<T>.Default.Equals(item, before))
                item = after;
        }
    }

    public static int IndexOfAnyExceptInRange<T>(ReadOnlySpan<T> items, T low, T high)
        where T : IComparable<T>
    {
        for (var i = 0; i < items.Length; i++)
        {
            if (items[i].CompareTo(low) < 0 || items[i].CompareTo(high) > 0)
                return i;
        }

        return -1;
    }

    /// <summary>The first of the smallest or the largest items. As in .NET, nulls are skipped.</summary>
    private static T? Extreme<T>(ReadOnlySpan<T> items, IComparer<T>? comparer, int sign)
    {
        if (items.IsEmpty)
            return default(T) is null ? default : throw new InvalidOperationException("The span is empty.");
        comparer ??= Comparer<T>.Default;
        var best = items[0];
        foreach (var item in items[1..])
        {
            if (item is not null && (best is null || Math.Sign(comparer.Compare(item, best)) == sign))
                best = item;
        }

        return best;
    }

    /// <summary>On every runtime, the array is a list's first field.</summary>
    private sealed class ListFields<T>
    {
        public T[] Items = [];
    }
}

[Replaces("System.Collections.Generic.ReferenceEqualityComparer")]
public sealed class ReferenceEqualityComparer : IEqualityComparer<object?>
{
    public static ReferenceEqualityComparer Instance { get; } = new();

    public new bool Equals(object? one, object? other) => ReferenceEquals(one, other);

    public int GetHashCode(object? value) => RuntimeHelpers.GetHashCode(value);
}
