using Egregore.Wire;

namespace Egregore.Authority.Sessions;

/// <summary>Deltas and events that wait, in order, for room in a session's send queue.</summary>
internal sealed class DeltaBacklog
{
    public Queue<(Kind Kind, byte[] Payload)> Messages { get; } = new();

    public long Bytes { get; set; }

    /// <summary>When the last one was sent.</summary>
    public long ProgressMs { get; set; }
}
