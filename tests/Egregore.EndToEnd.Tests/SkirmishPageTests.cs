using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The start screen, chat and ping of <c>/modules/ui.js</c>, and Skirmish on a phone.</summary>
[Trait("Suite", "Full")]
public sealed class SkirmishPageTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string World = $"(await {CoinRushPlayer.World})";

    [Fact]
    public async Task Players_meet_by_the_room_list_and_by_a_quick_match_and_chat()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Skirmish"));
        await using var ada = await browser.VisitAsync(server.Address + "/?room=p-7km2qx4hna");
        await ada.Page.SetViewportSizeAsync(800, 500);
        await using var bob = await browser.VisitAsync(server.Address, isPhone: true);
        await ada.Page.FillAsync("#name", "Ada");
        await bob.Page.FillAsync("#name", "Bob");

        // An invitation that has expired leads to the other choices.
        await ada.Page.GetByText("Join the room").ClickAsync();
        await Expect(ada.Page.Locator("#start .problem")).ToBeVisibleAsync();
        await EnterAsync(ada, "New room");
        await Expect(bob.Page.Locator("#start li").Last).ToHaveTextAsync("Ada's room1/16");
        await EnterAsync(bob, "Ada's room");
        Assert.Equal(ada.Page.Url, bob.Page.Url);
        await Expect(bob.Page.Locator(".egregore-ping")).ToContainTextAsync(new Regex(@"\d ms"));

        // The N in the text would open the menu, if the game got the keys.
        const string Text = "No <b>mercy</b>";
        await ada.Page.Keyboard.PressAsync("Enter");
        await ada.Page.Keyboard.TypeAsync(Text + "\n");
        await Expect(bob.Page.GetByRole(AriaRole.Log)).ToHaveTextAsync($"Ada {Text}");
        await Expect(ada.Page.Locator("#menu")).ToBeHiddenAsync();
        await bob.Page.GetByRole(AriaRole.Button, new() { Name = "Chat" }).TapAsync();
        await bob.Page.Keyboard.TypeAsync("Hello\n");
        await Expect(ada.Page.GetByRole(AriaRole.Log)).ToContainTextAsync("Bob Hello");

        var room = ada.Page.Url;
        foreach (var (player, name) in new[] { (ada, "Ada"), (bob, "Bob") })
        {
            await player.Page.ClickAsync("#open-menu");
            await player.Page.ClickAsync("#leave");
            await Expect(player.Page.Locator("#name")).ToHaveValueAsync(name);
            await EnterAsync(player, "Quick match");
        }
        Assert.Equal(ada.Page.Url, bob.Page.Url);
        Assert.NotEqual(room, ada.Page.Url);
        Assert.All([ada, bob], player => Assert.Empty(player.Errors));
    }

    [Fact]
    public async Task On_an_upright_phone_both_thumbs_point_up_towards_the_other_team()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Skirmish"));
        await using var bob = await browser.VisitAsync(server.Address + "/?name=Bob", isPhone: true);
        await Expect(bob.Page.Locator("#banner")).ToContainTextAsync("Blue");
        await bob.UntilAsync($"{World}.fighters.get(0)?.health > 0 && (window.start = {World}.me.x)");
        await bob.Page.EvaluateAsync(
            $"async () => void {World}.onShot((shot) => shot.seat === 0 && (window.shot = shot))"
        );

        var screen = await bob.Page.Context.NewCDPSessionAsync(bob.Page);
        foreach (var (type, y) in new[] { ("touchStart", 680), ("touchMove", 620) })
        {
            var thumbs = new[] { (Id: 0, X: 80), (Id: 1, X: 310) }.Select(one => new
            {
                id = one.Id,
                x = one.X,
                y,
            });
            await screen.SendAsync(
                "Input.dispatchTouchEvent",
                new() { ["type"] = type, ["touchPoints"] = thumbs.ToArray() }
            );
        }

        await bob.UntilAsync($"{World}.me.x > start + 1");
        await bob.UntilAsync("window.shot && Math.cos((shot.angle / 65536) * 2 * Math.PI) > Math.SQRT1_2");
        Assert.Empty(bob.Errors);
    }

    private static async Task EnterAsync(Player player, string choice)
    {
        await player.Page.Locator("#start").GetByText(choice).ClickAsync();
        await Expect(player.Page.Locator("#open-menu")).ToBeVisibleAsync();
    }
}
