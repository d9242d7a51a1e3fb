using System.Collections.Immutable;
using Egregore.Authority.Interest;
using Egregore.Authority.Routing;
using Egregore.Authority.Telemetry;
using Egregore.Immunity;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Authority.Sessions;

/// <summary>
/// Motion states on the server. An incoming state, alone or with a reducer call, is checked against the game's rules.
/// An accepted state is the position that reducers see, and is sent in snapshots to the viewers it is relevant to. Each
/// session is told which players are near.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class MotionHost
{
    private const int CorrectionIntervalMs = 250;
    private const int MissingPlayersMs = CloserLooks.GlanceMs;

    // Where peers carry movement: with a new place, and without one.
    private const int LookAroundMs = 1_900,
        LookAroundMsMax = 6_000;

    // A client that begins has stepped a little before truth knew: half a second.
    private const int FirstSlackParts = 2;

    // Where truth is sent a stream, a silence longer than this is no lost packet.
    private const int SilenceSecondsMax = 2;

    private readonly IMotionRules _rules;
    private readonly IStateCompression _states;
    private readonly IMotionStore? _keeper;
    private readonly AuthorityOptions _options;
    private readonly SessionTable _sessions;
    private readonly RandomSource _random;
    private readonly PeerStates _places;
    private readonly CloserLooks _looks;
    private readonly Overseer _overseer;
    private readonly InterestManager _crowd;
    private readonly Session?[] _byHandle;
    private readonly byte[] _state;
    private readonly byte[] _look;
    private readonly byte[] _records = new byte[4096];
    private readonly byte[] _frame = new byte[4096 + MotionSnapshotCodec.OverheadBytes];
    private long _frameNumber;
    private long _frameTick;
    private long _nowMs;
    private long _takenMs;

    public MotionHost(
        IMotionRules rules,
        AuthorityOptions options,
        SessionTable sessions,
        Conduct conduct,
        PeerStates places,
        RandomSource random
    )
    {
        _random = random;
        Id = (uint)random.Next(int.MaxValue);
        _rules = rules;
        _states = UncompressedStates.Of(rules);
        _keeper = rules as IMotionStore;
        _options = options;
        _sessions = sessions;
        _places = places;
        _looks = new CloserLooks(options, rules.TickRateHz, sessions, random);
        places.Asked = Look;
        _overseer = new Overseer(options, rules.TickRateHz, conduct, _looks);
        if (options.Authority == AuthorityMode.Hybrid)
            Witnesses = new WitnessHost(rules, options, random, sessions, conduct, _overseer, DrawInSight);
        // At most one frame for each tick of the motion.
        FramePeriod = Math.Max(
            (options.TickRateHz + rules.TickRateHz - 1) / rules.TickRateHz,
            options.Authority == AuthorityMode.Server ? 1 : options.TickRateHz / options.HybridSnapshotRateHz
        );
        var rate = Math.Max(1, options.TickRateHz / FramePeriod);
        _crowd = new InterestManager(
            options.Crowd with
            {
                Capacity = options.SessionsMax,
                TickRateHz = rate,
                NearRateHz = Math.Min(options.Crowd.NearRateHz, rate),
                FarRateHz = Math.Min(options.Crowd.FarRateHz, rate),
                LookAroundTicks = rate,
                OnRequest = options.Authority != AuthorityMode.Server,
                LookBytes = _states.LookBytes,
            }
        );
        _byHandle = new Session?[options.SessionsMax + 1];
        _state = new byte[rules.StateSizeBytes];
        _look = new byte[_states.LookBytes];
    }

    /// <summary>Tells its handles from those of other zones and of earlier starts.</summary>
    public uint Id { get; }

    /// <summary>Null: the world has none.</summary>
    public WitnessHost? Witnesses { get; }

    /// <summary>Whether somebody is sent motion snapshots.</summary>
    public bool IsAsked { get; private set; }

    /// <summary>Ticks from one motion snapshot to the next.</summary>
    public int FramePeriod { get; }

    /// <summary>Whether the server is auditing every step of an accused or sanctioned player.</summary>
    public bool IsWatching(long nowMs) => _looks.IsWatching(nowMs);

    /// <summary>States accepted and refused since start.</summary>
    public long Accepted { get; private set; }

    public long Rejected { get; private set; }

    public long FramesSent { get; private set; }

    public int Bodies => _crowd.Count;

    /// <summary>Gives a connected session its place; it is seen once it has sent a state.</summary>
    /// <param name="session">The player's.</param>
    /// <param name="before">As which the player was seen until it crossed a border; its body is taken over.</param>
    public void Join(Session session, Session? before = null)
    {
        var handle = before?.Handle ?? 0;
        if (session.Handle != 0 || (handle == 0 && !_crowd.TryJoin(out handle)))
            return;
        if (before is not null)
            before.Handle = 0;
        _crowd.ClearView(handle);
        session.Handle = handle;
        session.LookedAroundMs = 0;
        session.ChargedBytes = session.Connection?.BytesQueued ?? 0;
        _byHandle[handle] = session;
        if (session.LastState.Length > 0)
            Place(session);
    }

    /// <summary>Called for players of other zones that a local viewer can see only through the server.</summary>
    public Action<PeerId>? GhostWanted { get; set; }

    /// <summary>Asks a player for more of its movement, since somebody in another zone sees it by truth only.</summary>
    public void Look(PeerId peer, long nowMs)
    {
        if (_sessions.Find(peer) is { Connection: not null } session)
            _looks.Look(session, nowMs);
    }

    /// <summary>Shows a player of another zone, who has no connection here.</summary>
    public void Show(Session ghost, ReadOnlySpan<byte> state)
    {
        ghost.LastState = state.ToArray();
        if (ghost.Handle == 0)
            Join(ghost);
        else
            Place(ghost);
    }

    /// <summary>Takes the session out of everybody's sight; its last state is kept for a resume.</summary>
    public void Leave(Session session)
    {
        if (session.Handle == 0)
            return;
        _byHandle[session.Handle] = null;
        _crowd.Leave(session.Handle);
        _places.Remove(session.Peer);
        session.Handle = 0;
    }

    public bool TryPosition(Session session, out int x, out int y, out int z)
    {
        x = y = z = 0;
        return session.Handle != 0 && TryPosition(session.Handle, out x, out y, out z);
    }

    /// <summary>The crowd looks at x and z only. A flat game's y lies there as z, and is turned back here.</summary>
    private bool TryPosition(ushort handle, out int x, out int y, out int z) =>
        _rules.IsFlat
            ? _crowd.TryPosition(handle, out x, out z, out y)
            : _crowd.TryPosition(handle, out x, out y, out z);

    /// <summary>Checks what all sessions have sent since the last time.</summary>
    public void TakeStates(Database db, long nowMs)
    {
        _takenMs = nowMs;
        foreach (var session in _sessions.All)
            TakeStates(session, db, nowMs);
    }

    /// <summary>The game's rules ask where somebody is: they will again.</summary>
    private void Look(PeerId peer) => Look(peer, _nowMs);

    /// <summary>
    /// A session has a connection: its next state is judged from where truth has it, with the time since then.
    /// </summary>
    /// <param name="session">The session.</param>
    /// <param name="db">Truth's tables.</param>
    /// <param name="knownMs">Until when truth knew of the peer, where this is the first connection since truth
    /// started.</param>
    public void Attach(Session session, Database db, long knownMs)
    {
        // What is still queued is of the connection before.
        while (session.MotionStates.TryTake(out _, _state)) { }

        session.WasAway = true;
        session.Watch = null;
        session.Witnessed = null;
        session.Lead = default;
        if (session.LastState.Length > 0)
            return;
        session.AcceptedMs = knownMs;
        session.Pace = new TickPace(_rules.TickRateHz, knownMs);
        if (_keeper is not null && _keeper.TryStart(session.Peer, db, _state))
            session.LastState = _state.AsSpan().ToArray();
    }

    /// <summary>Checks what one session has sent since the last time.</summary>
    public void TakeStates(Session session, Database db, long nowMs)
    {
        _nowMs = nowMs;
        _rules.BeginTick(nowMs);
        while (session.MotionStates.TryTake(out var tick, _state))
        {
            // A client that begins anew counts its ticks anew.
            if (session.WasAway && tick <= session.LastTick)
                session.LastTick = 0;
            if (Take(session, tick, db, nowMs))
                session.WasAway = false;
        }
    }

    /// <summary>
    /// Before an action runs: it says where its sender was, which is checked like every other state, behind those that
    /// came before it. One that breaks the rules is not believed: the reducer finds the sender where truth had it.
    /// </summary>
    public void TakeAction(Session session, ReadOnlySpan<byte> actionRequest, Database db, long nowMs)
    {
        // A calm world skips ticks. Its reducers still find the others where they said they were a tick ago.
        if (nowMs - _takenMs > 1_000 / _options.TickRateHz)
            TakeStates(db, nowMs);
        TakeStates(session, db, nowMs);
        if (
            ActionRequestView.TryRead(actionRequest, out var action) != VerifyError.None
            || action.State.Length != _state.Length
        )
        {
            return;
        }

        action.State.CopyTo(_state);
        Take(session, action.Tick, db, nowMs);
    }

    /// <summary>
    /// A neighbour, or a person, says that somebody near breaks the rules; or a juror says what it saw.
    /// </summary>
    public void TakeVote(Session voter, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (
            Vote.TryRead(payload, out var vote) != VerifyError.None
            || vote!.Offence > (byte)Offence.Reported
            || _sessions.Find(vote.Peer) is not { } accused
            || accused == voter
            || !Sees(voter, accused)
        )
        {
            return;
        }

        var couldSee = _sessions
            .All.Where(other => other != accused && Sees(other, accused))
            .Select(other => other.Peer);
        if (vote.Offence != (byte)Offence.Reported)
            _overseer.Accuse(voter, accused, (Offence)vote.Offence, couldSee, nowMs);
        else if (vote.Reason.Length == 0)
            _overseer.Testify(voter, accused, vote.IsInnocent, nowMs);
        else
            Ask(_overseer.Report(voter, accused, vote.Reason, couldSee, nowMs), voter, accused);
    }

    /// <summary>Asks the jurors, who can see a reported player, to vote.</summary>
    private void Ask(IReadOnlyList<PeerId>? jurors, Session reporter, Session accused)
    {
        if (jurors is null)
        {
            reporter.Send(
                Kind.Refusal,
                new Refusal
                {
                    Code = RefusalCode.RateLimited,
                    Text = $"{accused.Name} is reported already, or you have reported too many in this hour.",
                }.ToArray()
            );
            return;
        }

        var question = new Vote { Peer = accused.Peer, Offence = (byte)Offence.Reported }.ToArray();
        foreach (var juror in jurors)
            _sessions.Find(juror)?.Send(Kind.Vote, question);
    }

    /// <summary>Somebody who has to leave; null: nobody has.</summary>
    public Session? TakeRemoved() => _overseer.TakeRemoved();

    /// <summary>See <see cref="Overseer.Noted"/>.</summary>
    public void Noted(Session session, int? hitAfterMs, bool? couldKnow, long nowMs) =>
        _overseer.Noted(session, hitAfterMs, couldKnow, nowMs);

    /// <summary>Not at the edge of sight: such a witness is soon gone, and knows too few blocks.</summary>
    private Session? DrawInSight(Session player) =>
        player.Handle != 0
        && _crowd.AttendedCount(player.Handle) is > 0 and var count
        && _byHandle[_crowd.Attended(player.Handle, _random.Next(count))] is { } other
        && IsWithin(_options.Crowd.SightBlocks * 3 / 4, player, other)
            ? other
            : null;

    private bool Sees(Session one, Session other) => IsWithin(_options.Crowd.SightBlocks, one, other);

    private bool IsWithin(int blocks, Session one, Session other) =>
        TryPosition(one, out var x, out var y, out var z)
        && TryPosition(other, out var otherX, out var otherY, out var otherZ)
        && new Position(x, y, z).IsWithin(blocks * 256, new Position(otherX, otherY, otherZ));

    /// <summary>Judges the state in the buffer; true: it is where the session is now.</summary>
    private bool Take(Session session, uint tick, Database db, long nowMs)
    {
        if (session.LastState.Length == 0)
        {
            session.LastState = _state.AsSpan().ToArray();
            Accept(session, tick, nowMs);
            return true;
        }

        // Late and repeated states happen and are nobody's fault.
        if (tick <= session.LastTick)
            return false;
        // The first state of a client numbers ticks in its own way; truth's clock says how many may have passed.
        var isFirst = session.LastTick == 0;
        var ticks = isFirst
            ? TicksSince(session.AcceptedMs, nowMs) + (_rules.TickRateHz / FirstSlackParts)
            : (int)Math.Min(tick - session.LastTick, int.MaxValue);
        var isSilent = ticks > SilenceSecondsMax * _rules.TickRateHz;
        var maySilence = _options.Authority != AuthorityMode.Server || session.WasAway;
        if (!isFirst && ((isSilent && !maySilence) || !session.Pace.TryTake(ticks, nowMs, session.WasAway)))
        {
            // Its clock jumped or runs too fast: it stays where it is, and counts on from here.
            session.LastTick = tick;
            _overseer.Saw(session, tick, Verdict.Ignore, nowMs);
            Reject(session, tick, RefusalCode.BadTime, "movement ticks run faster than time", nowMs);
            return false;
        }

        // What the rules cannot judge is believed: they know why, and it is not the player's fault.
        var verdict = _rules.Check(session.LastState, _state, ticks, db);
        if (verdict.Kind == VerdictKind.Reject && session.Corrections?.TryFollow(_state, _rules, db, nowMs) == true)
            verdict = Verdict.Accept;
        _overseer.Saw(session, tick, verdict, nowMs);
        if (verdict.Kind == VerdictKind.Reject)
        {
            session.LastTick = isFirst ? tick : session.LastTick;
            Reject(session, tick, RefusalCode.Rejected, verdict.Reason, nowMs);
            return false;
        }

        _state.CopyTo(session.LastState, 0);
        Accept(session, tick, nowMs);
        return true;
    }

    /// <summary>Keeps where the session stands, if it moved since it was kept.</summary>
    public void Keep(Session session, Truth truth, long nowMs)
    {
        if (_keeper is null || !session.MovedSinceKept || session.LastState.Length == 0)
            return;
        session.MovedSinceKept = false;
        _keeper.Keep(truth, session.Peer, session.LastState, nowMs);
    }

    /// <summary>Sends each session its visible players and their motion. Outboxes are not flushed here.</summary>
    public void Broadcast(long tick, long nowMs)
    {
        _frameNumber++;
        // Clients play frames back at the motion's rate, and ignore one whose tick has not risen.
        _frameTick = Math.Max(_frameTick + 1, tick * _rules.TickRateHz / _options.TickRateHz);
        IsAsked = _options.Authority == AuthorityMode.Server;
        _looks.Draw(nowMs);
        _overseer.Tick(_sessions.All, nowMs);
        foreach (var session in _byHandle)
        {
            if (session is not null && session.Connection is { } connection)
                Broadcast(session, connection, _frameTick, nowMs);
        }
    }

    private void Broadcast(Session session, Connection connection, long tick, long nowMs)
    {
        if (LookAround(session, nowMs))
            SendNeighbours(session);
        var viewer = session.Handle;
        var queued = connection.BytesQueued;
        var (charged, isServer) = (session.ChargedBytes, _options.Authority == AuthorityMode.Server);
        session.ChargedBytes = queued;
        if (!isServer)
            TakeMissingPlayers(session, nowMs);
        if (!isServer && session.MissingPlayersUntilMs == 0)
            return;
        IsAsked = true;

        _crowd.Charge(viewer, (int)Math.Clamp(queued - charged, 0, int.MaxValue));
        var written = _crowd.Compose(viewer, MotionSnapshotCodec.WireOverheadBytes, _records);
        if (written == 0)
            return;
        _crowd.TryPosition(viewer, out var x, out _, out var z);
        var length = MotionSnapshotCodec.Write(
            _frame,
            (uint)tick,
            MotionRecord.CellOf(x),
            MotionRecord.CellOf(z),
            _records.AsSpan(0, written)
        );
        queued = connection.BytesQueued;
        session.Send(Kind.Snapshot, _frame.AsSpan(0, length));
        FramesSent++;
        // The crowd took its own bytes from the budget; what others queue meanwhile is charged at the next frame.
        session.ChargedBytes += Math.Min(
            connection.BytesQueued - queued,
            MotionSnapshotCodec.WireOverheadBytes + written
        );
    }

    /// <summary>
    /// Updates the session's relevant set. If the server sends no movement, a client that has reported its position
    /// gets its neighbours with the answer to its ping. Newcomers become visible sooner.
    /// </summary>
    private bool LookAround(Session session, long nowMs)
    {
        if (_options.Authority == AuthorityMode.Server)
            return _crowd.LookAround(session.Handle, _frameNumber);
        var sinceMs = nowMs - session.LookedAroundMs;
        if (
            !_crowd.TryPosition(session.Handle, out _, out _, out _)
            || (
                _crowd.AttendedCount(session.Handle) > 0
                && sinceMs < (session.LooksSoon ? LookAroundMs : LookAroundMsMax)
            )
        )
        {
            return false;
        }

        var isNew = session.LookedAroundMs == 0;
        session.LookedAroundMs = nowMs;
        session.LooksSoon = false;
        var changed = _crowd.LookAround(session.Handle);
        if (!isNew)
            return changed;
        foreach (var handle in _crowd.Entered)
        {
            if (_byHandle[handle] is { } other)
                other.LooksSoon = true;
        }

        return changed;
    }

    private void SendNeighbours(Session session)
    {
        var peers = ImmutableArray.CreateBuilder<Neighbour>(_crowd.Entered.Length);
        foreach (var handle in _crowd.Entered)
        {
            if (_byHandle[handle] is { } other && TryPosition(handle, out var x, out var y, out var z))
            {
                peers.Add(
                    new Neighbour
                    {
                        Peer = other.Peer,
                        Name = other.Name,
                        Handle = handle,
                        X = x,
                        Y = y,
                        Z = z,
                    }
                );
            }
        }

        session.Send(
            Kind.Neighbours,
            new Neighbours { Peers = peers.DrainToImmutable(), Left = [.. _crowd.Left] }.ToArray()
        );
    }

    /// <summary>
    /// When peers carry movement, the server sends the players that the viewer does not get from the mesh.
    /// </summary>
    private void TakeMissingPlayers(Session session, long nowMs)
    {
        if (session.MissingPlayers is { } missingPlayers)
        {
            session.MissingPlayers = null;
            session.MissingPlayersUntilMs = nowMs + MissingPlayersMs;
            _crowd.SetWanted(session.Handle, missingPlayers);
            foreach (var handle in missingPlayers)
            {
                if (handle >= _byHandle.Length || _byHandle[handle] is not { } other)
                    continue;
                if (other.Id == 0)
                    GhostWanted?.Invoke(other.Peer);
                else
                    _looks.Look(other, nowMs);
            }
        }
        else if (session.MissingPlayersUntilMs != 0 && session.MissingPlayersUntilMs < nowMs)
        {
            session.MissingPlayersUntilMs = 0;
            _crowd.SetWanted(session.Handle, []);
        }
    }

    private int TicksSince(long thenMs, long nowMs) =>
        (int)Math.Clamp((nowMs - thenMs) * _rules.TickRateHz / 1000, 1, int.MaxValue / 2);

    private void Accept(Session session, uint tick, long nowMs)
    {
        session.LooksSoon = true;
        session.LastTick = tick;
        session.AcceptedMs = nowMs;
        session.MovedSinceKept = true;
        Accepted++;
        Place(session);
        Witnesses?.Told(session, nowMs);
        // Newcomers are watched.
        if (session.LookedAtUntilMs == 0)
            _looks.Look(session, nowMs);
    }

    private void Place(Session session)
    {
        if (session.Handle == 0)
            return;
        _places.Set(session.Peer, session.LastState);
        var position = _rules.Position(session.LastState);
        _states.Pack(session.LastState, _look);
        if (_rules.IsFlat)
            position = new Position(position.X, position.Z, position.Y);
        _crowd.Place(session.Handle, position.X, position.Y, position.Z, _look);
    }

    /// <summary>
    /// Soft correction: a refusal with the reason and the last good state, as a reflex without a sender, from which the
    /// client goes on.
    /// </summary>
    private void Reject(Session session, uint tick, RefusalCode code, string reason, long nowMs)
    {
        Rejected++;
        session.RejectedStates++;
        ServerMeter.RejectedStates.Add(1);
        if (nowMs - session.CorrectedMs < CorrectionIntervalMs)
            return;
        session.CorrectedMs = nowMs;
        // Only these count as faults, so nobody can earn jumps back without end.
        if (code == RefusalCode.Rejected)
            (session.Corrections ??= new SentCorrections()).Add(session.LastState, nowMs);
        _overseer.Corrected(session, code, reason, nowMs);
        session.Send(
            Kind.Refusal,
            new Refusal
            {
                Code = code,
                Sequence = tick,
                Text = reason,
            }.ToArray()
        );
        session.Connection?.Send(Kind.Motion, session.LastTick, session.LastState);
    }
}
