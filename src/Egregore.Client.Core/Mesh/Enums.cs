namespace Egregore.Client.Core.Mesh;

/// <summary>How a link reaches its peer.</summary>
public enum LinkKind : byte
{
    /// <summary>Over a data channel.</summary>
    Direct = 0,

    /// <summary>Through the server, which forwards envelopes to their target.</summary>
    Relay = 1,
}

/// <summary>What a message needs of its channel.</summary>
public enum Reliability : byte
{
    /// <summary>Ordered and retransmitted: gossip, signals and modules' messages.</summary>
    Reliable = 0,

    /// <summary>Unordered and never retransmitted: inputs and heartbeats, which newer ones replace.</summary>
    Unreliable = 1,
}

/// <summary>What the body of a gossip message is.</summary>
public enum GossipTopic : byte
{
    /// <summary>Chat while the server is down, in UTF-8.</summary>
    Chat = 1,

    /// <summary>A <see cref="Protocol.ContentShare"/> of a client module.</summary>
    Module = 2,

    /// <summary>
    /// The origin's <see cref="Protocol.PeerJoin"/>. The node publishes it when its first link is open.
    /// </summary>
    Join = 20,
}

/// <summary>Why a node closes a link or abandons a dial.</summary>
public enum DisconnectReason : byte
{
    /// <summary>The link has been silent for too long.</summary>
    Timeout = 0,

    /// <summary>Its slot is needed for a nearer peer, or the relay is no longer needed.</summary>
    Replaced = 1,

    /// <summary>The peer has no free slot.</summary>
    Full = 2,

    /// <summary>The peer has sent too many invalid messages.</summary>
    Misbehaving = 3,

    /// <summary>The dial has timed out. A relay to that peer stays open.</summary>
    ConnectTimeout = 4,

    /// <summary>One of the two peers leaves the mesh.</summary>
    Leaving = 5,
}

/// <summary>The outcome of a received envelope. Those from <see cref="Malformed"/> on count against its link.</summary>
public enum ReceiveResult : byte
{
    /// <summary>It was handled, or waits for the verification of its signature.</summary>
    Accepted = 0,

    /// <summary>It is a duplicate, too old, or for another peer.</summary>
    Ignored = 1,

    /// <summary>No link to that peer is open.</summary>
    UnknownLink = 2,

    /// <summary>The envelope or its payload is invalid.</summary>
    Malformed = 3,

    /// <summary>It exceeds the size limit of its kind.</summary>
    TooLarge = 4,

    /// <summary>It exceeds a rate limit of the link.</summary>
    RateLimited = 5,

    /// <summary>Peers do not send that kind to each other.</summary>
    UnexpectedKind = 6,

    /// <summary>Its sender, id, key or signature is false.</summary>
    Forged = 7,

    /// <summary>It is dated too far in the future.</summary>
    BadTime = 8,
}
