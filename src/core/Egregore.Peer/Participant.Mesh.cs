using System.Text;
using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

// The mesh's decisions, carried out through the host: direct links by data channels, the rest relayed by truth.
public sealed partial class Participant
{
    /// <summary>Is a direct link to that peer open?</summary>
    public bool IsDirect(PeerId peer) => _attempts.TryGetValue(peer, out var attempt) && attempt.Open;

    // The mesh's own tables bound them: it asks for no more at a time, and a host answers each.
    private readonly Dictionary<uint, uint> _gossipToSign = [];
    private readonly Dictionary<uint, uint> _gossipToVerify = [];

    private readonly HashSet<PeerId> _removed = [];

    /// <summary>
    /// Truth removed a player for breaking the rules: not to be heard until truth introduces them again.
    /// </summary>
    private void Shun(PeerId peer, long nowMs)
    {
        if (_removed.Count < _options.NeighboursMax)
            _removed.Add(peer);
        HangUp(peer);
        _mesh.LinkClosed(peer, LinkKind.Direct, nowMs);
        _mesh.LinkClosed(peer, LinkKind.Relay, nowMs);
        if (FindNeighbour(peer) is { } neighbour)
            Forget(neighbour);
    }

    private void RelayEnvelope(PeerId peer, ReadOnlySpan<byte> envelope)
    {
        if (!TruthLive || EnvelopeCodec.TryRead(envelope, out var view) != VerifyError.None)
            return;
        var header = view.Header;
        // The server relays no accounts or requests for them, and would count each one against this player.
        if (header.Kind > Kind.Batch)
            return;
        var length = EnvelopeCodec.Write(
            _scratch,
            header.Kind,
            header.Sequence,
            view.Payload,
            header.Ttl,
            view.Sender,
            peer,
            view.Time,
            view.Signature
        );
        Stats.TruthBytesOut += length;
        _host.SendTruth(_scratch.AsSpan(0, length));
    }

    /// <summary>
    /// A class of its own, so that the mesh's callbacks are not part of the participant's public face.
    /// </summary>
    private sealed class MeshOutput(Participant owner) : IMeshOutput
    {
        public long NowMs { get; set; }

        public void Send(PeerId peer, ReadOnlySpan<byte> envelope, Reliability reliability)
        {
            if (owner.IsDirect(peer))
            {
                owner._host.SendLink(
                    peer,
                    reliability == Reliability.Reliable ? LinkChannel.Reliable : LinkChannel.Reflex,
                    envelope
                );
            }
            else if (owner._relayed.MaySend(peer, envelope.Length, NowMs))
            {
                owner.RelayEnvelope(peer, envelope);
            }
        }

        public void Connect(PeerId peer)
        {
            // The mesh is told after this call, not inside it. Who has company hears of a peer through others until the
            // direct link is open.
            if (!owner._mesh.HasCompany)
                owner._relaysToOpen.Add(peer);
            owner.Dial(peer);
        }

        public void Disconnect(PeerId peer, DisconnectReason reason)
        {
            owner.HangUp(peer);
            if (reason == DisconnectReason.Leaving && owner.FindNeighbour(peer) is { } neighbour)
                owner.Forget(neighbour);
        }

        public ReadOnlySpan<byte> GossipKey => owner.PublicKey.Span;

        public void SignGossip(uint request, ReadOnlySpan<byte> bytes)
        {
            var own = owner.NextRequest();
            owner._gossipToSign[own] = request;
            owner._host.Sign(own, bytes);
        }

        public void VerifyGossip(
            uint request,
            ReadOnlySpan<byte> publicKey,
            ReadOnlySpan<byte> signature,
            ReadOnlySpan<byte> bytes
        )
        {
            var own = owner.NextRequest();
            owner._gossipToVerify[own] = request;
            owner._host.Verify(own, publicKey, signature, bytes);
        }

        public GossipVerdict Judge(in GossipMessage message) =>
            message.Topic switch
            {
                _ when owner._removed.Contains(message.Origin) => GossipVerdict.Ignore,
                SayTopic => owner.JudgeSaid(message, NowMs),
                PartsTopic => owner.JudgeForPart(message),
                BroadcastTopic => owner.JudgeBroadcast(message, NowMs),
                _ => GossipVerdict.Accept,
            };

        public void DeliverGossip(in GossipMessage message)
        {
            owner.Stats.GossipDelivered++;
            if (message.Topic == SayTopic)
                owner.Heard?.Invoke(message.Origin, Plain(Encoding.UTF8.GetString(message.Body)));
            else if (message.Topic == BroadcastTopic)
                owner.BroadcastHeard?.Invoke(message.Origin, Encoding.UTF8.GetString(message.Body));
        }

        public void DeliverReflex(PeerId from, uint sequence, ReadOnlySpan<byte> states) =>
            owner.ReceiveReflexes(from, sequence, states, NowMs);

        public void DeliverDirect(PeerId from, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
        {
            switch (kind)
            {
                case Kind.Checkpoint:
                    owner.ReceiveCheckpoint(from, payload);
                    break;
                case Kind.AccountRequest when owner.IsDirect(from):
                    owner.ReceiveAccountRequest(from, payload);
                    break;
                case Kind.Account when owner.IsDirect(from):
                    owner.ReceiveAccount(from, payload, NowMs);
                    break;
                case Kind.ContentShare:
                    owner.ReceiveForPart(from, payload, isDirect: true);
                    break;
                case Kind.Digest:
                    owner.ReceiveDigest(from, payload, NowMs);
                    break;
                case Kind.Ping when owner.IsDirect(from):
                    owner.ReceivePing(from, payload, NowMs);
                    break;
                case Kind.Pong when owner.IsDirect(from):
                    owner.ReceivePong(from, payload, NowMs);
                    break;
                default:
                    owner.Stats.UnexpectedKinds++;
                    break;
            }
        }

        public void DeliverRouted(
            PeerId sender,
            PeerId via,
            Kind kind,
            ReadOnlySpan<byte> payload,
            ReadOnlySpan<byte> envelope
        )
        {
            if (kind == Kind.Signal && EnvelopeCodec.TryRead(envelope, out var view) == VerifyError.None)
                owner.ReceiveRoutedSignal(sender, payload, view.Signature, NowMs);
            else if (kind == Kind.ContentShare)
                owner.ReceiveRoutedForPart(sender, payload);
            else if (kind == Kind.Account)
                owner.Witness(sender, payload, NowMs);
            else
                owner.Stats.UnexpectedKinds++;
        }

        public void MemberJoined(PeerId peer, string name)
        {
            if (owner.FindNeighbour(peer) is { } neighbour)
                neighbour.Name = name;
        }

        public void MemberLeft(PeerId peer) { }

        public void LinkChanged(PeerId peer, LinkKind? kind) { }

        public void StateChanged(string key) => owner.SharedChanged?.Invoke(key);
    }
}
