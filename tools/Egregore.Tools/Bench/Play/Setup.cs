extern alias kick;
using System.Text.Json;
using Egregore.Bench.Strategy;
using Egregore.Client;
using Egregore.Client.Internal;
using Egregore.Server;
using Egregore.Tools.Bench.Net;
using Microsoft.Extensions.Configuration;

namespace Egregore.Tools.Bench.Play;

/// <summary>A match to measure. On real sockets, its server and its players are two processes.</summary>
/// <param name="Part">Selects the game.</param>
internal sealed record Setup(PlayPart Part)
{
    /// <summary>No game ticks faster, and the server sends at most once a tick.</summary>
    public const int EveryTick = 60;

    /// <summary>The delay between two players on a <see cref="LossyLink"/>, one way.</summary>
    public const int DirectMs = 20;

    // Production compiles a method again after 1,000 calls. After 30, the warm-up is enough to reach the same code.
    public const string EarlyTiering = "DOTNET_TC_CallCountThreshold=0x1E";

    // The compiler's thread would exit when it is idle, and take the record of its CPU time with it.
    private const string LastingCompiler = "DOTNET_TC_BackgroundWorkerTimeoutMs=0xFFFFFFF";

    /// <summary>The snapshots per second of a central server; null for rollback.</summary>
    public int? SnapshotHz { get; init; }

    /// <summary>
    /// Whether it has no links, as a rated room. No sample rates matches of eight, so a server option stands in.
    /// </summary>
    public bool IsRated { get; init; }

    public bool HasSticks { get; init; }

    public int Players { get; init; } = Part is PlayPart.Football or PlayPart.Skirmish or PlayPart.Scramble ? 8 : 2;

    internal bool IsCentral => SnapshotHz is not null;

    internal string Json => JsonSerializer.Serialize(this);

    public static Setup Parse(string json) => JsonSerializer.Deserialize<Setup>(json)!;

    /// <summary>Starts the server and the players, and measures once they play.</summary>
    /// <param name="command">The players' process. It writes "waiting", reads a line, and writes "playing".</param>
    /// <param name="measure">Gets the server, the players and their link.</param>
    /// <param name="cancellation">Ends both processes.</param>
    public Task<T> RunAsync<T>(
        string[] command,
        Func<ChildProcess, ChildProcess, LossyLink, Task<T>> measure,
        CancellationToken cancellation
    ) => RunAsync([.. NetProgram.Command, "match", Json], command, DirectMs, measure, cancellation);

    /// <summary>
    /// The same for any server's command line, which gets a folder for its data as its last argument.
    /// </summary>
    public static async Task<T> RunAsync<T>(
        string[] arguments,
        string[] command,
        int directMs,
        Func<ChildProcess, ChildProcess, LossyLink, Task<T>> measure,
        CancellationToken cancellation
    )
    {
        var data = Directory.CreateTempSubdirectory("egregore-bench-");
        try
        {
            string[] serve = ["env", EarlyTiering, LastingCompiler, .. arguments, data.FullName];
            await using var server = LossyLink.Start(LossyLink.ServerAddress, serve);
            await using var players = LossyLink.Start(LossyLink.PlayersAddress, command);
            await server.ReadAsync("listening", NetProgram.WaitTimeout, cancellation).ConfigureAwait(false);
            await players.ReadAsync("waiting", NetProgram.WaitTimeout, cancellation).ConfigureAwait(false);
            using var link = new LossyLink(server, players, directMs: directMs);
            await players.WriteAsync("").ConfigureAwait(false);
            await players.ReadAsync("playing", NetProgram.WaitTimeout, cancellation).ConfigureAwait(false);
            return await measure(server, players, link).ConfigureAwait(false);
        }
        finally
        {
            data.Delete(recursive: true);
        }
    }

    /// <summary>The size of a usual match.</summary>
    public static int PlayersOf(Game game) => game is Scramble ? Entrants.FilledSeats : game.PlayersMax;

    public static ServerOptions OptionsOf(Game game, string url, string data, string pages) =>
        ServerOptions.Read(new ConfigurationBuilder().Build(), ServerModules.Of(game), pages) with
        {
            Url = url,
            DataFolder = data,
            Log = false,
            // All clients have one address, and join at once.
            RequestUnitsPerSecond = 1_000_000,
            ConnectionsPerAddressMax = 2 * game.PlayersMax,
        };

    /// <summary>The server's process. It reports its CPU time in seconds.</summary>
    public async Task ServeAsync(string data)
    {
        var game = CreateGame();
        var pages =
            Part == PlayPart.Chromium
                ? Path.GetFullPath(
                    "../../../samples/Football/wwwroot",
                    BenchContext.FindPeers(AppContext.BaseDirectory)
                )
                : "";
        var options = Apply(OptionsOf(game, LossyLink.Url, data, pages));
        await using var server = await EgregoreServer.StartAsync(game, options).ConfigureAwait(false);
        NetProgram.Answer("listening", CpuSeconds);
    }

    /// <summary>This process's CPU time, without that of tiered compilation.</summary>
    public static double CpuSeconds() => Environment.CpuUsage.TotalTime.TotalSeconds - CompilerSeconds();

    public TOptions Apply<TOptions>(TOptions options)
        where TOptions : AuthorityOptions
    {
        if (SnapshotHz is not { } rateHz)
            return options with { DirectLinks = !IsRated };
        // As with `serve --full-rate`, each snapshot has every player in sight.
        var interest = options.Interest with { Focus = options.Interest.RelevantMax, BytesPerSecond = 65_536 };
        return options with { DirectLinks = false, TickRateHz = rateHz, Interest = interest };
    }

    public Task<GameClient> JoinAsync() =>
        GameClient.JoinAsync(new Uri(LossyLink.Url), CreateGame(), new() { LinkWithStrangers = true });

    /// <summary>Whether a player has its datagram channel, and every direct link that it can have.</summary>
    public bool IsConnected(GameClient client) =>
        client.ClientCore.UsesDatagrams && client.DirectLinkCount == (IsCentral || IsRated ? 0 : Players - 1);

    public Bot CreateBot(IBotClient client, int seed) =>
        Part switch
        {
            PlayPart.Football => new FootballBot(client, seed) { HasStick = HasSticks },
            PlayPart.Skirmish => new SkirmishBot(client, seed) { HasStick = HasSticks },
            PlayPart.Scramble => new ScrambleBot(client, seed) { HasStick = HasSticks },
            _ => new RtsBot(client, seed),
        };

    /// <summary>The CPU time of tiered compilation, which a server spends only in its first minutes.</summary>
    private static double CompilerSeconds() =>
        Directory
            .GetDirectories("/proc/self/task")
            .Where(thread => Read($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal))
            .Sum(thread => long.Parse(Read($"{thread}/schedstat").Split(' ')[0], provider: null) / 1e9);

    /// <summary>Empty if the thread has just ended.</summary>
    private static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (IOException)
        {
            return "";
        }
    }

    public Game CreateGame() =>
        Part switch
        {
            PlayPart.Football => new Football { IsReplicated = IsCentral },
            PlayPart.Skirmish => new Skirmish { IsReplicated = IsCentral },
            PlayPart.Scramble => new Scramble { IsReplicated = IsCentral },
            PlayPart.Rts => new Rts { IsReplicated = IsCentral },
            PlayPart.Chromium when IsCentral => new kick::CentralFootball(),
            _ => new kick::Football(),
        };
}
