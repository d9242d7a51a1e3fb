using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.SharedState;

/// <summary>Repairs what gossip has missed: it fills a late joiner's map, and merges maps after a partition.</summary>
/// <remarks>
/// After Demers et al.: Epidemic Algorithms for Replicated Database Maintenance, 1987. Once a second, and over each new
/// link, a client sends the digests of its map's buckets to one peer. The two then exchange the buckets that differ, a
/// page at a time. An empty map waits for its peers, so an unused one causes no traffic.
/// </remarks>
/// <param name="map">This client's replica.</param>
/// <param name="merge">Merges a valid entry into the map, and returns whether it has won.</param>
internal sealed class AntiEntropy(SharedMap map, Func<SharedEntry, bool> merge)
{
    private const int RoundMs = 100;
    private const int IntervalMs = 1_000;

    // After a repair, quick rounds over several links fetch the next pages and spread the new entries.
    private const int QuickRounds = 3;
    private const int QuickLinks = 3;

    private readonly Dictionary<PeerId, Link> _links = [];
    private long _roundDueMs;
    private long _intervalDueMs;
    private int _quickRounds;

    public void Tick(IClientModuleContext host, long nowMs)
    {
        if (nowMs < _roundDueMs)
            return;
        _roundDueMs = nowMs + RoundMs;
        var linked = host.Linked;
        foreach (var (peer, _) in _links)
        {
            if (!linked.Contains(peer))
                _links.Remove(peer);
        }

        var count =
            _quickRounds > 0 ? QuickLinks
            : nowMs >= _intervalDueMs ? 1
            : 0;
        var first = count > 0 && linked.Count > 0 ? host.Random(linked.Count) : 0;
        if (count > 0)
            (_quickRounds, _intervalDueMs) = (Math.Max(0, _quickRounds - 1), nowMs + IntervalMs);
        for (var i = 0; i < linked.Count; i++)
        {
            var peer = linked[(first + i) % linked.Count];
            var link = LinkTo(peer);
            if ((i < count || !link.HasCompared) && !map.IsEmpty)
                host.Send(peer, new SharedSync { Digests = [.. map.Digests], Reply = true }.ToArray());
            link.HasCompared = true;
        }
    }

    /// <summary>Handles a linked peer's <see cref="SharedSync"/>. Malformed and excess ones are dropped.</summary>
    public void Receive(IClientModuleContext host, PeerId from, ReadOnlySpan<byte> message, long nowMs)
    {
        var link = LinkTo(from);
        if (
            !link.Received.TryTake(1, nowMs)
            || SharedSync.TryRead(message, out var sync) != VerifyError.None
            || sync!.Digests.Length is not (0 or SharedMap.Buckets)
        )
        {
            return;
        }

        foreach (var entry in sync.Entries)
        {
            if (!SharedMap.IsValid(entry))
                return;
            if (merge(entry))
                _quickRounds = QuickRounds;
        }

        var peerDigests = sync.Digests.AsSpan();
        if (peerDigests.IsEmpty || peerDigests.SequenceEqual(map.Digests) || !link.SentBytes.TryTake(1, nowMs))
            return;
        var page = map.NextPage(peerDigests, ref link.Cursor, out var bytes);
        link.SentBytes.Charge(bytes);
        var answer = new SharedSync { Entries = [.. page], Digests = sync.Reply ? [.. map.Digests] : [] };
        if (sync.Reply || page.Count > 0)
            host.Send(from, answer.ToArray());
    }

    private Link LinkTo(PeerId peer) => _links.TryGetValue(peer, out var link) ? link : _links[peer] = new Link();

    private sealed class Link
    {
        // Bursts of two seconds pass.
        public TokenBucket Received = new(40, 80, 0);
        public TokenBucket SentBytes = new(128 * 1024, 256 * 1024, 0);

        /// <summary>The index in the map at which the next page for this peer starts.</summary>
        public int Cursor;

        public bool HasCompared { get; set; }
    }
}
