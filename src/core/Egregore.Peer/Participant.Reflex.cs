using Egregore.Immunity;
using Egregore.Immunity.Detectors;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Crowds;

namespace Egregore.Peer;

// Reflex states: the participant's own go out, the neighbours' are judged by the same rules and played back.
public sealed partial class Participant
{
    private readonly Dictionary<PeerId, Neighbour> _neighbours = [];
    private readonly List<Neighbour> _order = [];
    private readonly byte[] _signedState;
    private uint _reflexTick;
    private ReflexPosition? _toldTruth;
    private long _toldTruthMs;
    private long _turn;
    private bool _isTurnNew;
    private bool _isTurnTaken;
    private int _restTicks;
    private uint _attendEvery = 1;
    private uint _attendUntil;
    private long _attendTurn;
    private int _attendTogether = 1;
    private readonly byte[] _gatheredStates;
    private int _gathered;

    /// <summary>
    /// How long a neighbour's states are under way until they are here, milliseconds; 0: unknown. The other
    /// half of a way by truth is taken to be as long as this one.
    /// </summary>
    public double LagMs(Neighbour neighbour) =>
        neighbour.Path switch
        {
            NeighbourPath.Direct => Math.Max(0, neighbour.DirectRttMs / 2),
            NeighbourPath.Relay or NeighbourPath.Truth => Math.Max(0, TruthRttMs),
            _ => 0,
        };

    /// <summary>Those who are near, in the order in which they were met.</summary>
    public IReadOnlyList<Neighbour> Neighbours => _order;

    /// <summary>The tick of the newest own state.</summary>
    public uint ReflexTick => _reflexTick;

    /// <summary>
    /// The participant's next movement state. Goes to those who attend, by the world's authority: to truth at every
    /// tick, or to peers at every tick and to truth thinned, in a mesh world only while the participant moves.
    /// </summary>
    /// <param name="state">One state of the game, of the size that its rules say.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="mayWait">
    /// Others foresee that state by the game's rule: it may travel with the next ones.
    /// </param>
    public void SendReflex(ReadOnlySpan<byte> state, long nowMs, bool mayWait = false)
    {
        if (state.Length != _rules.StateSizeBytes)
        {
            throw new ArgumentException(
                $"a state has {_rules.StateSizeBytes} bytes, not {state.Length}",
                nameof(state)
            );
        }

        // What does not follow from the state before was truth's or the game's doing: the player was put somewhere. It
        // begins a new chain, so that nobody can take it for a step.
        if (_reflexTick > 0 && (WasPut || _rules.CheckAnywhere(_signedState, state, 1).Kind == VerdictKind.Reject))
            BeginChain();
        WasPut = false;

        state.CopyTo(_signedState);
        var tick = ++_reflexTick;
        _past.TryAppend(tick, state);
        var position = _rules.Position(state);
        var place = new MeshPosition(position.X, position.Y, position.Z);
        _restTicks = place == _mesh.Position ? _restTicks + 1 : 0;
        _mesh.Position = place;
        Cache.States.Set(Self, state);
        if (Authority != AuthorityMode.Server)
            _mesh.SendReflex(tick, state, nowMs, mayWait);
        if (TruthLive && IsForTruth(tick, position, nowMs))
        {
            _toldTruth = position;
            _toldTruthMs = nowMs;
            TellTruth(tick, state);
            PingTruth(nowMs);
        }

        _isTurnTaken = IsTurn;
        if (Authority != AuthorityMode.Server)
            GiveAccount(nowMs);
    }

    /// <summary>
    /// Whether this is the moment to tell truth what can wait. All players do that at truth's full seconds: many
    /// messages at once cost truth a fifth of what they cost one by one.
    /// </summary>
    internal bool IsTurn { get; private set; }

    private void AwaitTurn(long nowMs)
    {
        var turn = (nowMs + TruthOffsetMs) / TurnMs;
        _isTurnNew = turn != _turn;
        _turn = turn;
        if (_isTurnNew)
            _isTurnTaken = false;
        IsTurn = _isTurnNew || (IsTurn && !_isTurnTaken);
    }

    /// <summary>
    /// Truth is told each step where it decides, else a place now and then, and for a while as often as it asked. It
    /// also hears soon where the participant came to rest: that is where a new connection begins.
    /// </summary>
    private bool IsForTruth(uint tick, ReflexPosition position, long nowMs) =>
        Authority == AuthorityMode.Server
        || _toldTruth is null
        || (tick <= _attendUntil && IsAttended(nowMs))
        // A border may run between any two cells.
        || (World.ZoneCells > 0 && Cell.Of(position, _rules.IsFlat) != Cell.Of(_toldTruth.Value, _rules.IsFlat))
        // Others may build where somebody stood, and not where it stands, as soon as truth knows it.
        || (_restTicks == RestTicks && position != _toldTruth)
        || (
            IsTurn
            && (
                (_restTicks >= RestTicks && position != _toldTruth)
                || (
                    IsDue(_toldTruthMs, _options.PlaceMs, nowMs)
                    && (Authority == AuthorityMode.Hybrid || position != _toldTruth)
                )
            )
        );

    /// <summary>Those of whom truth wants some steps only send them at the same moments, too.</summary>
    private bool IsAttended(long nowMs)
    {
        if (_attendEvery == 1)
            return true;
        var turn = (nowMs + TruthOffsetMs) * _rules.TickRateHz / (1_000 * _attendEvery);
        if (turn == _attendTurn)
            return false;
        _attendTurn = turn;
        return true;
    }

    /// <summary>Turns come at full seconds, and no two of them are quite as long.</summary>
    private static bool IsDue(long lastMs, int everyMs, long nowMs) => nowMs - lastMs >= everyMs - (TurnMs / 2);

    /// <summary>Sends the state, or keeps it until as many are there as truth wants together.</summary>
    private void TellTruth(uint tick, ReadOnlySpan<byte> state)
    {
        if (_gathered == 0 && (tick > _attendUntil || _attendTogether == 1))
        {
            SendToTruth(Kind.Reflex, tick, state);
            return;
        }

        state.CopyTo(_gatheredStates.AsSpan(_gathered++ * state.Length));
        if (_gathered < _attendTogether && tick < _attendUntil)
            return;
        SendToTruth(Kind.Reflex, tick, _gatheredStates.AsSpan(0, _gathered * state.Length));
        _gathered = 0;
    }

    private VerifyError Attended(in AttendView wish)
    {
        // What is gathered goes on with the next tick, unless that is not told.
        if (wish.Every > 1)
            _gathered = 0;
        _attendTogether = wish.Every > 1 ? 1 : Math.Clamp((int)wish.Together, 1, ProtocolLimits.StatesTogetherMax);
        _attendEvery = Math.Max(1u, wish.Every);
        _attendUntil = _reflexTick + wish.Ticks;
        return VerifyError.None;
    }

    /// <summary>The neighbour of that id, or null.</summary>
    public Neighbour? FindNeighbour(PeerId peer) => _neighbours.GetValueOrDefault(peer);

    /// <summary>Whether the newest step has not gone to everybody yet.</summary>
    internal bool IsStepWaiting => _mesh.IsReflexWaiting;

    /// <summary>
    /// Steps that waited for each other count as if each had come by itself; so no more may have waited than
    /// <see cref="MeshOptions.ReflexTogether"/>.
    /// </summary>
    private void ReceiveReflexes(PeerId from, uint tick, ReadOnlySpan<byte> states, long nowMs)
    {
        var size = _rules.StateSizeBytes;
        var count = (uint)(states.Length / size);
        if (
            count == 0
            || count > _mesh.Options.ReflexTogether
            || tick < count
            || states.Length % size != 0
            || MeetNeighbour(from, nowMs) is not { } neighbour
        )
        {
            Stats.ReflexRefused++;
            return;
        }

        for (var waited = count; waited-- > 0; states = states[size..])
            ReceiveReflex(neighbour, tick - waited, states[..size], nowMs - (waited * 1_000 / _rules.TickRateHz));
    }

    private void ReceiveReflex(Neighbour neighbour, uint tick, ReadOnlySpan<byte> state, long nowMs)
    {
        var from = neighbour.Peer;
        neighbour.Chain.Add(tick, state);
        if (IsBelied(neighbour, tick, nowMs))
        {
            // Truth and others say where it is, until it behaves.
            Watch(neighbour, tick, Verdict.Ignore, nowMs);
            return;
        }

        if (!Follows(neighbour, tick))
        {
            neighbour.Watch = null;
            if (IsOutOfReach(neighbour, state, nowMs))
            {
                neighbour.Doubted++;
                return;
            }

            // Others who hear it count its ticks as it does, but what they say is no state to judge the next one by.
            if (neighbour.Path != NeighbourPath.Hearsay || tick <= neighbour.Track.NewestTick)
                neighbour.Track.Clear();
        }
        else
        {
            var verdict = Judge(neighbour, tick, state, nowMs);
            switch (verdict.Kind)
            {
                case VerdictKind.Reject:
                    // Soft correction: what breaks the rules is not shown; the neighbour stays where the rules last had
                    // it.
                    neighbour.Rejected++;
                    neighbour.LastRejection = verdict.Reason;
                    neighbour.RejectedAtMs = nowMs;
                    AskForAccount(neighbour, tick, nowMs);
                    return;
                case VerdictKind.Accept:
                    neighbour.Accepted++;
                    break;
                default:
                    neighbour.Unjudged++;
                    break;
            }
        }

        neighbour.Know(state, nowMs);
        Cache.States.Set(from, state);
        neighbour.CrowdWaits = false;
        neighbour.Path = _mesh.IsLinked(from, LinkKind.Direct) ? NeighbourPath.Direct : NeighbourPath.Relay;
        neighbour.MeshAtMs = neighbour.HeardItselfMs = nowMs;
        neighbour.Track.Add(tick, state, nowMs);
    }

    /// <summary>Whether a neighbour's own word is not taken, although each step obeys the rules.</summary>
    private bool IsBelied(Neighbour neighbour, uint tick, long nowMs)
    {
        if (!TruthLive || neighbour.Watch is not { } watch)
            return false;
        if (watch.IsGuilty(Offence.Withholding))
        {
            (neighbour.LastRejection, neighbour.RejectedAtMs) = ("signs other movement than it sends, or none", nowMs);
            AskForAccount(neighbour, tick, nowMs);
            return true;
        }

        // It may be the line's fault: nothing is held against it.
        return watch.IsGuilty(Offence.Delay);
    }

    private Verdict Judge(Neighbour neighbour, uint tick, ReadOnlySpan<byte> state, long nowMs)
    {
        var track = neighbour.Track;
        var told = tick - track.NewestTick;
        if (neighbour.Watch?.IsGuilty(Offence.Pace) is true)
        {
            // Whose clock runs too fast comes no farther than time does.
            Watch(neighbour, tick, Verdict.Ignore, nowMs);
            // A tenth of a tick more: on clocks of whole milliseconds, honest ticks come a little early, too.
            var passed = (uint)Math.Max(0, (((nowMs - track.NewestAtMs) * _rules.TickRateHz) + 100) / 1_000);
            return
                passed == 0
                || _rules.Check(track.Newest, state, (int)Math.Min(told, passed), Cache.Db)
                    is { Kind: VerdictKind.Reject }
                ? Verdict.Reject("more movement than time")
                : Verdict.Accept;
        }

        // The sender counts its own ticks: after a gap they reach no farther than the time that passed.
        var ticks = (int)Math.Min(told, (uint)Math.Max(_rules.TickRateHz, TicksSince(neighbour, nowMs)));
        var verdict = _rules.Check(track.Newest, state, ticks, Cache.Db);
        // What the neighbour has dug or built may be on its way here.
        if (verdict.Kind != VerdictKind.Reject)
            neighbour.DoubtedSinceMs = null;
        else
            neighbour.DoubtedSinceMs ??= nowMs;
        var counts =
            verdict.Kind != VerdictKind.Reject
            || (nowMs - neighbour.DoubtedSinceMs >= RowsLateMs && !neighbour.IsCleared);
        Watch(neighbour, tick, counts ? verdict : Verdict.Ignore, nowMs);
        return verdict;
    }

    /// <summary>Looks at a neighbour's stream, and tells truth if no honest player's looks so.</summary>
    private void Watch(Neighbour neighbour, uint tick, in Verdict verdict, long nowMs)
    {
        if (!_mesh.IsLinked(neighbour.Peer, LinkKind.Direct))
        {
            neighbour.Watch = null;
            return;
        }

        neighbour.Watch ??= new Watch(_rules.TickRateHz, ActionsPerSecond, nowMs);
        Accuse(neighbour, neighbour.Watch.State(tick, verdict, nowMs));
    }

    private void Accuse(Neighbour neighbour, Offence? offence)
    {
        if (offence is null)
            return;
        Stats.Votes++;
        Report(Kind.Vote, Encode(new Vote { Peer = neighbour.Peer, Offence = (byte)offence }));
    }

    /// <summary>
    /// Whether the state continues the track, and is not the first one, or the first after truth's frames, or one of a
    /// life that began anew.
    /// </summary>
    private bool Follows(Neighbour neighbour, uint tick) =>
        !neighbour.Track.IsEmpty
        && neighbour.Path is not (NeighbourPath.Truth or NeighbourPath.Hearsay)
        && tick > neighbour.Track.NewestTick - Math.Min(neighbour.Track.NewestTick, RestartTicks);

    /// <summary>A tick so far behind the newest one is no late message but a new count.</summary>
    private uint RestartTicks => (uint)(2 * _rules.TickRateHz);

    /// <summary>
    /// A state that no state of the same count came before is judged by what else is known: where truth, or the peer
    /// itself, last had it, and how far the rules let a body come since. What is farther is not shown, but held against
    /// nobody, since truth may have moved the body and what it says comes late. Of whom nothing was known for
    /// <see cref="ParticipantOptions.NeighbourForgetMs"/> nothing is evidence.
    /// </summary>
    private bool IsOutOfReach(Neighbour neighbour, ReadOnlySpan<byte> state, long nowMs) =>
        nowMs - neighbour.KnownAtMs < _options.NeighbourForgetMs
        && _rules.Check(neighbour.Known, state, TicksSince(neighbour, nowMs), Cache.Db).Kind == VerdictKind.Reject;

    /// <summary>The same for a place that others tell, which is rounded: a body may seem to touch a wall.</summary>
    private bool IsFarOff(Neighbour neighbour, ReadOnlySpan<byte> state, long nowMs) =>
        nowMs - neighbour.KnownAtMs < _options.NeighbourForgetMs
        && _rules.CheckAnywhere(neighbour.Known, state, TicksSince(neighbour, nowMs)).Kind == VerdictKind.Reject;

    /// <summary>
    /// Ticks since the neighbour's whereabouts were known, with two seconds for the way there and for frames that come
    /// once a second.
    /// </summary>
    private int TicksSince(Neighbour neighbour, long nowMs) =>
        (int)((Math.Clamp(nowMs - (neighbour.KnownAtMs ?? nowMs), 0, ReachMsMax) + 2_000) * _rules.TickRateHz / 1_000);

    /// <summary>Truth's rows are here after so long: what is against the rules for longer is held against the
    /// neighbour.</summary>
    private const int RowsLateMs = 1_000;

    private const int TurnMs = 1_000;

    /// <summary>Whoever has not moved for so long has come to rest, ticks.</summary>
    private int RestTicks => _rules.TickRateHz / 5;

    /// <summary>Actions go to truth, which counts them.</summary>
    private const int ActionsPerSecond = 1_000;

    /// <summary>Gaps are judged as if they were at most an hour: rules need not reckon with more.</summary>
    private const int ReachMsMax = 3_600_000;

    /// <summary>
    /// Truth names who comes near, with its place where it knows one: what was known before was of another stay,
    /// perhaps of another life.
    /// </summary>
    private void Introduced(Neighbour neighbour, in Wire.Neighbour introduction, long nowMs)
    {
        if (_rules is not ICrowdStates || introduction is { X: 0, Y: 0, Z: 0 })
        {
            neighbour.KnowNothing();
            return;
        }

        Span<byte> look = stackalloc byte[_crowd.LookBytes];
        look.Clear();
        _crowd.Unpack(new ReflexPosition(introduction.X, introduction.Y, introduction.Z), look, _crowdState);
        neighbour.Know(_crowdState, nowMs);
    }

    /// <summary>
    /// Truth's view of those near: judged by truth already, and only used where the mesh brings nothing.
    /// </summary>
    private VerifyError ReceiveCrowd(ReadOnlySpan<byte> payload, long nowMs)
    {
        if (CrowdFrameView.TryRead(payload, out var frame) is var error && error != VerifyError.None)
            return error;
        _crowdReader.Begin(frame.CellX, frame.CellZ);
        while (_crowdReader.TryNext(frame.States, out var record))
        {
            if (!_handles.TryGetValue(record.Handle, out var peer) || MeetNeighbour(peer, nowMs) is not { } neighbour)
            {
                continue;
            }

            _crowd.Unpack(new ReflexPosition(record.X, record.Y, record.Z), record.Look, _crowdState);
            neighbour.Know(_crowdState, nowMs);
            neighbour.CrowdTick = frame.Tick;
            neighbour.CrowdWaits = true;
            ShowCrowdState(neighbour, nowMs);
        }

        return _crowdReader.IsWhole ? VerifyError.None : VerifyError.VectorOutOfBounds;
    }

    /// <summary>
    /// Shows what truth said last of a neighbour, where the neighbour itself is not heard. Truth does not say it again.
    /// </summary>
    private void ShowCrowdState(Neighbour neighbour, long nowMs)
    {
        if (!neighbour.CrowdWaits || nowMs - neighbour.MeshAtMs < PeersYieldMs)
            return;
        neighbour.CrowdWaits = false;
        if (neighbour.Path != NeighbourPath.Truth)
        {
            // Truth counts its own ticks, the peer its own: the playback starts anew.
            neighbour.Track.Clear();
            neighbour.Path = NeighbourPath.Truth;
        }

        neighbour.Track.Add(neighbour.CrowdTick, neighbour.Known, nowMs);
        Cache.States.Set(neighbour.Peer, neighbour.Known);
    }

    private Neighbour? MeetNeighbour(PeerId peer, long nowMs)
    {
        if (_neighbours.TryGetValue(peer, out var neighbour))
        {
            neighbour.HeardAtMs = nowMs;
            return neighbour;
        }

        if (peer == Self || _removed.Contains(peer) || _neighbours.Count >= _options.NeighboursMax)
            return null;
        neighbour = new Neighbour(peer, _rules.StateSizeBytes, 1000.0 / _rules.TickRateHz) { HeardAtMs = nowMs };
        _neighbours[peer] = neighbour;
        _order.Add(neighbour);
        return neighbour;
    }

    /// <summary>
    /// Forgets who was silent for long. Whoever truth has in sight may be: it says nothing of those who stand still,
    /// and tells when they leave.
    /// </summary>
    private void ForgetNeighbours(long nowMs)
    {
        for (var i = _order.Count - 1; i >= 0; i--)
        {
            var neighbour = _order[i];
            ShowCrowdState(neighbour, nowMs);
            if (!neighbour.IsInSight && nowMs - neighbour.HeardAtMs >= _options.NeighbourForgetMs)
                Forget(neighbour);
        }
    }

    private void Forget(Neighbour neighbour)
    {
        _neighbours.Remove(neighbour.Peer);
        _order.Remove(neighbour);
        Cache.States.Remove(neighbour.Peer);
    }

    /// <summary>Truth no longer says who is in sight: from now on silence counts.</summary>
    private void LoseSight(long nowMs)
    {
        _crowdReader.Clear();
        foreach (var neighbour in _order)
        {
            if (!neighbour.IsInSight)
                continue;
            neighbour.IsInSight = false;
            neighbour.HeardAtMs = nowMs;
        }
    }
}
