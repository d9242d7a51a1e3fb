using System.Collections.Immutable;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Server.Core.Zones;

// Neighbouring zones replicate the rows and players near their border to each other.
internal sealed partial class ZoneRunner
{
    /// <summary>The messages of players and modules are dropped while this many bytes wait for a neighbour.</summary>
    private const int RelayBytesQueuedMax = 512 * 1024;

    private const int CellUnits = 16;

    /// <summary>Queues a module's message for the neighbours that may have players near one of this zone.</summary>
    public void SendModuleMessage(PeerId player, double distance, ReadOnlySpan<byte> payload)
    {
        if (_sessions.Find(player) is not { } session || CellOf(session.Seat) is not { } cell)
            return;
        // A neighbour's players may stand a little beyond its border.
        var cells = Math.Min(_borderCells, Math.Ceiling(distance / CellUnits) + HysteresisCells);
        foreach (var (next, neighbour) in _neighbours)
        {
            if (neighbour.Watch is null || _map.Outside(next, cell) > cells)
                continue;
            var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
            var length = EnvelopeCodec.Write(bytes, Kind.Module, 0, payload);
            neighbour.Queue(new ZoneRelay { Envelope = bytes.AsMemory(0, length) });
        }
    }

    private void UpdateNeighbours(long nowMs)
    {
        var relays = _ghosts.TakeRelays();
        foreach (var (next, neighbour) in _neighbours)
        {
            if (neighbour.Watch is not null && nowMs - neighbour.WatchedMs > WatchedForMs)
            {
                _partition.Borders.Unwatch(neighbour.Watch);
                neighbour.Watch = null;
            }

            foreach (var relay in relays[next])
                neighbour.Queue(relay);
            SendUpdate(next, neighbour, nowMs);
        }
    }

    private void OnNeighbourMessage(ZoneId from, ZoneMessage message, long nowMs)
    {
        if (message.Watches)
        {
            var neighbour = Find(from);
            neighbour.WatchedMs = nowMs;
            if (!message.IsForBots)
                neighbour.PlayersNearMs = nowMs;
            if (message.Begins)
                neighbour.Watch?.Restart();
            neighbour.Watch ??= _partition.Borders.Watch(from, _borderCells);
        }

        if (message.Approaches || message.Handoff is not null)
            RequestWatch(from, isForBots: false, nowMs);
        if (message is not { News: null, Ghosts: null } && Find(from).TakeInOrder(message.UpdateNumber))
            ApplyUpdate(from, message, nowMs);
        foreach (var relay in message.Relays)
            Relay(relay, nowMs);
    }

    private void ApplyUpdate(ZoneId from, ZoneMessage message, long nowMs)
    {
        if (message.News is { } update)
            _partition.Borders.Apply(Read(update), from, nowMs);
        foreach (var body in message.Ghosts?.Bodies ?? [])
        {
            var peer = Read(body.Peer);
            var hasSeat = _sessions.Find(peer) is not null || _bots?.FindBody(peer) is not null;
            if (!hasSeat && !HasMovedOn(peer, from))
                _ghosts.Show(peer, body.Name, from, body.State.Span, body.Teleports, nowMs);
        }

        foreach (var peer in message.Gone)
            _ghosts.Forget(from, Read(peer));
    }

    /// <summary>
    /// A player who has just crossed may still be on its old zone's list. Its ghost has to stay with the zone that has
    /// sent its rows, or one would be removed without the other.
    /// </summary>
    private bool HasMovedOn(PeerId player, ZoneId from) =>
        _partition.Players.WhereIs(player) is { Zone: var zone }
        && !(ZoneId.TryParse(zone, out var home) && home == from);

    private void Relay(ZoneRelay relay, long nowMs)
    {
        if (EnvelopeCodec.TryRead(relay.Envelope.Span, out var envelope) != VerifyError.None)
            return;
        if (envelope.Header.Kind == Kind.Chat)
        {
            _chat.TryDeliver(relay.Envelope.Span, relay.Address, nowMs);
        }
        else if (envelope.Header.Kind == Kind.Module)
        {
            _modules.ReceiveFromZone(envelope.Payload, nowMs);
        }
        else if (
            _sessions.Find(envelope.Target) is { IsSpectator: false } session
            && _links.MayRelay(session, envelope)
        )
        {
            session.Connection?.Relay(envelope, envelope.Sender);
            session.Flush();
        }
    }

    /// <summary>No zone keeps their rows up to date any more, as when nobody here is near the border.</summary>
    private void ForgetSilentGhosts(long nowMs)
    {
        if (_ghosts.Sweep(nowMs) is not [_, ..] silent)
            return;
        _partition.Borders.RemoveGhosts(silent.Select(ghost => ghost.Id), nowMs);
        // Such a player has arrived, but its client has not followed.
        _bots?.StandInAfterRestart(silent.Where(ghost => ghost.Zone == _map.Here).Select(ghost => ghost.Id));
        // A neighbour that has only stalled must send them again.
        foreach (var ghost in silent.Where(ghost => ghost.Zone != _map.Here))
            Find(ghost.Zone).RequestedMs = NeverMs;
    }

    /// <summary>Subscribes to the neighbouring zones that players here can see.</summary>
    private void WatchNeighbours(long nowMs)
    {
        if (_transactor.Journal.Undone != _undone)
        {
            // Neighbours' rows may have been undone with a failed write.
            _undone = _transactor.Journal.Undone;
            foreach (var neighbour in _neighbours.Values)
                neighbour.RequestedMs = NeverMs;
            // So may the deletion of copies.
            _partition.Borders.RemoveGhosts(_partition.Players.Known.Where(peer => !_ghosts.Contains(peer)), nowMs);
            Resume();
        }

        var seats = _sessions.All.ToLookup(session => session.IsSpectator, Seat (session) => session.Seat);
        var cameras = ZonesNear(seats[true]).Concat(_sessions.All.SelectMany(ZonesNearSight));
        var watched = cameras.Where(next => _existing.Contains(next, nowMs));
        foreach (var next in ZonesNear(seats[false]).Concat(watched))
            RequestWatch(next, isForBots: false, nowMs);
        // Bots look only at a zone whose players look back, or two zones would keep each other awake forever.
        foreach (var next in ZonesNear(Bots).Where(next => nowMs - Find(next).PlayersNearMs <= WatchedForMs))
            RequestWatch(next, isForBots: true, nowMs);
    }

    private IEnumerable<ZoneId> ZonesNear(IEnumerable<Seat> seats) =>
        seats.Select(CellOf).OfType<Cell>().Distinct().SelectMany(cell => _map.Near(cell, _borderCells)).Distinct();

    /// <summary>A sight's centre may be at a border whose copies no seat keeps up to date.</summary>
    private IEnumerable<ZoneId> ZonesNearSight(Session session)
    {
        if (_transactor.Replicator.Sights.Of(session.Seat.Id)?.Centre is not { } centre)
            return [];
        var cell = Cell.Of(centre, _transactor.Definition.Motion!.IsFlat);
        return _map.Near(cell, _borderCells).Where(SharesBorder);

        bool SharesBorder(ZoneId next) => Math.Abs(next.X - _map.Here.X) <= 1 && Math.Abs(next.Z - _map.Here.Z) <= 1;
    }

    private void RequestWatch(ZoneId next, bool isForBots, long nowMs)
    {
        var neighbour = Find(next);
        if (nowMs - neighbour.RequestedMs < WatchEveryMs)
            return;
        var begins = nowMs - neighbour.RequestedMs > WatchedForMs;
        neighbour.RequestedMs = nowMs;
        _messenger.Post(
            next,
            new ZoneMessage
            {
                Watches = true,
                Begins = begins,
                IsForBots = isForBots,
            },
            (_, _) => { },
            (_, _) => neighbour.RequestedMs = NeverMs
        );
    }

    /// <summary>One message at a time to each neighbour, so that they arrive in order unless one times out.</summary>
    private void SendUpdate(ZoneId next, Neighbour neighbour, long nowMs)
    {
        if (neighbour.IsSending)
            return;
        ZoneNews? update = null;
        ZoneGhostList? ghosts = null;
        if (neighbour.Watch is { } watch)
        {
            var latest = ListBorderPlayers(next, neighbour.SentMs, nowMs);
            update = watch.Take(_borderPlayers.Keys) is { } some ? Write(some) : null;
            // A player's rows must not arrive before its ghost.
            var hasPlayerRows = false;
            foreach (var player in (update?.Players ?? []).Where(player => player.IsThere))
            {
                _dueGhosts.Add(_borderPlayers[Read(player.Peer)]);
                hasPlayerRows = true;
            }

            if (hasPlayerRows || latest != neighbour.GhostsSentMs || nowMs - neighbour.SentMs >= GhostIntervalMs)
            {
                ghosts = new ZoneGhostList { Bodies = [.. _dueGhosts.Select(Write)] };
                neighbour.GhostsSentMs = latest;
                neighbour.SentMs = nowMs;
            }
        }

        if (update is null && ghosts is null && !neighbour.HasRelays)
            return;
        var message = new ZoneMessage
        {
            News = update,
            Ghosts = ghosts,
            Gone = [.. (update?.Players ?? []).Where(HasLeft).Select(player => player.Peer)],
            Relays = neighbour.TakeRelays(),
            UpdateNumber = neighbour.NextUpdateNumber(nowMs),
        };
        neighbour.IsSending = true;
        _messenger.Post(
            next,
            message,
            (_, _) => neighbour.IsSending = false,
            (_, _) =>
            {
                neighbour.IsSending = false;
                neighbour.Watch?.Restart();
            }
        );
    }

    /// <summary>
    /// Lists the seats that a neighbour mirrors, and those whose ghosts are due. In a crowd, a ghost that no player
    /// of the neighbour can see is due once a second.
    /// </summary>
    /// <returns>A number that changes when one of them has moved.</returns>
    private long ListBorderPlayers(ZoneId next, long sentMs, long nowMs)
    {
        _borderPlayers.Clear();
        _dueGhosts.Clear();
        var latest = 0L;
        foreach (var session in _sessions.All)
        {
            var isShown = !session.IsMoving && !session.IsSpectator;
            var cells = isShown && CellOf(session.Seat) is { } cell ? _map.Outside(next, cell) : long.MaxValue;
            if (cells > _borderCells)
                continue;
            _borderPlayers.Add(session.Peer, session.Seat);
            latest = Math.Max(latest, session.Seat.MovedMs);
            var mayWait = cells > _sightCells && session.PhaseMs != 0 && session.Seat.EditedMs < sentMs;
            if (!mayWait || nowMs >= session.NextTurnMs(sentMs, GhostIntervalMs))
                _dueGhosts.Add(session.Seat);
        }

        // A bot has its body before its arrival is durable.
        foreach (var bot in Bots.Where(bot => _partition.Players.HomeOf(bot.Id) == _map.Here))
        {
            if (CellOf(bot) is not { } cell || _map.Outside(next, cell) > _borderCells)
                continue;
            _borderPlayers[bot.Id] = bot;
            _dueGhosts.Add(bot);
            latest = Math.Max(latest, bot.MovedMs);
        }

        return Math.Max(latest, _borderPlayers.Count);
    }

    /// <summary>
    /// The ghost of a player who crosses a border stays, but its rows do not. A game that hides players needs those.
    /// </summary>
    private bool HasLeft(ZonePlayer player) => !player.IsThere && (_hidesPlayers || HasStayed(player));

    private bool HasStayed(ZonePlayer player) =>
        (_partition.Players.WhereIs(Read(player.Peer))?.Number ?? 0) == player.Number
        && !_departures.ContainsKey(Read(player.Peer))
        && _sessions.Find(Read(player.Peer)) is not { IsMoving: true };

    private static PeerId Read(ZonePeer peer) => new(peer.High, peer.Low);

    private Neighbour Find(ZoneId zone)
    {
        if (!_neighbours.TryGetValue(zone, out var neighbour))
            _neighbours.Add(zone, neighbour = new Neighbour());
        return neighbour;
    }

    private static ZoneBody Write(Seat seat) =>
        new()
        {
            Peer = Write(seat.Id),
            Name = seat.Name,
            State = seat.State,
            Teleports = seat.Avatar?.Teleports ?? 0,
        };

    private static ZonePeer Write(PeerId peer) => new(peer.High, peer.Low);

    private static ZoneNews Write(BorderNews update) =>
        new()
        {
            Cells = [.. update.Cells.Select(cell => new ZoneCell(cell.X, cell.Z))],
            Rows = update.Rows,
            Players =
            [
                .. update.Players.Select(player => new ZonePlayer
                {
                    Peer = Write(player.Peer),
                    Number = player.Number,
                    IsThere = player.IsThere,
                    Rows = player.Rows,
                }),
            ],
        };

    private static BorderNews Read(ZoneNews update) =>
        new(
            [.. update.Cells.Select(cell => new Cell(cell.X, cell.Z))],
            update.Rows,
            [
                .. update.Players.Select(player => new BorderPlayer(
                    new PeerId(player.Peer.High, player.Peer.Low),
                    player.Number,
                    player.IsThere,
                    player.Rows
                )),
            ]
        );

    private sealed class Neighbour
    {
        private readonly ImmutableArray<ZoneRelay>.Builder _relays = ImmutableArray.CreateBuilder<ZoneRelay>();
        private int _relayBytes;
        private long _sentNumber;
        private long _receivedNumber;

        /// <summary>Its subscription to this zone; null if none of its players can see across.</summary>
        public BorderWatch? Watch { get; set; }

        public long WatchedMs { get; set; }

        /// <summary>When it has last subscribed for its players, and not just for its bots.</summary>
        public long PlayersNearMs { get; set; } = NeverMs;

        public long RequestedMs { get; set; } = NeverMs;

        public bool IsSending { get; set; }

        public long SentMs { get; set; }

        public long GhostsSentMs { get; set; }

        public bool HasRelays => _relays.Count > 0;

        /// <summary>Numbers follow the clock, so that they keep growing when this zone restarts.</summary>
        public long NextUpdateNumber(long nowMs) => _sentNumber = Math.Max(_sentNumber + 1, nowMs);

        /// <summary>
        /// False if a newer update has come before. The neighbour is then asked for its full state, because it may
        /// instead have moved to a node whose clock is behind.
        /// </summary>
        public bool TakeInOrder(long number)
        {
            var isInOrder = number >= _receivedNumber;
            _receivedNumber = number;
            if (!isInOrder)
                RequestedMs = NeverMs;
            return isInOrder;
        }

        public void Queue(ZoneRelay relay)
        {
            if (_relayBytes >= RelayBytesQueuedMax)
            {
                ServerMeter.RelaysDropped.Add(1);
                return;
            }

            _relays.Add(relay);
            _relayBytes += relay.Envelope.Length;
        }

        public ImmutableArray<ZoneRelay> TakeRelays()
        {
            _relayBytes = 0;
            return _relays.DrainToImmutable();
        }
    }
}
