using Egregore.Testing;
using Egregore.Tools.Bench.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Logging;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// <c>egregore export --for unity</c>. No Unity runs here: the packages play in a stand-in, under a Mono that computes
/// floats as doubles, as Unity's does. The journeys in tests/engines/unity have further assertions.
/// </summary>
[Trait("Suite", "Full")]
public sealed class UnityTests(ExportedGames games, BrowserFixture browser)
    : IClassFixture<ExportedGames>,
        IClassFixture<BrowserFixture>
{
    private const string AsDoubles = "-O=-float32";

    /// <summary>Longer than a server and a client wait for each other.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Football_plays_against_a_browser_for_a_minute_over_UDP_and_a_direct_link()
    {
        var program = await (await PlayerAsync("Football", "Football")).BuildAsync();
        await PlayFootballAsync(server =>
            games.RunAsync("mono", AsDoubles, program, "Football data", server, "blue", "60")
        );
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task It_does_so_trimmed_and_compiled_ahead_of_time()
    {
        var program = await (await PlayerAsync("Football", "Football")).BuildAheadOfTimeAsync();
        string[] mono = [$"MONO_PATH={Path.GetDirectoryName(program)}", "mono", AsDoubles, "--full-aot"];
        await PlayFootballAsync(server => games.RunAsync("env", [.. mono, program, "AOT data", server, "blue", "60"]));
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task It_does_so_in_WebGL_without_a_thread_or_a_timer()
    {
        await using var site = await ServeFilesAsync(
            await (await PlayerAsync("Football", "Football")).BuildWebGLAsync()
        );
        await PlayFootballAsync(server => VisitAsync(site, server, "blue", "30"), "--origin", site.Urls.Single());
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task In_WebGL_the_physics_kernel_runs()
    {
        var player = new UnityPlayer(games, (await ExportSampleAsync("Scramble")).Folder, "Scramble", "Visit");
        await using var site = await ServeFilesAsync(await player.BuildWebGLAsync());
        using var server = await ServerProcess.StartAsync(
            ServerProcess.Game("Scramble"),
            "--origin",
            site.Urls.Single()
        );
        Assert.Equal(["Predicts: Full"], await VisitAsync(site, server.Address));
    }

    [Fact]
    public async Task The_sample_survives_a_change_of_scene_a_pause_and_a_reload_and_the_guide_compiles()
    {
        var guide = Directory.CreateDirectory(games.PathOf("Guide")).FullName;
        foreach (var script in (string[])["class Coins", "class Collector", "class Menu"])
            await File.WriteAllTextAsync($"{guide}/{script}.cs", Guide.Block("c#", script, guide: "unity"));
        var package = await games.ExportAsync("CoinRush", "unity");
        var program = await new UnityPlayer(games, package, "CoinRush", "CoinRush").BuildAsync(
            $"{package}/Samples~/**/*.cs;{guide}/*.cs"
        );
        using var server = await games.ServeAsync("CoinRush");
        using var editor = games.Start("mono", [AsDoubles, program, "CoinRush data", server.Address, "--editor"]);

        await editor.WaitForOutputAsync("Ready for a pause");
        await games.RunAsync("kill", "-STOP", $"{editor.Id}");
        await Task.Delay(Pause);
        await games.RunAsync("kill", "-CONT", $"{editor.Id}");

        await editor.EndsAsync();
        Assert.Contains("The same player plays on after a reload", editor.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Amoeba", "Full", "")]
    [InlineData("Doodle", "Full", "")]
    [InlineData("Eights", "Full", "the module accounts: its scripts")]
    [InlineData("Skirmish", "Own", "its client part in C#")]
    [InlineData("Scramble", "None", "except for WebGL: the kernel")]
    public async Task Each_other_template_exports_and_plays(string game, string prediction, string leftOut)
    {
        var (package, report) = await ExportSampleAsync(game);
        var program = await new UnityPlayer(games, package, game, "Visit").BuildAsync();
        using var server = await ServerProcess.StartAsync(ServerProcess.Game(game));
        using var player = games.Start("mono", [AsDoubles, program, $"{game} data", server.Address]);
        await player.EndsAsync();

        Assert.Contains(leftOut, report, StringComparison.Ordinal);
        Assert.Equal(leftOut != "", report.Contains("Left out", StringComparison.Ordinal));
        Assert.Contains($"Predicts: {prediction}", player.Output, StringComparison.Ordinal);
        // It has joined twice, and each client says once if it predicts less.
        var warnings = player.Output.Split('\n').Where(line => line.StartsWith("Warning", StringComparison.Ordinal));
        Assert.Equal(
            prediction == "Full" ? 0 : 2,
            warnings.Count(line => !line.Contains("No UDP", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Recorded_matches_give_the_same_checksums()
    {
        await CheckAsync("Football", "samples", new TestWorld<Football>(), seconds: 120);
        await CheckAsync("Drift", "tests/games", new TestWorld<Games.Drift>(), seconds: 55);

        async Task CheckAsync(string game, string folder, TestWorld world, int seconds)
        {
            var ada = world.Join("Ada", room: "blue");
            world.Advance(seconds + 2);
            var file = games.PathOf($"{game}.replay");
            await File.WriteAllBytesAsync(file, ada.FetchReplay((uint)seconds));
            var (package, _) = await ExportSampleAsync(game, folder);
            var program = await new UnityPlayer(games, package, game, "Visit").BuildAsync();
            using var check = games.Start("mono", [AsDoubles, program, file]);
            await check.EndsAsync();
            Assert.InRange(int.Parse(check.Output.Split(' ')[1]), seconds, 2 * seconds);
        }
    }

    [Fact]
    public async Task Random_values_of_every_type_arrive_unchanged()
    {
        var program = await (await PlayerAsync("Hoard", "Hoard")).BuildAsync();
        using var server = await games.ServeAsync("Hoard");
        await TypeTests.AssertCopiesAsync(server.Address, () =>
            games.RunAsync("mono", AsDoubles, program, "Hoard data", server.Address)
        );
    }

    [Fact]
    public async Task An_export_has_no_server_code_and_refuses_by_name_what_Unity_lacks_or_computes_otherwise()
    {
        var package = await games.ExportAsync("Pantry", "unity");
        Assert.Equal(["Plugins/Pantry.dll"], ShippedFiles.With("known to clients", package));
        Assert.Empty(ShippedFiles.With("known to the server", package));
        Assert.Empty(ShippedFiles.With("A jar needs a label", package));

        string[] again = [.. "run --no-build --project Pantry -- export --for unity --out".Split(), package];
        await File.WriteAllTextAsync($"{package}/Runtime/Mine.cs", "");
        await File.WriteAllTextAsync($"{package}/Plugins/Earlier.dll", "");
        await File.AppendAllLinesAsync($"{package}/.exported", ["Plugins/Earlier.dll"]);
        await games.RunAsync("dotnet", again);
        Assert.True(File.Exists($"{package}/Runtime/Mine.cs"));
        Assert.False(File.Exists($"{package}/Plugins/Earlier.dll"));

        await File.WriteAllTextAsync(
            games.PathOf("Pantry/Labels.cs"),
            """
            using System.Text.RegularExpressions;

            public static class Labels
            {
                public static int Day() => new DateOnly(2024, 2, 29).DayNumber;
                public static bool AreWords(string[] all) => all.All(one => Regex.IsMatch(one, @"\w"));
            }
            """
        );
        await games.RunAsync("dotnet", "build", "Pantry");
        var refusal = await RefusalAsync();
        Assert.Contains(
            "Labels.Day uses System.DateOnly.get_DayNumber(), which Unity lacks",
            refusal,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "Labels.AreWords uses System.Text.RegularExpressions.Regex.IsMatch(",
            refusal,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("Regex", await RefusalAsync("--allow-differences"), StringComparison.Ordinal);

        async Task<string> RefusalAsync(params string[] options)
        {
            using var export = games.Start("dotnet", [.. again, .. options]);
            Assert.NotEqual(0, await export.ExitAsync());
            return export.Output;
        }
    }

    /// <summary>As another site would, such as a portal.</summary>
    private static async Task<WebApplication> ServeFilesAsync(string folder)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var site = builder.Build();
        site.UseStaticFiles(
            new StaticFileOptions { FileProvider = new PhysicalFileProvider(folder), ServeUnknownFileTypes = true }
        );
        await site.StartAsync();
        return site;
    }

    /// <summary>Runs a journey in Chromium, and returns its log.</summary>
    private async Task<string[]> VisitAsync(WebApplication site, params string[] arguments)
    {
        var query = string.Join('&', arguments.Select(one => $"arg={Uri.EscapeDataString(one)}"));
        await using var uma = await browser.VisitAsync($"{site.Urls.Single()}/index.html?{query}");
        await uma.Page.WaitForFunctionAsync("window.journey?.end", null, new() { Timeout = 300_000 });
        var log = await uma.EvaluateAsync<string[]>("journey.log");
        Assert.True(
            await uma.EvaluateAsync<string>("journey.end") is var end && end == "passed",
            string.Join('\n', [.. log, end])
        );
        Assert.Empty(uma.Errors);
        return log;
    }

    /// <summary>A browser chases the ball in the room <c>blue</c>, while a journey plays there.</summary>
    private async Task PlayFootballAsync(Func<string, Task> journey, params string[] options)
    {
        // Players on loopback get UDP only from a configured port.
        using var server = await games.ServeAsync("Football", ["--udp-port", $"{Postgres.FreePort()}", .. options]);
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        await ada.Page.EvaluateAsync(WindowsTests.Play);
        await journey(server.Address);
        Assert.True(await ada.EvaluateAsync<int>("kicks") > 0);
        Assert.DoesNotContain("its state differed", server.Log, StringComparison.Ordinal);
        Assert.Empty(ada.Errors);
    }

    private async Task<UnityPlayer> PlayerAsync(string game, string journey) =>
        new(games, await games.ExportAsync(game, "unity"), game, journey);

    /// <summary>
    /// Exports a sample as this clone has built it. The templates are these samples under other names.
    /// </summary>
    private async Task<(string Folder, string Report)> ExportSampleAsync(string game, string folder = "samples")
    {
        var (copy, package) = (games.PathOf($"Built {game}"), games.PathOf($"Sample {game}"));
        Maker.Copy(new FileInfo(ServerProcess.Game(game, folder)).Directory!, copy);
        using var export = games.Start(
            "dotnet",
            [ServerProcess.Cli, "export", $"{copy}/{game}.dll", "--for", "unity", "--out", package]
        );
        await export.EndsAsync();
        return (package, export.Output);
    }
}
