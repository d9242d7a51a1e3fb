using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Egregore.Architecture.Tests;

/// <summary>
/// The map of docs/architecture.md as a table: what each project may reference. Arrows point down only.
/// </summary>
public sealed class ReferenceTests
{
    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["Egregore.Generator"] = [],
        ["Egregore.Weaver"] = [],
        ["Egregore.Wire"] = ["Egregore.Generator"],
        ["Egregore.Language"] = [],
        ["Egregore.WebRtc"] = [],
        ["Egregore.World"] = ["Egregore.Wire", "Egregore.Generator"],
        ["Egregore.Mesh"] = ["Egregore.Wire", "Egregore.World"],
        ["Egregore.Immunity"] = ["Egregore.Wire", "Egregore.World"],
        ["Egregore.Judges"] = ["Egregore.Wire", "Egregore.World", "Egregore", "Egregore.Immunity"],
        ["Egregore.Content"] =
        [
            "Egregore.Generator",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore",
            "Egregore.Language",
        ],
        ["Egregore.Voxels"] = ["Egregore.Wire", "Egregore.World", "Egregore"],
        ["Egregore.Sandbox"] = ["Egregore.Wire", "Egregore.Kernels", "Egregore.Wasm"],
        ["Egregore.Helpers.Worker"] = ["Egregore.Wire", "Egregore.Kernels", "Egregore.Sandbox"],
        ["Egregore.Kernels"] = ["Egregore.Wire"],
        ["Egregore.Tasks"] =
        [
            "Egregore",
            "Egregore.Effects",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Kernels",
            "Egregore.Sandbox",
        ],
        ["Egregore.Physics"] = ["Egregore", "Egregore.Generator", "Egregore.Wire", "Egregore.World"],
        ["Egregore.Peer"] = ["Egregore", "Egregore.Wire", "Egregore.World", "Egregore.Mesh", "Egregore.Immunity"],
        ["Egregore.Client"] =
        [
            "Egregore",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Mesh",
            "Egregore.Peer",
            "Egregore.WebRtc",
        ],
        ["Egregore.Storage.Sqlite"] = ["Egregore.Wire", "Egregore.World"],
        ["Egregore.Authority"] =
        [
            "Egregore.Language",
            "Egregore",
            "Egregore.Effects",
            "Egregore.Generator",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Immunity",
        ],
        ["Egregore.Testing"] =
        [
            "Egregore",
            "Egregore.Effects",
            "Egregore.Authority",
            "Egregore.Mesh",
            "Egregore.Peer",
            "Egregore.Wire",
            "Egregore.World",
        ],
        ["Egregore.Server"] =
        [
            "Egregore",
            "Egregore.Effects",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Authority",
            "Egregore.Storage.Sqlite",
            "Egregore.WebRtc",
        ],
        ["Egregore.Cluster"] = ["Egregore", "Egregore.Wire", "Egregore.World", "Egregore.Authority", "Egregore.Server"],
        ["Egregore.Helpers"] =
        [
            "Egregore.Client",
            "Egregore.Helpers.Worker",
            "Egregore",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Authority",
            "Egregore.Server",
            "Egregore.Sandbox",
            "Egregore.Tasks",
            "Egregore.Kernels",
        ],
        ["Egregore.Accounts"] = ["Egregore", "Egregore.Wire", "Egregore.World"],
        ["Egregore.Accounts.Server"] =
        [
            "Egregore",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Authority",
            "Egregore.Server",
            "Egregore.Storage.Sqlite",
        ],
        ["Egregore.Payments"] =
        [
            "Egregore",
            "Egregore.Generator",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Accounts",
        ],
        ["Egregore.Payments.Server"] =
        [
            "Egregore",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Authority",
            "Egregore.Server",
            "Egregore.Storage.Sqlite",
            "Egregore.Accounts.Server",
            "Egregore.Payments",
        ],
        ["Egregore.Npcs"] =
        [
            "Egregore",
            "Egregore.Effects",
            "Egregore.Language",
            "Egregore.Generator",
            "Egregore.Wire",
            "Egregore.World",
        ],
        ["Egregore.Npcs.Server"] =
        [
            "Egregore",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Server",
            "Egregore.Npcs",
            "Egregore.Tasks",
        ],
        ["Egregore.Photos"] = ["Egregore", "Egregore.Wire", "Egregore.World"],
        ["Egregore.Photos.Server"] =
        [
            "Egregore",
            "Egregore.Generator",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Authority",
            "Egregore.Server",
            "Egregore.Tasks",
            "Egregore.Kernels",
            "Egregore.Helpers",
            "Egregore.Photos",
            "Egregore.Voxels",
        ],
        ["Egregore.Physics.Server"] =
        [
            "Egregore",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Server",
            "Egregore.Tasks",
            "Egregore.Kernels",
            "Egregore.Helpers",
            "Egregore.Physics",
        ],
        ["Egregore"] = ["Egregore.Generator", "Egregore.Wire", "Egregore.World"],
        ["Egregore.Effects"] = ["Egregore", "Egregore.Generator", "Egregore.Wire", "Egregore.World"],
        // The samples reference packages instead.
        ["CoinRush"] = [],
        ["CoinRush.Desktop"] = ["CoinRush"],
        ["Eights"] = [],
        ["Football"] = [],
        ["Labyrinth"] = [],
        ["Orchard"] = [],
        ["Skirmish"] = [],
        ["VoxelArena"] = [],
        ["Egregore.Tab"] = ["Egregore", "Egregore.Wire", "Egregore.World", "Egregore.Mesh", "Egregore.Peer"],
        ["Egregore.Scenarios"] =
        [
            "CoinRush",
            "Football",
            "Skirmish",
            "VoxelArena",
            "Egregore",
            "Egregore.Npcs",
            "Egregore.Generator",
            "Egregore.Authority",
            "Egregore.Testing",
            "Egregore.Server",
            "Egregore.Storage.Sqlite",
            "Egregore.Payments",
            "Egregore.Payments.Server",
            "Egregore.Wire",
            "Egregore.Content",
            "Egregore.World",
            "Egregore.Immunity",
            "Egregore.Judges",
            "Egregore.Mesh",
            "Egregore.Peer",
            "Egregore.Tasks",
            "Egregore.Kernels",
            "Egregore.Physics.Server",
            "Egregore.Voxels",
        ],
        ["Egregore.Bench.Budget"] = ["Egregore.Generator", "Egregore.Wire", "Egregore.World", "Egregore"],
        ["Egregore.Bench.Kick"] = ["Egregore.Generator", "Egregore.Wire", "Egregore.World", "Egregore"],
        ["Egregore.Bench.Kick.Central"] = ["Egregore.Generator", "Egregore.Wire", "Egregore.World", "Egregore"],
        ["Egregore.Bench.Rts"] = ["Egregore.Generator", "Egregore.Wire", "Egregore.World", "Egregore"],
        ["Egregore.Bench.Tab"] = ["Egregore.Generator", "Egregore.Wire", "Egregore.World", "Egregore"],
        ["Egregore.Bench"] =
        [
            "Egregore.Language",
            "CoinRush",
            "VoxelArena",
            "Egregore.Bench.Budget",
            "Egregore.Bench.Kick",
            "Egregore.Bench.Kick.Central",
            "Egregore.Bench.Rts",
            "Football",
            "Skirmish",
            "Egregore.Bench.Tab",
            "Egregore",
            "Egregore.Client",
            "Egregore.Generator",
            "Egregore.Wire",
            "Egregore.Content",
            "Egregore.Immunity",
            "Egregore.World",
            "Egregore.Mesh",
            "Egregore.Peer",
            "Egregore.Storage.Sqlite",
            "Egregore.Server",
            "Egregore.Authority",
            "Egregore.Helpers",
            "Egregore.Photos",
            "Egregore.Photos.Server",
            "Egregore.Physics.Server",
            "Egregore.Cluster",
            "Egregore.Scenarios",
            "Egregore.Payments.Server",
            "Egregore.WebRtc",
            "Egregore.Tasks",
            "Egregore.Kernels",
            "Egregore.Sandbox",
            "Egregore.Physics",
            "Egregore.Voxels",
        ],
        ["Egregore.Content.Server"] =
        [
            "Egregore.World",
            "Egregore",
            "Egregore.Wire",
            "Egregore.Server",
            "Egregore.Content",
            "Egregore.Sandbox",
            "Egregore.Wasm",
            "Egregore.Kernels",
        ],
        ["Egregore.Tool"] =
        [
            "Egregore",
            "Egregore.Cli",
            "Egregore.Helpers",
            "Egregore.Cluster",
            "Egregore.Content.Server",
        ],
        ["Egregore.Cli"] =
        [
            "Egregore",
            "Egregore.Client",
            "Egregore.Wire",
            "Egregore.World",
            "Egregore.Immunity",
            "Egregore.Mesh",
            "Egregore.Peer",
            "Egregore.Storage.Sqlite",
            "Egregore.Server",
            "Egregore.Authority",
            "Egregore.WebRtc",
        ],
    };

    private static readonly string[] Cores =
    [
        "Egregore.Wire",
        "Egregore.Language",
        "Egregore.World",
        "Egregore.Mesh",
        "Egregore.Immunity",
        "Egregore.Judges",
        "Egregore.Content",
        "Egregore.Peer",
        "Egregore.Tasks",
        "Egregore.Kernels",
        "Egregore.Physics",
        "Egregore.Photos",
        "Egregore.Accounts",
        "Egregore.Payments",
        "Egregore.Npcs",
        "Egregore.Authority",
        "Egregore.Testing",
        "Egregore",
        "Egregore.Voxels",
    ];

    [Fact]
    public void Every_project_references_only_what_the_map_allows()
    {
        var wrong = new List<string>();
        foreach (var path in Repository.Projects().Where(path => !path.Contains("/tests/", StringComparison.Ordinal)))
        {
            var name = Path.GetFileNameWithoutExtension(path);
            // The tools may use everything, and nothing but the tests uses them.
            if (name == "Egregore.Tools")
                continue;
            if (!Allowed.TryGetValue(name, out var allowed))
                wrong.Add($"{name} is not on the map");
            else
                wrong.AddRange(References(path).Except(allowed).Select(reference => $"{name} references {reference}"));
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    /// <summary>
    /// Games use the engine, never the other way round. Documentation may take one as its example, and the template is
    /// made of one.
    /// </summary>
    [Fact]
    public void No_engine_project_names_a_game_or_what_is_in_it()
    {
        var games = Repository.Projects().Where(path => path.Contains("/games/", StringComparison.Ordinal));
        string[] words = [.. games.Select(path => Path.GetFileNameWithoutExtension(path)!), "[Cc]rates?", "[Rr]ubble"];
        var names = new Regex($@"\b({string.Join('|', words)})\b");
        var wrong = new List<string>();
        foreach (var path in Repository.Projects().Where(path => path.Contains("/src/", StringComparison.Ordinal)))
        {
            wrong.AddRange(
                References(path).Where(name => names.IsMatch(name)).Select(game => $"{path} references {game}")
            );
            foreach (
                var file in Directory.EnumerateFiles(Path.GetDirectoryName(path)!, "*.cs", SearchOption.AllDirectories)
            )
            {
                if (!file.Contains("/obj/", StringComparison.Ordinal))
                {
                    wrong.AddRange(
                        File.ReadLines(file)
                            .Where(line => !line.TrimStart().StartsWith("///", StringComparison.Ordinal))
                            .Where(line => names.IsMatch(line))
                            .Select(line => $"{file} names a game: {line.Trim()}")
                    );
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Fact]
    public void Every_core_bans_clocks_randomness_threads_and_files()
    {
        foreach (var core in Cores)
        {
            var project = XDocument.Load(
                Repository.Projects().Single(path => Path.GetFileName(path) == core + ".csproj")
            );
            Assert.True(
                project.Descendants("EgregoreCore").Any(e => e.Value == "true"),
                $"{core} does not set EgregoreCore"
            );
            Assert.Empty(project.Descendants("FrameworkReference"));
        }
    }

    [Fact]
    public void Every_project_is_in_the_solution()
    {
        var solution = File.ReadAllText(Path.Combine(Repository.Root, "egregore.slnx"));
        foreach (var path in Repository.Projects())
        {
            // The tab's program is built for another runtime.
            if (Path.GetFileNameWithoutExtension(path) == "Egregore.Tab")
                continue;
            Assert.Contains(Path.GetRelativePath(Repository.Root, path), solution, StringComparison.Ordinal);
        }
    }

    private static IEnumerable<string> References(string path) =>
        XDocument
            .Load(path)
            .Descendants("ProjectReference")
            .Select(e => Path.GetFileNameWithoutExtension(e.Attribute("Include")!.Value.Replace('\\', '/')));
}
