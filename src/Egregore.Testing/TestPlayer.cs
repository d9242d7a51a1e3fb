using System.Runtime.InteropServices;
using Egregore.Client;
using Egregore.Client.Core;
using Egregore.Protocol;

namespace Egregore.Testing;

/// <summary>A player of a <see cref="TestWorld"/>: the production client core, with prediction and the mesh.</summary>
public sealed partial class TestPlayer : PlayerClient
{
    private readonly TestWorld _world;
    private readonly IMotion _motion;
    private readonly SortedDictionary<uint, TestCall> _calls = [];
    private readonly Action _frame;

    internal TestPlayer(TestWorld world, VirtualClient client, Game game, string name, string room, Entry entry)
        : base(game, world.Options.Server.Seed, room)
    {
        _world = world;
        Client = client;
        _motion = (IMotion)Definition.Motion!;
        FrameMs = 1_000.0 / _motion.TickRateHz;
        var options = new ClientCoreOptions
        {
            Schemas = Schemas,
            IsSpectator = entry.IsSpectator,
            RoomOptions = game.EncodeOptions(entry.Options),
        };
        client.ClientCore = CreateCore(client, client.PlayerKey, name, options, world.Random.NextUInt64());
        ClientCore.Modules.Start(game);

        ClientCore.Cache.Settled = OnSettled;
        Timeline.Played += OnPlayed;
        if (ClientCore.Rollback?.Replica is { } replica)
            (replica.ChecksDeterminism, replica.Differed) = (world.Options.ChecksDeterminism, OnDesync);
        ClientCore.ChatReceived += (speaker, text) => Collect(_chat, (speaker, text));
        ClientCore.RefusedByServer += refusal => Collect(_notices, refusal.Text);
        ClientCore.Announced += text => Collect(_notices, text);
        world.Clock.After(0, _frame = Frame);
    }

    /// <summary>The player's id, as in <c>ctx.Sender</c>.</summary>
    public PeerId Id => ClientCore.Self;

    /// <summary>The name that others see.</summary>
    public string Name => ClientCore.Name;

    /// <summary>Whether the player has a session with the server now.</summary>
    public bool IsConnected => !Client.HasEnded && ClientCore.IsLive;

    /// <summary>Where the player sees itself.</summary>
    public Position Position => ClientCore.Player.Position;

    /// <summary>How often the server has corrected the player's position.</summary>
    public long Corrections => ClientCore.Stats.Corrections;

    /// <summary>The player's network. It can change at any time.</summary>
    public TestNetwork Network
    {
        get => Client.Network;
        set => Client.Network = value;
    }

    /// <summary>Whether the player has agreed to link; see <see cref="TestWorldOptions.IsPublic"/>.</summary>
    public bool LinkWithStrangers
    {
        get => ClientCore.LinkWithStrangers;
        set => ClientCore.LinkWithStrangers = value;
    }

    /// <summary>The bytes that the player has sent and received.</summary>
    public TestTraffic Traffic => Client.Traffic;

    /// <summary>
    /// While it is true, the player cannot reach the server. Direct links stay open. Afterwards the player reconnects,
    /// and resumes its session if that has not expired.
    /// </summary>
    public bool IsOffline
    {
        get => Client.IsOffline;
        set => Client.IsOffline = value;
    }

    internal VirtualClient Client { get; }

    /// <summary>The time between two runs of the client's timers. Default: one tick of the motion.</summary>
    internal double FrameMs { get; set; }

    /// <summary>
    /// Simulates a modified client whose motion runs on a different clock from the rest of the client.
    /// </summary>
    internal Func<double>? MotionClock { get; set; }

    /// <summary>Calls a reducer, and advances time until the answer and its rows have arrived.</summary>
    /// <inheritdoc cref="TestCall.Wait" path="/exception"/>
    public void Call(ReducerCall call, LocalSeat? seat = null) => BeginCall(call, seat).Wait();

    /// <summary>Calls a reducer, advances time until its rows have arrived, and returns its value.</summary>
    /// <inheritdoc cref="TestCall.Wait" path="/exception"/>
    public TValue Call<TValue>(ReducerCall<TValue> call, LocalSeat? seat = null) => BeginCall(call, seat).Wait();

    /// <summary>Calls a reducer without advancing time, for races and for predicted rows.</summary>
    /// <exception cref="InvalidOperationException">The player has left, or too many calls are pending.</exception>
    public TestCall BeginCall(ReducerCall call, LocalSeat? seat = null) =>
        Begin(call, seat, new TestCall(_world, call));

    /// <summary>Calls a reducer that returns a value, without advancing time.</summary>
    /// <exception cref="InvalidOperationException">The player has left, or too many calls are pending.</exception>
    public TestCall<TValue> BeginCall<TValue>(ReducerCall<TValue> call, LocalSeat? seat = null) =>
        Begin(call, seat, new TestCall<TValue>(_world, call));

    private TCall Begin<TCall>(ReducerCall call, LocalSeat? seat, TCall pending)
        where TCall : TestCall
    {
        if (Client.HasEnded)
            throw new InvalidOperationException($"{Name} has left.");
        var request = ClientCore.Call(call, Client.NowMs, seat);
        if (request == 0)
            throw new InvalidOperationException($"{Name} has too many pending calls.");
        Client.Flush();
        _calls[request] = pending;
        return pending;
    }

    /// <summary>
    /// The player's own motion state, such as a <see cref="TopDownState"/>, as its client predicts it.
    /// </summary>
    /// <exception cref="ArgumentException">The game's motion has a different state type.</exception>
    public TState State<TState>()
        where TState : unmanaged =>
        typeof(TState) == _motion.StateType
            ? MemoryMarshal.Read<TState>(ClientCore.Player.Now)
            : throw new ArgumentException(
                $"The state of the game's motion is {_motion.StateType?.Name}, not {typeof(TState).Name}."
            );

    /// <summary>Adds a further player on this device, and advances time until it has joined.</summary>
    /// <inheritdoc cref="LocalSeats.Add" path="/param"/>
    /// <exception cref="InvalidOperationException">The server refused the seat. The message says why.</exception>
    public LocalSeat AddSeat(string name, int? number = null)
    {
        var seat = ClientCore.Seats.Add(name, number);
        _world.AdvanceUntil(() => seat.IsJoined || (seat.Refusal ?? Refusal) is not null);
        return seat.IsJoined
            ? seat
            : throw new InvalidOperationException($"The server refused {name}: {seat.Refusal ?? Refusal}");
    }

    /// <summary>
    /// The rows of a table that the player has, with its own predictions, in the order of their keys.
    /// </summary>
    /// <exception cref="ArgumentException">The game has no table of such rows.</exception>
    public IReadOnlyList<TRow> Rows<TRow>()
        where TRow : class, IFlatTable<TRow> => ClientCore.Cache.Db.Rows<TRow>();

    /// <summary>The row with this key as the player has it; null if it has none.</summary>
    /// <exception cref="ArgumentException">The game has no such table, or its key has another type.</exception>
    public TRow? Sees<TRow>(object key)
        where TRow : class, IFlatTable<TRow>
    {
        var definition = ClientCore.World.Tables.FirstOrDefault(table =>
            table.GetType().GenericTypeArguments[0] == typeof(TRow)
        ) ?? throw new ArgumentException($"{ClientCore.World.Name} has no table of {typeof(TRow).Name}.");
        var keyType = definition.GetType().GenericTypeArguments[1];
        if (key.GetType() != keyType)
        {
            throw new ArgumentException(
                $"The key of {typeof(TRow).Name} is a {keyType.Name}, not a {key.GetType().Name}.",
                nameof(key)
            );
        }

        var table = ClientCore.Cache.Db.Find(definition.Name)!;
        return (TRow?)table.GetType().GetMethod(nameof(Table<,>.Find))!.Invoke(table, [key]);
    }

    /// <summary>
    /// The newest position that this player has accepted for another player; null if that player is not visible.
    /// </summary>
    public Position? PositionOf(TestPlayer other) => PositionOf(other.Id);

    /// <summary>The same for a player's or a bot's id.</summary>
    public Position? PositionOf(PeerId other) =>
        ClientCore.FindNeighbour(other) is { Track.IsEmpty: false } neighbour
            ? _motion.Position(neighbour.Track.Newest)
            : null;

    /// <summary>
    /// Where this player's screen shows another player now, after interpolation and extrapolation; null if that player
    /// is not shown.
    /// </summary>
    public Position? Draws(TestPlayer other) => Draws(other.Id);

    /// <summary>The same for a player's or a bot's id.</summary>
    public Position? Draws(PeerId other) =>
        ClientCore.FindNeighbour(other) is { } neighbour
        && ClientCore.TryShow(neighbour, Client.NowMs, out var at, out _)
            ? Position.FromRaw((int)at.X, (int)at.Y, (int)at.Z)
            : null;

    /// <summary>
    /// Leaves permanently. The game's <c>OnLeave</c> runs when the goodbye message has reached the server.
    /// </summary>
    public void Leave() => End(mayReturn: false);

    /// <summary>Leaves, and searches for a match as the same player. It does not advance time.</summary>
    /// <param name="options">The record for the game's <c>OnMatch</c> and <c>OnCreate</c>.</param>
    /// <param name="party">The party, shared by all friends who want to be on one team.</param>
    /// <param name="seats">The number of players on the device. Add the further ones after the join.</param>
    public TestSearch FindMatch(object? options = null, MatchParty? party = null, int seats = 1)
    {
        Leave();
        return new TestSearch(_world, Name, Client.Key, options, party, seats);
    }

    /// <summary>
    /// Closes the page. The game's <c>OnDrop</c> runs, and its <c>OnLeave</c> after the grace period.
    /// </summary>
    public void Drop() => End(mayReturn: true);

    /// <summary>
    /// Reloads the page: the same player joins again with a new client, which this method returns. The game's
    /// <c>OnDrop</c> and <c>OnReturn</c> run.
    /// </summary>
    /// <inheritdoc cref="TestWorld.Join" path="/exception"/>
    public TestPlayer Reload()
    {
        End(mayReturn: true);
        _world.Advance(2 * (Network.LatencyMs + Network.JitterMs) / 1_000);
        return _world.Add(Name, Room, Network, Client.Key, entry: new(ClientCore.IsSpectator)).WaitUntilJoined();
    }

    internal TestPlayer WaitUntilJoined()
    {
        _world.AdvanceUntil(() => HasJoinedOrIsRefused);
        if (!IsRefused)
            return this;
        var refusal = ClientCore.ServerRefusal!;
        Client.End();
        var cause = refusal.Code == RefusalCode.Internal ? _world.Logger.LastException : null;
        throw new InvalidOperationException($"The server refused {Name} ({refusal.Code}): {refusal.Text}", cause);
    }

    // Before the first pong, the lead is a guess, and an input could be late.
    internal bool HasJoinedOrIsRefused =>
        IsRefused || (IsConnected && ClientCore.IsReady && ClientCore.ServerRttMs >= 0);

    private bool IsRefused => ClientCore is { MovedTo: null, ServerRefusal: not null };

    protected override double NowMs => Client.NowMs;

    protected override void Flush() => Client.Flush();

    private void End(bool mayReturn)
    {
        if (Client.HasEnded)
            return;
        ClientCore.Leave(Client.NowMs, mayReturn);
        HasLeft = true;
        Client.End();
        FailCalls(RefusalCode.Stopping, $"{Name} has left");
    }

    private void Frame()
    {
        if (Client.HasEnded)
            return;
        _world.Clock.After(FrameMs, _frame);
        RunFrame();
    }

    internal void RunFrame()
    {
        Client.Poll();
        RunFrame(Client.NowMs, MotionClock?.Invoke() ?? Client.NowMs);
        DrawIfDue();
        if (Refusal is { } refusal)
            FailCalls(ClientCore.ServerRefusal?.Code ?? RefusalCode.Forbidden, refusal);
    }

    private void FailCalls(RefusalCode code, string text)
    {
        foreach (var call in _calls.Values)
            call.Settle(code, text);
        _calls.Clear();
    }

    private void OnSettled(CallResult result)
    {
        if (_calls.Remove(result.Request, out var call))
            call.Settle(result.Code, result.Text, result.Value);
    }
}
