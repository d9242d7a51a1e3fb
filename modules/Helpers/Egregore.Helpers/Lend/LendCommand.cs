using System.CommandLine;
using System.Net.Http.Json;
using System.Numerics;
using System.Text.Json;
using Egregore.Client.Internal;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Server;
using Egregore.World;

namespace Egregore.Helpers.Lend;

/// <summary><c>egregore lend URL</c>: computes a server's tasks in sandboxed worker processes.</summary>
internal sealed class LendCommand : Command
{
    private const string KeyVariable = "EGREGORE_API_KEY";

    // With less, a worker starts but has no room for a kernel.
    private const int WorkerMbMin = 96;

    private readonly Game? _game;
    private readonly Argument<string?> _url = new("url")
    {
        Description = "Address of the server [default: the Url option]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<int> _cores;
    private readonly Option<int> _memory;
    private readonly Option<int> _share;
    private readonly Option<string?> _name;
    private readonly Option<HelperTier> _tier;
    private readonly Option<string?> _apiKey;
    private readonly Option<int> _busy;
    private readonly Option<bool> _onBattery;
    private readonly Option<int> _seconds;
    private readonly Option<string?> _identity;
    private readonly Option<bool> _noBubblewrap;
    private readonly Option<string?> _payTo;
    private readonly Option<double> _watts;
    private readonly Option<double> _kwhPrice;
    private readonly Option<bool> _worlds;
    private readonly Option<bool> _json;

    public LendCommand(Game? game)
        : base("lend", "Compute a server's tasks in sandboxed processes, and get a receipt for each (preview)")
    {
        _game = game;
        Add(_url);
        var half = Math.Clamp(Environment.ProcessorCount / 2, 1, 64);
        _cores = Add("--cores", "Number of workers, 1 to 64; by default half of the processors", half, 1, 64);
        _memory = Add("--memory", "Megabytes for all workers together; at least 96 for each", 1_024, 1, 1 << 24);
        _share = Add("--share", "Percent of the time that a worker computes, 10 to 100", 100, 10, 100);
        _name = Add<string?>("--name", "The name in the server's console, at most 32 characters");
        _tier = Add<HelperTier>("--tier", "peer (the default), or cloud for machines with an API key");
        _apiKey = Add<string?>("--api-key", $"The API key; other users can see it here, so prefer {KeyVariable}");
        _busy = Add("--busy", "Pause while other programs use more than this percentage of the CPU", 60, 1, 100);
        _onBattery = Add<bool>("--on-battery", "Keep working on battery power");
        _seconds = Add("--seconds", "Stop after this many seconds; with 0, run until Ctrl+C", 0, 0, 4_000_000);
        _identity = Add<string?>("--identity", "The file for the helper's key, so that its trust survives restarts");
        _noBubblewrap = Add<bool>("--no-bubblewrap", "Do not isolate the workers with bubblewrap");
        _payTo = Add<string?>("--pay-to", "The id of the player who gets the earnings; needs --identity");
        _watts = Add("--watts", "Extra power draw of one busy core, to estimate electricity use", 10.0, 0, 1_000);
        _kwhPrice = Add("--kwh-price", "The price of a kilowatt-hour, in the server's currency", 0.2, 0, 1e6);
        _worlds = Add<bool>("--worlds", "List the server's worlds that want help, and exit");
        _json = Add<bool>("--json", "Print JSON lines: metrics each second, and each task and receipt");
        SetAction(RunAsync);
    }

    private static int Usage(string text)
    {
        Console.Error.WriteLine($"error: {text}");
        Console.Error.WriteLine("see: egregore lend --help");
        return ExitCodes.Usage;
    }

    private static async Task<int> ListWorldsAsync(HttpClient http, bool json, CancellationToken cancel)
    {
        try
        {
            var worlds = await http.GetFromJsonAsync<WantedHelp[]>("api/help-wanted", cancel) ?? [];
            var lines = worlds.Select(one => $"{LendStatus.Sanitize(one.Name)}: {one.TasksPerMinute} tasks a minute");
            var text = string.Join('\n', lines.DefaultIfEmpty("No world of this server has tasks at the moment."));
            Console.WriteLine(json ? JsonSerializer.Serialize(worlds, JsonSerializerOptions.Web) : text);
            return ExitCodes.Success;
        }
        catch (Exception e) when (e is HttpRequestException or JsonException or TaskCanceledException)
        {
            throw new EgregoreEnvironmentException($"{http.BaseAddress} lists no worlds for helpers: {e.Message}", e);
        }
    }

    /// <summary>Returns bubblewrap's path if a worker starts under it. Otherwise it warns, and returns null.</summary>
    private static async Task<string?> TryBubblewrapAsync(bool isWanted, long workerBytes, CancellationToken cancel)
    {
        var reason = isWanted ? "bubblewrap is not installed" : "as requested";
        if (isWanted && Isolation.FindBubblewrap() is { } path)
        {
            try
            {
                var start = Isolation.Worker(path, workerBytes, pagesMax: 1);
                using var worker = await WorkerProcess.StartAsync(start, WorkerProcess.StartTimeout, cancel);
                return path;
            }
            catch (WorkerException e)
            {
                reason = $"bubblewrap does not work here: {e.Message}";
            }
        }

        Console.Error.WriteLine(
            $"warning: workers are ordinary processes of this user ({reason}); only WebAssembly isolates a task"
        );
        return null;
    }

    private static IGameKernel[] KernelsOf(Game? game)
    {
        return [.. (game?.Modules ?? []).Select(module => module.CreateKernel(Define)).OfType<IGameKernel>()];

        WorldDefinition Define(ulong seed) =>
            WorldDefinition.Of((Game)Activator.CreateInstance(game!.GetType())!, new WorldOptions { Seed = seed });
    }

    private Option<T> Add<T>(string name, string description)
    {
        var option = new Option<T>(name) { Description = description };
        Add(option);
        return option;
    }

    private Option<T> Add<T>(string name, string description, T byDefault, T min, T max)
        where T : INumber<T>
    {
        var option = Add<T>(name, description);
        option.DefaultValueFactory = _ => byDefault;
        option.Validators.Add(result =>
        {
            if (result.GetValue(option) is not { } value || !(value >= min && value <= max))
                result.AddError($"{name} is {min} to {max}");
        });
        return option;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        var address = result.GetValue(_url) ?? new CommandSettings().Url;
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            return Usage("the URL must be http://HOST:PORT or https://HOST");
        using var http = ServerLogin.CreateHttpClient(url);
        if (result.GetValue(_worlds))
            return await ListWorldsAsync(http, result.GetValue(_json), cancel);
        var (cores, memory, payTo) = (result.GetValue(_cores), result.GetValue(_memory), result.GetValue(_payTo));
        var hello = new HelperHello
        {
            Ticket = "",
            Name = result.GetValue(_name) ?? "",
            Tier = result.GetValue(_tier),
            ApiKey = result.GetValue(_apiKey) ?? Environment.GetEnvironmentVariable(KeyVariable) ?? "",
        };
        if (hello.Name.Length > 32)
            return Usage("--name must have at most 32 characters");
        if (payTo is not null && !PeerId.TryParse(payTo, out _))
            return Usage("--pay-to must be a player's id of 32 hexadecimal digits, as /account shows it");
        if (payTo is not null && result.GetValue(_identity) is null)
            return Usage("--pay-to needs --identity FILE, because uncollected earnings belong to the helper's key");
        if (memory / cores < WorkerMbMin)
            return Usage($"--memory {memory} is too little for {cores} workers of {WorkerMbMin} MB");
        if (hello is { Tier: HelperTier.Cloud, ApiKey: "" })
            return Usage($"--tier cloud needs an API key, in the environment as {KeyVariable}");
        if (WasmtimeEngine.LoadError is { } error)
            throw new EgregoreEnvironmentException(error);

        var bytes = ((long)memory << 20) / cores;
        // A run may use half of its worker's memory.
        var pages = (int)Math.Min(new SandboxOptions().MemoryPagesMax, bytes / 2 / 65_536);
        var bubblewrap = await TryBubblewrapAsync(!result.GetValue(_noBubblewrap), bytes, cancel);
        if (!OperatingSystem.IsLinux())
            Console.Error.WriteLine("warning: only on Linux does the helper pause on battery or for other programs");
        using var key = HelperIdentity.Load(result.GetValue(_identity));
        var lender = new Lender(
            http,
            key,
            hello,
            new LendOptions
            {
                Cores = cores,
                WorkerBytes = bytes,
                // The server sends their tasks only to its workers and to its players.
                GameKernels =
                    hello.Tier == HelperTier.Cloud || result.GetValue(_identity) is not null ? KernelsOf(_game) : [],
                Share = result.GetValue(_share) / 100.0,
            },
            () => Isolation.Worker(bubblewrap, bytes, pages),
            new IdleDetection(
                "/proc",
                "/sys/class/power_supply",
                result.GetValue(_busy) / 100.0,
                result.GetValue(_onBattery)
            ),
            result.GetValue(_json) ? new JsonView(Console.Out) : new PlainView(Console.Out)
        )
        {
            Pay = new PayMonitor(result.GetValue(_watts), result.GetValue(_kwhPrice), payTo),
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        if (result.GetValue(_seconds) > 0)
            limit.CancelAfter(TimeSpan.FromSeconds(result.GetValue(_seconds)));
        await lender.RunAsync(limit.Token);
        return cancel.IsCancellationRequested ? ExitCodes.Cancelled : ExitCodes.Success;
    }
}
