using System.Reflection;
using Egregore.Server;

namespace Egregore.Architecture.Tests;

/// <summary>
/// The references of options and commands, and the diagram of the projects, are generated from the code. Rewrite them
/// with <c>EGREGORE_UPDATE_API=1 dotnet test tests/Egregore.Architecture.Tests</c>.
/// </summary>
public sealed class ReferenceDocumentTests
{
    private const string Update = "EGREGORE_UPDATE_API=1 dotnet test tests/Egregore.Architecture.Tests";

    [Fact]
    public void The_reference_of_options_is_current() =>
        AssertCurrent("reference/options.md", OptionsReference.Print(Modules()));

    [Fact]
    public void The_reference_of_commands_is_current() =>
        AssertCurrent("reference/commands.md", CommandsReference.Print(Modules()));

    [Fact]
    public void The_diagram_of_the_projects_is_current() =>
        AssertCurrent("diagrams/projects.svg", new ProjectDiagram().Draw());

    /// <summary>Every module that has a server part.</summary>
    private static ServerModule[] Modules() =>
        [
            .. Directory
                .EnumerateFiles(Path.Combine(Repository.Root, "modules"), "*.csproj", SearchOption.AllDirectories)
                .Where(project =>
                    File.ReadAllText(project).Contains("/Egregore.Server.csproj", StringComparison.Ordinal)
                )
                .SelectMany(project => Assembly.Load(Path.GetFileNameWithoutExtension(project)).GetExportedTypes())
                .Where(type => type.IsSubclassOf(typeof(ServerModule)))
                .Select(type => (ServerModule)Activator.CreateInstance(type)!)
                .OrderBy(module => module.Name, StringComparer.Ordinal),
        ];

    private static void AssertCurrent(string name, string text)
    {
        text = $"<!-- Generated from the code. To update it: {Update} -->\n{text}";
        var path = Path.Combine(Repository.Root, "docs", name);
        if (Environment.GetEnvironmentVariable("EGREGORE_UPDATE_API") == "1")
            File.WriteAllText(path, text);
        Assert.True(File.Exists(path) && File.ReadAllText(path) == text, $"{path} is stale; run: {Update}");
    }
}
