using Egregore.Protocol;
using Egregore.World.Rollback;

namespace Egregore.Client.Core;

/// <summary>What a client has noticed about the host of a rollback room. It cannot prove it to others.</summary>
public enum HostWarning : byte
{
    /// <summary>A confirmed tick has an input that the player has not sent.</summary>
    AlteredInput,

    /// <summary>For seconds, the player's inputs have run late or not at all. A bad line can cause that too.</summary>
    IgnoredInputs,

    /// <summary>The host's state does not follow from the inputs and changes that it has confirmed.</summary>
    WrongChecksum,

    /// <summary>The client wants to simulate, but has had no checksum to compare for a long time.</summary>
    NoChecksum,
}

/// <summary>Compares what the host confirms with what this client knows. See docs/internals/hosts.md.</summary>
internal sealed class HostCheck(ClientContext context, ServerSession server, Replica replica, Action<HostWarning> warn)
{
    private const int RepeatMs = 10_000;

    // An input that is later than this counts as ignored. A rough line's spikes are shorter.
    private const int LateMs = 250;
    private const int IgnoredMsMax = 3_000;

    // One ignored tick is forgiven for this many ticks.
    private const double ForgivenEveryTicks = 8;

    // A restarted match waits up to ten seconds for its players.
    private const int UncheckedSecondsMax = 20;

    // The late inputs of the thin client, which are not on record, may still run this long after the takeover.
    private const int StartSeconds = 3;

    private readonly long[] _quietUntilMs = new long[(int)HostWarning.NoChecksum + 1];
    private (double Ticks, long AtTick) _ignored;
    private long _liveSeconds;
    private long _checkedSecond;

    /// <summary>Call it in each second in which the client runs.</summary>
    public void OnSecond()
    {
        if (!server.IsLive)
            return;
        _liveSeconds++;
        var isOverloaded = replica.Tick > 0 && replica.Tick < replica.ConfirmedTick;
        if (context.Budget.Wanted != PredictionLevel.Full || isOverloaded)
            _checkedSecond = _liveSeconds;
        else if (_liveSeconds - _checkedSecond > UncheckedSecondsMax)
            Warn(HostWarning.NoChecksum);
    }

    public void OnChecksum(bool isEqual)
    {
        _checkedSecond = _liveSeconds;
        if (!isEqual)
            Warn(HostWarning.WrongChecksum);
    }

    /// <summary>A tick whose input was mispredicted runs again once it is confirmed, and so comes by here.</summary>
    public void OnInput(PeerId player, long tick, byte[] state, byte[] input, bool isOfBot)
    {
        if (_liveSeconds <= StartSeconds)
            return;
        foreach (var seat in replica.Seats)
        {
            if (seat.Id == player && seat.HasBegun && !seat.IsJoining && !seat.InputAt(tick).SequenceEqual(input))
                Compare((Prediction)seat, tick, state, input, isOfBot);
        }
    }

    private void Compare(Prediction seat, long tick, byte[] state, byte[] input, bool isOfBot)
    {
        // The server releases the input of a silent player, and a bot stands in for a disconnected one.
        Span<byte> released = stackalloc byte[input.Length];
        context.Simulation.Release(state, released);
        var isIgnored = false;
        foreach (var field in context.Motion.InputFields)
        {
            var age = seat.Sent!.AgeOf(field, input, tick);
            if (age is null && !isOfBot && SentInputs.Read(field, input) != SentInputs.Read(field, released))
                Warn(HostWarning.AlteredInput);
            isIgnored |= age is null || age > context.Clock.TickAt(LateMs);
        }

        // Ticks that arrive long after their time tell of an outage.
        if (isIgnored && tick != _ignored.AtTick && Math.Abs(seat.Tick - tick) <= context.Motion.TickRateHz)
            CountIgnored(tick);
    }

    private void CountIgnored(long tick)
    {
        var forgiven = (Math.Abs(tick - _ignored.AtTick) - 1) / ForgivenEveryTicks;
        _ignored = (Math.Max(0, _ignored.Ticks - forgiven) + 1, tick);
        if (_ignored.Ticks <= context.Clock.TickAt(IgnoredMsMax))
            return;
        _ignored = default;
        Warn(HostWarning.IgnoredInputs);
    }

    private void Warn(HostWarning warning)
    {
        if (context.NowMs < _quietUntilMs[(int)warning])
            return;
        _quietUntilMs[(int)warning] = context.NowMs + RepeatMs;
        warn(warning);
    }
}
