using System.Buffers.Text;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Egregore.Protocol;
using Xunit.Abstractions;
using static Egregore.EndToEnd.Tests.EightsTests;
using static Microsoft.Playwright.Assertions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The files in the <c>deploy</c> folder work together, and with the server.</summary>
[Trait("Suite", "Full")]
public sealed class DeployTests(BrowserFixture browser, ITestOutputHelper output) : IClassFixture<BrowserFixture>
{
    [Fact]
    public void Every_file_has_a_test_here() =>
        Assert.Equal(
            ["Caddyfile", "alerts.yaml", "compose.yaml", "grafana.json", "kubernetes.yaml", "nginx.conf"],
            Directory.GetFiles($"{Guide.Root()}/deploy").Select(Path.GetFileName).Order(StringComparer.Ordinal)
        );

    [Theory]
    [InlineData("compose.yaml")] // With the Caddyfile.
    [InlineData("kubernetes.yaml")]
    [InlineData("nginx.conf")]
    public async Task Two_nodes_with_round_robin_host_Eights_with_accounts(string file)
    {
        using var deployment = new Deployment();
        try
        {
            await deployment.StartAsync(file);
            await RotateKeyAsync(deployment);
            await PlayAsync(deployment);
            await CheckQuotasAsync(deployment);
            await CheckLoginsAcrossNodesAsync(deployment);
        }
        finally
        {
            output.WriteLine(deployment.Log);
        }
    }

    /// <summary><c>DashboardFilesTests</c> checks that the server sends the metrics that they name.</summary>
    [Fact]
    public async Task Prometheus_accepts_the_alerts_and_the_queries_of_the_dashboard()
    {
        var queries = JsonNode.Parse(Guide.Deployed("grafana.json"))!["panels"]!
            .AsArray()
            .SelectMany(panel => panel!["targets"]!.AsArray())
            .Select(target => ((string)target!["expr"]!).Replace("$__rate_interval", "5m", StringComparison.Ordinal));
        var rules = queries.Select((expr, i) => new { record = $"query{i}", expr }).ToArray();
        Assert.NotEmpty(rules);
        var folder = Directory.CreateTempSubdirectory("egregore-rules-").FullName;
        try
        {
            var groups = new[] { new { name = "dashboard", rules } };
            await File.WriteAllTextAsync($"{folder}/queries.json", JsonSerializer.Serialize(new { groups }));
            string[] check = ["check", "rules", $"{Guide.Root()}/deploy/alerts.yaml", "queries.json"];
            using var promtool = new MakerCommand(folder, folder, check, "promtool");
            await promtool.EndsAsync();
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task RotateKeyAsync(Deployment deployment)
    {
        using var http = deployment.ClientAt("127.0.0.1");
        using var refused = await http.PostAsync("/api/nodes/rotate-key", null);
        Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", Deployment.ApiKey);
        using var rotated = await http.PostAsync("/api/nodes/rotate-key", null);
        Assert.Equal(HttpStatusCode.OK, rotated.StatusCode);
    }

    /// <summary>
    /// One address uses up its quota of wrong room codes, whatever address it claims. Another address keeps its own
    /// quota.
    /// </summary>
    private static async Task CheckQuotasAsync(Deployment deployment)
    {
        using var attacker = deployment.ClientAt("127.0.0.2");
        using var neighbour = deployment.ClientAt("127.0.0.3");
        Assert.Equal(HttpStatusCode.TooManyRequests, (await GuessAsync(attacker, 200))[^1]);
        Assert.All(await GuessAsync(neighbour, 4), status => Assert.Equal(HttpStatusCode.NotFound, status));

        // Sorted, since the quota refills meanwhile.
        static async Task<List<HttpStatusCode>> GuessAsync(HttpClient http, int count)
        {
            var statuses = new List<HttpStatusCode>();
            for (var i = 0; i < count; i++)
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, "/where/p-2bcdfghjkm");
                request.Headers.Add("X-Forwarded-For", $"203.0.113.{i}");
                using var answer = await http.SendAsync(request);
                statuses.Add(answer.StatusCode);
            }

            return [.. statuses.Order()];
        }
    }

    /// <summary>Each step goes to the node that did not see the one before, and so does each replay.</summary>
    private static async Task CheckLoginsAcrossNodesAsync(Deployment deployment)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { { "Origin", deployment.Address } } };
        using var key = EcdsaP256.Create();
        var publicKey = Base64Url.EncodeToString(key.PublicKey.Span);
        foreach (var path in (string[])["account/login", "penalty"])
        {
            var login = new { publicKey, ticket = await TicketAsync() };
            Assert.Null((await PostAsync(0, path, login))["detail"]);
            Assert.Equal("the ticket was used before", (string?)(await PostAsync(1, path, login))["detail"]);
        }

        var state = (await PostAsync(0, "account/passkey/use/begin", new { ticket = await TicketAsync() }))["state"];
        var ceremony = new
        {
            ticket = await TicketAsync(),
            state,
            credential = new { },
        };
        var problem = (string?)(await PostAsync(1, "account/passkey/use", ceremony))["detail"];
        Assert.StartsWith("The passkey was not accepted", problem, StringComparison.Ordinal);

        async Task<string> TicketAsync()
        {
            var challenge = (string)(await PostAsync(0, "session/challenge", new { publicKey }))["challenge"]!;
            byte[] signed = [.. "egregore login 2\nplay.example\n"u8, .. Base64Url.DecodeFromChars(challenge)];
            var signature = Base64Url.EncodeToString(key.Sign(signed));
            var request = new
            {
                publicKey,
                challenge,
                signature,
                host = Deployment.Domain,
            };
            var ticket = (string)(await PostAsync(1, "session/ticket", request))["ticket"]!;
            var replay = await PostAsync(0, "session/ticket", request);
            Assert.Equal("the challenge was used before", (string?)replay["detail"]);
            return ticket;
        }

        async Task<JsonNode> PostAsync(int node, string path, object body)
        {
            using var answer = await http.PostAsJsonAsync($"http://{deployment.Nodes[node]}/api/{path}", body);
            return (await answer.Content.ReadFromJsonAsync<JsonNode>())!;
        }
    }

    private async Task PlayAsync(Deployment deployment)
    {
        await using var chromium = await browser.LaunchAsync(
            BrowserFixture.Chromium,
            $"--host-resolver-rules=MAP *{Deployment.Domain} 127.0.0.1:{deployment.ProxyPort}",
            "--no-proxy-server",
            // Without it, Chromium refuses passkeys on a site whose certificate Caddy has signed itself.
            "--ignore-certificate-errors"
        );
        await using var ada = await EnterAsync("Ada");
        await using var bob = await EnterAsync("Bob");
        await ClickAsync(ada, "New table");
        await ada.Page.GetByLabel("60").CheckAsync();
        await ClickAsync(ada, "Open the table");
        await ClickAsync(bob, "Join");
        await Expect(ada.Page.Locator(".seats")).ToContainTextAsync("Bob");
        await ClickAsync(ada, "Deal");
        var winner = await FinishRoundAsync([ada, bob]);

        var passkeys = await VirtualAuthenticator.AddAsync(winner.Page);
        await ClickAsync(winner, "Leave");
        await ClickAsync(winner, "Add a passkey");
        await ExpectSignedInAsync(winner);
        await using var elsewhere = await EnterAsync("Cay");
        await Expect(elsewhere.Page.Locator(".leaders li")).ToHaveAttributeAsync("aria-current", "false");
        await passkeys.SyncToAsync(elsewhere.Page);
        await ClickAsync(elsewhere, "Use my passkey");
        await ExpectSignedInAsync(elsewhere);
        await Expect(elsewhere.Page.Locator(".leaders [aria-current=true] b")).ToHaveTextAsync("1");
        Assert.All([ada, bob, elsewhere], player => Assert.Empty(player.Errors));

        async Task<Player> EnterAsync(string name) =>
            await NameAsync(await Player.PlayAsync(await chromium.NewContextAsync(), deployment.Address), name);
    }
}
