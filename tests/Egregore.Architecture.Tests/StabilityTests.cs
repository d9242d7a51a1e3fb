using System.Text.RegularExpressions;

namespace Egregore.Architecture.Tests;

/// <summary>What docs/reference/stability.md promises.</summary>
public sealed partial class StabilityTests
{
    /// <summary>
    /// The tour's host is not a sample to copy: it plays cheaters, which need the insides of a client.
    /// </summary>
    [Fact]
    public void Samples_import_no_plumbing() =>
        Assert.Empty(
            from path in Directory.EnumerateFiles(
                Path.Combine(Repository.Root, "samples"),
                "*.cs",
                SearchOption.AllDirectories
            )
            where !Generated().IsMatch(path) && !path.Contains("/Tour/host/", StringComparison.Ordinal)
            from import in Import().Matches(File.ReadAllText(path))
            where IsPlumbing(import.Groups[1].Value)
            select $"{path}: {import.Value}"
        );

    [Fact]
    public void The_page_lists_each_preview_of_the_api()
    {
        var pins = Directory.GetFiles(Path.Combine(Repository.Snapshots, "stable")).Select(File.ReadAllText);
        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "reference", "stability.md"));

        Assert.Equal(PreviewsIn(string.Concat(pins)), PreviewsIn(page));

        static string[] PreviewsIn(string text) =>
            [.. PreviewId().Matches(text).Select(id => id.Value).Distinct().Order(StringComparer.Ordinal)];
    }

    internal static bool IsPlumbing(string @namespace) => PlumbingNamespace().IsMatch(@namespace);

    [GeneratedRegex(@"\.Internal\b|^Egregore\.(Protocol|World|Effects|Modules|Client\.Core|Server\.(?!Access$))")]
    private static partial Regex PlumbingNamespace();

    [GeneratedRegex(@"^using (Egregore[\w.]*);", RegexOptions.Multiline)]
    private static partial Regex Import();

    [GeneratedRegex("/(obj|bin|node_modules)/")]
    private static partial Regex Generated();

    [GeneratedRegex(@"EGPREVIEW\d+")]
    private static partial Regex PreviewId();
}
