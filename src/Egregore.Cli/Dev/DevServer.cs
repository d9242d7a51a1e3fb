using Egregore.Cli.Bots;
using Egregore.Cli.Commands;
using Egregore.Server;
using Egregore.Server.Hosting;
using Egregore.Server.Pages;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Egregore.Cli.Dev;

/// <summary>Runs the newest build that can start, with the bots that the pages ask for.</summary>
/// <param name="project">The game's project.</param>
/// <param name="pages">Receives the outcome of each attempt.</param>
/// <param name="arguments">Options of <c>egregore serve</c>.</param>
internal sealed class DevServer(GameProject project, DevPages pages, string[] arguments) : IAsyncDisposable
{
    private const int BotsMax = 64;
    private const string SetAsideName = "before-reset";

    private bool _needsReload;
    private GameBuild? _running;
    private GameBuild? _refused;
    private EgregoreServer? _server;
    private (string Wanted, int Port)? _address;
    private PageRequest _wantedBots = new();
    private (Task Running, CancellationTokenSource Stop)? _bots;

    /// <summary>The full path of the server's data folder.</summary>
    public string DataFolder { get; private set; } = "";

    /// <summary>Whether a signal has stopped the server.</summary>
    public bool HasStopped =>
        _server?.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested
        == true;

    /// <exception cref="EgregoreEnvironmentException">The server cannot start.</exception>
    public async Task StartAsync(CancellationToken cancel)
    {
        _running = new GameBuild(project, project.CopyOutput(), previous: null);
        var (game, options, consolePath) = Configure(_running);
        await StartAsync(game, options, cancel);
        var address = ServeCommand.Announce(_server!, game, options, consolePath);
        var key = consolePath.IndexOf('#', StringComparison.Ordinal) is >= 0 and var at ? consolePath[at..] : "";
        Console.WriteLine($"Several players side by side, for you only: {address}{DevPages.PlayersPath}{key}");
    }

    /// <summary>Replaces the running build. If the new one cannot start, the old one continues.</summary>
    public Task<bool> ReplaceAsync(string library, bool isRulesOnly, CancellationToken cancel)
    {
        _needsReload |= !isRulesOnly;
        return ReplaceAsync(new GameBuild(project, library, _running), cancel);
    }

    public async Task HandleAsync(PageRequest request, CancellationToken cancel)
    {
        if (request.Reset)
        {
            await StopAsync();
            SetDataAside();
            _needsReload = true;
            (var build, _refused) = (_refused ?? _running!, null);
            await ReplaceAsync(build, cancel);
            return;
        }

        await StopBotsAsync();
        _wantedBots = request with { Bots = Math.Clamp(request.Bots, 0, BotsMax) };
        StartBots();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _refused?.Dispose();
        _running?.Dispose();
    }

    private static string[] FindProblems(Type game) => [.. new BrowserCheck(game).Problems, .. HostCheck.OfPages(game)];

    private async Task<bool> ReplaceAsync(GameBuild build, CancellationToken cancel)
    {
        _refused?.Dispose();
        _refused = null;
        try
        {
            var (game, options, _) = Configure(build);
            if (project.IsChecked && FindProblems(game.GetType()) is [_, ..] problems)
                throw new EgregoreEnvironmentException(string.Join("\n\n", problems));
            var (steps, isRefused) = PreviewSchema(game, options);
            if (isRefused)
            {
                _refused = build;
                pages.Show(new("The stored rows do not fit the new tables. The last rules keep running.", steps, true));
                return false;
            }

            await StopAsync();
            await StartAsync(game, options, cancel);
            if (build != _running)
                _running!.Dispose();
            _running = build;
            pages.OnApplied(steps, isRulesOnly: !_needsReload);
            _needsReload = false;
            StartBots();
            WriteTypes(game);
            return true;
        }
        // The game's own code runs here, and may throw anything.
        catch (Exception e) when (e is not OperationCanceledException)
        {
            if (build != _running)
                build.Dispose();
            await RestartAsync(cancel);
            var outcome = _server is null ? "Nor do the last ones." : "The last ones keep running.";
            pages.Show(new Problem($"The new rules cannot start. {outcome}", pages.Describe(e)));
            return false;
        }
    }

    private async Task RestartAsync(CancellationToken cancel)
    {
        if (_server is not null)
            return;
        try
        {
            var (game, options, _) = Configure(_running!);
            await StartAsync(game, options, cancel);
            StartBots();
        }
        catch (EgregoreEnvironmentException e)
        {
            Console.Error.WriteLine($"error: {e.Message}");
        }
    }

    private (Game Game, ServerOptions Options, string ConsolePath) Configure(GameBuild build)
    {
        var game = GameLibrary.Load(build.Library);
        var serve = new ServeCommand(ServerModules.Of(game));
        var parsed = serve.Parse(arguments);
        if (parsed.Errors is [var error, ..])
            throw new EgregoreEnvironmentException($"{error.Message} See: egregore serve --help");
        var (options, consolePath) = ServeCommand.AddOperatorKey(serve.ReadOptions(parsed, project.Library));
        DataFolder = Path.GetFullPath(options.DataFolder);
        options = options with
        {
            Seed = WorldSeed.LoadOrCreate(options.DataFolder, ServeCommand.SeedOf(options)),
            FrameAncestors = [.. options.FrameAncestors, "'self'"],
            // Players in production have datagrams, which a server on loopback offers only on request.
            UdpPort = options.UdpPort ?? 0,
        };
        return (game, options, consolePath);
    }

    private async Task StartAsync(Game game, ServerOptions options, CancellationToken cancel)
    {
        var wanted = options.Url;
        // With port 0, open pages need the same port again.
        if (_address is var (same, port) && same == wanted)
        {
            options = options with
            {
                Url = new UriBuilder(wanted) { Port = port }.Uri.GetLeftPart(UriPartial.Authority),
            };
        }
        _server = await EgregoreServer.StartAsync(game, options, pages.AddTo, cancel);
        _address = (wanted, _server.Address.Port);
    }

    private async Task StopAsync()
    {
        await StopBotsAsync();
        (var server, _server) = (_server, null);
        if (server is not null)
            await server.DisposeAsync();
    }

    /// <summary>What the build would do to the stored rows, each step once; empty if nothing.</summary>
    private static (string Steps, bool IsRefused) PreviewSchema(Game game, ServerOptions options)
    {
        if (!File.Exists(options.JournalPath))
            return ("", false);
        using var migration = new OfflineMigration(game, options.Seed, options.DataFolder, isDryRun: true);
        var plans = migration.Plans.ConvertAll(world => world.Plan);
        var steps = plans.OrderBy(plan => !plan.IsRefused).SelectMany(plan => plan.Preview()).Distinct();
        return (string.Join('\n', steps), plans.Exists(plan => plan.IsRefused));
    }

    /// <summary>Moves all worlds and shared tables into a subfolder, which replaces that of the last reset.</summary>
    private void SetDataAside()
    {
        var aside = Directory.CreateDirectory(Path.Combine(DataFolder, SetAsideName));
        aside.Delete(recursive: true);
        aside.Create();
        foreach (var pattern in (string[])["world.db*", "rooms", "shared", Server.Sqlite.EndMark.FolderName])
        {
            foreach (var path in Directory.GetFileSystemEntries(DataFolder, pattern))
                Directory.Move(path, Path.Combine(aside.FullName, Path.GetFileName(path)));
        }

        Console.WriteLine($"The stored rows are now in {aside.FullName}");
    }

    private void WriteTypes(Game game)
    {
        foreach (var file in project.TypeFiles)
        {
            // Vite reloads the page whenever the file is written.
            if (TypesCommand.Write(game) is var types && (!File.Exists(file) || File.ReadAllText(file) != types))
                File.WriteAllText(file, types);
        }
    }

    private void StartBots()
    {
        pages.Bots = _server is null ? 0 : _wantedBots.Bots;
        if (pages.Bots == 0)
            return;
        var options = new SwarmOptions(pages.Bots, WalkOnly: false, 64, 1, Direct: false, Rooms: 0, null, null);
        var swarm = new BotSwarm(_server!.Address, _running!.Library, options with { Room = _wantedBots.Room ?? "" });
        var stop = new CancellationTokenSource();
        _bots = (Task.Run(RunAsync, CancellationToken.None), stop);

        async Task RunAsync()
        {
            await using var owned = swarm;
            try
            {
                await swarm.RunAsync(_ => { }, stop.Token);
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                pages.Show(new Problem("The bots have stopped.", pages.Describe(e)));
            }
            catch (OperationCanceledException)
            {
                // They were asked to stop.
            }

            await swarm.LeaveAsync();
        }
    }

    private async Task StopBotsAsync()
    {
        if (_bots is not var (running, stop))
            return;
        _bots = null;
        await stop.CancelAsync();
        await running;
        stop.Dispose();
    }
}
