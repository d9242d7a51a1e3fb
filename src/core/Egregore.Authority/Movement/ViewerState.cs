using Egregore.Authority.Sessions;
using Egregore.Wire;

namespace Egregore.Authority.Movement;

/// <summary>What <see cref="ServerFeeds"/> knows of one viewer.</summary>
internal sealed class ViewerState
{
    /// <summary>Receipts that wait for their tick to be computed, the oldest first.</summary>
    public List<(long Tick, uint Salt, MotionReceipt Receipt)> Receipts { get; } = [];

    /// <summary>The handles of the players that it does not get from the mesh.</summary>
    public List<ushort> Missing { get; } = [];

    public long MissingUntilMs { get; set; }

    /// <summary>The players for which the server overrules the mesh, or has done so recently.</summary>
    public List<Feed> Feeds { get; } = [];

    /// <summary>Whether it gets snapshots.</summary>
    public bool IsFed { get; set; }

    public bool HasChanged { get; set; }

    /// <summary>When its fed players were last chosen.</summary>
    public long RenewedMs { get; set; }

    /// <summary>Forgets what a connection was told.</summary>
    public void OnReconnect()
    {
        Receipts.Clear();
        Missing.Clear();
        Feeds.Clear();
        HasChanged = true;
    }

    public struct Feed
    {
        public Session Target;
        public long UntilMs;

        /// <summary>The duration that the last complaint gave it.</summary>
        public int LastsMs;

        /// <summary>The first and the last of the recent receipts that were wrong, but no reason for a feed.</summary>
        public (long FirstMs, long LastMs) Doubt;
    }
}
