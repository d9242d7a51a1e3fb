using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using Egregore.Protocol;
using Egregore.Server.Access;
using Egregore.Server.Operations;
using Egregore.Server.Tests.Support;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>Only a game's developers can inspect all of its rows.</summary>
public sealed partial class InspectTests
{
    private const string Main = "/api/console/rooms/(main)";
    private const string Secret = "a-secret-of-24-characters";

    [Fact]
    public async Task Developers_see_players_and_all_rows_of_a_world_or_a_room()
    {
        await using var server = await StartAsync();
        server.Http.DefaultRequestHeaders.Authorization = new("Bearer", Secret);
        await using var ada = await TestClient.JoinAsync(server, name: "Ada");
        await using var bob = await TestClient.JoinAsync(server, name: "Bob", path: "/ws/blue");
        await bob.SendCallAsync(1, "set_mark", new SetMark { Id = 7, Text = "in blue" }.ToArray());
        Assert.Equal(RefusalCode.None, (await bob.ReceiveAsync(Kind.CallResult)).As<CallResult>().Code);

        var world = (await server.Http.GetFromJsonAsync<RoomDetails>(Main))!;
        Assert.Equal("Ada", Assert.Single(world.Players).Name);
        Assert.Equal(["marks by id: 0", "secrets by id: 0, private"], world.Tables.Take(2).Select(Text));
        Assert.Equal(["id", "text"], world.Tables[0].Columns);
        var names = await server.Http.GetFromJsonAsync<JsonElement>(Main + "/tables/kept_names");
        Assert.Equal(ada.Key.Id.ToString(), Assert.Single(names.EnumerateArray()).GetProperty("player").GetString());

        var room = (await server.Http.GetFromJsonAsync<RoomDetails>("/api/console/rooms/blue"))!;
        Assert.Equal("Bob", Assert.Single(room.Players).Name);
        Assert.Equal("marks by id: 1", Text(room.Tables[0]));
        Assert.Equal(
            """[{"id":7,"text":"in blue"}]""",
            await server.Http.GetStringAsync("/api/console/rooms/blue/tables/marks")
        );
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, "/api/console/rooms/red"));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, Main + "/tables/other"));
    }

    [Theory]
    // A visitor behind a proxy that adds no header, or passes on the Host that the visitor wrote.
    [InlineData("Accept", "*/*")]
    [InlineData("Host", "localhost")]
    [InlineData("Cookie", "egregore-key=" + Secret)]
    // A player behind a proxy on the server's machine, which the server may or may not trust.
    [InlineData("X-Forwarded-For", "203.0.113.5")]
    [InlineData("Forwarded", "for=203.0.113.5")]
    // A trusted sender in the proxies' own network claims to be on the server's machine.
    [InlineData("X-Forwarded-For", "127.0.0.1")]
    [InlineData("Authorization", "Bearer another-secret-of-24-chars")]
    public async Task Others_need_an_api_key(string header, string value)
    {
        await using var server = await StartAsync();
        foreach (var path in new[] { Main, Main + "/tables/secrets", "/api/audit", "/api/appeals" })
        {
            var from = header == "Authorization" ? ("Host", "localhost") : (header, value);
            Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(server, path, from, (header, value)));
            Assert.Equal(
                HttpStatusCode.OK,
                await StatusAsync(server, path, from, ("Authorization", $"Bearer {Secret}"))
            );
        }
    }

    [Fact]
    public async Task No_public_route_shows_a_hidden_row()
    {
        const string Card = "the-ace-of-spades";
        await using var server = await TestServer.StartAsync(
            options => options with { ApiKeys = [new ApiKey("maker", Secret)] },
            game: new HandGame()
        );
        await using var ada = await TestClient.JoinAsync(server, name: "Ada");
        await ada.SendCallAsync(1, "hold", HandGame.Calls.Hold(Card).Arguments.ToArray());
        Assert.Equal(RefusalCode.None, (await ada.ReceiveAsync(Kind.CallResult)).As<CallResult>().Code);
        var report = server.WaitAsync(_ => true);
        server.Time.Advance(TimeSpan.FromSeconds(1));
        await report;

        // The stream never ends, and repeats the other reports.
        var paths = server
            .Server.Services.GetRequiredService<EndpointDataSource>()
            .Endpoints.OfType<RouteEndpoint>()
            .Select(endpoint => endpoint.RoutePattern.RawText!.Replace("{room}/tables/{table}", "(main)/tables/hands"))
            .Select(path => Regex.Replace(path, "{.*?}", ada.Key.Id.ToString()))
            .Where(path => path != "/api/stream")
            .ToArray();
        Assert.Contains(Main + "/tables/hands", paths);
        foreach (var path in paths)
        {
            using var answer = await server.Http.GetAsync(path);
            Assert.DoesNotContain(Card, await answer.Content.ReadAsStringAsync());
        }

        server.Http.DefaultRequestHeaders.Authorization = new("Bearer", Secret);
        Assert.Contains(Card, await server.Http.GetStringAsync(Main + "/tables/hands"));
    }

    [Fact]
    public async Task Developers_see_the_world_as_a_player_does()
    {
        await using var server = await TestServer.StartAsync(
            options => options with { ApiKeys = [new ApiKey("maker", Secret)] },
            game: new TeamGame()
        );
        server.Http.DefaultRequestHeaders.Authorization = new("Bearer", Secret);
        await using var ada = await TestClient.JoinAsync(server);
        await using var bob = await TestClient.JoinAsync(server);
        await using var cay = await TestClient.JoinAsync(server);
        foreach (var player in new[] { ada, bob, cay })
            await player.ReceiveAsync(Kind.Delta);

        Assert.Equal([0, 2], await CardsAsync(ada.Key.Id));
        Assert.Equal([1], await CardsAsync(bob.Key.Id));
        Assert.Empty(await CardsAsync(new PeerId(1, 1)));
        var world = (await server.Http.GetFromJsonAsync<RoomDetails>($"{Main}?as={ada.Key.Id}"))!;
        Assert.Equal(
            [("hands", true, 3, 2), ("seats", false, 3, 0)],
            world.Tables.Take(2).Select(table => (table.Name, table.HasHiddenRows, table.Rows, table.Visible!.Value))
        );

        async Task<IEnumerable<int>> CardsAsync(PeerId viewer) =>
            (await server.Http.GetFromJsonAsync<JsonElement[]>($"{Main}/tables/hands?as={viewer}"))!
                .Select(row => row.GetProperty("card").GetInt32())
                .Order();
    }

    internal sealed partial class TeamGame : Game
    {
        [Table]
        public partial record Hand([Key, Owner] PeerId Player, int Card);

        [Table(Private = true)]
        public partial record Seat([Key] PeerId Player, int Team);

        protected override void OnJoin(ReducerContext ctx)
        {
            Hands.Put(new(ctx.Sender, Seats.Count));
            Seats.Put(new(ctx.Sender, Seats.Count % 2));
        }

        [Visibility]
        private bool Sees(PeerId viewer, Hand hand) => Seats.Find(viewer)!.Team == Seats.Find(hand.Player)!.Team;
    }

    private static Task<TestServer> StartAsync() =>
        TestServer.StartAsync(
            options => options with { ApiKeys = [new ApiKey("maker", Secret)] },
            game: new MarkGame()
        );

    private static async Task<HttpStatusCode> StatusAsync(
        TestServer server,
        string path,
        params (string Name, string Value)[] headers
    )
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        foreach (var (name, value) in headers.Distinct())
            Assert.True(request.Headers.TryAddWithoutValidation(name, value));
        using var answer = await server.Http.SendAsync(request);
        return answer.StatusCode;
    }

    private static string Text(TableInfo table) =>
        $"{table.Name} by {table.Key}: {table.Rows}{(table.IsPrivate ? ", private" : "")}";
}
