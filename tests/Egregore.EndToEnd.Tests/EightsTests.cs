using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The card game template, created from the packages alone, and played through its page.</summary>
[Trait("Suite", "Full")]
public sealed class EightsTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Started = "Open it in two windows";
    private const string Cards = "[...document.querySelectorAll('.hand .card')].map((card) => card.ariaLabel).join()";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_published_game_is_finished_through_a_crash_and_wins_follow_a_passkey_to_another_profile()
    {
        using var maker = await CreateAsync();
        await maker.PublishAsync("out", "-warnaserror");
        // Its players never link, so browsers get none of the mesh.
        var peer = Directory.GetFiles(
            Path.Combine(maker.Published, "wwwroot", "_egregore"),
            "Egregore.Client.Core.*wasm"
        );
        var code = await File.ReadAllTextAsync(Assert.Single(peer), System.Text.Encoding.Latin1);
        Assert.Contains("ServerSession", code, Ordinal);
        Assert.DoesNotMatch("GossipFlood|LinkChooser|InputMatcher", code);

        var wins = Channel.CreateUnbounded<string>();
        await using var webhook = await ListenAsync(wins.Writer);
        using var provider = await OidcProvider.StartAsync();
        string[] serve =
        [
            .. $"egregore.dll serve MyGame.dll --url {maker.Address}".Split(' '),
            .. $"--set Config:Webhook={webhook.Urls.Single()}".Split(' '),
            .. provider.Arguments,
        ];
        using var first = maker.StartPublished(serve);
        await first.WaitForOutputAsync(Started);
        // Passkeys need a host name.
        var address = maker.Address.Replace("127.0.0.1", "localhost", Ordinal);

        // Ada opens a table, Bob finds it in the list, and Cay follows an invitation.
        await using var ada = await EnterAsync(address, "Ada", isPhone: false);
        await using var bob = await EnterAsync(address, "Bob", isPhone: true);
        await ClickAsync(ada, "New table");
        await ada.Page.GetByLabel("7", new() { Exact = true }).CheckAsync();
        await ada.Page.GetByLabel("60").CheckAsync();
        await ClickAsync(ada, "Open the table");
        await Expect(bob.Page.Locator(".tables")).ToContainTextAsync("7 cards · 60 s");
        await bob.ScreenshotAsync("eights-lobby-phone");
        await ClickAsync(bob, "Join");
        await ada.Page.WaitForURLAsync("**/?room=*");
        await using var cay = await EnterAsync(ada.Page.Url, "Cay", isPhone: true);
        await ClickAsync(cay, "Join the table");
        await Expect(ada.Page.Locator(".seats")).ToContainTextAsync("Cay");
        await Expect(ada.Page.Locator(".seats")).ToContainTextAsync("Bob");
        await ClickAsync(ada, "Deal");

        await using var sam = await EnterAsync(address, "Sam", isPhone: false);
        await Expect(sam.Page.Locator(".tables")).ToContainTextAsync("Playing");
        await ClickAsync(sam, "Watch");
        await Expect(sam.Page.Locator(".others li")).ToHaveCountAsync(3);
        Assert.Equal(0, await sam.Page.EvaluateAsync<int>($"async () => (await {CoinRushPlayer.World}).hands.size"));

        Player[] players = [ada, bob, cay];
        Player[] all = [.. players, sam];
        for (var i = 0; i < 5; i++)
            await MoveAsync(players);
        foreach (var player in players)
            await player.UntilAsync($"(await {CoinRushPlayer.World}).waiting === 0");
        var hands = await Task.WhenAll(players.Select(HandAsync));
        await ada.ScreenshotAsync("eights-round-desktop");
        await bob.ScreenshotAsync("eights-round-phone");

        first.Kill();
        foreach (var player in all)
            await Expect(player.Page.Locator(".toast")).ToContainTextAsync("Trying again");
        using var second = maker.StartPublished(serve);
        foreach (var player in all)
            await Expect(player.Page.Locator(".toast")).ToBeEmptyAsync();
        await cay.Page.ReloadAsync();
        await Expect(cay.Page.Locator(".hand")).ToBeVisibleAsync();
        Assert.Equal(hands, await Task.WhenAll(players.Select(HandAsync)));

        var winner = await FinishRoundAsync(players);
        foreach (var player in all)
            Assert.False(await player.EvaluateAsync<bool>(ThinClientTests.HasRequestedDotnet));
        var name = new[] { "Ada", "Bob", "Cay" }[Array.IndexOf(players, winner)];
        foreach (var other in all.Except([winner]))
            await Expect(other.Page.Locator(".result h1")).ToHaveTextAsync($"{name} wins");
        await Expect(sam.Page.Locator(".result .left")).ToHaveCountAsync(2);
        await winner.ScreenshotAsync("eights-result");
        var announced = await wins.Reader.ReadAsync().AsTask().WaitAsync(Patience.Time);
        Assert.EndsWith($"\"winner\":\"{name}\",\"wins\":1}}", announced, Ordinal);

        var passkeys = await VirtualAuthenticator.AddAsync(winner.Page);
        await ClickAsync(winner, "Leave");
        await ClickAsync(winner, "Add a passkey");
        await ExpectSignedInAsync(winner);
        await using var elsewhere = await EnterAsync(address, name, isPhone: false);
        await Expect(elsewhere.Page.Locator(".leaders li")).ToHaveAttributeAsync("aria-current", "false");
        await passkeys.SyncToAsync(elsewhere.Page);
        // The server ends the guest's session before the page learns its new player.
        await elsewhere.Page.RouteAsync(
            "**/api/account/login",
            async route =>
            {
                await Expect(elsewhere.Page.Locator(".panels")).ToContainTextAsync("plays as another player");
                await route.ContinueAsync();
            },
            new() { Times = 1 }
        );
        await ClickAsync(elsewhere, "Use my passkey");
        await ExpectSignedInAsync(elsewhere);
        await Expect(elsewhere.Page.Locator(".leaders [aria-current=true] b")).ToHaveTextAsync("1");
        await elsewhere.ScreenshotAsync("eights-lobby-desktop");

        var loser = players.First(player => player != winner);
        await ClickAsync(loser, "Leave");
        await OidcProvider.SignInAsync(loser.Page, "button:has-text('Sign in with')", "loser");
        await ExpectSignedInAsync(loser);
        Assert.All(all.Append(elsewhere), player => Assert.Empty(player.Errors));
    }

    [Fact]
    public async Task The_development_server_runs_the_game_and_follows_changes_of_its_page_and_its_rules()
    {
        using var maker = await CreateAsync();
        await maker.RunAsync("build", "MyGame", "-warnaserror");
        var page = Path.Combine(maker.Game, "page");
        string[] dev = [.. $"run dev -- --host 127.0.0.1 --port {new Uri(maker.Address).Port}".Split(' ')];
        using (var vite = new MakerCommand(maker.Folder, page, dev, "npm"))
        {
            await vite.WaitForOutputAsync("ready in");
            await using var ada = await EnterAsync(maker.Address, "Ada", isPhone: false);
            // The server is still being built, so the page abandons the lobby's join for this one.
            await ClickAsync(ada, "Play with bots");
            await vite.WaitForOutputAsync(Started);
            await ada.UntilAsync("document.querySelectorAll('.place:not(.empty)').length === 3");

            await maker.ChangeAsync("page/src/Room.tsx", text => text.Replace(">Leave<", ">Go home<", Ordinal));
            await Expect(ada.Page.Locator("nav")).ToContainTextAsync("Go home");
            await maker.ChangeAsync("MyGame.cs", text => text.Replace("void Draw(", "void Fish(", Ordinal));
            await vite.WaitForOutputAsync("Applied in");
            await ada.UntilAsync($"document.querySelector('.seats') && 'fish' in (await {CoinRushPlayer.World})");
            Assert.Empty(ada.Errors);
        }

        // The page still calls the old reducer.
        using var build = maker.Start("build");
        await build.WaitForOutputAsync("Property 'draw' does not exist on type 'World'");
    }

    private static async Task<Maker> CreateAsync()
    {
        var maker = new Maker();
        await maker.NewFromTemplateAsync("egregore-eights");
        return maker;
    }

    /// <summary>A server that passes on the bodies of the requests that it gets.</summary>
    private static async Task<WebApplication> ListenAsync(ChannelWriter<string> bodies)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.MapPost("/", async (HttpRequest request) =>
            bodies.TryWrite(await new StreamReader(request.Body).ReadToEndAsync())
        );
        await app.StartAsync();
        return app;
    }

    private async Task<Player> EnterAsync(string address, string name, bool isPhone)
    {
        var player = await browser.VisitAsync(address, isPhone: isPhone);
        if (!isPhone)
            await player.Page.SetViewportSizeAsync(1280, 800);
        return await NameAsync(player, name);
    }

    internal static async Task<Player> NameAsync(Player player, string name)
    {
        await player.Page.EmulateMediaAsync(new() { ReducedMotion = ReducedMotion.Reduce });
        await player.Page.GetByLabel("Your name").FillAsync(name);
        await player.Page.GetByLabel("Your name").BlurAsync();
        return player;
    }

    internal static Task ClickAsync(Player player, string button) =>
        player.Page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    internal static Task ExpectSignedInAsync(Player player) =>
        Expect(player.Page.Locator(".account")).ToContainTextAsync("You are signed in");

    /// <summary>Plays until a player has won, and returns that player.</summary>
    internal static async Task<Player> FinishRoundAsync(Player[] players)
    {
        for (var moves = 0; ; moves++)
        {
            Assert.True(moves < 500, "the round does not end");
            if (await MoveAsync(players) is { } winner)
                return winner;
        }
    }

    private static Task<string> HandAsync(Player player) => player.EvaluateAsync<string>(Cards);

    /// <summary>
    /// The player whose turn it is plays or draws: by keyboard on a desktop, and by touch on a phone. Returns the
    /// winner instead if the round is over.
    /// </summary>
    private static async Task<Player?> MoveAsync(Player[] players)
    {
        using var timeout = new CancellationTokenSource(Patience.Time);
        for (var i = 0; ; await Task.Delay(10, timeout.Token))
        {
            var player = players[i++ % players.Length];
            if (await player.Page.IsVisibleAsync(".result.own"))
                return player;
            if (!await player.Page.IsVisibleAsync(".hand.own"))
                continue;

            var before = await HandAsync(player);
            var isPhone = player.Page.ViewportSize!.Width < 500;
            await PressAsync(".hand button:enabled, .deck.needed");
            var hasMoved = $"{Cards} !== '{before}'";
            await player.UntilAsync($"{hasMoved} || document.querySelector('.suits')");
            if (await player.Page.IsVisibleAsync(".suits"))
                await PressAsync(".suits button");
            await player.UntilAsync(hasMoved);
            return null;

            // The page moves the focus by itself. Only a card's corner is not covered by its neighbour.
            async Task PressAsync(string selector)
            {
                if (isPhone)
                {
                    await player
                        .Page.Locator(selector)
                        .First.TapAsync(
                            new()
                            {
                                Position = new() { X = 16, Y = 24 },
                            }
                        );
                    return;
                }

                await player.UntilAsync($"document.activeElement.matches('{selector}')");
                await player.Page.Keyboard.PressAsync("ArrowRight");
                await player.Page.Keyboard.PressAsync("Enter");
            }
        }
    }
}
