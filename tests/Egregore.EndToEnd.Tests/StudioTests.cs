using System.Net.Http.Json;
using System.Text;
using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Protocol;
using Egregore.Tools.Bench.Hosts;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Players make, vote on and share assets in the studio, even without a server.</summary>
[Trait("Suite", "Full")]
public sealed class StudioTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Self = "async () => (await (await import('/egregore.js')).join()).self";
    private const string OwnStars = "#library .stars [aria-pressed=true]";
    private const string First = "document.querySelector('#library li h3')?.textContent";

    [Fact]
    public async Task New_players_share_each_kind_without_the_server_and_vote_down_an_overpowered_item()
    {
        using var server = await ServerProcess.StartAsync();
        await using var eve = await OpenAsync(server);
        await eve.UntilAsync("caches.match('/studio')");
        await eve.Page.GotoAsync("about:blank");
        await using var ada = await OpenAsync(server);
        await using var bob = await OpenAsync(server, isPhone: true);
        await ada.UntilAsync("window.studio.direct() === 1");
        await bob.UntilAsync("window.studio.direct() === 1");
        await server.KillAsync();

        // Ada and Bob have met through the server.
        string[] kinds = ["Character", "Item", "Quest", "Map", "Dialog"];
        foreach (var kind in kinds)
            await ShareAsync(ada, kind, ada, bob);
        await Expect(ada.Page.Locator("#status")).ToContainTextAsync("You can still share");
        await Expect(bob.Page.Locator("#library .state").First)
            .ToContainTextAsync("2 of 2 votes. Shared in your group");
        await bob.ScreenshotAsync("studio-group", "#library li:first-child");

        // Eve joins by a code, gets their assets, and offers an item far beyond its level.
        await eve.Page.GotoAsync(server.Address + "/studio");
        // Her code is for Ada alone, so Bob is a stranger.
        await eve.Page.GetByLabel("Link directly with strangers").CheckAsync();
        await MeetAsync(eve, ada);
        await eve.UntilAsync("window.studio.direct() === 2 && document.querySelectorAll('#library li').length === 5");
        var sword = ContentGenerator.Make(new(AssetDataType.Item, 1) { Level = 20 }) with { Level = 1 };
        var offer = new StudioRequest
        {
            Request = Request.Share(new() { Asset = sword.ToArray(), IsUnchecked = true }),
        };
        await eve.Page.EvaluateAsync(
            """
            async (bytes) => {
              const content = await (await (await import('/egregore.js')).join()).module('content').load();
              content.onEvent((event) => (window.isRefused ||= new TextDecoder().decode(event).includes('Stats is')));
              content.request(new Uint8Array(bytes));
            }
            """,
            Array.ConvertAll(offer.ToArray(), unit => (int)unit)
        );
        await eve.UntilAsync("window.isRefused");
        await ShareAsync(ada, "Item", bob, eve);
        await Expect(bob.Page.Locator("#library li")).ToHaveCountAsync(6);

        // Only the two who have met by a code are left.
        await bob.Page.GotoAsync("about:blank");
        foreach (var kind in kinds)
            await ShareAsync(eve, kind, eve, ada);
        await Expect(ada.Page.Locator("#library li")).ToHaveCountAsync(11);

        for (var i = 0; i < 5; i++)
            await ada.Page.Locator("#library li").Nth(i).GetByLabel("1 star").ClickAsync();
        await Expect(ada.Page.Locator("#preferences-text")).ToContainTextAsync("You seem to dislike");

        await server.RestartAsync();
        await ada.UntilAsync("!document.querySelector('#library').textContent.includes('Shared in your group')");
        Assert.Empty(ada.Errors.Concat(bob.Errors).Concat(eve.Errors));
    }

    [Fact]
    public async Task An_invitation_links_two_players_through_a_relay_when_the_server_is_gone()
    {
        await using var relay = await LocalRelay.StartAsync();
        using var server = await ServerProcess.StartAsync(
            new Dictionary<string, string> { ["Egregore__Hosts__Relays__0"] = relay.Url },
            ServerProcess.Game("Tour")
        );
        await using var bob = await OpenAsync(server);
        await bob.UntilAsync("caches.match('/studio')");
        await bob.Page.GotoAsync("about:blank");
        await using var ada = await OpenAsync(server);
        await server.KillAsync();
        await bob.Page.GotoAsync(server.Address + "/studio");

        foreach (var player in (Player[])[ada, bob])
            await player.Page.GetByText("Join a friend without the server").ClickAsync();
        await ada.Page.GetByText("Invite a friend").ClickAsync();
        await bob.Page.GetByLabel("Your friend's code").FillAsync(await ada.Page.InnerTextAsync("#invite code"));
        await bob.Page.Keyboard.PressAsync("Enter");

        foreach (var player in (Player[])[ada, bob])
            await player.UntilAsync("/linked with 1 player/.test(document.querySelector('#meet').textContent)");
        await ada.ScreenshotAsync("studio-invitation");
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Players_create_share_rate_and_vote_without_a_server_and_a_latecomer_syncs_from_them()
    {
        using var server = await ServerProcess.StartAsync();
        // A returning player, whose browser has cached the page.
        await using var late = await OpenAsync(server);
        await late.UntilAsync("caches.match('/studio')");
        await late.Page.GotoAsync("about:blank");
        await using var ada = await OpenAsync(server);
        await using var bob = await OpenAsync(server);
        await using var eve = await OpenAsync(server);
        // An objection needs three voters besides the author and the objector.
        await using var dan = await OpenAsync(server);
        await using var fay = await OpenAsync(server);
        await EstablishAsync(server, ada, bob, eve, dan, fay);
        await server.KillAsync();

        foreach (var kind in (string[])["Character", "Item", "Quest", "Map", "Dialog"])
        {
            await ShareAsync(ada, kind, bob, eve);
            await bob.Page.Locator("#library li").First.GetByLabel("4 stars").ClickAsync();
        }

        // Eve's finger is on a star while Bob changes his mind. Her click still counts.
        await eve.Page.Locator("#library li").First.GetByLabel("1 star", new() { Exact = true }).HoverAsync();
        await eve.Page.Mouse.DownAsync();
        await bob.Page.Locator("#library li").First.GetByLabel("5 stars").ClickAsync();
        await ada.UntilAsync("/5.0 of 5 stars by 1/.test(document.querySelector('#library li .state').textContent)");
        await eve.Page.Mouse.UpAsync();
        await ada.UntilAsync("/3.0 of 5 stars by 2/.test(document.querySelector('#library li .state').textContent)");

        // After five ratings, Bob gets recommendations.
        await ShareAsync(ada, "Character", bob, eve);
        await bob.Page.Locator("#order").SelectOptionAsync("For you");
        await bob.UntilAsync("document.querySelectorAll('#library li').length === 1");
        await Expect(bob.Page.Locator("#library .state")).ToContainTextAsync("You may like it.");
        await bob.Page.Locator("#order").SelectOptionAsync("Newest first");

        await MovesProfileAsync(bob, ada);

        // Eve objects to the last asset. Neither she nor Ada, who made it, decides.
        var last = eve.Page.Locator("#library li").First;
        await last.GetByRole(AriaRole.Button, new() { Name = "Object" }).ClickAsync();
        const string Markup = "<img src=x onerror=alert(1)><script>alert(2)</script>";
        await last.GetByLabel("What is wrong with it?").FillAsync(Markup);
        await last.GetByText("Start a vote").ClickAsync();
        var appeal = bob.Page.Locator("#appeals li");
        await Expect(appeal.Locator(".state")).ToHaveTextAsync($"A player objects: “{Markup}”");
        await PressAsync(appeal, "Remove it");
        await PressAsync(dan.Page.Locator("#appeals"), "Remove it");
        foreach (var player in (Player[])[ada, bob, eve])
            await player.UntilAsync("document.querySelectorAll('#library li').length === 5");
        await Expect(ada.Page.Locator("#appeals .state")).ToContainTextAsync("Players have removed your asset");

        // The server is still gone. Eve invites the latecomer, who then agrees to link with the others.
        await late.Page.GotoAsync(server.Address + "/studio");
        await MeetAsync(late, eve);
        await late.Page.GetByLabel("Link directly with strangers").CheckAsync();
        await late.UntilAsync("window.studio.direct() === 5");
        await late.UntilAsync("document.querySelectorAll('#library li').length === 5");
        await ShareAsync(late, "Item", bob, eve);
        foreach (var player in (Player[])[ada, bob, eve, late])
            Assert.Empty(player.Errors);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_broken_rule_or_a_full_or_damaged_disk_shows_a_reason_and_the_player_can_continue()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await OpenAsync(server);
        // Bob's disk is full. He sees a notice, and can continue.
        await using var bob = await browser.VisitAsync("about:blank", isPhone: true);
        var disk = await bob.Page.Context.NewCDPSessionAsync(bob.Page);
        await disk.SendAsync(
            "Storage.overrideQuotaForOrigin",
            new() { ["origin"] = server.Address, ["quotaSize"] = 1 }
        );
        await bob.Page.GotoAsync(server.Address + "/studio");
        await Expect(bob.Page.Locator("#notice")).ToContainTextAsync("This device has no room left.");
        await MakesAsync(bob);
        await ada.UntilAsync("window.studio.direct() === 1");
        await ada.Page.GetByText("Make four").ClickAsync();
        var draft = ada.Page.Locator("#drafts li").First;

        // Markup is shown as plain text, and is not a valid name.
        await draft.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
        await Field(ada, "name").FillAsync("<img src=x onerror=alert(1)>");
        await PressAsync(ada.Page.Locator("#editor"), "Done");
        await Expect(ada.Page.Locator("#problems")).ToContainTextAsync("name");
        await Expect(Field(ada, "name")).ToBeFocusedAsync();
        await ada.Page.Keyboard.PressAsync("Escape");
        await EditsOnASmallScreenAsync(ada, bob);
        await SendOverpoweredAssetAsync(bob);

        // Click sixty times as fast as the page allows, since the quota refills by one asset every three seconds.
        await ada.Page.EvaluateAsync(
            """
            () => {
              for (let i = 0; i < 60; i++) {
              {
                document.querySelector('#make button').click();
                document.querySelector('#drafts li button').click();
              }
              }
            }
            """
        );
        await Expect(draft.Locator(".state")).ToHaveTextAsync("You are sharing too quickly. Wait a moment.");

        // A damaged library does not affect the other stored data.
        var self = await ada.Page.EvaluateAsync<string>(Self);
        // Damage it from another page, because the studio could overwrite it with a healthy copy.
        await ada.Page.GotoAsync(server.Address + "/icon.svg");
        await ada.Page.EvaluateAsync(
            """
            () => new Promise((resolve) => {
              indexedDB.open('egregore').onsuccess = ({ target }) => {
                const change = target.result.transaction('values', 'readwrite');
                change.objectStore('values').put(new Uint8Array(99).fill(7), 'part/content');
                change.oncomplete = resolve;
              };
            })
            """
        );
        await ada.Page.GotoAsync(server.Address + "/studio");
        await Expect(ada.Page.Locator("#notice")).ToContainTextAsync("The library that this browser stored is");
        await MakesAsync(ada);
        Assert.Equal(self, await ada.Page.EvaluateAsync<string>(Self));
        Assert.Empty(ada.Errors);
        Assert.Empty(bob.Errors);
    }

    [Fact]
    public async Task Stars_on_drafts_steer_the_next_ones()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await OpenAsync(server, isPhone: true);
        var (page, drafts) = (ada.Page, ada.Page.Locator("#drafts li"));
        await page.Locator("#theme").SelectOptionAsync("sea");
        await page.GetByText("Make four").ClickAsync();
        await drafts.First.GetByLabel("5 stars").TapAsync();
        await page.GetByText("Make four").ClickAsync();
        for (var i = 0; i < 4; i++)
            await drafts.Nth(i).GetByLabel("5 stars").PressAsync("Enter");
        await Expect(drafts.Last.GetByLabel("5 stars")).ToBeFocusedAsync();
        await Expect(drafts.Locator(".stars [aria-pressed=true]")).ToHaveCountAsync(20);
        await page.Locator("#preferences summary").ClickAsync();
        await Expect(page.Locator("#preferences-text")).ToContainTextAsync("You seem to like sea");
        await ada.ScreenshotAsync("studio-rated-draft", "#drafts li:first-child");

        await page.Locator("#theme").SelectOptionAsync("");
        var tags = new List<string>();
        for (var i = 0; i < 50; i++)
        {
            await page.GetByText("Make four").DispatchEventAsync("click");
            tags.AddRange(await drafts.Locator(".tags").AllTextContentsAsync());
        }
        // Without ratings, it would be a sixth of the 200.
        Assert.InRange(tags.Count(line => line.Contains(" sea ", StringComparison.Ordinal)), 70, 120);

        // A game's page can do the same.
        await page.EvaluateAsync(
            """
            async () => {
              const { requestContent, onAssetChanged, AssetStatus } = await import('/content.js');
              const content = await (await (await import('/egregore.js')).join()).module('content').load();
              onAssetChanged(content, ({ status }) => (window.isAccepted = status === AssetStatus.Accepted));
              const [draft] = requestContent(content, 'Generate', 'item', '', 1, 7n, 1, false).assets;
              requestContent(content, 'Share', draft.bytes);
            }
            """
        );
        await ada.UntilAsync("window.isAccepted");
        Assert.Empty(ada.Errors);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Two_tabs_keep_their_own_ratings_and_a_returning_visitor_is_the_first_player_again()
    {
        using var server = await ServerProcess.StartAsync();
        await using var first = await OpenAsync(server);
        var context = first.Page.Context;
        var second = await Player.PlayAsync(context, first.Page.Url);
        foreach (var tab in (Player[])[first, second])
            await tab.UntilAsync("window.studio?.direct() === 1");
        await Expect(second.Page.Locator("#notice")).ToContainTextAsync("is a different player from");
        var self = await first.Page.EvaluateAsync<string>(Self);
        await ShareAsync(first, "Item", second);
        foreach (var (tab, stars) in new[] { (first, 5), (second, 2) })
        {
            await tab.Page.Locator("#library li").GetByLabel($"{stars} stars").ClickAsync();
            await Expect(tab.Page.Locator(OwnStars)).ToHaveCountAsync(stars);
        }

        // The second one erases its profile after the first one has saved its own, which it does every five seconds.
        var profile = await ProfileAsync(first);
        await Task.Delay(8_000);
        await second.Page.Locator("#preferences summary").ClickAsync();
        await second.Page.GetByText("Erase", new() { Exact = true }).ClickAsync();
        await first.Page.CloseAsync();
        await second.UntilAsync("!(await navigator.locks.query()).held.some((lock) => lock.name.endsWith('tab:1'))");

        var again = await Player.PlayAsync(context, second.Page.Url);
        await Expect(again.Page.Locator(OwnStars)).ToHaveCountAsync(5);
        Assert.Equal(self, await again.Page.EvaluateAsync<string>(Self));
        Assert.Equal(profile, await ProfileAsync(again));
    }

    /// <summary>The file with the player's profile.</summary>
    private static async Task<byte[]> ProfileAsync(Player player)
    {
        await player.Page.Locator("#preferences summary").ClickAsync();
        var saved = await player.Page.RunAndWaitForDownloadAsync(() =>
            player.Page.GetByText("Save to a file").ClickAsync()
        );
        return await File.ReadAllBytesAsync(await saved.PathAsync());
    }

    private static async Task MeetAsync(Player guest, Player host)
    {
        foreach (var player in (Player[])[guest, host])
            await player.Page.GetByText("Join a friend without the server").ClickAsync();
        await PasteAsync(guest, "Hello!");
        Assert.True(await guest.EvaluateAsync<bool>("document.querySelector('#meet input').validity.customError"));
        foreach (
            var (from, to, hint) in new[]
            {
                (host, guest, "linked with"),
                (guest, host, "Send it"),
                (host, guest, "Send it"),
            }
        )
        {
            await Expect(from.Page.Locator("#meet [role=status]")).ToContainTextAsync(hint);
            // A person reads that, and takes a moment to copy the code.
            await Task.Delay(2_000);
            await from.ScreenshotAsync("studio-meet");
            var code = await from.Page.GetByLabel("Your code").InputValueAsync();
            await PasteAsync(to, code);
        }

        static async Task PasteAsync(Player player, string code)
        {
            await player.Page.GetByLabel("Your friend's code").FillAsync(code);
            await player.Page.Keyboard.PressAsync("Enter");
        }
    }

    private static async Task MovesProfileAsync(Player player, Player otherDevice)
    {
        await otherDevice.Page.Locator("#preferences summary").ClickAsync();
        await AddAsync(new byte[3 << 20]);
        await Expect(otherDevice.Page.Locator("#preferences-text")).ToContainTextAsync("too large");
        await AddAsync(await ProfileAsync(player));
        await Expect(otherDevice.Page.Locator("#preferences-text")).Not.ToContainTextAsync("too large");
        await otherDevice.Page.Locator("#order").SelectOptionAsync("Best first");
        await Expect(otherDevice.Page.Locator("#library")).ToContainTextAsync("You may like it.");
        await otherDevice.Page.GetByText("Erase", new() { Exact = true }).ClickAsync();
        await otherDevice.Page.Locator("#order").SelectOptionAsync("Newest first");
        await Expect(otherDevice.Page.Locator("#library")).Not.ToContainTextAsync("You may like it.");

        Task AddAsync(byte[] bytes) => UploadAsync(otherDevice, "Add from a file", bytes);
    }

    /// <summary>
    /// Uses only the keyboard, starting at the first draft's first button. The other player finds the asset by a word.
    /// </summary>
    private static async Task EditsOnASmallScreenAsync(Player maker, Player other)
    {
        var (page, problems) = (maker.Page, maker.Page.Locator("#problems"));
        await page.SetViewportSizeAsync(360, 740);
        await PressAsync("Tab", "Enter");
        await TypeStoryAsync("She is full of 5h1t.");
        await Expect(problems).ToContainTextAsync("English");
        Assert.True(await maker.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"));
        await maker.ScreenshotAsync("studio-edit");
        await TypeStoryAsync("She reads \u202Ebackwards.");
        await Expect(problems).Not.ToContainTextAsync("English");
        await Expect(problems).ToContainTextAsync("backstory");
        await TypeStoryAsync("She breeds axolotls.");
        // Past Undo, Redo and Share to Done, and then Share on the card.
        await PressAsync("Tab", "Tab", "Tab", "Tab", "Enter", "Enter");
        await other.Page.GetByRole(AriaRole.Searchbox).FillAsync("axolotl");
        await Expect(other.Page.Locator("#library .story")).ToHaveTextAsync("She breeds axolotls.");
        await other.Page.Locator("#library").GetByLabel("4 stars").TapAsync();
        await Expect(other.Page.Locator("#library .state")).ToContainTextAsync("4.0 of 5 stars");
        await other.Page.GetByRole(AriaRole.Searchbox).FillAsync("okapi");
        await Expect(other.Page.Locator("#library li")).ToHaveCountAsync(0);

        async Task TypeStoryAsync(string story)
        {
            for (var i = 0; i < 40 && await page.Locator("textarea:focus").CountAsync() == 0; i++)
                await PressAsync("Tab");
            await PressAsync("Control+a");
            await page.Keyboard.InsertTextAsync(story);
        }

        async Task PressAsync(params string[] keys)
        {
            foreach (var key in keys)
                await page.Keyboard.PressAsync(key);
        }
    }

    /// <summary>No button makes such an asset: a script in the page sends it, ten times.</summary>
    private static async Task SendOverpoweredAssetAsync(Player player)
    {
        var generated = ContentGenerator.Make(new Recipe(AssetDataType.Item, 1) { Wanted = ["item:sword"] });
        var sword = generated with
        {
            Data = AssetData.Item((Item)generated.Data.Value! with { Stats = new(9_000, 0, 0, 0) }),
        };
        var question = new StudioRequest { Request = Request.Share(new Share { Asset = sword.ToArray() }) }.ToArray();
        var answers = await player.Page.EvaluateAsync<string[]>(
            """
            async (bytes) => {
              const content = await (await (await import('/egregore.js')).join()).module('content').load();
              return Array.from({ length: 10 }, () => content.request(new Uint8Array(bytes)))
                .map((answer) => new TextDecoder().decode(answer));
            }
            """,
            Array.ConvertAll(question, unit => (int)unit)
        );
        Assert.Contains("9000", answers[0], StringComparison.Ordinal);
        Assert.Contains("Wait a moment.", answers[^1], StringComparison.Ordinal);
    }

    private static async Task MakesAsync(Player player)
    {
        await player.Page.GetByText("Make four").ClickAsync();
        await Expect(player.Page.Locator("#drafts li")).ToHaveCountAsync(4);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_player_adds_generators_and_rules_and_works_on_in_a_page_that_opens_without_the_server()
    {
        using var model = new FakeModel { Answer = "Somebody Else\nNobody knows where they came from." };
        using var server = await ServerProcess.StartAsync("--prose", model.Address.ToString());
        await using var ada = await OpenAsync(server);
        var drafts = ada.Page.Locator("#drafts li:not([hidden])");
        await ada.Page.Locator("#kinds").GetByText("Item").ClickAsync();
        await ada.Page.GetByText("Make four").ClickAsync();
        await Expect(drafts).ToHaveCountAsync(5);
        await Expect(drafts.Last.Locator("h3")).ToContainTextAsync(" spoon");

        await AddAsync("Add a generator", "spoon.ts");
        await Expect(ada.Page.Locator("#own-text")).ToHaveTextAsync("This is not a WebAssembly module.");
        await AddAsync("Add a generator", "spoon.wasm");
        await Expect(ada.Page.Locator("#own-list li")).ToHaveCountAsync(1);
        await ada.Page.GetByText("Make four").ClickAsync();
        await Expect(drafts).ToHaveCountAsync(6);
        await Expect(drafts.Last.Locator("h3")).ToContainTextAsync(" spoon");

        // This server has a language model. Its output is only a draft.
        await ada.Page.Locator("#kinds").GetByText("Character").ClickAsync();
        await ada.Page.GetByText("Make four").ClickAsync();
        await drafts.First.GetByText("Rewrite the text").ClickAsync();
        await Expect(drafts.First.Locator("h3")).ToHaveTextAsync("Somebody Else");
        // Send the request as a form on another site could.
        await ada.UntilAsync("fetch('/api/prose', { method: 'POST', body: 'x' }).then(({ status }) => status === 415)");

        // The game's kernel applies when she shares. Her own rule hides drafts from her alone.
        await Expect(drafts).ToHaveCountAsync(4);
        await PressAsync(drafts.First, "Edit");
        await Field(ada, "name").FillAsync(string.Join(' ', Enumerable.Repeat("Ada", 11)));
        await PressAsync(ada.Page.Locator("#editor"), "Share");
        await Expect(ada.Page.Locator("#editor .state")).ToContainTextAsync("more than 40 letters");
        await PressAsync(ada.Page.Locator("#editor"), "Close");
        await UploadAsync(ada, "Add a validator", Kernel(isEndless: false));
        await Expect(ada.Page.Locator("#own-list li")).ToHaveCountAsync(2);
        await MakesAsync(ada);
        await Expect(drafts).ToHaveCountAsync(0);
        await PressAsync(ada.Page.Locator("#own-list li").Last, "Remove");
        await Expect(ada.Page.Locator("#own-list li")).ToHaveCountAsync(1);
        await AddAsync("Add a validator", "short-names.wasm");
        await Expect(ada.Page.Locator("#own-list li")).ToHaveCountAsync(2);

        // On the next visit there is no server, but everything else works.
        await ada.UntilAsync("caches.match('/studio')");
        await server.KillAsync();
        await ada.Page.ReloadAsync();
        await Expect(ada.Page.Locator("#own-list li")).ToHaveCountAsync(2);
        await Expect(ada.Page.Locator("#status")).ToContainTextAsync("Server unreachable");
        await ada.Page.Locator("#kinds").GetByText("Item").ClickAsync();
        await ada.Page.GetByText("Make four").ClickAsync();
        await Expect(drafts).ToHaveCountAsync(6);

        // Once the server is back, the page comes from the server and not from the cache.
        await server.RestartAsync();
        await ada.UntilAsync("document.documentElement.dataset.state === 'live'");
        await ada.Page.EvaluateAsync(
            "async () => (await caches.open((await caches.keys())[0])).put('/studio', new Response('old'))"
        );
        await ada.Page.ReloadAsync();
        await Expect(ada.Page.Locator("#own-list li")).ToHaveCountAsync(2);
        await ada.UntilAsync("caches.match('/studio').then((page) => page.text()).then((text) => text !== 'old')");
        Assert.Empty(ada.Errors);

        async Task AddAsync(string button, string file)
        {
            await ada.Page.Locator("#own").EvaluateAsync("own => (own.open = true)");
            var chooser = await ada.Page.RunAndWaitForFileChooserAsync(() => ada.Page.GetByText(button).ClickAsync());
            var folder =
                Path.GetExtension(file) == ".wasm" ? "samples/VoxelArena/Kernels" : "modules/Helpers/kernels/examples";
            await chooser.SetFilesAsync(Path.Combine(ServerProcess.Root(), folder, file));
        }
    }

    [Fact]
    public async Task Three_pages_hold_a_contest_with_the_server_stopped_and_agree_on_the_winner()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await OpenAsync(server);
        await using var bob = await OpenAsync(server);
        await using var eve = await OpenAsync(server);
        Player[] players = [ada, bob, eve];
        await Expect(ada.Page.Locator("#newcomer")).ToBeVisibleAsync();
        await EstablishAsync(server, players);
        await server.KillAsync();
        List<string> names = [];
        foreach (var player in players)
        {
            await MakesAsync(player);
            names.Add(await player.Page.Locator("#drafts h3").First.InnerTextAsync());
        }

        await ada.Page.GetByText("Start a contest").ClickAsync();
        await ada.Page.GetByLabel("Contest theme").FillAsync("Unlikely heroes");
        await ada.Page.GetByLabel("Minutes to enter").FillAsync("0.25");
        await ada.Page.GetByLabel("Minutes to vote").FillAsync("0.25");
        await PressAsync(ada.Page.Locator("#contest-form"), "Start");
        await Task.WhenAll(players.Select(player => PressAsync(player.Page.Locator("#contests"), "Enter")));

        // Each judges the other two. Bob wins both of his pairs, and Eve beats Ada.
        foreach (var (voter, choice) in new[] { (ada, 1), (eve, 1), (bob, 2) })
            await PressAsync(voter.Page.Locator("#contests li", new() { HasText = names[choice] }), "Vote for this");
        foreach (var player in players)
        {
            await player.UntilAsync("document.querySelector('#contests').textContent.includes('Winner')");
            await Expect(player.Page.Locator("#contests li h3")).ToHaveTextAsync([names[1], names[2], names[0]]);
            await Expect(player.Page.Locator("#contests li .state").First).ToContainTextAsync("2 won, 0 lost");
            Assert.Empty(player.Errors);
        }
        await bob.ScreenshotAsync("studio-contest", "#contests-card");
    }

    [Fact]
    public async Task A_painted_map_survives_bad_imports_and_a_reload_and_its_remix_credits_it()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await OpenAsync(server);
        var editor = await NewAsync(ada, "Map");
        await Field(ada, "name").FillAsync("Long hall");
        var board = editor.Locator(".board");
        await board.PressAsync("ArrowDown");
        await board.PressAsync("ArrowRight");
        await board.PressAsync("4");
        await board.PressAsync("Space");
        await board.PressAsync("ArrowRight");
        await board.PressAsync("2");
        for (var i = 0; i < 20; i++)
            await board.PressAsync("Shift+ArrowRight");
        await board.PressAsync("5");
        await board.PressAsync("Space");
        await Expect(editor.Locator(".state")).ToHaveTextAsync("No problems.");
        await PressAsync(editor, "Treasure");
        await board.ClickAsync();
        await Expect(board.Locator(".mark")).ToHaveCountAsync(1);
        await ada.ScreenshotAsync("studio-map");
        await PressAsync(editor, "Undo");
        await Expect(board.Locator(".mark")).ToHaveCountAsync(0);

        var painted = await ExportAsync();
        await PressAsync(editor, "Redo");
        Assert.NotEqual(painted, await ExportAsync());
        await UploadAsync(ada, "Import Tiled map", Encoding.UTF8.GetBytes(painted));
        await Expect(board.Locator(".mark")).ToHaveCountAsync(0);
        foreach (var (file, reason) in new[] { ("{", "not valid JSON"), (new string(' ', 2 << 20), "too large") })
        {
            await UploadAsync(ada, "Import Tiled map", Encoding.UTF8.GetBytes(file));
            await Expect(editor.Locator(".refusal")).ToContainTextAsync(reason);
        }
        await ada.Page.ReloadAsync();
        Assert.Equal(painted, await ExportAsync());
        await PressAsync(editor, "Share");

        await using var bob = await OpenAsync(server);
        var library = bob.Page.Locator("#library");
        await PressAsync(library, "Remix");
        await Field(bob, "name").FillAsync("Longer hall");
        await PressAsync(bob.Page.Locator("#editor"), "Share");
        await Expect(library).ToContainTextAsync("Remix of Long hall");
        await PressAsync(library, "Report");
        await library.GetByLabel("Why are you reporting it?").FillAsync("It is a copy.");
        await PressAsync(library, "Send the report");
        await bob.UntilAsync(
            $"fetch('/api/content/queue', {{ headers: {{ authorization: 'Bearer {server.Key.Trim()}' }} }})"
                + ".then((answer) => answer.text()).then((text) => text.includes('It is a copy.'))"
        );
        await PressAsync(library, "Block author");
        await Expect(library.Locator("h3")).ToHaveTextAsync(["Longer hall"]);
        await PressAsync(bob.Page.Locator("#blocked"), "Unblock");
        await Expect(library.Locator("h3")).ToHaveCountAsync(2);
        Assert.Empty(ada.Errors.Concat(bob.Errors));

        async Task<string> ExportAsync()
        {
            var file = await ada.Page.RunAndWaitForDownloadAsync(() => PressAsync(editor, "Export Tiled JSON"));
            return await File.ReadAllTextAsync(await file.PathAsync());
        }
    }

    [Fact]
    public async Task A_mod_installs_with_its_dependencies_and_a_hostile_one_fails_with_a_reason()
    {
        using var server = await ServerProcess.StartAsync();
        await using var ada = await OpenAsync(server);
        var installed = ada.Page.Locator("#own-list li");
        var code = await File.ReadAllBytesAsync(
            Path.Combine(ServerProcess.Root(), "samples/VoxelArena/Kernels/spoon.wasm")
        );
        var spoons = await ShareModAsync("Spoons", code);
        var orphan = await ShareModAsync("Orphan", code, new string('1', 64));
        await PressAsync(orphan, "Install");
        await ada.UntilAsync("document.querySelector('#library').textContent.includes('was not found')");
        await Expect(installed).ToHaveCountAsync(0);

        var endless = await ShareModAsync(
            "Endless",
            Kernel(isEndless: true),
            await spoons.GetAttributeAsync("data-asset")
        );
        await PressAsync(endless, "Install");
        await Expect(installed).ToHaveCountAsync(2);
        await PressAsync(installed.Last, "Remove");
        await Expect(ada.Page.Locator("#own-text")).ToContainTextAsync("“Endless” needs it");
        await ada.Page.Locator("#kinds").GetByText("Item").ClickAsync();
        await ada.Page.GetByText("Make four").ClickAsync();
        await Expect(ada.Page.Locator("#make-text")).ToContainTextAsync("“Endless” failed: it took more than 1 s");
        await Expect(ada.Page.Locator("#drafts li")).ToHaveCountAsync(6);
        await Expect(Field(ada, "name")).ToHaveValueAsync("Endless");
        Assert.Empty(ada.Errors);

        async Task<ILocator> ShareModAsync(string name, byte[] bytes, string? dependency = null)
        {
            var editor = await NewAsync(ada, "Mod");
            await Field(ada, "name").FillAsync(name);
            await UploadAsync(ada, "Choose a file", bytes);
            await Expect(editor.Locator(".state")).ToHaveTextAsync("No problems.");
            if (dependency is not null)
            {
                await PressAsync(editor, "Add to dependencies");
                await Field(ada, "dependencies.0").FillAsync(dependency);
            }
            await Expect(editor.Locator("#problems")).ToHaveTextAsync("");
            await PressAsync(editor, "Share");
            return ada.Page.Locator("#library li", new() { HasText = name });
        }
    }

    /// <summary>
    /// A kernel that ignores its fuel. It loops forever, or returns one byte, which means a rejection.
    /// </summary>
    private static byte[] Kernel(bool isEndless) =>
        [
            // The header, types, functions, memory and fuel; then the exports; then the code.
            .. Convert.FromHexString(
                "0061736d01000000010c0260017f017f60027f7f017e030302000105030100010606017e0142000b"
            ),
            .. "\a(\u0004\u0006memory\u0002\0\u0005alloc\0\0\u0003run\0\u0001\regregore:fuel\u0003\0"u8,
            .. Convert.FromHexString($"0a1002040041000b09000340{(isEndless ? "0c00" : "0101")}0b42010b"),
        ];

    /// <summary>
    /// Gives the players voting rights, and waits until all know that and have direct links to each other.
    /// </summary>
    internal static Task EstablishAsync(ServerProcess server, params Player[] players) =>
        EstablishAsync(server.Address, server.Key, players);

    internal static async Task EstablishAsync(string address, string key, Player[] players)
    {
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new("Bearer", key);
        foreach (var player in players)
        {
            await player.UntilAsync("window.studio");
            var voter = new { player = await player.Page.EvaluateAsync<string>(Self), weight = 1 };
            using var response = await http.PostAsJsonAsync(address + "/api/content/voters", voter);
            response.EnsureSuccessStatusCode();
        }
        foreach (var player in players)
        {
            await player.UntilAsync($"document.querySelector('#voters').textContent.endsWith(' {players.Length}.')");
            await Expect(player.Page.Locator("#newcomer")).ToBeHiddenAsync();
            await player.UntilAsync($"window.studio.direct() === {players.Length - 1}");
        }
    }

    internal static async Task<ILocator> NewAsync(Player player, string kind)
    {
        await player.Page.Locator("#kinds").GetByText(kind).ClickAsync();
        await PressAsync(player.Page.Locator("#make"), "New");
        return player.Page.Locator("#editor");
    }

    internal static ILocator Field(Player player, string path) => player.Page.Locator($"[data-path='{path}'] > input");

    internal static Task PressAsync(ILocator within, string button) =>
        within.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    private static async Task UploadAsync(Player player, string button, byte[] bytes)
    {
        var chooser = await player.Page.RunAndWaitForFileChooserAsync(() => player.Page.GetByText(button).ClickAsync());
        await chooser.SetFilesAsync(
            new FilePayload
            {
                Name = "upload",
                MimeType = "",
                Buffer = bytes,
            }
        );
    }

    internal static async Task ShareAsync(Player maker, string kind, params Player[] others)
    {
        await maker.Page.Locator("#kinds").GetByText(kind).ClickAsync();
        await maker.Page.GetByText("Make four").ClickAsync();
        var draft = maker.Page.Locator("#drafts li").First;
        var name = await draft.Locator("h3").TextContentAsync();
        await draft.GetByRole(AriaRole.Button, new() { Name = "Share" }).ClickAsync();
        foreach (var other in others)
            await other.UntilAsync($"{First} === {System.Text.Json.JsonSerializer.Serialize(name)}");
    }

    private async Task<Player> OpenAsync(ServerProcess server, bool isPhone = false)
    {
        var player = await browser.VisitAsync(server.Address + "/studio", isPhone: isPhone);
        await player.UntilAsync("document.querySelector('main:not([hidden])') !== null");
        return player;
    }
}
