using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Egregore.World;

/// <summary>For lists that are refilled many times in each tick.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ShortLists
{
    private const int RemovedMax = 6;

    /// <summary>Like <c>Clear</c>, which takes a browser a microsecond for even one reference.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Reset<T>(this List<T> list)
    {
        if (!OperatingSystem.IsBrowser() || list.Count > RemovedMax)
            list.Clear();
        while (list.Count > 0)
            list.RemoveAt(list.Count - 1);
    }
}
