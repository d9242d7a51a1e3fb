using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using System.Text;
using Egregore.Helpers;
using Egregore.Tools.Bench.Nodes;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The packaged server, which differs from the one that a clone builds.</summary>
[Trait("Suite", "Full")]
public sealed class PackagedServerTests(ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    private const string Listens = "Open it in two windows";
    private const string Missing = "Wasmtime's native library is missing";

    private static readonly string Platform = $"linux-{RuntimeInformation.OSArchitecture}".ToLowerInvariant();

    private readonly Maker _maker = new();
    private readonly HttpClient _http = new();

    public async Task InitializeAsync()
    {
        _http.BaseAddress = new Uri(_maker.Address);
        await _maker.NewGameAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _http.Dispose();
        _maker.Dispose();
    }

    [Fact]
    public async Task Without_Wasmtime_the_server_and_lend_say_what_is_missing()
    {
        const string Key = "the-api-key-of-the-packaged-server";
        _maker.Variables["EGREGORE_API_KEYS"] = "tests=" + Key;
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Key);
        await _maker.AddPackagesAsync("Egregore.Helpers");
        await _maker.RunAsync("build", "MyGame");
        Directory.Delete(Path.Combine(_maker.Game, "bin/Debug/net11.0/runtimes"), recursive: true);
        using var server = _maker.Start("run", "--no-build", "--", "--url", _maker.Address);
        await server.WaitForOutputAsync(Listens);

        using var task = await _http.PostAsJsonAsync("api/tasks", new TaskSubmitted(new('0', 64), "AA==", null, null));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, task.StatusCode);
        Assert.Contains("native library is missing", await task.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var health = await _http.GetAsync("health");
        Assert.Equal(HttpStatusCode.OK, health.StatusCode);

        using var lend = _maker.Start("run", "--no-build", "--", "lend", _maker.Address);
        await lend.WaitForOutputAsync("error: " + Missing);
    }

    [Fact]
    public async Task The_template_passes_its_test_and_is_published_for_one_platform_in_25_MB()
    {
        using (var test = _maker.Start("test", "tests"))
        {
            await test.EndsAsync();
            Assert.Matches(@"Passed: +1,", test.Output);
        }

        await File.WriteAllTextAsync(Path.Combine(_maker.Game, "appsettings.json"), "{}");
        _maker.Variables[MakerCommand.Compression] = "";
        await _maker.PublishAsync("server", "-r", Platform);
        var files = new DirectoryInfo(_maker.Published).GetFiles("*", SearchOption.AllDirectories);
        output.WriteLine($"published: {files.Sum(file => file.Length)} bytes");
        Assert.InRange(files.Sum(file => file.Length), 1, 25_000_000);
        Assert.Contains(files, file => file.Name == "appsettings.json");
        using var server = _maker.StartPublished("egregore.dll", "MyGame.dll", "--url", _maker.Address);
        await server.WaitForOutputAsync(Listens);

        using var version = _maker.StartPublished("egregore.dll", "--version");
        await version.WaitForOutputAsync("0.1.0");

        // It has no modules, and says which package brings them.
        using var lend = _maker.StartPublished("egregore.dll", "lend");
        await lend.WaitForOutputAsync("dotnet add package Egregore.Helpers");
        using var node = _maker.StartPublished("egregore.dll", "serve", "MyGame.dll", "--cluster", "Host=db");
        await node.WaitForOutputAsync("dotnet add package Egregore.Cluster");
    }

    [Fact]
    public async Task A_game_that_is_built_into_another_folder_has_its_page()
    {
        var folder = Path.Combine(_maker.Folder, "elsewhere");
        await _maker.RunAsync("build", "MyGame", "-o", folder);

        using var server = _maker.Start("run", "--no-build", $"-p:OutputPath={folder}", "--", "--url", _maker.Address);
        await server.WaitForOutputAsync(Listens);

        using var page = await _http.GetAsync("");
        Assert.Equal(HttpStatusCode.OK, page.StatusCode);
    }

    [Fact]
    public async Task The_build_can_load_a_game_that_is_for_another_processor()
    {
        var other = RuntimeInformation.OSArchitecture == Architecture.X64 ? "osx-arm64" : "linux-x64";
        await _maker.RunAsync("build", "MyGame", "-r", other, "-p:EgregoreTypes=game.d.ts");
        var types = await File.ReadAllTextAsync(Path.Combine(_maker.Game, "game.d.ts"));
        Assert.Contains("coins", types, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_published_game_runs_as_a_node_and_both_it_and_the_tool_lend_to_it()
    {
        await _maker.AddPackagesAsync("Egregore.Helpers", "Egregore.Cluster");
        await _maker.RunAsync("tool", "install", "Egregore.Cli", "--version", "0.1.0", "--tool-path", "tool");
        await _maker.PublishAsync("server", "-r", Platform);
        using var postgres = new Postgres();
        string[] cluster = ["--cluster", postgres.Database, "--node-endpoint", $"127.0.0.1:{Postgres.FreePort()}"];
        using var server = _maker.StartPublished(["egregore.dll", "MyGame.dll", "--url", _maker.Address, .. cluster]);
        await server.WaitForOutputAsync(Listens);
        Assert.Contains(_maker.Address, await _http.GetStringAsync("where"), StringComparison.Ordinal);

        string[] lend = ["lend", _maker.Address, "--cores", "1", "--busy", "100", "--json"];
        using var game = _maker.StartPublished(["egregore.dll", .. lend]);
        var command = Path.Combine(_maker.Folder, "tool/egregore");
        using var tool = new MakerCommand(_maker.Folder, _maker.Folder, lend, command);
        foreach (var helper in new[] { game, tool })
        {
            await helper.WaitForOutputAsync("\"state\":\"ready\"");
            Assert.DoesNotContain("warning", helper.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_custom_application_runs_the_game_calls_a_reducer_and_reads_rows()
    {
        await _maker.ChangeAsync("MyGame.cs", text =>
            text[..text.LastIndexOf('}')]
            + "[Reducer] private void Place(ReducerContext ctx, int x) => Coins.Put(new Coin(0, x, 1));\n}\n"
        );
        var app = Directory.CreateDirectory(Path.Combine(_maker.Folder, "App")).FullName;
        // With every library package, to show that they fit into one project.
        var references = PackageTests.Libraries.Select(name =>
            $"""<PackageReference Include="{name}" Version="0.1.0" />"""
        );
        await File.WriteAllTextAsync(
            Path.Combine(app, "App.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
              </PropertyGroup>
              <ItemGroup>{string.Concat(references)}<ProjectReference Include="../MyGame/MyGame.csproj" /></ItemGroup>
            </Project>
            """
        );
        await File.WriteAllTextAsync(
            Path.Combine(app, "Program.cs"),
            """
            using Egregore.Server;

            var builder = WebApplication.CreateBuilder(args);
            builder.Services.AddEgregore<MyGame>(builder.Configuration);
            var app = builder.Build();
            app.MapEgregore();
            app.MapPost("/coins/{x}", (EgregoreWorlds worlds, int x) => worlds.CallAsync(MyGame.Calls.Place(x)));
            app.MapGet("/coins", async (EgregoreWorlds worlds) =>
                (await worlds.RowsAsync<MyGame.Coin>()).Select(coin => coin.X));
            app.Run();
            """
        );
        using var server = new MakerCommand(_maker.Folder, app, ["run", "--", "--urls", _maker.Address]);
        await server.WaitForOutputAsync("Now listening on");

        Assert.Equal("[]", await _http.GetStringAsync("coins"));
        (await _http.PostAsync("coins/7", null)).EnsureSuccessStatusCode();
        Assert.Equal("[7]", await _http.GetStringAsync("coins"));
        foreach (var file in new[] { "egregore.js", "_egregore/dotnet.js", "_egregore/game/MyGame.dll" })
            Assert.NotEmpty(await _http.GetByteArrayAsync(file));
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_game_keeps_its_own_version_of_a_library_that_the_server_has_too()
    {
        await _maker.RunAsync("new", "classlib", "-n", "QRCoder");
        await _maker.RunAsync("add", "MyGame", "reference", "QRCoder");
        await _maker.ChangeAsync("../QRCoder/QRCoder.csproj", text =>
            text.Replace("<Nullable>", "<Version>99.0.0</Version><Nullable>", StringComparison.Ordinal)
        );
        await _maker.ChangeAsync("MyGame.cs", text =>
            text[..text.LastIndexOf('}')] + "public MyGame() => Console.WriteLine(new QRCoder.Class1());\n}\n"
        );
        using (var server = _maker.Start("run", "--", "--url", _maker.Address))
        {
            await server.WaitForOutputAsync("QRCoder.Class1");
            await server.WaitForOutputAsync(Listens);
            using var served = new PEReader([.. await _http.GetByteArrayAsync("_egregore/game/QRCoder.dll")]);
            Assert.Equal(99, served.GetMetadataReader().GetAssemblyDefinition().Version.Major);
        }

        // Between two publishes only the library changes. The game's assembly stays the same.
        await _maker.RunAsync("publish", "MyGame", "-o", "first");
        await AssertAotNamesItsWorkloadAsync();
        await _maker.ChangeAsync("../QRCoder/Class1.cs", text =>
            text[..text.LastIndexOf('}')] + "public Class1() => Console.Write(\"rebuilt \"); }"
        );
        await _maker.PublishAsync("server");
        using var published = _maker.StartPublished("egregore.dll", "serve", "MyGame.dll", "--url", _maker.Address);
        await published.WaitForOutputAsync("rebuilt QRCoder.Class1");
        await published.WaitForOutputAsync(Listens);
        var inBrowser = Directory.GetFiles(Path.Combine(_maker.Published, "wwwroot", "_egregore"), "QRCoder*.wasm");
        Assert.True(File.ReadAllBytes(inBrowser.Single()).AsSpan().IndexOf(Encoding.Unicode.GetBytes("rebuilt")) >= 0);
    }

    /// <summary>The output of an earlier publish must not stand in for compiling ahead of time.</summary>
    private async Task AssertAotNamesItsWorkloadAsync()
    {
        // The SDK finds no workload in this case, even if the machine has one.
        using var publish = new MakerCommand(
            _maker.Folder,
            _maker.Game,
            ["publish", "-p:EgregoreAot=true"],
            variables: new() { ["MSBuildEnableWorkloadResolver"] = "false" }
        );
        Assert.NotEqual(0, await publish.ExitAsync());
        Assert.Contains("Run `dotnet workload install wasm-tools`", publish.Output, StringComparison.Ordinal);
        Assert.Contains("<EgregoreAot>false</EgregoreAot> in MyGame.csproj", publish.Output, StringComparison.Ordinal);
    }
}
