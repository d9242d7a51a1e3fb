using System.Xml.Linq;

namespace Egregore.Architecture.Tests;

/// <summary>The projects of the engine and its modules, and their references.</summary>
internal static class EngineProjects
{
    public const string ModulesFolder = "modules";

    public static string[] Folders { get; } = ["src", ModulesFolder];

    /// <summary>The project files, by name.</summary>
    public static Dictionary<string, string> Paths { get; } =
        Repository
            .Projects()
            .Where(path => Folders.Contains(FoldersOf(path)[0]))
            .ToDictionary(path => Path.GetFileNameWithoutExtension(path));

    public static string[] FoldersOf(string path) => Path.GetRelativePath(Repository.Root, path).Split('/');

    public static bool IsModule(string project) =>
        Paths.TryGetValue(project, out var path) && FoldersOf(path)[0] == ModulesFolder;

    public static IEnumerable<string> References(string project) =>
        XDocument
            .Load(Paths[project])
            .Descendants("ProjectReference")
            .Select(e => Path.GetFileNameWithoutExtension(e.Attribute("Include")!.Value.Replace('\\', '/')));

    /// <summary>The projects that it references, directly or not.</summary>
    public static IEnumerable<string> Closure(string project) =>
        References(project).SelectMany(reference => Closure(reference).Append(reference)).Distinct();
}
