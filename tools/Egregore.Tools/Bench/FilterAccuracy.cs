using System.Text.Json;
using System.Text.RegularExpressions;
using Egregore.Language;

namespace Egregore.Tools.Bench;

/// <summary>The language filter against two lists of offensive words, and against a dictionary.</summary>
internal static partial class FilterAccuracy
{
    private const string Dictionary = "/usr/share/dict/american-english-large";

    public static IEnumerable<Measure> Run(BenchContext context)
    {
        var profane = SurelyProfane().Matches(Read("cuss/index.js")).Select(match => match.Groups[1].Value).ToArray();
        var joined = profane.Count(word => IsCaught(word) && IsCaught($"big{word}") && IsCaught($"{word}lord"));
        yield return Measure.Alone(
            "content.filter_caught",
            "of 1",
            joined / (double)profane.Length,
            $"of the {profane.Length} words that cuss rates as surely profane, both alone and joined to others; "
                + $"{profane.Count(IsCaught)} alone; the filter was built from this list"
        );

        var unseen = JsonSerializer.Deserialize<string[]>(Read("naughty-words/en.json"))!;
        yield return Measure.Alone(
            "content.filter_unseen",
            "of 1",
            unseen.Count(IsCaught) / (double)unseen.Length,
            $"of the {unseen.Length} English entries of naughty-words, which the filter was not built from"
        );

        if (!File.Exists(Dictionary))
        {
            yield return Measure.AreaMissing(
                "content.filter_wrong",
                "no word list; get it: apt-get install wamerican-large"
            );
            yield break;
        }

        var listed = profane.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var words = File.ReadLines(Dictionary).Where(word => !listed.Contains(word.Split('\'')[0])).ToArray();
        var falsePositives = words.Count(IsCaught);
        yield return Measure.Alone(
            "content.filter_wrong",
            "of 1",
            falsePositives / (double)words.Length,
            $"{falsePositives} of {words.Length} unlisted words in the dictionary that supplied the filter's allowlist"
        );

        string Read(string file) => File.ReadAllText(Path.Combine(context.PeersDirectory, "node_modules", file));
    }

    private static bool IsCaught(string text) => LanguageFilter.Default.Check(text) is not null;

    [GeneratedRegex(@"^  '?(.+?)'?: 2\b", RegexOptions.Multiline)]
    private static partial Regex SurelyProfane();
}
