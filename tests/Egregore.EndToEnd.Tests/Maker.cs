using Egregore.Tools.Bench.Nodes;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Simulates a game developer with a folder, the SDK and the packages, but without this checkout. The SDK's own NuGet
/// dependencies come from the folder that this checkout's build restored them to.
/// </summary>
internal sealed class Maker : IDisposable
{
    private static readonly Lazy<Task<string>> HomeWithTemplates = new(InstallTemplatesAsync);

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-maker-").FullName;

    public Maker()
    {
        File.WriteAllText(
            Path.Combine(_folder, "nuget.config"),
            $"""
            <configuration>
              <packageSources>
                <clear /><add key="feed" value="{Feed}" /><add key="sdk" value="{SdkPackages}" />
              </packageSources>
              <packageSourceMapping>
                <packageSource key="feed"><package pattern="Egregore*" /></packageSource>
                <packageSource key="sdk"><package pattern="*" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """
        );
    }

    /// <summary>The address at which the game is served.</summary>
    public string Address { get; } = $"http://127.0.0.1:{Postgres.FreePort()}";

    /// <summary>Environment variables for the commands that <see cref="Start"/> runs.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>The folder that holds all projects.</summary>
    public string Folder => _folder;

    /// <summary>The name of the game's project.</summary>
    public string Name { get; init; } = "MyGame";

    /// <summary>The folder of the game's project.</summary>
    public string Game => Path.Combine(_folder, Name);

    private static string Vite => Path.Combine(ServerProcess.Root(), "web/node_modules/vite/bin/vite.js");

    public static string Feed => Path.Combine(ServerProcess.Root(), "artifacts/packages");

    /// <summary>
    /// The folder for what all makers share, such as NuGet's cache. NuGet never restores a version that it has cached,
    /// so each run of <c>./pack</c> gets a new one.
    /// </summary>
    public static string Shared { get; } = OpenShared();

    public static string SdkPackages =>
        Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget/packages");

    public string Published => Path.Combine(_folder, "published");

    private string Desktop => Path.Combine(_folder, "Desktop");

    public static string Package(string name) =>
        Directory.Exists(Feed) && Directory.GetFiles(Feed, name + ".*.nupkg") is [var package]
            ? package
            : throw new InvalidOperationException("there are no packages: run ./pack first");

    /// <summary>Creates the game from the template, and adds packages to it.</summary>
    public async Task NewGameAsync(params string[] packages)
    {
        await NewFromTemplateAsync("egregore");
        await AddPackagesAsync(packages);
    }

    /// <summary>Installs the templates, and creates the game from one of them.</summary>
    public async Task NewFromTemplateAsync(string template)
    {
        Copy(new DirectoryInfo(await HomeWithTemplates.Value), Path.Combine(_folder, "home"));
        await RunAsync("new", template, "-n", Name);
        // The suite needs no workload. CompiledSample publishes the templates as they are.
        var project = Directory.GetFiles(Game, "*.csproj").Single();
        var settings = await File.ReadAllTextAsync(project);
        await File.WriteAllTextAsync(
            project,
            settings.Replace("<EgregoreAot>true</EgregoreAot>", "", StringComparison.Ordinal)
        );
    }

    public async Task AddPackagesAsync(params string[] packages)
    {
        foreach (var package in packages)
        {
            var reference = $"""<PackageReference Include="{package}" Version="0.1.0" /></ItemGroup>""";
            await ChangeAsync(Name + ".csproj", text =>
                text.Replace("</ItemGroup>", reference, StringComparison.Ordinal)
            );
        }
    }

    /// <summary>Copies the sources of a sample, without anything that was built.</summary>
    public void CopySample(string name) =>
        Copy(new DirectoryInfo(Path.Combine(ServerProcess.Root(), "samples", name)), Path.Combine(_folder, name));

    public static void Copy(DirectoryInfo from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in from.EnumerateFiles())
            file.CopyTo(Path.Combine(to, file.Name), overwrite: true);
        foreach (var folder in from.EnumerateDirectories())
        {
            var isBuiltPage = folder.Name == "wwwroot" && from.EnumerateDirectories("page").Any();
            if (folder.Name is not ("bin" or "obj" or "data" or "node_modules" or ".godot") && !isBuiltPage)
                Copy(folder, Path.Combine(to, folder.Name));
        }
    }

    /// <summary>Runs a command of <c>dotnet</c> that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        using var command = new MakerCommand(_folder, _folder, arguments);
        await command.EndsAsync();
        return command.Output;
    }

    public MakerCommand Start(params string[] arguments) => new(_folder, Game, arguments, variables: Variables);

    /// <summary>Publishes the game, and deletes its project.</summary>
    public async Task PublishAsync(string folder, params string[] options)
    {
        using (var publish = Start(["publish", "-o", folder, .. options]))
        {
            await publish.EndsAsync();
            // Only the engine recommends the workload, and only for rollback.
            var gains = File.Exists(Path.Combine(Game, "obj/Release/net11.0/tab/game/rollback"));
            var advice = publish
                .Output.Split('\n')
                .Where(line => line.Contains("wasm-tools", StringComparison.Ordinal));
            Assert.Equal(gains, advice.Any());
            Assert.All(advice, line => Assert.Contains("warning EGAOT", line, StringComparison.Ordinal));
        }

        Directory.Move(Path.Combine(Game, folder), Published);
        Directory.Delete(Game, recursive: true);
    }

    public MakerCommand StartPublished(params string[] arguments) => new(_folder, Published, arguments);

    /// <summary>Writes the project Desktop, a C# client of the game. It also runs on a newer .NET.</summary>
    public async Task NewClientAsync(string framework, string program, string? package = null)
    {
        Directory.CreateDirectory(Desktop);
        await File.WriteAllTextAsync(Path.Combine(Desktop, "Program.cs"), program);
        await File.WriteAllTextAsync(
            Path.Combine(Desktop, "Desktop.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>{framework}</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <RollForward>Major</RollForward>
                <UseAppHost>false</UseAppHost>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Egregore.Client" Version="0.1.0" />
                {(package is null ? "" : $"<PackageReference Include='{package}' Version='0.1.0' />")}
                <ProjectReference Include="../{Name}/{Name}.csproj" />
              </ItemGroup>
            </Project>
            """
        );
    }

    /// <summary>Builds a program for .NET 8 that plays the game, and has no code of the server.</summary>
    public async Task BuildDesktopAsync()
    {
        await NewClientAsync(
            "net8.0",
            """
            using Egregore.Client;

            var options = new GameClientOptions { Name = "Kim" };
            await using var world = await GameClient.JoinAsync(new Uri(args[0]), new MyGame(), options);
            for (var isAlone = true; ; await Task.Delay(20))
            {
                world.Update();
                if (isAlone && world.Players.Any(player => player.Name == "Eve"))
                {
                    isAlone = false;
                    Console.WriteLine($"Kim sees Eve and {world.Table<MyGame.Coin, int>().Count} coins");
                }
            }
            """
        );
        await RunAsync("build", "Desktop");
        Assert.NotEmpty(ShippedFiles.With("Somebody was faster", Path.Combine(Game, "bin/Debug/net8.0")));
        Assert.Empty(ShippedFiles.With("Somebody was faster", Desktop));
    }

    public MakerCommand StartDesktop(string address) =>
        new(_folder, _folder, ["Desktop/bin/Debug/net8.0/Desktop.dll", address]);

    /// <summary>Adds a page to the published game that a bundler builds, with the package from npm.</summary>
    public async Task BundleAsync()
    {
        var page = await CreatePageAsync();
        var bundled = Path.Combine(Published, "wwwroot/bundled");
        using var build = new MakerCommand(_folder, page, [Vite, "build", "--base", "./", "--outDir", bundled], "node");
        await build.EndsAsync();
    }

    /// <summary>Serves that page at <see cref="Address"/> with Vite's development server.</summary>
    public async Task<MakerCommand> StartViteAsync(string settings)
    {
        var page = await CreatePageAsync();
        await File.WriteAllTextAsync(Path.Combine(page, "vite.config.mjs"), settings);
        string[] arguments = [Vite, "--host", "127.0.0.1", "--port", $"{new Uri(Address).Port}", "--strictPort"];
        var vite = new MakerCommand(_folder, page, arguments, "node");
        await vite.WaitForOutputAsync("ready in");
        return vite;
    }

    /// <summary>Creates a page on which Max joins and sees the players' names, and returns its folder.</summary>
    private async Task<string> CreatePageAsync()
    {
        var page = Directory.CreateDirectory(Path.Combine(_folder, "page")).FullName;
        await File.WriteAllTextAsync(
            Path.Combine(page, "index.html"),
            """<!doctype html><body></body><script type="module" src="main.js"></script>"""
        );
        await File.WriteAllTextAsync(
            Path.Combine(page, "main.js"),
            """
            import { join } from 'egregore';
            const world = await join({ name: 'Max' });
            world.onFrame(() => {
              document.body.innerText = world.players.map((player) => player.name).join(' ');
            });
            """
        );
        using var install = new MakerCommand(
            _folder,
            page,
            ["install", "--offline", Path.Combine(Feed, "egregore-0.1.0.tgz")],
            "npm"
        );
        await install.EndsAsync();
        return page;
    }

    public async Task ChangeAsync(string file, Func<string, string> change)
    {
        var path = Path.Combine(Game, file);
        var before = await File.ReadAllTextAsync(path);
        var after = change(before);
        Assert.NotEqual(before, after);
        await File.WriteAllTextAsync(path, after);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static string OpenShared()
    {
        var checkout = ServerProcess.Root().Replace(Path.DirectorySeparatorChar, '-').Replace(':', '-');
        var all = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), "egregore-makers" + checkout));
        var current = all.CreateSubdirectory($"{Directory.GetLastWriteTimeUtc(Feed).Ticks}");
        foreach (var old in all.GetDirectories().Where(folder => folder.Name != current.Name))
            old.Delete(recursive: true);
        return current.FullName;
    }

    private static async Task<string> InstallTemplatesAsync()
    {
        // An earlier run's home has them already, and refuses to install them again.
        var folder = Directory.CreateDirectory(Path.Combine(Shared, Path.GetRandomFileName())).FullName;
        using var install = new MakerCommand(folder, folder, ["new", "install", Package("Egregore.Templates")]);
        await install.EndsAsync();
        return Path.Combine(folder, "home");
    }
}
