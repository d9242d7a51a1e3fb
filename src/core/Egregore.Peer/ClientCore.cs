using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Interest;
using Egregore.World.Rollback;

namespace Egregore.Peer;

/// <summary>
/// The client core: a session with the server, a cache with predicted calls, a node of the mesh, and the checks of
/// neighbours. It does no I/O. Its host (a browser, a bot, the simulator) supplies sockets, peer connections, keys and
/// time, and implements <see cref="IClientCoreHost"/>.
/// </summary>
/// <remarks>
/// Use it on one thread. Times are the host's clock in milliseconds since the Unix epoch, and never decrease. This
/// class only connects its parts, each of which owns its state. See docs/internals/peer.md.
/// </remarks>
public sealed class ClientCore
{
    /// <summary>The gossip topic of chat while the server is down. The body is the text in UTF-8.</summary>
    public const byte SayTopic = 1;

    private const int RollbackRedialMsMax = 120_000;

    // A game without lag compensation extrapolates other players over at most this long, in milliseconds.
    private const int ExtrapolatedMsMax = 150;

    // Drawn players wait this much longer than their next state usually takes, in milliseconds.
    private const int JitterMs = 10;

    private readonly MeshOutput _meshOutput;
    private uint? _wantedReplaySeconds;
    private readonly ServerMessages _serverMessages;
    private uint _request;
    private long _second;

    /// <param name="publicKey">Gives the player's id; see <see cref="PlayerKeys"/>.</param>
    /// <param name="name">The player's name, at most 64 bytes of UTF-8.</param>
    /// <param name="world">The game's definition.</param>
    /// <param name="options">Parameters and bounds.</param>
    /// <param name="seed">Seeds every random choice; take it from a cryptographic source.</param>
    /// <param name="host">Performs the I/O.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <exception cref="ArgumentException">The game has no motion rules, or the key is malformed.</exception>
    public ClientCore(
        ReadOnlyMemory<byte> publicKey,
        string name,
        WorldDefinition world,
        ClientCoreOptions options,
        ulong seed,
        IClientCoreHost host,
        long nowMs
    )
    {
        Rules =
            world.Motion as IMotion
            ?? throw new ArgumentException($"the game {world.Name} has no motion", nameof(world));
        Host = host;
        Options = options;
        NowMs = nowMs;
        PublicKey = publicKey.ToArray();
        Self = PeerId.FromPublicKey(publicKey.Span);
        Name = name;
        World = world;
        Cache = new ClientCache(world, Self, options.Cache);
        Events = new GameEvents(world);
        var crowd = UncompressedStates.Of(Rules);
        Server = new ServerSession(this);
        Datagrams = new DatagramLink(this);
        Certificates = new KeyCertificates(this);
        Pacer = new RequestPacer(this);
        Signalling = new Signalling(this, (uint)(seed >> 32) | 1);
        Permissions = new LinkPermissions(this);
        Relay = new ServerRelay(this);
        Probes = new LinkProbes(this);
        Nearby = new NeighbourTable(this);
        Interest = new Interest(this, crowd);
        Player = new OwnMotion(this);
        Inputs = new InputSender(this);
        Exchanges = new InputExchanges(this);
        Rollback = world.IsRollback && !options.IsSpectator ? new RollbackClient(this) : null;
        Chat = new Chat(this, options);
        Modules = new ClientModules(this, seed);
        _serverMessages = new ServerMessages(this);
        _meshOutput = new MeshOutput(this);
        // In a rollback room, everybody needs everybody's inputs. Offers to a player who cannot link take the server.
        var mesh = world.IsRollback
            ? options.Mesh with
            {
                LinksMax = InputDigest.SlotsMax + 4,
                NearLinksMax = InputDigest.SlotsMax,
                NearLinksWanted = InputDigest.SlotsMax - 1,
                RetryMaxMs = RollbackRedialMsMax,
            }
            : options.Mesh;
        Mesh = new MeshNode(Self, name, mesh, seed, _meshOutput, nowMs);
    }

    /// <summary>Raised when a session is live, new or resumed. Subscribe to rows here.</summary>
    public event Action<Welcome>? Welcomed;

    /// <summary>Raised with the STUN and TURN servers: before <see cref="Welcomed"/>, and with new logins.</summary>
    public event Action<IceServers>? IceServersTold;

    /// <summary>Raised when the server refuses a message that is not a reducer call.</summary>
    public event Action<Refusal>? RefusedByTruth;

    /// <summary>
    /// Raised with each chat message, including this player's: the sender, and the text without control characters.
    /// The text is untrusted, so never show it as markup.
    /// </summary>
    public event Action<PeerId, string>? Heard;

    /// <summary>Raised with another player's broadcast. The text is untrusted.</summary>
    public event Action<PeerId, string>? BroadcastHeard;

    /// <summary>Raised when any player has changed a key of the shared map. <see cref="Shared"/> reads it.</summary>
    public event Action<string>? SharedChanged;

    /// <summary>
    /// Raised with the answer to <see cref="RequestReplay"/>: a file, or no bytes if the room has none.
    /// </summary>
    public event Action<byte[]>? ReplayReceived;

    /// <summary>The player's id.</summary>
    public PeerId Self { get; }

    /// <summary>The key that goes with the player's signatures; see <see cref="PlayerKeys"/>.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>The name that other players see.</summary>
    public string Name { get; }

    /// <summary>Whether this client only watches.</summary>
    public bool IsSpectator => Options.IsSpectator;

    /// <summary>The game.</summary>
    public WorldDefinition World { get; }

    /// <summary>The subscribed rows, with the player's predicted calls applied.</summary>
    public ClientCache Cache { get; }

    /// <summary>The events that the game's reducers emit.</summary>
    public GameEvents Events { get; }

    /// <summary>The mesh, for its metrics, its shared state and its gossip.</summary>
    public MeshNode Mesh { get; }

    /// <summary>The client parts of the game's modules, and messages to and from their server parts.</summary>
    public ClientModules Modules { get; }

    /// <summary>Counters.</summary>
    public ClientCoreStats Stats { get; } = new();

    /// <summary>The state of the session.</summary>
    public TruthState TruthState => Server.State;

    /// <summary>Whether the session is live.</summary>
    public bool TruthLive => Server.IsLive;

    /// <summary>Whether inputs and snapshots travel as datagrams. Otherwise they take the WebSocket.</summary>
    public bool UsesDatagrams => Datagrams.IsOpen;

    /// <summary>The server's reason why there is no session. Null if there is one, or if it did not answer.</summary>
    public Refusal? TruthRefusal => Server.Refusal;

    /// <summary>The zone that has taken over the session, or null. The host connects there at once.</summary>
    public Handoff? TruthMoved => Server.Moved;

    /// <summary>
    /// Whether the server has not answered for <see cref="ClientCoreOptions.TruthSilenceMs"/> although the socket is
    /// open. The host then closes it and reconnects.
    /// </summary>
    public bool IsTruthSilent => Server.IsSilent;

    /// <summary>The server's clock minus the host's, in milliseconds.</summary>
    public long TruthOffsetMs => Mesh.TimeOffsetMs;

    /// <summary>The smoothed round trip to the server, in milliseconds; -1 before the first answer.</summary>
    public double TruthRttMs => Server.RttMs;

    /// <summary>The session's number; 0 before the first welcome.</summary>
    public ulong Session => Server.Id;

    /// <summary>The world's seed, from the server's welcome.</summary>
    public ulong Seed => Server.Seed;

    /// <summary>The players nearby, in the order in which they were met.</summary>
    public IReadOnlyList<Neighbour> Neighbours => Nearby.All;

    /// <summary>The player's own movement. The host advances it once per frame.</summary>
    public OwnMotion Player { get; }

    /// <summary>The simulation of a rollback room. Null in a replicated game, and for a spectator.</summary>
    public RollbackClient? Rollback { get; }

    internal IClientCoreHost Host { get; }

    internal ClientCoreOptions Options { get; }

    internal IMotion Rules { get; }

    internal MotionClock Clock => new(Rules.TickRateHz);

    /// <summary>A call runs at the start of the next tick, and so sees the state that the player has now.</summary>
    private uint CallTick => (uint)(Player.Tick + 1);

    internal Simulation Simulation => Cache.Simulation;

    /// <summary>The host's clock at its latest call, for callbacks that get no time.</summary>
    internal long NowMs { get; set; }

    /// <summary>Room for one envelope, valid until the next call of another part.</summary>
    internal byte[] Scratch { get; } = new byte[ProtocolLimits.MessageBytesMax + 512];

    internal ServerSession Server { get; }

    internal DatagramLink Datagrams { get; }

    internal KeyCertificates Certificates { get; }

    internal RequestPacer Pacer { get; }

    internal Signalling Signalling { get; }

    internal LinkPermissions Permissions { get; }

    internal ServerRelay Relay { get; }

    internal LinkProbes Probes { get; }

    internal NeighbourTable Nearby { get; }

    internal Interest Interest { get; }

    internal InputSender Inputs { get; }

    internal InputExchanges Exchanges { get; }

    internal Chat Chat { get; }

    /// <summary>Runs the timers: heartbeats, pings and timeouts. Call it at least once for each motion tick.</summary>
    public void Tick(long nowMs)
    {
        NowMs = nowMs;
        var second = nowMs / 1_000;
        var isNewSecond = second != _second;
        _second = second;
        Permissions.Tick(nowMs);
        Chat.SendWaiting();
        Mesh.Tick(nowMs);
        Relay.OpenRelays(nowMs);
        Signalling.FailDials(nowMs);
        Server.Listen(nowMs);
        // Not in Act: the caller must know the request's number before it is settled.
        Cache.RejectTooLarge();
        Pacer.SendPaced(nowMs);
        Server.PingIfDue(nowMs);
        Datagrams.Update();
        Modules.Tick();
        Probes.Probe(nowMs);
        Exchanges.Update();
        if (!isNewSecond)
            return;
        Interest.ForgetNeighbours(nowMs);
        Signalling.Sweep(nowMs);
    }

    /// <summary>The socket to the server is open. Sends the hello, with the ticket.</summary>
    public void TruthOpened(string ticket, long nowMs)
    {
        NowMs = nowMs;
        Server.OnOpened(ticket, nowMs);
    }

    /// <summary>
    /// Continues the live session of a thin client on its open socket, in place of <see cref="TruthOpened"/>. Subscribe
    /// to the same rows first.
    /// </summary>
    /// <param name="session">The state of the session.</param>
    /// <param name="known">A batch of messages that repeat the server's rows, results and players.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <exception cref="ArgumentException">The welcome is malformed, or a call names no reducer.</exception>
    public void TakeOver(Takeover session, ReadOnlySpan<byte> known, long nowMs)
    {
        if (Welcome.TryRead(session.Welcome.Span, out var welcome) != VerifyError.None)
            throw new ArgumentException("The session has no valid welcome.", nameof(session));
        NowMs = nowMs;
        Server.Send(Kind.Upgrade, []);
        OnWelcome(welcome! with { Resumed = false, State = default });
        Server.TakeOver(session);
        Cache.TakeOver(session);
        for (var messages = new BatchReader(known); messages.TryNext(out var message); )
            _serverMessages.Receive(message, nowMs);
        // Last, since steps read rows.
        Player.TakeOver(session.StateTick, session.State.Span, session.Inputs.Span);
    }

    /// <summary>The host could not connect. The refusal is null if the server did not answer.</summary>
    public void TruthMissed(Refusal? refusal) => Server.OnMissed(refusal);

    /// <summary>The socket to the server has closed. Direct links stay open, and calls wait.</summary>
    public void TruthClosed(long nowMs)
    {
        NowMs = nowMs;
        Server.OnClosed();
        Datagrams.Restart(null);
        _serverMessages.OnClosed();
        Rollback?.Replica.Disconnect();
        Interest.LoseSight(nowMs);
        Relay.CloseAll(nowMs);
    }

    /// <summary>Handles one message from the server's socket.</summary>
    public void ReceiveTruth(ReadOnlySpan<byte> message, long nowMs)
    {
        NowMs = nowMs;
        _serverMessages.Receive(message, nowMs);
    }

    /// <summary>
    /// Returns the zone that may take over the session soon, once for each announcement; otherwise null. The host may
    /// open a socket there, and use it after <see cref="TruthMoved"/>.
    /// </summary>
    public Handoff? TakeTruthAhead() => Server.TakeAhead();

    /// <summary>
    /// Closes all links and says goodbye to the server. The host closes the socket when its queue is empty.
    /// </summary>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="mayReturn">Whether the player only drops, because its page may be reloading.</param>
    public void Leave(long nowMs, bool mayReturn = false)
    {
        NowMs = nowMs;
        Mesh.Leave(nowMs);
        Datagrams.Restart(null);
        Server.Leave(mayReturn);
    }

    /// <summary>
    /// Calls a reducer. A predicted one shows in <see cref="Cache"/> at once. Without a session, the call waits.
    /// </summary>
    /// <returns>False if too many calls wait already.</returns>
    public bool Act<TArgs>(string reducer, TArgs arguments, long nowMs)
        where TArgs : class, IFlatTable<TArgs> =>
        Send(Cache.Act(reducer, arguments, nowMs + TruthOffsetMs, CallTick)) != 0;

    /// <summary>The same for a generated call, or one whose arguments are bytes already.</summary>
    /// <returns>The request's number, which <see cref="ClientCache.Settled"/> names; 0 if too many wait.</returns>
    /// <exception cref="ArgumentException">The game has no such reducer with such arguments.</exception>
    public uint Act(ReducerCall call, long nowMs) =>
        Send(Cache.Act(call, nowMs + TruthOffsetMs, CallTick, DrawnPlayers(call, nowMs)));

    /// <summary>Subscribes to rows, also across reconnects. It replaces a subscription with the same id.</summary>
    public void Subscribe(Subscribe subscription) => Pacer.Send(Cache.Subscriptions.Add(subscription));

    /// <summary>
    /// Asks for at least the last seconds of the match, also across reconnects. It replaces a request that still waits.
    /// </summary>
    /// <returns>False if the game has no rollback.</returns>
    public bool RequestReplay(uint seconds)
    {
        if (!World.IsRollback)
            return false;
        _wantedReplaySeconds = seconds;
        if (Server.IsLive)
            Server.Send(Kind.Replay, BitConverter.GetBytes(seconds));
        return true;
    }

    /// <summary>The neighbour with that id, or null.</summary>
    public Neighbour? FindNeighbour(PeerId peer) => Nearby.Find(peer);

    /// <summary>Where to draw a neighbour in this frame.</summary>
    /// <param name="neighbour">One of <see cref="Neighbours"/>.</param>
    /// <param name="nowMs">The host's clock, with fractions where it has them.</param>
    /// <param name="place">The position.</param>
    /// <param name="state">The state that it is moving towards; valid until the next call.</param>
    /// <returns>False while its position is unknown.</returns>
    public bool TryShow(Neighbour neighbour, double nowMs, out ShownPosition place, out ReadOnlySpan<byte> state)
    {
        place = default;
        state = default;
        if (neighbour.Track.IsEmpty)
            return false;
        var offsetMs = Rollback?.DrawnOffsetMs(nowMs) ?? TruthOffsetMs - DrawDelayMs(neighbour);
        place = neighbour.Track.Show(nowMs, offsetMs, out state);
        return true;
    }

    /// <summary>Reports a cheater to the operator. A report never leads to a sanction by itself.</summary>
    /// <param name="peer">The player.</param>
    /// <param name="reason">1 to 200 bytes of UTF-8.</param>
    /// <returns>False if there is no session, the player is not near, or the reason is empty or too long.</returns>
    public bool Report(PeerId peer, string reason)
    {
        var isValid =
            !string.IsNullOrWhiteSpace(reason) && Encoding.UTF8.GetByteCount(reason) <= ProtocolLimits.ReasonBytesMax;
        if (!isValid || !Server.IsLive || Nearby.Find(peer) is null)
            return false;
        Server.Send(
            Kind.Vote,
            new Vote
            {
                Peer = peer,
                Offence = (byte)Offence.Reported,
                Reason = reason,
            }.ToArray()
        );
        return true;
    }

    /// <summary>Whether a direct link to that peer is open.</summary>
    public bool IsDirect(PeerId peer) => Signalling.IsDirect(peer);

    /// <summary>Copies the metrics of the open links, at most 32, and returns their number.</summary>
    public int CopyLinks(Span<LinkStats> destination) => Mesh.CopyLinks(destination);

    /// <summary>Sends a description or a candidate of the host's peer connection to the other side.</summary>
    /// <param name="peer">The other side.</param>
    /// <param name="connection">The attempt that it belongs to. Signals of an abandoned attempt are dropped.</param>
    /// <param name="type">Offer, answer, candidate or bye.</param>
    /// <param name="data">SDP or a candidate line, at most 16 KiB.</param>
    /// <param name="mid">The media id of a candidate.</param>
    /// <param name="nowMs">The host's clock.</param>
    public void LocalSignal(PeerId peer, uint connection, SignalType type, string data, string mid, long nowMs)
    {
        if (peer.IsNone)
            Datagrams.OnLocalSignal(connection, type, data);
        else
            Signalling.LocalSignal(peer, connection, type, data, mid, nowMs);
    }

    /// <summary>Both channels of a direct link are open.</summary>
    public void LinkOpened(PeerId peer, uint connection, long nowMs)
    {
        if (peer.IsNone)
            Datagrams.OnOpened(connection);
        else
            Signalling.LinkOpened(peer, connection, nowMs);
    }

    /// <summary>A direct link has closed, or an attempt to open it has failed.</summary>
    public void LinkClosed(PeerId peer, uint connection, long nowMs)
    {
        if (peer.IsNone)
            Datagrams.OnClosed(connection);
        else
            Signalling.LinkClosed(peer, connection, nowMs);
    }

    /// <summary>Handles one message from a direct link.</summary>
    public void ReceiveLink(PeerId from, ReadOnlySpan<byte> message, long nowMs)
    {
        NowMs = nowMs;
        if (from.IsNone && Datagrams.IsOpen)
            _serverMessages.ReceiveDatagram(message, nowMs);
        else if (IsDirect(from))
            Mesh.Receive(from, message, nowMs);
    }

    /// <summary>
    /// The code that another player passes to <see cref="Meet"/>: this player's id, and its signals for the player
    /// whose code it entered last. The code grows for a moment after that, up to 8 KiB.
    /// </summary>
    public byte[] MeetingCode() => Signalling.MeetingCode();

    /// <summary>
    /// Enters another player's <see cref="MeetingCode"/>. Three codes within five minutes open a link without a
    /// server: one player's id, the other's offer, and the answer.
    /// </summary>
    /// <returns>
    /// False if the code is malformed or this player's own, its player is linked already, or the game allows no link.
    /// </returns>
    public bool Meet(ReadOnlySpan<byte> code, long nowMs)
    {
        NowMs = nowMs;
        return Signalling.Meet(code);
    }

    /// <summary>Completes <see cref="IClientCoreHost.Sign"/>. An empty signature means that it failed.</summary>
    public void Signed(uint request, ReadOnlySpan<byte> signature, long nowMs)
    {
        NowMs = nowMs;
        _meshOutput.OnSigned(request, signature);
        Signalling.Crypto.OnSigned(request, signature);
        Exchanges.Crypto.OnSigned(request, signature);
        Modules.Crypto.OnSigned(request, signature);
    }

    /// <summary>Completes <see cref="IClientCoreHost.Verify"/>.</summary>
    public void Verified(uint request, bool valid, long nowMs)
    {
        NowMs = nowMs;
        Certificates.OnVerified(request, valid);
        _meshOutput.OnVerified(request, valid);
        Signalling.Crypto.OnVerified(request, valid);
        Exchanges.Crypto.OnVerified(request, valid);
        Modules.Crypto.OnVerified(request, valid);
    }

    /// <summary>
    /// Sends a chat message to all players: through the server, or over the mesh while it is down. It is not stored.
    /// </summary>
    /// <returns>
    /// False if it is empty, longer than <see cref="ClientCoreOptions.SayBytesMax"/>, over the rate limit, or there is
    /// neither a server nor a mesh.
    /// </returns>
    public bool Say(string text, long nowMs)
    {
        NowMs = nowMs;
        return Chat.Say(text);
    }

    /// <summary>Sends a text to all other players, over the mesh. It is not stored.</summary>
    /// <returns>
    /// False if it is empty, longer than <see cref="ClientCoreOptions.SayBytesMax"/>, over the rate limit, or there is
    /// no mesh (see <see cref="Game.NeedsMesh"/>).
    /// </returns>
    public bool Broadcast(string text, long nowMs)
    {
        NowMs = nowMs;
        return Chat.Broadcast(text);
    }

    /// <summary>A value of the shared map, or null.</summary>
    public string? Shared(string key) => Mesh.TryGetState(key, out var value) ? Encoding.UTF8.GetString(value) : null;

    /// <summary>
    /// Sets a value of the map that all players share, or removes it with null. The last write wins. Any player may
    /// write any key, also while the server is down. The map ends when the last player leaves.
    /// </summary>
    /// <returns>
    /// False if the key is empty or longer than 256 bytes, the value is longer than
    /// <see cref="MeshOptions.StateValueBytesMax"/>, the map is full, the rate limit is reached, or there is no mesh.
    /// </returns>
    public bool Share(string key, string? value, long nowMs)
    {
        NowMs = nowMs;
        return Chat.Share(key, value);
    }

    /// <summary>Numbers a request to the host for a signature or a verification.</summary>
    internal uint NextRequest() => ++_request;

    internal void OnWelcome(Welcome welcome)
    {
        var isSameSession = Server.OnWelcome(welcome, NowMs);
        Datagrams.Restart(welcome);
        Exchanges.OnWelcome(welcome);
        if (welcome.State.Length == Rules.StateSizeBytes)
            Stats.Corrections += Player.OnWelcome(welcome) ? 1 : 0;
        Chat.IsFiltered = welcome.FiltersChat;
        Interest.OnWelcome(NowMs);
        Pacer.OnWelcome(welcome, isSameSession, NowMs);
        Modules.AskForTrust();
        if (_wantedReplaySeconds is { } seconds)
            RequestReplay(seconds);
        RaiseIceServers(Permissions.OnWelcome(welcome));
        Welcomed?.Invoke(welcome);
    }

    internal void OnCorrection(uint tick, ReadOnlySpan<byte> state)
    {
        Stats.Corrections += Player.Reconcile(
            MotionClock.Expand(tick, Player.Tick),
            state[..^1],
            (AvatarMarks)state[^1]
        )
            ? 1
            : 0;
        Server.DoubtClock();
    }

    internal void RaiseIceServers(IceServers servers) => IceServersTold?.Invoke(servers);

    internal void RaiseReplayReceived(byte[] file)
    {
        _wantedReplaySeconds = null;
        ReplayReceived?.Invoke(file);
    }

    internal void RaiseRefused(Refusal refusal) => RefusedByTruth?.Invoke(refusal);

    internal void RaiseHeard(PeerId player, string text) => Heard?.Invoke(player, text);

    internal void RaiseBroadcastHeard(PeerId player, string text) => BroadcastHeard?.Invoke(player, text);

    internal void RaiseSharedChanged(string key) => SharedChanged?.Invoke(key);

    /// <summary>How far behind the server's clock a neighbour is drawn, in milliseconds.</summary>
    /// <remarks>
    /// A shot is tested against the server's history. So with lag compensation, a neighbour is drawn as late as its
    /// true states take to arrive, as far as the server rewinds. Other games extrapolate players to the present.
    /// </remarks>
    private double DrawDelayMs(Neighbour neighbour)
    {
        var tickMs = 1_000.0 / Rules.TickRateHz;
        var knownMs =
            Math.Max(0, TruthRttMs / 2) + (Math.Ceiling((double)Rules.TickRateHz / Server.SendRateHz) * tickMs);
        // The peer chooses when its inputs arrive, so that can only shorten the delay.
        if (neighbour.Path == NeighbourPath.Direct)
            knownMs = Math.Min(knownMs, Exchanges.Find(neighbour.Peer)!.ArrivalMs + tickMs);
        knownMs += JitterMs;
        var leadMs = Player.Lead.OffsetMs - TruthOffsetMs;
        return Math.Max(
            0,
            Rules.RewindMs > 0
                ? Math.Min(knownMs, Rules.RewindMs - leadMs)
                : knownMs - (neighbour.IsBot ? 0 : ExtrapolatedMsMax)
        );
    }

    /// <summary>
    /// For lag compensation: the moments at which the last frame showed the players that a call names, and the nearest.
    /// </summary>
    private ImmutableArray<SeenPlayer> DrawnPlayers(ReducerCall call, long nowMs)
    {
        const int FrameMsMax = 100;
        if (Rules.RewindMs == 0 || Rollback is not null)
            return [];
        var seen = new List<(double Distance, SeenPlayer Player)>();
        foreach (var neighbour in Nearby.All)
        {
            var track = neighbour.Track;
            if (
                neighbour.Handle == 0
                || (track.DrawnMs(nowMs - FrameMsMax) is null && !TryShow(neighbour, nowMs, out _, out _))
            )
            {
                continue;
            }
            var agoMs = Clock.TimeOf(Player.Tick + 1) - track.DrawnMs(0)!.Value;
            // A crowd must not push the target out of the list.
            var isNamed = call.Arguments.Span.IndexOf(MemoryMarshal.AsBytes([neighbour.Peer.Low])) >= 0;
            var distance = isNamed ? -1 : Player.Position.DistanceTo(Rules.Position(track.Newest));
            var index = seen.FindIndex(other => other.Distance > distance);
            var player = Seen(neighbour.Handle, agoMs);
            seen.Insert(index < 0 ? seen.Count : index, (distance, player));
        }

        // Handle 0 stands for the rows.
        var rowsAgoMs = Clock.TimeOf(Player.Tick + 1) - (nowMs + TruthOffsetMs) + (TruthRttMs / 2);
        return [Seen(0, rowsAgoMs), .. seen.Take(ProtocolLimits.SeenPlayersMax - 1).Select(one => one.Player)];

        static SeenPlayer Seen(ushort handle, double agoMs) =>
            new(handle, (short)Math.Clamp(Math.Round(agoMs), 0, short.MaxValue));
    }

    private uint Send(ActionRequest? action)
    {
        Pacer.SendPaced(NowMs);
        return action?.Request ?? 0;
    }
}
