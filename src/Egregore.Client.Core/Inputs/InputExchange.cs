using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Immunity;
using Egregore.World.Rollback;

namespace Egregore.Client.Core;

/// <summary>What a client gains from one peer's direct inputs.</summary>
public enum ExchangeState : byte
{
    /// <summary>There is no direct link, or it carries no inputs.</summary>
    None,

    /// <summary>The link is open, but the peer has not sent an input yet.</summary>
    Idle,

    /// <summary>The link delivers the peer's inputs before the server could.</summary>
    Ahead,

    /// <summary>The server has recently been faster. Whichever copy arrives first is still used.</summary>
    Behind,

    /// <summary>The peer has sent an input that the server did not run, so the link is ignored for a while.</summary>
    Distrusted,
}

/// <summary>Receives one peer's direct inputs, and compares them with those that the server ran.</summary>
/// <remarks>
/// Lateness and silence are no faults, since Wi-Fi causes both and the server covers for the link. A stream that
/// contradicts the server is ignored for a while, and longer each time. The peer is not told, and still gets this
/// client's inputs. See docs/concepts/movement.md.
/// </remarks>
internal sealed class InputExchange(ClientContext context, ServerSession server, CryptoQueue crypto, PeerId peer)
{
    // Without this wait, a cheater could withhold each press, and get ahead again by sending the release.
    private const int BehindMs = 3_000;

    // Distrust doubles with each contradiction. An input that misses its tick is one, so it also fades quickly.
    private const int DistrustMsMin = 1_000;
    private const int DistrustMsMax = 64_000;
    private const double DistrustHalfLifeMs = 15_000;

    // A snapshot shows each change of input within this time, also to a distant viewer.
    private const int UnconfirmedMsMax = 1_500;

    // With lag compensation, it is sent at once, and again if it is lost.
    private const int FightUnconfirmedMsMax = 400;
    private const double DriftUnitsMax = 1;

    private const int VoteAgainMs = 5_000;
    private const int AveragedArrivals = 8;

    private readonly InputMatcher _matcher = new(context.Motion);
    private TokenBucket _signatures = new(2, 4, context.NowMs);
    private InputStream? _stream;
    private bool _isOpen;
    private long? _behindSinceMs;
    private (double Ms, long UntilMs) _distrust;
    private long _votedMs;

    // A state of the server whose input differs from the stream's, until the stream reaches its tick.
    private readonly byte[] _disputed = new byte[context.Motion.StateSizeBytes];
    private long _disputedTick;
    private long _confirmedTick;

    // The tick of the last contradiction, and the newest signed inputs.
    private long _suspectTick;
    private (long LastTick, byte[]? Message) _signed;

    /// <summary>Called when the peer has done something that no bad connection explains.</summary>
    public required Action<Offence> Detected { get; init; }

    public PeerId Peer => peer;

    public ExchangeState State =>
        !_isOpen ? ExchangeState.None
        : IsDistrusted ? ExchangeState.Distrusted
        : _stream!.NewestTick == 0 ? ExchangeState.Idle
        : _behindSinceMs is null ? ExchangeState.Ahead
        : ExchangeState.Behind;

    /// <summary>Without the server, a stream is the only way to see its peer, so only a cheater's is ignored.</summary>
    public bool IsDistrusted =>
        context.NowMs < _distrust.UntilMs && (server.IsLive || context.NowMs - _votedMs < DistrustMsMax);

    /// <summary>Whether nothing is left to compare or to remember.</summary>
    public bool IsForgettable => _stream is null && context.NowMs - _distrust.UntilMs > DistrustMsMax;

    /// <summary>The inputs to predict with; null without a link, and while the peer is distrusted.</summary>
    public InputStream? Stream => IsDistrusted ? null : _stream;

    /// <summary>How often a trusted stream has been contradicted.</summary>
    public long Contradictions { get; private set; }

    /// <summary>How long after their tick its inputs usually arrive, in milliseconds; negative if before.</summary>
    public double ArrivalMs { get; private set; }

    /// <summary>Whether the peer has been sent inputs that this client has not signed yet.</summary>
    public bool NeedsSignature { get; set; }

    /// <summary>A vote that the server has not been sent yet.</summary>
    public byte[]? Vote { get; set; }

    /// <summary>A stream outlasts its link until it has been compared, so hanging up hides nothing.</summary>
    public void SetOpen(bool isOpen)
    {
        _isOpen = isOpen;
        if (isOpen)
            _stream ??= new InputStream(context.Motion);
        else if (_stream is not null && IsOverdue(_stream.NewestTick, UnconfirmedMsMax))
            (_stream, _disputedTick, _confirmedTick) = (null, 0, 0);
    }

    /// <summary>Handles the neighbours' vote against the peer. It counts only if this client has doubts too.</summary>
    public void OnSuspected()
    {
        if (context.NowMs - _distrust.UntilMs < DistrustHalfLifeMs)
            Distrust(DistrustMsMax);
    }

    /// <summary>Returns false for a tick that no honest client has reached: a speed hack.</summary>
    public bool CheckPace(long tick)
    {
        if (AgeMs(tick) >= -ProtocolLimits.LeadMsMax)
            return true;
        Accuse(Offence.Pace);
        return false;
    }

    /// <summary>Adds inputs that have passed <see cref="CheckPace"/>. Returns the tick of their first change.</summary>
    public long? Receive(InputReader message)
    {
        var before = _stream!.NewestTick;
        var changedTick = _stream.Add(message);
        if (_stream.NewestTick == before)
            return null;

        var arrivalMs = AgeMs(_stream.NewestTick);
        ArrivalMs = before == 0 ? arrivalMs : ArrivalMs + ((arrivalMs - ArrivalMs) / AveragedArrivals);
        var isUsuallyLate = ArrivalMs > server.RttMs / 2;
        if (isUsuallyLate || (before != 0 && changedTick is { } tick && IsOverdue(tick)))
            _behindSinceMs = context.NowMs;
        else if (context.NowMs - _behindSinceMs >= BehindMs && !IsOverdue(_stream.NewestTick))
            _behindSinceMs = null;
        SettleDispute();
        return changedTick;
    }

    /// <summary>Handles a snapshot of the peer, before it becomes the base of the peer's track.</summary>
    /// <param name="neighbour">The peer.</param>
    /// <param name="tick">The tick of the snapshot.</param>
    /// <param name="isPredictable">Whether the state follows from the last one by steps alone.</param>
    public void OnServerState(Neighbour neighbour, long tick, bool isPredictable)
    {
        Compare(tick, neighbour.ServerState);
        // A decoy between two snapshots shows only in the position.
        if (
            isPredictable
            && !context.Motion.FollowsRows
            && Stream?.NewestTick > neighbour.ServerTick
            && neighbour.Track.PositionAt(tick).DistanceTo(context.Motion.Position(neighbour.ServerState))
                > DriftUnitsMax
        )
        {
            Distrust(DistrustMsMin);
        }
    }

    /// <summary>In a rollback room, compares each tick that the server has just confirmed.</summary>
    public void OnConfirmed(Neighbour neighbour, Replica replica, long from)
    {
        for (var tick = from + 1; tick <= replica.ConfirmedTick && _stream is not null; tick++)
        {
            var input = replica.ConfirmedInput(peer, tick);
            if (input.IsEmpty || input.SequenceEqual(_stream.HeldAt(tick)))
                continue;
            input.CopyTo(neighbour.ServerState.AsSpan(^input.Length));
            Compare(tick, neighbour.ServerState);
        }
    }

    /// <summary>
    /// Looks for an input that a snapshot would have shown by now. A player who rests on the server causes no
    /// snapshots, so only this finds its decoys. Call it in each frame, and after each message.
    /// </summary>
    public void CheckUnconfirmed(Neighbour neighbour)
    {
        if (_stream is null || context.IsRollback)
            return;
        var waitMs = context.Motion.RewindMs > 0 ? FightUnconfirmedMsMax : UnconfirmedMsMax;
        var isShown = neighbour is { IsInSight: true, ServerTick: > 0 };
        _confirmedTick = Math.Max(_confirmedTick, isShown ? neighbour.ServerTick : _stream.NewestTick);
        _confirmedTick = Math.Max(_confirmedTick, _stream.OldestTick - 1);
        while (_confirmedTick < _stream.NewestTick && IsOverdue(_confirmedTick + 1, waitMs))
        {
            var input = _stream.At(++_confirmedTick);
            if (!input.IsEmpty && !_matcher.HasInput(neighbour.ServerState, input))
                OnContradicted(_confirmedTick);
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

    /// <summary>The signed inputs that may prove a contradiction to the server, once; otherwise null.</summary>
    public byte[]? TakeEvidence()
    {
        if (_suspectTick == 0 || _signed.Message is not { } message || _signed.LastTick < _suspectTick)
            return null;
        _suspectTick = 0;
        _signed = default;
        return message;
    }

    private void Compare(long tick, ReadOnlySpan<byte> state)
    {
        if (_stream is null)
            return;
        if (_stream.HeldAt(tick) is not { IsEmpty: false } held || _matcher.HasInput(state, held))
            return;
        _behindSinceMs = context.NowMs;
        if (_disputedTick != 0)
            return;
        _disputedTick = tick;
        state.CopyTo(_disputed);
        SettleDispute();
    }

    /// <summary>Until the stream has reached the disputed tick, it may merely be late.</summary>
    private void SettleDispute()
    {
        if (_disputedTick == 0 || _stream!.NewestTick < _disputedTick)
            return;
        (var tick, _disputedTick) = (_disputedTick, 0);
        // In a tick that the stream has left out, this client has shown the input before it.
        if (_stream.HeldAt(tick) is not { IsEmpty: false } shown || _matcher.HasInput(_disputed, shown))
            return;
        OnContradicted(tick);
        if (!MayBeLate(_stream, tick))
            Accuse(Offence.Equivocation);
    }

    /// <summary>
    /// Whether delays can explain the disputed input. The server then holds an old input or releases it, and its latch
    /// mixes the fields of inputs that arrive together.
    /// </summary>
    private bool MayBeLate(InputStream stream, long tick)
    {
        Span<byte> released = stackalloc byte[context.Motion.InputSizeBytes];
        context.Simulation.Release(_disputed, released);
        if (_matcher.HasInput(_disputed, released))
            return true;
        // The server may be holding an input from a recent gap of the stream.
        var heldTick = tick - context.Clock.TickAt(ProtocolLimits.InputHoldMs);
        foreach (var field in context.Motion.InputFields)
        {
            var isKnown = false;
            for (var earlier = tick; earlier >= stream.OldestTick && !isKnown; earlier--)
            {
                var input = stream.At(earlier);
                isKnown = input.IsEmpty ? earlier >= heldTick : _matcher.HasField(_disputed, input, field);
            }

            if (!isKnown)
                return false;
        }

        return true;
    }

    private void OnSigned(SignedInputs signed)
    {
        var inputs = new InputReader(signed.Inputs.Span, context.Motion.InputSizeBytes, signed.LastTick);
        if (inputs.Tick == signed.LastTick)
            return;
        // Serialized again, so that the peer cannot pad what this client may forward.
        _signed = (signed.LastTick, signed.ToArray());
        if (_isOpen && _stream!.Contradicts(inputs))
            Accuse(Offence.Withholding);
    }

    private long AgeMs(long tick) => server.TimeMs - context.Clock.TimeOf(tick);

    /// <summary>Whether the server's copy of a tick could have arrived by now.</summary>
    private bool IsOverdue(long tick, int graceMs = 0) => AgeMs(tick) > (server.RttMs / 2) + graceMs;

    private void OnContradicted(long tick)
    {
        if (_suspectTick == 0)
            _suspectTick = tick;
        Distrust(DistrustMsMin);
    }

    private void Distrust(double ms)
    {
        _stream?.RefutedTick = _stream.NewestTick;
        // One mishap shows in many ticks, and doubles the duration once.
        if (context.NowMs - _distrust.UntilMs is >= 0 and var trustedMs)
        {
            Contradictions++;
            var doubledMs = 2 * _distrust.Ms * DeterministicMath.Pow(0.5, trustedMs / DistrustHalfLifeMs);
            _distrust.Ms = ms = Math.Clamp(doubledMs, ms, DistrustMsMax);
        }

        _distrust = (Math.Max(_distrust.Ms, ms), Math.Max(_distrust.UntilMs, context.NowMs + (long)ms));
    }

    private void Accuse(Offence offence)
    {
        Distrust(DistrustMsMax);
        if (context.NowMs - _votedMs < VoteAgainMs)
            return;
        _votedMs = context.NowMs;
        Detected(offence);
    }
}
