namespace Egregore.WebRtc;

/// <summary>The type of a session description.</summary>
public enum RtcSdpType
{
    Offer,
    Answer,
}

/// <summary>A session description: its type, and its text (RFC 8866).</summary>
public sealed record RtcSessionDescription(RtcSdpType Type, string Sdp);

/// <summary>A candidate that follows its session description (RFC 8838).</summary>
public sealed record RtcIceCandidate
{
    /// <summary>The line, from <c>candidate:</c> on.</summary>
    public required string Candidate { get; init; }

    /// <summary>The <c>a=mid</c> of the description, which a browser needs to add the candidate.</summary>
    public string? SdpMid { get; init; }
}

/// <summary>A connection's progress in gathering its local candidates.</summary>
public enum RtcIceGatheringState
{
    New,
    Gathering,
    Complete,
}
