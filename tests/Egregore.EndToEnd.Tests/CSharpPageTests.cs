using System.Text;

namespace Egregore.EndToEnd.Tests;

/// <summary><c>GameClient</c> in a maker's own WebAssembly application, with rollback and physics.</summary>
[Trait("Suite", "Full")]
public sealed class CSharpPageTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Secret = "open sesame";

    // Among the rules, only the server uses Motto. It has to stay for the page.
    private const string Rules = $$"""
        using Egregore.Physics;

        public partial class MyGame : Game
        {
            private static readonly Level Yard = new([RigidBody.Box(Position.At(0, -0.5, 0), 40, 1, 40)])
            {
                Spawns = [Position.At(0, 0, 5), Position.At(0, 0, -5)],
            };

            public override IReadOnlyList<Module> Modules => [new PhysicsModule()];
            protected override Netcode Netcode => Netcode.Rollback;
            protected override IMotion Motion => new Character { Level = Yard };

            public static string Motto() => "onward";

            [Reducer]
            private string Knock(ReducerContext ctx, string word) => word == "{{Secret}}" ? Motto() : "shut";
        }
        """;

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk.WebAssembly">
          <PropertyGroup>
            <TargetFramework>net11.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
          </PropertyGroup>
          <ItemGroup>
            <PackageReference Include="Egregore.Client" Version="0.1.0" />
            <ProjectReference Include="../MyGame.csproj" />
          </ItemGroup>
        </Project>
        """;

    private const string Program = """
        using Egregore.Client;
        using Egregore.Physics;

        var page = System.Runtime.InteropServices.JavaScript.JSHost.GlobalThis;
        var server = new Uri(page.GetPropertyAsString("origin"));
        // The second client takes the page's links over.
        await using var lobby = await GameClient.JoinAsync(server, new MyGame());
        await using var world = await GameClient.JoinAsync(server, new MyGame(), new() { Room = "blue" });
        lobby.Dispose();
        var (replica, checksums) = (world.ClientCore.Rollback.Replica, 0);
        replica.Compared += isEqual => page.SetProperty(isEqual ? "equal" : "wrong", ++checksums);
        var answer = world.CallAsync(MyGame.Calls.Knock("hello"));
        page.SetProperty("id", $"{world.Self}");
        page.SetProperty("motto", MyGame.Motto());
        for (; ; await Task.Delay(20))
        {
            world.Move(new CharacterInput(page.HasProperty("walks") ? (sbyte)127 : (sbyte)0, 0));
            world.Update();
            page.SetProperty("links", world.DirectLinkCount);
            page.SetProperty("isLive", world.IsLive);
            page.SetProperty("otherX", world.Players[^1].X);
            page.SetProperty("answer", answer.IsCompleted ? answer.Result : "");
        }
        """;

    [Fact]
    public async Task Pages_predict_link_and_follow_an_edit_without_the_servers_code()
    {
        using var maker = new Maker();
        await CreateAsync(maker);
        using var dev = maker.Start("run", "--", "dev", "--url", maker.Address);
        await dev.WaitForOutputAsync("Watching");
        AssertHasNoServerCode(maker.Game);
        await using var ada = await browser.VisitAsync(maker.Address);
        await PlayAsync(maker, ada);

        var id = await ada.EvaluateAsync<string>("window.id");
        await maker.ChangeAsync("MyGame.cs", text => text.Replace("onward", "upward", StringComparison.Ordinal));
        await dev.WaitForOutputAsync("Applied");
        await ada.UntilAsync($"window.motto === 'upward' && window.id === '{id}' && window.isLive");
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_trimmed_page_plays_and_reconnects_after_a_kill()
    {
        using var maker = new Maker();
        await CreateAsync(maker);
        using (var publish = maker.Start("publish", "-o", maker.Published, "--use-current-runtime"))
            await publish.EndsAsync();
        AssertHasNoServerCode(maker.Published);
        using var first = maker.StartPublished("egregore.dll", "serve", "--url", maker.Address);
        await first.WaitForOutputAsync(maker.Address);
        await using var ada = await browser.VisitAsync(maker.Address);
        await PlayAsync(maker, ada);

        first.Kill();
        await ada.UntilAsync("!window.isLive");
        using var second = maker.StartPublished("egregore.dll", "serve", "--url", maker.Address);
        await ada.UntilAsync("window.isLive");
    }

    private static async Task CreateAsync(Maker maker)
    {
        await maker.NewGameAsync("Egregore.Physics");
        await maker.ChangeAsync("MyGame.cs", _ => Rules);
        await maker.ChangeAsync("MyGame.csproj", text =>
            text.Replace(
                "</PropertyGroup>",
                "<EgregorePage>page</EgregorePage></PropertyGroup>",
                StringComparison.Ordinal
            )
        );
        Directory.Delete(Path.Combine(maker.Game, "wwwroot"), recursive: true);
        Directory.CreateDirectory(Path.Combine(maker.Game, "page/wwwroot"));
        await WriteAsync("Page.csproj", Project);
        await WriteAsync("Program.cs", Program);
        await WriteAsync(
            "wwwroot/index.html",
            """<!doctype html><body><script type="module" src="main.js"></script>"""
        );
        await WriteAsync("wwwroot/main.js", "import { dotnet } from './_framework/dotnet.js'; dotnet.run();");

        Task WriteAsync(string file, string text) =>
            File.WriteAllTextAsync(Path.Combine(maker.Game, "page", file), text);
    }

    private async Task PlayAsync(Maker maker, Player ada)
    {
        await using var bob = await browser.VisitAsync(maker.Address);
        await ada.UntilAsync("window.links === 1 && window.answer === 'shut' && window.motto === 'onward'");
        await bob.UntilAsync("window.links === 1");
        await ada.EvaluateAsync<double>("window.startX = window.otherX");
        await bob.EvaluateAsync<bool>("window.walks = true");
        await ada.UntilAsync("Math.abs(window.otherX - window.startX) > 3 && window.equal >= 3");
        Assert.False(await ada.EvaluateAsync<bool>("'wrong' in window"));
        Assert.Empty(ada.Errors.Concat(bob.Errors));
    }

    private static void AssertHasNoServerCode(string folder)
    {
        var files = new DirectoryInfo(Path.Combine(folder, "wwwroot/_framework")).GetFiles();
        Assert.Contains(files, file => Has(file, "onward"));
        Assert.DoesNotContain(files, file => Has(file, Secret));
        Assert.All(files, file => Assert.DoesNotMatch(@"^MyGame.*\.pdb|\.Server\.|^Wasmtime", file.Name));

        static bool Has(FileInfo file, string text) =>
            File.ReadAllBytes(file.FullName).AsSpan().IndexOf(Encoding.Unicode.GetBytes(text)) >= 0;
    }
}
