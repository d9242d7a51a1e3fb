using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// docs/first-game.md, step by step, as somebody does it who has the packages and nothing else of this project.
/// </summary>
[Collection(nameof(Alone))]
public sealed partial class FirstGameTests(BrowserFixture browser, ITestOutputHelper output)
    : IClassFixture<BrowserFixture>
{
    private const long FirstVisitBytesMax = 1_650_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    // Half a minute on an idle machine.
    private static readonly TimeSpan BuildPatience = TimeSpan.FromSeconds(400);

    [Fact]
    public async Task The_first_game_works_as_its_page_says()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(ServerProcess.Root(), "docs/first-game.md"));
        var snippets = Snippet().Matches(page).Select(match => match.Groups[1].Value.Trim()).ToArray();
        Assert.Equal(4, snippets.Length);
        using var maker = new Maker();
        var started = Stopwatch.StartNew();
        await maker.RunAsync("new", "install", Maker.Package("Egregore.Templates"));
        await maker.RunAsync("new", "egregore", "-n", "MyGame");
        Assert.True(maker.Lines() <= 120, $"the template has {maker.Lines()} lines");

        // Whoever is there first has the coin.
        using var first = maker.Start("run", "--", "--url", maker.Address);
        await first.SaysAsync("Open it in two windows");
        await using var ada = await browser.PlayAsync(maker.Address, "Ada");
        await using var bob = await browser.PlayAsync(maker.Address, "Bob");
        var twoPlayersAfter = started.Elapsed;
        await CoinRushPlayer.MovesAsync(ada, bob, "Ada");
        await CoinRushPlayer.CollectAsync(ada);
        await bob.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");

        // Killed, and started again: both go on, and the score is there.
        first.Kill();
        using var second = maker.Start("watch", "--non-interactive", "run", "--", "--url", maker.Address);
        await second.SaysAsync("Open it in two windows");
        await bob.UntilAsync(CoinRushPlayer.IsLive);
        await bob.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores').innerText)");

        // A rule is changed: the pages load themselves anew, and go on with it and with their rows. Bob's calls are on
        // their way at any moment, as of somebody who plays on.
        Assert.InRange(await CoinRushPlayer.SpeedAsync(ada), 5, 11);
        await ada.EvaluateAsync<bool>("window.isOld = true");
        await bob.EvaluateAsync<bool>(
            $"(async () => {{ const world = await {CoinRushPlayer.World}; "
                + "return (window.isOld = setInterval(() => world.take(0).catch(() => {}), 20)) > 0; })()"
        );
        await maker.ChangeAsync("MyGame.cs", text =>
        {
            Assert.Contains(snippets[0], text, StringComparison.Ordinal);
            return text.Replace(snippets[0], snippets[1], StringComparison.Ordinal);
        });
        await second.SaysAsync("Open it in two windows", times: 2);
        foreach (var player in new[] { ada, bob })
        {
            await player.UntilAsync("window.isOld === undefined");
            await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores')?.innerText)");
        }

        Assert.InRange(await CoinRushPlayer.SpeedAsync(ada), 12, 20);

        // They talk: first the rule, then the page.
        await AddAsync(snippets[2], starts: 3);
        await maker.ChangeAsync("wwwroot/main.js", text => text + "\n" + snippets[3] + "\n");
        foreach (var player in new[] { ada, bob })
        {
            await player.Page.ReloadAsync();
            await player.UntilAsync($"(async () => (await {CoinRushPlayer.World}).shouts?.size === 0)()");
        }

        await ada.Page.Keyboard.PressAsync("1");
        await bob.UntilAsync(
            $"(async () => [...(await {CoinRushPlayer.World}).shouts].some((shout) => shout.text === 'Hello!'))()"
        );
        Assert.True(twoPlayersAfter < Patience, $"two players after {twoPlayersAfter.TotalSeconds:0} s");

        // One line more, and players have a workshop.
        const string Workshop =
            "public override IReadOnlyList<GamePart> Parts => [new Egregore.Content.Sharing.ContentPart()];";
        await AddAsync(Workshop, starts: 4);
        await using (var kate = await browser.VisitAsync(maker.Address + "/studio"))
            await kate.UntilAsync("document.querySelector('main:not([hidden])') !== null");

        // For .NET 8, where Godot is, the same rules are also in a native program. There is no workshop for it.
        second.Kill();
        await maker.ChangeAsync("MyGame.cs", text => text.Replace(Workshop, "", StringComparison.Ordinal));
        await maker.ChangeAsync("MyGame.csproj", text => text.Replace("net10.0", "net8.0", StringComparison.Ordinal));
        await maker.BuildDesktopAsync();

        // Published, it runs without the project and the packages, and both go on.
        await maker.PublishAsync("server");
        await maker.BundleAsync();
        using var server = maker.StartPublished("egregore.dll", "serve", "MyGame.dll", "--url", maker.Address);
        await server.SaysAsync("Open it in two windows");
        await bob.UntilAsync(CoinRushPlayer.IsLive);
        await using var eve = await browser.PlayAsync(maker.Address, "Eve");
        await CoinRushPlayer.MovesAsync(eve, bob, "Eve");
        var loaded = await eve.EvaluateAsync<long>(
            "performance.getEntriesByType('resource').reduce((sum, file) => sum + file.transferSize, 0)"
        );
        output.WriteLine($"a first visit loads {loaded} bytes");
        Assert.InRange(loaded, 1_000_000, FirstVisitBytesMax);

        using var kim = maker.StartDesktop(maker.Address);
        await kim.SaysAsync("Kim sees Eve and 20 coins");
        await using var max = await browser.VisitAsync(maker.Address + "/bundled/index.html");
        await max.UntilAsync("/Eve.*Kim|Kim.*Eve/.test(document.body.innerText)");

        // Adds to the game's class, and waits until both pages have loaded themselves anew.
        async Task AddAsync(string member, int starts)
        {
            foreach (var player in new[] { ada, bob })
                await player.EvaluateAsync<bool>("window.isOld = true");
            await maker.ChangeAsync("MyGame.cs", text => text[..text.LastIndexOf('}')] + member + "\n}\n");
            await second.SaysAsync("Open it in two windows", starts);
            foreach (var player in new[] { ada, bob })
            {
                await player.UntilAsync("window.isOld === undefined");
                await player.UntilAsync("/^Ada: [1-9]/m.test(document.querySelector('#scores')?.innerText)");
            }
        }
    }

    /// <summary>What is to be written into a file.</summary>
    [GeneratedRegex(@"```(?:csharp|js)\n(.+?)```", RegexOptions.Singleline)]
    private static partial Regex Snippet();

    /// <summary>
    /// A person with a folder, the SDK and the packages: nothing of this checkout, and no cache. What the SDK itself
    /// gets from NuGet comes from where this checkout's build has put it.
    /// </summary>
    private sealed class Maker : IDisposable
    {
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
                    <packageSource key="sdk"><package pattern="Microsoft.*" /></packageSource>
                  </packageSourceMapping>
                </configuration>
                """
            );
            using var socket = new TcpListener(IPAddress.Loopback, 0);
            socket.Start();
            Address = $"http://127.0.0.1:{((IPEndPoint)socket.LocalEndpoint).Port}";
        }

        /// <summary>Where the game is played.</summary>
        public string Address { get; }

        private static string Feed => Path.Combine(ServerProcess.Root(), "artifacts/packages");

        private static string SdkPackages =>
            Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget/packages");

        private string Game => Path.Combine(_folder, "MyGame");

        private string Published => Path.Combine(_folder, "published");

        private string Desktop => Path.Combine(_folder, "Desktop");

        public static string Package(string name) =>
            Directory.Exists(Feed) && Directory.GetFiles(Feed, name + ".*.nupkg") is [var package]
                ? package
                : throw new InvalidOperationException("there are no packages: run ./pack first");

        public int Lines() =>
            Directory.EnumerateFiles(Game, "*", SearchOption.AllDirectories).Sum(file => File.ReadLines(file).Count());

        public async Task RunAsync(params string[] arguments)
        {
            using var command = new MakerCommand(_folder, _folder, arguments);
            await command.EndsAsync();
        }

        public MakerCommand Start(params string[] arguments) => new(_folder, Game, arguments);

        /// <summary>Publishes the game, and leaves nothing else of it.</summary>
        public async Task PublishAsync(string folder)
        {
            using (var publish = Start("publish", "-o", folder))
                await publish.EndsAsync();
            Directory.Move(Path.Combine(Game, folder), Published);
            Directory.Delete(Game, recursive: true);
            Directory.Delete(Path.Combine(_folder, "packages"), recursive: true);
        }

        public MakerCommand StartPublished(params string[] arguments) => new(_folder, Published, arguments);

        /// <summary>
        /// Builds a program for .NET 8 that plays the game. It runs on a newer .NET where there is no .NET 8.
        /// </summary>
        public async Task BuildDesktopAsync()
        {
            Directory.CreateDirectory(Desktop);
            await File.WriteAllTextAsync(
                Path.Combine(Desktop, "Desktop.csproj"),
                """
                <Project Sdk="Microsoft.NET.Sdk">
                  <PropertyGroup>
                    <OutputType>Exe</OutputType>
                    <TargetFramework>net8.0</TargetFramework>
                    <ImplicitUsings>enable</ImplicitUsings>
                    <RollForward>Major</RollForward>
                    <UseAppHost>false</UseAppHost>
                  </PropertyGroup>
                  <ItemGroup>
                    <PackageReference Include="Egregore.Client" Version="0.1.0" />
                    <ProjectReference Include="../MyGame/MyGame.csproj" />
                  </ItemGroup>
                </Project>
                """
            );
            await File.WriteAllTextAsync(
                Path.Combine(Desktop, "Program.cs"),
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
        }

        public MakerCommand StartDesktop(string address) =>
            new(_folder, _folder, ["Desktop/bin/Debug/net8.0/Desktop.dll", address]);

        /// <summary>Adds a page to the published game that a bundler builds, with the package from npm.</summary>
        public async Task BundleAsync()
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
            var vite = Path.Combine(ServerProcess.Root(), "web/node_modules/vite/bin/vite.js");
            var bundled = Path.Combine(Published, "wwwroot/bundled");
            using var install = new MakerCommand(
                _folder,
                page,
                ["install", "--offline", Path.Combine(Feed, "egregore-0.1.0.tgz")],
                "npm"
            );
            await install.EndsAsync();
            using var build = new MakerCommand(
                _folder,
                page,
                [vite, "build", "--base", "./", "--outDir", bundled],
                "node"
            );
            await build.EndsAsync();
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
    }

    /// <summary>A command, most often <c>dotnet</c>, with a home of its own.</summary>
    private sealed class MakerCommand : IDisposable
    {
        private readonly Process _process;
        private readonly StringBuilder _said = new();
        private TaskCompletionSource _more = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public MakerCommand(string home, string folder, string[] arguments, string program = "dotnet")
        {
            var start = new ProcessStartInfo(program, arguments)
            {
                WorkingDirectory = folder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };
            start.Environment["DOTNET_CLI_HOME"] = Path.Combine(home, "home");
            start.Environment["NUGET_PACKAGES"] = Path.Combine(home, "packages");
            start.Environment["DOTNET_NOLOGO"] = "1";
            // Builds leave no process behind that would keep the output open.
            start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
            start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
            start.Environment["DOTNET_WATCH_SUPPRESS_LAUNCH_BROWSER"] = "1";
            _process = new Process { StartInfo = start };
            _process.OutputDataReceived += (_, line) => Hear(line.Data);
            _process.ErrorDataReceived += (_, line) => Hear(line.Data);
            _process.Start();
            _process.BeginOutputReadLine();
            _process.BeginErrorReadLine();
        }

        public async Task EndsAsync()
        {
            await _process.WaitForExitAsync().WaitAsync(BuildPatience);
            Assert.True(_process.ExitCode == 0, _said.ToString());
        }

        /// <summary>Waits until it has said something, so many times.</summary>
        public async Task SaysAsync(string text, int times = 1)
        {
            using var patience = new CancellationTokenSource(Patience);
            while (true)
            {
                Task more;
                lock (_said)
                {
                    if (Regex.Count(_said.ToString(), Regex.Escape(text)) >= times)
                        return;
                    more = _more.Task;
                }

                try
                {
                    await more.WaitAsync(patience.Token);
                }
                catch (OperationCanceledException)
                {
                    Assert.Fail($"it did not say '{text}' {times} times:\n{_said}");
                }
            }
        }

        /// <summary>SIGKILL to it and all that it started.</summary>
        public void Kill()
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        public void Dispose()
        {
            if (!_process.HasExited)
                Kill();
            _process.Dispose();
        }

        private void Hear(string? line)
        {
            if (line is null)
                return;
            lock (_said)
            {
                _said.AppendLine(line);
                _more.SetResult();
                _more = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }
    }
}
