using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Builds tests/games/Homestead from the packages. Its page uses each module in a room on the device.
/// </summary>
[Trait("Suite", "Full")]
public sealed class HostedModuleTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string DesktopProject = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net11.0</TargetFramework>
          </PropertyGroup>
          <ItemGroup>
            <PackageReference Include="Egregore.Hosts.Native" Version="0.1.0" />
            <ProjectReference Include="../MyGame/MyGame.csproj" />
          </ItemGroup>
        </Project>
        """;

    private const string DesktopProgram = """
        using Egregore.Homesteads;
        using Egregore.Hosts;

        using var room = await LocalRoom.StartAsync(() => new Homestead(), new() { Folder = "saves" });
        _ = room.Client.CallAsync(Homestead.Calls.Drop(1));
        _ = room.Client.CallAsync(Homestead.Calls.Survey());
        var tallies = room.Client.Table<Homestead.Tally, string>();
        while (!tallies.Contains("contacts") || !tallies.Contains("eggs") || !tallies.Contains("heat"))
        {
            room.Client.Update();
            System.Threading.Thread.Sleep(16);
        }
        """;

    private static readonly (string From, string To)[] Sources =
    [
        ("tests/games/Homestead/Homestead.cs", "MyGame.cs"),
        ("tests/games/Homestead/Farmer.yarn", "Farmer.yarn"),
        ("tests/games/Homestead/wwwroot/index.html", "wwwroot/index.html"),
        ("tests/games/Homestead/wwwroot/main.js", "wwwroot/main.js"),
        ("packages/Egregore.Templates/content/kernel/Heatmap.cs", "Heatmap.cs"),
        ("tests/Egregore.Server.Core.Tests/Tasks/Heatmap.kernel.wasm", "Heatmap.kernel.wasm"),
    ];

    [Fact]
    public async Task The_modules_run_without_a_server_in_development_in_a_native_program_and_from_a_zip()
    {
        using var maker = new Maker();
        await maker.NewGameAsync([
            .. new[] { "Hosts", "Physics", "Npcs", "Voice", "Content" }.Select(name => $"Egregore.{name}"),
        ]);
        foreach (var (from, to) in Sources)
            File.Copy(Path.Combine(ServerProcess.Root(), from), Path.Combine(maker.Game, to), overwrite: true);

        using (var server = maker.Start("run", "--", "--url", maker.Address))
        {
            await server.WaitForOutputAsync(maker.Address);
            await PlayAsync(maker.Address);
        }

        var desktop = Directory.CreateDirectory(Path.Combine(maker.Folder, "Desktop")).FullName;
        await File.WriteAllTextAsync(Path.Combine(desktop, "Desktop.csproj"), DesktopProject);
        await File.WriteAllTextAsync(Path.Combine(desktop, "Program.cs"), DesktopProgram);
        await maker.RunAsync("run", "--project", "Desktop");

        await maker.PublishAsync("out", "-p:EgregoreServer=none");
        var site = Path.Combine(maker.Published, "static");
        await using var portal = await PortalTests.ServeAsync(site, "/farm");
        await PlayAsync($"{portal.Urls.Single()}/farm/index.html");

        var files = new DirectoryInfo(Path.Combine(site, "_egregore/host")).GetFiles();
        Assert.DoesNotContain(files, file => Regex.IsMatch(file.Name, "Wasmtime|AspNet|OpenAI|Helpers|Payments"));
        // The physics kernel is a file of its own.
        var kernels = files.Single(file => file.Name.StartsWith("Egregore.Kernels", StringComparison.Ordinal));
        Assert.InRange(kernels.Length, 0, 200_000);
    }

    private async Task PlayAsync(string address)
    {
        await using var ada = await browser.VisitAsync(address);
        await ada.UntilAsync("document.title === 'played'");
        await ada.Page.ReloadAsync();
        await ada.UntilAsync("document.title === 'resumed'");
        Assert.Empty(ada.Errors);
    }
}
