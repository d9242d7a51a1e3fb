using System.Diagnostics;
using System.Text.Json;
using Egregore.Internal;
using Egregore.Server.Pages;
using Egregore.Server.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Tests;

/// <summary>Runs the TypeScript compiler on pages of a game with every kind of field.</summary>
public sealed partial class PageTypesTests
{
    private const string Right = """
        import { join } from '/egregore.js';
        import { join as same } from 'egregore';

        const world = await join({ name: 'Ada', room: 'blue' });
        await same();
        world.onFrame(() => world.move({}));
        world.onSay(({ name, text }) => console.log(name.length, text.length));
        for (const thing of world.things) {
          const { title, paint, large, at, limit, way } = thing;
          console.log(title.length, paint === 'DarkBlue', large + 1n, at.left + 1, limit?.toFixed(), way[0]?.top);
          console.log(world.placeOf(thing.id)?.left, world.titlesOf(paint)?.length);
          const { id, isOpen, small, medium, speed, mass, owner, guest, data, tags, lives } = thing;
          console.log(world.things.get(id)?.id, guest, lives, world.nameOf(owner ?? world.self));
          await world.putThing(
            5, isOpen, small, medium, 7, speed, mass, title,
            'Red', owner, null, { left: 1, top: 2 }, null, data, way, tags, 3,
          );
        }
        """;

    private const string Wrong = """
        import { join } from '/egregore.js';

        const world = await join();
        world.putThing('5');
        world.things.get(3)?.colour;
        world.things.find((thing) => thing.paint === 'Green');
        world.move({ z: 1 });
        world.say(5);
        world.placeOf('5');
        world.titlesOf('Red').length;
        """;

    [Fact]
    public void A_reducers_promise_has_its_return_type()
    {
        var types = PageTypes.Write(new Dice());
        Assert.Contains("roll(): Promise<number>;", types, StringComparison.Ordinal);
        Assert.Contains("pass(): Promise<void>;", types, StringComparison.Ordinal);

        var game = GameDescription.Of(new Dice(), WorldDefinition.Of(new Dice()), "", [], [], [], "");
        Assert.Equal("value", Assert.Single(game.Reducers.Single(call => call.Name == "roll").Result!.Value).Name);
        Assert.Null(game.Reducers.Single(call => call.Name == "pass").Result);
    }

    [Fact]
    public void Flags_are_always_a_number_in_a_page()
    {
        var game = GameDescription.Of(new Spells(), WorldDefinition.Of(new Spells()), "", [], [], [], "");
        var fields = game.Tables.Single(table => table.Name == "targets").Fields;

        Assert.Equal([("ubyte", null), ("ubyte", "2"), ("ubyte", "null")], fields.Skip(1).Select(TypeAndDefault));
        Assert.Contains(
            "/** Flags: None = 0, Burning = 1, Frozen = 2. */\n    type Status = number;",
            PageTypes.Write(new Spells()),
            StringComparison.Ordinal
        );

        static (object, string?) TypeAndDefault(FieldDescription field) => (field.Type, field.Default);
    }

    public sealed partial class Spells : Game
    {
        [Flags]
        public enum Status : byte
        {
            None = 0,
            Burning = 1,
            Frozen = 2,
        }

        [Table]
        public partial record Target([Key] int Id, Status Status, Status Shield = Status.Frozen, Status? Next = null);
    }

    public sealed partial class Dice : Game
    {
        [Reducer]
        private int Roll(ReducerContext ctx) => ctx.Random.Next(1, 7);

        [Reducer]
        private void Pass(ReducerContext ctx) { }
    }

    [Fact]
    public Task Right_pages_pass_and_each_wrong_line_is_an_error() => CheckAsync(new EveryKindGame(), Right, Wrong);

    [Fact]
    public Task Room_options_and_listings_have_types() =>
        CheckAsync(
            new Games.Parlour(),
            """
            import { join, listRooms, watchRooms } from '/egregore.js';

            const world = await join({ create: true, options: { handSize: 5, pace: 'Fast' } });
            watchRooms((rooms) => rooms.map(({ listing, isLocked }) => isLocked || listing.title.length))();
            console.log((await listRooms())[0]?.listing.handSize.toFixed(), world.spectators[0]?.name);
            world.lookAt(world.me);
            """,
            """
            import { join, listRooms } from '/egregore.js';

            const [room] = await listRooms();
            join({ options: { handSize: '5' } });
            join({ options: { hands: 5 } });
            join({ options: { pace: 'Medium' } });
            join({ spectate: 1 });
            room?.listing.stake;
            room?.listing.isPlaying.toFixed();
            """
        );

    /// <summary>The right page has no errors, and the wrong one has one in each of its lines from the 4th.</summary>
    private static async Task CheckAsync(Game game, string right, string wrong)
    {
        using var folder = new TestFolder();
        await WriteAsync("egregore-types.d.ts", PageTypes.Write(game));
        await WriteAsync("relative.js", "import { join } from './egregore.js';\n(await join()).leave();");
        await WriteAsync("right.js", right);
        await WriteAsync("wrong.js", wrong);
        await WriteAsync(
            "jsconfig.json",
            """
            {
              "compilerOptions": {
                "checkJs": true, "strict": true, "noEmit": true, "target": "es2022",
                "module": "esnext", "moduleResolution": "bundler", "types": []
              }
            }
            """
        );
        var errors = await CompileAsync(folder.Path);
        Assert.Equal(
            Enumerable.Range(4, wrong.Split('\n').Length - 3).Select(line => $"wrong.js({line}"),
            errors.Select(error => error.Split(',')[0])
        );

        Task WriteAsync(string name, string text) => File.WriteAllTextAsync(Path.Combine(folder.Path, name), text);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Pages_see_what_modules_declare()
    {
        var types = PageTypes.Write(new Diary());
        string[] lines =
        [
            "readonly entries: Table<Game.Entry, number>;",
            "readonly signatures: Table<Game.Entry2, string>;",
            "interface Entry {\n      readonly day: number;",
            "interface Entry2 {\n      readonly text: string;",
            "sign(text: string): Promise<void>;",
            "signed(): number | undefined;",
        ];
        Assert.All(lines, line => Assert.Contains(line, types, StringComparison.Ordinal));

        var options = new ServerOptions();
        var game = new Diary();
        using var json = JsonDocument.Parse(new GameFiles(game, WorldDefinition.Of(game), options).DescriptionJson);
        Assert.Contains("signatures", Names("tables"));
        Assert.Equal(["sign"], Names("reducers"));
        Assert.Equal(["signed"], Names("queries"));

        IEnumerable<string?> Names(string list) =>
            json.RootElement.GetProperty(list).EnumerateArray().Select(one => one.GetProperty("name").GetString());
    }

    /// <summary>The lines of <c>tsc</c> that begin with a file's name.</summary>
    private static async Task<string[]> CompileAsync(string folder)
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "egregore.slnx")))
            root = Path.GetDirectoryName(root)!;
        var compiler = Path.Combine(root, "web/node_modules/typescript/bin/tsc");
        var start = new ProcessStartInfo("node", [compiler, "-p", "jsconfig.json", "--pretty", "false"])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return [.. output.Split('\n').Where(line => line.Length > 0 && line[0] != ' ')];
    }

    private sealed partial class Diary : Game
    {
        [Table]
        public partial record Entry([Key] int Day);

        public override IReadOnlyList<Module> Modules => [new GuestBook()];
    }

    private sealed partial class GuestBook : Module
    {
        [Table(Name = "Signatures")]
        public partial record Entry([Key] string Text);

        [Reducer]
        private void Sign(ReducerContext ctx, string text) => Signatures.Put(new(text));

        [Query]
        private int Signed() => Signatures.Count;
    }
}
