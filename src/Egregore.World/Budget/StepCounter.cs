using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Egregore.World;

/// <summary>
/// The methods that the build inserts calls to in a game's code (<c>Egregore.Weaver</c>). They count against the
/// innermost <see cref="StepScope"/> of their thread. Outside a scope, no limits apply.
/// </summary>
/// <remarks>A <c>site</c> names a method and its line, as in <c>Spin (Game.cs:42)</c>.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
[StackTraceHidden]
[DebuggerNonUserCode]
public static class StepCounter
{
    /// <summary>Recursion up to this depth is not checked.</summary>
    internal const int UncheckedDepth = 32;

    internal const string ChainAdvice = "Call ToList on a query that a loop extends";

    // Throwing an exception takes about as long as this many iterations of a small loop.
    private const int CatchSteps = 1_000;
    private const int UncheckedItems = 256;
    private const int EagerItemsMax = 4_096;
    private const int UncheckedOperators = 64;

    // The runtime guarantees 128 KiB when it says that the stack is sufficient.
    private const int StackAllocationBytesMax = 64 * 1024;

    // Fields of primitive types, in a class without a static constructor, are the fastest kind of thread-local storage.
    [ThreadStatic]
    private static int _s_fuel;

    [ThreadStatic]
    private static int _s_depth;

    [ThreadStatic]
    private static StepFrame? _s_frame;

    // A browser has one thread, and its interpreter pays a call for each access to thread-local storage.
    private static int s_browserFuel;

    /// <summary>The steps until the next check.</summary>
    internal static ref int Fuel
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => ref OperatingSystem.IsBrowser() ? ref s_browserFuel : ref _s_fuel;
    }

    internal static ref int Depth => ref _s_depth;

    /// <summary>The innermost scope's state. The frame at the bottom has no budget.</summary>
    internal static StepFrame Frame
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _s_frame ??= new StepFrame(null);
        set => _s_frame = value;
    }

    /// <summary>Counts steps, and checks the budget if that is due.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Spend(int steps, string site)
    {
        if ((Fuel -= steps) < 0)
        {
            Check(site);
        }
    }

    /// <summary>Begins a method that may recurse. Returns the depth to pass to <see cref="Leave"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Enter(string site)
    {
        var depth = _s_depth++;
        if (--Fuel < 0 || depth >= UncheckedDepth)
        {
            CheckDepth(site);
        }
        return depth;
    }

    /// <summary>Ends a method that may recurse.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Leave(int depth) => _s_depth = depth;

    /// <summary>Precedes the allocation of an array or a collection.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Reserve(double items, int itemBytes, string site)
    {
        if (items > UncheckedItems)
        {
            Frame.CheckBytes(items * itemBytes, site);
        }
    }

    /// <summary>Follows a library call that may have allocated a lot of memory.</summary>
    public static void Allocated(string site) => Frame.CheckBytes(0, site);

    /// <summary>Precedes a <c>stackalloc</c>.</summary>
    public static void ReserveStack(nuint bytes, string site)
    {
        if (bytes > StackAllocationBytesMax && Frame.Budget is not null)
        {
            Frame.Fail(site, $"needs {bytes:N0} bytes of the stack; the limit is 65,536. Use an array");
        }
        // Rounded up, because the stack grows until the method returns, even in a loop.
        _s_depth += (int)((bytes + 1023) / 1024);
        CheckDepth(site);
    }

    /// <summary>Makes a library's generated sequence, such as <c>Enumerable.Range</c>, cost a step per item.</summary>
    public static IEnumerable<T> Counted<T>(IEnumerable<T> source, string site)
    {
        if (Frame.Outer is null)
        {
            return source;
        }
        // A short sequence keeps the library's fast paths.
        if (source.TryGetNonEnumeratedCount(out var count) && count <= EagerItemsMax)
        {
            Spend(count, site);
            return source;
        }
        return Lazily(source, site);

        static IEnumerable<T> Lazily(IEnumerable<T> source, string site)
        {
            foreach (var item in source)
            {
                Spend(1, site);
                yield return item;
            }
        }
    }

    /// <summary>
    /// Follows a lazy LINQ operator. A loop can chain so many that enumerating them overflows the stack inside the
    /// library, which would end the process. About one operator in 16 therefore checks the stack.
    /// </summary>
    public static IEnumerable<T> Chained<T>(IEnumerable<T> source, string site)
    {
        return ChecksOperator() ? Checked(source, site) : source;

        static IEnumerable<T> Checked(IEnumerable<T> source, string site)
        {
            Frame.CheckStack(site, ChainAdvice);
            foreach (var item in source)
            {
                yield return item;
            }
        }
    }

    /// <summary>Like <see cref="Chained"/>, for an operator that sorts.</summary>
    public static IOrderedEnumerable<T> Ordered<T>(IOrderedEnumerable<T> source, string site) =>
        source is not CheckedOrder<T> && ChecksOperator() ? new CheckedOrder<T>(source, site) : source;

    /// <summary>
    /// Precedes a library call that may be slow, so that a loop cannot keep making such calls after its time limit.
    /// </summary>
    public static void CheckTime(string site) => Check(site);

    /// <summary>Whether a <c>catch</c> may run. None does once the budget is exceeded.</summary>
    /// <param name="exception">Null if it is not of the type that the handler catches.</param>
    public static bool Catches(object? exception) => exception is not null && Frame.Overrun is null;

    /// <summary>Begins a <c>catch</c>, in the method that entered at this depth.</summary>
    public static void Caught(int depth, string site)
    {
        _s_depth = depth + 1;
        Fuel -= CatchSteps;
        // A handler runs on top of the stack of the code that threw.
        CheckDepth(site);
    }

    /// <summary>Whether a <c>finally</c> may run. None does once one of them has exceeded the budget again.</summary>
    public static bool CleansUp(string site)
    {
        var frame = Frame;
        if (frame.IsAborted)
        {
            return false;
        }
        frame.CheckStack(site);
        return true;
    }

    /// <summary>
    /// Begins a static constructor, which has no budget: it runs once for all worlds, and an exception would make its
    /// type unusable in all of them.
    /// </summary>
    public static void Suspend() => Frame.Push(ScopeKind.Unlimited, null, 0, null);

    /// <summary>Ends a static constructor.</summary>
    public static void Resume() => Frame.Pop();

    private static bool ChecksOperator()
    {
        var frame = Frame;
        if (frame.Budget is null || ++frame.Operators <= UncheckedOperators)
        {
            return false;
        }
        // A fixed period could always pick the operators of another query in the same loop.
        var hash = frame.Operators * 0x9E37_79B1;
        return (hash ^ (hash >> 15)) * 0x85EB_CA6B < uint.MaxValue / 16;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Check(string site) => Frame.Check(site);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void CheckDepth(string site)
    {
        var frame = Frame;
        frame.CheckDepth(site);
        if (Fuel < 0)
        {
            frame.Check(site);
        }
    }
}
