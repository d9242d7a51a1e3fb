using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Follows docs/guides/dialogs.md outside the clone, with nothing but the packages.</summary>
[Trait("Suite", "Full")]
public sealed partial class DialogGuideTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task The_smith_trades_by_keyboard_and_touch_and_the_console_shows_her_memory()
    {
        using var maker = new Maker();
        await WriteGameAsync(maker);
        using var model = new FakeModel { Answer = """{"say": "Short of <b>gold</b>?", "choice": 1}""" };
        using var server = maker.Start("run", "--", "--url", maker.Address, "--npc-model", $"{model.Address}");
        await server.WaitForOutputAsync("/console#key=");

        await using (var ada = await OpenAsync($"{maker.Address}/#Ada", isPhone: false))
        {
            var (keys, box) = (ada.Page.Keyboard, ada.Page.GetByRole(AriaRole.Dialog));
            await box.EvaluateAsync(
                """
                (box) => new MutationObserver(() => {
                  const text = box.querySelector('.lines').textContent;
                  const options = box.querySelectorAll('li').length;
                  if (text.includes('sharpen')) window.paused ??= `${text} ${options} options`;
                }).observe(box, { childList: true, subtree: true })
                """
            );
            await keys.PressAsync("1");
            // The last line and the options follow a <<wait>>.
            await ada.UntilAsync("window.paused === 'Let me sharpen it.… 0 options'");
            await Expect(box).ToContainTextAsync("You have 3 gold left.");
            await keys.PressAsync("ArrowDown");
            await ada.ScreenshotAsync("dialog");
            await keys.PressAsync("Enter");
            await Expect(box.GetByRole(AriaRole.Textbox)).ToBeFocusedAsync();
            await keys.TypeAsync("I need 20 gold");
            await keys.PressAsync("Enter");
            await Expect(box).ToContainTextAsync("Short of <b>gold</b>?");
            Assert.Contains("I need 20 gold", model.LastRequest.ToString(), StringComparison.Ordinal);
            await keys.PressAsync("Escape");
            await Expect(box).ToBeHiddenAsync();
            await ada.UntilAsync("world.conversations.size === 0");
            await ada.Page.EvaluateAsync("world.rob(world.npcs.find((npc) => npc.name === 'Mira').id)");
            Assert.Empty(ada.Errors);
        }

        await using (var bob = await OpenAsync($"{maker.Address}/#Bob", isPhone: true))
        {
            var box = bob.Page.GetByRole(AriaRole.Dialog);
            await box.GetByRole(AriaRole.Button, new() { Name = "Any news?" }).TapAsync();
            await Expect(box).ToContainTextAsync("Ada robbed me.");
            await Expect(box).ToBeInViewportAsync(new() { Ratio = 1 });
            await bob.ScreenshotAsync("dialog-phone");
            await box.GetByRole(AriaRole.Button, new() { Name = "Close" }).TapAsync();
            await Expect(box).ToBeHiddenAsync();
        }

        using var http = new HttpClient { BaseAddress = new Uri(maker.Address) };
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("api/npcs/minds")).StatusCode);
        await using var console = await browser.VisitAsync($"{maker.Address}/console#/modules");
        var panel = console.Page.Locator("[data-module=npcs]");
        await Expect(console.Page.Locator("h1")).ToHaveTextAsync("Sign in to the console");
        await console.ScreenshotAsync("console-locked");
        await console
            .Page.GetByLabel("API key")
            .FillAsync(Regex.Match(server.Output, @"/console#key=([\w-]+)").Groups[1].Value);
        await console.Page.Keyboard.PressAsync("Enter");
        await Expect(panel.Locator("tbody tr"))
            .ToHaveTextAsync([
                new Regex(@"Mirasmithtend the forge.*serverAda robbed me \(-40\)"),
                new Regex(@"Osksmith.*Ada robbed Mira \(-20, a rumour\)"),
            ]);
        await console.ScreenshotAsync("console-npcs", "[data-module=npcs]");

        await AssertSecretsStayAsync(maker);
    }

    private static async Task AssertSecretsStayAsync(Maker maker)
    {
        var folder = Path.Combine(maker.Folder, "browser");
        using (var command = maker.Start("run", "--no-build", "--", "browser", "--out", folder))
            await command.EndsAsync();
        var assemblies = Directory.GetFiles(folder, "*.dll").Select(Path.GetFileName).Order();
        Assert.Equal(["Egregore.Npcs.dll", "MyGame.dll"], assemblies);
        var game = await File.ReadAllBytesAsync(Path.Combine(folder, "MyGame.dll"));
        Assert.Equal(-1, game.AsSpan().IndexOf("serve thieves"u8));
        Assert.Equal(-1, game.AsSpan().IndexOf(Encoding.Unicode.GetBytes("cannot afford")));
    }

    private static async Task WriteGameAsync(Maker maker)
    {
        await maker.NewGameAsync("Egregore.Npcs");
        File.Delete(Path.Combine(maker.Game, "MyGame.cs"));
        var guide = await File.ReadAllTextAsync(Path.Combine(ServerProcess.Root(), "docs/guides/dialogs.md"));
        foreach (Match file in NamedBlock().Matches(guide))
        {
            await File.WriteAllTextAsync(
                Path.Combine(maker.Game, file.Groups["path"].Value),
                file.Groups["text"].Value
            );
        }
        await maker.ChangeAsync("wwwroot/main.js", text =>
            text.Replace("join()", "join({ name: location.hash.slice(1) })") + "window.world = world;\n"
        );
        await maker.ChangeAsync("wwwroot/index.html", _ =>
            """<!doctype html><meta name="viewport" content="width=device-width" />"""
            + """<script type="module" src="main.js"></script>"""
        );
    }

    private async Task<Player> OpenAsync(string address, bool isPhone)
    {
        var player = await browser.VisitAsync(address, isPhone: isPhone);
        await player.UntilAsync("window.world?.players.length >= 3");
        await player.Page.Keyboard.PressAsync("e");
        await Expect(player.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Welcome to the forge.");
        return player;
    }

    /// <summary>A code block below a line that has only its file's path.</summary>
    [GeneratedRegex(@"\n`(?<path>[\w./]+)`:\n\n```\w+\n(?<text>.+?)```", RegexOptions.Singleline)]
    private static partial Regex NamedBlock();
}
