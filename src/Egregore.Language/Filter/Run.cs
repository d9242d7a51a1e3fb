namespace Egregore.Language;

/// <summary>A letter and its repetitions.</summary>
/// <param name="Letter">The letter, as folded by <see cref="Letters"/>.</param>
/// <param name="Count">The length of the run.</param>
/// <param name="IsSign">Whether the run has only digits or symbols, so that a word may begin or end next to it.</param>
internal readonly record struct Run(char Letter, int Count, bool IsSign)
{
    /// <summary>Whether the run separates words.</summary>
    public bool IsSpace => Letter == Letters.Space;

    /// <summary>Folds a text.</summary>
    public static List<Run> Of(ReadOnlySpan<char> text)
    {
        var runs = new List<Run>(text.Length);
        for (var at = 0; at < text.Length; )
        {
            var letter = Letters.Fold(text, ref at, out var isSign);
            if (letter != Letters.Invisible)
                Add(runs, new(letter, 1, isSign));
        }
        return runs;
    }

    /// <summary>Adds a run, or extends the last one.</summary>
    public static void Add(List<Run> runs, Run next)
    {
        if (runs.Count > 0 && runs[^1] is var last && last.Letter == next.Letter)
            runs[^1] = new(last.Letter, last.Count + next.Count, last.IsSign && next.IsSign);
        else
            runs.Add(next);
    }
}
