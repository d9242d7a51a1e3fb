using System.Text.RegularExpressions;
using Egregore.Payments.Tests.Support;
using Microsoft.Data.Sqlite;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The sample Labyrinth on a server in a separate process, against the fake Stripe.</summary>
[Trait("Suite", "Full")]
public sealed class PaymentTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private static readonly string[] Labyrinth = [ServerProcess.Game("Labyrinth")];
    private static readonly string[] ByBank = ["Payments:Provider=Manual", "Payments:Instructions=By bank."];

    [Fact]
    public async Task A_maze_is_bought_and_played_its_creator_and_a_helper_are_paid_and_a_chargeback_is_a_debt()
    {
        using var server = await ReservePortAsync();
        var site = SiteOf(server);
        await using var stripe = new StripeSite(TimeProvider.System);
        // One short path has to earn a whole cent.
        var options = With([
            .. await stripe.StartAsync(site),
            "Payments:PayoutMin=1",
            "Payments:PayoutDelayHours=0",
            "Payments:HelperPercent=2",
            "Payments:HelperCoreHourPay=1e9",
            "Helpers:Coordinator:SendFuel=0",
        ]);
        await server.RestartAsync(options);
        await using var creator = await SignUpAsync(site);
        await using var buyer = await SignUpAsync(site);
        await using var helper = await SignUpAsync(site);

        var (name, link) = await ListMazeAsync(creator, site);
        await buyer.Page.GotoAsync($"{site}/{link}");
        await Expect(buyer.Page.Locator("#news")).ToContainTextAsync("Buy this maze");
        await BuyAndPlayAsync(buyer, site, name);
        await ComputeHintAsync(buyer, helper, site);
        foreach (var (player, held) in new[] { (creator, 340), (helper, 1) })
        {
            await player.Page.GotoAsync($"{site}/account");
            await Expect(player.Page.Locator("#wallet dl")).ToContainTextAsync($"Earned0Held{held}");
            await PressAsync(player, "Set up payouts", "Agree");
            await Expect(player.Page.GetByText("Review your payout details")).ToBeVisibleAsync();
            await Expect(player.Page.GetByText("Pay out ")).ToHaveCountAsync(0);
        }

        await server.KillAsync();
        SkipHoldingPeriod(server);
        await server.RestartAsync(options);
        await UntilAsync(server, "SELECT COUNT(*) = 0 FROM payment_order WHERE state = 'Held'");
        foreach (var player in (Player[])[creator, helper])
        {
            await player.Page.ReloadAsync();
            await PressAsync(player, "Pay out");
            await Expect(player.Page.Locator("#wallet")).ToContainTextAsync(new Regex("Paid.*tr_"));
        }
        await creator.Page.GetByText("History").ClickAsync();
        await creator.ScreenshotAsync("wallet-creator", "main");
        await stripe.UseAsync(fake =>
        {
            Assert.Equal([340, 1], fake.Transfers.Select(one => one.Amount));
            fake.OpenDispute(fake.Payments[0], 500);
            fake.CloseDispute(fake.Payments[0], isWon: false);
        });

        await UntilAsync(server, "SELECT state = 'ChargedBack' FROM payment_deposit");
        await buyer.Page.GotoAsync($"{site}/account");
        await Expect(buyer.Page.Locator("#wallet")).ToContainTextAsync("You owe 450 credits ($4.50)");
        await buyer.Page.GetByText("Purchases").ClickAsync();
        await buyer.ScreenshotAsync("wallet-buyer", "main");
        await CheckBooksAsync(server);
        Assert.Empty(creator.Errors.Concat(helper.Errors));
    }

    [Fact]
    public async Task Purchases_that_are_repeated_after_kill_9_are_charged_and_delivered_once()
    {
        using var server = await ServerProcess.StartAsync(Labyrinth);
        using var ada = new Customer(new(server.Address));
        await ada.RequestAsync("claim");
        for (var round = 1; round <= 3; round++)
        {
            var orders = Buy(6 * round)[^6..];
            await await Task.WhenAny(orders);
            await server.KillAsync();
            await Task.WhenAny(Task.WhenAll(orders));
            var acknowledged = (6 * (round - 1)) + orders.Count(order => order.IsCompletedSuccessfully);
            await server.RestartAsync(Labyrinth);
            Assert.InRange(1_000 - await ada.BalanceAsync(), 50 * acknowledged, 300 * round);
            await Task.WhenAll(Buy(6 * round));
        }
        Assert.Equal(100, await ada.BalanceAsync());
        await using var world = await ada.JoinAsync(new Labyrinth(), $"{server.DataPath}/ada.key");
        Assert.Equal(90, world.Table<Labyrinth.Pouch, PeerId>().Find(ada.Id)?.Hints);

        Task[] Buy(int count) =>
            [
                .. Enumerable
                    .Range(0, count)
                    .Select(i =>
                        ada.RequestAsync(
                            "buy",
                            new
                            {
                                id = $"{i}",
                                item = "hints",
                                credits = 50,
                            }
                        )
                    ),
            ];
    }

    [Fact]
    public async Task An_operator_records_a_bank_transfer_refunds_a_purchase_and_freezes_a_wallet()
    {
        using var server = await ServerProcess.StartAsync(With(ByBank));
        var site = SiteOf(server);
        await using var buyer = await SignUpAsync(site);
        await PressAsync(buyer, "Buy credits");
        var reference = (await buyer.Page.GetByText("By bank. Reference: ").InnerTextAsync()).Split(' ')[^1];

        await using var admin = await browser.VisitAsync(
            $"{server.Address}/console#/modules{server.KeyFragment}",
            isPhone: true
        );
        admin.Page.Dialog += async (_, dialog) =>
            await dialog.AcceptAsync(dialog.Message.Contains("YYYY") ? $"{DateTime.Now:yyyy-MM-dd}" : "500");
        await PressAsync(admin, "Received");
        await Expect(buyer.Page.Locator("#balance")).ToHaveTextAsync("500");
        await buyer.Page.GetByText("Go to the marketplace").ClickAsync();
        await PressAsync(buyer, "Buy for 200 credits", "Buy now");
        await Expect(buyer.Page.Locator("#wallet")).ToContainTextAsync("300 credits");

        await admin.Page.GetByLabel("the reference of a deposit").FillAsync(reference);
        await PressAsync(admin, "Look up", "Refund");
        await Expect(admin.Page.Locator("#payments-player")).ToContainTextAsync("Bought500");
        await PressAsync(admin, "Freeze");
        await Expect(admin.Page.Locator("#payments-player")).ToContainTextAsync("Unfreeze");
        await admin.ScreenshotAsync("console-manual", "[data-module=payments]");
        await PressAsync(buyer, "Buy for 50 credits", "Buy now");
        await Expect(buyer.Page.Locator("#message")).ToContainTextAsync("Your wallet is frozen");
        await PressAsync(admin, "Pause payments");
        await Expect(admin.Page.GetByText("Payments are paused")).ToBeVisibleAsync();
        var blocked = await admin.Page.RunAndWaitForResponseAsync(
            () => PressAsync(admin, "Block a reference"),
            "**/references/block"
        );
        Assert.True(blocked.Ok);
        await PressAsync(admin, "Book a lost payout");
        await Expect(admin.Page.Locator("#payments-player")).ToContainTextAsync("Bought0");
        await admin.ScreenshotAsync("console-paused", "[data-module=payments]");
        await PressAsync(admin, "Resume payments");
        await Expect(admin.Page.GetByText("Payments are paused")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task After_a_fraud_warning_an_operator_releases_an_order_and_forces_the_refund_of_its_deposit()
    {
        using var server = await ReservePortAsync();
        await using var stripe = new StripeSite(TimeProvider.System);
        await server.RestartAsync(With([.. await stripe.StartAsync(SiteOf(server))]));
        await using var buyer = await SignUpAsync(SiteOf(server));
        await DepositAndBuyHintsAsync(buyer);
        await stripe.UseAsync(fake => fake.WarnOfFraud(fake.Payments[0]));
        await UntilAsync(server, "SELECT COUNT(*) FROM payment_freeze");
        SkipHoldingPeriod(server);

        await using var admin = await browser.VisitAsync($"{server.Address}/console#/modules{server.KeyFragment}");
        var question = "";
        admin.Page.Dialog += async (_, dialog) =>
        {
            question = dialog.Message;
            await dialog.AcceptAsync();
        };
        await Expect(admin.Page.GetByText("Orders in doubt")).ToBeVisibleAsync();
        await admin.ScreenshotAsync("console-fraud", "[data-module=payments]");
        await PressAsync(admin, "Release");
        await Expect(admin.Page.GetByText("Orders in doubt")).ToHaveCountAsync(0);
        Assert.Equal("Released", Query(server, "SELECT state FROM payment_order"));
        await PressAsync(admin, "Refund");
        await UntilAsync(server, "SELECT state = 'Refunded' FROM payment_deposit");
        Assert.EndsWith("Force it?", question);
        Assert.Equal("Refunded", Query(server, "SELECT state FROM payment_order"));
    }

    [Fact]
    public async Task An_operator_declines_and_sends_manual_payouts_and_revokes_what_doubtful_earnings_have_bought()
    {
        using var server = await ReservePortAsync();
        var site = SiteOf(server);
        await using var stripe = new StripeSite(TimeProvider.System);
        string[] terms = ["Payments:ManualPayouts=true", "Payments:HoldDays=0", "Payments:PayoutMin=1"];
        await server.RestartAsync(With([.. await stripe.StartAsync(site), .. terms]));
        await using var creator = await SignUpAsync(site);
        await using var buyer = await SignUpAsync(site);
        await BuyAndPlayAsync(buyer, site, (await ListMazeAsync(creator, site)).Name);
        await UntilAsync(server, "SELECT COUNT(*) = 0 FROM payment_order WHERE state = 'Held'");
        await creator.Page.GotoAsync($"{site}/market");
        await PressAsync(creator, "Buy for 200 credits", "Buy now");
        await Expect(creator.Page.Locator("#wallet")).ToContainTextAsync("140 credits");
        await creator.Page.GotoAsync($"{site}/account");
        await creator.Page.GetByLabel("Bank account or wallet address").FillAsync("DE00 1234");
        await creator.Page.Keyboard.PressAsync("Enter");

        await using var admin = await browser.VisitAsync($"{server.Address}/console#/modules{server.KeyFragment}");
        admin.Page.Dialog += async (_, dialog) => await dialog.AcceptAsync("Our note");
        foreach (var (decision, state) in new[] { ("Decline", "Failed"), ("Sent", "Paid") })
        {
            await PressAsync(creator, "Pay out 140");
            await UntilAsync(server, "SELECT COUNT(*) FROM payment_payout WHERE state = 'Pending'");
            await admin.Page.ReloadAsync();
            await Expect(admin.Page.GetByText("$1.40 to DE00 1234")).ToBeVisibleAsync();
            await Expect(admin.Page.GetByText("Do not send it before")).ToBeVisibleAsync();
            await admin.ScreenshotAsync("console-payout", "[data-module=payments]");
            await PressAsync(admin, "Pause payments");
            await Expect(admin.Page.GetByText("Do not send it.")).ToBeVisibleAsync();
            await PressAsync(admin, "Resume payments");
            await Expect(admin.Page.GetByText("Do not send it.")).ToHaveCountAsync(0);
            await PressAsync(admin, decision);
            await Expect(admin.Page.GetByText("$1.40 to DE00 1234")).ToHaveCountAsync(0);
            await Expect(creator.Page.Locator("#wallet")).ToContainTextAsync(new Regex($"{state}.*Our note"));
        }

        await stripe.UseAsync(fake => fake.OpenDispute(fake.Payments[0], 500));
        await UntilAsync(server, "SELECT COUNT(*) FROM payment_freeze");
        // By itself, the panel refreshes only every 30 seconds.
        await admin.Page.ReloadAsync();
        // The locked sale names its buyer, and then its seller.
        await admin.Page.Locator("h3:text('Orders in doubt') + ul button.link").Last.ClickAsync();
        await admin.Page.Locator("#payments-player").GetByRole(AriaRole.Button, new() { Name = "Refund" }).ClickAsync();
        await Expect(admin.Page.GetByText("Withheld refunds")).ToBeVisibleAsync();
        Assert.Equal("lantern", Query(server, "SELECT item FROM payment_order WHERE is_withheld = 1"));
    }

    [Fact]
    public async Task A_large_purchase_and_a_new_payee_ask_for_the_passkey_again()
    {
        using var server = await ServerProcess.StartAsync(With([.. ByBank, "Payments:DepositMax=500"]));
        await using var creator = await SignUpAsync(SiteOf(server));
        await ListMazeAsync(creator, SiteOf(server));
        await using var buyer = await SignUpAsync(SiteOf(server));
        await PressAsync(buyer, "Buy credits");
        await Expect(buyer.Page.GetByText("By bank. Reference: ")).ToBeVisibleAsync();
        await using var admin = await browser.VisitAsync($"{server.Address}/console#/modules{server.KeyFragment}");
        admin.Page.Dialog += async (_, dialog) => await dialog.AcceptAsync("500");
        await PressAsync(admin, "Received");
        await Expect(buyer.Page.Locator("#balance")).ToHaveTextAsync("500");
        Query(server, "UPDATE account_device SET added = 1", "accounts.db");
        await BuyAsync();
        await Expect(buyer.Page.Locator("#message")).ToContainTextAsync("needs a recent sign-in");
        await buyer.ScreenshotAsync("market-sign-in");
        await buyer.Page.GetByText("Sign in again").ClickAsync();
        await PressAsync(buyer, "Confirm with a passkey");
        await Expect(buyer.Page.Locator("#export")).ToBeEnabledAsync();
        await BuyAsync();
        await Expect(buyer.Page.Locator("#wallet")).ToContainTextAsync("100 credits");

        await creator.Page.GotoAsync($"{SiteOf(server)}/account");
        await creator.Page.GetByLabel("Bank account or wallet address").FillAsync("DE00 1234");
        await creator.Page.Keyboard.PressAsync("Enter");
        await Expect(creator.Page.GetByText("Confirm with a passkey")).ToBeVisibleAsync();

        async Task BuyAsync()
        {
            await buyer.Page.GetByText("Go to the marketplace").ClickAsync();
            await PressAsync(buyer, "Buy for 400 credits", "Buy now");
        }
    }

    [Fact]
    public async Task A_return_needs_a_confirmation_and_the_second_purchase_says_that_it_is_final()
    {
        using var server = await ServerProcess.StartAsync(Labyrinth);
        var site = SiteOf(server);
        await using var creator = await SignUpAsync(site);
        var (name, _) = await ListMazeAsync(creator, site);
        await using var buyer = await SignUpAsync(site);
        var (page, dialog) = (buyer.Page, buyer.Page.Locator("dialog"));
        await PressAsync(buyer, "Claim 1,000 free credits");
        await Expect(page.Locator("#balance")).ToBeFocusedAsync();

        await page.GotoAsync($"{site}/market#{Uri.EscapeDataString(name)}");
        await Expect(page.Locator("#text")).ToHaveValueAsync(name);
        await PressAsync(buyer, "Buy for 400 credits");
        await Expect(dialog).ToContainTextAsync("You can return it once, within 48 hours.");
        await PressAsync(buyer, "Buy now", "Return", "Cancel");
        await Expect(page.Locator("#wallet")).ToContainTextAsync("600 credits");
        await buyer.UntilAsync("getComputedStyle(document.getElementById('message')).opacity < 0.01");
        await buyer.ScreenshotAsync("market-phone", "body");

        await page.GotoAsync($"{site}/account");
        await page.GetByText("Purchases").ClickAsync();
        await PressAsync(buyer, "Return");
        await buyer.ScreenshotAsync("wallet-return");
        await PressAsync(buyer, "Return it");
        await Expect(page.Locator("#balance")).ToHaveTextAsync("1,000");
        await page.GetByText("History").ClickAsync();
        await Expect(page.GetByText($"Refund: {name}")).ToBeVisibleAsync();
        await buyer.ScreenshotAsync("wallet-history", "#wallet");

        await page.GetByText("Go to the marketplace").ClickAsync();
        await PressAsync(buyer, "Buy for 400 credits");
        await Expect(dialog).ToContainTextAsync("you cannot return it");
        Assert.Empty(buyer.Errors);
    }

    [Theory]
    [InlineData("Approve", 300)]
    [InlineData("Reject", 0)]
    public async Task An_operator_decides_on_a_contest_prize(string decision, int credits)
    {
        using var server = await ServerProcess.StartAsync(With(ByBank));
        using var winner = new Customer(new(server.Address));
        // A real contest is awarded only ten minutes after its end.
        Query(
            server,
            $"""
            INSERT INTO ledger_account VALUES ('Grants', 0, 300e6, 0), ('Granted:{winner.Id}', 0, 0, 300e6);
            INSERT INTO ledger_transfer
            VALUES ('prize-1/0', 'Grants', 'Granted:{winner.Id}', 300e6, 'Prize', 'Pending', 1, 1);
            INSERT INTO payment_order VALUES ('prize-1', 'Prize', '{winner.Id}', '{default(PeerId)}',
              'badge:contest', 'Caves', 0, 'Held', 1, 1, 0, 0, '', 0)
            """
        );

        await using var admin = await browser.VisitAsync($"{server.Address}/console#/modules{server.KeyFragment}");
        admin.Page.Dialog += async (_, dialog) => await dialog.AcceptAsync();
        await PressAsync(admin, decision);
        await Expect(admin.Page.GetByText("Contest prizes")).ToHaveCountAsync(0);
        Assert.Equal(credits, await winner.BalanceAsync("granted"));
        Assert.Contains("\"problems\":[]", await ReadAsync(server, "payments/verify"));
    }

    /// <summary>Returns a stopped server, so that the fake Stripe can learn its address before it restarts.</summary>
    private static async Task<ServerProcess> ReservePortAsync()
    {
        var server = await ServerProcess.StartAsync(Labyrinth);
        await server.KillAsync();
        return server;
    }

    /// <summary>Passkeys need a host name.</summary>
    private static string SiteOf(ServerProcess server) =>
        server.Address.Replace("127.0.0.1", "localhost", StringComparison.Ordinal);

    private static void SkipHoldingPeriod(ServerProcess server) =>
        Query(server, "UPDATE payment_order SET release_ms = release_ms - 30 * 86400000");

    private static async Task<string> ReadAsync(ServerProcess server, string route)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", server.Key) } };
        return await http.GetStringAsync($"{server.Address}/api/{route}");
    }

    private static string[] With(string[] settings) =>
        [.. Labyrinth, .. settings.SelectMany(one => new[] { "--set", one })];

    private static async Task PressAsync(Player player, params string[] buttons)
    {
        foreach (var name in buttons)
            await player.Page.GetByRole(AriaRole.Button, new() { Name = name }).ClickAsync();
    }

    private static object? Query(ServerProcess server, string statement, string file = "payments.db")
    {
        using var database = new SqliteConnection($"Data Source={server.DataPath}/{file};Pooling=false");
        database.Open();
        using var command = new SqliteCommand(statement, database);
        return command.ExecuteScalar();
    }

    private static async Task UntilAsync(ServerProcess server, string condition)
    {
        using var limit = new CancellationTokenSource(Patience.Time);
        while (Query(server, condition) is not 1L)
            await Task.Delay(100, limit.Token);
    }

    private static async Task<(string Name, string Link)> ListMazeAsync(Player creator, string site)
    {
        var page = creator.Page;
        await page.GotoAsync($"{site}/studio");
        await StudioTests.ShareAsync(creator, "Maze", creator);
        await page.GotoAsync($"{site}/market#sell");
        await page.GetByLabel("Price in credits").FillAsync("400");
        await PressAsync(creator, "List");
        await Expect(page.Locator("#message")).ToContainTextAsync("is listed");
        await creator.ScreenshotAsync("market-sell", "body");
        return (await page.InnerTextAsync("#assets h3"), (await page.GetAttributeAsync("#assets a", "href"))!);
    }

    private static async Task DepositAndBuyHintsAsync(Player buyer)
    {
        await PressAsync(buyer, "Buy credits", "Pay");
        await Expect(buyer.Page.Locator("#balance")).ToHaveTextAsync("500");
        await buyer.Page.GetByText("Go to the marketplace").ClickAsync();
        await PressAsync(buyer, "Buy for 50 credits", "Buy now");
        await Expect(buyer.Page.Locator("#wallet")).ToContainTextAsync("450 credits");
    }

    private static async Task BuyAndPlayAsync(Player buyer, string site, string name)
    {
        var page = buyer.Page;
        await page.GotoAsync($"{site}/account");
        await DepositAndBuyHintsAsync(buyer);
        await PressAsync(buyer, "Buy for 400 credits");
        await buyer.ScreenshotAsync("market-confirm");
        await PressAsync(buyer, "Buy now", "Rate 4 of 5");
        await Expect(page.Locator("#assets")).ToContainTextAsync("1 sold · ★ 4.0 (1)");
        await buyer.ScreenshotAsync("market-bought", "body");
        await page.ClickAsync("#assets a");
        await Expect(page.GetByText($"{name} · escapes: 0")).ToBeVisibleAsync();
    }

    private async Task ComputeHintAsync(Player buyer, Player helper, string site)
    {
        await using var machine = await browser.LendAsync(site);
        await machine.Page.FillAsync("#pay-to", await helper.Page.InnerTextAsync("#id"));
        await Expect(machine.Page.Locator("#state-word")).ToHaveTextAsync("Ready");
        for (var hints = 5; hints > 0; hints--)
            await PressAsync(buyer, $"Show the way ({hints} hints)");
        await Expect(machine.Page.Locator("#hours")).ToContainTextAsync("up to $");
        await machine.ScreenshotAsync("lend-pay", "#work");
        await buyer.ScreenshotAsync("labyrinth");
    }

    private async Task CheckBooksAsync(ServerProcess server)
    {
        await using var admin = await browser.VisitAsync($"{server.Address}/console#/modules{server.KeyFragment}");
        await admin.Page.SetViewportSizeAsync(1_200, 800);
        await PressAsync(admin, "Reconcile now");
        var panel = admin.Page.Locator("[data-module=payments]");
        await Expect(panel).ToContainTextAsync(new Regex(@"Players’ debts\$4.50.*Fees\$1.94.*DisputesLost"));
        await Expect(panel).Not.ToContainTextAsync("Mismatches");
        await admin.ScreenshotAsync("console-doubt", "[data-module=payments]");
        admin.Page.Dialog += async (_, dialog) => await dialog.AcceptAsync("7");
        await PressAsync(admin, "Repay");
        await Expect(panel).ToContainTextAsync("Players’ debts$4.01");
        await PressAsync(admin, "Refund");
        await Expect(panel).ToContainTextAsync("Players’ debts$3.41");
        // The seller now owes most of the loss, and is the first debtor.
        await panel.Locator("h3:text-is('Debts') + ul button.link").First.ClickAsync();
        await Expect(admin.Page.Locator("#payments-player")).ToContainTextAsync("Debt340");
        await PressAsync(admin, "Grant credits");
        await Expect(admin.Page.Locator("#payments-player")).ToContainTextAsync("Granted7");
        await admin.ScreenshotAsync("console-payments", "[data-module=payments]");
        Assert.Contains("\"problems\":[]", await ReadAsync(server, "payments/verify"));
        Assert.Contains(",Provider,usd-test,500,500\r\n", await ReadAsync(server, "payments/ledger.csv"));
    }

    private async Task<Player> SignUpAsync(string site)
    {
        var player = await browser.VisitAsync($"{site}/account", isPhone: true);
        await VirtualAuthenticator.AddAsync(player.Page);
        await PressAsync(player, "Add a passkey");
        await Expect(player.Page.Locator("#state")).ToHaveTextAsync("You are signed in.");
        return player;
    }
}
