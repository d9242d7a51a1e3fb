using System.Text;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// <c>egregore export</c> from the packages. Each export and each build must be free of warnings. The programs in
/// tests/engines have further assertions. What needs Native AOT is in the soak suite.
/// </summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))]
public sealed class ExportTests(ExportedGames games, BrowserFixture browser)
    : IClassFixture<ExportedGames>,
        IClassFixture<BrowserFixture>
{
    private const string Library = "libegregore_client.so";
    private const string Players = $"(await {CoinRushPlayer.World}).players";

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_small_games_library_has_not_grown()
    {
        var export = await games.ExportAsync("CoinRush", "c");
        // Pins the measured size. docs/reference/benchmarks.md has the aim.
        Assert.InRange(new FileInfo(Path.Combine(export, Library)).Length, 1, 11_800_000);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task C_and_a_browser_play_in_one_room_over_a_direct_link()
    {
        var export = await games.ExportAsync("CoinRush", "c");
        var inC = await games.BuildCAsync(export, "samples/CoinRush.C/main.c");
        using var server = await games.ServeAsync("CoinRush");
        await using var ada = await browser.VisitAsync($"{server.Address}/?name=Ada&room=blue");
        using var cy = games.Start(inC, [server.Address, "Cy", "blue"]);

        await cy.WaitForOutputAsync("2 players, 1 direct links");
        await ada.UntilAsync($"(async () => {Players}.filter((p) => p.way === 'direct').length === 1)()");
        await cy.WaitForOutputAsync("Took a coin.");
        await cy.WaitForOutputAsync("has won the round.");

        await server.KillAsync();
        await ada.UntilAsync(CoinRushPlayer.IsConnecting);
        await SeesMoveAsync(ada, "Cy", await XOfAsync(ada, "Cy"));
        Assert.Empty(ada.Errors);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_C_client_plays_in_a_rollback_room()
    {
        var program = await games.BuildCAsync(await games.ExportAsync("Football", "c"), "tests/engines/football.c");
        using var server = await games.ServeAsync("Football");
        await games.RunAsync(program, server.Address);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_library_is_refused_after_a_change_of_predicted_code_only()
    {
        var program = await games.BuildCAsync(await games.ExportAsync("Pantry", "c"), "tests/engines/pantry.c");
        using (var compatible = await games.ServeEditedAsync("Pantry", "A jar needs a label", "Label it"))
            await games.RunAsync(program, compatible.Address, "threads");

        using var server = await games.ServeEditedAsync("Pantry", "Stick.Of(1, 0)", "Stick.Of(0, 1)");
        using var outdated = games.Start(program, [server.Address, "threads"]);
        await outdated.WaitForOutputAsync("the predicted code of pantry/1 has changed: update the program");
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_C_client_plays_Scramble_for_a_minute_without_a_desync()
    {
        var export = await games.ExportAsync("Scramble", "c");
        var program = await games.BuildCAsync(export, "tests/engines/scramble.c");
        using var server = await games.ServeAsync("Scramble");
        using var racer = games.Start(program, [server.Address]);
        await racer.EndsAsync();
        Assert.True(racer.Output is "", racer.Output);
        Assert.DoesNotContain("its state differed", server.Log, StringComparison.Ordinal);
        // The game's own build has Wasmtime for this machine only.
        Assert.Single(Directory.GetDirectories(games.PathOf("Scramble/bin/Debug/net11.0/runtimes")));

        File.Delete(Path.Combine(export, "libwasmtime.so"));
        using var incomplete = games.Start(program, [server.Address]);
        await incomplete.WaitForOutputAsync("This client plays on, but predicts nothing");
        await incomplete.WaitForOutputAsync("Wasmtime's native library is missing");
    }

    [Theory]
    [InlineData("values")]
    [InlineData("misuse")]
    [InlineData("threads")]
    [Trait("Suite", "Soak")]
    public async Task The_C_API_keeps_its_contract(string part)
    {
        var program = await games.BuildCAsync(await games.ExportAsync("Pantry", "c"), "tests/engines/pantry.c");
        using var server = await games.ServeAsync("Pantry");
        await games.RunAsync(program, server.Address, part);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_library_stays_loaded_when_a_program_closes_it() =>
        await games.RunAsync(await games.BuildCAsync(await games.ExportAsync("Pantry", "c"), "tests/engines/unload.c"));

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Random_values_of_every_type_cross_the_boundary_unchanged()
    {
        var program = await games.BuildCAsync(await games.ExportAsync("Hoard", "c"), "tests/engines/hoard.c");
        using var server = await games.ServeAsync("Hoard");
        await TypeTests.AssertCopiesAsync(server.Address, () => games.RunAsync(program, server.Address));
    }

    [Theory]
    [InlineData("c", "c99")]
    [InlineData("c++", "c++11")]
    [InlineData("c++", "c++20")]
    [Trait("Suite", "Soak")]
    public async Task The_header_is_standard(string language, string standard)
    {
        var header = Path.Combine(await games.ExportAsync("Pantry", "c"), "pantry.h");
        await games.RunAsync("gcc", "-x", language, $"-std={standard}", "-pedantic", "-Wall", "-fsyntax-only", header);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_code_in_the_guide_compiles()
    {
        await File.WriteAllTextAsync(games.PathOf("guide.c"), Guide.Block("c", guide: "engines"));
        await games.RunAsync(
            "gcc",
            "-Wall",
            "-fsyntax-only",
            "-I",
            await games.ExportAsync("CoinRush", "c"),
            "guide.c"
        );
    }

    [Theory]
    [InlineData("c")]
    [InlineData("godot")]
    [Trait("Suite", "Soak")]
    public async Task An_export_has_the_predicted_rules_and_no_server_code(string target)
    {
        var files = Directory.GetFiles(await games.ExportAsync("Pantry", target), "*", SearchOption.AllDirectories);
        Assert.Contains(files, file => Has(file, "known to clients"));
        Assert.DoesNotContain(files, file => Has(file, "known to the server") || Has(file, "A jar needs a label"));

        static bool Has(string file, string text) =>
            File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.Unicode.GetBytes(text).AsSpan(..^1)) >= 0;
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_arena_with_its_modules_exports_and_plays()
    {
        var (built, export) = (Path.GetDirectoryName(ServerProcess.Game("VoxelArena"))!, games.PathOf("Arena for c"));
        Directory.CreateDirectory(games.PathOf("Arena"));
        foreach (var file in Directory.GetFiles(built))
            File.Copy(file, games.PathOf($"Arena/{Path.GetFileName(file)}"));
        await games.RunAsync("dotnet", ServerProcess.Cli, "export", "Arena/VoxelArena.dll", "--out", export);
        using var server = await ServerProcess.StartAsync("--set", "Config:Village=on");
        await games.RunAsync(await games.BuildCAsync(export, "tests/engines/arena.c"), server.Address);
    }

    [Fact]
    public async Task A_folder_with_other_files_is_refused()
    {
        string[] arguments = [ServerProcess.Cli, "export", ServerProcess.Game("CoinRush"), "--out", "Pantry"];
        using var export = games.Start("dotnet", arguments);
        await export.WaitForOutputAsync(
            "error: cannot export to Pantry: it is neither empty nor an earlier export for c"
        );
    }

    private static string XOf(string name) => $"(async () => {Players}.find((p) => p.name === '{name}').x)()";

    private static Task<double> XOfAsync(Player viewer, string name) => viewer.EvaluateAsync<double>(XOf(name));

    private static Task SeesMoveAsync(Player viewer, string name, double from) =>
        viewer.UntilAsync($"{XOf(name)}.then((x) => Math.abs(x - {from:0.###}) > 2)");
}
