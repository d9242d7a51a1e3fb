using System.Net;
using System.Net.Http.Json;
using System.Text;
using Egregore.Accounts.Server;
using Egregore.Bench.Nodes;
using Egregore.Cluster;
using Egregore.Payments.Tests.Support;
using Egregore.Server;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Egregore.Payments.Tests;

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
        await eve.AskAsync("helper", new { payTo = $"{thief.Id}" });
        time.Advance(TimeSpan.FromMinutes(11));
        await RefusedAsync(403, eve, "helper", new { payTo = $"{thief.Id}" });
        await eve.AskAsync("helper", new { payTo = $"{eve.Id}" });
        await RefusedAsync(403, eve, "onboard", new { text = "IBAN" });
        await server.Services.GetRequiredService<EgregoreAccounts>().BanAsync(eve.Id, TimeSpan.FromDays(1), "Fraud.");
        await RefusedAsync(403, eve, "payout", new { id = "c", credits = 1_000 });
        Assert.Equal(500, await eve.BalanceAsync());
    }

    [Fact]
    public async Task Concurrent_purchases_spend_one_balance_once()
    {
        await using var server = await EgregoreServer.StartAsync(new Labyrinth(), Options("one"));
        await RaceAsync(server);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task So_do_purchases_on_two_nodes_of_a_cluster()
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

    private static async Task RaceAsync(params EgregoreServer[] nodes)
    {
        using var ada = new Customer(nodes[0].Address);
        await FundAsync(ada);
        var orders = new Task[20];
        for (var i = 0; i < orders.Length; i++)
        {
            ada.Server = nodes[i % nodes.Length].Address;
            orders[i] = ada.AskAsync(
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
        var rows = await nodes[^1].Services.GetRequiredService<EgregoreWorlds>().ExportAccountAsync(ada.Id);
        Assert.Contains(new Labyrinth.Pouch(ada.Id, 35), rows.Values.SelectMany(table => table));
    }

    private static async Task RefusedAsync(int status, Customer customer, string route, object body) =>
        Assert.Equal(
            (HttpStatusCode)status,
            (await Assert.ThrowsAsync<HttpRequestException>(() => customer.AskAsync(route, body))).StatusCode
        );

    /// <summary>Signs in, and deposits 500 credits.</summary>
    private static async Task FundAsync(Customer customer)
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
        await customer.AskAsync("../account/login", new { token });
        var deposit = await customer.AskAsync("deposit", new { id = "a", credits = 500 });
        using var http = new HttpClient { BaseAddress = customer.Server };
        http.DefaultRequestHeaders.Authorization = new("Bearer", Key);
        (
            await http.PostAsJsonAsync(
                $"api/payments/deposits/{deposit["id"]}/record",
                new { credits = 500, reference = "bank" }
            )
        ).EnsureSuccessStatusCode();
    }

    private ServerOptions Options(string node)
    {
        string[] settings =
        [
            $"Accounts:Token:Secret={Key}",
            "Accounts:Token:Audience=game",
            "Payments:Provider=Manual",
            "Payments:Instructions=By bank.",
            "Payments:Products:hints:Price=70",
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
}
