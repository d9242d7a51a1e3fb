using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Egregore.Cli;
using Egregore.Cli.Commands;
using Egregore.Server;
using Egregore.Tools;
using Egregore.Tools.Bench.Nodes;
using VoxelArena;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Every command line in the documentation parses, and one for each verb has a short run. It keeps its options, except
/// those that make it long.
/// </summary>
public sealed class DocumentedCommandTests(DocumentedCommandTests.Servers servers)
    : IClassFixture<DocumentedCommandTests.Servers>,
        IDisposable
{
    private const string Arena = "VoxelArena";
    private const string Accounts = "Eights";
    private const string Player = "0123456789abcdef0123456789abcdef";

    /// <summary>The short runs, keyed by the first words of the command line. The longest match wins.</summary>
    private static readonly Dictionary<string, ShortRun> Runs = new()
    {
        ["accounts grant"] = new("--url URL --data DATA", Game: Accounts, Says: "has no account"),
        ["announce"] = new("--url URL --data DATA"),
        ["audit"] = new("--url URL --data DATA"),
        ["history"] = new("--url URL --data DATA"),
        ["players find"] = new("--url URL --data DATA"),
        ["rooms list"] = new("--url URL --data DATA"),
        ["status"] = new("--url URL --data DATA"),
        ["backup"] = new("--data DATA", Bare: "NEW"),
        // Whole areas take a quarter of an hour in all, so the others stop after their first measure.
        ["bench cluster"] = new("--repeats 1 --quick"),
        ["bench"] = new("--repeats 1", Says: """(?m)^(\w+\.\w+ +\d|\{"name":.*"value":\d)"""),
        // Their first measures take minutes, so they only start.
        ["bench hosts"] = new(Says: "each figure is the median"),
        ["bench lines"] = new(Says: "each figure is the median"),
        ["bench phone"] = new(Says: "each figure is the median"),
        ["bench play"] = new(Says: "each figure is the median"),
        ["bots"] = new("--count 2 --seconds 2", Bare: "URL"),
        ["browser"] = new(),
        ["call crowd_village"] = new("--url URL --data DATA", HasVillage: true),
        ["call set_hour"] = new("--url URL --data DATA", HasVillage: true),
        ["call found_village"] = new("--url URL --data DATA"),
        ["cdn"] = new(Bare: "--out NEW"),
        ["content try"] = new(),
        ["doctor"] = new(Says: "Node"),
        ["ledger export"] = new("--data DATA", Game: "Labyrinth"),
        ["ledger verify"] = new("--data DATA", Game: "Labyrinth"),
        ["lend"] = new("--seconds 2 --cores 1", Bare: "URL"),
        ["migrate"] = new("--data STOPPED"),
        ["region-key"] = new("--data DATA"),
        ["replay"] = new(Bare: "STOPPED"),
        ["restore"] = new("--data NEW", Bare: "STOPPED"),
        ["schema"] = new(),
        ["serve"] = new("--url LISTEN --data NEW"),
        ["simulate"] = new(),
        ["simulate cheats"] = new("--seeds 1 --games prize --cheaters late-inputs"),
        ["simulate content"] = new("--seeds 1 --peers 50 --warmup 10000 --things 2 --seeks 0"),
        ["simulate honest"] = new("--seeds 1 --minutes 1"),
        ["simulate immunity"] = new("--seeds 1 --peers 20 --seconds 10"),
        ["simulate work"] = new(),
        ["simulate money"] = new("--runs 2"),
        ["static"] = new(Bare: "--server https://play.example --pages PAGES --out NEW"),
        ["wasm"] = new(Bare: "--help"),
        ["wasm meter"] = new(Bare: "in.wasm -o out.wasm"),
        ["wasm run"] = new(),

        // These need resources that the test lacks, so they only have to parse.
        ["bench preferences"] = new(OnlyParses: true), // MovieLens' data.
        ["accept-loss"] = new(OnlyParses: true), // A damaged journal; see ClosedWorldTests.
        ["call"] = new(Bare: "grant", OnlyParses: true), // Reducers of the guides' games.
        ["deploy"] = new(Bare: "root@203.0.113.7", OnlyParses: true), // A machine, which OnlineTests has.
        ["dev"] = new(OnlyParses: true), // A project; see EditLoopTests.
        ["drain"] = new(OnlyParses: true), // A cluster.
        ["players"] = new(OnlyParses: true), // A player.
        ["rooms"] = new(OnlyParses: true), // A room.
        ["load"] = new(OnlyParses: true), // A saved room.
        ["save"] = new(OnlyParses: true), // A room.
        ["export"] = new(Bare: "--out NEW", OnlyParses: true), // Minutes of Native AOT.
        ["replay --incident"] = new(OnlyParses: true), // An incident.
    };

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-command-").FullName;

    /// <summary><c>new</c> belongs to the clone's script. <c>./test --full</c> runs it as a step of its own.</summary>
    private static IEnumerable<string> Lines => DocumentedCommands.All().Where(line => ArgumentsOf(line)[0] != "new");

    /// <summary>The shortest line of each verb that can run here.</summary>
    public static TheoryData<string> OneForEachVerb(bool isBenchmark) =>
        new(
            Lines
                .Where(line => !line.Contains("--help", StringComparison.Ordinal))
                .Where(line => line.StartsWith("bench", StringComparison.Ordinal) == isBenchmark)
                .GroupBy(NameOf)
                .Where(verb => !Runs[verb.Key].OnlyParses)
                .Select(verb => verb.MinBy(line => line.Length)!)
        );

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Each_parses()
    {
        ServerModule[] modules =
        [
            new Helpers.HelpersServer(),
            new Cluster.ClusterServer(),
            new Content.Server.ContentServer(),
            .. ServerModules.Of(new VoxelArenaGame()),
            .. ServerModules.Of(new Labyrinth()),
        ];
        modules = [.. modules.DistinctBy(module => module.Name)];
        Command[] commands =
        [
            CheatingBots.CreateCommand(),
            new SimulateCommand(),
            new BenchCommand(),
            new WasmCommand(),
            new ServeCommand(modules),
            .. EgregoreCli.BuiltInCommands(),
            .. modules.SelectMany(module => module.Commands),
        ];
        var root = new Command("egregore") { new HelpOption() };
        foreach (var command in commands.DistinctBy(command => command.Name))
            root.Add(command);

        Assert.Contains("bench cluster", Lines);
        Assert.All(Lines, line =>
            Assert.Empty(root.Parse(WordsOf(line).ConvertAll(Substitute)).Errors.Select(error => error.Message))
        );
    }

    [Theory]
    [Trait("Suite", "Full")]
    [MemberData(nameof(OneForEachVerb), false)]
    public Task It_works(string line) => RunAsync(line);

    [Theory]
    [Trait("Suite", "Soak")]
    [MemberData(nameof(OneForEachVerb), true)]
    public Task A_benchmark_works(string line) => RunAsync(line);

    private async Task RunAsync(string line)
    {
        var (name, words) = (NameOf(line), WordsOf(line));
        var run = Runs[name];
        var listen = $"http://127.0.0.1:{Postgres.FreePort()}";
        var options = Split(run.Options);
        for (var i = 0; i < options.Count; i++)
        {
            if (options[i].StartsWith('-') && words.IndexOf(options[i]) is var at and >= 0)
                words[at + 1] = options[++i];
            else
                words.Add(options[i]);
        }

        for (var i = 0; i < words.Count; i++)
        {
            words[i] = words[i] switch
            {
                "LISTEN" => listen,
                "URL" => (await servers.RunningAsync(run)).Address,
                "DATA" when name != "replay" => (await servers.RunningAsync(run)).DataPath,
                "DATA" or "STOPPED" => (await servers.StoppedAsync()).DataPath,
                var word => Substitute(word),
            };
        }

        // A killed benchmark leaves its folders here. PostgreSQL runs as another user, and must reach its own.
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_folder, File.GetUnixFileMode(_folder) | UnixFileMode.OtherExecute);
        var environment = new Dictionary<string, string>
        {
            ["EGREGORE_GAME"] = ServerProcess.Game(run.Game),
            ["TMPDIR"] = _folder,
        };
        if (name == "lend")
            environment["EGREGORE_API_KEY"] = (await servers.RunningAsync(run)).Key;
        using var command = new MakerCommand(_folder, _folder, [ServerProcess.Cli, .. words], variables: environment);
        if (name == "serve")
            await OpenPageAsync(command, listen);
        else if (run.Says is null)
            await command.EndsAsync();
        else
            await command.WaitForOutputAsync(new Regex(run.Says));
    }

    private static List<string> Split(string line) => [.. CommandLineParser.SplitCommandLine(line)];

    // A published server needs no command.
    private static List<string> ArgumentsOf(string line) => Split(line.StartsWith('-') ? $"serve {line}" : line);

    private static List<string> WordsOf(string line) =>
        ArgumentsOf(line == NameOf(line) ? $"{line} {Runs[line].Bare}" : line);

    private static string NameOf(string line) =>
        Runs.Keys.Where(name => Split(name).SequenceEqual(ArgumentsOf(line).Take(Split(name).Count)))
            .MaxBy(name => name.Length)
        ?? throw new InvalidOperationException($"Add the verb of '{line}' to {nameof(Runs)}.");

    private static async Task OpenPageAsync(MakerCommand server, string address)
    {
        await server.WaitForOutputAsync("Open it in two windows");
        using var http = new HttpClient();
        Assert.Contains("<script", await http.GetStringAsync(address), StringComparison.Ordinal);
    }

    /// <summary>Returns the test's replacement for a placeholder, or for an example's file.</summary>
    private static string Substitute(string word) =>
        word switch
        {
            // A command must write only into the test's own folder.
            _ when word.StartsWith("/var/", StringComparison.Ordinal) => Path.GetFileName(word),
            "URL" => "https://play.example",
            "PAGES" => $"{Guide.Root()}/samples/CoinRush/wwwroot",
            "PLAYER" => Player,
            "in.wasm" => $"{Guide.Root()}/tests/Egregore.Modules.Tests/Kernels/Metering/Corpus/fib.wasm",
            "spoon.metered.wasm" => $"{Guide.Root()}/samples/{Arena}/Kernels/spoon.wasm",
            "times=100" => "times=1",
            _ => word,
        };

    /// <param name="Options">Options to add. They replace options of the same name.</param>
    /// <param name="Bare">The arguments for a line that only names the command.</param>
    /// <param name="Says">A pattern of what it must print; null: it must exit with success.</param>
    /// <param name="Game">The command's game, and that of the server that it uses.</param>
    /// <param name="HasVillage">Whether that server's arena starts with its village.</param>
    /// <param name="OnlyParses">Whether it cannot run here.</param>
    internal sealed record ShortRun(
        string Options = "",
        string Bare = "",
        string? Says = null,
        string Game = Arena,
        bool HasVillage = false,
        bool OnlyParses = false
    );

    /// <summary>The servers that commands use. Each starts when the first command needs it.</summary>
    public sealed class Servers : IDisposable
    {
        private readonly Dictionary<(string, bool), ServerProcess> _running = [];
        private ServerProcess? _stopped;

        public void Dispose()
        {
            _stopped?.Dispose();
            foreach (var server in _running.Values)
                server.Dispose();
        }

        internal async Task<ServerProcess> RunningAsync(ShortRun run)
        {
            if (_running.TryGetValue((run.Game, run.HasVillage), out var server))
                return server;
            server = _running[(run.Game, run.HasVillage)] = await ServerProcess.StartAsync(
                ServerProcess.Game(run.Game)
            );
            if (run.HasVillage)
                await Cluster.Tests.Node.RunAsync(["call", "found_village", "--url", server.Address], server.Key);
            return server;
        }

        internal async Task<ServerProcess> StoppedAsync()
        {
            if (_stopped is null)
                await (_stopped = await ServerProcess.StartAsync()).KillAsync();
            return _stopped;
        }
    }
}
