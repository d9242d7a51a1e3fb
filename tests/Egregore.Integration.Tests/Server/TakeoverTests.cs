using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Client;
using Egregore.Server.Nodes;
using Egregore.Server.Sqlite;
using Egregore.Server.Takeovers;
using Egregore.Server.Tests.Support;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Egregore.Server.Tests;

/// <summary>A new version replaces a single server, which finishes its rooms.</summary>
public sealed partial class TakeoverTests : IAsyncLifetime, IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly TestFolder _pages = new();
    private readonly List<GameClient> _players = [];
    private readonly List<(
        TestServer Server,
        Task Exited,
        string Version,
        HostedWorlds Worlds,
        Action Stop
    )> _servers = [];
    private readonly TestLog _log = new();
    private int _port;

    private TestServer Current => _servers[^1].Server;

    [Fact]
    public async Task A_match_stays_on_the_old_version_and_everything_else_moves_to_the_new_one()
    {
        await StartAsync("one");
        var (ada, bob, cay) = (await JoinAsync("match"), await JoinAsync(room: null), await JoinAsync("home"));
        await CallAsync(cay, Arcade.Calls.Keep());
        await CallAsync(bob, Arcade.Calls.Score());
        var wasAdaAway = false;
        var starting = StartAsync("two");
        await UntilAsync(() => (wasAdaAway |= !ada.IsLive) || starting.IsCompleted);
        await starting;

        Assert.Equal(
            ["one", "two", "two"],
            [await VersionOfAsync(ada), await VersionOfAsync(bob), await VersionOfAsync(cay)]
        );
        Assert.False(wasAdaAway);
        Assert.Equal(1, bob.Table<Arcade.Point, int>().Count);
        Assert.Equal("two", await VersionOfAsync(await JoinAsync("next")));
        // A friend follows an invitation.
        var dan = await JoinAsync("match");
        Assert.Equal("one", await VersionOfAsync(dan));
        Assert.DoesNotContain("match", await Current.Http.GetStringAsync("/api/rooms"), StringComparison.Ordinal);
        await UntilAsync(async () => (await Current.Http.GetAsync($"/api/players/{dan.Self}")).IsSuccessStatusCode);

        // Each version reaches the worlds of the other.
        await Current.Worlds.CallAsync(Arcade.Calls.Score(), "match");
        await _servers[0].Server.Worlds.CallAsync(Arcade.Calls.Score());
        Assert.NotEmpty(await Current.Worlds.SaveRoomAsync("match"));
        await UntilAsync(() => bob.Table<Arcade.Point, int>().Count == 2 && ada.Table<Arcade.Point, int>().Count == 1);

        var succession = Current.Server.Services.GetRequiredService<Succession>();
        await LeaveAsync(ada, dan);
        await UntilAsync(() => _servers[0].Exited.IsCompleted && succession.Predecessors is []);
        var eve = await JoinAsync("match");
        Assert.Equal("two", await VersionOfAsync(eve));
        Assert.Equal(1, eve.Table<Arcade.Point, int>().Count);
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public async Task Three_versions_share_a_wallet_and_no_coin_is_spent_twice()
    {
        const int Coins = 150;
        List<GameClient> spenders = [];
        // The last deploy goes back to the first version, while that still drains.
        foreach (var version in (string[])["one", "two", "one"])
        {
            await StartAsync(version);
            spenders.Add(await JoinAsync($"room-{spenders.Count}"));
        }

        await CallAsync(spenders[0], Arcade.Calls.Fill(Coins));
        var spending = Task.WhenAll(spenders.Select(SpendAllAsync));
        await UntilAsync(() => spending.IsCompleted);
        Assert.Equal(Coins, (await spending).Sum());
        Assert.All(await spending, spent => Assert.InRange(spent, 5, Coins));

        // The server that stays no longer takes turns, and still knows the others' last writes.
        await CallAsync(spenders[1], Arcade.Calls.Fill(1));
        await LeaveAsync(spenders[0], spenders[1]);
        await UntilAsync(() => Current.Server.Services.GetRequiredService<Succession>().Predecessors is []);
        var last = SpendAllAsync(spenders[2]);
        await UntilAsync(() => last.IsCompleted);
        Assert.Equal(1, await last);

        static async Task<int> SpendAllAsync(GameClient player)
        {
            for (var spent = 0; ; spent++)
            {
                Task call;
                lock (player)
                    call = player.CallAsync(Arcade.Calls.Spend());
                if (await Xunit.Record.ExceptionAsync(() => call) is ReducerRejectedException)
                    return spent;
            }
        }
    }

    [Fact]
    public async Task The_console_sees_the_old_version_and_bans_a_player_in_its_match()
    {
        await StartAsync("one");
        var ada = await JoinAsync("match");
        await StartAsync("two");

        var overview = await Current.Operator.GetFromJsonAsync<JsonElement>("/api/console/overview");
        var nodes = overview.GetProperty("nodes").EnumerateArray().ToArray();
        Assert.Equal(["up", "draining"], nodes.Select(node => node.GetProperty("state").GetString()));
        Assert.Equal(2, nodes.DistinctBy(node => node.GetProperty("version").GetString()).Count());
        Assert.Contains(
            "\"match\"",
            await Current.Operator.GetStringAsync("/api/console/rooms"),
            StringComparison.Ordinal
        );

        using var ban = await Current.Operator.PutAsJsonAsync(
            $"/api/console/players/{ada.Self}/ban",
            new { Minutes = 5, Reason = "spam" }
        );
        ban.EnsureSuccessStatusCode();
        await UntilAsync(() => ada.Refusal is not null);
        Assert.Contains("spam", ada.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_player_who_joins_while_no_version_has_the_world_waits_for_it()
    {
        var old = await StartAsync("one");
        await old.Server.Services.GetRequiredService<HostedWorlds>().DrainAsync();
        var wasToldOfMove = NextRequestAsync(new("http.response.status_code", 421));
        var joining = JoinAsync("next");
        await wasToldOfMove;
        // For a moment, neither version has the port.
        var wasRefused = NextRequestAsync(new("error.type", "connection_error"));
        await old.Server.Services.GetRequiredService<Listeners>().UnbindPublicAsync();
        await wasRefused;
        await StartAsync("two");
        Assert.Equal("two", await VersionOfAsync(await joining));
    }

    [Fact]
    public async Task A_server_that_unregisters_while_its_successor_looks_for_it_causes_no_error()
    {
        const int Rounds = 5_000;
        var path = Path.Combine(_folder.Path, "1.lock");

        await Task.WhenAll(Task.Run(TakeAndRemove), Task.Run(TakeAndRemove));

        Assert.False(File.Exists(path));

        void TakeAndRemove()
        {
            for (var round = 0; round < Rounds; round++)
            {
                if (FileLock.TryTake(path) is { } held)
                    FileLock.Remove(held);
            }
        }
    }

    [Fact]
    public async Task A_room_that_outlasts_the_drain_moves_with_its_players()
    {
        var old = await StartAsync("one");
        var ada = await JoinAsync("match");
        await CallAsync(ada, Arcade.Calls.Score());
        await StartAsync("two");
        old.Time.Advance(TimeSpan.FromMinutes(31));
        await UntilAsync(() => _servers[0].Exited.IsCompleted);
        Assert.Equal("two", await VersionOfAsync(ada));
        Assert.Equal(1, ada.Table<Arcade.Point, int>().Count);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("match")]
    [InlineData("shared")]
    public async Task A_version_that_cannot_read_the_data_is_refused_and_the_old_one_goes_on(string? room)
    {
        var old = await StartAsync("one");
        var ada = await JoinAsync(room);
        await CallAsync(ada, room == "shared" ? Arcade.Calls.Fill(1) : Arcade.Calls.Score());

        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            StartAsync("two", room == "shared" ? new BareWithoutPoints() : new Bare())
        );

        Assert.Contains(room == "shared" ? "wallets" : "points", refusal.Message, StringComparison.Ordinal);
        await old.Http.GetStringAsync("/health");
        Assert.Equal("one", await VersionOfAsync(await JoinAsync("next")));
    }

    [Fact]
    public async Task A_version_that_drops_an_empty_table_is_refused_because_the_old_one_can_still_fill_it()
    {
        await StartAsync("one");
        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync("two", new Bare()));
        Assert.Contains("[RemovedTable(\"Points\")]", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_version_that_cannot_listen_is_refused_and_the_old_one_goes_on()
    {
        var old = await StartAsync("one");
        using var other = new System.Net.Sockets.TcpListener(IPAddress.Loopback, 0);
        other.Start();
        _port = ((IPEndPoint)other.LocalEndpoint).Port;

        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync("two"));

        Assert.Contains("is taken", refusal.Message, StringComparison.Ordinal);
        await old.Http.GetStringAsync("/health");
    }

    [Fact]
    public async Task A_second_server_does_not_take_over_unless_it_is_asked_to()
    {
        var old = await StartAsync("one");
        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(folder: _folder.Path, game: new Arcade())
        );
        Assert.Contains("--take-over", refusal.Message, StringComparison.Ordinal);
        await old.Http.GetStringAsync("/health");
    }

    [Fact]
    public async Task A_page_gets_the_files_of_its_version_while_that_runs()
    {
        var old = await StartAsync("one");
        var build = (await old.Http.GetFromJsonAsync<JsonElement>("/_egregore/game.json"))
            .GetProperty("hash")
            .GetString();
        var ada = await JoinAsync("match");
        await StartAsync("two");
        using var pinned = new HttpClient { BaseAddress = Current.Server.Address };
        pinned.DefaultRequestHeaders.Add("Cookie", $"egregore-build={build}");

        Assert.Equal("one", await pinned.GetStringAsync("/"));
        Assert.Contains(build!, await pinned.GetStringAsync("/_egregore/game.json"), StringComparison.Ordinal);
        Assert.DoesNotContain(
            build!,
            await pinned.GetStringAsync("/_egregore/game.json?own"),
            StringComparison.Ordinal
        );
        // This client's idle connection led to the old version.
        Assert.Equal("two", await old.Http.GetStringAsync("/"));

        await LeaveAsync(ada);
        await UntilAsync(() => _servers[0].Exited.IsCompleted);
        Assert.Equal("two", await pinned.GetStringAsync("/"));
    }

    [Fact]
    public async Task Nobody_without_the_data_folder_can_drain_a_server_or_reach_other_ports_through_it()
    {
        var old = await StartAsync("one");
        await JoinAsync("match");
        await StartAsync("two");
        var (oldPort, newPort) = (PrivatePortOf(old), PrivatePortOf(Current));
        string[] addresses =
        [
            "/_takeover/drain",
            $"http://127.0.0.1:{newPort}/_takeover/drain",
            $"/_node/{oldPort}/_takeover/call",
            $"/_node/{oldPort}/../{newPort}/_takeover/drain",
            $"/_node/{newPort}/_takeover/drain",
        ];
        foreach (var address in addresses)
        {
            using var response = await Current.Http.PostAsJsonAsync(address, new { Port = 1 });
            Assert.Contains(
                response.StatusCode,
                (HttpStatusCode[])[HttpStatusCode.NotFound, HttpStatusCode.MisdirectedRequest]
            );
        }

        using var other = await Current.Http.GetAsync($"/_node/{_port}/health");
        Assert.Equal(HttpStatusCode.MisdirectedRequest, other.StatusCode);
        await Current.Http.GetStringAsync("/health");

        static int PrivatePortOf(TestServer server) => server.Server.Services.GetRequiredService<Succession>().Port;
    }

    [Fact]
    public async Task Asking_where_a_room_runs_counts_as_a_guess_of_its_code()
    {
        await StartAsync("one");
        await JoinAsync("match");
        await StartAsync("two");
        var statuses = new List<HttpStatusCode>();
        for (var i = 0; i < 100; i++)
            statuses.Add((await Current.Http.GetAsync($"/where/p-guess-{i}")).StatusCode);
        Assert.Equal(HttpStatusCode.TooManyRequests, statuses[^1]);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await LeaveAsync([.. _players]);
        foreach (var server in _servers.Where(one => !one.Exited.IsCompleted))
        {
            server.Stop();
            await server.Exited;
        }
    }

    public void Dispose()
    {
        _log.Dispose();
        _pages.Dispose();
        _folder.Dispose();
    }

    private async Task<TestServer> StartAsync(string version, Game? game = null)
    {
        var pages = Directory.CreateDirectory(Path.Combine(_pages.Path, version)).FullName;
        await File.WriteAllTextAsync(Path.Combine(pages, "index.html"), version);
        var server = await Task.Run(() =>
            TestServer.StartAsync(
                options => options with { Url = $"http://127.0.0.1:{_port}", TakeOver = true, GamePagesFolder = pages },
                _folder.Path,
                game: game ?? new Arcade(),
                log: _log
            )
        );
        _port = server.Server.Address.Port;
        var services = server.Server.Services;
        var (worlds, lifetime) = (
            services.GetRequiredService<HostedWorlds>(),
            services.GetRequiredService<IHostApplicationLifetime>()
        );
        _servers.Add((server, RunAsync(), version, worlds, lifetime.StopApplication));
        return server;

        async Task RunAsync()
        {
            await server.Server.WaitForShutdownAsync();
            await server.DisposeAsync();
        }
    }

    private async Task<GameClient> JoinAsync(string? room)
    {
        var joining = GameClient.JoinAsync(Current.Server.Address, new Arcade(), new() { Room = room, Direct = false });
        await UntilAsync(() => joining.IsCompleted);
        _players.Add(await joining);
        return _players[^1];
    }

    /// <summary>Completes when a request of this process to the public port has ended with an outcome.</summary>
    private async Task NextRequestAsync(KeyValuePair<string, object?> outcome)
    {
        var hasEnded = false;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "http.client.request.duration")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>(
            (_, _, tags, _) =>
            {
                if (tags.ToArray().Intersect([outcome, new("server.port", _port)]).Count() == 2)
                    hasEnded = true;
            }
        );
        listener.Start();
        await UntilAsync(() => hasEnded);
    }

    private async Task LeaveAsync(params GameClient[] players)
    {
        foreach (var player in players.Where(_players.Remove))
            await player.DisposeAsync();
    }

    private async Task CallAsync(GameClient player, ReducerCall call)
    {
        var answer = player.CallAsync(call);
        await UntilAsync(() => answer.IsCompleted);
        await answer;
    }

    private async Task<string> VersionOfAsync(GameClient player)
    {
        var answer = player.CallAsync(Arcade.Calls.Ask());
        await UntilAsync(() => answer.IsCompleted);
        await answer;
        var world = player.Room == "" ? HostedWorlds.Main : player.Room;
        return _servers.Single(one => one.Worlds.IsRunning(world)).Version;
    }

    private Task UntilAsync(Func<bool> isDone) => UntilAsync(() => Task.FromResult(isDone()));

    private async Task UntilAsync(Func<Task<bool>> isDone)
    {
        for (var clock = Stopwatch.StartNew(); !await isDone(); await Task.Delay(5))
        {
            Assert.True(clock.Elapsed.TotalSeconds < 40, $"timed out; the log has: {string.Join('\n', _log.Lines)}");
            foreach (var player in _players)
            {
                lock (player)
                    player.Update();
            }
        }
    }

    public sealed partial class Arcade : Game
    {
        public override int PlayersMax => 4;

        [Table]
        public partial record Point([Key] int Id);

        [Table(Scope = Scope.Game)]
        public partial record Wallet([Key] int Id, int Coins);

        [Reducer]
        private int Ask(ReducerContext ctx) => Points.Count;

        [Reducer]
        private void Score(ReducerContext ctx) => Points.Put(new(Points.Count));

        [Reducer]
        private void Keep(ReducerContext ctx)
        {
            Points.Put(new(0));
            ctx.KeepRoom();
        }

        [Reducer]
        private void Fill(ReducerContext ctx, int coins) => Wallets.Put(new(0, coins));

        [Reducer]
        private void Spend(ReducerContext ctx)
        {
            if (Wallets.Find(0) is not { Coins: > 0 } wallet)
                throw ctx.Reject("The wallet is empty.");
            Wallets.Put(wallet with { Coins = wallet.Coins - 1 });
        }
    }

    private sealed class Bare : Game
    {
        public override string Name => new Arcade().Name;

        protected override void Register(WorldBuilder world) { }
    }

    private sealed class BareWithoutPoints : Game
    {
        public override string Name => new Arcade().Name;

        protected override void Register(WorldBuilder world) => world.RemovedTable("points");
    }
}
