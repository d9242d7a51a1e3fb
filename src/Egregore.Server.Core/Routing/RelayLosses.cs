using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.Server.Core.Routing;

/// <summary>The result of relaying a message between peers.</summary>
internal enum RelayResult : byte
{
    /// <summary>The message is queued for sending.</summary>
    Queued,

    /// <summary>The receiver is not connected.</summary>
    Gone,

    /// <summary>The receiver's queue has no room for it: it was dropped.</summary>
    Full,
}

/// <summary>
/// Detects a flood. It counts, for each receiver, one sender's messages that were dropped because the receiver read too
/// slowly. A neighbour at the full rate needs 25 small messages a second; 50 may be lost without a penalty.
/// </summary>
/// <remarks>A field of the sender's connection; not thread-safe.</remarks>
internal sealed class RelayLosses
{
    private const int PerSecond = 50,
        Burst = 100,
        ReceiversMax = 64;

    private readonly Dictionary<PeerId, TokenBucket> _byReceiver = [];

    /// <summary>Counts a dropped message, once more for each KiB. Returns whether there were too many.</summary>
    public bool IsFlood(PeerId receiver, int bytes, long nowMs)
    {
        // Spread over this many receivers, a sender's rate limit cannot flood any of them.
        if (_byReceiver.Count >= ReceiversMax && !_byReceiver.ContainsKey(receiver))
            _byReceiver.Clear();
        ref var losses = ref CollectionsMarshal.GetValueRefOrAddDefault(_byReceiver, receiver, out var known);
        if (!known)
            losses = new TokenBucket(PerSecond, Burst, nowMs);
        return !losses.TryTake(1 + (bytes / 1024), nowMs);
    }
}
