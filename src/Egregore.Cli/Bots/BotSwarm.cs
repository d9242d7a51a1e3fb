using System.Diagnostics;
using Egregore.Client.Internal;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.WebRtc;
using Egregore.World;

namespace Egregore.Cli.Bots;

/// <param name="Count">The number of bots.</param>
/// <param name="WalkOnly">Whether the bots only move, and call no reducers.</param>
/// <param name="Side">The side length of the square that the bots stay in, in units.</param>
/// <param name="Seed">The random seed for the bots' decisions.</param>
/// <param name="Direct">Whether the bots open direct links.</param>
/// <param name="Rooms">The number of rooms that the bots fill, round-robin; 0 for the main world.</param>
/// <param name="Kind">The name of the class that plays them; null: the default.</param>
/// <param name="Modification">How the first bot cheats; null if it does not.</param>
internal sealed record SwarmOptions(
    int Count,
    bool WalkOnly,
    int Side,
    ulong Seed,
    bool Direct,
    int Rooms,
    string? Kind,
    BotModification? Modification
)
{
    /// <summary>The room that all bots join, if <see cref="Rooms"/> is 0; empty for the main world.</summary>
    public string Room { get; init; } = "";

    /// <summary>How much each bot predicts.</summary>
    public PredictionLevel Prediction { get; init; }
}

/// <summary>The metrics of all bots in the last second.</summary>
internal sealed record SwarmMetrics(
    int Bots,
    int Live,
    double Neighbours,
    double BytesInPerSecond,
    double BytesOutPerSecond,
    double MessagesInPerSecond,
    double RttMs,
    long Rejected,
    long Corrections,
    double Links,
    double LinkMessagesPerSecond,
    double LinkBytesPerSecond
)
{
    public override string ToString() =>
        $"{Live} of {Bots} bots live, {Neighbours:0.0} neighbours and {Links:0.0} direct links each, "
        + $"{BytesInPerSecond / Math.Max(1, Live):0} B/s down and {BytesOutPerSecond / Math.Max(1, Live):0} B/s up "
        + $"each, "
        + $"{RttMs:0.0} ms to the server, {Rejected} streams contradicted, {Corrections} corrections";
}

/// <summary>
/// Runs many bots of one game on one thread. They log in one after the other, then all of them step at the game's tick.
/// </summary>
internal sealed partial class BotSwarm : IAsyncDisposable
{
    private const int JoinAtOnce = 8;

    // The bots of a room share its game, and see more of it than one player. The rooms share this budget.
    private const int CacheBytesMax = 64 << 20;

    private readonly Uri _url;
    private readonly string _library;
    private readonly SwarmOptions _options;
    private readonly HttpClient _http;
    private readonly RtcEndpoint? _rtc;
    private readonly RtcCertificate? _certificate;
    private readonly List<RtcEndpoint> _ports = [];
    private readonly List<BotPlayer> _bots = [];
    private bool _hasLinkProblem;
    private bool _hasRefusal;

    /// <exception cref="RtcException">Direct links are asked for, and no UDP port is available.</exception>
    public BotSwarm(Uri url, string library, SwarmOptions options)
    {
        if (options.Direct)
        {
            _rtc = new RtcEndpoint(new RtcEndpointOptions { IncludeLoopback = url.IsLoopback });
            _certificate = RtcCertificate.Generate();
        }

        _url = url;
        _library = library;
        _options = options;
        _http = ServerLogin.CreateHttpClient(url);
    }

    /// <summary>Runs until cancelled.</summary>
    /// <exception cref="HttpRequestException">The server is unreachable, or refuses the login.</exception>
    public async Task RunAsync(Action<SwarmMetrics> report, CancellationToken cancel)
    {
        var seed = await new ServerLogin(_http).SeedAsync(cancel);
        var rooms = new RoomGame?[Math.Clamp(_options.Rooms, 1, _options.Count)];
        var random = new DeterministicRandom(_options.Seed);
        var joining = new List<Task>();
        for (var i = 0; i < _options.Count; i++)
        {
            var room = rooms[i % rooms.Length] ??= await OpenRoomAsync(i, seed, CacheBytesMax / rooms.Length, cancel);
            var bot = CreateBot(room, i, random.NextUInt64());
            bot.ClientCore.Budget.Fixed = _options.Prediction;
            _bots.Add(bot);
            joining.Add(bot.Host.ConnectAsync(NowMs, cancel));
            if (joining.Count == JoinAtOnce || i == _options.Count - 1)
            {
                await Task.WhenAll(joining);
                joining.Clear();
                Pump();
            }
        }

        await StepAsync(1000.0 / rooms.Max(room => room!.Definition.Motion!.TickRateHz), report, cancel);
    }

    /// <summary>Frees the bots' seats at once. Call it after <see cref="RunAsync"/>.</summary>
    public Task LeaveAsync() => Task.WhenAll(_bots.Select(bot => bot.Host.LeaveAsync(NowMs)));

    public async ValueTask DisposeAsync()
    {
        foreach (var bot in _bots)
            await bot.DisposeAsync();
        foreach (var port in _ports)
            port.Dispose();
        _rtc?.Dispose();
        _http.Dispose();
    }

    private static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private async Task<RoomGame> OpenRoomAsync(int number, ulong seed, int cacheBytes, CancellationToken cancel)
    {
        var room =
            _options.Rooms == 0 ? _options.Room : await new ServerLogin(_http).RoomAsync($"bots-{number}", cancel);
        var options = new WorldOptions { Seed = seed, Room = room };
        var game = GameLibrary.Load(_library);
        return new RoomGame(
            WorldDefinition.Of(game, options with { CacheBytesMax = Math.Max(options.CacheBytesMax, cacheBytes) }),
            BotKinds.Find(game, _options.Kind)
        );
    }

    private BotPlayer CreateBot(RoomGame room, int number, ulong seed)
    {
        var (definition, kind) = room;
        var name = $"Bot {number + 1}";
        var key = EcdsaP256.Create();
        var (random, side) = (new DeterministicRandom(seed), Math.Max(1, _options.Side));
        var (x, z) = (random.Next(side) - (side / 2), random.Next(side) - (side / 2));
        var home = definition.Motion!.IsFlat ? Position.At(x, z) : Position.At(x, 0, z);
        return new BotPlayer(
            definition,
            (rows, self) => kind.Create(rows, self, name, home, seed),
            !_options.WalkOnly,
            number == 0 ? _options.Modification : null,
            name,
            seed,
            key,
            new NativePlatform(definition.Options.Room, new ServerLogin(_http), key, OpenLinks()),
            NowMs
        );
    }

    private DirectLinks? OpenLinks()
    {
        if (_rtc is null)
            return null;
        _ports.Add(_rtc.OpenPort());
        return new DirectLinks(_ports[^1], _certificate!, OnLinkProblem);
    }

    private void OnLinkProblem(string problem)
    {
        if (!_hasLinkProblem)
            Console.Error.WriteLine($"warning: {problem}");
        _hasLinkProblem = true;
    }

    private void ReportFirstRefusal()
    {
        var refused = _bots.Find(bot => bot.ClientCore is { IsLive: false, ServerRefusal: not null });
        if (_hasRefusal || refused is null)
            return;
        Console.Error.WriteLine($"warning: the server has refused a bot: {refused.ClientCore.ServerRefusal!.Text}");
        _hasRefusal = true;
    }

    private void Pump()
    {
        foreach (var bot in _bots)
        {
            bot.Host.Pump(NowMs);
            bot.Host.Flush();
        }
    }

    private async Task StepAsync(double tickMs, Action<SwarmMetrics> report, CancellationToken cancel)
    {
        var clock = Stopwatch.StartNew();
        var next = 0.0;
        var reported = 0.0;
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            var now = NowMs;
            foreach (var bot in _bots)
                bot.Step(now);
            if (clock.Elapsed.TotalMilliseconds - reported >= 1000)
            {
                ReportFirstRefusal();
                report(Measure((clock.Elapsed.TotalMilliseconds - reported) / 1000));
                reported = clock.Elapsed.TotalMilliseconds;
            }

            next += tickMs;
            var wait = next - clock.Elapsed.TotalMilliseconds;
            if (wait > 0)
                await Task.Delay(TimeSpan.FromMilliseconds(wait), cancel);
            else if (wait < -1000)
                next = clock.Elapsed.TotalMilliseconds;
        }
    }

    private SwarmMetrics Measure(double seconds)
    {
        long bytesIn = 0,
            bytesOut = 0,
            messages = 0,
            rejected = 0,
            corrections = 0;
        double neighbours = 0,
            rtt = 0,
            links = 0;
        long linkMessages = 0,
            linkBytes = 0;
        var live = 0;
        foreach (var bot in _bots)
        {
            var (botIn, botOut, botMessages) = bot.Host.TakeMetrics();
            bytesIn += botIn;
            bytesOut += botOut;
            messages += botMessages;
            corrections += bot.ClientCore.Stats.Corrections;
            foreach (var neighbour in bot.ClientCore.Neighbours)
                rejected += neighbour.Contradictions;
            if (!bot.ClientCore.IsLive)
                continue;
            live++;
            if (bot.Host.Links is { } direct)
            {
                var (linkIn, linkInBytes) = direct.TakeMetrics();
                linkMessages += linkIn;
                linkBytes += linkInBytes;
                links += direct.OpenCount;
            }

            neighbours += bot.ClientCore.Neighbours.Count;
            rtt += Math.Max(0, bot.ClientCore.ServerRttMs);
        }

        return new SwarmMetrics(
            _bots.Count,
            live,
            neighbours / Math.Max(1, live),
            bytesIn / seconds,
            bytesOut / seconds,
            messages / seconds,
            rtt / Math.Max(1, live),
            rejected,
            corrections,
            links / Math.Max(1, live),
            linkMessages / seconds,
            linkBytes / seconds
        );
    }

    /// <summary>The game as one room defines it. Its netcode and its level may depend on the room's name.</summary>
    private sealed record RoomGame(WorldDefinition Definition, IClientBotFactory Bots);
}
