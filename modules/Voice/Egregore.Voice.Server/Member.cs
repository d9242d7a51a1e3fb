namespace Egregore.Voice.Server;

/// <summary>A player in voice chat, in this world or in a neighbouring zone.</summary>
internal sealed class Member(PeerId id)
{
    public PeerId Id => id;

    /// <summary>When it is forgotten; null while it is connected to this world.</summary>
    public long? ExpiresMs { get; set; }

    public bool IsHere => ExpiresMs is null;

    /// <summary>Null if it can have no partners.</summary>
    public int? Team { get; set; }

    public Position At { get; set; }

    public bool IsMuted { get; set; }

    /// <summary>Whether its address had to be hidden when it last joined.</summary>
    public bool IsRelayOnly { get; set; }

    public HashSet<PeerId> Blocked { get; set; } = [];

    /// <summary>The players that it would talk to. A mutual choice makes two players partners.</summary>
    public PeerId[] Chosen { get; set; } = [];

    public PeerId[] Partners { get; set; } = [];

    /// <summary>The state that its page has, without the ICE servers, and when that was sent.</summary>
    public (byte[] Bytes, long AtMs) Sent { get; set; } = ([], 0);
}
