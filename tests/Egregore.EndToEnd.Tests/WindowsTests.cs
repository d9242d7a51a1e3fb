using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Microsoft's .NET for Windows, under Wine; see build/wine.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))] // A stalled page closes its links.
public sealed class WindowsTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Playing = "UDP, 2 links, playing";

    /// <summary>Joins the room <c>blue</c> of Football, chases the ball, and counts the confirmed kicks.</summary>
    internal const string Play = """
        async () => {
          window.world = await (await import('/egregore.js')).join({ room: 'blue', name: 'Ada', runtime: 'first' });
          window.kicks = 0;
          world.onKick(async (_, confirmed) => (await confirmed) && kicks++);
          setInterval(() => {
            const [own, ball] = [world.discs.get(world.members.get(world.self)?.seat), world.discs.get(8)];
            const toward = (axis) => 127 * Math.sign(ball.at[axis] - own.at[axis]);
            if (own) world.move({ move: { x: toward('x'), y: toward('y') }, kick: true });
          }, 200);
        }
        """;

    private const string IsPlaying =
        "kicks > 0 && world.figures().datagrams && world.players.filter(({ id }) => !world.botPlays(id)).length === 3";
    private const string Seats = "[...world.members].map((one) => `${one.seat} ${one.player}`).sort().join()";

    private static readonly string[] ForWindows = ["-r", "win-x64", "--self-contained"];

    [Fact]
    public async Task A_published_Football_serves_Chromium_over_UDP_links_native_clients_and_survives_a_kill()
    {
        using var maker = new Maker();
        await maker.NewFromTemplateAsync("egregore-football");
        await maker.RunAsync(["publish", "MyGame", "-o", "server", .. ForWindows]);
        Assert.NotEmpty(Directory.GetFiles($"{maker.Folder}/server/dotnet", "LICENSE.*", SearchOption.AllDirectories));
        await PublishPlayerAsync(maker);
        Assert.DoesNotContain(
            Directory.GetFiles(Path.Combine(maker.Folder, "server"), "*", SearchOption.AllDirectories),
            file => Regex.IsMatch(file, @"\.(so|dylib)$|/runtimes/(?!win-x64/)|libssl")
        );

        // Players on loopback get UDP only from a configured port.
        var port = $"{new Uri(maker.Address).Port}";
        string[] serve = ["server/egregore.exe", "--url", maker.Address, "--udp-port", port];
        using var server = Wine(maker, serve);
        await server.WaitForOutputAsync(maker.Address);
        await using var ada = await browser.VisitAsync(maker.Address + "/health");
        await ada.Page.EvaluateAsync(Play);
        using var bob = Wine(maker, "Player/out/Player.exe", maker.Address, "Bob");
        using var cy = Wine(maker, "Player/out/Player.exe", maker.Address, "Cy");
        await bob.WaitForOutputAsync(Playing);
        await cy.WaitForOutputAsync(Playing);
        await ada.UntilAsync(IsPlaying);
        var seats = await ada.EvaluateAsync<string>(Seats);

        server.Kill();
        await ada.UntilAsync("world.status === 'connecting'");
        using var restarted = Wine(maker, serve);
        await restarted.WaitForOutputAsync(maker.Address);
        var playsAgain = new Regex($"no server.*{Playing}", RegexOptions.Singleline);
        await bob.WaitForOutputAsync(playsAgain);
        await cy.WaitForOutputAsync(playsAgain);
        await ada.EvaluateAsync<int>("kicks = 0");
        await ada.UntilAsync(IsPlaying);

        Assert.Equal(seats, await ada.EvaluateAsync<string>(Seats));
        Assert.DoesNotMatch("fail|differ", server.Output + restarted.Output + bob.Output + cy.Output);
        Assert.Empty(ada.Errors);

        using var doctor = Wine(maker, "server/egregore.exe", "doctor");
        await doctor.EndsAsync();
        Assert.Contains("winget install Microsoft.DotNet.SDK.11", doctor.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("apt-get", doctor.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task With_the_Windows_SDK_a_new_game_runs_in_dev_and_takes_an_edit()
    {
        const string World = "window.egregoreDev?.world";
        using var maker = new Maker { Name = "Jürgen's game" };
        await DotnetAsync("new", "install", "Z:" + Maker.Package("Egregore.Templates"));
        await DotnetAsync("new", "egregore", "-n", "MyGame", "-o", maker.Name);
        string[] run = ["run", "--project", maker.Name];
        using var dev = Wine(maker, ["--sdk", "dotnet", .. run, "--", "dev", "--url", maker.Address]);
        await using var children = new WineStopper(maker);
        await dev.WaitForOutputAsync("Watching");
        await using var ada = await browser.PlayAsync(maker.Address, "Ada");
        await ada.UntilAsync($"{World}?.hasRuntime");

        var rules = await ada.EvaluateAsync<int>("egregoreDev.rules");
        await maker.ChangeAsync("MyGame.cs", text =>
            text.Replace("Somebody was faster.", "Too late.", StringComparison.Ordinal).ReplaceLineEndings("\r\n")
        );
        await ada.UntilAsync($"window.egregoreDev?.rules > {rules} && {World}?.status === 'live'");
        Assert.Equal("Too late.", await ada.EvaluateAsync<string>($"{World}.take(-1).catch((e) => e.message)"));

        // It fails unless it finds the SDK, Node and npm.
        await DotnetAsync([.. run, "--no-build", "--", "doctor"]);

        async Task DotnetAsync(params string[] arguments)
        {
            using var command = Wine(maker, ["--sdk", "dotnet", .. arguments]);
            await command.EndsAsync();
        }
    }

    /// <summary>Wine's drive Z: is the root folder.</summary>
    private static MakerCommand Wine(Maker maker, params string[] arguments) =>
        new(
            maker.Folder,
            maker.Folder,
            arguments,
            ExportedGames.Source("build/wine"),
            new()
            {
                ["DOTNET_CLI_HOME"] = $"Z:{maker.Folder}/windows",
                ["NUGET_PACKAGES"] = $"Z:{maker.Folder}/windows/packages",
            }
        );

    private static async Task PublishPlayerAsync(Maker maker)
    {
        var folder = Directory.CreateDirectory(Path.Combine(maker.Folder, "Player")).FullName;
        await File.WriteAllTextAsync(
            Path.Combine(folder, "Player.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework></PropertyGroup>
              <ItemGroup>
                <Compile Include="{ExportedGames.Source("tests/engines/FootballPlayer.cs")}" />
                <PackageReference Include="Egregore.Client" Version="0.1.0" />
                <ProjectReference Include="../MyGame/MyGame.csproj" />
              </ItemGroup>
            </Project>
            """
        );
        await maker.RunAsync(["publish", "Player", "-o", "Player/out", .. ForWindows]);
    }

    /// <summary>Wine detaches a program's children, so killing the program does not end them.</summary>
    private sealed class WineStopper(Maker maker) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            using var stop = Wine(maker, "--stop");
            await stop.ExitAsync();
        }
    }
}
