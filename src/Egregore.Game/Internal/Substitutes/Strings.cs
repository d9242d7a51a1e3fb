using System.Collections.Immutable;
using System.ComponentModel;

namespace Egregore.Internal.Substitutes;

/// <summary>Ordinal substitutes for methods that use the current culture; see <see cref="Numbers"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Strings
{
    public static int Compare(string? a, string? b) => Math.Sign(string.CompareOrdinal(a, b));

    public static int CompareTo(string a, string? b) => Compare(a, b);

    public static bool StartsWith(string text, string part) => text.StartsWith(part, StringComparison.Ordinal);

    public static bool EndsWith(string text, string part) => text.EndsWith(part, StringComparison.Ordinal);

    public static int IndexOf(string text, string part) => text.IndexOf(part, StringComparison.Ordinal);

    public static int IndexOf(string text, string part, int start) =>
        text.IndexOf(part, start, StringComparison.Ordinal);

    public static int LastIndexOf(string text, string part) => text.LastIndexOf(part, StringComparison.Ordinal);

    public static string ToLower(string text) => text.ToLowerInvariant();

    public static string ToUpper(string text) => text.ToUpperInvariant();

    public static IComparer<string> OrdinalComparer() => StringComparer.Ordinal;

    public static ImmutableSortedSet<string> OrdinalSet(ImmutableSortedSet<string> set) =>
        set.WithComparer(StringComparer.Ordinal);

    public static ImmutableSortedDictionary<string, T> OrdinalDictionary<T>(ImmutableSortedDictionary<string, T> map) =>
        map.WithComparers(StringComparer.Ordinal);
}
