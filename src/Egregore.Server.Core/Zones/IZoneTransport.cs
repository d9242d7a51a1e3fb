using Egregore.Protocol;
using Egregore.World.Zones;

namespace Egregore.Server.Core.Zones;

/// <summary>Ends a request to a zone, with either a reply or the reason why there is none. Any thread.</summary>
internal delegate void ZoneCallback(byte[]? reply, string? failure);

/// <summary>Carries messages to the other zones of a world, wherever they run. Any thread.</summary>
internal interface IZoneTransport
{
    /// <summary>The address under which players reach this node; empty on a single server.</summary>
    string Node { get; }

    /// <summary>
    /// Delivers a message to <see cref="ZoneRunner.Receive"/>, and wakes the zone if it sleeps. It must not block.
    /// After a failure, the zone may or may not have the message.
    /// </summary>
    void Send(ZoneId zone, byte[] message, ZoneCallback done);

    /// <summary>
    /// Finds out whether a zone has ever been opened, without opening or waking it. It must not block. After a failure,
    /// the answer is false.
    /// </summary>
    void CheckExists(ZoneId zone, Action<bool> done);
}

/// <summary>The reply that another zone waits for. Only the first call counts.</summary>
internal sealed class PendingReply(ZoneCallback done)
{
    private ZoneCallback? _done = done;

    public void Send(ZoneReply reply) => Interlocked.Exchange(ref _done, null)?.Invoke(reply.ToArray(), null);

    public void Fail(string reason) => Interlocked.Exchange(ref _done, null)?.Invoke(null, reason);

    public void Cancel() => Fail("the zone has stopped");
}
