using System.Runtime.InteropServices;
using Egregore.Wire;

namespace Egregore.Authority.Routing;

/// <summary>What became of a message from one peer to another.</summary>
internal enum RelayResult : byte
{
    /// <summary>It waits to be sent.</summary>
    Queued,

    /// <summary>The receiver is not connected.</summary>
    Gone,

    /// <summary>The receiver's queue has no room for it: it was dropped.</summary>
    Full,
}

/// <summary>
/// Tells a flood from bad luck: messages that one sender lost because their receivers read too slowly, by receiver. A
/// neighbour at the full rate needs 25 small messages a second; 50 may be lost without blame.
/// </summary>
/// <remarks>A field of the sender's connection; not thread-safe.</remarks>
internal sealed class RelayLosses
{
    private const int PerSecond = 50,
        Burst = 100,
        ReceiversMax = 64;

    private readonly Dictionary<PeerId, TokenBucket> _byReceiver = [];

    /// <summary>Counts a lost message, a large one for each KiB. True: there were too many.</summary>
    public bool IsFlood(PeerId receiver, int bytes, long nowMs)
    {
        // Lost at so many receivers, a sender's whole rate leaves no flood for any of them.
        if (_byReceiver.Count >= ReceiversMax && !_byReceiver.ContainsKey(receiver))
            _byReceiver.Clear();
        ref var losses = ref CollectionsMarshal.GetValueRefOrAddDefault(_byReceiver, receiver, out var known);
        if (!known)
            losses = new TokenBucket(PerSecond, Burst, nowMs);
        return !losses.TryTake(1 + (bytes / 1024), nowMs);
    }
}
