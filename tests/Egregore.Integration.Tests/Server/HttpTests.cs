using System.IO.Compression;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text.Json;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

public sealed class HttpTests
{
    [Fact]
    public async Task A_wrong_origin_gets_no_socket_and_no_ticket()
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                AllowedOrigins = ["https://friend.example"],
            }
        );
        await using var foreign = new TestClient();
        var error = await Assert.ThrowsAsync<WebSocketException>(() =>
            foreign.ConnectAsync(server, "https://evil.example")
        );
        Assert.Contains("403", error.Message, StringComparison.Ordinal);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/session/challenge")
        {
            Content = JsonContent.Create(new { publicKey = "" }),
        };
        request.Headers.Add("Origin", "https://evil.example");
        using var response = await server.Http.SendAsync(request);
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Contains(
            "--origin https://evil.example",
            Text(await response.Content.ReadFromJsonAsync<JsonElement>(), "detail"),
            StringComparison.Ordinal
        );

        foreach (
            var origin in new[] { "https://friend.example", server.Server.Address.GetLeftPart(UriPartial.Authority) }
        )
        {
            await using var client = new TestClient();
            await client.ConnectAsync(server, origin);
        }
    }

    [Theory]
    [InlineData("null")]
    [InlineData("http://127.0.0.1:1")]
    [InlineData("garbage")]
    public async Task An_invalid_origin_or_one_on_another_port_is_refused(string origin)
    {
        await using var server = await TestServer.StartAsync();
        await using var client = new TestClient();
        await Assert.ThrowsAsync<WebSocketException>(() => client.ConnectAsync(server, origin));
    }

    /// <summary>A browser does not tell a page why its handshake failed.</summary>
    [Fact]
    public async Task A_plain_request_is_told_why_there_is_no_socket()
    {
        await using var server = await TestServer.StartAsync(o => o with { ConnectionsPerAddressMax = 1 });
        Assert.Equal(HttpStatusCode.UpgradeRequired, (await server.Http.GetAsync("/ws")).StatusCode);
        await using var client = await TestClient.JoinAsync(server);
        Assert.Equal(HttpStatusCode.TooManyRequests, (await server.Http.GetAsync("/ws")).StatusCode);
    }

    [Fact]
    public async Task The_consoles_data_is_there_and_holds_no_secret()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await TestClient.JoinAsync(server, name: "somebody");
        await client.TeleportAsync(512, 256);
        await server.WaitAsync(report => report.Sessions.Count == 1 && report.Sessions[0].X > 0);
        var world = await server.Http.GetFromJsonAsync<JsonElement>("/api/world");
        Assert.Equal(
            ("main", "line/1", false, "1"),
            (
                Text(world, "name"),
                Text(world, "game"),
                world.GetProperty("directLinks").GetBoolean(),
                Text(world, "seed")
            )
        );
        var sessions = await server.Operator.GetFromJsonAsync<JsonElement>("/api/sessions");
        Assert.Equal((client.Key.Id.ToString(), "somebody"), (Text(sessions[0], "peer"), Text(sessions[0], "name")));
        Assert.Equal((2.0, 1.0), (sessions[0].GetProperty("x").GetDouble(), sessions[0].GetProperty("z").GetDouble()));
        var stats = await server.Operator.GetFromJsonAsync<JsonElement>("/api/stats");
        Assert.Equal(1, stats.GetProperty("connections").GetInt32());
        var mesh = await server.Operator.GetFromJsonAsync<JsonElement>("/api/mesh");
        Assert.Equal(1, mesh.GetProperty("nodes").GetArrayLength());
        foreach (var path in new[] { "/api/world", "/api/sessions", "/api/stats", "/api/mesh" })
        {
            var text = await server.Operator.GetStringAsync(path);
            Assert.DoesNotContain("127.0.0.1", text, StringComparison.Ordinal);
            Assert.DoesNotContain(client.Welcome.Session.ToString(), text, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_stream_sends_one_report_per_second(bool pipes)
    {
        await using var server = await TestServer.StartAsync(pipes: pipes);
        using var response = await server.Operator.GetAsync("/api/stream", HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType!.MediaType);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        for (var i = 0; i < 2; i++)
        {
            Assert.Equal("event: report", await reader.ReadLineAsync());
            var data = (await reader.ReadLineAsync())!;
            using var report = JsonDocument.Parse(data["data: ".Length..]);
            Assert.Equal("main", report.RootElement.GetProperty("world").GetProperty("name").GetString());
            Assert.Equal("", await reader.ReadLineAsync());
        }
    }

    [Fact]
    public async Task The_api_describes_itself_and_its_health()
    {
        await using var server = await TestServer.StartAsync();
        var document = await server.Http.GetFromJsonAsync<JsonElement>("/openapi/v1.json");
        var paths = document.GetProperty("paths");
        foreach (
            var path in new[]
            {
                "/api/session/challenge",
                "/api/session/ticket",
                "/api/world",
                "/api/sessions",
                "/api/mesh",
                "/api/stats",
                "/api/stream",
                "/health",
            }
        )
        {
            Assert.True(paths.TryGetProperty(path, out _), path);
        }

        Assert.Equal("ok", Text(await server.Http.GetFromJsonAsync<JsonElement>("/health"), "status"));
        Assert.Equal("ok", Text(await server.Http.GetFromJsonAsync<JsonElement>("/health/live"), "status"));
        Assert.Equal("ok", Text(await server.Http.GetFromJsonAsync<JsonElement>("/health/ready"), "status"));
    }

    [Fact]
    public async Task Every_response_carries_the_security_headers()
    {
        await using var server = await TestServer.StartAsync();
        foreach (var path in new[] { "/", "/api/world", "/nowhere", "/ws", "/health" })
        {
            using var response = await server.Http.GetAsync(path);
            var policy = Assert.Single(response.Headers.GetValues("Content-Security-Policy"));
            Assert.Contains("'wasm-unsafe-eval'", policy, StringComparison.Ordinal);
            Assert.Contains("frame-ancestors 'none'", policy, StringComparison.Ordinal);
            Assert.Equal("nosniff", Assert.Single(response.Headers.GetValues("X-Content-Type-Options")));
            Assert.Equal("no-referrer", Assert.Single(response.Headers.GetValues("Referrer-Policy")));
            Assert.False(response.Headers.Contains("Server"));
        }
    }

    [Fact]
    public async Task Requests_that_are_too_large_or_malformed_are_refused()
    {
        await using var server = await TestServer.StartAsync();
        using var large = await server.Http.PostAsync(
            "/api/session/challenge",
            new StringContent(new string(' ', 20_000) + "{}", null, "application/json")
        );
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, large.StatusCode);
        using var malformed = await server.Http.PostAsync(
            "/api/session/challenge",
            new StringContent("{", null, "application/json")
        );
        Assert.Equal(HttpStatusCode.BadRequest, malformed.StatusCode);
        using var empty = await server.Http.PostAsJsonAsync("/api/session/challenge", new { });
        Assert.Equal(HttpStatusCode.BadRequest, empty.StatusCode);
    }

    [Fact]
    public async Task Connections_per_address_are_limited()
    {
        await using var server = await TestServer.StartAsync(o => o with { ConnectionsPerAddressMax = 2 });
        await using var first = await TestClient.JoinAsync(server);
        await using (var second = await TestClient.JoinAsync(server))
        {
            await using var third = new TestClient();
            var error = await Assert.ThrowsAsync<WebSocketException>(() => third.ConnectAsync(server));
            Assert.Contains("429", error.Message, StringComparison.Ordinal);
        }

        await server.WaitAsync(report => report.Stats.Connections == 1);
        await using var next = await TestClient.JoinAsync(server);
    }

    [Fact]
    public async Task Pages_are_served_in_an_accepted_encoding_and_cached_according_to_their_name()
    {
        using var folder = new TestFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "pages", "assets"));
        Directory.CreateDirectory(Path.Combine(folder.Path, "browser"));
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "pages", "index.html"), "<!doctype html>game");
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "pages", "console.html"), "<!doctype html>console");
        await File.WriteAllTextAsync(
            Path.Combine(folder.Path, "pages", "assets", "index-Ab3_-9xY.js"),
            new string('x', 5000)
        );
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "pages", "game.controller.js"), "no hash");
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "browser", "dotnet.js"), "loader");
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "browser", "dotnet.native.01234abxyz.wasm"), "plain");
        await File.WriteAllTextAsync(
            Path.Combine(folder.Path, "browser", "dotnet.native.01234abxyz.wasm.br"),
            "brotli"
        );
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                PagesFolder = Path.Combine(folder.Path, "pages"),
                BrowserFolder = Path.Combine(folder.Path, "browser"),
            }
        );
        Assert.Equal("<!doctype html>game", await server.Http.GetStringAsync("/"));
        Assert.Equal("<!doctype html>console", await server.Http.GetStringAsync("/console"));
        using var wasm = new HttpRequestMessage(HttpMethod.Get, "/_egregore/dotnet.native.01234abxyz.wasm");
        wasm.Headers.AcceptEncoding.ParseAdd("gzip, br");
        using var compressed = await server.Http.SendAsync(wasm);
        Assert.Equal("brotli", await compressed.Content.ReadAsStringAsync());
        Assert.Equal("br", Assert.Single(compressed.Content.Headers.ContentEncoding));
        Assert.Equal("application/wasm", compressed.Content.Headers.ContentType!.MediaType);
        Assert.Contains("immutable", compressed.Headers.CacheControl!.ToString(), StringComparison.Ordinal);
        Assert.Equal("plain", await server.Http.GetStringAsync("/_egregore/dotnet.native.01234abxyz.wasm"));
        // The package has only the compressed form.
        await using (var file = File.Create(Path.Combine(folder.Path, "browser", "Only.wasm.br")))
        await using (var brotli = new BrotliStream(file, CompressionMode.Compress))
            brotli.Write("unpacked"u8);
        Assert.Equal("unpacked", await server.Http.GetStringAsync("/_egregore/Only.wasm"));
        // A page loads dozens of these files at startup, so they get only the headers that matter for data.
        Assert.Equal("nosniff", Assert.Single(compressed.Headers.GetValues("X-Content-Type-Options")));
        Assert.Equal("same-origin", Assert.Single(compressed.Headers.GetValues("Cross-Origin-Resource-Policy")));
        Assert.False(compressed.Headers.Contains("Content-Security-Policy"));

        using var loader = await server.Http.GetAsync("/_egregore/dotnet.js");
        Assert.Equal("text/javascript", loader.Content.Headers.ContentType!.MediaType);
        Assert.True(loader.Headers.CacheControl!.NoCache);
        Assert.True(loader.Headers.Contains("Content-Security-Policy"), "a script may run as a worker");
        Assert.False(loader.Headers.Contains("X-Frame-Options"));
        using var again = new HttpRequestMessage(HttpMethod.Get, "/_egregore/dotnet.js");
        again.Headers.IfNoneMatch.Add(loader.Headers.ETag!);
        using var unchanged = await server.Http.SendAsync(again);
        Assert.Equal(HttpStatusCode.NotModified, unchanged.StatusCode);

        using var unhashed = await server.Http.GetAsync("/game.controller.js");
        Assert.True(unhashed.Headers.CacheControl!.NoCache);

        using var script = new HttpRequestMessage(HttpMethod.Get, "/assets/index-Ab3_-9xY.js");
        script.Headers.AcceptEncoding.ParseAdd("gzip");
        using var onTheFly = await server.Http.SendAsync(script);
        Assert.Equal("gzip", Assert.Single(onTheFly.Content.Headers.ContentEncoding));
        Assert.Contains("immutable", onTheFly.Headers.CacheControl!.ToString(), StringComparison.Ordinal);
        using var none = await server.Http.GetAsync("/nowhere");
        Assert.Equal(HttpStatusCode.NotFound, none.StatusCode);
    }

    [Fact]
    public async Task A_file_outside_the_pages_folder_is_not_served_under_any_spelling_of_its_path()
    {
        using var folder = new TestFolder();
        var secret = Path.Combine(folder.Path, "secret.txt");
        await File.WriteAllTextAsync(secret, "the secret");
        foreach (var name in new[] { "pages", "browser", "pages-old" })
        {
            Directory.CreateDirectory(Path.Combine(folder.Path, name, "assets"));
            await File.WriteAllTextAsync(Path.Combine(folder.Path, name, "assets", "page.txt"), "a page");
        }

        await File.WriteAllTextAsync(Path.Combine(folder.Path, "pages-old", "secret.txt"), "the secret");
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                PagesFolder = Path.Combine(folder.Path, "pages"),
                BrowserFolder = Path.Combine(folder.Path, "browser"),
            }
        );
        // HttpClient would normalize these paths before it sends them.
        Assert.Contains("a page", await server.RawAsync("GET /assets/page.txt"), StringComparison.Ordinal);
        Assert.Contains("a page", await server.RawAsync("GET /_egregore/assets/page.txt"), StringComparison.Ordinal);
        string[] up = ["..", "%2e%2e", "%2E.", "%252e%252e", "..;", "%c0%ae%c0%ae", "%u002e%u002e"];
        string[] slashes = ["/", "%2f", "%2F", "\\", "%5c", "//", "/./", "%252f", "%c0%af"];
        foreach (var root in new[] { "/", "/assets/", "/_egregore/", "/_egregore/assets/" })
        {
            foreach (var slash in slashes)
            {
                await RefusedAsync(root + secret.Replace("/", slash, StringComparison.Ordinal));
                foreach (var dots in up)
                {
                    await RefusedAsync($"{root}{dots}{slash}secret.txt");
                    await RefusedAsync($"{root}{dots}{slash}{dots}{slash}secret.txt");
                    await RefusedAsync($"{root}{dots}{slash}pages-old{slash}secret.txt");
                }
            }
        }

        async Task RefusedAsync(string path)
        {
            var answer = await server.RawAsync("GET " + path);
            Assert.True(
                answer.StartsWith("HTTP/1.1 404 ", StringComparison.Ordinal)
                    || answer.StartsWith("HTTP/1.1 400 ", StringComparison.Ordinal),
                path + ": " + answer
            );
        }
    }

    /// <summary>Kestrel waits for half a minute for connections that it still tracks.</summary>
    [Fact]
    public async Task A_client_that_disconnects_before_the_response_does_not_delay_shutdown()
    {
        var server = await TestServer.StartAsync();
        for (var i = 0; i < 50; i++)
        {
            using var client = new TcpClient { LingerState = new LingerOption(true, 0) };
            await client.ConnectAsync(IPAddress.Loopback, server.Server.Address.Port);
            await client.GetStream().WriteAsync("GET /openapi/v1.json HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray());
        }

        await server.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(15));
    }

    [Fact]
    public async Task The_response_says_when_the_pages_are_not_built()
    {
        await using var server = await TestServer.StartAsync();
        using var response = await server.Http.GetAsync("/");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Contains("pages are not built", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private static string Text(JsonElement element, string name) => element.GetProperty(name).GetString()!;
}
