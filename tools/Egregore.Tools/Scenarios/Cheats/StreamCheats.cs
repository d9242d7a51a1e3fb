using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Cheats;

/// <summary>Has the server forward every change at once.</summary>
internal sealed class Listener(Contestant player) : Modification
{
    private readonly ForgedDigest _digest = new(player, digest => digest);

    public override bool MaySend(in EnvelopeView envelope, PeerId to) => _digest.MaySend(envelope, to);
}

/// <summary>The start of each period in which the contest is decisive for a player.</summary>
internal sealed class DecisiveMoments(Contestant player, int lengthMs = 400)
{
    private long _beganMs;
    private bool _wasDecisive;

    public bool IsNow()
    {
        var isDecisive = player.IsPlaying && player.Contest.IsDecisive(player);
        if (isDecisive && !_wasDecisive)
            _beganMs = player.World.NowMs;
        _wasDecisive = isDecisive;
        return player.World.NowMs - _beganMs < lengthMs;
    }
}

/// <summary>Sends nothing to other players.</summary>
internal sealed class Isolation : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to) => to.IsNone && !envelope.HasTarget;
}

/// <summary>Sends its peers no inputs while a condition holds.</summary>
internal sealed class WithheldStream(Func<bool> isOn) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to) =>
        to.IsNone || envelope.Header.Kind != Kind.Inputs || !isOn();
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

/// <summary>
/// While a condition holds, it shows its peers the input that it had before. It signs no faked input, since that would
/// be proof of cheating.
/// </summary>
internal sealed class FakedStream(Contestant player, Func<bool> isOn) : Modification
{
    private readonly byte[] _shown = new byte[player.Rules.InputSizeBytes];
    private bool _hasFaked;
    private long _droppedMs;

    /// <summary>For how many ticks it promises to hold the faked input, as an idle player does.</summary>
    public int PromisedTicks { get; init; }

    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (!to.IsNone && envelope.Header.Kind == Kind.SignedInputs)
        {
            // All peers get a signature at the same time.
            (_droppedMs, _hasFaked) = (_hasFaked ? player.World.NowMs : _droppedMs, false);
            return _droppedMs != player.World.NowMs;
        }

        if (to.IsNone || envelope.Header.Kind != Kind.Inputs)
            return true;
        var tick = MotionClock.Expand(envelope.Header.Sequence, player.Core.Player.Tick);
        var input = player.Core.Player.InputAt(tick);
        if (!isOn())
        {
            input.CopyTo(_shown);
            return true;
        }

        _hasFaked |= !input.SequenceEqual(_shown);
        var ticks = InputRuns.CountTicks(envelope.Payload, _shown.Length);
        player.SendInputs(to, tick, (uint)PromisedTicks, Enumerable.Repeat(_shown, ticks));
        return false;
    }
}

/// <summary>Once sends its peers an input 700 ms early, so that they misjudge its timing.</summary>
internal sealed class SkewedStream : Modification
{
    public SkewedStream(Contestant player)
    {
        var own = player.Core.Player;
        var tick = own.Tick + player.Clock.TickAt(700);
        foreach (var neighbour in player.Core.Neighbours)
            player.SendInputs(neighbour.Peer, tick, 0, [own.InputAt(own.Tick).ToArray()]);
    }
}

/// <summary>A second, honest client on the cheater's machine, which hands it the rival's stream.</summary>
internal sealed class Forwarder : Modification
{
    public Forwarder(Contestant player)
    {
        var world = player.World;
        world.Add("accomplice", "", player.Test.Network, world.Random.NextKey()).Client.Arriving = (from, message) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (from == player.Rival!.Test.Id && envelope.Header.Kind == Kind.Inputs)
                player.Core.ReceiveLink(from, message, world.NowMs);
        };
    }
}
