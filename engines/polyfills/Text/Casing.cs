using System.Globalization;

namespace Egregore.Polyfills;

/// <summary>Changes and ignores case by .NET's tables. Without cultures, every comparison there is ordinal.</summary>
[Substitutes(typeof(string), typeof(StringComparer), typeof(MemoryExtensions))]
public static class Casing
{
    private const StringComparison Ordinal = StringComparison.Ordinal;

    private static readonly IgnoringComparer Ignoring = new();

    public static string ToUpperInvariant(string text) => Unicode.Map(text, Unicode.ToUpper);

    public static string ToLowerInvariant(string text) => Unicode.Map(text, Unicode.ToLower);

    public static string ToUpper(string text, CultureInfo? culture) => ToUpperInvariant(text);

    public static string ToLower(string text, CultureInfo? culture) => ToLowerInvariant(text);

    public static StringComparer get_OrdinalIgnoreCase() => Ignoring;

    public static bool Equals(string? a, string? b, StringComparison how) => Fold(a, how) == Fold(b, how);

    public static int Compare(string? a, string? b, StringComparison how) =>
        string.CompareOrdinal(Fold(a, how), Fold(b, how));

    public static bool StartsWith(string text, string part, StringComparison how) =>
        Fold(text, how)!.StartsWith(Fold(part, how), Ordinal);

    public static bool EndsWith(string text, string part, StringComparison how) =>
        Fold(text, how)!.EndsWith(Fold(part, how), Ordinal);

    public static bool Contains(string text, string part, StringComparison how) => IndexOf(text, part, how) >= 0;

    public static bool Contains(string text, char part, StringComparison how) => IndexOf(text, part, how) >= 0;

    public static int IndexOf(string text, char part, StringComparison how) =>
        IsIgnoring(how) ? IndexOf(text, part.ToString(), how) : text.IndexOf(part);

    public static int IndexOf(string text, string part, StringComparison how) => IndexOf(text, part, 0, how);

    public static int IndexOf(string text, string part, int start, StringComparison how) =>
        Fold(text, how)!.IndexOf(Fold(part, how), start, Ordinal);

    public static int LastIndexOf(string text, string part, StringComparison how) =>
        part is "" ? text.Length : Fold(text, how)!.LastIndexOf(Fold(part, how), Ordinal);

    public static string Replace(string text, string part, string? other, StringComparison how)
    {
        ArgumentException.ThrowIfNullOrEmpty(part);
        var (kept, start) = (new List<string>(), 0);
        foreach (var folded in Fold(text, how)!.Split(Fold(part, how)))
        {
            kept.Add(text.Substring(start, folded.Length));
            start += folded.Length + part.Length;
        }

        return string.Join(other, kept);
    }

    public static bool Equals(ReadOnlySpan<char> a, ReadOnlySpan<char> b, StringComparison how) =>
        Fold(a, how).SequenceEqual(Fold(b, how));

    public static bool StartsWith(ReadOnlySpan<char> text, ReadOnlySpan<char> part, StringComparison how) =>
        Fold(text, how).StartsWith(Fold(part, how));

    public static bool EndsWith(ReadOnlySpan<char> text, ReadOnlySpan<char> part, StringComparison how) =>
        Fold(text, how).EndsWith(Fold(part, how));

    public static bool Contains(ReadOnlySpan<char> text, ReadOnlySpan<char> part, StringComparison how) =>
        IndexOf(text, part, how) >= 0;

    public static int IndexOf(ReadOnlySpan<char> text, ReadOnlySpan<char> part, StringComparison how) =>
        Fold(text, how).IndexOf(Fold(part, how));

    private static bool IsIgnoring(StringComparison how) =>
        how
            is StringComparison.OrdinalIgnoreCase
                or StringComparison.InvariantCultureIgnoreCase
                or StringComparison.CurrentCultureIgnoreCase;

    private static string? Fold(string? text, StringComparison how) =>
        text is not null && IsIgnoring(how) ? ToUpperInvariant(text) : text;

    private static ReadOnlySpan<char> Fold(ReadOnlySpan<char> text, StringComparison how) =>
        IsIgnoring(how) ? Unicode.Map(text, Unicode.ToUpper) : text;

    private sealed class IgnoringComparer : StringComparer
    {
        public override int Compare(string? a, string? b) => Casing.Compare(a, b, StringComparison.OrdinalIgnoreCase);

        public override bool Equals(string? a, string? b) => Compare(a, b) == 0;

        public override int GetHashCode(string text) => ToUpperInvariant(text).GetHashCode();
    }
}
