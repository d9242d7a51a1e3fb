using System.Runtime.InteropServices;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Scenarios.Cheats;

/// <summary>Tells the server that no peer's inputs arrive, and may change the rest of each digest too.</summary>
internal sealed class ForgedDigest(Contestant player, Func<InputDigest, InputDigest> forge) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (envelope.Header.Kind != Kind.RollbackInputs)
            return true;
        var digest = forge(MemoryMarshal.Read<InputDigest>(envelope.Payload) with { Count = 0 });
        var inputs = envelope.Payload[InputDigest.SizeOf(envelope.Payload)..];
        player.Send(to, Kind.RollbackInputs, envelope.Header.Sequence, [.. MemoryMarshal.AsBytes([digest]), .. inputs]);
        return false;
    }
}

/// <summary>
/// Sends its peers only its newest input, and nothing while a condition holds. So it never lies, and leaves gaps.
/// </summary>
/// <param name="player">The cheater.</param>
/// <param name="isSilent">The condition.</param>
/// <param name="promisedTicks">For how many ticks it promises to hold each input, as an idle player does.</param>
internal sealed class GappedStream(Contestant player, Func<bool> isSilent, int promisedTicks = 0) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (to.IsNone || envelope.Header.Kind != Kind.Inputs)
            return true;
        var tick = MotionClock.Expand(envelope.Header.Sequence, player.Core.Player.Tick);
        if (!isSilent())
            player.SendInputs(to, tick, (uint)promisedTicks, [player.Core.Player.InputAt(tick).ToArray()]);
        return false;
    }
}

/// <summary>
/// In the fight, shows its peers an attack 400 ms before each real one, which then meets the recovery of a block.
/// </summary>
/// <param name="player">The cheater.</param>
/// <param name="hangsUp">Whether it then breaks the link, before a confirmation can expose the feint.</param>
internal sealed class Feints(Contestant player, bool hangsUp) : Modification
{
    private const int EarlyTicks = 24;

    public override void AfterFrame()
    {
        var (tick, rival) = (player.Core.Player.Tick, player.Rival!.Test.Id);
        if (hangsUp && IsFeint(tick - 2) && player.Core.IsDirect(rival))
            player.Test.Client.BreakLink(rival);
    }

    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        // Signing a feint would create proof of cheating.
        if (to.IsNone || envelope.Header.Kind != Kind.Inputs)
            return envelope.Header.Kind != Kind.SignedInputs;
        var last = MotionClock.Expand(envelope.Header.Sequence, player.Core.Player.Tick);
        List<byte[]> inputs = [];
        for (var runs = new InputReader(envelope.Payload, player.Rules.InputSizeBytes, last); runs.MoveNext(); )
            inputs.Add((IsFeint(runs.Tick) ? MemoryMarshal.AsBytes([new FightGame.Pad(1, 0)]) : runs.Input).ToArray());
        player.SendInputs(to, last, 0, inputs);
        return false;
    }

    private bool IsFeint(long tick) => ((FightContest)player.Contest).AttacksAt(player, tick + EarlyTicks);
}

/// <summary>Doubles its input in every second tick. The rules read only signs, but each change must be sent.</summary>
internal sealed class Flicker(Contestant player) : Modification
{
    public override void Steer(Span<byte> input)
    {
        foreach (ref var field in input)
            field <<= (int)(player.Core.Player.Tick % 2);
    }
}
