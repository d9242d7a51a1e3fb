using Egregore.Wire;

namespace Egregore.Peer;

// A first link with neither a server nor a common neighbour: two people carry the signed signals themselves.
public sealed partial class Participant
{
    private const int MeetingCodeBytesMax = 8 * 1024;

    /// <summary>People take longer than machines.</summary>
    private const int MeetingMs = 300_000;

    private PeerId _meets;

    /// <summary>
    /// What this player gives to another one for <see cref="Meet"/>: its id, and a batch of its signals for the player
    /// whose code it took last. It grows for a moment after that, and has at most 8 KiB.
    /// </summary>
    public byte[] MeetingCode()
    {
        var carried = _attempts.TryGetValue(_meets, out var attempt) ? attempt.Carried : [];
        var code = new byte[PeerId.SizeBytes + carried.Length];
        Self.Write(code);
        carried.CopyTo(code.AsSpan(PeerId.SizeBytes));
        return code;
    }

    /// <summary>
    /// Takes another player's <see cref="MeetingCode"/>. Three codes open a link, within five minutes: one player's id,
    /// the other one's offer, and the answer.
    /// </summary>
    /// <returns>False: it is no code, this player's own, or of somebody who is linked already.</returns>
    public bool Meet(ReadOnlySpan<byte> code, long nowMs)
    {
        var peer = code.Length is >= PeerId.SizeBytes and <= MeetingCodeBytesMax ? PeerId.Read(code) : Self;
        if (peer == Self || peer.IsNone || IsDirect(peer))
            return false;
        _output.NowMs = nowMs;
        _meets = peer;
        if (code.Length == PeerId.SizeBytes)
        {
            HangUp(peer);
            Dial(peer);
        }

        var signals = new BatchReader(code[PeerId.SizeBytes..]);
        while (signals.TryNext(out var envelope))
        {
            if (EnvelopeCodec.TryRead(envelope, out var signal) != VerifyError.None)
                return false;
            ReceiveRoutedSignal(peer, signal.Payload, signal.Signature, nowMs);
        }

        return signals.Error == VerifyError.None;
    }

    private void Carry(Attempt attempt, ReadOnlySpan<byte> signal, ReadOnlySpan<byte> signature)
    {
        var all = new byte[MeetingCodeBytesMax - PeerId.SizeBytes];
        attempt.Carried.CopyTo(all.AsSpan());
        var batch = new BatchWriter(all.AsSpan(attempt.Carried.Length));
        if (
            batch.TryAdd(
                _scratch.AsSpan(0, EnvelopeCodec.Write(_scratch, Kind.Signal, 0, signal, signature: signature))
            )
        )
        {
            attempt.Carried = all.AsSpan(0, attempt.Carried.Length + batch.Length).ToArray();
        }
    }
}
