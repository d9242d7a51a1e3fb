using System.Reflection;

namespace Egregore.Architecture.Tests;

/// <summary>
/// The public surface of each library, pinned. A change shows up in review as a change of <c>api/stable/NAME.txt</c>
/// or <c>api/plumbing/NAME.txt</c>. Regenerate the files with <c>EGREGORE_UPDATE_API=1 dotnet test
/// tests/Egregore.Architecture.Tests</c>.
/// </summary>
public sealed class PublicApiTests
{
    /// <summary>No game references these: they are programs, or run only when a game is built.</summary>
    private static readonly string[] Programs =
    [
        "Browser",
        "Cli",
        "Generator",
        "GlobalTool",
        "Physics.Compiler",
        "Tiled",
        "Weaver",
    ];

    public static TheoryData<string> Libraries { get; } =
    [.. EngineProjects.Paths.Keys.Except(Programs.Select(name => $"Egregore.{name}"))];

    [Theory]
    [MemberData(nameof(Libraries))]
    public void Public_api_is_as_pinned(string name)
    {
        var assembly = Assembly.Load(name);
        AssertPinned($"stable/{name}", PublicApi.Print(assembly, type => !StabilityTests.IsPlumbing(type.Namespace!)));
        AssertPinned($"plumbing/{name}", PublicApi.Print(assembly, type => StabilityTests.IsPlumbing(type.Namespace!)));
    }

    [Fact]
    public void The_pins_have_what_a_game_overrides() =>
        Assert.Contains(" Motion { protected get; }", PublicApi.Print(Assembly.Load("Egregore.Game"), _ => true));

    internal static void AssertPinned(string name, string actual)
    {
        var path = Path.Combine(Repository.Snapshots, name + ".txt");
        if (Environment.GetEnvironmentVariable("EGREGORE_UPDATE_API") == "1")
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.Delete(path);
            if (actual.Length > 0)
                File.WriteAllText(path, actual);
        }

        Assert.Equal(File.Exists(path) ? File.ReadAllText(path) : "", actual);
    }
}
