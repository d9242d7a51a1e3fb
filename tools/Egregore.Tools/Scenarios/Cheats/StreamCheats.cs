using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>The moments at which a cheater cheats.</summary>
/// <param name="player">The cheater.</param>
/// <param name="lengthMs">How long each moment lasts.</param>
/// <param name="everyMs">Only the first moment in each period of this length counts.</param>
internal sealed class Moments(Contestant player, int lengthMs = 400, int everyMs = 1)
{
    private long _beganMs;
    private long _nextMs;
    private bool _wasCued;

    /// <summary>A moment begins when this becomes true. Default: when the contest becomes decisive.</summary>
    public Func<bool> Cue { get; init; } = () => player.Contest.IsDecisive(player);

    public bool IsNow()
    {
        var (nowMs, isCued) = (player.World.NowMs, player.IsPlaying && Cue());
        if (isCued && !_wasCued && nowMs >= _nextMs)
        {
            _beganMs = nowMs;
            _nextMs = (nowMs - _nextMs < everyMs ? _nextMs : nowMs) + everyMs;
        }

        _wasCued = isCued;
        return nowMs - _beganMs < lengthMs;
    }
}

/// <summary>Sends its peers its true inputs late.</summary>
internal sealed class DelayedStream(Contestant player, double delayMs) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (to.IsNone || envelope.Header.Kind != Kind.Inputs)
            return true;
        var (tick, payload) = (envelope.Header.Sequence, envelope.Payload.ToArray());
        player.World.Clock.After(delayMs, () => player.Send(to, Kind.Inputs, tick, payload));
        return false;
    }
}

/// <summary>Chooses what its peers are told of each tick. It signs nothing, since that could prove a lie.</summary>
/// <param name="player">The cheater.</param>
/// <param name="forge">Returns a false input for a tick, an empty one for a gap, or null for the truth.</param>
internal sealed class ForgedStream(Contestant player, Func<long, byte[]?> forge) : Modification
{
    private readonly List<(long Tick, byte[]? Lie)> _unsent = [];
    private long _tick = player.Core.Player.Tick;
    private bool _wasForged;

    /// <summary>How many ticks into the future it dates its inputs.</summary>
    public long AheadTicks { get; init; }

    /// <summary>Whether the next message has the true inputs of a gap, which then looks like a delay.</summary>
    public bool FillsGaps { get; init; }

    /// <summary>Sends nothing while a condition holds.</summary>
    public static ForgedStream Withheld(Contestant player, Func<bool> isOn) =>
        new(player, _ => isOn() ? [] : null) { FillsGaps = true };

    /// <summary>While a condition holds, states in each tick that its input is unchanged.</summary>
    public static ForgedStream Frozen(Contestant player, Func<bool> isOn)
    {
        byte[]? shown = null;
        return new(player, tick => shown = isOn() ? shown ?? player.Core.Player.InputAt(tick - 1).ToArray() : null);
    }

    /// <summary>
    /// Sends each change, claims to rest in the tick after it, and leaves out all others. So the snapshot of a change
    /// agrees with the stream.
    /// </summary>
    public static ForgedStream BetweenSnapshots(Contestant player, int aheadMs)
    {
        var rest = new byte[player.Rules.InputSizeBytes];
        return new(player, tick => ChangesAt(tick) ? null
            : ChangesAt(tick - 1) ? rest
            : []) { AheadTicks = player.Clock.TickAt(aheadMs) };

        bool ChangesAt(long tick) =>
            !player.Core.Player.InputAt(tick).SequenceEqual(player.Core.Player.InputAt(tick - 1));
    }

    public override void AfterFrame() => Advance(player.Core.Player.Tick, isFinal: false);

    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (!to.IsNone && envelope.Header.Kind == Kind.Inputs)
            Advance(MotionClock.Expand(envelope.Header.Sequence, _tick), isFinal: true);
        return to.IsNone || envelope.Header.Kind is not (Kind.Inputs or Kind.SignedInputs);
    }

    /// <summary>Sends a lie and its end at once, and true inputs when an honest client would.</summary>
    private void Advance(long last, bool isFinal)
    {
        var isDue = isFinal && !_wasForged;
        while (_tick < last)
        {
            var forged = forge(_tick + 1);
            isDue = forged is not [] && (isDue || forged is not null || _wasForged);
            if (forged is null && _tick + 1 == last)
            {
                // A press can still change the newest tick.
                if (!isDue)
                    return;
                player.CloseTick();
            }

            (_tick, _wasForged) = (_tick + 1, forged is not null);
            if (forged is [] && !FillsGaps)
                _unsent.Clear();
            else
                _unsent.Add((_tick, forged is [] ? null : forged));
        }

        if (!isDue || _unsent.Count == 0)
            return;
        var inputs = _unsent
            .TakeLast(ProtocolLimits.InputTicksMax)
            .Select(one => one.Lie ?? player.Core.Player.InputAt(one.Tick).ToArray());
        foreach (var neighbour in player.Core.Neighbours)
            player.SendInputs(neighbour.Peer, _tick + AheadTicks, 0, inputs);
        _unsent.Clear();
    }
}
