using Egregore.Peer;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Tools;

/// <summary>A changed client's way to the others: steps come late, or differ from one neighbour to the next.</summary>
internal sealed class CheatingHost(IClientCoreHost host, Cheat cheat, IMotion rules) : IClientCoreHost
{
    private const int HoldMs = 800;
    private const int HeldMax = 1_000;
    private const int SpamTimes = 20;

    private readonly Queue<(PeerId Peer, byte[] Message)> _held = [];

    /// <summary>One movement tick: what was held back goes out in the last fifth of each second.</summary>
    public void Tick(long nowMs)
    {
        if (nowMs % 1_000 < HoldMs)
            return;
        while (_held.TryDequeue(out var held))
            host.SendLink(held.Peer, LinkChannel.Motion, held.Message);
    }

    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message)
    {
        if (
            cheat is Cheat.Delay or Cheat.Equivocate
            && EnvelopeCodec.TryRead(message, out var view) == VerifyError.None
            && view.Header.Kind == Kind.Motion
        )
        {
            if (cheat == Cheat.Delay && _held.Count < HeldMax)
            {
                _held.Enqueue((peer, message.ToArray()));
                return;
            }

            if (cheat == Cheat.Equivocate && (peer.Low & 1) == 1)
            {
                // The second byte of x, little-endian: two or three blocks to the side.
                var states = view.Payload.ToArray();
                for (var at = 1; at < states.Length; at += rules.StateSizeBytes)
                    states[at] ^= 0x20;
                var other = new byte[EnvelopeCodec.SizeMax(states.Length)];
                var length = EnvelopeCodec.Write(other, Kind.Motion, view.Header.Sequence, states);
                host.SendLink(peer, channel, other.AsSpan(0, length));
                return;
            }
        }

        host.SendLink(peer, channel, message);
    }

    public void SendTruth(ReadOnlySpan<byte> message)
    {
        EnvelopeCodec.TryRead(message, out var view);
        if (view.Header.Kind == Kind.Inputs && cheat is >= Cheat.Speed and <= Cheat.NoClip)
        {
            // Without the checksum of its illegal state, the server sends no correction.
            var runs = view.Payload.ToArray();
            InputRuns.Begin(runs, checksum: 0);
            var bytes = new byte[EnvelopeCodec.SizeMax(runs.Length)];
            host.SendTruth(bytes.AsSpan(0, EnvelopeCodec.Write(bytes, Kind.Inputs, view.Header.Sequence, runs)));
            return;
        }

        var isRepeated = cheat == Cheat.Spam && view.Header.Kind == Kind.Action;
        for (var times = isRepeated ? SpamTimes : 1; times > 0; times--)
            host.SendTruth(message);
    }

    public void Dial(PeerId peer, uint connection) => host.Dial(peer, connection);

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid) =>
        host.RemoteSignal(peer, connection, type, data, mid);

    public void HangUp(PeerId peer) => host.HangUp(peer);

    public void Sign(uint request, ReadOnlySpan<byte> bytes) => host.Sign(request, bytes);

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    ) => host.Verify(request, publicKey, signature, bytes);
}
