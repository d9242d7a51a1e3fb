using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Sessions;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Replication;

/// <summary>Updates each session's relevant set, and tells its client which players have entered or left it.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class NeighbourSender(
    WorldSettings settings,
    Transactor transactor,
    SessionTable sessions,
    SessionSender sender,
    SeatBodies bodies,
    UpdatePace pace,
    LinkControl links
)
{
    // The interval between updates of a relevant set.
    private const int IntervalMs = 1_000;

    // The minimum interval between early updates, which follow a join or a leave, or a narrow sight.
    private const int StaleIntervalMs = 200;

    private const int VisibilityIntervalMs = 100;

    // A sight has no margin of its own. This one covers what a fast player walks between two early updates.
    private const int SightMarginUnits = 4;

    // This many neighbours learn of a newcomer in the tick of its join. It links to fewer.
    private const int IntroducedMax = 32;

    private readonly InterestManager _interest = bodies.Interest;
    private readonly long _sightRangeRaw = (long)settings.Game.SightRange * Position.RawPerUnit;
    private readonly List<Eye> _seats = [];
    private readonly bool _hasNearbyTables = settings.Definition.Tables.Any(table => table.FollowsPlayers);

    /// <summary>Whether this tick sends a session's connection the first players in sight.</summary>
    public static bool IsJoining(Session session) => session.PartState<State>().IsJoining;

    /// <summary>When a session's relevant set was last updated; 0 if never for its connection.</summary>
    public static long UpdatedMsOf(Session session) => session.PartState<State>().UpdatedMs;

    /// <summary>Makes the next update the first one of a new connection.</summary>
    public static void Restart(Session session) => session.PartState<State>().UpdatedMs = 0;

    /// <summary>Updates the sets that are due. Call it before the rows that follow players are sent.</summary>
    public void Update(long nowMs)
    {
        foreach (var session in sessions.All)
        {
            if (session is not { Connection: not null, Seat.Handle: not 0 })
                continue;
            if (session.Prediction == PredictionLevel.None)
                pace.Decide(session, nowMs);
            var state = session.PartState<State>();
            var isNew = state.UpdatedMs == 0;
            if (TryUpdate(session, state, nowMs))
                Send(session);
            state.IsJoining = isNew && state.UpdatedMs != 0;
            if (state.IsJoining)
                InvalidateViewersOf(session.Seat);
            if (state.IsJoining && links.HasMesh)
                IntroduceToNeighbours(session.Seat);
        }

        bodies.OnVisibilityChecked();
    }

    /// <summary>Schedules an early update for the neighbours of a seat that has joined, or is about to leave.</summary>
    public void InvalidateViewersOf(Seat seat)
    {
        foreach (var rank in _interest.CloseViewersOf(seat.Handle))
        {
            if (bodies[(ushort)rank] is ClientSeat viewer)
                Invalidate(viewer.Session);
        }

        if (seat is ClientSeat { Session: { IsLocalPlayer: true } further })
            Invalidate(further);
        bodies.StayBusy();
    }

    /// <summary>
    /// After a player's client has changed, sends its viewers its name and whether they can link to it.
    /// </summary>
    public void Reintroduce(Session session)
    {
        if (Describe(session.Seat) is not { } neighbour)
            return;
        var message = new Neighbours { Peers = [neighbour] }.ToArray();
        foreach (var viewer in sessions.All)
        {
            if (bodies.Sees(viewer.Seat, session.Seat))
                sender.Send(viewer, Kind.Neighbours, message);
        }
    }

    /// <summary>Passes a session's relevant set to the replication of rows, if rows follow players.</summary>
    public void ListNeighbours(Session session)
    {
        var handle = session.Seat.Handle;
        if (!_hasNearbyTables || handle == 0)
            return;
        var players = session.PartState<State>().Neighbours;
        players.Clear();
        for (var i = 0; i < _interest.RelevantCount(handle); i++)
        {
            if (_interest.TryGetRelevant(handle, i, out var other))
                players.Add(bodies[other]!.Id);
        }

        if (transactor.Sessions.Find(session.Id)?.Viewer is not { } viewer)
            return;
        viewer.NewNeighbours = players;
        viewer.NeighboursAt = bodies.HidesPlayers ? transactor.Simulation.Transaction : 0;
    }

    private static void Invalidate(Session session)
    {
        session.PartState<State>().IsStale = true;
        session.Device.PartState<State>().IsStale = true;
    }

    /// <summary>Updates the session's relevant set if it is time to. Returns whether that has changed.</summary>
    private bool TryUpdate(Session session, State state, long nowMs)
    {
        if (session.IsSpectator && settings.Game.SpectatorDelaySeconds > 0)
            return false;
        if (nowMs < session.NextTurnMs(state.UpdatedMs, IntervalMsOf(session, state)) || session.Seat.IsCatchingUp)
            return false;
        state.UpdatedMs = nowMs;
        state.IsStale = false;
        return UpdateRelevance(session);
    }

    private bool UpdateRelevance(Session session)
    {
        var range = RangeRawOf(session.Seat);
        var isNarrowed = range < _sightRangeRaw;
        _seats.Clear();
        for (var number = 1; number < settings.Game.LocalPlayersMax; number++)
        {
            if (session.FindSeat(number)?.Seat is not { } seat || !bodies.TryPosition(seat, out _, out _, out _))
                continue;
            _seats.Add(new Eye(seat.Handle, RangeRawOf(seat)));
            isNarrowed |= _seats[^1].RangeRaw < _sightRangeRaw;
        }

        session.PartState<State>().IsNarrowed = isNarrowed;
        return _interest.UpdateRelevance(session.Seat.Handle, range, CollectionsMarshal.AsSpan(_seats));
    }

    /// <summary>The radius around a seat that contains its sight, in 1/256 unit.</summary>
    private long RangeRawOf(Seat seat)
    {
        if (settings.IsRollback || transactor.Replicator.Sights.Of(seat.Id) is not { } sight)
            return _sightRangeRaw;
        var (x, z) = (Viewpoint.WholeUnits(sight.HalfWidth), Viewpoint.WholeUnits(sight.HalfHeight));
        var offset = sight.Centre?.DistanceTo(bodies.PositionOf(seat)) ?? 0;
        return (long)((offset + Math.Sqrt((x * x) + (z * z)) + SightMarginUnits) * Position.RawPerUnit);
    }

    private bool IsBotOfNeighbour(Seat seat) =>
        seat.Kind == SeatKind.Ghost && BotSeats.Find(transactor.Db, seat.Id) is { IsStandIn: false };

    private int IntervalMsOf(Session session, State state)
    {
        if (bodies.MustCheckVisibility || _interest.RelevantCount(session.Seat.Handle) == 0)
            return 0;
        if (bodies.HidesPlayers)
            return VisibilityIntervalMs;
        return state.IsStale || state.IsNarrowed ? StaleIntervalMs : IntervalMs;
    }

    /// <summary>
    /// A new player connects to its neighbours immediately, and they accept only players the server has announced.
    /// </summary>
    private void IntroduceToNeighbours(Seat newcomer)
    {
        // Its first update has just listed them, nearest first.
        Span<ushort> entered = stackalloc ushort[_interest.Entered.Length];
        _interest.Entered.CopyTo(entered);
        var count = 0;
        foreach (var handle in entered)
        {
            if (bodies[handle] is not ClientSeat { Session.Connection: not null } other)
                continue;
            if (UpdatedMsOf(other.Session) == 0)
                continue;
            if (++count > IntroducedMax)
                break;
            if (!bodies.Sees(other, newcomer) && UpdateRelevance(other.Session))
                Send(other.Session);
        }
    }

    /// <summary>Sends the result of the interest manager's last update.</summary>
    private void Send(Session session)
    {
        var peers = ImmutableArray.CreateBuilder<Neighbour>(_interest.Entered.Length);
        foreach (var handle in _interest.Entered)
        {
            if (bodies[handle] is { } other && Describe(other) is { } neighbour)
                peers.Add(neighbour);
        }

        ListNeighbours(session);
        if (peers.Count > 0)
            session.Connection?.Datagrams?.FollowSocket(_interest.Number);
        var message = new Neighbours { Peers = peers.DrainToImmutable(), Left = [.. _interest.Left] };
        var bytes = ArrayPool<byte>.Shared.Rent(message.SizeMax);
        session.Send(Kind.Neighbours, bytes.AsSpan(0, message.Write(bytes)));
        ArrayPool<byte>.Shared.Return(bytes);
    }

    /// <summary>What viewers are told of a seat; null if it has no position.</summary>
    private Neighbour? Describe(Seat seat)
    {
        if (!bodies.TryPosition(seat, out var x, out var y, out var z))
            return null;
        var client = (seat as ClientSeat)?.Session;
        return new Neighbour
        {
            Peer = seat.Id,
            Name = seat.Name,
            Handle = seat.Handle,
            X = x,
            Y = y,
            Z = z,
            IsBot = seat.Kind == SeatKind.Bot || IsBotOfNeighbour(seat),
            IsThin = client is { IsThin: true } or { IsLocalPlayer: true },
            IgnoresInputs = client is { Prediction: not PredictionLevel.Full },
            RefusesLinks = client is { IsLocalPlayer: false } && !links.Allows(client),
        };
    }

    private sealed class State
    {
        public long UpdatedMs { get; set; }

        /// <summary>Whether a nearby player has joined or left since the last update.</summary>
        public bool IsStale { get; set; }

        /// <summary>Whether a sight has narrowed its range at the last update.</summary>
        public bool IsNarrowed { get; set; }

        public bool IsJoining { get; set; }

        public List<PeerId> Neighbours => field ??= [];
    }
}
