namespace Egregore.WebRtc;

/// <summary>The cause of an <see cref="RtcException"/>.</summary>
public enum RtcErrorKind
{
    /// <summary>A session description cannot be used.</summary>
    InvalidDescription,

    /// <summary>The host has reached <see cref="RtcEndpointOptions.ConnectionsMax"/>.</summary>
    LimitReached,

    /// <summary>A socket cannot be bound, or another call to the system has failed.</summary>
    System,
}

/// <summary>A host or connection cannot be created. Datagrams from a peer never cause an exception.</summary>
public sealed class RtcException(RtcErrorKind kind, string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>The cause.</summary>
    public RtcErrorKind Kind => kind;
}
