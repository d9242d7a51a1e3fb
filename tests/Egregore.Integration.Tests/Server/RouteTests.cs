using System.Net;
using Egregore.Protocol;
using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>Invariants for every route of the server and its modules, including routes that are added later.</summary>
public sealed class RouteTests
{
    private const string Attacker = "2001:db8:1::1";

    /// <summary>Before you add a route here, make sure that anybody in the world may use it.</summary>
    private const string Public = """
        GET /api/account/callback/{name}, GET /api/account/start, POST /api/account/delete, POST /api/account/export,
        POST /api/account/login, POST /api/account/passkey/add, POST /api/account/passkey/add/begin,
        POST /api/account/passkey/use, POST /api/account/passkey/use/begin, POST /api/account/provider/begin,
        POST /api/account/provider/redeem, POST /api/account/remove-login, POST /api/account/revoke,
        POST /api/account/sign-out, POST /api/payments/buy, POST /api/payments/claim, POST /api/payments/deposit,
        POST /api/payments/helper, POST /api/payments/history, POST /api/payments/list, POST /api/payments/onboard,
        POST /api/payments/payout, POST /api/payments/rate, POST /api/payments/return, POST /api/payments/search,
        POST /api/payments/wallet, POST /api/payments/webhook, POST /api/payments/withdraw, POST /api/session/challenge,
        POST /api/session/ticket, POST /api/penalty, POST /api/matches, GET /api/rooms, POST /api/rooms,
        GET /api/players/{id}, GET /api/saves, GET /api/saves/{slot:int}, POST /api/saves/load, GET /api/world,
        GET /api/content/authors,
        GET /api/prose, POST /api/prose, POST /api/tiled, GET /api/help-wanted, GET /kernels/{name}, GET /work,
        GET /ws, GET /ws/{room}, GET /where, GET /where/{room}, GET /health, GET /health/live, GET /health/ready,
        GET /openapi/v1.json
        """;

    [Fact]
    public async Task Only_the_players_routes_answer_without_an_API_key_and_each_role_opens_only_its_own()
    {
        ApiRoles[] roles =
        [
            ApiRoles.Auditor,
            ApiRoles.Moderator,
            ApiRoles.Publisher,
            ApiRoles.Worker,
            ApiRoles.Caller,
            ApiRoles.Webhook,
        ];
        await using var server = await ServerRoute.StartServerAsync(options =>
            options with
            {
                ApiKeys = [.. roles.Select(role => new ApiKey($"{role}", SecretOf(role), role))],
            }
        );
        var open = await OpenAsync(ServerRoute.Of(server), key: null);
        Assert.Equal(
            Public.Split(',', StringSplitOptions.TrimEntries).Order(),
            open.Select(route => $"{route}").Order()
        );

        var keyed = ServerRoute.Of(server).Except(open).ToArray();
        Assert.All(await OpenAsync(keyed, SecretOf(ApiRoles.Auditor)), route =>
            Assert.Equal(HttpMethod.Get, route.Method)
        );
        Assert.Equal(
            "POST /api/kernels, DELETE /api/kernels/{hash}, POST /api/tasks, POST /api/demo/blast",
            await ListAsync(ApiRoles.Publisher)
        );
        Assert.Equal(
            [
                "DELETE /api/console/players/{player}/ban",
                "DELETE /api/console/players/{player}/mute",
                "POST /api/appeals/{player}",
                "POST /api/console/announcements",
                "POST /api/console/players/{player}/kick",
                "POST /api/console/rooms/{room}/close",
                "POST /api/console/rooms/{room}/wake",
                "PUT /api/console/players/{player}/ban",
                "PUT /api/console/players/{player}/mute",
            ],
            (await OpenAsync(keyed, SecretOf(ApiRoles.Moderator)))
                .Where(route => route.Method != HttpMethod.Get)
                .Select(route => $"{route}")
                .Order(StringComparer.Ordinal)
        );
        Assert.Equal("", await ListAsync(ApiRoles.Worker));
        Assert.Equal("POST /api/call/{reducer}", await ListAsync(ApiRoles.Caller));
        Assert.Equal("POST /api/hooks/{reducer}", await ListAsync(ApiRoles.Webhook));

        static string SecretOf(ApiRoles role) => $"{role}".PadRight(24, '-');

        async Task<string> ListAsync(ApiRoles role) => string.Join(", ", await OpenAsync(keyed, SecretOf(role)));

        async Task<List<ServerRoute>> OpenAsync(ServerRoute[] routes, string? key)
        {
            var found = new List<ServerRoute>();
            foreach (var route in routes)
            {
                using var request = route.Request();
                request.Headers.Authorization = key is null ? null : new("Bearer", key);
                using var answer = await server.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
                var isRefused =
                    answer.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                    && (await answer.Content.ReadAsStringAsync()).Contains("API key", StringComparison.Ordinal);
                if (!isRefused)
                    found.Add(route);
            }

            return found;
        }
    }

    [Fact]
    public async Task Every_route_and_file_has_a_rate_limit_that_holds_for_a_whole_IPv6_network_and_no_other()
    {
        await using var server = await ServerRoute.StartServerAsync(options =>
            options with
            {
                RequestUnitsPerSecond = 1_000,
            }
        );
        await ExhaustAsync(server, Attacker);
        string[] files = ["/", "/account", "/_egregore/game.json", "/nowhere"];
        var requests = ServerRoute
            .Of(server)
            .Select(route => route.Request())
            .Concat(files.Select(path => new HttpRequestMessage(HttpMethod.Get, path)))
            .Append(new HttpRequestMessage(HttpMethod.Options, "/api/rooms"));
        Assert.All(
            await Task.WhenAll(requests.Select((request, i) => SendAsync(server, request, $"2001:db8:1:{i:x}00::1"))),
            answer =>
            {
                Assert.True(answer.StatusCode == HttpStatusCode.TooManyRequests, $"{answer.RequestMessage}");
                Assert.NotNull(answer.Headers.RetryAfter);
            }
        );
        await using var neighbour = await TestClient.JoinAsync(server, address: "2001:db8:2::1");
    }

    [Fact]
    public async Task The_bytes_of_requests_and_responses_count()
    {
        using var folder = new TestFolder();
        await File.WriteAllBytesAsync(Path.Combine(folder.Path, "small.bin"), new byte[100]);
        await File.WriteAllBytesAsync(Path.Combine(folder.Path, "large.bin"), new byte[10 * 8_192]);
        await using var server = await TestServer.StartAsync(
            options => options with { GamePagesFolder = folder.Path, RequestUnitsPerSecond = 1 },
            configure: services =>
                services.AddSingleton(s => ActivatorUtilities.CreateInstance<RateLimits>(s, new StoppedTime()))
        );
        // Fifteen units: ten of the burst, and five that a request may wait for.
        Assert.Equal(7, await CountAsync("/small.bin", "203.0.113.1"));
        Assert.Equal(2, await CountAsync("/large.bin", "203.0.113.2"));
        server.Http.DefaultRequestHeaders.Add("Padding", new string('a', 5_000));
        Assert.Equal(2, await CountAsync("/small.bin", "203.0.113.3"));

        async Task<int> CountAsync(string path, string from)
        {
            var count = 0;
            while (count < 100 && (await SendAsync(server, new(HttpMethod.Get, path), from)).IsSuccessStatusCode)
                count++;
            return count;
        }
    }

    [Theory]
    [InlineData("Accept")]
    [InlineData("Accept-Encoding")]
    [InlineData("If-Match")]
    [InlineData("If-None-Match")]
    [InlineData("Cookie")]
    public async Task A_header_that_takes_quadratic_time_to_parse_is_refused(string name)
    {
        await using var server = await TestServer.StartAsync();
        Assert.StartsWith("HTTP/1.1 431 ", await RequestAsync($"{name}: {new string(',', 15_000)}x\r\n"));
        Assert.StartsWith(
            "HTTP/1.1 431 ",
            await RequestAsync(string.Concat(Enumerable.Repeat($"{name}: ,,,,,,,,,,,,,,,,,,,,x\r\n", 40)))
        );
        Assert.StartsWith(
            "HTTP/1.1 200 ",
            await RequestAsync($"{name}: a, b\r\nCookie: long={new string('a', 4_000)}\r\n")
        );

        Task<string> RequestAsync(string headers) => server.RawAsync("GET /health/live", headers);
    }

    [Fact]
    public async Task One_address_cannot_use_up_the_language_model()
    {
        await using var server = await ServerRoute.StartServerAsync();
        var statuses = new List<HttpStatusCode>();
        while (statuses.Count < 30 && statuses.LastOrDefault() != HttpStatusCode.TooManyRequests)
            statuses.Add(await RequestAsync(Attacker));
        Assert.InRange(statuses.Count, 11, 20);
        Assert.Equal(HttpStatusCode.BadRequest, await RequestAsync("203.0.113.2"));

        async Task<HttpStatusCode> RequestAsync(string from)
        {
            var content = new ByteArrayContent([1]) { Headers = { ContentType = new("application/octet-stream") } };
            return (await SendAsync(server, new(HttpMethod.Post, "/api/prose") { Content = content }, from)).StatusCode;
        }
    }

    [Fact]
    public async Task Empty_fragments_are_not_free()
    {
        await using var server = await TestServer.StartAsync(options =>
            options with
            {
                MessagesPerSecond = 1,
                OffencesMax = 10,
            }
        );
        await using var eve = await TestClient.JoinAsync(server);
        for (var i = 0; i < 100; i++)
            await eve.SendRawAsync(ReadOnlyMemory<byte>.Empty, final: false);
        Assert.Equal("too many control frames or fragments", (await eve.ReceiveAsync(Kind.Refusal)).As<Refusal>().Text);
    }

    /// <summary>Uses a quarter of an hour of an address's budget.</summary>
    private static async Task ExhaustAsync(TestServer server, string address) =>
        Assert.True(
            await server
                .Server.Services.GetRequiredService<RateLimits>()
                .TryPayAsync(RateLimits.AddressOf(IPAddress.Parse(address)), 2_000_000, CancellationToken.None)
        );

    private static Task<HttpResponseMessage> SendAsync(TestServer server, HttpRequestMessage request, string from)
    {
        request.Headers.Add("X-Forwarded-For", from);
        return server.Http.SendAsync(request);
    }

    /// <summary>No time passes, so nothing is refilled, and waits end at once.</summary>
    private sealed class StoppedTime : TimeProvider
    {
        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
