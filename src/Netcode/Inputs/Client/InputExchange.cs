using Egregore.Immunity;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Peer;

/// <summary>The state of the exchange of inputs with one peer.</summary>
public enum ExchangeState : byte
{
    /// <summary>
    /// This client offers an exchange whenever a direct link is open, and waits for the peer's offer.
    /// </summary>
    Offering,

    /// <summary>Both peers send their inputs.</summary>
    Streaming,

    /// <summary>The peer's stream had a fault. For a while, this client neither sends nor uses inputs.</summary>
    Paused,

    /// <summary>This client neither sends nor uses inputs. If the peer was only late, an outage ends that.</summary>
    Closed,
}

/// <summary>
/// Checks one peer's direct stream: it must match the inputs that the server ran, and arrive on time.
/// </summary>
/// <remarks>
/// <para>
/// A link is an exchange. A cheater could listen to its rival's inputs and withhold or forge its own, and so gain a
/// head start. So every fault stops the inputs in both directions, and both players use the server's copies, as on a
/// central server. Nobody has to decide whose fault it was. Each fault adds points; the pause doubles with each point,
/// and six close the exchange.
/// </para>
/// <para>
/// In a replicated world, a peer that stands still may let its promise of an unchanged input expire. Its silence is not
/// trusted: the server's snapshots of it resume, and a change that they show before the link does is a fault.
/// </para>
/// <para>
/// The peer cannot know which ticks are compared: the server's audits come at random times. See
/// docs/concepts/movement.md.
/// </para>
/// </remarks>
internal sealed class InputExchange(ClientContext context, ServerSession server, CryptoQueue crypto, PeerId peer)
{
    /// <summary>A stream is silent when its tick is this much later than the server's copy would have been.</summary>
    public const int OverdueMs = 250;

    // An input is due when the server's copy would arrive. Close to the server, frames alone take this long.
    private const int DueMsMin = 20;

    // The lateness of input changes accumulates, so that one lost packet is tolerated but habitual delay is not.
    private const int LateMsMax = 250;
    private const double LateMsForgivenPerMs = 0.005;

    // An audit mismatch that a late input could explain counts as this much lateness.
    private const int MismatchMs = 100;
    private const double DriftUnitsMax = 1;

    // The grace period for the peer's response to the first inputs, and after this client has stalled.
    private const int GraceMs = 600;

    // An audit follows each change of input.
    private const int UnconfirmedMsMax = ProtocolLimits.AuditMsMax + 1_500;

    private const int SilencePoints = 2;
    private const int DoubtfulPoints = 3;
    private const int ClosingPoints = 6;
    private const int PointForgivenMs = 60_000;
    private const int VoteAgainMs = 5_000;

    private readonly byte[] _audited = new byte[context.Motion.StateSizeBytes];
    private readonly InputMatcher _matcher = new(context.Motion);
    private TokenBucket _signatures = new(2, 4, context.NowMs);
    private long _auditedTick;
    private long _mismatchTick;
    private long _confirmedTick;
    private long _untilMs;
    private long _overdueMs;
    private long _forgivenMs;
    private long _votedMs;
    private bool _isAccused;
    private (double Ms, long AtMs) _late;

    // The tick of the last fault that a signature could prove, and the newest signed inputs.
    private long _suspectTick;
    private (long LastTick, byte[]? Message) _signed;

    /// <summary>Called with each fault, and with whether it has caused a vote.</summary>
    public Action<Offence, bool>? Faulted { get; init; }

    public PeerId Peer => peer;

    public ExchangeState State { get; private set; }

    public int Points { get; private set; }

    /// <summary>Null unless it is streaming.</summary>
    public InputStream? Stream { get; private set; }

    /// <summary>
    /// Whether the stream is drawn. That begins when it has proved as fast as the route through the server.
    /// </summary>
    public bool IsUsed { get; private set; }

    /// <summary>Whether the server may skip its snapshots of the peer. That ends when one input is overdue.</summary>
    public bool IsSpared => IsUsed && context.NowMs - _overdueMs > OverdueMs;

    /// <summary>How long after their tick its inputs usually arrive, in milliseconds; negative if before.</summary>
    public double ArrivalMs { get; private set; }

    /// <summary>Whether the peer has been sent inputs that this client has not signed yet.</summary>
    public bool IsOwedSignature { get; set; }

    /// <summary>When the peer last offered an exchange, or this one started, on the host's clock.</summary>
    public long OfferedMs { get; set; }

    /// <summary>A vote that the server has not been sent yet.</summary>
    public Offence? Vote { get; set; }

    private long ServerMs => server.TimeMs;

    /// <summary>The time of the tick whose copy from the server would arrive now.</summary>
    private long CopyMs => ServerMs - (long)Math.Max(0, server.RttMs / 2);

    /// <summary>The time of the tick whose direct input is due now.</summary>
    private long DueMs => Math.Min(CopyMs, ServerMs - DueMsMin);

    /// <summary>Starts streaming when the peer's offer or inputs arrive while this client is offering.</summary>
    public void Start()
    {
        (State, Stream, _untilMs) = (ExchangeState.Streaming, new InputStream(context.Motion), context.NowMs + GraceMs);
        (_auditedTick, _forgivenMs, OfferedMs) = (0, context.NowMs, context.NowMs);
        _confirmedTick = context.Clock.TickAt(ServerMs) - ProtocolLimits.InputTicksMax;
    }

    /// <summary>Ends the stream without a fault, for example when the peer is out of range.</summary>
    public void Stop()
    {
        if (State == ExchangeState.Streaming)
            (State, Stream, IsUsed) = (ExchangeState.Offering, null, false);
    }

    /// <summary>
    /// Call it after this client has stalled. What it receives next says nothing about the peer's timing.
    /// </summary>
    public void ForgiveStall()
    {
        if (State == ExchangeState.Streaming)
            _untilMs = context.NowMs + GraceMs;
    }

    /// <summary>
    /// Handles the neighbours' vote against the peer. That counts only if this client has found a fault too.
    /// </summary>
    public void OnSuspected()
    {
        if (Points > 0)
            (State, Stream, IsUsed, _isAccused) = (ExchangeState.Closed, null, false, true);
    }

    /// <summary>Returns false for a tick that no honest client has reached: a speed hack.</summary>
    public bool CheckPace(long tick)
    {
        if (context.Clock.TimeOf(tick) <= ServerMs + ProtocolLimits.LeadMsMax)
            return true;
        Fault(Offence.Pace, ClosingPoints);
        return false;
    }

    /// <param name="message">Inputs that have passed <see cref="CheckPace"/>.</param>
    /// <param name="neighbour">The peer.</param>
    /// <param name="hasServerCopy">Whether the server sends the peer's states, too.</param>
    public void Receive(InputReader message, Neighbour neighbour, bool hasServerCopy)
    {
        var (stream, before) = (Stream!, Stream!.NewestTick);
        var changedTick = stream.Add(message);
        if (stream.NewestTick == before)
            return;
        if (changedTick is { } from && IsUsed)
            neighbour.Track.Resimulate(from);
        var arrivalMs = ServerMs - context.Clock.TimeOf(stream.NewestTick);
        ArrivalMs = before == 0 ? arrivalMs : ArrivalMs + ((arrivalMs - ArrivalMs) / 8);
        IsUsed |= !hasServerCopy || ArrivalMs <= ServerMs - DueMs;
        if (changedTick is { } tick && hasServerCopy)
            AddLateness(DueMs - context.Clock.TimeOf(tick));
    }

    /// <summary>
    /// Handles the server's state of the peer, before it becomes the base of the peer's track. The input in it is
    /// compared once the stream has reached its tick.
    /// </summary>
    /// <param name="neighbour">The peer.</param>
    /// <param name="tick">The tick of the state.</param>
    /// <param name="isPredictable">Whether the state follows from the last one by steps alone.</param>
    public void OnServerState(Neighbour neighbour, long tick, bool isPredictable)
    {
        if (_auditedTick != 0 || Stream is null)
            return;
        // A quiet stream will not reach the tick, and waiting for it would hide the next change.
        var isQuiet = Stream.IsResting && tick > Stream.CoveredTick;
        if (isQuiet && _matcher.HasInput(neighbour.ServerState, Stream.HeldAt(tick)))
            return;
        _auditedTick = tick;
        neighbour.ServerState.CopyTo(_audited, 0);
        if (
            isPredictable
            && neighbour.Path == NeighbourPath.Direct
            && neighbour.Track.PositionAt(tick).DistanceTo(context.Motion.Position(_audited)) > DriftUnitsMax
        )
        {
            OnMismatch(tick);
        }
    }

    /// <summary>
    /// In a rollback room, the server has confirmed the ticks after one. The first whose input differs from the
    /// stream's is audited, so that no decoy passes between two audits. In a tick that the stream has left out, this
    /// client has shown the input before it.
    /// </summary>
    public void OnConfirmed(Neighbour neighbour, Replica replica, long from, bool isReturning)
    {
        if (Stream is null || replica.ConfirmedInput(peer, replica.ConfirmedTick) is not { IsEmpty: false } newest)
            return;
        newest.CopyTo(neighbour.ServerState.AsSpan(^newest.Length));
        if (isReturning)
            return;
        for (var tick = from + 1; tick <= replica.ConfirmedTick && _auditedTick == 0; tick++)
        {
            var input = replica.ConfirmedInput(peer, tick);
            if (Stream.HeldAt(tick) is not { IsEmpty: false } held || held.SequenceEqual(input))
                continue;
            _auditedTick = tick;
            input.CopyTo(_audited.AsSpan(^input.Length));
        }
    }

    public void ReceiveSignature(ReadOnlySpan<byte> message)
    {
        if (
            !_signatures.TryTake(1, context.NowMs)
            || !crypto.CanVerify
            || InputProof.Read(message) is not { } signed
            || PeerId.FromPublicKey(signed.PublicKey.Span) != peer
        )
        {
            return;
        }

        var bytes = InputProof.SigningBytes(signed);
        crypto.Verify(signed.PublicKey.Span, signed.Signature.Span, bytes, isValid =>
        {
            if (isValid)
                OnSigned(signed);
        });
    }

    /// <summary>The signed inputs that may prove the last fault to the server, once; otherwise null.</summary>
    public byte[]? TakeEvidence()
    {
        if (_suspectTick == 0 || _signed.Message is not { } message || _signed.LastTick < _suspectTick)
            return null;
        (_suspectTick, _signed) = (0, default);
        return message;
    }

    /// <summary>Runs the checks that depend on time. Call it once per frame.</summary>
    /// <param name="shown">The peer, if the server sends its states. Without them, nothing is late.</param>
    /// <param name="hasHungUp">Whether the link to a peer in a rollback room has closed.</param>
    public void Update(Neighbour? shown, bool hasHungUp = false)
    {
        if (State == ExchangeState.Paused && context.NowMs >= _untilMs)
            State = ExchangeState.Offering;
        // Without the server, a late stream gains nothing, and is the only way to see the peer.
        if (State > ExchangeState.Streaming && !server.IsLive && !_isAccused)
            State = ExchangeState.Offering;
        if (Stream is not { } stream)
            return;
        if (DueMs > context.Clock.TimeOf(stream.CoveredTick + 1))
            _overdueMs = context.NowMs;
        if (context.NowMs < _untilMs)
            return;
        if (Points > 0 && context.NowMs - _forgivenMs >= PointForgivenMs)
            (Points, _forgivenMs) = (Points - 1, context.NowMs);
        if (shown is null)
            (_auditedTick, _confirmedTick) = (0, stream.NewestTick);

        var isSilent = IsOlder(stream.CoveredTick, OverdueMs);
        if (isSilent && shown is null)
            Stop();
        else if (isSilent && (context.IsRollback || !stream.IsResting))
            Fault(Offence.Delay, hasHungUp ? 1 : SilencePoints);
        else if (shown is not null && FindUnconfirmed(stream, shown) is { } tick)
            FaultAt(tick, Offence.Delay);
        else if (_auditedTick != 0 && (stream.NewestTick >= _auditedTick || IsOlder(_auditedTick, OverdueMs)))
            Audit(stream);
    }

    /// <summary>
    /// The first tick with an input that the server's newest state lacks, although an audit would have brought it by
    /// now. A player who rests on the server causes no audits, so only this check detects its decoy inputs.
    /// </summary>
    private long? FindUnconfirmed(InputStream stream, Neighbour shown)
    {
        _confirmedTick = Math.Max(_confirmedTick, shown.ServerTick);
        while (IsOlder(_confirmedTick + 1, UnconfirmedMsMax))
        {
            if (stream.At(++_confirmedTick) is { IsEmpty: false } input && !_matcher.HasInput(shown.ServerState, input))
            {
                return _confirmedTick;
            }
        }

        return null;
    }

    private void Audit(InputStream stream)
    {
        (var tick, _auditedTick) = (_auditedTick, 0);
        if (stream.HeldAt(tick).IsEmpty || Matches(tick))
            return;
        if (tick > stream.CoveredTick)
        {
            Fault(Offence.Delay, SilencePoints);
            return;
        }

        // An honest player's input may have reached the server late. Its signature shows whether it was.
        for (var earlier = tick - context.Clock.TickAt(OverdueMs); earlier < tick; earlier++)
        {
            if (!Matches(earlier))
                continue;
            _suspectTick = tick;
            // With rollback, it has shown an outcome that never happened. That may have been a feint.
            if (context.IsRollback)
                Fault(Offence.Delay, 1);
            else
                OnMismatch(tick);
            return;
        }

        FaultAt(tick, MayBeLate(stream, tick) ? Offence.Delay : Offence.Equivocation);

        bool Matches(long at) => stream.HeldAt(at) is { IsEmpty: false } input && _matcher.HasInput(_audited, input);
    }

    /// <summary>
    /// Whether long delays can explain the audited input. The server then repeats an old input or releases it, and its
    /// latch mixes the fields of inputs that arrive together. A new stream lacks the old inputs.
    /// </summary>
    private bool MayBeLate(InputStream stream, long tick)
    {
        Span<byte> released = stackalloc byte[context.Motion.InputSizeBytes];
        context.Simulation.Release(_audited, released);
        var isNewStream = stream.HeldAt(tick - context.Clock.TickAt(OverdueMs)).IsEmpty;
        if (isNewStream || _matcher.HasInput(_audited, released))
            return true;
        foreach (var field in context.Motion.InputFields)
        {
            var isKnown = false;
            for (var earlier = tick - context.Motion.TickRateHz; earlier <= tick && !isKnown; earlier++)
            {
                isKnown =
                    stream.HeldAt(earlier) is { IsEmpty: false } input && _matcher.HasField(_audited, input, field);
            }
            if (!isKnown)
                return false;
        }

        return true;
    }

    /// <summary>One late input shows in several audits, and counts once.</summary>
    private void OnMismatch(long tick)
    {
        if (context.Clock.TimeOf(tick - _mismatchTick) < 2 * OverdueMs)
            return;
        _mismatchTick = tick;
        AddLateness(MismatchMs);
    }

    private void AddLateness(long lateMs)
    {
        if (lateMs <= 0 || context.NowMs < _untilMs)
            return;
        var leftMs = Math.Max(0, _late.Ms - ((context.NowMs - _late.AtMs) * LateMsForgivenPerMs));
        _late = (leftMs + lateMs, context.NowMs);
        if (_late.Ms > LateMsMax)
            Fault(Offence.Delay, 1);
    }

    private void OnSigned(SignedInputs signed)
    {
        var inputs = new InputReader(signed.Inputs.Span, context.Motion.InputSizeBytes, signed.LastTick);
        if (inputs.Tick == signed.LastTick)
            return;
        // Serialized again, so that the peer cannot pad what this client may forward.
        _signed = (signed.LastTick, signed.ToArray());
        if (Stream?.Contradicts(inputs) == true)
            Fault(Offence.Withholding, ClosingPoints);
    }

    private bool IsOlder(long tick, int ms) => CopyMs - context.Clock.TimeOf(tick) > ms;

    /// <summary>Records that the server ran a different input in a tick than the stream contained.</summary>
    private void FaultAt(long tick, Offence offence)
    {
        _suspectTick = tick;
        Fault(offence, offence == Offence.Delay ? DoubtfulPoints : ClosingPoints);
    }

    private void Fault(Offence offence, int points)
    {
        Points = Math.Min(Points + points, ClosingPoints);
        State = Points < ClosingPoints ? ExchangeState.Paused : ExchangeState.Closed;
        (Stream, IsUsed, _late, _untilMs) = (null, false, default, context.NowMs + (1_000L << Points));
        // A bad link looks like delay, so delay is not reported to others. Any other offence closes the exchange.
        _isAccused |= offence != Offence.Delay;
        var votes = offence != Offence.Delay && context.NowMs - _votedMs >= VoteAgainMs;
        if (votes)
        {
            (Vote, _votedMs) = (offence, context.NowMs);
            context.Stats.Votes++;
        }

        Faulted?.Invoke(offence, votes);
    }
}
