using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World.Rollback;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// Reports no change that it has heard, so the server forwards all at once. If it raises the count, it invents changes.
/// </summary>
internal sealed class ForgedDigest(Contestant player, Func<InputDigest, InputDigest> forge) : Modification
{
    public override bool MaySend(in EnvelopeView envelope, PeerId to)
    {
        if (envelope.Header.Kind != Kind.RollbackInputs)
            return true;
        var digest = forge(MemoryMarshal.Read<InputDigest>(envelope.Payload) with { Count = 0 });
        var invented = new HeardChange[digest.Count];
        for (var i = 0; i < invented.Length; i++)
            invented[i] = new HeardChange((byte)(i % Contest.Seats), (byte)(i / Contest.Seats), Hash: 1);
        var inputs = envelope.Payload[InputDigest.SizeOf(envelope.Payload)..];
        byte[] payload = [.. MemoryMarshal.AsBytes([digest]), .. MemoryMarshal.AsBytes(invented.AsSpan()), .. inputs];
        player.Send(to, Kind.RollbackInputs, envelope.Header.Sequence, payload);
        return false;
    }
}

/// <summary>Breaks the link to its rival as each feint ends, before a confirmation can expose it.</summary>
internal sealed class HangUp(Contestant player, Func<bool> isFeinting) : Modification
{
    private bool _wasFeinting;

    public override void AfterFrame()
    {
        var rival = player.Rival!.Test.Id;
        if (_wasFeinting && !isFeinting() && player.Core.IsDirect(rival))
            player.Test.Client.BreakLink(rival);
        _wasFeinting = isFeinting();
    }
}

/// <summary>In every second tick, eases its stick and presses its buttons with another value.</summary>
internal sealed class Flicker(Contestant player) : Modification
{
    public override void Steer(Span<byte> input)
    {
        if (player.Core.Player.Tick % 2 == 0)
            return;
        foreach (ref var field in input)
            field = (byte)(field == 1 ? 2 : (sbyte)field * 2 / 3);
    }
}
