using System.ComponentModel.DataAnnotations;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Server.Access;
using Egregore.Server.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>A module that uses the public API only: a table, a message, options, routes, a page and a report.</summary>
public sealed partial class ServerModuleTests
{
    [Theory]
    [InlineData("")]
    [InlineData("red")]
    public async Task A_module_works_in_the_main_world_and_in_a_room(string room)
    {
        await using var server = await StartAsync("Hello");
        await using var ada = await TestClient.JoinAsync(server, path: $"/ws/{room}".TrimEnd('/'));
        await ada.SendAsync(Kind.Module, new ModuleMessage { Name = "guest-book", Body = "Ada"u8.ToArray() });
        var answer = (await ada.ReceiveAsync(Kind.Module)).As<ModuleMessage>();
        Assert.Equal(("guest-book", "Hello, Ada"), (answer.Name, Encoding.UTF8.GetString(answer.Body.Span)));

        Assert.Equal(["Ada"], (await server.Http.GetFromJsonAsync<string[]>($"guests?room={room}"))!);
        Assert.Equal(HttpStatusCode.NotFound, (await server.Http.GetAsync("guests?room=blue")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await server.Http.DeleteAsync("guests")).StatusCode);
        Assert.Contains("Guest book", await server.Http.GetStringAsync("guest-book"), StringComparison.Ordinal);
        // A report is made once a second. This one is from after the message.
        await server.WaitAsync(_ => true);
        var reports = await server.Operator.GetFromJsonAsync<JsonElement>("api/modules");
        Assert.Equal(room == "" ? 1 : 0, reports.GetProperty("guest-book").GetProperty("guests").GetInt32());
        Assert.Equal("open", reports.GetProperty("guest-book-server").GetString());
    }

    [Fact]
    public async Task A_broken_report_is_logged_and_left_out_of_the_dashboard()
    {
        var log = new TestLog();
        await using var server = await TestServer.StartAsync(game: new Ruin(), log: log);
        var reports = await server.Operator.GetFromJsonAsync<Dictionary<string, JsonElement>>("api/modules");
        Assert.Equal(["helpers", "mean"], reports!.Keys.Order());
        Assert.Equal("NaN", reports["mean"].GetString());
        Assert.Contains("module lazy failed in Report", log.Lines);
        Assert.Contains("module faulty failed in Report", log.Lines);
    }

    [Fact]
    public async Task A_module_that_keeps_a_room_from_opening_does_not_stop_the_server()
    {
        using var folder = new TestFolder();
        // A match is woken when the server starts.
        Directory.CreateDirectory(Path.Combine(folder.Path, "rooms", "m-23456789ab"));
        var log = new TestLog();
        await using var server = await TestServer.StartAsync(folder: folder.Path, game: new Ruin(), log: log);
        var worlds = server.Server.Services.GetRequiredService<EgregoreWorlds>();
        await Assert.ThrowsAsync<InvalidOperationException>(() => worlds.ReadAsync(_ => 0, "m-23456789ab"));
        Assert.Contains(log.Lines, line => line.Contains("cannot be opened", StringComparison.Ordinal));
        Assert.Equal(0, await worlds.ReadAsync(_ => 0));
    }

    [Fact]
    public async Task An_invalid_module_option_fails_startup()
    {
        var refused = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync(greeting: " "));
        Assert.Contains("GuestBook:Greeting", refused.Message, StringComparison.Ordinal);
        refused = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync(new string('x', 21)));
        Assert.Equal("GuestBook:Greeting has 21 characters; it must have 0 to 20", refused.Message);
    }

    [Fact]
    public async Task A_missing_server_part_fails_startup_and_is_named()
    {
        var refused = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(game: new Broken())
        );
        Assert.Contains(
            "Shop.ShopServer, Shop.Server, which cannot be loaded",
            refused.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task An_application_calls_reducers_and_reads_rows_even_in_a_room_without_players()
    {
        using var folder = new TestFolder();
        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new Inn()))
        {
            var worlds = server.Server.Services.GetRequiredService<EgregoreWorlds>();
            await worlds.CallAsync(GuestBook.Calls.Sign("Ada"), "red");
            var rejected = await Assert.ThrowsAsync<ReducerRejectedException>(() =>
                worlds.CallAsync(GuestBook.Calls.Sign(""))
            );
            Assert.Equal("Write your name.", rejected.Message);
            foreach (var missing in (string[])["blue", "p-23456789ab", "../red"])
                await Assert.ThrowsAsync<RoomNotFoundException>(() => worlds.RowsAsync<GuestBook.Guest>(missing));
            Assert.False(Directory.Exists(Path.Combine(folder.Path, "rooms", "blue")));
            await Assert.ThrowsAsync<FormatException>(() => worlds.ReadAsync<int>(_ => throw new FormatException()));
            Assert.Empty(await worlds.RowsAsync<GuestBook.Guest>());
        }

        await using var again = await TestServer.StartAsync(folder: folder.Path, game: new Inn());
        var rows = await again.Server.Services.GetRequiredService<EgregoreWorlds>().RowsAsync<GuestBook.Guest>("red");
        Assert.Equal("Ada", Assert.Single(rows).Name);
    }

    private static Task<TestServer> StartAsync(string greeting)
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new("GuestBook:Greeting", greeting)]);
        return TestServer.StartAsync(
            options => options with { Configuration = configuration.Build() },
            game: new Inn()
        );
    }

    public sealed partial class Inn : Game
    {
        public override IReadOnlyList<Module> Modules => [new GuestBook()];
    }

    public sealed partial class Ruin : Game
    {
        public override IReadOnlyList<Module> Modules =>
            [new Reporter("lazy", Enumerable.Range(0, 1).Select(i => 1 / i)), new Reporter("mean", double.NaN)];

        [ServerModule(typeof(FaultyServer))]
        private sealed class Reporter(string name, object report) : Module
        {
            public override string Name => name;

            public override WorldModule CreateWorld(IWorldModuleContext world) =>
                world.Name == "main" ? new ReportingModule(report) : throw new FormatException();
        }

        private sealed class ReportingModule(object report) : WorldModule
        {
            public override object Report(long nowMs) => report;
        }
    }

    public sealed class FaultyServer : ServerModule
    {
        public override object Report(IServiceProvider services, int players, long nowMs) =>
            throw new FormatException();
    }

    public sealed partial class Broken : Game
    {
        public override IReadOnlyList<Module> Modules => [new Shop()];

        [ServerModule("Shop.ShopServer, Shop.Server")]
        private sealed class Shop : Module;
    }

    [ServerModule(typeof(GuestBookServer))]
    public sealed partial class GuestBook : Module
    {
        [Table]
        public partial record Guest([Key] string Name);

        public override WorldModule CreateWorld(IWorldModuleContext world) => new GuestBookModule(world);

        [Reducer]
        private void Sign(ReducerContext ctx, string name) =>
            Guests.Put(new Guest(name.Length > 0 ? name : throw ctx.Reject("Write your name.")));

        private sealed class GuestBookModule(IWorldModuleContext world) : WorldModule
        {
            public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
            {
                var name = Encoding.UTF8.GetString(message);
                world.Call(Calls.Sign(name));
                var greeting = world.Services.GetRequiredService<GuestBookOptions>().Greeting;
                world.Send(player, Encoding.UTF8.GetBytes($"{greeting}, {name}"));
            }

            public override object Report(long nowMs) => new { Guests = world.Transactor.Db.Rows<Guest>().Count };
        }
    }

    public sealed record GuestBookOptions
    {
        [Required]
        [StringLength(20)]
        public string Greeting { get; init; } = "Welcome";
    }

    public sealed class GuestBookServer : ServerModule
    {
        public override void ConfigureServices(IServiceCollection services) =>
            services.AddModuleOptions<GuestBookOptions>("GuestBook");

        public override object Report(IServiceProvider services, int players, long nowMs) => "open";

        public override void Map(IEndpointRouteBuilder routes)
        {
            routes.MapGet("/guests", async (string? room, EgregoreWorlds worlds) =>
                (await worlds.RowsAsync<GuestBook.Guest>(room)).Select(guest => guest.Name)
            );
            routes.MapDelete("/guests", () => "for operators").RequireApiKey(ApiRoles.Host);
        }
    }
}
