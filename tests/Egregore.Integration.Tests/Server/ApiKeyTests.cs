using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using Egregore.Server.Access;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

/// <summary>API keys: roles, key rotation while the server runs, and the audit log.</summary>
public sealed class ApiKeyTests
{
    private const string Module = "/api/kernels/0000000000000000000000000000000000000000000000000000000000000000";

    private static readonly string[] Secrets = ["a", "b", "c", "d"];

    [Theory]
    [InlineData("auditor", "/api/ledger.csv", true)]
    [InlineData("auditor", Module, false)]
    [InlineData("publisher", "/api/ledger.csv", false)]
    [InlineData("publisher", Module, true)]
    [InlineData("worker", "/api/audit", false)]
    [InlineData("auditor+publisher", Module, true)]
    [InlineData("host", "/api/audit", true)]
    public async Task A_key_is_good_for_its_roles(string role, string path, bool isAllowed)
    {
        await using var server = await TestServer.StartAsync(options =>
            options with
            {
                ApiKeys = [ApiKey.Parse($"ada:{role}={Secret(0)}")],
            }
        );
        var status = await RequestAsync(server, path, Secret(0));
        Assert.Equal(isAllowed, status != HttpStatusCode.Forbidden);
        Assert.NotEqual(HttpStatusCode.Unauthorized, status);
    }

    [Fact]
    public async Task A_key_is_replaced_while_the_server_runs()
    {
        using var folder = new TestFolder();
        var file = Path.Combine(folder.Path, "keys");
        File.WriteAllText(file, $"# the operators'\nada={Secret(0)}\n");
        await using var server = await TestServer.StartAsync(options => options with { ApiKeysFile = file });
        Assert.Equal(HttpStatusCode.OK, await RequestAsync(server, "/api/ledger.csv", Secret(0)));

        Write(file, $"ada={Secret(0)}\nada={Secret(1)}\n");
        Assert.Equal(HttpStatusCode.OK, await RequestAsync(server, "/api/ledger.csv", Secret(0)));
        Assert.Equal(HttpStatusCode.OK, await RequestAsync(server, "/api/ledger.csv", Secret(1)));

        Write(file, $"ada={Secret(1)}\n");
        Assert.Equal(HttpStatusCode.Unauthorized, await RequestAsync(server, "/api/ledger.csv", Secret(0)));

        // A typo in the file locks nobody out.
        Write(file, $"ada:king={Secret(1)}\n");
        Assert.Equal(HttpStatusCode.OK, await RequestAsync(server, "/api/ledger.csv", Secret(1)));
    }

    [Theory]
    [InlineData("=a-secret-of-24-characters", "has no name")]
    [InlineData("ada", "has no name")]
    [InlineData("ada=short", "24 to 256")]
    [InlineData(
        "ada:king=a-secret-of-24-characters",
        "role; the roles are host, auditor, moderator, publisher, worker, caller, webhook"
    )]
    [InlineData("a-secret-in-base64-on-its-own==", "24 to 256")]
    [InlineData("bob:host a-secret-in-base64-here=", "unknown role")]
    public void An_invalid_key_is_an_error_that_does_not_reveal_the_secret(string text, string says)
    {
        var error = Assert.Throws<EgregoreEnvironmentException>(() => ApiKey.Parse(text));
        Assert.Contains(says, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("a-secret", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_audit_log_says_who_did_what_and_strangers_cannot_fill_it()
    {
        await using var server = await TestServer.StartAsync(options =>
            options with
            {
                ApiKeys = [ApiKey.Parse($"ada:publisher={Secret(0)}"), ApiKey.Parse($"eve:auditor={Secret(1)}")],
            }
        );
        for (var i = 0; i < 5; i++)
        {
            await RequestAsync(server, "/api/ledger.csv", Secret(0));
            await RequestAsync(server, "/api/ledger.csv", Secret(1));
        }

        foreach (var path in new[] { "/api/ledger.csv", Module, "/api/audit", "/api/ledger.csv?again" })
            await RequestAsync(server, path, Secret(2));

        server.Http.DefaultRequestHeaders.Authorization = new("Bearer", Secret(1));
        var refusals = (await server.Http.GetFromJsonAsync<AuditEntry[]>("/api/audit"))!;
        var reads = (await server.Http.GetFromJsonAsync<AuditEntry[]>("/api/audit?reads=true"))!;
        Assert.Equal(
            [
                ("", "DELETE /api/kernels/{hash}", 401),
                ("", "GET /api/ledger.csv", 401),
                ("ada", "GET /api/ledger.csv", 403),
            ],
            refusals.Select(entry => (entry.Who, entry.What, (int)entry.Status))
        );
        Assert.Equal(
            [("eve", "127.0.0.1", "GET /api/audit"), ("eve", "127.0.0.1", "GET /api/ledger.csv")],
            reads.Select(entry => (entry.Who, entry.From, entry.What))
        );
    }

    private static string Secret(int i) => string.Concat(Enumerable.Repeat(Secrets[i], 24));

    private static void Write(string file, string text)
    {
        var before = File.GetLastWriteTimeUtc(file);
        File.WriteAllText(file, text);
        File.SetLastWriteTimeUtc(file, before.AddSeconds(1));
    }

    private static async Task<HttpStatusCode> RequestAsync(TestServer server, string path, string secret)
    {
        using var request = new HttpRequestMessage(path == Module ? HttpMethod.Delete : HttpMethod.Get, path);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", secret);
        request.Headers.Host = "play.internal";
        using var answer = await server.Http.SendAsync(request);
        return answer.StatusCode;
    }
}
