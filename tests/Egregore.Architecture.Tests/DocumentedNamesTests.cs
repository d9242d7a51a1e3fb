using System.Text.RegularExpressions;

namespace Egregore.Architecture.Tests;

/// <summary>Checks that every type, member, option and file that the documentation names exists.</summary>
public sealed partial class DocumentedNamesTests
{
    private static readonly string[] Folders =
    [
        "build",
        "deploy",
        "engines",
        "modules",
        "packages",
        "samples",
        "src",
        "tests",
        "tools",
        "web",
    ];

    private static readonly string[] Extensions =
    [
        ".cs",
        ".razor",
        ".ts",
        ".js",
        ".mjs",
        ".fbs",
        ".gd",
        ".h",
        ".csproj",
        ".props",
        ".targets",
        ".proj",
        ".txt",
        ".yaml",
    ];

    /// <summary>Names from other software, and names that a page makes up as examples.</summary>
    private static readonly string[] Foreign =
    [
        "ArraySegment",
        "AwAAAA",
        "Blurred",
        "ContainerRegistry",
        "Creep",
        "Esc",
        "HasX",
        "MyShooter",
        "NonBacktracking",
        "NSLocalNetworkUsageDescription",
        "PascalCase",
        "PrivateNetwork",
        "RestrictNamespaces",
        "RunAOTCompilation",
        "SpawnedAt",
        "Theft",
        "UnsafePreferInlineScheduling",
        "UType",
        "WasmEnableSIMD",
        "IHttpClientFactory",
    ];

    [Fact]
    public void Names_and_paths_in_backticks_exist()
    {
        var names = Folders
            .SelectMany(folder => Sources(Path.Combine(Repository.Root, folder)))
            .Append(Path.Combine(Repository.Root, "Directory.Build.props"))
            .SelectMany(path =>
                Name()
                    .Matches(Path.GetRelativePath(Repository.Root, path) + " " + File.ReadAllText(path))
                    .Select(name => name.Value)
            )
            .Concat(Foreign)
            .ToHashSet();
        var missing = Directory
            .EnumerateFiles(Path.Combine(Repository.Root, "docs"), "*.md", SearchOption.AllDirectories)
            .Concat([Path.Combine(Repository.Root, "README.md"), Path.Combine(Repository.Root, "CONTRIBUTING.md")])
            .SelectMany(page =>
                Missing(File.ReadAllText(page), names).Select(name => $"{Path.GetFileName(page)}: {name}")
            )
            .ToArray();
        Assert.True(missing.Length == 0, string.Join('\n', missing));
    }

    [Fact]
    public void A_name_must_be_in_the_sources_or_in_the_code_of_its_page() =>
        Assert.Equal(
            ["Gone", "src/Gone.cs"],
            Missing("`Game.Gone`, `src/Gone.cs`, `web/src/wire`, `Own`\n```\nclass Own;\n```", ["Game"]).Distinct()
        );

    private static IEnumerable<string> Missing(string page, HashSet<string> names)
    {
        var own = Block()
            .Matches(page)
            .SelectMany(block => Name().Matches(block.Value))
            .Select(name => name.Value)
            .ToHashSet();
        foreach (var span in Span().Matches(Block().Replace(page, "")).Select(span => span.Groups[1].Value))
        {
            foreach (var name in Name().Matches(span).Select(name => name.Value))
            {
                if (!names.Contains(name) && !own.Contains(name))
                    yield return name;
            }
            if (SourcePath().IsMatch(span) && !Path.Exists(Path.Combine(Repository.Root, span)))
                yield return span;
        }
    }

    private static IEnumerable<string> Sources(string folder) =>
        Directory
            .EnumerateDirectories(folder)
            .Where(path => Path.GetFileName(path) is not ("bin" or "obj" or "node_modules" or ['d', 'i', 's', 't', ..]))
            .SelectMany(Sources)
            .Concat(Directory.EnumerateFiles(folder).Where(path => Extensions.Contains(Path.GetExtension(path))));

    /// <summary>A name in Pascal case.</summary>
    [GeneratedRegex(@"\b[A-Z]+[a-z][A-Za-z0-9]*\b")]
    private static partial Regex Name();

    [GeneratedRegex("```.*?```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Span();

    [GeneratedRegex(@"^(?:build|deploy|docs|modules|packages|samples|src|tests|tools|web/src)/[\w./-]+$")]
    private static partial Regex SourcePath();
}
