using System.Globalization;

namespace Egregore.Polyfills;

/// <summary>
/// The categories and case mappings of the .NET that has made the export, from a resource that it adds.
/// </summary>
internal static class Unicode
{
    private static readonly (int[] Keys, int[] Values) Categories;
    private static readonly (int[] Keys, int[] Values) Upper;
    private static readonly (int[] Keys, int[] Values) Lower;

    static Unicode()
    {
        using var reader = new BinaryReader(typeof(Unicode).Assembly.GetManifestResourceStream("Unicode"));
        Categories = ReadTable(reader);
        Upper = ReadTable(reader);
        Lower = ReadTable(reader);
    }

    public static UnicodeCategory CategoryOf(int value)
    {
        var index = Array.BinarySearch(Categories.Keys, value);
        return (UnicodeCategory)Categories.Values[index >= 0 ? index : ~index - 1];
    }

    public static bool IsAmong(int value, UnicodeCategory first, UnicodeCategory last) =>
        CategoryOf(value) is var category && category >= first && category <= last;

    public static int ToUpper(int value) => Map(Upper, value);

    public static int ToLower(int value) => Map(Lower, value);

    /// <summary>Maps each character or pair of surrogates. The text keeps its length.</summary>
    public static string Map(ReadOnlySpan<char> text, Func<int, int> map)
    {
        var mapped = text.ToArray();
        for (var i = 0; i < text.Length; i++)
        {
            if (i + 1 < text.Length && char.IsSurrogatePair(text[i], text[i + 1]))
                char.ConvertFromUtf32(map(char.ConvertToUtf32(text[i], text[i + 1]))).CopyTo(0, mapped, i++, 2);
            else
                mapped[i] = (char)map(text[i]);
        }

        return new(mapped);
    }

    private static int Map((int[] Keys, int[] Values) table, int value) =>
        Array.BinarySearch(table.Keys, value) is >= 0 and var index ? table.Values[index] : value;

    private static (int[], int[]) ReadTable(BinaryReader reader)
    {
        var count = reader.ReadInt32();
        var (keys, values) = (new int[count], new int[count]);
        for (var i = 0; i < count; i++)
            (keys[i], values[i]) = (reader.ReadInt32(), reader.ReadInt32());
        return (keys, values);
    }
}

[Substitutes(typeof(char), typeof(CharUnicodeInfo))]
public static class Characters
{
    public static UnicodeCategory GetUnicodeCategory(char value) => Unicode.CategoryOf(value);

    public static bool IsUpper(char value) => Unicode.CategoryOf(value) == UnicodeCategory.UppercaseLetter;

    public static bool IsLower(char value) => Unicode.CategoryOf(value) == UnicodeCategory.LowercaseLetter;

    public static bool IsDigit(char value) => Unicode.CategoryOf(value) == UnicodeCategory.DecimalDigitNumber;

    public static bool IsLetter(char value) =>
        Unicode.IsAmong(value, UnicodeCategory.UppercaseLetter, UnicodeCategory.OtherLetter);

    public static bool IsLetterOrDigit(char value) => IsLetter(value) || IsDigit(value);

    public static bool IsNumber(char value) =>
        Unicode.IsAmong(value, UnicodeCategory.DecimalDigitNumber, UnicodeCategory.OtherNumber);

    public static bool IsPunctuation(char value) =>
        Unicode.IsAmong(value, UnicodeCategory.ConnectorPunctuation, UnicodeCategory.OtherPunctuation);

    public static bool IsSymbol(char value) =>
        Unicode.IsAmong(value, UnicodeCategory.MathSymbol, UnicodeCategory.OtherSymbol);

    public static char ToUpperInvariant(char value) => (char)Unicode.ToUpper(value);

    public static char ToLowerInvariant(char value) => (char)Unicode.ToLower(value);

    public static char ToUpper(char value, CultureInfo culture) =>
        culture is null ? throw new ArgumentNullException(nameof(culture)) : ToUpperInvariant(value);

    public static char ToLower(char value, CultureInfo culture) =>
        culture is null ? throw new ArgumentNullException(nameof(culture)) : ToLowerInvariant(value);
}
