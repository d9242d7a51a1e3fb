using System.Text.RegularExpressions;
using Egregore.Content;
using Egregore.Language;

namespace Egregore.Tools.Bench;

/// <summary>How soon the standard generators repeat themselves.</summary>
internal static partial class ContentVariety
{
    public static IEnumerable<Measure> Run()
    {
        var dialogs = Thousand<Dialog>(AssetDataType.Dialog).Select(Parse).ToArray();
        var sentences = dialogs
            .Take(100)
            .SelectMany(file => file.Nodes)
            .SelectMany(Statements)
            .SelectMany(Texts)
            .SelectMany(text => SentenceEnd().Split(text))
            .ToArray();
        yield return Measure.Alone(
            "content.repeats",
            "of 1",
            1 - (sentences.Distinct().Count() / (double)sentences.Length),
            $"of {sentences.Length} sentences in 100 dialogs, without speakers, that occurred before word for word"
        );
        yield return Measure.Alone(
            "content.shapes",
            "graphs",
            dialogs.Select(Shape).Distinct().Count(),
            "in 1,000 dialogs, ignoring titles and the order of options"
        );
        yield return Measure.Alone(
            "content.names",
            "names",
            Thousand<Character>(AssetDataType.Character).DistinctBy(one => one.Name.Split(' ')[0]).Count(),
            "different first names of 1,000 characters"
        );
    }

    private static IEnumerable<T> Thousand<T>(AssetDataType kind) =>
        Enumerable.Range(0, 1_000).Select(i => (T)ContentGenerator.Make(ContentArea.RecipeOf(kind, i)).Data.Value);

    private static YarnFile Parse(Dialog dialog) =>
        YarnFile.Parse(dialog.Yarn, out var file) is { } error ? throw new BenchException(error) : file;

    private static IEnumerable<YarnStatement> Statements(YarnNode node) => node.Bodies().SelectMany(body => body);

    private static IEnumerable<string> Texts(YarnStatement statement) =>
        statement switch
        {
            YarnLine line => [SharedYarn.TextOf(line.Text)],
            YarnOptions options => options.Branches.Select(option => SharedYarn.TextOf(option.Text)),
            _ => [],
        };

    /// <summary>A Weisfeiler-Leman hash: isomorphic graphs have the same one.</summary>
    private static int Shape(YarnFile file)
    {
        var colours = file.Nodes.ToDictionary(node => node.Title, _ => 0);
        for (var round = 0; round < file.Nodes.Length; round++)
        {
            colours = file.Nodes.ToDictionary(
                node => node.Title,
                node => Mix(Statements(node).OfType<YarnJump>().Select(jump => colours[SharedYarn.TextOf(jump.Title)]))
            );
        }
        return Mix(colours.Values);

        static int Mix(IEnumerable<int> all) => all.Order().Aggregate(1, HashCode.Combine);
    }

    [GeneratedRegex("(?<=[.!?]) ")]
    private static partial Regex SentenceEnd();
}
