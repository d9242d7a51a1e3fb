using System.Text.RegularExpressions;
using System.Xml.Linq;
using static Egregore.Architecture.Tests.EngineProjects;

namespace Egregore.Architecture.Tests;

/// <summary>
/// The layers of docs/architecture.md. A project file lists all that the project uses, so these rules cover the code.
/// </summary>
public sealed class ReferenceTests
{
    /// <summary>
    /// The projects in <c>src</c>, from the bottom up. Each may reference only the layers before its own. Modules come
    /// after all of them, except for the program that ships some modules.
    /// </summary>
    private static readonly string[] Layers =
    [
        "Generator Weaver Language Tiled WebRtc",
        "Protocol",
        "World",
        "Game",
        "Effects",
        "Client.Core Server.Core",
        "Browser Client Server Testing",
        "Blazor Cli",
        ModulesFolder,
        "GlobalTool",
    ];

    /// <summary>The modules without a part in a game's rules.</summary>
    private static readonly string[] OnlyOnServers = ["Cluster", "Helpers", "Hosts"];

    private static readonly Dictionary<string, string> Engine = Paths;

    /// <summary>
    /// The project that has its module's name goes to browsers, together with the game that lists it.
    /// </summary>
    private static readonly string[] ModuleRules =
    [
        .. Engine.Keys.Where(project =>
            IsModule(project)
            && FoldersOf(Engine[project])[1] is var module
            && project == $"Egregore.{module}"
            && !OnlyOnServers.Contains(module)
        ),
    ];

    [Fact]
    public void Projects_reference_only_lower_layers() =>
        Assert.Empty(
            from project in Engine.Keys
            from reference in References(project)
            where !Engine.ContainsKey(reference) || LayerOf(reference) >= LayerOf(project)
            where !(IsModule(project) && IsModule(reference))
            select $"{project} references {reference}"
        );

    [Fact]
    public void Browsers_load_no_server_code() =>
        Assert.Empty(
            from project in ModuleRules.Append("Egregore.Browser")
            from used in Closure(project)
            where
                used is "Egregore.Server.Core" or "Egregore.Server"
                || used.EndsWith(".Server", StringComparison.Ordinal)
            select $"{project} leads to {used}"
        );

    [Fact]
    public void Modules_see_no_internals() =>
        Assert.Empty(
            from project in Engine.Keys
            from friend in XDocument.Load(Engine[project]).Descendants("InternalsVisibleTo")
            let name = friend.Attribute("Include")!.Value
            where IsModule(name)
            // This one is a host of the server's core, like the server and the test world.
            where FoldersOf(Engine[name])[1] != "Hosts"
            select $"{project} shows its internals to {name}"
        );

    /// <summary>
    /// Games use the engine, never the other way round. Documentation may use a game as an example, and the template is
    /// built from one.
    /// </summary>
    [Fact]
    public void No_engine_project_names_a_game_or_what_is_in_it()
    {
        var games = Repository.Projects().Where(path => path.Contains("/samples/", StringComparison.Ordinal));
        string[] words = [.. games.Select(path => Path.GetFileNameWithoutExtension(path)!), "[Cc]rates?", "[Rr]ubble"];
        var names = new Regex($@"\b({string.Join('|', words)})\b");
        Assert.Empty(
            from folder in Folders
            from file in Directory.EnumerateFiles(
                Path.Combine(Repository.Root, folder),
                "*.cs",
                SearchOption.AllDirectories
            )
            where !file.Contains("/obj/", StringComparison.Ordinal) && !file.Contains("/bin/", StringComparison.Ordinal)
            from line in File.ReadLines(file)
            where !line.TrimStart().StartsWith("///", StringComparison.Ordinal) && names.IsMatch(line)
            select $"{file} names a game: {line.Trim()}"
        );
    }

    [Fact]
    public void Every_core_bans_clocks_randomness_threads_and_files()
    {
        foreach (var core in Engine.Keys.Where(IsCore))
        {
            var project = XDocument.Load(Engine[core]);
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
            // The browser's program is built for another runtime.
            if (Path.GetFileNameWithoutExtension(path) == "Egregore.Browser")
                continue;
            Assert.Contains(Path.GetRelativePath(Repository.Root, path), solution, StringComparison.Ordinal);
        }
    }

    private static int LayerOf(string project)
    {
        var name = IsModule(project) ? ModulesFolder : project["Egregore.".Length..];
        var layer = Array.FindIndex(Layers, names => names.Split(' ').Contains(name));
        Assert.True(layer >= 0, $"Add {project} to {nameof(Layers)}.");
        return layer;
    }

    private static bool IsCore(string project) =>
        project
            is "Egregore.Protocol"
                or "Egregore.World"
                or "Egregore.Server.Core"
                or "Egregore.Client.Core"
                or "Egregore.Testing"
        || project
            is "Egregore.Game"
                or "Egregore.Language"
                or "Egregore.Kernels"
                or "Egregore.Tasks"
                or "Egregore.Hosts"
        || ModuleRules.Contains(project);
}
