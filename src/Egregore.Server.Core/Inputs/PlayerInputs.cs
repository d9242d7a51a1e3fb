using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Inputs;

/// <summary>
/// The inputs of one connection of a player, from their arrival until their tick. Each tick gets exactly one.
/// </summary>
/// <remarks>
/// An input that arrives after its tick is never backdated. It counts from the next tick on, until a newer one does,
/// and the latch keeps its presses. So holding an input back only makes it count later. Belongs to the world's loop.
/// </remarks>
internal sealed class PlayerInputs : IInputSource
{
    // A disconnected player's input holds this long. A checksum may be this much overdue.
    private const int GraceMs = 250;

    // The buffer holds the ticks that have not run yet, and the past ones that a neighbour's evidence can cover.
    private const int HistorySeconds = 8;

    private readonly Session _session;
    private readonly Simulation _simulation;
    private readonly InputLatch _latch;
    private readonly Entry[] _entries;
    private readonly byte[] _inputs;
    private readonly int _inputBytes;
    private readonly long _holdTicks;
    private readonly long _graceTicks;
    private readonly long _uncheckedTicks;

    // The newest tick whose input the latch has, and the tick in which it got that.
    private long _latchedTick;
    private long _latchedInTick;

    // The last tick whose checksum came in time, and whether the state has changed since.
    private long _verifiedTick;
    private bool _isUnverified;

    public PlayerInputs(Session session, IMotion motion, Simulation simulation, long welcomeTick)
    {
        _session = session;
        _simulation = simulation;
        _inputBytes = motion.InputSizeBytes;
        _latch = new InputLatch(motion);
        _entries = new Entry[HistorySeconds * motion.TickRateHz];
        _inputs = new byte[_entries.Length * _inputBytes];
        var clock = new MotionClock(motion.TickRateHz);
        (_holdTicks, _graceTicks) = (clock.TickAt(ProtocolLimits.InputHoldMs), clock.TickAt(GraceMs));
        var heartbeatMs = motion.FollowsOrders ? ProtocolLimits.OrderCheckMs : ProtocolLimits.InputHeartbeatMs;
        _uncheckedTicks = clock.TickAt(heartbeatMs + GraceMs);
        WelcomeTick = NewestTick = _latchedTick = welcomeTick;
    }

    /// <summary>Names these inputs in the client's signatures.</summary>
    public required uint ConnectionId { get; init; }

    /// <summary>The tick of the state with which the client was welcomed.</summary>
    public long WelcomeTick { get; }

    /// <summary>The newest tick for which the client can no longer send an input.</summary>
    public long NewestTick { get; private set; }

    /// <summary>Set while the avatar waits for the inputs of an outage or a handoff, and takes no steps.</summary>
    public CatchUp? CatchUp { get; set; }

    /// <summary>
    /// The input with the smallest arrival margin since the last timing report. The margin is negative if it was late.
    /// </summary>
    public (long Tick, long EarlyMs)? Closest { get; set; }

    /// <summary>When <see cref="Closest"/> was last reported to the client.</summary>
    public long TimingSentMs { get; set; }

    /// <summary>Whether the client repeats inputs until they are acknowledged.</summary>
    public bool NeedsAck { get; set; }

    /// <summary>When <see cref="NewestTick"/> was last acknowledged to the client.</summary>
    public long AckSentMs { get; set; }

    public CorrectionState Correction { get; } = new();

    public CorrectionBaseline Baseline { get; } = new();

    /// <summary>The last call that ran with a checksum. After a correction, the client repeats later ones.</summary>
    public uint PredictedCall { get; private set; }

    /// <summary>Whether inputs are waiting for their tick, or the client for an answer.</summary>
    public bool IsBusy => _latchedTick < NewestTick || Correction.IsNeeded || NeedsAck;

    /// <summary>Whether an input differs from that of <see cref="NewestTick"/>.</summary>
    public bool IsChange(ReadOnlySpan<byte> input) => !input.SequenceEqual(InputAt(NewestTick));

    /// <param name="tick">Later than <see cref="NewestTick"/>.</param>
    /// <param name="input">The input.</param>
    /// <param name="checksum">
    /// For the last tick of a message, the checksum of the state that the client predicts; 0 if it sent none.
    /// </param>
    /// <param name="runTick">The first tick in which it counts.</param>
    public void Add(long tick, ReadOnlySpan<byte> input, uint? checksum, long runTick)
    {
        Invariant.Check(tick > NewestTick && runTick >= tick);
        _entries[SlotOf(tick)] = new Entry(tick, runTick, checksum);
        input.CopyTo(InputAt(tick));
        NewestTick = tick;
    }

    public bool TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input)
    {
        // In a handoff, the next zone computes the ticks after the stored state.
        if (CatchUp is not null || _session.IsMoving)
            return false;
        for (var next = Math.Max(_latchedTick, NewestTick - _entries.Length) + 1; next <= NewestTick; next++)
        {
            if (_entries[SlotOf(next)] is var entry && entry.Tick != next)
                continue;
            if (entry.RunTick > tick)
                break;
            _latch.Sample(InputAt(next));
            _latchedTick = next;
            _latchedInTick = tick;
        }

        if (tick - _latchedInTick > (_session.Connection is null ? _graceTicks : _holdTicks))
        {
            _simulation.Release(state, input);
            _latch.Sample(input);
        }

        _latch.Next(input);
        return true;
    }

    /// <summary>Compares the result of a tick with the client's prediction.</summary>
    public void Verify(long tick, bool hasChanged)
    {
        _isUnverified |= hasChanged;
        if (_entries[SlotOf(tick)] is var entry && entry.RunTick == tick && entry.Checksum is { } checksum)
        {
            if (checksum != 0)
                Compare(tick, checksum);
            _verifiedTick = tick;
            _isUnverified = false;
        }
        // A client that predicts a change sends heartbeats.
        else if (_isUnverified && tick - _verifiedTick > _uncheckedTicks)
        {
            Correction.Request();
            _isUnverified = false;
        }
    }

    /// <summary>Ticks have passed without a step, so what the client has predicted for them may be wrong.</summary>
    public void OnSkipped(long first, long last)
    {
        for (var tick = Math.Max(first, NewestTick - _entries.Length); tick <= Math.Min(last, NewestTick); tick++)
        {
            if (_entries[SlotOf(tick)] is { Checksum: not null } entry && entry.Tick == tick)
                Correction.Request();
        }
    }

    /// <summary>Compares the result of a call with its prediction, if that has moved the seat.</summary>
    public void VerifyCall(long tick, ReadOnlySpan<byte> request)
    {
        if (CallRequestView.TryRead(request, out var call) != VerifyError.None || call.Checksum == 0)
            return;
        var avatar = _session.Seat.Avatar!;
        PredictedCall = call.Request;
        if (call.Tick == (uint)tick && call.Checksum == _simulation.ChecksumOf(avatar))
            (avatar.IsMispredicted, _verifiedTick) = (false, tick);
        else
            Correction.Request();
    }

    /// <summary>Whether the client has sent a different input for one of these ticks.</summary>
    public bool Contradicts(InputReader signed)
    {
        while (signed.MoveNext())
        {
            var isKnown = signed.Tick > 0 && _entries[SlotOf(signed.Tick)].Tick == signed.Tick;
            if (isKnown && !signed.Input.SequenceEqual(InputAt(signed.Tick)))
                return true;
        }

        return false;
    }

    /// <summary>Records that <see cref="CatchUp"/> has stepped up to a tick, ending with this input.</summary>
    public void SkipTo(long tick, ReadOnlySpan<byte> input)
    {
        NewestTick = _latchedTick = _latchedInTick = tick;
        _latch.Sample(input);
        _latch.Next(InputAt(tick));
    }

    private void Compare(long tick, uint checksum)
    {
        var avatar = _session.Seat.Avatar!;
        var rows = _simulation.Rows?.Of(avatar.Id);
        if (checksum == RowSteps.Checksum(avatar.State, rows))
            Baseline.Set(tick, checksum, rows);
        else
            Correction.Request();
    }

    private int SlotOf(long tick) => (int)(tick % _entries.Length);

    private Span<byte> InputAt(long tick) => _inputs.AsSpan(SlotOf(tick) * _inputBytes, _inputBytes);

    private readonly record struct Entry(long Tick, long RunTick, uint? Checksum);
}

/// <summary>
/// Ticks that a player has missed, because the server was down or has handed the player to another zone.
/// </summary>
/// <param name="DeadlineMs">The ticks whose inputs have not come by then are lost.</param>
/// <param name="OutageEndTick">
/// After an outage, the last tick to catch up. Those ticks fire no triggers. Null after a handoff.
/// </param>
internal sealed record CatchUp(long DeadlineMs, long? OutageEndTick);
