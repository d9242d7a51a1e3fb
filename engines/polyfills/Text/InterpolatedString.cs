using System.Text;

namespace Egregore.Polyfills;

/// <summary>What the compiler builds an interpolated string with, also one that is appended to a builder.</summary>
[Replaces("System.Runtime.CompilerServices.DefaultInterpolatedStringHandler")]
[Replaces("System.Text.StringBuilder/AppendInterpolatedStringHandler")]
public readonly struct InterpolatedString(int literalLength, int formattedCount, StringBuilder text)
{
    public InterpolatedString(int literalLength, int formattedCount)
        : this(literalLength, formattedCount, new StringBuilder()) { }

    public InterpolatedString(int literalLength, int formattedCount, IFormatProvider? culture)
        : this(literalLength, formattedCount) { }

    public InterpolatedString(int literalLength, int formattedCount, StringBuilder text, IFormatProvider? culture)
        : this(literalLength, formattedCount, text) { }

    public void AppendLiteral(string value) => text.Append(value);

    public void AppendFormatted(string? value) => text.Append(value);

    public void AppendFormatted(ReadOnlySpan<char> value) => text.Append(value);

    public void AppendFormatted<T>(T value) => text.Append(Formatting.Of(value));

    public void AppendFormatted<T>(T value, string? format) => text.Append(Formatting.Of(value, format));

    public void AppendFormatted<T>(T value, int width) => AppendFormatted((object?)value, width, null);

    public void AppendFormatted<T>(T value, int width, string? format) =>
        AppendFormatted((object?)value, width, format);

    public void AppendFormatted(string? value, int width, string? format) =>
        AppendFormatted((object?)value, width, format);

    public void AppendFormatted(ReadOnlySpan<char> value, int width, string? format) =>
        AppendFormatted(value.ToString(), width, format);

    public void AppendFormatted(object? value, int width, string? format)
    {
        var part = Formatting.Of(value, format);
        text.Append(width < 0 ? part.PadRight(-width) : part.PadLeft(width));
    }

    public string ToStringAndClear() => text.ToString();

    public override string ToString() => text.ToString();
}
