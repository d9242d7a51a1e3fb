using Egregore.Protocol;

namespace Egregore.Client.Core.Mesh;

/// <summary>
/// Supplies a <see cref="MeshNode"/> with time, keys and links, and receives its messages. The node calls it only from
/// within a call to the node. Spans are valid until the method returns.
/// </summary>
public interface IMeshPlatform
{
    /// <summary>
    /// The platform's clock, in milliseconds since the Unix epoch. It never decreases. Timers use it.
    /// </summary>
    long NowMs { get; }

    /// <summary>
    /// The estimate of the server's clock. It dates messages, so a platform's wrong clock does no harm.
    /// </summary>
    long ServerTimeMs { get; }

    /// <summary>The round trip to the server, in milliseconds; 0 while unknown.</summary>
    ushort ServerRttMs { get; }

    /// <summary>The key whose hash is this peer's id; see <see cref="PlayerKeys"/>.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>Sends an envelope to a linked peer: directly if possible, or else through the server.</summary>
    void Send(PeerId peer, ReadOnlySpan<byte> envelope, Reliability reliability);

    /// <summary>Whether the node may dial a member. Peers can invent members, and an offer reveals addresses.</summary>
    bool MayConnect(PeerId peer);

    /// <summary>
    /// Dials a peer. The platform answers later, with <see cref="MeshNode.LinkOpened"/> or
    /// <see cref="MeshNode.ConnectFailed"/>.
    /// </summary>
    void Connect(PeerId peer);

    /// <summary>Closes the direct link to a peer, or abandons the dial. The node needs no answer.</summary>
    void Disconnect(PeerId peer, DisconnectReason reason);

    /// <summary>Signs with the peer's key. The callback runs later, and gets no bytes if signing has failed.</summary>
    void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then);

    /// <summary>Verifies a signature. The callback runs later.</summary>
    void Verify(ReadOnlySpan<byte> key, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> bytes, Action<bool> then);

    /// <summary>
    /// Receives another peer's gossip, once, after its signature has been verified. The platform must limit the rate of
    /// each origin and topic, including joins.
    /// </summary>
    /// <returns>Whether to accept and forward it.</returns>
    bool ReceiveGossip(PeerId origin, GossipTopic topic, ReadOnlySpan<byte> body);

    /// <summary>Receives what a linked peer has passed to <see cref="MeshNode.Send"/>.</summary>
    void ReceiveDirect(PeerId from, Kind kind, uint sequence, ReadOnlySpan<byte> payload);

    /// <summary>Receives a routed message. Only its signature, if it has one, can prove the sender.</summary>
    void ReceiveRouted(PeerId sender, Kind kind, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> signature);

    /// <summary>A peer has become a member. The name is unverified, and may be empty.</summary>
    void OnMemberJoined(PeerId peer, string name);
}
