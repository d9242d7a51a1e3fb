using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The arena's village, played in a browser.</summary>
[Trait("Suite", "Full")]
public sealed class VillageTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    [Fact]
    public async Task A_player_trades_and_finishes_a_quest_and_the_smith_survives_the_death_of_her_host()
    {
        using var village = await ArenaVillage.StartAsync();
        using var host = CommandProcess.CloudWorker(village.Server);
        await using var ada = await browser.OpenAsync(village.Server.Address, "Ada");
        var (page, gold) = (ada.Page, ada.Page.Locator("#gold"));
        await Expect(page.Locator("#goal")).ToContainTextAsync("pickaxe");
        await Expect(gold).ToHaveTextAsync("8");

        await UntilSmithThinksAsync(village, "cloud worker");
        await village.SetHourAsync(6);
        await ArenaVillage.TalkAsync(ada, "Mira", "Buy a pickaxe");
        await Expect(gold).ToHaveTextAsync("3");
        await Expect(page.Locator("#item-pickaxe")).ToBeVisibleAsync();
        await ArenaVillage.TalkAsync(ada, "Odo", "Do you have work?", "I will do it.");
        await Expect(page.Locator("#goal-count")).ToHaveTextAsync("0 / 3");

        await village.SetHourAsync(6);
        await UntilSmithThinksAsync(village, "cloud worker");
        host.Kill();
        await UntilSmithThinksAsync(village, "server");
        // She works at x = -6.5 and x = -3.5 alternately, and each walk takes a new thought. The page has one Mira.
        var mira = ArenaVillage.Npc("Mira");
        foreach (var end in (string[])["< -5.5", "> -4.5", "< -5.5"])
            await ada.UntilAsync($"{mira}.x {end}");
        Assert.Equal(1, await ada.EvaluateAsync<int>("egregore.npcs().filter((npc) => npc.name === 'Mira').length"));

        await ArenaVillage.WalkAsync(ada, "({ x: 11, z: 4.5 })", within: 0.7);
        for (var dug = 1; dug <= 3; dug++)
        {
            await ada.UntilAsync(
                """
                [[22.5, 6.5], [21.5, 6.5], [22.5, 7.5], [21.5, 7.5]].some(([y, z]) => {
                  if (egregore.block(13, y, z) === 0) return false;
                  const me = egregore.position();
                  const [dx, dy, dz] = [13.1 - me.x, y - me.y - 1.62, z - me.z];
                  egregore.look(Math.atan2(-dx, -dz), Math.atan2(dy, Math.hypot(dx, dz)));
                  return true;
                }) && egregore.target()?.kind === 2
                """
            );
            await page.Keyboard.PressAsync("e");
            await Expect(page.Locator("#item-stone")).ToHaveTextAsync($"{dug}");
        }

        await ArenaVillage.TalkAsync(ada, "Odo", "It is done.", "Do you have work?", "I will do it.");
        await Expect(gold).ToHaveTextAsync("15");
        // Blocks snap onto the fence, wherever she aims.
        await village.SetHourAsync(6);
        await ArenaVillage.WalkAsync(ada, "({ x: 7.5, z: 9.5 })", within: 1);
        await ada.UntilAsync(
            "(egregore.look(0, 1), egregore.act('place'), parseInt(window['goal-count'].innerText) >= 2)"
        );
        await village.SetHourAsync(6);
        await ArenaVillage.TalkAsync(ada, "Mira");
        await Expect(page.Locator(".egregore-dialog")).ToContainTextAsync("How is the pickaxe, Ada?");
        Assert.InRange(await ada.EvaluateAsync<int>("egregore.stats().sounds"), 1, int.MaxValue);
        Assert.Empty(ada.Errors);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_goal_shows_within_five_seconds_and_the_server_takes_a_mind_back_within_two()
    {
        using var village = await ArenaVillage.StartAsync();
        using var host = CommandProcess.CloudWorker(village.Server);
        await using var ada = await browser.OpenAsync(village.Server.Address, "Ada");
        await Expect(ada.Page.Locator("#goal")).ToContainTextAsync("pickaxe", new() { Timeout = 5_000 });
        await village.SetHourAsync(6);
        await UntilSmithThinksAsync(village, "cloud worker");

        var sinceKill = Stopwatch.StartNew();
        host.Kill();
        await UntilSmithThinksAsync(village, "server");

        Assert.InRange(sinceKill.ElapsedMilliseconds, 0, 2_000);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_guest_adds_a_passkey_and_finds_its_purchase_on_a_phone_after_a_restart()
    {
        using var village = await ArenaVillage.StartAsync();
        await using var ada = await browser.OpenAsync(village.Server.Address, "Ada");
        var passkeys = await VirtualAuthenticator.AddAsync(ada.Page);
        await village.SetHourAsync(6);
        await ArenaVillage.TalkAsync(ada, "Mira", "Buy a pickaxe");
        await Expect(ada.Page.Locator(".egregore-dialog")).ToBeHiddenAsync();
        await ada.Page.DispatchEventAsync("#open-menu", "click");
        await ada.ScreenshotAsync("arena-account-guest");
        await ada.Page.ClickAsync("#add-passkey");
        await Expect(ada.Page.Locator("#menu-account .signed-in")).ToBeVisibleAsync();

        await using var phone = await browser.VisitAsync($"{village.Server.Address}/?draw=off", isPhone: true);
        await passkeys.SyncToAsync(phone.Page);
        await ada.Page.CloseAsync();
        await village.Server.KillAsync();
        await village.Server.RestartAsync("--set", "Config:Village=on");
        await phone.Page.ReloadAsync();
        await phone.ScreenshotAsync("arena-account-start");
        await phone.Page.TapAsync("#use-passkey");
        await Expect(phone.Page.Locator("#start-account .signed-in")).ToBeVisibleAsync();
        await phone.EnterAsync("Ada");

        await Expect(phone.Page.Locator("#gold")).ToHaveTextAsync("3");
        await Expect(phone.Page.Locator("#item-pickaxe")).ToBeVisibleAsync();
        await phone.Page.TapAsync("#open-menu");
        await phone.ScreenshotAsync("arena-account-menu");
        await phone.Page.TapAsync("#menu-account .signed-in a");
        await Expect(phone.Page.Locator("#devices li")).ToHaveCountAsync(2);
    }

    [Fact]
    public async Task A_phone_shows_the_goal_with_nothing_covered_and_chats_with_a_keyboard()
    {
        using var village = await ArenaVillage.StartAsync();
        await using var ada = await browser.OpenOnPhoneAsync(village.Server.Address, "Ada");
        await using var bob = await browser.OpenAsync(village.Server.Address, "Bob");
        await Expect(ada.Page.Locator("#goal")).ToBeVisibleAsync();
        await Expect(bob.Page.Locator("#helping summary")).ToBeVisibleAsync();
        await Expect(ada.Page.Locator("#helping summary")).ToBeAttachedAsync();
        await Expect(ada.Page.Locator("#helping")).ToBeHiddenAsync();

        await ada.Page.TapAsync("#open-chat");
        await ada.Page.Keyboard.TypeAsync("<b>Hello</b>");
        await ada.Page.TapAsync("#chat-form button");
        await Expect(bob.Page.Locator("#chat-log p")).ToHaveTextAsync("Ada <b>Hello</b> Mute");
        // These letters are also keys of the game.
        await bob.Page.Keyboard.PressAsync("Enter");
        await bob.Page.Keyboard.TypeAsync("help");
        await bob.Page.Keyboard.PressAsync("Enter");
        await Expect(ada.Page.Locator("#chat-log p").Last).ToHaveTextAsync("Bob help Mute");
        await Expect(bob.Page.Locator("#help")).ToBeHiddenAsync();

        await ada.Page.TapAsync("#open-chat");
        await ada.Page.TapAsync("#chat-log button");
        await ada.Page.EvaluateAsync($"async () => (await {CoinRushPlayer.World}).onSay(() => (window.heard = true))");
        await bob.Page.EvaluateAsync($"async () => (await {CoinRushPlayer.World}).say('Spam')");
        await ada.UntilAsync("window.heard");
        await Expect(ada.Page.Locator("#chat-log p").Last).ToHaveTextAsync("Bob help Unmute");
        await ada.Page.Keyboard.PressAsync("Escape");

        foreach (var (width, height) in ((int, int)[])[(390, 780), (780, 390), (1280, 720)])
        {
            await ada.Page.SetViewportSizeAsync(width, height);
            Assert.Empty(await ada.EvaluateAsync<string[]>(Overlaps));
        }

        // On a short screen, the menu and the help open scrolled to the top.
        await ada.Page.SetViewportSizeAsync(740, 360);
        await ada.Page.TapAsync("#open-menu");
        await Expect(ada.Page.Locator("#menu-title")).ToBeInViewportAsync();
        await ada.Page.TapAsync("#menu-help");
        await Expect(ada.Page.Locator("#help-title")).ToBeInViewportAsync();
        await Expect(ada.Page.Locator("#help-touch")).ToBeInViewportAsync();
        Assert.Empty(ada.Errors);
    }

    /// <summary>The parts of the HUD that cover each other or leave the screen.</summary>
    private const string Overlaps = """
        ['status', 'goal', 'corner', 'helping', 'chat', 'toasts', 'stick', 'touch-buttons', 'hotbar']
          .map((id) => [id, document.getElementById(id).getBoundingClientRect()])
          .flatMap(([id, a], i, all) => [
            ...(a.left < 0 || a.right > innerWidth || a.bottom > innerHeight ? [`${id} at ${innerWidth}`] : []),
            ...all.slice(0, i)
              .filter(([, b]) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
              .map(([other]) => `${id} and ${other} at ${innerWidth}`),
          ])
        """;

    /// <summary>Waits until the server has applied a decision of the smith that this host has made.</summary>
    private static async Task UntilSmithThinksAsync(ArenaVillage village, string host)
    {
        using var timeout = new CancellationTokenSource(Patience.Time);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await timer.WaitForNextTickAsync(timeout.Token))
        {
            var minds = await village.Operator.GetFromJsonAsync<JsonElement>("api/npcs/minds?find=smith");
            var smith = Assert.Single(minds.GetProperty("npcs").EnumerateArray());
            var isOnHost = smith.GetProperty("host").GetString()!.Contains(host, StringComparison.Ordinal);
            if (isOnHost && smith.GetProperty("plan").GetArrayLength() > 0)
                return;
        }
    }
}
