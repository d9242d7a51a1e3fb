using System.Collections.Concurrent;
using System.Security.Cryptography;
using Egregore.Client.Core;
using Egregore.Client.Environments;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Client;

/// <summary>
/// The client for C#: in a desktop game, in a bot, or in a browser's WebAssembly. It has a key, a cache of the rows,
/// client-side prediction, and direct links to peers.
/// </summary>
/// <remarks>
/// Use it from one thread, and call <see cref="Update"/> once per frame. The other members show the state as of the
/// last update. If the server goes down, players still see each other move, reducer calls wait, and the client
/// reconnects automatically.
/// </remarks>
public sealed partial class GameClient : PlayerClient, IAsyncDisposable, IDisposable
{
    private const int JoinPollMs = 10;
    private const int JoinTimeoutMs = 20_000;

    // Require several checks in a row, so that a debugger or a suspended process does not trigger it.
    private const int IdleCheckSeconds = 5;
    private const int IdleChecksMax = 4;

    private readonly IGameClientPlatform _platform;
    private readonly HttpClient? _http;
    private readonly PlayerKey _key;
    private readonly ClientLog _log;
    private readonly TimeProvider _time;
    private readonly long _startMs;
    private readonly long _startStamp;
    private readonly ConcurrentDictionary<uint, TaskCompletionSource<ReadOnlyMemory<byte>>> _calls = [];
    private readonly Queue<(TaskCompletionSource<ReadOnlyMemory<byte>> Call, CallResult Result)> _answered = new();
    private readonly ITimer _idleTimer;
    private ModuleStore? _store;
    private int _idleChecks;
    private bool _hasJoined;

    private GameClient(
        IGameClientPlatform platform,
        Game game,
        HttpClient? http,
        PlayerKey key,
        ReadOnlyMemory<byte> playerKey,
        ulong seed,
        string room,
        GameClientOptions options,
        TimeProvider time,
        ClientLog log
    )
        : base(game, seed, room)
    {
        _platform = platform;
        _log = log;
        _http = http;
        _key = key;
        _time = time;
        (_startMs, _startStamp) = (time.GetUtcNow().ToUnixTimeMilliseconds(), time.GetTimestamp());
        var joining = new ClientCoreOptions
        {
            Cache = options.Cache,
            Schemas = Schemas,
            IsSpectator = options.Spectate,
            RoomOptions = game.EncodeOptions(options.RoomOptions),
        };
        var randomSeed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
        _platform.ClientCore = CreateCore(_platform, playerKey, options.Name, joining, randomSeed);
        ClientCore.LinkWithStrangers = options.LinkWithStrangers;
        ClientCore.Cache.Db.Meter.Clock = time;
        ClientCore.Modules.Failed += OnModuleFailed;
        ClientCore.Modules.Start(game);
        ClientCore.IceServersReceived += _platform.UseIce;
        ClientCore.Cache.Settled = Settled;
        ClientCore.Cache.PredictionFailed = log.OnPredictionFailed;
        ClientCore.RefusedByServer += refusal => NoticeReceived?.Invoke(refusal.Text);
        ClientCore.Announced += text => NoticeReceived?.Invoke(text);
        ClientCore.ChatReceived += (speaker, text) => Said?.Invoke(speaker, text);
        Timeline.Played += (value, isCancelled) => _events.Enqueue((value, isCancelled));
        ClientCore.Rollback?.Replica.Differed = log.Write;
        Prediction.Limited += log.Write;
        var period = TimeSpan.FromSeconds(IdleCheckSeconds);
        _idleTimer = time.CreateTimer(_ => CheckIdle(), null, period, period);
    }

    /// <summary>The player's own id.</summary>
    public PeerId Self => ClientCore.Self;

    /// <summary>The local player, predicted ahead of the server. For a spectator, it is the camera.</summary>
    public GamePlayer Me { get; private set; }

    /// <summary>All visible players, the local player first. A spectator is not among them.</summary>
    public IReadOnlyList<GamePlayer> Players { get; private set; } = [];

    /// <summary>Whether there is a connection to the server.</summary>
    public bool IsLive => ClientCore.IsLive;

    /// <summary>The number of open direct links to other players.</summary>
    public int DirectLinkCount => _platform.DirectLinkCount;

    /// <summary>
    /// Why a direct link, or UDP to the server, last failed to open; null if none has. The game then plays through the
    /// WebSocket. The first problem is also written to the log. A browser has it only in its console.
    /// </summary>
    public string? LinkProblem => _log.LinkProblem;

    /// <summary>
    /// The error of the last write to <see cref="GameClientOptions.ModulesFolder"/>, or null if it succeeded.
    /// </summary>
    public string? ModulesProblem => _store?.Problem;

    protected override double NowMs => _startMs + _time.GetElapsedTime(_startStamp).TotalMilliseconds;

    /// <summary>Joins a world. Completes when the player has a position and the initial rows have arrived.</summary>
    /// <param name="server">The server's URL, <c>http://HOST:PORT</c>, including any path prefix.</param>
    /// <param name="game">An instance of the class that the server runs. Each client needs its own.</param>
    /// <param name="options">Name, room, key and links.</param>
    /// <param name="time">The clock. Default: the system clock.</param>
    /// <param name="cancellationToken">Cancels the join.</param>
    /// <exception cref="HttpRequestException">The server is unreachable or refuses; the message says why.</exception>
    /// <exception cref="ArgumentException">The room options are not of the game's type.</exception>
    /// <exception cref="IOException">The key's file or the modules' folder cannot be read or written.</exception>
    /// <exception cref="CryptographicException">The key file contains no valid key.</exception>
    /// <exception cref="ArgumentException">There is a token, but the game has no accounts.</exception>
    /// <exception cref="ArgumentException">The game has regions, but none with the name in the options.</exception>
    public static Task<GameClient> JoinAsync(
        Uri server,
        Game game,
        GameClientOptions? options = null,
        TimeProvider? time = null,
        CancellationToken cancellationToken = default
    ) => JoinAsync(server, game, options ?? new(), time, earlierKey: null, attempt: 1, cancellationToken);

    /// <summary>Joins a room in this process. The client then owns the platform and the key.</summary>
    internal static async Task<GameClient> JoinAsync(
        IGameClientPlatform local,
        Game game,
        EcdsaP256 key,
        ulong seed,
        string room,
        GameClientOptions options,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var (own, log) = (new NativeKey(key), new ClientLog(options.Log));
        var client = new GameClient(local, game, http: null, own, key.PublicKey, seed, room, options, time, log);
        try
        {
            await client.LoadAsync(options, cancellationToken);
            await client.EnterAsync(onProgress: null, cancellationToken);
            return client;
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }

    private static async Task<GameClient> JoinAsync(
        Uri server,
        Game game,
        GameClientOptions options,
        TimeProvider? time,
        PlayerKey? earlierKey,
        int attempt,
        CancellationToken cancellationToken
    )
    {
        var environment = ClientEnvironment.Current;
        options = await environment.ApplyPlatformAsync(options, cancellationToken);
        var hasAccounts = game.AccountRules is not null;
        if (options.Token is not null && !hasAccounts)
            throw new ArgumentException("A token needs new AccountsModule() in the game's Modules.", nameof(options));
        var http = ServerLogin.CreateHttpClient(server);
        var key = earlierKey ?? await environment.LoadKeyAsync(options.KeyFile, cancellationToken);
        IGameClientPlatform? platform = null;
        GameClient? client = null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        environment.CancelAfter(limit, JoinTimeoutMs);
        try
        {
            var login = new ServerLogin(http);
            var seed = await ServerLogin.AwaitMoveAsync(() => login.SeedAsync(limit.Token), limit.Token);
            if (login.Region.Length > 0)
                await ChooseRegionAsync(login, options, limit.Token);
            var (playerKey, platformName) = hasAccounts
                ? await ServerLogin.AwaitMoveAsync(
                    () => login.FindPlayerAsync(key, options.Token, limit.Token),
                    limit.Token
                )
                : (key.PublicKey, "");
            if (platformName.Length > 0)
                options = options with { Name = platformName };
            // Only the game's own timeout ends a search for a match.
            if (options.Room?.Source == RoomChoice.RoomSource.Match)
                environment.CancelAfter(limit, Timeout.Infinite);
            var room = await ServerLogin.AwaitMoveAsync(
                () => login.ChooseRoomAsync(key, game, options, limit.Token),
                limit.Token
            );
            // Compiling or downloading a kernel may take longer.
            environment.CancelAfter(limit, Timeout.Infinite);
            var log = new ClientLog(options.Log);
            platform = await environment.OpenAsync(login.Restart(), room, key, options, log);
            client = new(platform, game, http, key, playerKey, seed, room, options, time ?? environment.Time, log)
            {
                Region = login.Region,
            };
            await client.LoadAsync(options, limit.Token);
            environment.CancelAfter(limit, JoinTimeoutMs);
            await client.EnterAsync(() => environment.CancelAfter(limit, JoinTimeoutMs), limit.Token);
            return client;
        }
        // A running match has rejected the player. The next search avoids such matches.
        catch (HttpRequestException)
            when (client?.ClientCore.ServerRefusal?.Code == RefusalCode.RoomLocked
                && options.Room is { Source: RoomChoice.RoomSource.Match, Party: null }
                && attempt < ProtocolLimits.MatchAttemptsMax
            )
        {
            earlierKey = key.Copy();
            await client.DisposeAsync();
            return await JoinAsync(server, game, options, time, earlierKey, attempt + 1, cancellationToken);
        }
        catch (Exception e)
        {
            if (((IAsyncDisposable?)client ?? platform) is { } opened)
                await opened.DisposeAsync();
            http.Dispose();
            key.Dispose();
            if (ServerLogin.ExplainOutage(server, e, cancellationToken) is { } outage)
                throw outage;
            throw;
        }
    }

    /// <summary>
    /// Adds a further player on this device. A later <see cref="Update"/> sets its <see cref="LocalSeat.IsJoined"/> or
    /// its <see cref="LocalSeat.Refusal"/>.
    /// </summary>
    /// <inheritdoc cref="LocalSeats.Add" path="/*[not(self::summary)]"/>
    public LocalSeat AddSeat(string name, int? number = null) => ClientCore.Seats.Add(name, number);

    /// <summary>
    /// The rows of a table as they are drawn, including this client's predictions. A row with a position appears,
    /// changes and disappears when the drawn time reaches that change. To interpolate, use <c>Smoothed</c>.
    /// </summary>
    public Table<TRow, TKey> Table<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => Timeline.Table<TRow, TKey>().Rows;

    /// <summary>
    /// Returns the name of a current player or of one of the last 1,000. If the name is unknown, returns the first six
    /// digits of the id.
    /// </summary>
    public string NameOf(PeerId player) =>
        Table<KeptSpectator, PeerId>().Find(player) is { Name.Length: > 0 } spectator
            ? spectator.Name
            : Modules.BotRules.NameOf(ClientCore.Cache.Db, player);

    /// <summary>
    /// Calls a reducer on the server. The server answers once the transaction is durable. The task completes inside the
    /// <see cref="Update"/> that receives the answer, so continuations run on the program's own thread.
    /// </summary>
    /// <exception cref="ReducerRejectedException">
    /// From the task: the call has not run; the message says why.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// Too many calls wait for an answer. From the task: the call may have run, but the session has ended, the
    /// database has not confirmed it, or <see cref="Update"/> was not called for 15 to 20 seconds.
    /// </exception>
    public Task CallAsync(ReducerCall call, LocalSeat? seat = null) => Send(call, seat);

    /// <summary>
    /// Calls a reducer that returns a value. The task completes with the server's value, inside the
    /// <see cref="Update"/> that receives it.
    /// </summary>
    /// <exception cref="ReducerRejectedException">
    /// From the task: the call has not run; the message says why.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// Too many calls wait for an answer. From the task: the call may have run, but the session has ended, the
    /// database has not confirmed it, its value was lost in a server restart, or <see cref="Update"/> was not called
    /// for 15 to 20 seconds.
    /// </exception>
    public Task<TValue> CallAsync<TValue>(ReducerCall<TValue> call, LocalSeat? seat = null)
    {
        // Not an await, which could move the continuations off the program's thread.
        return Send(call, seat)
            .ContinueWith(
                answer => call.Read(answer.GetAwaiter().GetResult()),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.NotOnCanceled,
                TaskScheduler.Default
            );
    }

    private Task<ReadOnlyMemory<byte>> Send(ReducerCall call, LocalSeat? seat)
    {
        if (Refusal is { } refusal)
            return Task.FromException<ReadOnlyMemory<byte>>(new ReducerRejectedException(refusal));
        var request = ClientCore.Call(call, (long)NowMs, seat);
        if (request == 0)
            throw new InvalidOperationException("Too many calls are waiting for the server's answer.");
        // Continuations run inline, on the program's own thread.
        var answer = new TaskCompletionSource<ReadOnlyMemory<byte>>();
        _calls[request] = answer;
        _platform.Flush();
        return answer.Task;
    }

    /// <summary>
    /// Raised for each chat message: in <see cref="Update"/> for other players, and in <c>Say</c> for the local
    /// player, unless the game filters chat. Messages are not stored, so players who join later do not receive them.
    /// </summary>
    public event Action<PeerId, string>? Said;

    /// <summary>
    /// Raised with a module's name when its client part throws. The client keeps running. Without a handler, the
    /// exception is written to the log.
    /// </summary>
    public event Action<string, Exception>? ModuleFailed;

    /// <summary>
    /// Reports a player to the operator for breaking the rules. A report never leads to a sanction by itself.
    /// </summary>
    /// <param name="player">One of <see cref="Players"/>.</param>
    /// <param name="reason">What the player did, 1 to 200 bytes in UTF-8.</param>
    /// <returns>False if there is no connection, the player is not near, or the reason is empty or too long.</returns>
    public bool Report(PeerId player, string reason) => Flushed(ClientCore.Report(player, reason));

    /// <summary>
    /// Processes received messages, advances the local player, and sends queued messages. Call it once per frame.
    /// </summary>
    public void Update()
    {
        var now = NowMs;
        Volatile.Write(ref _idleChecks, 0);
        _platform.Pump((long)now);
        RunFrame((long)now, now);
        UpdatePlayers(now);
        Timeline.Draw(now);
        Charge(now);
        // The program can add listeners only after the join, so earlier events wait for its first update.
        if (_hasJoined)
            RaiseEvents();

        if (Refusal is { } refusal)
        {
            foreach (var call in _calls.Values)
                _answered.Enqueue((call, new CallResult { Code = RefusalCode.Unauthenticated, Text = refusal }));
            _calls.Clear();
        }

        // Complete the calls last, because their continuations may call any member.
        while (_answered.TryDequeue(out var answer))
        {
            var mayHaveRun =
                answer.Result.Code is RefusalCode.ValueLost or RefusalCode.Unauthenticated or RefusalCode.Replayed;
            if (answer.Result.Code == RefusalCode.None)
                answer.Call.TrySetResult(answer.Result.Value);
            else if (mayHaveRun)
                answer.Call.TrySetException(new InvalidOperationException(answer.Result.Text));
            else
                answer.Call.TrySetException(new ReducerRejectedException(answer.Result.Text));
        }
    }

    /// <summary>
    /// Leaves the world, so that other players no longer see this one. Unanswered calls are cancelled.
    /// </summary>
    public ValueTask DisposeAsync() => new(CloseAsync(leaves: true));

    /// <summary>
    /// A blocking <see cref="DisposeAsync"/>, for programs whose window must stay on the main thread. A browser cannot
    /// block, so there it returns while the client is still leaving.
    /// </summary>
    public void Dispose() => Close(leaves: true);

    /// <summary>
    /// Like <see cref="Dispose"/>, but the player does not leave. As after a lost connection, its seat waits for a
    /// client with the same key that joins the same <c>Room</c>.
    /// </summary>
    public void Disconnect() => Close(leaves: false);

    protected override void Flush() => _platform.Flush();

    private void UpdatePlayers(double nowMs)
    {
        var own = ClientCore.Player;
        if (!own.HasBegun)
            return;
        Me = View(Self, ClientCore.Name, own.ShownAt(nowMs), own.ShownState(nowMs));
        List<GamePlayer> players = IsSpectator ? [] : [Me];
        foreach (var seat in ClientCore.Seats.Joined)
            players.Add(View(seat.Id, seat.Name, seat.Motion.ShownAt(nowMs), seat.Motion.ShownState(nowMs)));
        foreach (var other in ClientCore.Neighbours)
        {
            // The server or the mesh supplies a missing name in a moment.
            var isNamed = other.IsInSight || other.Name.Length > 0;
            if (isNamed && ClientCore.TryShow(other, nowMs, out var at, out var state))
                players.Add(View(other.Peer, other.Name, at, state));
        }

        Players = players;

        static GamePlayer View(PeerId id, string name, ShownPosition at, ReadOnlySpan<byte> state) =>
            new(id, name, at.X / 256, at.Y / 256, at.Z / 256, state.ToArray());
    }

    private void Close(bool leaves)
    {
        if (ClientEnvironment.Current.IsBrowser)
            _ = CloseAsync(leaves);
        else
            Task.Run(() => CloseAsync(leaves)).GetAwaiter().GetResult();
    }

    private async Task CloseAsync(bool leaves)
    {
        if (HasLeft)
            return;
        HasLeft = true;
        _idleTimer.Dispose();
        if (leaves)
            await _platform.LeaveAsync((long)NowMs);
        await _platform.DisposeAsync();
        _key.Dispose();
        _http?.Dispose();
        foreach (var call in _calls.Values)
            call.TrySetCanceled();
        _calls.Clear();
    }

    private async Task LoadAsync(GameClientOptions options, CancellationToken cancel) =>
        _store = await ClientEnvironment.Current.LoadAsync(
            ClientCore,
            _http?.BaseAddress,
            options,
            () => (long)NowMs,
            cancel
        );

    private async Task EnterAsync(Action? onProgress, CancellationToken cancel)
    {
        await _platform.ConnectAsync((long)NowMs, cancel);
        var receivedBytes = 0L;
        while (true)
        {
            Update();
            // A world that is stopping moves to another node or version, and the platform reconnects to it.
            if (ClientCore.MovedTo is null && ClientCore.ServerRefusal is { Code: not RefusalCode.Stopping } refusal)
            {
                throw new HttpRequestException(
                    refusal.Code == RefusalCode.Internal
                        ? "the game's OnCreate or OnJoin failed; the server's log has the error"
                        : refusal.Text
                );
            }

            _hasJoined = ClientCore.IsReady && IsLive;
            if (_hasJoined)
                return;
            // The timeout bounds the wait for the next rows, not the time that all of them take.
            if (ClientCore.Stats.PartBytesIn > receivedBytes)
                onProgress?.Invoke();
            receivedBytes = ClientCore.Stats.PartBytesIn;
            await ClientEnvironment.Current.DelayAsync(JoinPollMs, cancel);
        }
    }

    /// <summary>
    /// A loop that awaits a call before its next update would wait forever. This runs on a timer thread.
    /// </summary>
    private void CheckIdle()
    {
        if (Interlocked.Increment(ref _idleChecks) < IdleChecksMax)
            return;
        foreach (var call in _calls.Values)
        {
            call.TrySetException(
                new InvalidOperationException(
                    "A call completes in GameClient.Update, which is not being called. Keep calling it while you await "
                        + "a call. This call may have run."
                )
            );
        }
    }

    private void OnModuleFailed(string module, Exception exception)
    {
        if (ModuleFailed is { } handler)
            handler(module, exception);
        else
            _log.Write($"The module {module} failed: {exception}");
    }

    private void Settled(CallResult result)
    {
        if (_calls.TryRemove(result.Request, out var call))
            _answered.Enqueue((call, result));
    }
}
