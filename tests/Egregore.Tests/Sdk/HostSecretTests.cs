using System.Runtime.Loader;
using System.Text;
using Egregore.Server.Pages;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Tests;

/// <summary>A player who hosts gets all rules, but nothing server-only. The build names what it lacks.</summary>
public sealed class HostSecretTests : IDisposable
{
    private const string Play = "[Reducer] void Play(ReducerContext ctx) ";
    private const string Grant = "[ServerOnly, Reducer(Internal = true)] void Grant(ReducerContext ctx) => Hush(); ";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-host-secrets-");

    public void Dispose()
    {
        // Windows locks loaded assemblies.
        if (!OperatingSystem.IsWindows())
            _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("G.Play needs G.Hush,", Play + "=> Hush();")]
    [InlineData("G.Play > G.Pick needs G.Words,", Play + "=> Pick(); string Pick() => Words.All[0];")]
    [InlineData("G.OnJoin needs G.Hush,", "protected override void OnJoin(ReducerContext ctx) => Hush();")]
    [InlineData("G.Play needs G.Answer,", Play + "=> _ = Answer; [ServerOnly] static int Answer => 42;")]
    [InlineData("G.Play needs G.Drops,", Play + "=> _ = Drops;")]
    [InlineData("a host needs G.Play,", "[ServerOnly] " + Play + "{ }")]
    [InlineData("G.Play needs G.Grant,", Grant + Play + "=> ctx.Schedule(Calls.Grant(), 0);")]
    [InlineData("G.Play needs G.Grant,", Grant + Play + "=> Grant(ctx);")]
    [InlineData("G.Send needs G.Hush,", "[Effect] async Task Send(EffectContext ctx) => await Task.Delay(Hush());")]
    [InlineData("copies the value of G.Answer", "[ServerOnly] const int Answer = 42;")]
    [InlineData("copies the value of Quiz.Answer", "[ServerOnly] static class Quiz { public const int Answer = 42; }")]
    [InlineData("copies the value of Quiz.Answer", "class Quiz { [ServerOnly] int Answer { get; } = 42; }")]
    [InlineData(
        "reads the resource server/answers.txt",
        Play + "=> typeof(G).Assembly.GetManifestResourceStream(\"server/answers.txt\");"
    )]
    public void The_build_names_the_secret(string expected, string members) =>
        Assert.Contains(expected, Assert.Single(new HostCheck(Build(members)).Problems), StringComparison.Ordinal);

    [Fact]
    public void A_hosts_copy_runs_the_rules_and_has_only_what_it_may_see()
    {
        var game = Build(
            Grant
                + """
                [Table] public partial record Note([Key] int Id, string Text);
                [ServerOnly(VisibleToHosts = true)] static class Hints { public static string First => "shown-hint"; }
                [Data("shown.json"), ServerOnly(VisibleToHosts = true)] public static partial string Rates { get; }
                [ServerOnly] static class Keys { const string Key = "hush-key"; public static string Own => Key; }
                [ServerOnly, Effect] async Task Send(EffectContext ctx) => await Task.FromResult(Keys.Own + Help());
                static string Help() => "hush-helper" + Words.All[0];
                protected override void OnJoin(ReducerContext ctx) => Notes.Put(new(1, $"{Rates} {Hints.First}"));
                """
        );
        Assert.Empty(new HostCheck(game).Problems);
        Assert.True(Has(File.ReadAllBytes(game.Assembly.Location), "hush-"));

        var copy = HostAssemblies.Collect(game.Assembly)[0].Bytes;

        Assert.False(Has(copy, "hush-"));
        var hosted = new AssemblyLoadContext("host").LoadFromStream(new MemoryStream(copy));
        Assert.Equal(
            ["levels/cave", "server/levels/cave", "server/smith.yarn"],
            hosted.GetManifestResourceNames().Order()
        );
        var run = new GameRun((Game)Activator.CreateInstance(hosted.GetType("G")!)!);
        run.Join(new PeerId(1, 1));
        var notes = run.Db.Find("notes")!;
        Assert.Contains("shown-data shown-hint", $"{Assert.Single(notes.Objects)}", StringComparison.Ordinal);
        Assert.False(Has(BrowserAssembly.Collect(game.Assembly, static _ => true)[0].Bytes, "shown-"));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData(
        "[assembly: Egregore.Modules.ServerModule(\"Egregore.Hosts.Server.HostsServer, Egregore.Hosts.Server\")]",
        1
    )]
    public void Only_a_game_that_has_opted_in_is_checked(string attribute, int problems) =>
        Assert.Equal(problems, HostCheck.OfPages(Build(Play + "=> Hush();", attribute)).Count);

    private static bool Has(byte[] file, string text) =>
        file.AsSpan().IndexOf(Encoding.Unicode.GetBytes(text)) >= 0
        || file.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    private static ResourceDescription Resource(string name, string text) =>
        new(name, () => new MemoryStream(Encoding.UTF8.GetBytes(text)), isPublic: true);

    private Type Build(string members, string attribute = "")
    {
        var code = $$"""
            {{attribute}}
            public partial class G : Game
            {
                [ServerOnly] static int Hush() => "hush-method".Length;
                [ServerOnly] static class Words { public static readonly string[] All = ["hush-word"]; }
                [Data("hush.json"), ServerOnly] public static partial string Drops { get; }
                {{members}}
            }
            """;
        ResourceDescription[] resources =
        [
            Resource("server/answers.txt", "hush-resource"),
            Resource("server/levels/solution", "hush-level"),
            Resource("server/levels/cave", "mesh"),
            Resource("levels/cave", "level"),
            Resource("server/smith.yarn", "dialog"),
        ];
        var path = Path.Combine(_folder.FullName, "game.dll");
        var driver = GameCompilation.Driver().AddAdditionalTexts([new DataFile("hush"), new DataFile("shown")]);
        File.WriteAllBytes(path, GameCompilation.Emit(GameCompilation.Of(code), driver, resources));
        return new AssemblyLoadContext("server").LoadFromAssemblyPath(path).GetType("G")!;
    }

    private sealed class DataFile(string name) : AdditionalText
    {
        public override string Path => $"/game/{name}.json";

        public override SourceText GetText(CancellationToken cancellationToken = default) =>
            SourceText.From($"\"{name}-data\"");
    }
}
