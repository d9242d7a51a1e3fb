using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Egregore.Accounts;
using Egregore.Accounts.Server;
using Egregore.Cluster;
using Egregore.Content;
using Egregore.Content.Server;
using Egregore.Content.Sharing;
using Egregore.Payments.Server;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Views;
using Egregore.Payments.Tests.Support;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Hosting;
using Egregore.Server.Internal;
using Egregore.Server.Seams;
using Egregore.Server.Tests.Support;
using Egregore.Tools.Bench.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Egregore.Payments.Tests;

public sealed partial class Club : Game
{
    public override IReadOnlyList<Module> Modules =>
        [new AccountsModule { RequiredProvider = "token", AgeMin = TimeSpan.FromDays(1) }, new PaymentsModule()];
}

/// <summary>The routes of a real server, with the manual provider.</summary>
public sealed class WalletApiTests : IDisposable
{
    private static readonly string Key = new('k', 40);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-payments-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Hostile_requests_are_refused_and_change_no_balance()
    {
        var time = new ManualTime();
        await using var server = await EgregoreServer.StartAsync(new Labyrinth(), Options("one"), services =>
            services.AddSingleton<TimeProvider>(time)
        );
        using var eve = new Customer(server.Address);
        await RefusedAsync(403, eve, "deposit", new { id = "a", credits = 500 });
        await FundAsync(eve);

        foreach (var route in (string[])["buy", "deposit", "payout", "list"])
        {
            foreach (var credits in (decimal[])[-1, 0.5m, long.MaxValue, long.MinValue, 18_446_744_073_710, 1e25m])
            {
                await RefusedAsync(
                    400,
                    eve,
                    route,
                    new
                    {
                        id = "b",
                        item = "hints",
                        credits,
                    }
                );
            }
        }
        await RefusedAsync(
            409,
            eve,
            "buy",
            new
            {
                id = "b",
                item = "hints",
                credits = 50,
            }
        );
        await RefusedAsync(400, eve, "buy", new { item = "hints", credits = 70 });
        await RefusedAsync(
            404,
            eve,
            "buy",
            new
            {
                id = "b",
                item = PaymentsModule.ContestBadge,
                credits = 0,
            }
        );
        await RefusedAsync(400, eve, "search", new { text = "\0" });
        await RefusedAsync(401, eve, "wallet", new { ticket = "forged" });
        await RefusedAsync(401, eve, $"players/{eve.Id}/grant", new { credits = 5, reference = "a" });
        await RefusedAsync(404, eve, "helper", new { payTo = new string('a', 32) });

        using var thief = new Customer(server.Address);
        await FundAsync(thief);
        await RefusedAsync(409, eve, "onboard", new { text = "IBAN" });
        await eve.RequestAsync("helper", new { payTo = $"{thief.Id}" });
        time.Advance(TimeSpan.FromMinutes(11));
        await RefusedAsync(403, eve, "helper", new { payTo = $"{thief.Id}" });
        await eve.RequestAsync("helper", new { payTo = $"{eve.Id}" });
        await RefusedAsync(403, eve, "onboard", new { text = "IBAN" });
        await server.Services.GetRequiredService<EgregoreAccounts>().BanAsync(eve.Id, TimeSpan.FromDays(1), "Fraud.");
        await RefusedAsync(403, eve, "payout", new { id = "c", credits = 1_000 });
        Assert.Equal(500, await eve.BalanceAsync());
    }

    [Fact]
    public async Task A_ban_from_the_console_shows_on_both_pages_and_stops_purchases_until_it_is_lifted()
    {
        await using var server = await EgregoreServer.StartAsync(new Labyrinth(), Options("one"));
        using var eve = new Customer(server.Address);
        using var console = ConsoleOf(server);
        await FundAsync(eve);
        var order = new
        {
            id = "b",
            item = "hints",
            credits = 70,
        };

        await console.PutAsJsonAsync($"players/{eve.Id}/ban", new { minutes = 60, reason = "Spam." });

        await RefusedAsync(403, eve, "buy", order);
        Assert.Equal("Spam.", (string?)(await eve.RequestAsync("search"))["ban"]!["reason"]);
        Assert.Equal("Spam.", (string?)(await eve.RequestAsync("../account/login"))["account"]!["ban"]!["reason"]);
        await console.DeleteAsync($"players/{eve.Id}/ban");
        await eve.RequestAsync("buy", order);
        Assert.Null((await eve.RequestAsync("search"))["ban"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deleted_player_sells_nothing_any_more(bool isByOperator)
    {
        await using var server = await EgregoreServer.StartAsync(new Labyrinth(), Options("one"), AddCatalog);
        using var ada = new Customer(server.Address);
        using var bob = new Customer(server.Address);
        using var console = ConsoleOf(server);
        var offer = new
        {
            id = "a",
            item = await Mazes.ShareAsync(server, bob.Id, Mazes.Maze(1)),
            credits = 100,
        };
        await SignInAsync(bob);
        await bob.RequestAsync("list", offer);
        await FundAsync(ada);
        Assert.Single((await ada.RequestAsync("search"))["assets"]!.AsArray());

        if (isByOperator)
            (await console.DeleteAsync($"players/{bob.Id}")).EnsureSuccessStatusCode();
        else
            await bob.RequestAsync("../account/delete");

        Assert.Empty((await ada.RequestAsync("search"))["assets"]!.AsArray());
        await RefusedAsync(404, ada, "buy", offer);
        await RefusedAsync(403, bob, "wallet", new { });
    }

    [Fact]
    public async Task An_operators_export_has_the_account_and_more_than_a_page_of_purchases()
    {
        await using var server = await EgregoreServer.StartAsync(
            new Labyrinth(),
            Options("one", "Payments:Prices:hints=1")
        );
        using var ada = new Customer(server.Address);
        using var console = ConsoleOf(server);
        await FundAsync(ada);
        var shop = server.Services.GetRequiredService<PaymentSystem>().Shop;
        for (var i = 0; i < 51; i++)
            await shop.BuyAsync(ada.Id, $"{i}", "hints", 1, isConfirmed: true);

        var export = JsonNode.Parse(await console.GetStringAsync($"players/{ada.Id}/export"))!;

        Assert.Equal("token", (string?)export["modules"]!["account"]!["logins"]![0]!["provider"]);
        Assert.Equal(51, export["modules"]!["wallet"]!["purchases"]!.AsArray().Count);
        Assert.InRange(export["modules"]!["wallet"]!["history"]!.AsArray().Count, 52, 200);
    }

    [Fact]
    public async Task Only_an_account_that_may_play_claims_rates_or_trades()
    {
        var time = new ManualTime();
        var options = Options("one", "Payments:Provider=PlayMoney");
        await using var server = await EgregoreServer.StartAsync(new Club(), options, services =>
            services.AddSingleton<TimeProvider>(time)
        );
        using var eve = new Customer(server.Address);
        await RefusedAsync(403, eve, "claim", new { });
        await SignInAsync(eve);
        foreach (var route in (string[])["claim", "rate", "buy", "list", "deposit"])
            await RefusedAsync(403, eve, route, new { });
        time.Advance(TimeSpan.FromDays(1));
        await eve.RequestAsync("claim");
        Assert.Equal(1_000, await eve.BalanceAsync());
    }

    [Fact]
    public async Task The_shop_shows_play_time_and_a_game_without_helpers_sets_nothing_aside_for_them()
    {
        await using var server = await EgregoreServer.StartAsync(new Reading(), Options("one", "Payments:HoldDays=0"));
        using var ada = new Customer(server.Address);
        await FundAsync(ada);
        Assert.Equal(1, (int)(await ada.RequestAsync("search"))["playMinutes"]!);
        await ada.RequestAsync(
            "buy",
            new
            {
                id = "b",
                item = "time",
                credits = 1,
            }
        );
        Assert.Equal(3, (int)(await ada.RequestAsync("search"))["playMinutes"]!);

        var payments = server.Services.GetRequiredService<PaymentSystem>();
        await payments.ReconcileAsync();
        var books = await payments.Database.ReadAsync(sql => Overview.Read(sql, payments).Balances);
        Assert.Equal((1, 0), (books[AccountKind.Revenue], books[AccountKind.HelperBudget]));
    }

    [Theory]
    [InlineData("Provider=Manual", "Instructions must be a text that tells players where to send money, but is empty")]
    [InlineData("WorldHelperPercent=100", "at most the 80 that HelperPercent leaves, but is 100")]
    [InlineData("Prices:time=-1", "Prices:time must be 0 to 1000000")]
    public void An_invalid_option_says_what_it_must_be(string setting, string expected)
    {
        var configuration = new ConfigurationBuilder().AddCommandLine([$"Egregore:Payments:{setting}"]).Build();
        var error = Assert.Throws<EgregoreEnvironmentException>(() =>
            ServerOptions.Read(configuration, ServerModules.Of(new Reading()), "")
        );
        Assert.Contains(expected, error.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_game_that_is_rewound_keeps_the_authors_of_a_listing_and_of_its_original(bool isRaced)
    {
        var old = await EgregoreServer.StartAsync(new Labyrinth(), Options("old"), AddCatalog);
        using Customer ada = new(old.Address),
            bob = new(old.Address),
            cleo = new(old.Address);
        WorldBackup.Copy($"{_folder}/old", $"{_folder}/new");
        var original = Convert.FromHexString(await Mazes.ShareAsync(old, cleo.Id, Mazes.Maze(1)));
        var remix = (TrustedBytes.Read<Asset>(Mazes.Maze(2)) with { Original = original }).ToArray();
        var offer = new
        {
            id = "a",
            item = await Mazes.ShareAsync(old, bob.Id, remix),
            credits = 100,
        };
        await SignInAsync(bob);
        await bob.RequestAsync("list", offer);
        await old.DisposeAsync();

        await using var server = await StartRewoundAsync(AddCatalog);
        ada.Server = bob.Server = cleo.Server = server.Address;
        var payments = server.Services.GetRequiredService<PaymentSystem>();
        Assert.True(await payments.Database.ReadAsync(Pauses.IsPaused));
        await payments.ResumeAsync();
        await FundAsync(ada);
        if (isRaced)
        {
            await Mazes.ShareAsync(server, ada.Id, Mazes.Maze(1));
            await Mazes.ShareAsync(server, ada.Id, remix);
            await ada.RequestAsync("search");
            await RefusedAsync(404, ada, "list", offer);
        }
        await ada.RequestAsync("buy", offer);
        Assert.Equal((68, 17), (await bob.BalanceAsync("held"), await cleo.BalanceAsync("held")));
    }

    [Fact]
    public async Task A_game_that_is_rewound_loses_refunded_goods_before_it_admits_players()
    {
        await using (var old = await EgregoreServer.StartAsync(new Labyrinth(), Options("old")))
        {
            using var eve = new Customer(old.Address);
            await FundAsync(eve);
            var shop = old.Services.GetRequiredService<PaymentSystem>().Shop;
            var order = await shop.BuyAsync(eve.Id, "a", "hints", 70, isConfirmed: true);
            WorldBackup.Copy($"{_folder}/old", $"{_folder}/new");
            await shop.RefundAsync(order.Id, buyer: null);
        }

        await using var server = await StartRewoundAsync();
        Assert.Empty(
            server
                .Services.GetRequiredService<SharedTablesService>()
                .Data!.Read(db => db.Rows<PaymentsModule.Entitlement>())
        );
        var payments = server.Services.GetRequiredService<PaymentSystem>();
        var mismatches = await payments.Database.ReadAsync(sql => Overview.Read(sql, payments).Mismatches);
        Assert.Contains("revoked again", Assert.Single(mismatches).What);
    }

    [Fact]
    public async Task Concurrent_purchases_spend_one_balance_once()
    {
        await using var server = await EgregoreServer.StartAsync(new Labyrinth(), Options("one"));
        await RaceAsync(server);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task Purchases_on_two_nodes_of_a_cluster_spend_one_balance_once()
    {
        using var postgres = new Postgres();
        await using var one = await StartAsync("one");
        await using var other = await StartAsync("other");
        await RaceAsync(one, other);

        Task<EgregoreServer> StartAsync(string name) =>
            EgregoreCluster.StartAsync(
                new Labyrinth(),
                Options(name) with
                {
                    Url = $"http://127.0.0.1:{Postgres.FreePort()}",
                },
                new ClusterOptions { Database = postgres.Database, Endpoint = $"127.0.0.1:{Postgres.FreePort()}" }
            );
    }

    private static void AddCatalog(IServiceCollection services) =>
        services.AddSingleton<IAssetCatalog>(s => AssetCatalog.Create(s)!);

    private static HttpClient ConsoleOf(EgregoreServer server) =>
        new()
        {
            BaseAddress = new Uri(server.Address, "api/console/"),
            DefaultRequestHeaders = { Authorization = new("Bearer", Key) },
        };

    private static async Task RaceAsync(params EgregoreServer[] nodes)
    {
        using var ada = new Customer(nodes[0].Address);
        await FundAsync(ada);
        var orders = new Task[20];
        for (var i = 0; i < orders.Length; i++)
        {
            ada.Server = nodes[i % nodes.Length].Address;
            orders[i] = ada.RequestAsync(
                "buy",
                new
                {
                    id = $"{i}",
                    item = "hints",
                    credits = 70,
                }
            );
        }
        await Assert.ThrowsAsync<HttpRequestException>(() => Task.WhenAll(orders));
        foreach (var refusal in orders.Select(order => order.Exception?.Message).OfType<string>())
            Assert.True(refusal.Contains("You need 60 more"), refusal);
        Assert.Equal(7, orders.Count(order => order.IsCompletedSuccessfully));
        Assert.Equal(10, await ada.BalanceAsync());
        await ada.RequestAsync("../account/delete");
        var shared = nodes[^1].Services.GetRequiredService<SharedTablesService>().Data!;
        Assert.Equal([new(ada.Id, 35)], shared.Read(db => db.Rows<Labyrinth.Pouch>()));
    }

    private static async Task RefusedAsync(int status, Customer customer, string route, object body) =>
        Assert.Equal(
            (HttpStatusCode)status,
            (await Assert.ThrowsAsync<HttpRequestException>(() => customer.RequestAsync(route, body))).StatusCode
        );

    private static async Task SignInAsync(Customer customer)
    {
        var token = new JsonWebTokenHandler().CreateToken(
            new SecurityTokenDescriptor
            {
                Audience = "game",
                Claims = new Dictionary<string, object> { ["sub"] = $"{customer.Id}" },
                Expires = DateTime.UtcNow.AddMinutes(5),
                SigningCredentials = new(new SymmetricSecurityKey(Encoding.UTF8.GetBytes(Key)), "HS256"),
            }
        );
        await customer.RequestAsync("../account/login", new { token });
    }

    /// <summary>Signs in, and deposits 500 credits.</summary>
    private static async Task FundAsync(Customer customer)
    {
        await SignInAsync(customer);
        var deposit = await customer.RequestAsync("deposit", new { id = "a", credits = 500 });
        using var http = new HttpClient { BaseAddress = customer.Server };
        http.DefaultRequestHeaders.Authorization = new("Bearer", Key);
        (
            await http.PostAsJsonAsync(
                $"api/payments/deposits/{deposit["id"]}/record",
                new { credits = 500, reference = $"from {customer.Id}" }
            )
        ).EnsureSuccessStatusCode();
        Assert.Contains($"{customer.Id}", await http.GetStringAsync($"api/payments/players/{deposit["id"]}"));
    }

    /// <summary>Starts the earlier copy of the game with the latest ledger, and without upkeep.</summary>
    private Task<EgregoreServer> StartRewoundAsync(Action<IServiceCollection>? configure = null)
    {
        WorldBackup.Copy($"{_folder}/old", $"{_folder}/latest");
        File.Copy($"{_folder}/latest/payments.db", $"{_folder}/new/payments.db", overwrite: true);
        return EgregoreServer.StartAsync(new Labyrinth(), Options("new"), services =>
        {
            services.AddSingleton<TimeProvider>(new NoUpkeep());
            configure?.Invoke(services);
        });
    }

    private ServerOptions Options(string node, string setting = "Payments:Prices:hints=70")
    {
        string[] settings =
        [
            $"Accounts:Issuers:token:Secret={Key}",
            "Accounts:Issuers:token:Audience=game",
            "Payments:Provider=Manual",
            "Payments:Instructions=By bank.",
            setting,
            $"DataFolder={_folder}/{node}",
            "Url=http://127.0.0.1:0",
        ];
        var configuration = new ConfigurationBuilder().AddCommandLine([.. settings.Select(one => "Egregore:" + one)]);
        return ServerOptions.Read(configuration.Build(), ServerModules.Of(new Labyrinth()), "") with
        {
            Log = false,
            ApiKeys = [new("operator", Key)],
        };
    }

    private sealed class NoUpkeep : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(period.TotalMilliseconds == Upkeep.PeriodMs ? _ => { } : callback, state, dueTime, period);
    }
}
