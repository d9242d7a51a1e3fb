using System.Collections;
using System.Globalization;

namespace Egregore.Polyfills;

[Replaces("System.Text.Rune")]
public readonly record struct Rune
{
    public Rune(int value) => Value = IsValid(value) ? value : throw new ArgumentOutOfRangeException(nameof(value));

    public Rune(char value)
        : this((int)value) { }

    public int Value { get; }

    public int Utf16SequenceLength => Value > char.MaxValue ? 2 : 1;

    public static bool IsValid(int value) => value is (>= 0 and < 0xD800) or (>= 0xE000 and <= 0x10FFFF);

    public static UnicodeCategory GetUnicodeCategory(Rune rune) => Unicode.CategoryOf(rune.Value);

    public static bool IsLetter(Rune rune) =>
        Unicode.IsAmong(rune.Value, UnicodeCategory.UppercaseLetter, UnicodeCategory.OtherLetter);

    public static bool IsDigit(Rune rune) => GetUnicodeCategory(rune) == UnicodeCategory.DecimalDigitNumber;

    public static bool IsLetterOrDigit(Rune rune) => IsLetter(rune) || IsDigit(rune);

    public static Rune ToUpperInvariant(Rune rune) => new(Unicode.ToUpper(rune.Value));

    public static Rune ToLowerInvariant(Rune rune) => new(Unicode.ToLower(rune.Value));

    public override string ToString() => char.ConvertFromUtf32(Value);
}

/// <summary>A lone surrogate counts as the replacement character.</summary>
[Replaces("System.Text.StringRuneEnumerator")]
public struct StringRuneEnumerator(string text) : IEnumerable<Rune>, IEnumerator<Rune>
{
    private const char Replacement = '\uFFFD';

    private int _next;

    public Rune Current { get; private set; }

    readonly object IEnumerator.Current => Current;

    public bool MoveNext()
    {
        if (_next >= text.Length)
            return false;
        Current =
            char.IsSurrogatePair(text, _next) ? new(char.ConvertToUtf32(text, _next))
            : char.IsSurrogate(text[_next]) ? new(Replacement)
            : new(text[_next]);
        _next += Current.Utf16SequenceLength;
        return true;
    }

    public readonly StringRuneEnumerator GetEnumerator() => this;

    readonly IEnumerator<Rune> IEnumerable<Rune>.GetEnumerator() => this;

    readonly IEnumerator IEnumerable.GetEnumerator() => this;

    void IEnumerator.Reset() => _next = 0;

    readonly void IDisposable.Dispose() { }
}

[Substitutes(typeof(string), "System.Text.Unicode.Utf8")]
public static class Runes
{
    public static StringRuneEnumerator EnumerateRunes(string text) => new(text);

    /// <summary>Table 3-7 of the Unicode Standard.</summary>
    public static bool IsValid(ReadOnlySpan<byte> utf8)
    {
        for (var i = 0; i < utf8.Length; )
        {
            var (following, low, high) = utf8[i++] switch
            {
                < 0x80 => (0, 0, 0),
                < 0xC2 or > 0xF4 => (utf8.Length, 0, 0),
                < 0xE0 => (1, 0x80, 0xBF),
                0xE0 => (2, 0xA0, 0xBF),
                0xED => (2, 0x80, 0x9F),
                < 0xF0 => (2, 0x80, 0xBF),
                0xF0 => (3, 0x90, 0xBF),
                0xF4 => (3, 0x80, 0x8F),
                _ => (3, 0x80, 0xBF),
            };
            for (; following > 0; following--, i++, (low, high) = (0x80, 0xBF))
            {
                if (i == utf8.Length || utf8[i] < low || utf8[i] > high)
                    return false;
            }
        }

        return true;
    }
}
