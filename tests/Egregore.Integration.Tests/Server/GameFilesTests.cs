using System.Net;
using System.Runtime.Loader;
using System.Text.Json;
using Egregore.Judges;
using Egregore.Modules;
using Egregore.Server.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Tests;

/// <summary>The description and files that the server gives a page for a single-class game.</summary>
public sealed class GameFilesTests
{
    [Fact]
    public async Task A_page_learns_what_the_game_has_and_gets_its_assemblies()
    {
        using var folder = new TestFolder();
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "index.html"), "the game's page");
        await using var server = await TestServer.StartAsync(
            options => options with { GamePagesFolder = folder.Path },
            game: new MarkGame()
        );
        using var json = JsonDocument.Parse(await server.Http.GetStringAsync("/_egregore/game.json"));
        var game = json.RootElement;
        Assert.Equal("mark-game", game.GetProperty("name").GetString());
        Assert.True(game.GetProperty("flat").GetBoolean());
        var tables = game.GetProperty("tables").EnumerateArray().ToArray();
        Assert.Equal(
            ["marks by id", "kept_names by player"],
            tables.Select(table => $"{table.GetProperty("name")} by {table.GetProperty("key")}")
        );
        Assert.Equal(
            ["id uint 0", "text string 1"],
            tables[0]
                .GetProperty("fields")
                .EnumerateArray()
                .Select(field => $"{field.GetProperty("name")} {field.GetProperty("type")} {field.GetProperty("id")}")
        );
        Assert.Equal(
            "set_mark",
            Assert.Single(game.GetProperty("reducers").EnumerateArray()).GetProperty("name").GetString()
        );
        var motion = game.GetProperty("motion");
        Assert.Equal(4, motion.GetProperty("inputBytes").GetInt32());
        Assert.Equal(16, motion.GetProperty("stateBytes").GetInt32());
        Assert.Equal(
            [
                "RawX int 0",
                "RawY int 4",
                "RawPushX short 8",
                "RawPushY short 10",
                "StunMs ushort 12",
                "BoostPercent short 14",
            ],
            motion
                .GetProperty("state")
                .EnumerateArray()
                .Select(field =>
                    $"{field.GetProperty("name")} {field.GetProperty("type")} {field.GetProperty("offset")}"
                )
        );

        var file = $"{typeof(MarkGame).Assembly.GetName().Name}.dll";
        Assert.Contains(file, game.GetProperty("files").EnumerateArray().Select(name => name.GetString()));
        using var served = new MemoryStream(await server.Http.GetByteArrayAsync("/_egregore/game/" + file));
        Assert.NotNull(new AssemblyLoadContext("page").LoadFromStream(served).GetType(typeof(MarkGame).FullName!));
        Assert.Equal("the game's page", await server.Http.GetStringAsync("/"));
        using var engine = await server.Http.GetAsync("/_egregore/game/Egregore.Server.dll");
        Assert.Equal(HttpStatusCode.NotFound, engine.StatusCode);
    }

    [Theory]
    [InlineData(typeof(ServerOnly), "server-only", true)]
    [InlineData(typeof(WithClient), "with-client", false)]
    [InlineData(typeof(WithTable), "with-table", false)]
    public async Task An_assembly_loads_on_demand_unless_a_module_is_needed_at_once(Type other, string name, bool waits)
    {
        var game = new JudgedGame((Module)Activator.CreateInstance(other)!);
        await using var server = await TestServer.StartAsync(game: game);
        using var json = JsonDocument.Parse(await server.Http.GetStringAsync("/_egregore/game.json"));
        Assert.Equal(typeof(JudgedGame), Type.GetType(json.RootElement.GetProperty("class").GetString()!));
        Assert.Equal(["judges", name], List("modules"));
        Assert.Equal(waits, List("onDemand").Contains("Egregore.Judges.dll"));
        Assert.Equal(!waits, List("files").Contains("Egregore.Judges.dll"));
        Assert.NotEmpty(await server.Http.GetByteArrayAsync("/_egregore/game/Egregore.Judges.dll"));

        string[] List(string property) => json.RootElement.GetProperty(property).Deserialize<string[]>()!;
    }

    private sealed class JudgedGame(Module other) : Game
    {
        public override IReadOnlyList<Module> Modules => [new JudgesModule(), other];

        protected override void Register(WorldBuilder world) { }
    }

    private sealed class ServerOnly : Module;

    private sealed class WithClient : Module
    {
        public override ClientModule CreateClient() => new JudgesClient();
    }

    private sealed class WithTable : Module
    {
        protected override void Register(WorldBuilder world) => world.Table<Mark, uint>("marks", mark => mark.Id);
    }
}
