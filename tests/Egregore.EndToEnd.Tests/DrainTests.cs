using Egregore.Cluster.Tests;
using Egregore.Tools.Bench.Nodes;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>The deploys of docs/guides/deploys.md, with real processes and Chromium.</summary>
[Trait("Suite", "Full")]
public sealed class DrainTests(BrowserFixture chromium, ITestOutputHelper output)
    : IClassFixture<BrowserFixture>,
        IDisposable
{
    private const int PauseMsMax = 250;

    // The player runs to and fro, so its disc moves in every tick. Prediction stops soon after the server does.
    // Only a frame that shows no change is a pause. A late frame means that the new nodes have taken the cores.
    private const string Watch = """
        async () => {
          window.world = await (await import('/egregore.js')).join();
          await world.loadRuntime();
          world.move(() => ({ move: { y: Math.floor(performance.now() / 700) % 2 ? 127 : -127 } }));
          let [shown, shownMs] = ['', performance.now()];
          window.pauseMs = 0;
          window.statuses = [];
          world.onStatus(({ status }) => statuses.push(status));
          world.onFrame(() => {
            const discs = JSON.stringify([...world.discs]);
            if (discs !== shown) [shown, shownMs] = [discs, performance.now()];
            else pauseMs = Math.max(pauseMs, performance.now() - shownMs);
          });
          return world.room;
        }
        """;

    private const string IsPlaying =
        "document.querySelector('#you')?.textContent.includes('Ada') && location.search.includes('room=')";

    private const string Me =
        "import('/egregore.js').then(({ join }) => join())"
        + ".then((world) => `${world.nameOf(world.self)} ${world.self}`)";

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-versions-").FullName;
    private readonly List<IDisposable> _processes = [];

    [Fact]
    public Task On_one_machine_a_match_goes_on_through_a_deploy_and_a_rollback() => DeployOnOneMachineAsync();

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task On_one_machine_a_deploy_does_not_pause_a_match() =>
        Assert.InRange(await DeployOnOneMachineAsync(), 0, PauseMsMax);

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task On_three_nodes_a_deploy_does_not_pause_a_match() =>
        Assert.InRange(await DeployInClusterAsync(count: 3), 0, PauseMsMax);

    private async Task<double> DeployOnOneMachineAsync()
    {
        var (first, second) = (Release("Football", "first"), Release("Football", "second"));
        var old = Own(await Node.StartAsync(null, first, "--udp-port", $"{Postgres.FreePort()}"));
        Node next = null!;
        var pauseMs = await PlayThroughDeployAsync(old.Url, [old], async () =>
            next = Own(await old.ReplaceAsync(second))
        );

        Own(await next.ReplaceAsync(first));
        await using var cay = await chromium.PlayAsync(old.Url, "Cay");
        await cay.UntilAsync("location.search.includes('room=')");
        Assert.Equal("first", await cay.Page.TitleAsync());
        return pauseMs;
    }

    private async Task<double> DeployInClusterAsync(int count)
    {
        var postgres = Own(new Postgres());
        var (first, second) = (Release("Football", "first"), Release("Football", "second"));
        int[] ports = [.. Enumerable.Range(0, 2 * count).Select(_ => Postgres.FreePort())];
        // It has no health checks, so pages come from both versions in turn.
        var proxy = Own(await Guide.StartNginxAsync([.. ports.Select(port => $"127.0.0.1:{port}")]));
        var address = $"http://localhost:{proxy.Port}";
        var old = await StartAsync(first, ports[..count]);

        return await PlayThroughDeployAsync(address, old, async () =>
        {
            await StartAsync(second, ports[count..]);
            var said = await Node.RunAsync(["drain", "--old", "--url", old[0].Url], old[0].Key);
            Assert.All(old, node => Assert.Contains(node.Url, said, StringComparison.Ordinal));
            await Task.WhenAll(old.Select(node => node.WaitForLogAsync("draining")));
        });

        async Task<List<Node>> StartAsync(string game, int[] own)
        {
            List<Node> nodes = [];
            foreach (var port in own)
                nodes.Add(Own(await Node.StartAsync(port, postgres.Database, game, "--origin", address)));
            return nodes;
        }
    }

    [Fact]
    public async Task A_player_in_the_main_world_returns_with_the_new_page_and_its_name()
    {
        var old = Own(await Node.StartAsync(null, Release("Skirmish", "first")));
        await using var ada = await chromium.VisitAsync(old.Url);
        await ada.Page.FillAsync("#name", "Ada");
        await ada.Page.GetByText("Main arena").ClickAsync();
        await ada.UntilAsync("!document.querySelector('#start')");
        var before = await ada.EvaluateAsync<string>(Me);

        var next = Own(await old.ReplaceAsync(Release("Skirmish", "second")));
        var clock = System.Diagnostics.Stopwatch.StartNew();
        await ada.UntilAsync("document.title === 'second' && document.querySelector('main')?.hidden === false");

        output.WriteLine($"back {clock.ElapsedMilliseconds} ms after the new version listened\n{old.Log}\n{next.Log}");
        Assert.Equal(before, await ada.EvaluateAsync<string>(Me));
        Assert.StartsWith("Ada ", before, StringComparison.Ordinal);
        await old.EndAsync();
        Assert.Equal(0, old.ExitCode);
    }

    public void Dispose()
    {
        for (var i = _processes.Count - 1; i >= 0; i--)
        {
            if (_processes[i] is Node node)
                output.WriteLine($"{node.Url}:\n{node.Log}");
            _processes[i].Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Returns the match's longest pause, in milliseconds.</summary>
    private async Task<double> PlayThroughDeployAsync(string address, List<Node> old, Func<Task> deploy)
    {
        await using var ada = await chromium.PlayAsync(address, "Ada");
        await ada.UntilAsync(IsPlaying);
        var room = await ada.Page.EvaluateAsync<string>(Watch);

        // The match begins with a pause of its own.
        await Task.Delay(5_000);
        await ada.Page.EvaluateAsync("pauseMs = 0");
        await deploy();
        await Task.Delay(2_000);

        var pauseMs = await ada.EvaluateAsync<double>("pauseMs");
        output.WriteLine($"the longest pause was {pauseMs:0} ms");
        Assert.Empty(await ada.EvaluateAsync<string[]>("statuses"));

        // The next match runs the new version, although the old one has free seats.
        await using (var bob = await chromium.PlayAsync(address, "Bob"))
        {
            await bob.UntilAsync("location.search.includes('room=') && document.title === 'second'");
            Assert.DoesNotContain(room, bob.Page.Url, StringComparison.Ordinal);
        }

        // A reloaded page, and a friend who has never seen the old version, get the match's own pages.
        await ada.Page.ReloadAsync();
        await ada.UntilAsync(IsPlaying);
        Assert.Equal("first", await ada.Page.TitleAsync());
        await using (var cay = await chromium.VisitAsync($"{address}/?name=Cay&room={room}"))
        {
            await cay.UntilAsync(
                "document.title === 'first' && document.querySelector('#you')?.textContent.includes('Cay')"
            );
            await cay.Page.EvaluateAsync("async () => (await (await import('/egregore.js')).join()).leave()");
        }

        // The old page reloads for its next match, and the old version exits.
        await ada.Page.EvaluateAsync(
            """
            async () => {
              const { join } = await import('/egregore.js');
              (await join()).leave();
              history.replaceState(null, '', '/');
              void join({ name: 'Ada', match: true });
            }
            """
        );
        await ada.UntilAsync($"document.title === 'second' && {IsPlaying}");
        await Task.WhenAll(old.Select(node => node.EndAsync()));
        Assert.All(old, node => Assert.Equal(0, node.ExitCode));
        return pauseMs;
    }

    /// <summary>Copies a sample, changes its assembly, and makes the name its page's title.</summary>
    private string Release(string sample, string name)
    {
        var game = ServerProcess.Game(sample);
        var folder = Path.Combine(_folder, name);
        Copy(Path.GetDirectoryName(game)!, folder);
        Copy(Path.Combine(ServerProcess.Root(), "samples", sample, "wwwroot"), Path.Combine(folder, "wwwroot"));
        var (page, copy) = (Path.Combine(folder, "wwwroot/index.html"), Path.Combine(folder, Path.GetFileName(game)));
        File.WriteAllText(
            page,
            System.Text.RegularExpressions.Regex.Replace(
                File.ReadAllText(page),
                "<title>.*</title>",
                $"<title>{name}</title>"
            )
        );
        File.AppendAllText(copy, name);
        return copy;

        static void Copy(string from, string to)
        {
            foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
            {
                var target = new FileInfo(Path.Combine(to, Path.GetRelativePath(from, file)));
                target.Directory!.Create();
                File.Copy(file, target.FullName, overwrite: true);
            }
        }
    }

    private T Own<T>(T process)
        where T : IDisposable
    {
        _processes.Add(process);
        return process;
    }
}
