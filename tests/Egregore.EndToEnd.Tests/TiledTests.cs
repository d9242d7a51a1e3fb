using System.Diagnostics;
using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Egregore.EndToEnd.Tests.StudioTests;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Uses the maps of the folder <c>tiled</c> in games that have only the packages, and in the studio.</summary>
[Trait("Suite", "Full")]
public sealed partial class TiledTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    /// <summary>The second frame of the animated tile.</summary>
    private const int TimeMs = 150;

    private static string Samples => Path.Combine(ServerProcess.Root(), "tests/Egregore.EndToEnd.Tests/tiled");

    [Fact]
    public async Task The_page_draws_each_map_as_Tiled_does_and_the_rules_have_its_walls()
    {
        using var maker = new Maker();
        var maps = await WriteGameAsync(maker);
        var originals = Directory.GetFiles(maps, "*.tmx");
        foreach (var map in originals)
        {
            var extension = Path.GetFileName(map) == "zstd.tmx" ? "json" : "tmj";
            await RunAsync("tiled", "--export-map", "json", map, $"{map[..^4]}-exported.{extension}");
        }
        using var server = maker.Start("run", "--", "--url", maker.Address);
        await server.WaitForOutputAsync("/console#key=");
        Assert.DoesNotContain("EGGAME", server.Output, StringComparison.Ordinal);
        var built = Assembly.Load(
            await File.ReadAllBytesAsync(Path.Combine(maker.Game, "bin/Debug/net11.0/MyGame.dll"))
        );
        var loaded = built.GetType("TiledMaps")!.GetProperties();
        Assert.Equal((12, 24), (originals.Length, loaded.Length));

        await using var player = await browser.VisitAsync(maker.Address);
        var compare = await File.ReadAllTextAsync(Path.Combine(Samples, "compare.js"));
        var script = $"(sample) => {{ {compare}; return compare(sample); }}";
        List<string> differences = [];
        foreach (var map in originals)
        {
            var name = Path.GetFileNameWithoutExtension(map);
            var picture = await RasterizeAsync(map, "--hide-layer", "Places");
            var collision = name is "objects" or "oblong"
                ? await RasterizeAsync(map, "--ignore-visibility", "--show-layer", "Collision")
                : null;
            // Tiled's picture of an infinite map has whole chunks: it starts at -16, -16, and the tiles at -5, -3.
            var (left, top) = name == "infinite" ? (11 * 16, 13 * 16) : (0, 0);
            foreach (var variant in loaded.Where(one => one.Name.StartsWith(name, StringComparison.OrdinalIgnoreCase)))
            {
                var rows = ((TileMap)variant.GetValue(null)!).Text.Split('\n');
                var sample = new
                {
                    name = variant.Name,
                    rows,
                    picture,
                    collision,
                    left,
                    top,
                    timeMs = TimeMs,
                };
                differences.AddRange(await player.Page.EvaluateAsync<string[]>(script, sample));
            }
        }
        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.Empty(player.Errors);

        async Task<string> RasterizeAsync(string map, params string[] options)
        {
            // The rasterizer of Tiled 1.8 does not load templates.
            var detached = Path.GetFileName(map) == "objects.tmx" ? map + ".xml" : map;
            if (detached != map)
                await RunAsync("tiled", "--detach-templates", "--export-map", "tmx", map, detached);
            var png = Path.Combine(maker.Folder, "picture.png");
            await RunAsync(
                "tmxrasterizer",
                ["--no-smoothing", "--advance-animations", $"{TimeMs}", .. options, detached, png]
            );
            return Convert.ToBase64String(await File.ReadAllBytesAsync(png));
        }
    }

    [Fact]
    public async Task The_guides_game_plays_and_the_next_build_warns_of_a_changed_tileset_at_its_line()
    {
        using var maker = new Maker();
        var maps = await WriteGameAsync(maker);
        using (var server = maker.Start("run", "--", "--url", maker.Address))
        {
            await server.WaitForOutputAsync("/console#key=");
            await using var ada = await browser.VisitAsync(maker.Address);
            await ada.UntilAsync("window.world?.me.x === 1.5 && world.me.y === 2.5");
            // The east wall stops her, in the shrine.
            await ada.HoldAsync("ArrowRight", "world.me.x > 8.6");
            await ada.Page.EvaluateAsync("world.pray()");
            await ada.UntilAsync("world.purses.get(world.me.id)?.gold === 7");
            await ada.ScreenshotAsync("tiled");
            Assert.Empty(ada.Errors);
            var refusal = await ada.EvaluateAsync<string>(
                "import('/egregore.js').then(({ loadMap }) => loadMap('dungeon.tmx')).catch(({ message }) => message)"
            );
            Assert.StartsWith("The game has no map 'dungeon.tmx'.", refusal);
        }

        await maker.ChangeAsync("maps/sheet.tsx", text => text.Replace("art/sheet.png", "../MyGame.csproj"));
        using var build = maker.Start("build");
        Assert.Equal(0, await build.ExitAsync());
        Assert.Contains($"{maps}/sheet.tsx(3): warning EGGAME051", build.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_studio_asks_which_tiles_are_walls(bool isPhone)
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await browser.VisitAsync(server.Address + "/studio", isPhone: isPhone);
        await ada.UntilAsync("document.querySelector('main:not([hidden])') !== null");
        var editor = await NewAsync(ada, "Map");
        var dialog = editor.GetByRole(AriaRole.Dialog, new() { Name = "Which tiles are walls?" });

        // Without its tileset, nothing says which tiles collide. Walls extend the map to 12 by 12.
        await ImportAsync("dungeon.tmx");
        await Expect(dialog).ToContainTextAsync("also choose sheet.tsx");
        await Expect(dialog).ToContainTextAsync("Wall: 94");
        await PressAsync(dialog, "sheet 0");
        await Expect(dialog).ToContainTextAsync("Wall: 120");
        await ada.Page.Keyboard.PressAsync("Escape");
        await Expect(dialog).ToHaveCountAsync(0);
        await Expect(editor.GetByLabel("Width")).ToHaveValueAsync("32");

        await ImportAsync("dungeon.tmx", "sheet.tsx", "art/sheet.png");
        await Expect(dialog).ToContainTextAsync("Wall: 120");
        await PressAsync(dialog, "All of Roofs");
        await Expect(dialog).ToContainTextAsync("Wall: 122");
        var picture = dialog.Locator("> canvas");
        var tile = (await picture.BoundingBoxAsync())!.Width / 12;
        await picture.ClickAsync(
            new()
            {
                Position = new() { X = 7.5f * tile, Y = 2.5f * tile },
            }
        );
        await Expect(dialog).ToContainTextAsync("Wall: 124");
        await Expect(dialog).ToBeInViewportAsync(new() { Ratio = 1 });
        await ada.ScreenshotAsync(isPhone ? "studio-tiled-phone" : "studio-tiled");
        await PressAsync(dialog, "Import");
        await Expect(editor.GetByLabel("Width")).ToHaveValueAsync("12");

        await ImportAsync("zstd.tmx");
        await Expect(dialog).ToContainTextAsync("All of Ground");

        async Task ImportAsync(params string[] files)
        {
            var folder = Path.Combine(ServerProcess.Root(), "tests/Egregore.EndToEnd.Tests/tiled");
            var chooser = await ada.Page.RunAndWaitForFileChooserAsync(() => PressAsync(editor, "Import Tiled map"));
            await chooser.SetFilesAsync(files.Select(file => Path.Combine(folder, file)));
        }
    }

    /// <summary>Follows docs/guides/tiled.md, and returns the folder of the maps.</summary>
    private static async Task<string> WriteGameAsync(Maker maker)
    {
        await maker.NewGameAsync();
        File.Delete(Path.Combine(maker.Game, "MyGame.cs"));
        var guide = await File.ReadAllTextAsync(Path.Combine(ServerProcess.Root(), "docs/guides/tiled.md"));
        foreach (Match file in NamedBlock().Matches(guide))
        {
            await File.WriteAllTextAsync(
                Path.Combine(maker.Game, file.Groups["path"].Value),
                file.Groups["text"].Value
            );
        }
        await maker.ChangeAsync("wwwroot/main.js", text => text + "window.world = world;\n");
        var maps = Path.Combine(maker.Game, "maps");
        Directory.CreateDirectory(Path.Combine(maps, "art"));
        foreach (var file in Directory.GetFiles(Samples, "*", SearchOption.AllDirectories))
            File.Copy(file, Path.Combine(maps, Path.GetRelativePath(Samples, file)));
        return maps;
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardError = true };
        start.Environment["QT_QPA_PLATFORM"] = "offscreen";
        using var process = Process.Start(start)!;
        var errors = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program}: {errors}");
    }

    /// <summary>A code block below a line that has only its file's path.</summary>
    [GeneratedRegex(@"\n`(?<path>[\w./]+)`:\n\n```\w+\n(?<text>.+?)```", RegexOptions.Singleline)]
    private static partial Regex NamedBlock();
}
