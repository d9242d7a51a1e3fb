using System.Text;
using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Immunity;
using Egregore.World.Replication;

namespace Egregore.Client.Core;

/// <summary>
/// The client core: a session with the server, a cache with predicted calls, a node of the mesh, and the checks of
/// neighbours. It does no I/O. Its platform (a browser, a bot, the simulator) supplies sockets, peer connections, keys
/// and time, and implements <see cref="IClientPlatform"/>.
/// </summary>
/// <remarks>
/// Use it on one thread. Times are the platform's clock in milliseconds since the Unix epoch, and never decrease. This
/// class creates its parts in the order in which they depend on each other, and gives each the parts that it uses. See
/// docs/internals/client-core.md.
/// </remarks>
public sealed class ClientCore
{
    private readonly PlatformCrypto _crypto;
    private readonly NeighbourTable _neighbours;
    private readonly NeighbourView _view;
    private readonly ServerMessages _serverMessages;
    private readonly RollbackClient? _rollback;
    private uint? _wantedReplaySeconds;
    private long _second;

    /// <param name="publicKey">Gives the player's id; see <see cref="PlayerKeys"/>.</param>
    /// <param name="name">The player's name, at most 64 bytes of UTF-8.</param>
    /// <param name="world">The game's definition.</param>
    /// <param name="options">How the client joins.</param>
    /// <param name="seed">Seeds every random choice; take it from a cryptographic source.</param>
    /// <param name="platform">Performs the I/O.</param>
    /// <param name="nowMs">The platform's clock.</param>
    /// <exception cref="ArgumentException">The game has no motion rules, or the key is malformed.</exception>
    public ClientCore(
        ReadOnlyMemory<byte> publicKey,
        string name,
        WorldDefinition world,
        ClientCoreOptions options,
        ulong seed,
        IClientPlatform platform,
        long nowMs
    )
    {
        Name = name;
        var context = Context = new ClientContext(platform, publicKey.ToArray(), world, options) { NowMs = nowMs };
        var prediction = new Prediction(context.Self, context.Motion);
        Events = new GameEvents(world);
        context.Cache.Predictor.Events.Listener = Events;
        _crypto = new PlatformCrypto(platform);
        _neighbours = new NeighbourTable(context);

        Server = new ServerSession(context, prediction, name);
        Datagrams = new DatagramLink(context, Server);
        Pacer = new RequestPacer(context, Server);

        // The trimmer removes the mesh and rollback from games without them. It needs to see these two properties.
        if (world.UsesMesh)
            Network = new PeerNetwork(context, Server, _crypto, _neighbours, name, ~seed);
        Chat = new Chat(context, Server, Network, (sender, text) => ChatReceived?.Invoke(sender, text));
        Modules = new ClientModules(context, Server, Pacer, Network, _neighbours, NewCryptoQueue(), seed);

        if (world.UsesMesh)
        {
            Exchanges = new InputExchanges(
                context,
                Server,
                Network!,
                _neighbours,
                prediction,
                NewCryptoQueue(),
                Modules
            );
            Network!.Messages = new PeerMessages(context, Exchanges, Modules, Chat);
        }

        if (world.IsRollback && !options.IsSpectator)
        {
            _rollback = new RollbackClient(context, Server, prediction, _neighbours, Exchanges, Events);
        }
        Inputs = new InputSender(context, Server, Datagrams, prediction, _rollback);
        Player = new OwnMotion(context, Server, prediction, Inputs, Exchanges, _rollback);
        Player.OtherSeats = Seats = new LocalSeats(this, _rollback);
        var compression = UncompressedStates.Of(context.Motion);
        Interest = new Interest(context, Server, _neighbours, Network, Datagrams, Inputs, Exchanges, compression);
        _view = new NeighbourView(context, Server, _neighbours, Exchanges, Player, _rollback);
        ServerClock = new ServerClock(context, Server, _view, _rollback);
        _serverMessages = new ServerMessages(this);
        Cache.Acknowledge = number => Server.Send(Kind.DeltaAck, BitConverter.GetBytes(number));
    }

    /// <summary>Raised when a session is live, new or resumed.</summary>
    public event Action<Welcome>? Welcomed;

    /// <summary>Raised with the STUN and TURN servers: before <see cref="Welcomed"/>, and with new logins.</summary>
    public event Action<IceServers>? IceServersReceived;

    /// <summary>Raised when the server refuses a message that is not a reducer call.</summary>
    public event Action<Refusal>? RefusedByServer;

    /// <summary>An operator has sent the player an announcement.</summary>
    public event Action<string>? Announced;

    /// <summary>
    /// Raised with each chat message, including this player's: the sender, and the text without control characters.
    /// The text is untrusted, so never show it as markup.
    /// </summary>
    public event Action<PeerId, string>? ChatReceived;

    /// <summary>
    /// Raised with the answer to <see cref="RequestReplay"/>: a file, or no bytes if the room has none.
    /// </summary>
    public event Action<byte[]>? ReplayReceived;

    /// <summary>The player's id.</summary>
    public PeerId Self => Context.Self;

    /// <summary>The key that goes with the player's signatures; see <see cref="PlayerKeys"/>.</summary>
    public ReadOnlyMemory<byte> PublicKey => Context.PublicKey;

    /// <summary>The name that other players see.</summary>
    public string Name { get; }

    /// <summary>Whether this client only watches.</summary>
    public bool IsSpectator => Context.Options.IsSpectator;

    /// <summary>
    /// Whether the player has agreed to link with strangers, who then learn its IP address. Default false. Withdrawing
    /// it closes those links at once.
    /// </summary>
    public bool LinkWithStrangers
    {
        get => Context.LinkWithStrangers;
        set
        {
            Context.LinkWithStrangers = value;
            Server.SendConsentIfChanged();
            Network?.Signalling.ApplyPermissions();
        }
    }

    /// <summary>The game.</summary>
    public WorldDefinition World => Context.World;

    /// <summary>The relevant rows, with the player's predicted calls applied.</summary>
    public ClientCache Cache => Context.Cache;

    /// <summary>Whether the first rows have arrived, and in a rollback room the first keyframe.</summary>
    public bool HasRows => Cache.IsLoaded && Rollback is not { Replica.Tick: 0 };

    /// <summary>Whether the player has a position, and its rows have arrived.</summary>
    public bool IsReady => Player.HasBegun && HasRows;

    /// <summary>The events that the game's reducers emit.</summary>
    public GameEvents Events { get; }

    /// <summary>Whether this client has a <see cref="Mesh"/>; see <see cref="WorldDefinition.UsesMesh"/>.</summary>
    public bool HasMesh => Network is not null;

    /// <summary>The mesh, for its links and its metrics.</summary>
    /// <exception cref="InvalidOperationException"><see cref="HasMesh"/> is false.</exception>
    public MeshNode Mesh =>
        Network?.Mesh ?? throw new InvalidOperationException($"{World.Name} does not use the mesh.");

    /// <summary>The client parts of the game's modules, and messages to and from their server parts.</summary>
    public ClientModules Modules { get; }

    /// <summary>Counters.</summary>
    public ClientCoreStats Stats => Context.Stats;

    /// <summary>The state of the session.</summary>
    public ConnectionState ConnectionState => Server.State;

    /// <summary>Whether the session is live.</summary>
    public bool IsLive => Server.IsLive;

    /// <summary>Whether inputs and snapshots travel as datagrams. Otherwise they take the WebSocket.</summary>
    public bool UsesDatagrams => Datagrams.IsOpen;

    /// <summary>The server's reason why there is no session. Null if there is one, or if it did not answer.</summary>
    public Refusal? ServerRefusal => Server.Refusal;

    /// <summary>The zone that has taken over the session, or null. The platform connects there at once.</summary>
    public Handoff? MovedTo => Server.Moved;

    /// <summary>
    /// Whether the server has not answered for 6.5 s although the socket is open. The platform then closes it and
    /// reconnects.
    /// </summary>
    public bool IsServerSilent => Server.IsSilent;

    /// <summary>The server's clock minus the platform's, in milliseconds.</summary>
    public long ServerOffsetMs => Server.OffsetMs;

    /// <summary>The times at which the world is drawn. The platform advances it once per frame.</summary>
    public ServerClock ServerClock { get; }

    /// <summary>The smoothed round trip to the server, in milliseconds; -1 before the first answer.</summary>
    public double ServerRttMs => Server.RttMs;

    /// <summary>The session's number; 0 before the first welcome.</summary>
    public ulong Session => Server.Id;

    /// <summary>The world's seed, from the server's welcome.</summary>
    public ulong Seed => Server.Seed;

    /// <summary>The players nearby, in the order in which they were met.</summary>
    public IReadOnlyList<Neighbour> Neighbours => _neighbours.All;

    /// <summary>The player's own movement. The platform advances it once per frame.</summary>
    public OwnMotion Player { get; }

    /// <summary>The further players on this device. They advance with <see cref="Player"/>.</summary>
    public LocalSeats Seats { get; }

    /// <summary>The simulation of a rollback room. Null in other games, for spectators, and at lower levels.</summary>
    public RollbackClient? Rollback => Context.IsRollback ? _rollback : null;

    /// <summary>How much this client predicts.</summary>
    public CpuBudget Budget => Context.Budget;

    internal ClientContext Context { get; }

    internal IMotion Rules => Context.Motion;

    internal MotionClock Clock => Context.Clock;

    internal ServerSession Server { get; }

    internal DatagramLink Datagrams { get; }

    internal RequestPacer Pacer { get; }

    internal PeerNetwork? Network { get; }

    internal Chat Chat { get; }

    internal InputExchanges? Exchanges { get; }

    internal InputSender Inputs { get; }

    internal Interest Interest { get; }

    /// <summary>Runs the timers: heartbeats, pings and timeouts. Call it at least once for each motion tick.</summary>
    public void Tick(long nowMs)
    {
        Context.NowMs = nowMs;
        Chat.SendWaiting();
        Network?.Tick(Player.HasBegun ? Player.Position : default);
        Server.Listen();
        Server.AskForLevelIfDue();
        Pacer.SendPaced();
        if (Server.IsPingDue(_view.HaveLinksChanged() || ServerClock.IsReportDue))
        {
            Server.SendPing(_view.LinkedPlayers(), ServerClock.ReportDelay());
            SendReports();
        }

        Datagrams.Update();
        Interest.Update();
        Modules.Tick();
        Exchanges?.Update();
        if (nowMs / 1_000 == _second)
            return;
        _second = nowMs / 1_000;
        _neighbours.ForgetSilent();
        _rollback?.Check.OnSecond();
        Network?.Signalling.Sweep();
    }

    /// <summary>
    /// The platform cannot run one of the game's kernels, so the client predicts only what needs none. Call it before
    /// <see cref="ServerOpened"/>.
    /// </summary>
    /// <param name="path">A key of <see cref="WorldDefinition.ClientKernels"/>.</param>
    /// <param name="reason">A sentence for the developer.</param>
    public void KernelUnavailable(string path, string reason) =>
        Budget.Restrict(World.ClientKernels[path].LevelWithout, $"it cannot run {path}. {reason}");

    /// <summary>The socket to the server is open. Sends the hello, with the ticket.</summary>
    public void ServerOpened(string ticket, long nowMs)
    {
        Context.NowMs = nowMs;
        // A replica needs a keyframe, so a level rises only in a live session.
        if (Budget.Wanted > Budget.Level)
            SetLevel(Budget.Wanted);
        Server.OnOpened(ticket);
    }

    /// <summary>
    /// Continues the live session of a thin client on its open socket, in place of <see cref="ServerOpened"/>.
    /// </summary>
    /// <param name="session">The state of the session.</param>
    /// <param name="known">A batch of messages that repeat the server's rows, results and players.</param>
    /// <param name="nowMs">The platform's clock.</param>
    /// <exception cref="ArgumentException">The welcome is malformed, or a call names no reducer.</exception>
    public void TakeOver(Takeover session, ReadOnlySpan<byte> known, long nowMs)
    {
        if (Welcome.TryRead(session.Welcome.Span, out var welcome) != VerifyError.None)
            throw new ArgumentException("The session has no valid welcome.", nameof(session));
        Context.NowMs = nowMs;
        SetLevel(Budget.Wanted);
        Server.AskForLevel(Budget.Level);
        OnWelcome(welcome! with { State = default });
        Server.TakeOver(session);
        ServerClock.TakeOver(session.DelayMs);
        Cache.TakeOver(session);
        for (var messages = new BatchReader(known); messages.TryNext(out var message); )
            _serverMessages.Receive(message);
        Checkpoint.Reached?.Invoke();
        // Last, since steps read rows.
        Player.ResumeFrom(session.StateTick, session.State.Span, session.Inputs.Span);
    }

    /// <summary>The platform could not connect. The refusal is null if the server did not answer.</summary>
    public void ServerUnreachable(Refusal? refusal) => Server.OnUnreachable(refusal);

    /// <summary>The socket to the server has closed. Direct links stay open, and calls wait.</summary>
    public void ServerClosed(long nowMs)
    {
        Context.NowMs = nowMs;
        Server.OnClosed();
        Datagrams.Restart(null);
        _serverMessages.OnClosed();
        Rollback?.Replica.Disconnect();
        Interest.ClearRelevance();
        Network?.Relay.CloseAll();
    }

    /// <summary>Handles one message from the server's socket.</summary>
    public void ReceiveServer(ReadOnlySpan<byte> message, long nowMs)
    {
        Context.NowMs = nowMs;
        _serverMessages.Receive(message);
    }

    /// <summary>
    /// Returns the zone that may take over the session soon, once for each announcement; otherwise null. The platform
    /// may open a socket there, and use it after <see cref="MovedTo"/>.
    /// </summary>
    public Handoff? TakeNextZone() => Server.TakeNextZone();

    /// <summary>
    /// Closes all links and says goodbye to the server. The platform closes the socket when its queue is empty.
    /// </summary>
    /// <param name="nowMs">The platform's clock.</param>
    /// <param name="mayReturn">Whether the player only drops, because its page may be reloading.</param>
    public void Leave(long nowMs, bool mayReturn = false)
    {
        Context.NowMs = nowMs;
        Network?.Mesh.Leave();
        Datagrams.Restart(null);
        Server.Leave(mayReturn);
    }

    /// <summary>
    /// Calls a reducer. A predicted one shows in <see cref="Cache"/> at once. Without a session, the call waits.
    /// </summary>
    /// <returns>The request's number, which <see cref="ClientCache.Settled"/> names; 0 if too many wait.</returns>
    /// <exception cref="ArgumentException">The game has no such reducer with such arguments.</exception>
    public uint Call(ReducerCall call, long nowMs, LocalSeat? seat = null)
    {
        if (seat is not null && !Seats.Joined.Contains(seat))
            throw new InvalidOperationException($"{seat.Name} is not a joined seat of this client.");
        var tick = (seat?.Motion ?? Player).TakeCallTick();
        // The server runs the call at its tick's time.
        var timeMs = Rules is Still || !Player.HasBegun ? nowMs + ServerOffsetMs : Clock.TimeOf(tick);
        var seen = _view.DrawnPlayers(call, nowMs, ServerClock.DelayMs);
        var request = Cache.Act(call, timeMs, (uint)tick, seen, (byte)(seat?.Number ?? 0));
        Pacer.SendPaced();
        return request?.Request ?? 0;
    }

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
    public Neighbour? FindNeighbour(PeerId peer) => _neighbours.Find(peer);

    /// <summary>Where to draw a neighbour in this frame.</summary>
    /// <param name="neighbour">One of <see cref="Neighbours"/>.</param>
    /// <param name="nowMs">The platform's clock, with fractions where it has them.</param>
    /// <param name="position">The position.</param>
    /// <param name="state">The state that it is moving towards; valid until the next call.</param>
    /// <returns>False while its position is unknown.</returns>
    public bool TryShow(Neighbour neighbour, double nowMs, out ShownPosition position, out ReadOnlySpan<byte> state) =>
        _view.TryShow(neighbour, nowMs, out position, out state);

    /// <summary>Reports a cheater to the operator. A report never leads to a sanction by itself.</summary>
    /// <param name="peer">The player.</param>
    /// <param name="reason">1 to 200 bytes of UTF-8.</param>
    /// <returns>False if there is no session, the player is not near, or the reason is empty or too long.</returns>
    public bool Report(PeerId peer, string reason)
    {
        var isValid =
            !string.IsNullOrWhiteSpace(reason) && Encoding.UTF8.GetByteCount(reason) <= ProtocolLimits.ReasonBytesMax;
        if (!isValid || !Server.IsLive || _neighbours.Find(peer) is null)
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
    public bool IsDirect(PeerId peer) => Network?.IsDirect(peer) == true;

    /// <summary>Sends a description or a candidate of the platform's peer connection to the other side.</summary>
    /// <param name="peer">The other side.</param>
    /// <param name="connection">The attempt that it belongs to. Signals of an abandoned attempt are dropped.</param>
    /// <param name="type">Offer, answer, candidate or bye.</param>
    /// <param name="data">SDP or a candidate line, at most 16 KiB.</param>
    /// <param name="mid">The media id of a candidate.</param>
    /// <param name="nowMs">The platform's clock.</param>
    public void LocalSignal(PeerId peer, uint connection, SignalType type, string data, string mid, long nowMs)
    {
        Context.NowMs = nowMs;
        var signal = new Signal
        {
            Type = type,
            Connection = connection,
            Data = data,
            Mid = mid,
        };
        if (peer.IsNone)
            Datagrams.OnLocalSignal(connection, type, data);
        else
            Network?.Signalling.OnLocalSignal(peer, signal);
    }

    /// <summary>Both channels of a direct link are open.</summary>
    public void LinkOpened(PeerId peer, uint connection, long nowMs)
    {
        Context.NowMs = nowMs;
        if (peer.IsNone)
            Datagrams.OnOpened(connection);
        else
            Network?.Signalling.OnOpened(peer, connection);
    }

    /// <summary>A direct link has closed, or an attempt to open it has failed.</summary>
    public void LinkClosed(PeerId peer, uint connection, long nowMs)
    {
        Context.NowMs = nowMs;
        if (peer.IsNone)
            Datagrams.OnClosed(connection);
        else
            Network?.Signalling.OnClosed(peer, connection);
    }

    /// <summary>Handles one message from a direct link.</summary>
    public void ReceiveLink(PeerId from, ReadOnlySpan<byte> message, long nowMs)
    {
        Context.NowMs = nowMs;
        if (from.IsNone && Datagrams.IsOpen)
            _serverMessages.ReceiveDatagram(message);
        else if (IsDirect(from))
            Mesh.Receive(from, message);
    }

    /// <summary>
    /// The code that another player passes to <see cref="Meet"/>: this player's id, and its signals for the player
    /// whose code it entered last. The code grows for a moment after that, up to 8 KiB. It is empty without a mesh.
    /// </summary>
    public byte[] MeetingCode() => Network?.Signalling.MeetingCode() ?? [];

    /// <summary>
    /// Enters another player's <see cref="MeetingCode"/>. Three codes within five minutes open a link without a
    /// server: one player's id, the other's offer, and the answer.
    /// </summary>
    /// <returns>
    /// False if the code is malformed or this player's own, its player is linked already, or the game allows no link.
    /// </returns>
    public bool Meet(ReadOnlySpan<byte> code, long nowMs)
    {
        Context.NowMs = nowMs;
        return Network?.Signalling.Meet(code) == true;
    }

    /// <summary>Completes <see cref="IClientPlatform.Sign"/>. An empty signature means that it failed.</summary>
    public void Signed(uint request, ReadOnlySpan<byte> signature, long nowMs)
    {
        Context.NowMs = nowMs;
        _crypto.OnSigned(request, signature);
    }

    /// <summary>Completes <see cref="IClientPlatform.Verify"/>.</summary>
    public void Verified(uint request, bool valid, long nowMs)
    {
        Context.NowMs = nowMs;
        _crypto.OnVerified(request, valid);
    }

    /// <summary>
    /// Sends a chat message to all players: through the server, or over the mesh while it is down. It is not stored.
    /// </summary>
    /// <returns>
    /// False if it is empty, longer than 1,024 bytes, over the rate limit, or there is neither
    /// a server nor a mesh.
    /// </returns>
    public bool Say(string text, long nowMs)
    {
        Context.NowMs = nowMs;
        return Chat.Say(text);
    }

    internal void OnWelcome(Welcome welcome)
    {
        var isSameSession = Server.OnWelcome(welcome);
        _crypto.ServerKey = welcome.ServerKey;
        Datagrams.Restart(welcome);
        Exchanges?.OnWelcome(welcome);
        if (welcome.State.Length == Rules.StateSizeBytes)
            Stats.Corrections += Player.OnWelcome(welcome) ? 1 : 0;
        Chat.IsFiltered = welcome.FiltersChat;
        Interest.OnWelcome();
        Seats.OnWelcome();
        Pacer.OnWelcome(welcome, isSameSession);
        Modules.RequestTrust();
        if (_wantedReplaySeconds is { } seconds)
            RequestReplay(seconds);
        Network?.Permissions.OnWelcome(welcome);
        Network?.Signalling.ApplyPermissions();
        Server.SendConsentIfChanged();
        RaiseIceServers(
            new IceServers
            {
                Urls = welcome.IceServers,
                TurnUsername = welcome.TurnUsername,
                TurnPassword = welcome.TurnPassword,
                StunPort = welcome.StunPort,
                RelayOnly = welcome.Links == LinkPolicy.Hidden,
            }
        );
        Welcomed?.Invoke(welcome);
    }

    /// <summary>The server's later messages are for this level. A replica begins with its keyframe instead.</summary>
    internal void OnLevel(PredictionLevel level)
    {
        if (level != PredictionLevel.Full || _rollback is null)
            SetLevel(level);
    }

    internal void SetLevel(PredictionLevel level)
    {
        Server.OnLevel(level);
        if (level == Budget.Level)
            return;
        Rollback?.Stop();
        Budget.Level = level;
        if (World.IsRollback && Rollback is not null)
            Cache.BeginRollback(Rollback.Replica);
        else
            Cache.Predictor.IsOn = level != PredictionLevel.None;
        if (level == PredictionLevel.None)
            Cache.RaiseChanges();
    }

    internal void OnCorrection(uint tick, ReadOnlySpan<byte> correction, bool isDatagram)
    {
        Stats.Corrections += Player.OnCorrection(MotionClock.Expand(tick, Player.Tick), correction, isDatagram) ? 1 : 0;
        if (Budget.Level == PredictionLevel.Full)
            Server.DoubtClock();
    }

    /// <summary>The server has removed a cheater. It is ignored until the server admits it again.</summary>
    internal void OnRemoved(PeerId peer)
    {
        Network?.Close(peer);
        _neighbours.Remove(peer);
    }

    internal void ForgetNeighbour(PeerId peer)
    {
        if (_neighbours.Find(peer) is { } neighbour)
            _neighbours.Forget(neighbour);
    }

    internal void RaiseIceServers(IceServers servers) => IceServersReceived?.Invoke(servers);

    internal void RaiseReplayReceived(byte[] file)
    {
        _wantedReplaySeconds = null;
        ReplayReceived?.Invoke(file);
    }

    internal void RaiseAnnounced(string text) => Announced?.Invoke(text);

    internal void RaiseRefused(Refusal refusal) => RefusedByServer?.Invoke(refusal);

    /// <summary>Ends the session for a reason that another attempt would meet again.</summary>
    internal void Abort(RefusalCode code, string text)
    {
        Leave(Context.NowMs);
        Server.Abort(code, text);
    }

    internal CryptoQueue NewCryptoQueue() => new(_crypto);

    /// <summary>Periodic reports go with the ping, so the server handles them together.</summary>
    private void SendReports()
    {
        Network?.ReportLinksIfDue(peer => Exchanges?.Find(peer) is { IsDistrusted: true });
        Modules.RenewTrust();
        Pacer.ResendDropped();
    }
}
