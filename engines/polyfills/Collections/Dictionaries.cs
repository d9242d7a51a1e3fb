using System.Reflection;
using System.Runtime.CompilerServices;

namespace Egregore.Polyfills;

/// <summary>
/// .NET lets a loop over a dictionary remove keys and overwrite values. Mono counts those as a new version, at which
/// its enumerators throw, so these put the old version back.
/// </summary>
[Substitutes(typeof(Dictionary<,>), typeof(IDictionary<,>))]
public static class Dictionaries
{
    /// <summary>Where the version is among a dictionary's fields, counted in integers.</summary>
    private static readonly int VersionIndex = FindVersion();

    public static bool Remove<TKey, TValue>(Dictionary<TKey, TValue> map, TKey key) => Remove(map, key, out _);

    public static bool Remove<TKey, TValue>(Dictionary<TKey, TValue> map, TKey key, out TValue value)
    {
        var version = VersionOf(map);
        var wasThere = map.Remove(key, out value);
        VersionOf(map) = version;
        return wasThere;
    }

    public static void Clear<TKey, TValue>(Dictionary<TKey, TValue> map)
    {
        var version = VersionOf(map);
        map.Clear();
        VersionOf(map) = version;
    }

    public static void set_Item<TKey, TValue>(Dictionary<TKey, TValue> map, TKey key, TValue value)
    {
        var (version, count) = (VersionOf(map), map.Count);
        map[key] = value;
        if (map.Count == count)
            VersionOf(map) = version;
    }

    public static bool Remove<TKey, TValue>(IDictionary<TKey, TValue> map, TKey key) =>
        map is Dictionary<TKey, TValue> plain ? Remove(plain, key) : map.Remove(key);

    public static void set_Item<TKey, TValue>(IDictionary<TKey, TValue> map, TKey key, TValue value)
    {
        if (map is Dictionary<TKey, TValue> plain)
            set_Item(plain, key, value);
        else
            map[key] = value;
    }

    private static ref int VersionOf(object map) => ref Unsafe.Add(ref Unsafe.As<Fields>(map).First, VersionIndex);

    /// <summary>Reflection would box the version in each call. All dictionaries have the same layout.</summary>
    private static int FindVersion()
    {
        const int Mark = 0x7A5B_3C1D;
        var map = new Dictionary<int, int>();
        var fields = map.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic);
        fields.Single(field => field.Name is "_version" or "version").SetValue(map, Mark);
        var index = 0;
        while (Unsafe.Add(ref Unsafe.As<Fields>(map).First, index) != Mark)
            index++;
        return index;
    }

    private sealed class Fields
    {
        public int First = 0;
    }
}
