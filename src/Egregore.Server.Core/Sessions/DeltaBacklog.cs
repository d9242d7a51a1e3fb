using Egregore.Protocol;

namespace Egregore.Server.Core.Sessions;

/// <summary>Deltas and events that wait, in order, for room in a session's send queue.</summary>
internal sealed class DeltaBacklog
{
    public Queue<(Kind Kind, byte[] Payload, uint? Sequence)> Messages { get; } = new();

    public long Bytes { get; set; }

    /// <summary>When the last message was sent from the backlog.</summary>
    public long ProgressMs { get; set; }
}
