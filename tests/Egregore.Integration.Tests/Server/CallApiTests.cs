using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Egregore.Internal;
using Egregore.Server.Access;
using Egregore.Server.Rooms;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;
using Egregore.World;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>Operators and other services call reducers over HTTP, and effects call other services.</summary>
public sealed class CallApiTests
{
    private const string Caller = "the-callers-secret-of-24-characters";
    private const string Other = "another-callers-secret-of-24-characters";
    private const string Hook = "the-webhooks-secret-of-24-characters";
    private const string Player = "000102030405060708090a0b0c0d0e0f";

    [Fact]
    public async Task A_call_takes_each_field_type_and_returns_the_value()
    {
        await using var server = await StartAsync();
        Assert.Equal("""200 {"value":"5"}""", await PostAsync(server, "call/add", """{"name":"ada","coins":5}"""));
        Assert.Equal("""200 {"value":"6"}""", await PostAsync(server, "call/Add", """{"Name":"ada"}"""));
        string[] bodies =
        [
            $$"""{"player":"{{Player}}","at":{"x":1.5,"y":2},"metal":"silver","tags":["a"],"x":null}""",
            // The arguments in the form that the command line sends.
            $$"""{"player":"{{Player}}","at":"{\"x\":1.5,\"y\":2}","metal":"1","tags":"[\"a\"]","x":"null"}""",
        ];
        foreach (var body in bodies)
        {
            Assert.Equal(
                $$"""200 {"value":"{{Player}} 1.5 2 Silver a "}""",
                await PostAsync(server, "call/echo", body)
            );
        }
    }

    [Fact]
    public async Task Each_mistake_gets_its_own_error_and_changes_nothing()
    {
        await using var server = await StartAsync();
        var echo = $$"""{"player":"{{Player}}","at":{},"metal":"Gold","tags":[],"x":0""";
        (string Path, string Body, string Answer)[] cases =
        [
            ("call/nothing", "", "404 unknown-reducer: The game has no reducer of this name. It has: "),
            ("call/keep_name", "", "404 unknown-reducer"),
            ("call/notify", """{"name":"a"}""", "404 unknown-reducer"),
            ("call/notified", """{"name":"a"}""", "404 unknown-reducer"),
            ("call/$call", "", "404 unknown-reducer"),
            ("call/add", "", "400 bad-arguments: add(String name, Int64 coins) needs the argument name."),
            (
                "call/add",
                """{"name":"a","coin":1}""",
                "400 bad-arguments: add(String name, Int64 coins) has no parameter coin."
            ),
            ("call/add", """{"name":"a","coins":1.5}""", "400 bad-arguments: The argument coins of"),
            ("call/add", """{"name":"\ud800"}""", "400 bad-arguments"),
            (
                "call/add",
                "{name",
                "400 bad-arguments: The body must be a JSON object of the arguments. It is invalid in line 1"
            ),
            ("call/add", new string(' ', 70_000), "413 too-large"),
            ("call/echo", echo + ""","x":"NaN"}""", "400 bad-arguments: x must be a finite number."),
            ("call/echo", echo + ""","metal":7}""", "400 bad-arguments: metal must be a value of Metal."),
            ("call/echo", echo + ""","tags":[null]}""", "400 bad-arguments: The argument tags of"),
            ("call/echo", echo + ""","at":"here"}""", "400 bad-arguments: The argument at of"),
            ("call/add", """{"name":"a","coins":-1}""", "422 rejected: Not enough coins."),
            ("call/break", "", "500 reducer-failed: break failed; the server's log says why."),
            ("call/add?room=typo", """{"name":"a"}""", "404 room-not-found"),
            ("call/add?room=p-2222222222&create=true", """{"name":"a"}""", "404 room-not-found"),
        ];
        foreach (var (path, body, answer) in cases)
            Assert.StartsWith(answer, await PostAsync(server, path, body), StringComparison.Ordinal);
        Assert.DoesNotContain("notif", await PostAsync(server, "call/nothing", ""), StringComparison.Ordinal);
        Assert.Empty(await server.Worlds.RowsAsync<Vault.Purse>());
    }

    [Fact]
    public async Task A_repeated_call_runs_once_even_after_a_restart_and_a_replay_agrees()
    {
        using var folder = new TestFolder();
        const string Body = """{"name":"ada"}""";
        await using (var server = await StartAsync(folder.Path))
        {
            var answers = await Task.WhenAll(
                Enumerable.Range(0, 8).Select(_ => PostAsync(server, "call/add", Body, "k1"))
            );
            Assert.Equal("""200 {"value":"1"}""", Assert.Single(answers.Distinct()));
            Assert.Equal("""200 {"value":"2"}""", await PostAsync(server, "call/add", Body, "k1", Other));
        }

        await using (var server = await StartAsync(folder.Path))
        {
            Assert.Equal("""200 {"value":"1"}""", await PostAsync(server, "call/add", Body, "k1"));
            Assert.StartsWith(
                "422 rejected: This idempotency key was used for another call.",
                await PostAsync(server, "call/add", """{"name":"bob"}""", "k1"),
                StringComparison.Ordinal
            );
            // The world remembers two keys.
            Assert.Equal("""200 {"value":"3"}""", await PostAsync(server, "call/add", Body, "k2"));
            Assert.Equal("""200 {"value":"4"}""", await PostAsync(server, "call/add", Body, "k1"));
        }

        using var store = new SqliteJournalStore(Path.Combine(folder.Path, "world.db"), new SqliteJournalOptions());
        Assert.True(JournalReplay.Run(WorldDefinition.Of(new Vault()), store) is { IsEqual: true, Transactions: >= 4 });
    }

    [Fact]
    public async Task A_repeated_call_gets_its_first_answer_after_its_room_has_closed_and_ended()
    {
        using var folder = new TestFolder();
        const string Body = """{"name":"ada","coins":5}""";
        const string First = """200 {"value":"5"}""";
        await using (var server = await StartAsync(folder.Path))
        {
            Assert.Equal(First, await PostAsync(server, "call/add?room=den&create=true", Body, "k1"));
            await server.Worlds.CallAsync(RoomEnds.ByOperator("Over."), "den");
            Assert.Equal(First, await PostAsync(server, "call/add?room=den", Body, "k1"));
            await AwaitDeletionAsync(server, folder.Path);
            Assert.Equal(First, await PostAsync(server, "call/add?room=den", Body, "k1"));
        }

        await using var next = await StartAsync(folder.Path);
        await next.Worlds.CallAsync(Vault.Calls.Add("bob", 1), "den");
        Assert.Equal(First, await PostAsync(next, "call/add?room=den", Body, "k1"));
        Assert.Contains("used for another call", await PostAsync(next, "call/add?room=den", """{"name":"x"}""", "k1"));
        Assert.Equal([new Vault.Purse("bob", 1)], await next.Worlds.RowsAsync<Vault.Purse>("den"));
        Assert.Equal(First, await PostAsync(next, "call/add?room=barn&create=true", Body, "k1"));
        Assert.Single(await next.Worlds.RowsAsync<Vault.Purse>("barn"));
    }

    [Fact]
    public async Task A_call_that_a_restore_has_undone_runs_again_although_its_room_had_ended()
    {
        using var folder = new TestFolder();
        var (data, backup) = ($"{folder.Path}/data", $"{folder.Path}/backup");
        const string Body = """{"name":"ada","coins":5}""";
        await using (var server = await StartAsync(data))
        {
            await PostAsync(server, "call/add?room=den&create=true", Body, "k1");
            Internal.WorldBackup.Copy(data, backup);
            await PostAsync(server, "call/add?room=den", Body, "k2");
            await server.Worlds.CallAsync(RoomEnds.ByOperator("Over."), "den");
            await AwaitDeletionAsync(server, data);
        }

        Internal.WorldRestore.Run(backup, data);

        await using var restored = await StartAsync(data);
        await PostAsync(restored, "call/add?room=den", Body, "k1");
        await PostAsync(restored, "call/add?room=den", Body, "k2");
        Assert.Equal([new Vault.Purse("ada", 10)], await restored.Worlds.RowsAsync<Vault.Purse>("den"));
    }

    [Fact]
    public async Task A_webhook_takes_json_or_a_form_in_any_room_and_its_key_allows_nothing_else()
    {
        await using var server = await StartAsync();
        const string Body = """{"customer_id":7,"cents":250,"currency":"eur"}""";
        var path = $"hooks/paid?room=shop&key={Hook}";
        Assert.Equal(
            $$"""200 {"value":{{Body.Length}}}""",
            await PostAsync(server, path + "&create=true", Body, secret: null)
        );
        using var form = new FormUrlEncodedContent([new("customerId", "7"), new("cents", "50")]);
        (await server.Http.PostAsync("/api/" + path, form)).EnsureSuccessStatusCode();
        Assert.Equal([new Vault.Purse("7", 300)], await server.Worlds.RowsAsync<Vault.Purse>("shop"));

        (string Path, string? Secret, string Status)[] attacks =
        [
            ("hooks/paid", null, "401"),
            ("hooks/paid?key=a-guess-of-at-least-24-characters", null, "401"),
            ($"hooks/add?key={Hook}", null, "404"),
            ($"call/paid?key={Caller}", null, "401"),
            ("call/paid", Hook, "403"),
        ];
        foreach (var (attack, secret, status) in attacks)
            Assert.StartsWith(status, await PostAsync(server, attack, Body, secret: secret), StringComparison.Ordinal);
        Assert.Empty(await server.Worlds.RowsAsync<Vault.Purse>());
    }

    [Fact]
    public async Task A_player_cannot_call_a_webhook_start_an_effect_or_forge_its_outcome()
    {
        await using var server = await StartAsync();
        await using var mallory = await TestClient.JoinAsync(server);
        string[] names = ["paid", "notify", "notified", "$effect", "$effect_end", "$call", "retry_effects"];
        foreach (var (index, name) in names.Index())
        {
            await mallory.SendCallAsync((uint)index + 1, name, Vault.Calls.Notify("mallory").Arguments.ToArray());
            var result = (await mallory.ReceiveAsync(Protocol.Kind.CallResult)).As<Protocol.CallResult>();
            Assert.Equal(Protocol.RefusalCode.UnknownReducer, result.Code);
        }
    }

    [Fact]
    public async Task An_effect_of_an_empty_room_is_retried_across_a_restart_until_the_service_responds()
    {
        using var folder = new TestFolder();
        using var service = new Receiver();
        var log = new TestLog();
        string key;
        await using (var server = await StartAsync(folder.Path, service.Url, log))
        {
            await server.Worlds.CallAsync(Vault.Calls.Dig("ada"), "mine");
            key = await service.NextAsync(status: null);
            var rooms = server.Server.Services.GetRequiredService<GameRooms>();
            server.Time.Advance(TimeSpan.FromSeconds(40));
            await rooms.NextSweepAsync();
            await rooms.NextSweepAsync();
            Assert.Equal(key, await service.NextAsync(status: null));
        }

        await using (var server = await StartAsync(folder.Path, service.Url, log))
        {
            Assert.Equal(key, await service.NextAsync(200));
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(20));
            while ((await server.Worlds.RowsAsync<Vault.Purse>("mine"))[0].Coins != 115)
                await Task.Delay(20, timeout.Token);
        }

        Assert.Contains(log.Lines, line =>
            line.StartsWith($"room mine: effect notify ({key})", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_closed_room_is_kept_until_its_failed_effect_has_been_retried()
    {
        using var folder = new TestFolder();
        using var service = new Receiver();
        var journal = Path.Combine(folder.Path, "rooms/mine/world.db");
        await using var server = await StartAsync(folder.Path, service.Url);
        var rooms = server.Server.Services.GetRequiredService<GameRooms>();
        await server.Worlds.CallAsync(Vault.Calls.End(), "mine");
        var key = await service.NextAsync(404);
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        await SleepAsync();

        Assert.True(File.Exists(journal));
        Assert.StartsWith("422", await PostAsync(server, "call/end?room=mine", ""), StringComparison.Ordinal);
        Assert.Equal("""200 {"value":1}""", await PostAsync(server, "call/retry_effects?room=mine", "", "k1"));
        Assert.Equal(key, await service.NextAsync(200));
        await SleepAsync();
        while (File.Exists(journal))
            await rooms.NextSweepAsync().WaitAsync(timeout.Token);

        async Task SleepAsync()
        {
            while (rooms.FindWorld("mine") is { } world)
            {
                var sweep = rooms.NextSweepAsync();
                // Time must not pass while the response is in flight, or the attempt would time out.
                if (!world.Parts.Effects!.HasPending)
                    server.Time.Advance(TimeSpan.FromSeconds(60));
                await sweep.WaitAsync(timeout.Token);
            }
        }
    }

    private static async Task AwaitDeletionAsync(TestServer server, string data)
    {
        var rooms = server.Server.Services.GetRequiredService<GameRooms>();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(120));
        while (Directory.Exists($"{data}/rooms/den"))
        {
            var sweep = rooms.NextSweepAsync();
            server.Time.Advance(TimeSpan.FromSeconds(10));
            await sweep.WaitAsync(timeout.Token);
        }
    }

    private static Task<TestServer> StartAsync(string? folder = null, string url = "", TestLog? log = null)
    {
        var settings = new ConfigurationBuilder()
            .AddInMemoryCollection([new("Egregore:Config:Hooks:Url", url)])
            .Build();
        return TestServer.StartAsync(
            options =>
                options with
                {
                    Configuration = ServerOptions.Read(settings, []).Configuration,
                    CallKeysMax = 2,
                    ApiKeys =
                    [
                        ApiKey.Parse($"ada:caller={Caller}"),
                        ApiKey.Parse($"bob:caller={Other}"),
                        ApiKey.Parse($"shop:webhook={Hook}"),
                    ],
                },
            folder,
            game: new Vault(),
            log: log
        );
    }

    /// <summary>Returns the status, followed by the body or, for an error, its code and detail.</summary>
    private static async Task<string> PostAsync(
        TestServer server,
        string path,
        string body,
        string? key = null,
        string? secret = Caller
    )
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/" + path);
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        request.Headers.Authorization = secret is null ? null : new("Bearer", secret);
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        using var response = await server.Http.SendAsync(request);
        var json = await response.Content.ReadFromJsonAsync<JsonElement>();
        return json.TryGetProperty("code", out var code)
            ? $"{(int)response.StatusCode} {code}: {json.GetProperty("detail")}"
            : $"{(int)response.StatusCode} {json}";
    }
}
