using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

/// <summary>Hosts one node of a <see cref="TestMesh"/>, and records what the node does.</summary>
internal sealed class MeshPeer : IMeshPlatform
{
    private readonly TestMesh _mesh;

    public MeshPeer(TestMesh mesh, EcdsaP256 key)
    {
        (_mesh, Key) = (mesh, key);
        Node = new MeshNode(this, "peer", key.Peer.Low, MeshNode.NearLinksDefault, MeshNode.RetryMsMaxDefault);
    }

    public EcdsaP256 Key { get; }

    public PeerId Id => Key.Peer;

    public MeshNode Node { get; }

    public long NowMs => _mesh.NowMs;

    public long ClockAheadMs { get; set; }

    public long ServerTimeMs => NowMs + ClockAheadMs;

    public ushort ServerRttMs { get; set; }

    public ReadOnlyMemory<byte> PublicKey => Key.PublicKey;

    public bool IsRecording { get; set; } = true;

    public bool AcceptsGossip { get; set; } = true;

    /// <summary>The signing and verification requests that wait for <see cref="AnswerCrypto"/>.</summary>
    public Queue<Action> Crypto { get; } = new();

    public List<(PeerId To, byte[] Envelope)> Sent { get; } = [];

    public List<PeerId> Dials { get; } = [];

    public List<(PeerId Peer, DisconnectReason Reason)> Disconnects { get; } = [];

    /// <summary>The modules' gossip that it has received.</summary>
    public List<(PeerId Origin, byte[] Body)> Gossip { get; } = [];

    public List<(PeerId Sender, byte[] Payload)> Routed { get; } = [];

    public List<Kind> Direct { get; } = [];

    public List<byte[]> SentOf(Kind kind, PeerId? to = null) =>
        [
            .. Sent.Where(sent => (to is null || sent.To == to) && Support.Puppet.KindOf(sent.Envelope) == kind)
                .Select(sent => sent.Envelope),
        ];

    public void AnswerCrypto()
    {
        while (Crypto.TryDequeue(out var answer))
            answer();
    }

    public void Send(PeerId peer, ReadOnlySpan<byte> envelope, Reliability reliability)
    {
        if (IsRecording)
            Sent.Add((peer, envelope.ToArray()));
    }

    public bool MayConnect(PeerId peer) => true;

    public void Connect(PeerId peer) => Dials.Add(peer);

    public void Disconnect(PeerId peer, DisconnectReason reason) => Disconnects.Add((peer, reason));

    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then)
    {
        var signature = Key.Sign(bytes);
        Crypto.Enqueue(() => then(signature));
    }

    public void Verify(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    )
    {
        var isValid = EcdsaP256.Verify(key, bytes, signature);
        Crypto.Enqueue(() => then(isValid));
    }

    public bool ReceiveGossip(PeerId origin, GossipTopic topic, ReadOnlySpan<byte> body)
    {
        if (topic == GossipTopic.Module)
            Gossip.Add((origin, body.ToArray()));
        return AcceptsGossip;
    }

    public void ReceiveDirect(PeerId from, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        if (IsRecording)
            Direct.Add(kind);
    }

    public void ReceiveRouted(PeerId sender, Kind kind, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> signature) =>
        Routed.Add((sender, payload.ToArray()));

    public void OnMemberJoined(PeerId peer, string name) { }
}
