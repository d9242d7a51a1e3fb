namespace Egregore.Polyfills;

/// <summary>Mono refuses the option <c>TrimEntries</c>.</summary>
[Substitutes(typeof(string))]
public static class Splitting
{
    private const StringSplitOptions TrimEntries = (StringSplitOptions)2;

    public static string[] Split(string text, char separator, StringSplitOptions options) =>
        Split(text, [separator], int.MaxValue, options);

    public static string[] Split(string text, char separator, int count, StringSplitOptions options) =>
        Split(text, [separator], count, options);

    public static string[] Split(string text, ReadOnlySpan<char> separators) => text.Split(separators.ToArray());

    public static string[] Split(string text, char[]? separators, StringSplitOptions options) =>
        Split(text, separators, int.MaxValue, options);

    public static string[] Split(string text, char[]? separators, int count, StringSplitOptions options) =>
        Split(text, count, options, (rest, most) => rest.Split(separators, most));

    public static string[] Split(string text, string? separator, StringSplitOptions options) =>
        Split(text, separator, int.MaxValue, options);

    public static string[] Split(string text, string? separator, int count, StringSplitOptions options) =>
        Split(text, count, options, (rest, most) => rest.Split(separator, most));

    public static string[] Split(string text, string[]? separators, StringSplitOptions options) =>
        Split(text, separators, int.MaxValue, options);

    public static string[] Split(string text, string[]? separators, int count, StringSplitOptions options) =>
        Split(text, count, options, (rest, most) => rest.Split(separators, most, StringSplitOptions.None));

    /// <param name="text">What to split.</param>
    /// <param name="count">The last entry has all that is left, without the empty entries at its start.</param>
    /// <param name="options">Say which entries count.</param>
    /// <param name="split">Splits a text into at most some entries, without options.</param>
    private static string[] Split(string text, int count, StringSplitOptions options, Func<string, int, string[]> split)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        if (count > text.Length + 1)
            return [.. split(text, count).Select(Trim).Where(Counts)];
        List<string> entries = [];
        for (var rest = text; rest is not null && entries.Count < count; )
        {
            var parts = split(rest, 2);
            var isLast = count == 1 || (entries.Count == count - 1 && Counts(Trim(parts[0])));
            var entry = Trim(isLast ? rest : parts[0]);
            if (Counts(entry))
                entries.Add(entry);
            rest = parts.Length > 1 && !isLast ? parts[1] : null;
        }

        return [.. entries];

        string Trim(string entry) => options.HasFlag(TrimEntries) ? entry.Trim() : entry;

        bool Counts(string entry) => entry.Length > 0 || !options.HasFlag(StringSplitOptions.RemoveEmptyEntries);
    }
}
