using System.Text.RegularExpressions;

namespace Egregore.Released;

/// <summary>
/// The edits that the changelog asks of a program that was written for a release: the <c>diff</c> blocks in the
/// sections above that release's. Each replaces its <c>-</c> lines with its <c>+</c> lines, at any indentation.
/// </summary>
internal sealed class ChangelogEdits(string changelog, string release)
{
    private readonly (Regex Old, string New)[] _edits =
    [
        .. Regex
            .Matches(
                changelog[..changelog.IndexOf($"\n## {release}\n", StringComparison.Ordinal)],
                "(?s)```diff\n(.*?)```"
            )
            .Select(block => block.Groups[1].Value.Split('\n', StringSplitOptions.TrimEntries))
            .Select(lines =>
                (
                    new Regex(string.Join(@"\s+", Marked(lines, '-').Select(Regex.Escape))),
                    string.Join('\n', Marked(lines, '+'))
                )
            ),
    ];

    public static ChangelogEdits Since(string release, string root) =>
        new(File.ReadAllText(Path.Combine(root, "CHANGELOG.md")), release);

    /// <summary>Makes the edits in a text, oldest first.</summary>
    public string Apply(string text) =>
        _edits.Reverse().Aggregate(text, (edited, edit) => edit.Old.Replace(edited, _ => edit.New));

    private static IEnumerable<string> Marked(string[] lines, char mark) =>
        lines.Where(line => line.StartsWith(mark)).Select(line => line[1..].Trim());
}
