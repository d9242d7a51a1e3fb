using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Follows docs/guides/structure.md with a game from the packages.</summary>
[Trait("Suite", "Full")]
public sealed class LibraryTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Panel = "(document.querySelector('egregore-dev')?.shadowRoot.textContent ?? '')";

    private const string Items = """
        <PackageReference Include="MonoGame.Framework.DesktopGL" Version="3.8.6" />
        <ProjectReference Include="../Chess/Chess.csproj" />
        <EmbeddedResource Include="words.txt" LogicalName="words" />
        """;

    private const string Squares = """
        public static class Squares
        {
            public static int Rank(string move) =>
                int.Parse(System.Text.RegularExpressions.Regex.Match(move, "[1-8]").Value);
        }
        """;

    private const string Chess = """
        using System.Linq;

        public static class Chess
        {
            public static int Queens(string corner) => Place(Squares.Rank(corner), new int[0]);

            public static int Search(int depth) => Search(depth + 1) + 1;

            [System.Runtime.InteropServices.DllImport("tablebase")]
            public static extern int Probe();

            private static int Place(int size, int[] files) => files.Length == size ? 1 : Enumerable.Range(0, size)
                .Where(x => !files.Where((at, y) => at == x || System.Math.Abs(at - x) == files.Length - y).Any())
                .Sum(x => Place(size, files.Append(x).ToArray()));
        }
        """;

    /// <summary>Expressions, and their values as text.</summary>
    private static readonly (string Code, string Value)[] Features =
    [
        ("""JsonSerializer.Deserialize("{\"Name\":\"axe\",\"Weight\":1.5}", Json.Default.Item)!.Weight""", "1.5"),
        ("""JsonSerializer.Serialize(new Item("é", 0.1), Json.Default.Item)""", """{"Name":"\u00E9","Weight":0.1}"""),
        ("""JsonDocument.Parse("[1, 2e3]").RootElement[1].GetDouble()""", "2000"),
        ("""new JsonArray { (JsonNode)1, JsonNode.Parse("[ true ]") }.ToJsonString()""", "[1,[true]]"),
        ("""Regex.Replace("É2-e4", @"é(\d)", "$1", RegexOptions.IgnoreCase | RegexOptions.Compiled)""", "2-e4"),
        ("""Regex.IsMatch("aab", "^(a+)+b$", RegexOptions.NonBacktracking)""", "True"),
        ("""Digits().Match("a42").Value""", "42"),
        ("System.Numerics.BigInteger.Pow(2, 100)", "1267650600228229401496703205376"),
        ("""Convert.ToHexString(SHA256.HashData("abc"u8))[..8]""", "BA7816BF"),
        ("""Convert.ToHexString(SHA512.HashData("abc"u8))[..8]""", "DDAF35A1"),
        ("""Convert.ToHexString(HMACSHA256.HashData("Jefe"u8, "what do ya want for nothing?"u8))[..8]""", "5BDCC146"),
        ("""new[] { "a", "bb" }.ToFrozenDictionary(word => word, word => word.Length)["bb"]""", "2"),
        ("ImmutableSortedSet.Create(3, 1, 2).Max", "3"),
        ("new PriorityQueue<int, int>([(7, 2), (8, 1)]).Dequeue()", "8"),
        ("new System.Collections.ObjectModel.ObservableCollection<int> { 4 }[0]", "4"),
        ("""new StreamReader(typeof(MyGame).Assembly.GetManifestResourceStream("words")!).ReadLine()""", "heron"),
        ("""Uri.EscapeDataString("a b") + System.Net.WebUtility.HtmlEncode("<")""", "a%20b&lt;"),
        ("""System.Text.Encodings.Web.UrlEncoder.Default.Encode("ü")""", "%C3%BC"),
        ("""("éß").ToUpperInvariant()""", "Éß"),
        ("""DateTime.UnixEpoch.ToString("D", CultureInfo.InvariantCulture)""", "Thursday, 01 January 1970"),
        ("decimal.Round(decimal.Divide(2, 3), 4)", "0.6667"),
        ("new Random(42).Next(100)", "66"),
        ("""Enum.Parse<DayOfWeek>("Friday") + 1""", "Saturday"),
        ("(new Vector2(1, 1) + new Vector2(2, 3)).Length()", "5"),
        ("new Rectangle(0, 0, 4, 4).Intersects(new Rectangle(3, 3, 2, 2))", "True"),
        ("""Chess.Queens("f6")""", "4"),
    ];

    private static readonly string Rules = $$"""
        using System.Collections.Frozen;
        using System.Globalization;
        using System.Security.Cryptography;
        using System.Text.Json;
        using System.Text.Json.Nodes;
        using System.Text.Json.Serialization;
        using System.Text.RegularExpressions;
        using Rectangle = Microsoft.Xna.Framework.Rectangle;
        using Vector2 = Microsoft.Xna.Framework.Vector2;

        record Item(string Name, double Weight);

        [JsonSerializable(typeof(Item))] partial class Json : JsonSerializerContext;

        public sealed partial class MyGame : Game
        {
            public override int PlayersMax => -8;

            // The first call compiles much of .NET, which takes seconds on a busy machine.
            public override StepBudget Budget => new() { TimeMsMax = 30_000 };

            [Reducer] private ImmutableArray<string> RunOnServer(ReducerContext ctx) => RunInPage();

            [Query]
            private ImmutableArray<string> RunInPage() =>
                [{{string.Join(",\n", Features.Select(feature => $"Text({feature.Code})"))}}];

            [Query] private int Hint() => Chess.Probe();

            [Reducer] private int Search(ReducerContext ctx) => Chess.Search(0) + Chess.Probe();

            [Reducer(Predicted = true)]
            private void Slip(ReducerContext ctx)
            {
                if (ctx.IsPrediction)
                    throw new InvalidOperationException("only the prediction slips");
            }

            [GeneratedRegex(@"\d+")] private static partial Regex Digits();

            private static string Text(object? value) => Convert.ToString(value, CultureInfo.InvariantCulture)!;
        }
        """;

    [Fact]
    public async Task What_builds_gives_the_same_results_on_the_server_in_dev_and_in_a_published_page()
    {
        using var maker = new Maker();
        await CreateAsync(maker);

        var errors = await FailToBuildAsync(maker, "EGGAME108");
        var trust = Regex.Matches(errors, "<TrustedLibrary .*?/>").Select(line => line.Value);
        await AddItemsAsync(maker, string.Concat(trust.Distinct()));
        errors = await FailToBuildAsync(maker, "EGGAME027");
        Assert.Matches("error EGGAME027: .*PlayersMax is -8", errors);
        Assert.Matches("error EGGAME028: .*MyGame.Hint.*Chess.Probe, which is native code", errors);
        await EditAsync("=> -8", "=> 8");
        await EditAsync("Hint() => Chess.Probe()", "Hint() => 0");

        using (var dev = maker.Start("run", "--", "dev", "--url", maker.Address))
        {
            await dev.WaitForOutputAsync("Watching");
            await using var ada = await CompareAsync(maker, dev);
            await EditAsync("Hint() => 0", """Hint() => JsonSerializer.Deserialize<int>("1")""");
            await ada.UntilAsync($"/MyGame.Hint.*needs reflection/s.test({Panel})");
            await EditAsync("""JsonSerializer.Deserialize<int>("1")""", "1");
            await ada.UntilAsync(
                $"window.world?.status === 'live' && world.hasRuntime && world.hint() === 1 && !{Panel}"
            );
            await ada.Page.EvaluateAsync("world.slip()");
            await ada.UntilAsync($"/failed in this browser.*only the prediction slips/s.test({Panel})");
        }

        await maker.PublishAsync("out");
        using var server = maker.StartPublished("egregore.dll", "--url", maker.Address);
        await server.WaitForOutputAsync(maker.Address);
        await using var bob = await CompareAsync(maker, server);

        Task EditAsync(string from, string to) =>
            maker.ChangeAsync("MyGame.cs", text => text.Replace(from, to, StringComparison.Ordinal));
    }

    private async Task<Player> CompareAsync(Maker maker, MakerCommand server)
    {
        var player = await browser.VisitAsync(maker.Address);
        await player.UntilAsync("window.world?.hasRuntime");
        var expected = Features.Select(feature => feature.Value).ToArray();
        Assert.Equal(expected, await player.EvaluateAsync<string[]>("world.runOnServer()"));
        Assert.Equal(expected, await player.EvaluateAsync<string[]>("world.runInPage()"));

        // Without the step budget, the library would overflow the stack and end the process.
        await player.Page.EvaluateAsync("world.search().catch(() => {})");
        await server.WaitForOutputAsync("StepBudgetException");
        return player;
    }

    private static async Task CreateAsync(Maker maker)
    {
        await maker.NewGameAsync();
        await maker.ChangeAsync("MyGame.cs", _ => Rules);
        await maker.ChangeAsync("wwwroot/main.js", _ =>
            "import { join } from './egregore.js'; window.world = await join({ name: 'Ada' });"
        );
        await File.WriteAllTextAsync(Path.Combine(maker.Game, "words.txt"), "heron\notter");
        await AddItemsAsync(maker, Items);
        WriteLibrary(nameof(Squares), Squares, "");
        WriteLibrary(nameof(Chess), Chess, """<ProjectReference Include="../Squares/Squares.csproj" />""");

        void WriteLibrary(string name, string code, string items)
        {
            var path = Path.Combine(Directory.CreateDirectory(Path.Combine(maker.Folder, name)).FullName, name);
            File.WriteAllText(path + ".cs", code);
            File.WriteAllText(
                path + ".csproj",
                $"""
                <Project Sdk="Microsoft.NET.Sdk">
                  <PropertyGroup><TargetFramework>netstandard2.0</TargetFramework></PropertyGroup>
                  <ItemGroup>{items}</ItemGroup>
                </Project>
                """
            );
        }
    }

    private static Task AddItemsAsync(Maker maker, string items) =>
        maker.ChangeAsync("MyGame.csproj", text =>
            text.Replace("</ItemGroup>", items + "</ItemGroup>", StringComparison.Ordinal)
        );

    private static async Task<string> FailToBuildAsync(Maker maker, string id)
    {
        using var build = maker.Start("build");
        Assert.NotEqual(0, await build.ExitAsync());
        Assert.True(build.Output.Contains($"error {id}", StringComparison.Ordinal), build.Output);
        return build.Output;
    }
}
