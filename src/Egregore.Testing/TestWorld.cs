using System.Runtime.ExceptionServices;
using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Zones;
using Egregore.World;
using Microsoft.Extensions.Logging;

namespace Egregore.Testing;

/// <summary>A <see cref="TestWorld"/> for a game with a public constructor without parameters.</summary>
/// <example>
/// <code>
/// var world = new TestWorld&lt;Chess&gt;(seed: 1);
/// var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
/// ada.Call(Chess.Calls.Resign());
/// world.Advance(seconds: 1);
/// Assert.Single(bob.Rows&lt;Chess.Result&gt;());
/// </code>
/// </example>
/// <param name="seed">Determines keys, <c>ctx.Random</c>, jitter and loss.</param>
/// <param name="options">The settings of the server and of the network.</param>
public sealed class TestWorld<TGame>(ulong seed = 1, TestWorldOptions? options = null)
    : TestWorld(() => new TGame(), seed, options)
    where TGame : Game, new();

/// <summary>
/// Runs a game on the production server core and production client cores, with a virtual clock, network and disk. The
/// same seed and the same calls give the same run.
/// </summary>
/// <remarks>
/// Time passes only in <see cref="Advance"/>, and in methods that wait for the server. It is not thread-safe, but
/// separate instances can run in parallel. Modules run without their <c>ServerModule</c>. Rooms sleep, wake
/// and end as on a server.
/// </remarks>
public partial class TestWorld
{
    /// <summary>How long a method waits for the server, in seconds of virtual time.</summary>
    internal const double TimeoutSeconds = 60;

    private readonly Func<Game> _newGame;
    private readonly Dictionary<string, MemoryJournalStore> _journals = new(StringComparer.Ordinal);
    private readonly List<TestPlayer> _players = [];
    private readonly Dictionary<(PeerId Peer, string Room), VirtualClient> _clients = [];
    private readonly Dictionary<(PeerId From, PeerId To), TestNetwork> _paths = [];
    private readonly DeterministicRandom _lineSeeds;
    private byte[]? _reputations;
    private int _addresses;

    /// <summary>Starts the server.</summary>
    /// <param name="newGame">Creates a new instance of the game, for each world and each player.</param>
    /// <param name="seed">Determines keys, <c>ctx.Random</c>, jitter and loss.</param>
    /// <param name="options">The settings of the server and of the network.</param>
    /// <exception cref="EgregoreEnvironmentException">
    /// An option or a setting of the game is out of its bounds.
    /// </exception>
    public TestWorld(Func<Game> newGame, ulong seed = 1, TestWorldOptions? options = null)
    {
        Options = options ?? new TestWorldOptions();
        if (Options.Server.Problem() is { } problem)
            throw new EgregoreEnvironmentException(problem);
        Clock = Options.Region?.All.Clock ?? new VirtualClock();
        _newGame = newGame;
        Path = (from, to) =>
            _paths.GetValueOrDefault((from.ClientCore.Self, to.ClientCore.Self)) is { } path
                ? (path.DirectLinks ? path : null)
                : from.Network.With(to.Network);
        Services = new TestServices(this);
        Random = new SeededRandom(seed);
        _lineSeeds = new DeterministicRandom(seed);
        ServerKey = Random.NextKey();
        StartServer();
    }

    /// <summary>The virtual time, in milliseconds since the Unix epoch.</summary>
    public long NowMs => Clock.NowMs;

    /// <summary>The players who have not left, in the order of their arrival.</summary>
    public IReadOnlyList<TestPlayer> Players => [.. _players.Where(player => !player.Client.HasEnded)];

    /// <summary>The server's newest 1,000 warnings and errors, with the exceptions of reducers and modules.</summary>
    public IReadOnlyCollection<string> Log => Logger.Lines;

    /// <summary>The newest 1,000 lines of <c>ctx.Log</c>, each with its level, room and player.</summary>
    public IReadOnlyCollection<string> GameLog => GameLogger.Lines;

    /// <summary>The settings that effects read as <c>ctx.Config</c>. Case does not matter in keys.</summary>
    public IDictionary<string, string> Config { get; } =
        new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Records and answers the HTTP requests of effects.</summary>
    public TestHttp Http { get; } = new();

    /// <summary>While it is true, the journal cannot be written, and the server refuses calls and joins.</summary>
    public bool IsDiskFull { get; set; }

    /// <summary>
    /// Whether the test expects its rules, modules or effects to throw, and reads their exceptions from
    /// <see cref="Log"/>. Default false: any method that advances time throws an
    /// <see cref="InvalidOperationException"/> with the first one inside.
    /// </summary>
    public bool ExpectsExceptions { get; set; }

    /// <summary>New server options take effect at the next start.</summary>
    internal TestWorldOptions Options { get; set; }

    internal VirtualClock Clock { get; }

    internal SeededRandom Random { get; }

    internal IServiceProvider Services { get; }

    internal EcdsaP256 ServerKey { get; }

    internal Signatures Signatures { get; } = new();

    /// <summary>The network between two players, queried for each message. A null result blocks the message.</summary>
    internal Func<VirtualClient, VirtualClient, TestNetwork?> Path { get; set; }

    /// <summary>Takes the players' connections in place of the server.</summary>
    internal Func<VirtualClient, IConnectionTransport>? Endpoint { get; init; }

    /// <summary>Intercepts each write to a journal, with the world's name. It may drop the write, or throw.</summary>
    internal Action<string, Action> Disk { get; set; } = (_, write) => write();

    /// <summary>Carries each message between two zones. It may delay the message, or lose it or its reply.</summary>
    internal Action<Action<ZoneCallback>, ZoneCallback> ZoneLine { get; init; } = (deliver, done) => deliver(done);

    /// <summary>Gets the name of a world that has faulted, in place of the test.</summary>
    internal Action<string, Exception>? WorldFaulted { get; init; }

    /// <summary>Called if the main world does not restart, because it was taken or cannot recover.</summary>
    internal Action? MainEnded { get; init; }

    internal TestLogger Logger { get; } = new();

    internal TestLogger GameLogger { get; } = new() { Level = LogLevel.Information };

    /// <summary>Null while the server is down.</summary>
    internal VirtualServer? Server { get; private set; }

    /// <summary>Adds a player, and advances time until it has joined and has received its rows.</summary>
    /// <param name="name">The name that others see.</param>
    /// <param name="room">
    /// A room, which is created if necessary; null for the main world. A name that begins with <c>m-</c> is a match,
    /// and one that begins with <c>p-</c> a private room.
    /// </param>
    /// <param name="network">The player's network; null for that of the options.</param>
    /// <param name="options">The record for the game's <c>OnCreate</c>, if this player creates the room.</param>
    /// <exception cref="InvalidOperationException">The server refused the player. The message says why.</exception>
    /// <exception cref="TimeoutException">The server is down.</exception>
    public TestPlayer Join(string name, string? room = null, TestNetwork? network = null, object? options = null) =>
        Add(name, room ?? "", network, Random.NextKey(), entry: new(Options: options)).WaitUntilJoined();

    /// <summary>Adds a spectator, and advances time until it has received its rows.</summary>
    /// <param name="name">The name that others see.</param>
    /// <param name="room">Null for the main world.</param>
    /// <param name="options">The record for the game's <c>OnCreate</c>, if this spectator creates the room.</param>
    /// <inheritdoc cref="Join" path="/exception"/>
    public TestPlayer Spectate(string name, string? room = null, object? options = null) =>
        Add(name, room ?? "", null, Random.NextKey(), entry: new(IsSpectator: true, options)).WaitUntilJoined();

    /// <summary>Adds a player who searches for a match. It does not advance time, so that several can wait.</summary>
    /// <param name="name">The name that others see.</param>
    /// <param name="options">The record for the game's <c>OnMatch</c> and <c>OnCreate</c>.</param>
    /// <param name="party">The party, shared by all friends who want to be on one team.</param>
    /// <param name="seats">The number of players on the device. Add the further ones after the join.</param>
    public TestSearch FindMatch(string name, object? options = null, MatchParty? party = null, int seats = 1) =>
        new(this, name, Random.NextKey(), options, party, seats);

    /// <summary>The room list, by name. A change takes up to a second to show.</summary>
    public IReadOnlyList<ListedRoom> Rooms() => [.. Server?.Listed().Select(room => room.Room) ?? []];

    /// <summary>The room list, with the records that the game's <c>[RoomListing]</c> method has returned.</summary>
    /// <exception cref="InvalidOperationException">The game has no such method.</exception>
    public IReadOnlyList<ListedRoom<TListing>> Rooms<TListing>()
        where TListing : class, IFlatTable<TListing> =>
        [.. Server?.Listed().Select(room => room.Room.With<TListing>(room.Listing)) ?? []];

    /// <summary>A service of a module, as in <c>world.Service&lt;TestHelpers&gt;()</c>.</summary>
    /// <exception cref="InvalidOperationException">There is no such service.</exception>
    public TService Service<TService>()
        where TService : class =>
        Services.GetService(typeof(TService)) as TService
        ?? throw new InvalidOperationException(
            $"There is no service {typeof(TService).Name}: pass it in TestWorldOptions.Services."
        );

    /// <summary>
    /// Sets the network between two players, in both directions. The network between a player and the server is that
    /// player's <see cref="TestPlayer.Network"/>.
    /// </summary>
    public void SetNetwork(TestPlayer one, TestPlayer other, TestNetwork network) =>
        _paths[(one.Id, other.Id)] = _paths[(other.Id, one.Id)] = network;

    /// <summary>Lets virtual time pass.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative or not finite.</exception>
    public void Advance(double seconds) => Run(seconds, until: null);

    /// <summary>Opens a replay of this game, such as a file that a player has sent with a bug report.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or of another game or version.</exception>
    public TestReplay LoadReplay(byte[] file) => new(_newGame(), file);

    /// <summary>Lets virtual time pass until a condition holds. It is checked after every event.</summary>
    /// <exception cref="TimeoutException">It did not hold within the time.</exception>
    public void AdvanceUntil(Func<bool> condition, double secondsMax = TimeoutSeconds)
    {
        if (!Run(secondsMax, condition))
        {
            throw new TimeoutException(
                $"Still waiting after {secondsMax} s of virtual time.{(Server is null ? " The server is down." : "")}"
            );
        }
    }

    /// <summary>
    /// The server's rows of a table, private ones too, in the order of their keys. For an account-scoped or game-scoped
    /// table, these are the rows of all players. A room that sleeps is woken, and one that has ended has none.
    /// </summary>
    /// <param name="room">Null for the main world.</param>
    /// <exception cref="InvalidOperationException">The server is down.</exception>
    public IReadOnlyList<TRow> Rows<TRow>(string? room = null)
        where TRow : class, IFlatTable<TRow> =>
        Server?.Shared is { } shared && shared.Has<TRow>() ? shared.Read(db => db.Rows<TRow>())
        : room is { Length: > 0 } && !HasRoom(room) ? new Database(RunningServer.Definition).Rows<TRow>()
        : World(room).Transactor.Db.Rows<TRow>();

    /// <summary>The server's position of a player or a bot; null if it is not in the world.</summary>
    /// <param name="player">Its id.</param>
    /// <param name="room">Null for the main world.</param>
    /// <exception cref="InvalidOperationException">The server is down.</exception>
    public Position? PositionOf(PeerId player, string? room = null) =>
        World(room).Transactor.Simulation.Avatars.Find(player) is { IsEmpty: false } state
            ? World(room).Definition.Motion!.Position(state)
            : null;

    /// <summary>Whether the game's <c>[Bot]</c> method plays a seat: a bot's, or a dropped player's.</summary>
    /// <param name="seat">Its id.</param>
    /// <param name="room">Null for the main world.</param>
    public bool BotPlays(PeerId seat, string? room = null) =>
        BotSeats.Find(World(room).Transactor.Db, seat) is not null;

    /// <summary>Runs a reducer as the server, even an internal one, and advances time until it is durable.</summary>
    /// <param name="call">As in <c>MyGame.Calls.Grant(player, 10)</c>.</param>
    /// <param name="room">Null for the main world. A room that this call creates is kept, as on a server.</param>
    /// <exception cref="ReducerRejectedException">The reducer rejected the call.</exception>
    /// <exception cref="InvalidOperationException">The reducer threw, or the server could not run it.</exception>
    public void Call(ReducerCall call, string? room = null)
    {
        var pending = new TestCall(this, call);
        WorldToCall(room).Requests.Call(call, outcome => pending.Settle(outcome.Code, outcome.Text));
        pending.Wait();
    }

    /// <summary>Runs a reducer as the server, advances time until it is durable, and returns its value.</summary>
    /// <param name="call">As in <c>MyGame.Calls.Draw()</c>.</param>
    /// <param name="room">Null for the main world.</param>
    /// <exception cref="ReducerRejectedException">The reducer rejected the call.</exception>
    /// <exception cref="InvalidOperationException">The reducer threw, or the server could not run it.</exception>
    public TValue Call<TValue>(ReducerCall<TValue> call, string? room = null)
    {
        var pending = new TestCall<TValue>(this, call);
        WorldToCall(room).Requests.Call(call, outcome => pending.Settle(outcome.Code, outcome.Text, outcome.Value));
        return pending.Wait();
    }

    /// <summary>
    /// Kills the server, waits, and starts it again from its journals. Players reconnect by themselves.
    /// </summary>
    /// <param name="downSeconds">How long it stays down.</param>
    public void Restart(double downSeconds = 1)
    {
        StopServer(kill: true);
        Advance(downSeconds);
        StartServer();
    }

    /// <summary>Stops the server. Direct links between players stay open.</summary>
    /// <param name="kill">
    /// Whether to stop it as <c>kill -9</c> does, so that transactions that are not durable yet are lost.
    /// </param>
    /// <exception cref="InvalidOperationException">The server is already down.</exception>
    public void StopServer(bool kill = false)
    {
        var server = Server ?? throw new InvalidOperationException("The server is already down.");
        Server = null;
        _reputations = server.Services.Reputation.Export();
        if (kill)
            server.Kill();
        else
            server.Stop();
    }

    /// <summary>Starts the server from its journals.</summary>
    /// <exception cref="InvalidOperationException">The server is already running.</exception>
    public void StartServer() =>
        Server = Server is null
            ? new VirtualServer(this, _reputations)
            : throw new InvalidOperationException("The server is already running.");

    /// <summary>Adds a player without waiting for it.</summary>
    /// <remarks>A modified client runs its own <paramref name="game"/>.</remarks>
    internal TestPlayer Add(
        string name,
        string room,
        TestNetwork? network,
        EcdsaP256 key,
        Game? game = null,
        long clockAheadMs = 0,
        TestPlayer.Entry entry = default,
        string? address = null
    )
    {
        var client = NewClient(key, room, address);
        (client.Network, client.ClockAheadMs) = (network ?? NextNetwork(), clockAheadMs);
        var player = new TestPlayer(this, client, game ?? NewGame(), name, room, entry);
        _players.Add(player);
        return player;
    }

    /// <summary>Adds a host to the network. The caller supplies its client core and runs its frames.</summary>
    internal VirtualClient NewClient(EcdsaP256 key, string room, string? address = null)
    {
        var client = new VirtualClient(this, key, room, address ?? NextAddress());
        return _clients[(PeerId.FromPublicKey(client.PlayerKey), room)] = client;
    }

    /// <summary>A new address, from the range for benchmarks.</summary>
    internal string NextAddress() => $"198.18.{_addresses >> 8}.{_addresses++ & 255}";

    internal Game NewGame() => _newGame();

    internal VirtualClient? ClientOf(PeerId peer, string room) => _clients.GetValueOrDefault((peer, room));

    /// <summary>The names of all worlds that have a journal.</summary>
    internal string[] Stored => [.. _journals.Keys.Order(StringComparer.Ordinal)];

    internal MemorySharedStore SharedStore =>
        field ??= new(() => IsDiskFull, write => Disk(VirtualServer.SharedJournal, write));

    internal MemoryJournalStore Journal(string world) =>
        _journals.TryGetValue(world, out var journal)
            ? journal
            : _journals[world] = new(() => IsDiskFull, write => Disk(world, write));

    /// <summary>Reports the exception that stopped a world. It is rethrown in the test at the next event.</summary>
    internal void Fail(string world, Exception exception)
    {
        if (WorldFaulted is not null)
            WorldFaulted(world, exception);
        else
            Clock.After(0, ExceptionDispatchInfo.Capture(exception).Throw);
    }

    internal WorldAuthority World(string? room) => RunningServer.World(room ?? "");

    private VirtualServer RunningServer => Server ?? throw new InvalidOperationException("The server is down.");

    private TestNetwork NextNetwork() =>
        Options.Lines is { } kind ? new VirtualLine(kind, _lineSeeds.NextUInt64()).ToServer : Options.Network;

    private bool Run(double seconds, Func<bool>? until) => RunUntil(Deadline(seconds), until);

    private bool RunUntil(long untilUs, Func<bool>? until)
    {
        var holds = Clock.Run(untilUs, until);
        var failure = Logger.Unreported;
        Logger.Unreported = null;
        return failure is null || ExpectsExceptions ? holds : throw failure;
    }

    private long Deadline(double seconds) =>
        seconds is >= 0 and <= 1e9
            ? Clock.NowUs + (long)(seconds * 1e6)
            : throw new ArgumentOutOfRangeException(nameof(seconds), seconds, "It must be 0 to 1,000,000,000.");
}

/// <summary>Keeps the server's newest warnings and errors.</summary>
internal sealed class TestLogger : ILogger
{
    private const int LinesMax = 1_000;

    public Queue<string> Lines { get; } = new();

    public LogLevel Level { get; set; } = LogLevel.Warning;

    public Exception? LastException { get; private set; }

    /// <summary>The first error with an exception that the test has not seen.</summary>
    public InvalidOperationException? Unreported { get; set; }

    /// <summary>Gets the level and the exception of each line.</summary>
    public Action<LogLevel, Exception?>? Logged { get; set; }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= Level;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (Lines.Count == LinesMax)
            Lines.Dequeue();
        LastException = exception ?? LastException;
        Logged?.Invoke(logLevel, exception);
        if (exception is not null && logLevel == LogLevel.Error)
        {
            var advice = $"If the test expects that, set {nameof(TestWorld.ExpectsExceptions)}.";
            Unreported ??= new($"{formatter(state, exception)}: {exception.Message}\n{advice}", exception);
        }

        Lines.Enqueue($"{logLevel}: {formatter(state, exception)}\n{exception}".TrimEnd());
    }
}
