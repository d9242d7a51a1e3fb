using System.Collections;
using System.Diagnostics;

namespace Egregore.World;

/// <summary>
/// A sorted query that cannot overflow the stack. The library recurses once for each <c>OrderBy</c> over another, and
/// once for each <c>ThenBy</c>. <paramref name="keys"/> counts the latter.
/// </summary>
[StackTraceHidden]
internal sealed class CheckedOrder<T>(IOrderedEnumerable<T> source, string site, int keys = 1) : IOrderedEnumerable<T>
{
    private const int KeysMax = 100;

    public IOrderedEnumerable<T> CreateOrderedEnumerable<TKey>(
        Func<T, TKey> keySelector,
        IComparer<TKey>? comparer,
        bool descending
    )
    {
        if (keys >= KeysMax)
        {
            StepCounter.Frame.Fail(site, "sorts by more than 100 keys. Use one comparer instead of a loop of ThenBy");
        }
        return new CheckedOrder<T>(source.CreateOrderedEnumerable(keySelector, comparer, descending), site, keys + 1);
    }

    public IEnumerator<T> GetEnumerator()
    {
        StepCounter.Frame.CheckStack(site, StepCounter.ChainAdvice);
        return source.GetEnumerator();
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
