using System.Buffers;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;

namespace Egregore.Polyfills;

/// <summary>What the retargeter's own code calls.</summary>
public static class Runtime
{
    /// <summary>The instance that stands for a type in calls of its static interface members.</summary>
    public static object PrototypeOf<T>() => Prototype<T>.Instance;

    /// <summary>Servers and browsers have the invariant culture as their current one.</summary>
    public static IFormatProvider Culture(IFormatProvider? given) => given ?? CultureInfo.InvariantCulture;

    /// <summary>The items that the compiler has put into an assembly's data.</summary>
    public static unsafe ReadOnlySpan<T> Constants<T>(void* data, int bytes)
        where T : unmanaged => new(data, bytes / sizeof(T));

    /// <summary>A read-only span's indexer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ref T ItemOf<T>(ref ReadOnlySpan<T> span, int index)
    {
        if ((uint)index >= (uint)span.Length)
            ThrowOutOfRange();
        return ref Unsafe.Add(ref MemoryMarshal.GetReference(span), index);
    }

    /// <summary>What <c>fixed</c> pins of a read-only span.</summary>
    public static ref T StartOf<T>(ref ReadOnlySpan<T> span) =>
        ref span.IsEmpty ? ref Unsafe.NullRef<T>() : ref MemoryMarshal.GetReference(span);

#pragma warning disable CS8500 // Both enumerators have the same fields, and live on the stack.
    public static unsafe ref T CurrentOf<T>(ref ReadOnlySpan<T>.Enumerator items)
    {
        fixed (ReadOnlySpan<T>.Enumerator* readOnly = &items)
            return ref ((Span<T>.Enumerator*)readOnly)->Current;
    }
#pragma warning restore CS8500

    public static void CopyTo<T>(in ReadOnlySequence<T> items, Span<T> destination)
    {
        foreach (var segment in items)
        {
            segment.Span.CopyTo(destination);
            destination = destination[segment.Length..];
        }
    }

    public static T[] ToArray<T>(in ReadOnlySequence<T> items)
    {
        var array = new T[items.Length];
        CopyTo(items, array);
        return array;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void RequireInstance(object instance) => _ = instance ?? throw new NullReferenceException();

    public static void ThrowMissing(string member) =>
        throw new PlatformNotSupportedException($".NET Standard 2.1 has no {member}.");

    private static void ThrowOutOfRange() => throw new IndexOutOfRangeException();

    private static class Prototype<T>
    {
        public static readonly object Instance = FormatterServices.GetUninitializedObject(typeof(T));
    }
}

[Substitutes(typeof(Span<>), typeof(HashCode), typeof(GC), typeof(Interlocked))]
public static class MemoryMembers
{
    public static Span<T> New<T>(ref T item) => MemoryMarshal.CreateSpan(ref item, 1);

    public static void AddBytes(ref HashCode hash, ReadOnlySpan<byte> bytes)
    {
        foreach (var value in bytes)
            hash.Add(value);
    }

    public static T[] AllocateArray<T>(int length, bool isPinned) =>
        isPinned ? throw new PlatformNotSupportedException("Mono has no heap for pinned arrays.") : new T[length];

    public static T[] AllocateUninitializedArray<T>(int length, bool isPinned) => AllocateArray<T>(length, isPinned);

    public static uint Increment(ref uint value) => (uint)Interlocked.Increment(ref Unsafe.As<uint, int>(ref value));
}

[Substitutes(typeof(ReadOnlySpan<>))]
public static class ReadOnlySpanMembers
{
    public static ReadOnlySpan<T> New<T>(ref T item) => MemoryMarshal.CreateReadOnlySpan(ref item, 1);
}
