using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The exported addon in real Godot. The scripts in tests/engines/godot have further assertions.</summary>
[Trait("Suite", "Soak")]
[Collection(nameof(Alone))]
public sealed class GodotTests(ExportedGames games, BrowserFixture browser)
    : IClassFixture<ExportedGames>,
        IClassFixture<BrowserFixture>
{
    private const string Ended = "The test has ended.";

    private static readonly string Godot = ExportedGames.Source("build/godot");

    [Fact]
    public async Task The_sample_plays_Scramble_against_a_browser_over_a_direct_link_without_a_desync()
    {
        var sample = Directory.GetFiles(ExportedGames.Source("engines/godot/sample"));
        Add("Scramble", [.. sample, games.PathOf("Scramble/page/public/levels/courses.glb")]);
        await ImportAsync("Scramble", "scramble.gd");
        using var screen = await VirtualScreen.StartAsync();
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Scramble"));
        using var godot = Start("Scramble", "scramble.gd", server, screen);
        await WaitAsync(godot, "Room: ");
        var room = Regex.Match(godot.Output, @"Room: (\S+)").Groups[1].Value;

        // Like a player's, this page may predict less. Its interpreter cannot run all of Scramble on a busy machine.
        const string Adaptive = "sessionStorage['egregore.prediction'] = 'auto';" + BrowserFixture.WithoutPixels;
        await using var ada = await browser.VisitAsync($"{server.Address}/?name=Ada&room={room}", Adaptive);
        await WaitAsync(godot, "Linked.");
        await ada.UntilAsync("document.body.dataset.phase === 'Running'");
        await ada.Page.Keyboard.DownAsync("w");

        await PassesAsync(godot);
        Assert.DoesNotContain("its state differed", server.Log, StringComparison.Ordinal);
        Assert.Empty(ada.Errors);
    }

    [Fact]
    public async Task The_game_in_the_guide_plays_until_the_rules_change()
    {
        Write("project.godot", "ini", "config_version");
        Write("piece.tscn", "ini", "Polygon2D");
        Write("main.tscn", "ini", "main.gd");
        Write("main.gd", "gdscript", "extends Node2D");
        await ImportAsync("CoinRush", "guide.gd", "refused.gd");
        using (var server = await games.ServeAsync("CoinRush"))
        {
            using var godot = Start("CoinRush", "guide.gd", server);
            await WaitAsync(godot, "Ready to lose the server.");
            await server.KillAsync();
            await PassesAsync(godot);
        }

        var rules = games.PathOf("CoinRush/CoinRush.cs");
        var text = await File.ReadAllTextAsync(rules);
        await File.WriteAllTextAsync(rules, text.Replace("Speed = 8", "Speed = 9", StringComparison.Ordinal));
        await games.RunAsync("dotnet", "build", "CoinRush");
        using var changed = await games.ServeAsync("CoinRush");
        using var refused = Start("CoinRush", "refused.gd", changed);
        await PassesAsync(refused);
        Assert.Matches("the rules of .+ have changed", refused.Output);

        void Write(string file, string language, string with) =>
            File.WriteAllText(Path.Combine(ProjectOf("CoinRush"), file), Guide.Block(language, with, "godot"));
    }

    [Fact]
    public async Task The_addon_keeps_its_contract()
    {
        await ImportAsync("Pantry", "pantry.gd");
        using var server = await games.ServeAsync("Pantry");
        using var godot = Start("Pantry", "pantry.gd", server);
        await PassesAsync(godot);
    }

    [Fact]
    public async Task Random_values_of_every_type_pass_through_GDScript_unchanged()
    {
        await ImportAsync("Hoard", "hoard.gd");
        using var server = await games.ServeAsync("Hoard");
        await TypeTests.AssertCopiesAsync(server.Address, CopyAsync, positionsFitFloats: true);

        async Task CopyAsync()
        {
            using var godot = Start("Hoard", "hoard.gd", server);
            await PassesAsync(godot);
        }
    }

    /// <summary>Godot goes on after an error in a script.</summary>
    private static async Task WaitAsync(MakerCommand godot, string text)
    {
        await godot.WaitForOutputAsync(new Regex($@"{Regex.Escape(text)}|ERROR.*\n.*\n"));
        AssertNoProblem(godot);
    }

    private static async Task PassesAsync(MakerCommand godot)
    {
        await WaitAsync(godot, Ended);
        await godot.EndsAsync();
        AssertNoProblem(godot);
    }

    /// <summary>A desync is a warning. Xvfb has no V-Sync, and a loading browser may be slow to link.</summary>
    private static void AssertNoProblem(MakerCommand godot) =>
        Assert.False(Regex.IsMatch(godot.Output, "ERROR|WARNING(?!.*(V-Sync|No direct link))"), godot.Output);

    private string ProjectOf(string game) => Directory.CreateDirectory(games.PathOf($"{game} in Godot")).FullName;

    private void Add(string game, IEnumerable<string> files)
    {
        foreach (var file in files)
            File.Copy(file, Path.Combine(ProjectOf(game), Path.GetFileName(file)), overwrite: true);
    }

    /// <summary>Adds the addon and test scripts to a game's Godot project, and opens it in the editor.</summary>
    private async Task ImportAsync(string game, params string[] scripts)
    {
        var project = ProjectOf(game);
        Add(game, scripts.Append("check.gd").Select(name => ExportedGames.Source($"tests/engines/godot/{name}")));
        await File.AppendAllTextAsync(Path.Combine(project, "project.godot"), "");
        await games.ExportAsync(game, "godot", Path.Combine(project, "addons/egregore"));
        // The guide explains this.
        var extensions = Path.Combine(Directory.CreateDirectory($"{project}/.godot").FullName, "extension_list.cfg");
        await File.WriteAllTextAsync(extensions, "res://addons/egregore/egregore.gdextension\n");
        using var editor = games.Start(Godot, ["--path", project, "--headless", "--import"]);
        await editor.EndsAsync();
        AssertNoProblem(editor);
    }

    private MakerCommand Start(string game, string script, ServerProcess server, VirtualScreen? screen = null)
    {
        string[] display = screen is null ? ["--headless"] : ["--audio-driver", "Dummy", "--resolution", "640x360"];
        string[] arguments = ["--path", ProjectOf(game), "--max-fps", "30", "-s", script, "--", server.Address];
        return games.Start(Godot, [.. display, .. arguments], screen?.Display ?? "");
    }
}
