using System.Collections.Concurrent;
using Egregore.Protocol;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Sessions;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.Server.Core.Zones;

/// <summary>
/// Runs one zone of a divided world. A player or bot that crosses a border is handed to the next zone together with its
/// rows, and those on both sides see each other. A spectator is handed to the zone at which it looks.
/// </summary>
/// <remarks>Belongs to the world's loop, except for <see cref="Receive"/>.</remarks>
internal sealed partial class ZoneRunner
{
    // A player has to be a whole cell beyond the border, or it would change zones with each step along it.
    private const int HysteresisCells = 1;
    private const int WatchEveryMs = 2_000;
    private const int WatchedForMs = 3 * WatchEveryMs;
    private const int GhostIntervalMs = 1_000;
    private const int ReconnectMs = 15_000;
    private const int AnnounceEveryMs = 3_000;

    // A client keeps the socket that it opened ahead for 3.5 s.
    private const int HelloTimeoutMsMin = 5_000;
    private const long NeverMs = long.MinValue / 2;

    /// <summary>How long a player stays here after the next zone has refused it.</summary>
    private const int StayMs = 60_000;

    /// <summary>A player who was brought here for a call has this long to send it, or is sent back.</summary>
    private const int AwaitCallMs = 2_000;
    private const int AwaitLargeCallMs = 120_000;

    /// <summary>
    /// A spectator stays this long in each zone. Its client needs the time to send its camera, which starts at the
    /// spawn point, and each handoff may wake a zone.
    /// </summary>
    private const int SpectatorStayMs = 2_000;

    // A game that writes in two zones when a player joins would redirect the player back and forth forever.
    private const int JoinRedirectsMax = 4;
    private const int JoinsCountedMs = 10_000;

    // Leaves room for a player's largest handoff, also after a migration has enlarged it.
    private const int MessageBytesMax = (8 << 20) + GameLayouts.BytesMax;

    private readonly Transactor _transactor;
    private readonly ZonePartition _partition;
    private readonly ZoneMap _map;
    private readonly WorldLoop _loop;
    private readonly Seating _seating;
    private readonly PositionStore _positions;
    private readonly ZoneGhosts _ghosts;
    private readonly BotSeating? _bots;
    private readonly ZoneCapacity _capacity;
    private readonly ExistingZones _existing;
    private readonly Departures _sessionEnds;
    private readonly SessionTable _sessions;
    private readonly Uploads _uploads;
    private readonly ModuleSet _modules;
    private readonly LinkControl _links;
    private readonly ChatRelay _chat;
    private readonly AuthorityServices _services;
    private readonly ZoneMessenger _messenger;
    private readonly Action<long> _updateNeighbours;
    private readonly int _borderCells;
    private readonly int _sessionsMax;
    private readonly bool _announces;
    private readonly bool _hidesPlayers;
    private readonly long _startedMs;
    private readonly ILogger _log;
    private readonly ConcurrentQueue<(ZoneMessage Message, PendingReply Done)> _inbox = new();
    private readonly List<Arrival> _arrivals = [];
    private readonly Dictionary<PeerId, Departure> _departures = [];
    private readonly Dictionary<PeerId, long> _stays = [];
    private readonly Dictionary<PeerId, int> _redirects = [];
    private readonly Dictionary<ZoneId, Neighbour> _neighbours = [];
    private readonly Dictionary<PeerId, Seat> _borderPlayers = [];
    private readonly HashSet<Seat> _dueGhosts = [];
    private readonly int _sightCells;
    private volatile bool _isStopped;
    private long _sweptMs;
    private long _nowMs;
    private long _undone;
    private long _tickedMs;

    public ZoneRunner(
        WorldSettings settings,
        ZoneId zone,
        Transactor transactor,
        WorldLoop loop,
        SessionTable sessions,
        Seating seating,
        PositionStore positions,
        ZoneGhosts ghosts,
        BotSeating? bots,
        Departures departures,
        Uploads uploads,
        ModuleSet modules,
        LinkControl links,
        ChatRelay chat,
        LoadShedder shedder,
        AuthorityServices services,
        ILogger log
    )
    {
        var options = settings.Options;
        _startedMs = services.Time.NowMs();
        _transactor = transactor;
        _partition = transactor.EnterZone(zone, _startedMs);
        _map = _partition.Map;
        _loop = loop;
        _sessions = sessions;
        _seating = seating;
        _positions = positions;
        _ghosts = ghosts;
        _bots = bots;
        _capacity = new ZoneCapacity(transactor.Db, settings.SpectatorsMax);
        _existing = new ExistingZones(services.Zones);
        _sessionEnds = departures;
        _uploads = uploads;
        _modules = modules;
        _links = links;
        _chat = chat;
        _services = services;
        _borderCells = options.BorderCells;
        // A neighbour's players may stand beyond its border, and keep seeing a body a little beyond their range.
        _sightCells = (int)Math.Ceiling((double)settings.Game.SightRange / CellUnits) + HysteresisCells + 1;
        _sessionsMax = options.SessionsMax;
        _announces = options.HelloTimeoutMs >= HelloTimeoutMsMin;
        _hidesPlayers = settings.Game.ActiveVisibility is not null;
        _updateNeighbours = UpdateNeighbours;
        _log = log;
        _messenger = new ZoneMessenger(settings.Definition, zone, services.Zones, loop.Wake);
        Load = new ZoneLoad(shedder, zone, _messenger);
        _partition.Redirect = (session, other) =>
            _sessions.Find(session) is { } found && !MustStay(found.Peer) && Begin(found, other);
        _partition.Strays.MayLeave = carrier => !MustStay(carrier);
        _partition.Strays.Send = (carrier, other) => Depart(carrier, other, transactor.HostTimeMs);
        Resume();
    }

    /// <summary>How busy the zone is, and its level of load shedding.</summary>
    public ZoneLoad Load { get; }

    /// <summary>Whether the next tick has something to do.</summary>
    public bool IsBusy => IsHandingOff || _arrivals.Count > 0 || _ghosts.HasRelays || AreBotsWatched;

    /// <summary>Whether it holds rows and scheduled calls that the next zone has yet to confirm.</summary>
    public bool IsHandingOff => _departures.Count > 0;

    private IEnumerable<BotSeat> Bots => _bots?.Bodies ?? [];

    private bool AreBotsWatched =>
        Bots.Any() && _neighbours.Values.Any(static neighbour => neighbour.Watch is not null);

    /// <summary>
    /// Finds a joining player's zone, as the path of its WebSocket; null for this zone. False while the player is in a
    /// handoff, and cannot join anywhere.
    /// </summary>
    public bool TryFind(PeerId peer, out string? path)
    {
        var whereabouts = _partition.Players.WhereIs(peer);
        path = whereabouts switch
        {
            // Everybody begins in the main world, and is known there.
            null => _map.Here == default ? null : "/ws",
            { Zone: "" } => null,
            { Zone: var zone } => PathOf(zone),
        };
        return whereabouts is not { Handoff.Length: > 0 } && _sessions.Find(peer) is not { IsMoving: true };
    }

    /// <summary>Hands a joining player to the zone whose rows its join writes. False if it stays.</summary>
    public bool TryRedirectJoin(PeerId peer, ZoneId next) =>
        (_redirects[peer] = _redirects.GetValueOrDefault(peer) + 1) <= JoinRedirectsMax && Depart(peer, next, _nowMs);

    /// <summary>
    /// Whether a player is being handed off. Starts the handoff if it stands in another zone. Its calls wait meanwhile,
    /// since this zone lacks the rows around it.
    /// </summary>
    public bool IsLeaving(Session session) =>
        session.IsMoving
        || (
            FindNextZone(session.Seat) is { } next
            && (!session.IsSpectator || MayFollowCamera(session, next))
            && !(_partition.Players.AwaitsCall(session.Id) && _nowMs - session.OpenedMs < AwaitMsOf(session))
            && Begin(session, next)
        );

    /// <summary>Receives a message from another zone. Any thread.</summary>
    /// <param name="bytes">The message.</param>
    /// <param name="done">Called when its effects are durable.</param>
    public void Receive(byte[] bytes, ZoneCallback done)
    {
        if (ZoneMessage.TryRead(bytes, VerifyLimits.OfSize(MessageBytesMax), out var message) != VerifyError.None)
        {
            done(null, "not a message between zones");
            return;
        }

        _inbox.Enqueue((message!, new PendingReply(done)));
        _loop.Wake();
        // The loop may have ended in between.
        if (_isStopped)
            Cancel();
    }

    /// <summary>The path of a zone's WebSocket.</summary>
    private static string PathOf(string zone) => zone == default(ZoneId).ToString() ? "/ws" : $"/ws/{zone}";

    /// <summary>Handles other zones' messages and replies.</summary>
    public void Process(long nowMs)
    {
        _nowMs = nowMs;
        _messenger.Run(nowMs);
        while (_inbox.TryDequeue(out var incoming))
            Process(incoming.Message, incoming.Done, nowMs);
    }

    /// <summary>Continues the handoffs whose transactions have become durable.</summary>
    public void Settle(long nowMs)
    {
        for (var i = _arrivals.Count - 1; i >= 0; i--)
        {
            var arrival = _arrivals[i];
            var isRecorded =
                _partition.Players.WhereIs(arrival.Peer) is { } whereabouts && whereabouts.Number >= arrival.Number;
            if (isRecorded && _transactor.DurableTransaction < arrival.Transaction)
                continue;
            _arrivals.RemoveAt(i);
            if (!isRecorded)
                arrival.Done.Fail("the journal could not store it");
            else if (arrival.Refusal is { } refusal)
                arrival.Done.Send(new ZoneReply { Refusal = refusal });
            else
                arrival.Done.Send(Reply() with { Ticket = TicketFor(arrival.Device) });
        }

        foreach (var (peer, departure) in _departures.ToArray())
        {
            if (departure.Sending || nowMs < departure.RetryAtMs)
                continue;
            if (
                _partition.Players.WhereIs(peer) is { Handoff.Length: > 0 } whereabouts
                && whereabouts.Number == departure.Number
            )
            {
                if (departure.Transaction <= _transactor.DurableTransaction)
                    Send(peer, departure, whereabouts);
                continue;
            }

            // The write has failed, so the player is still here.
            _departures.Remove(peer);
            if (departure.Session is { IsOpen: true } session)
                CancelHandoff(session);
        }
    }

    /// <summary>Starts handoffs, and updates the neighbouring zones.</summary>
    public void Tick(long nowMs)
    {
        Load.Shedder.Pass(nowMs - _tickedMs);
        (_transactor.Simulation.LagMs, _tickedMs) = (Load.Shedder.LagMs, nowMs);
        foreach (var session in _sessions.All)
        {
            if (!IsLeaving(session) && !session.IsSpectator)
                Announce(session, nowMs);
        }

        foreach (var bot in Bots.ToArray())
        {
            if (FindNextZone(bot) is { } next)
                Depart(bot.Id, next, nowMs);
        }

        Settle(nowMs);
        _partition.Borders.ReadDurable(_updateNeighbours, nowMs);
        if (nowMs - _sweptMs < GhostIntervalMs / 2)
            return;
        if (nowMs / JoinsCountedMs != _sweptMs / JoinsCountedMs)
            _redirects.Clear();
        _sweptMs = nowMs;
        foreach (var (peer, _) in _stays.Where(stay => stay.Value <= nowMs))
            _stays.Remove(peer);
        ForgetSilentGhosts(nowMs);
        _partition.Borders.ForgetAbsentSeats();
        WatchNeighbours(nowMs);
    }

    /// <summary>
    /// The connected players. A zone that has just started also counts those who have not arrived yet, so that it does
    /// not seem calm.
    /// </summary>
    public int CountPlayers(long nowMs) =>
        nowMs - _startedMs < ReconnectMs
            ? _transactor.Sessions.Count
            : _sessions.All.Count(one => one.Connection is not null);

    /// <summary>Fails all requests that still wait for a reply.</summary>
    public void Stop()
    {
        _isStopped = true;
        Cancel();
        foreach (var arrival in _arrivals)
            arrival.Done.Cancel();
    }

    private void Cancel()
    {
        while (_inbox.TryDequeue(out var incoming))
            incoming.Done.Cancel();
    }

    /// <summary>A seat's cell; null if it is not in the world.</summary>
    private Cell? CellOf(Seat seat) => seat.Handle == 0 ? null : LastCellOf(seat);

    /// <summary>Where a seat stands, or where a spectator looks.</summary>
    private Cell? LastCellOf(Seat seat) =>
        seat.Camera is { } camera
            ? Cell.Of(camera, _transactor.Definition.Motion!.IsFlat)
            : _partition.CellOf(seat.State);

    private bool MayFollowCamera(Session spectator, ZoneId next) =>
        _existing.Contains(next, _nowMs) && _nowMs - spectator.OpenedMs >= SpectatorStayMs;

    /// <summary>The zone to which a seat has to be handed off; null if it stays.</summary>
    private ZoneId? FindNextZone(Seat seat) =>
        LastCellOf(seat) is { } cell && _map.Outside(_map.Here, cell) > HysteresisCells && !MustStay(seat.Id)
            ? _map.Of(cell)
            : null;

    private int AwaitMsOf(Session session) => _uploads.Has(session) ? AwaitLargeCallMs : AwaitCallMs;

    /// <summary>A stand-in must not take its player's rows away before <c>OnLeave</c> has run on them.</summary>
    private bool MustStay(PeerId peer) => _stays.ContainsKey(peer) || _transactor.Sessions.IsEnding(peer);

    /// <summary>
    /// For a player who walks just beyond the border, the next zone wakes up and begins to watch this one, and the
    /// client is told to open its socket there.
    /// </summary>
    private void Announce(Session session, long nowMs)
    {
        if (CellOf(session.Seat) is not { } cell || _map.Outside(_map.Here, cell) == 0)
            return;
        var last = session.PartState<Announcement>();
        var position = _transactor.Definition.Motion!.Position(session.Seat.State);
        if (nowMs - last.AtMs < AnnounceEveryMs || position == last.Position)
            return;
        last.AtMs = nowMs;
        last.Position = position;
        Announce(session, _map.Of(cell));
    }

    private void Announce(Session session, ZoneId next)
    {
        _messenger.Post(next, new ZoneMessage { Approaches = true }, OnReply, (_, _) => { });

        void OnReply(ZoneReply reply, long nowMs)
        {
            if (!_announces)
                return;
            var ahead = new Handoff
            {
                Path = PathOf(next.ToString()),
                Node = reply.Node,
                IsAhead = true,
            };
            session.Send(Kind.Handoff, ahead.ToArray());
            session.Flush();
        }
    }

    /// <summary>Starts a handoff. From now on, the player's calls wait for the next zone.</summary>
    private bool Begin(Session session, ZoneId next)
    {
        session.IsMoving = true;
        _messenger.Later(now =>
        {
            if (session.IsOpen && !Depart(session.Peer, next, now))
                CancelHandoff(session);
        });
        return true;
    }

    private bool Depart(PeerId peer, ZoneId next, long nowMs)
    {
        var session = _sessions.Find(peer);
        var seat = (Seat?)_bots?.FindBody(peer) ?? session?.Seat;
        // The next zone continues from the time of the stored state.
        if (seat is { Kind: not SeatKind.Spectator })
            _positions.Store(seat);

        var awayMs = _transactor.WorldTimeMs - _transactor.Sessions.Find(peer)?.DisconnectedMs;
        if (session is { IsSpectator: true })
            StopWatching(session, nowMs);
        var transaction = _partition.Players.Depart(peer, next, nowMs);
        if (transaction == 0)
        {
            _stays[peer] = nowMs + StayMs;
            LogStays(_log, peer, "its rows are too large to hand off");
            return false;
        }

        session?.IsMoving = true;
        var number = _partition.Players.WhereIs(peer)!.Value.Number;
        _departures[peer] = new Departure(session, number, transaction)
        {
            Name = session is { IsSpectator: false, Seat.Handle: not 0 } ? session.Name : "",
            AwayMs = awayMs ?? 0,
        };
        // Without the seat's rows, the game's rule cannot decide its visibility in either direction.
        if (_hidesPlayers && seat is not null)
            _seating.Leave(seat);
        if (seat is { Avatar.RunsBot: true })
            StopBot(seat, next, nowMs);
        return true;
    }

    /// <summary>
    /// A spectator's rows are about to leave. The game's rules of visibility would then take it for a player.
    /// </summary>
    private void StopWatching(Session spectator, long nowMs)
    {
        _seating.Hide(spectator.Seat);
        _transactor.Sessions.Disconnected(spectator.Id, nowMs);
    }

    /// <summary>
    /// A bot's rows have left, so it must not think any more, and it has no client to redirect. If the handoff fails,
    /// it gets a new body from its rows.
    /// </summary>
    private void StopBot(Seat seat, ZoneId next, long nowMs)
    {
        _ghosts.Replace(seat, next, nowMs);
        if (seat is ClientSeat dropped)
            _sessionEnds.Forget(dropped.Session);
        _bots!.Update();
    }

    /// <summary>Cancels a handoff: the client reconnects here, and repeats its unanswered calls.</summary>
    private void CancelHandoff(Session session) =>
        _sessionEnds.HandOff(session, new Handoff { Path = PathOf(_map.Here.ToString()) });

    /// <summary>Resumes the handoffs that the next zone may not have received yet.</summary>
    private void Resume()
    {
        foreach (var peer in _partition.Players.InTransit.Where(peer => !_departures.ContainsKey(peer)).ToArray())
            _departures.Add(peer, new Departure(null, _partition.Players.WhereIs(peer)!.Value.Number, 0));
    }

    private void Send(PeerId peer, Departure departure, Whereabouts whereabouts)
    {
        var next = ZoneId.TryParse(whereabouts.Zone, out var zone) ? zone : default;
        Invariant.Check(next != _map.Here && !departure.Sending);
        departure.Sending = true;
        var handoff = new ZoneHandoff
        {
            Peer = Write(peer),
            Number = whereabouts.Number,
            Bytes = whereabouts.Handoff,
            Device = departure.Session?.Login is { } login ? Write(login.Device) : null,
            Name = departure.Name,
            AwayMs = departure.AwayMs,
        };
        _messenger.Post(
            next,
            new ZoneMessage { Handoff = handoff },
            (reply, now) => Arrived(peer, departure, next, reply, now),
            (reason, now) => SendLater(peer, departure, next, reason, now)
        );
    }

    private void SendLater(PeerId peer, Departure departure, ZoneId next, string reason, long nowMs)
    {
        LogWaits(_log, peer, next, reason);
        departure.Sending = false;
        departure.RetryAtMs = nowMs + ZoneMessenger.RetryMs;
    }

    private void Arrived(PeerId peer, Departure departure, ZoneId next, ZoneReply reply, long nowMs)
    {
        if (reply.Refusal.Length == 0)
        {
            _partition.Players.Delivered(peer, departure.Number, nowMs);
        }
        else
        {
            var back = _partition.Players.Arrive(
                _partition.Players.WhereIs(peer)!.Value.Handoff,
                departure.Number + 1,
                departure.AwayMs,
                static _ => { },
                nowMs
            );
            if (back.Code != RefusalCode.None)
            {
                // It is refused there again, and may fit in here by then.
                SendLater(peer, departure, _map.Here, back.Text, nowMs);
                return;
            }

            LogStays(_log, peer, reply.Refusal);
            _stays[peer] = nowMs + StayMs;
            next = _map.Here;
        }

        // The player may have come back and left again while this reply was on its way.
        if (_departures.GetValueOrDefault(peer) == departure)
            _departures.Remove(peer);
        if (departure.Session is not { IsOpen: true } session)
            return;
        _ghosts.Replace(session.Seat, next, nowMs);
        var handoff = new Handoff { Path = PathOf(next.ToString()) };
        _sessionEnds.HandOff(
            session,
            reply.Ticket.Length == 0 ? handoff : handoff with { Ticket = reply.Ticket, Node = reply.Node }
        );
    }

    private void Process(ZoneMessage message, PendingReply done, long nowMs)
    {
        var from = new ZoneId(message.FromX, message.FromZ);
        if (message.Status is { } status)
        {
            Load.Record(from, status, nowMs);
            done.Send(new ZoneReply());
            return;
        }

        // During a rolling upgrade, one of the two zones may have migrated its rows.
        if (_messenger.Fits(message) is not { } fits)
        {
            done.Fail("it has yet to compare the two zones' tables");
            return;
        }

        OnNeighbourMessage(from, fits ? message : message with { News = null }, nowMs);
        if (message.Handoff is { } handoff)
            Process(handoff, fits, from, done, nowMs);
        else
            done.Send(Reply());
    }

    private string TicketFor(PeerId? device) => device is { } id ? _services.Tickets.IssueFor(id) : "";

    private ZoneReply Reply() => new() { Node = _services.Zones.Node };

    private void Process(ZoneHandoff handoff, bool fits, ZoneId from, PendingReply done, long nowMs)
    {
        var peer = new PeerId(handoff.Peer.High, handoff.Peer.Low);
        // A handoff that was already accepted is never refused: its player would be in both zones.
        var isRepeated = _partition.Players.WhereIs(peer)?.Number >= handoff.Number;
        var outcome =
            (fits && _sessions.Count < _sessionsMax) || isRepeated
                ? _partition.Players.Arrive(handoff.Bytes, handoff.Number, handoff.AwayMs, _capacity.Admit, nowMs)
            : fits ? new CallOutcome(RefusalCode.Overloaded, "that part of the world is full", 0)
            : new CallOutcome(RefusalCode.Rejected, "another version of the game runs there", 0);
        var isAccepted = outcome.Code == RefusalCode.None;
        var transaction = isAccepted
            ? outcome.Transaction
            : _partition.Players.Reject(peer, handoff.Number, from, nowMs);
        // A client must not keep its player out of reach by connecting late.
        if (isAccepted && !isRepeated && handoff.Name.Length > 0 && _sessions.Find(peer) is null)
            _ghosts.Show(peer, handoff.Name, _map.Here, _seating.Restore(peer), teleports: null, nowMs);
        // Nothing may come between a bot's arrival and its body, or a reducer would move its ghost in vain.
        _bots?.Update();
        // A ticket names a device. Without one, the client logs in as it does on joining.
        PeerId? device =
            _services.Accounts is null ? peer
            : handoff.Device is { } key ? new PeerId(key.High, key.Low)
            : null;
        _arrivals.Add(new Arrival(peer, device, handoff.Number, transaction, isAccepted ? null : outcome.Text, done));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "player {Peer} stays in its zone: {Why}")]
    private static partial void LogStays(ILogger log, PeerId peer, string why);

    [LoggerMessage(Level = LogLevel.Information, Message = "player {Peer} waits for zone {Zone}: {Why}")]
    private static partial void LogWaits(ILogger log, PeerId peer, ZoneId zone, string why);

    /// <summary>When a client was last told of a zone ahead, and where its player stood then.</summary>
    private sealed class Announcement
    {
        public long AtMs { get; set; }

        public Position Position { get; set; }
    }

    private sealed record Arrival(
        PeerId Peer,
        PeerId? Device,
        uint Number,
        ulong Transaction,
        string? Refusal,
        PendingReply Done
    );

    /// <param name="session">
    /// The player's session; null if it has none here, or if an earlier run handed it off.
    /// </param>
    /// <param name="number">The sequence number of this border crossing.</param>
    /// <param name="transaction">The transaction that must be durable before the handoff is sent.</param>
    private sealed class Departure(Session? session, uint number, ulong transaction)
    {
        public Session? Session { get; } = session;

        public uint Number { get; } = number;

        public ulong Transaction { get; } = transaction;

        /// <summary>Empty unless the player has a body that waits for its client in the next zone.</summary>
        public string Name { get; init; } = "";

        /// <summary>How long its player had been disconnected. A border must not renew the grace period.</summary>
        public long AwayMs { get; init; }

        public bool Sending { get; set; }

        public long RetryAtMs { get; set; }
    }
}
