using Egregore.Released;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// A game from a release's template builds with today's packages and passes its tests, with no other edits than the
/// changelog gives.
/// </summary>
[Trait("Suite", "Full")]
public sealed class ReleasedTemplateTests
{
    private const string Release = "0.1.0";
    private const string Templates = "Egregore.Templates";

    private static readonly string[] Sources = [".cs", ".csproj", ".razor", ".js", ".ts", ".tsx", ".html", ".json"];

    [Theory]
    [InlineData("egregore")]
    [InlineData("egregore-amoeba")]
    [InlineData("egregore-doodle")]
    [InlineData("egregore-eights")]
    [InlineData("egregore-football")]
    [InlineData("egregore-scramble")]
    [InlineData("egregore-skirmish")]
    public async Task A_game_from_a_released_template_builds_and_passes_its_tests(string template)
    {
        var root = ServerProcess.Root();
        using var maker = new Maker();
        await maker.RunAsync(
            "new",
            "install",
            Path.Combine(root, "tests/released", Release, $"{Templates}.{Release}.nupkg")
        );
        await maker.RunAsync("new", template, "-n", maker.Name);
        var edits = ChangelogEdits.Since(Release, root);
        var today = Path.GetFileNameWithoutExtension(Maker.Package(Templates))[(Templates.Length + 1)..];
        foreach (var file in Directory.GetFiles(maker.Game, "*", SearchOption.AllDirectories))
        {
            if (!Sources.Contains(Path.GetExtension(file)))
                continue;
            var text = edits.Apply(await File.ReadAllTextAsync(file));
            await File.WriteAllTextAsync(file, text.Replace($"Version=\"{Release}\"", $"Version=\"{today}\""));
        }

        await maker.RunAsync("build", maker.Name, "-warnaserror");
        if (Directory.Exists(Path.Combine(maker.Game, "tests")))
            Assert.Contains("Passed!", await maker.RunAsync("test", $"{maker.Name}/tests"), StringComparison.Ordinal);
    }
}
