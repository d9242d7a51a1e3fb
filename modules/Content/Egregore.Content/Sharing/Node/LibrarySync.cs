using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// Pull anti-entropy between linked peers (Demers et al., 1987). A client sends its library's digest to one peer after
/// the other. A peer with another digest answers with its keys, and the client fetches what it lacks.
/// </summary>
internal sealed class LibrarySync(
    IClientModuleContext host,
    RosterSync roster,
    Presence presence,
    byte joined,
    Library library
)
{
    private const int IntervalMs = 1_000;
    private const int DoublingsMax = 6;
    private const int KeysMax = 2_400;
    private const int AnswerBytesMax = 256 * 1024;
    private const int PeersMax = 1_024;

    // A key with its digest has 12 bytes, so this pause per key limits summaries to 4 KB a second.
    private const int PauseMsPerKey = 3;

    private readonly BoundedMap<PeerId, bool> _isQueried = new(PeersMax);
    private readonly PeerLimiter _summaries = new(perSecond: 2, burst: 1);
    private readonly PeerLimiter _fetches = new(perSecond: 2, burst: 1);
    private long _comparedMs;
    private int _pauseMs;
    private int _nextPeer;

    // The number of responses since the library last changed. Full libraries evict different assets, and so never
    // agree.
    private int _responsesSinceChange;

    public void OnLibraryChanged() => _responsesSinceChange = 0;

    public void Tick()
    {
        var linked = host.Linked;
        // The interval starts to double after every linked peer has been queried without result.
        var intervalMs = IntervalMs << Math.Clamp(_responsesSinceChange - linked.Count, 0, DoublingsMax);
        if (host.NowMs - _comparedMs < Math.Max(_pauseMs, intervalMs) || linked.Count == 0)
            return;
        _comparedMs = host.NowMs;
        var peer = linked[_nextPeer++ % linked.Count];
        var kinds = (byte)((presence.Find(peer)?.Kinds ?? joined) & joined);
        if (kinds != 0)
            _isQueried[peer] = host.Send(peer, MessageBody.Summary(Summarize(kinds)).Pack());
    }

    public bool Receive(PeerId from, Summary summary)
    {
        roster.Offer(from, summary.RosterTime);
        var kinds = SubNetworks.Read(summary.Kinds);
        if (summary.Digest == library.DigestOf(kinds))
            return true;
        if (!summary.IsAnswer)
            return _summaries.TryTake(from, 1, host.NowMs) && SendKeys(from, kinds);
        if (!_isQueried[from] || summary.RatingDigests.Length != summary.Keys.Length)
            return false;
        _isQueried[from] = false;
        _responsesSinceChange++;
        _pauseMs = PauseMsPerKey * summary.Keys.Length;

        var peerDigests = summary.Keys.Zip(summary.RatingDigests).DistinctBy(one => one.First).ToDictionary();
        foreach (var entry in library.EntriesOf(kinds))
        {
            if (peerDigests.ContainsKey(entry.KeyOf(entry.Decisions.Count)))
                entry.Witnesses.Add(from);
            else
                entry.Witnesses.Remove(from);
        }
        var missing = peerDigests
            .Keys.Except(Items(library.Entries).Select(one => one.Key))
            .Except(library.Entries.Select(entry => entry.GroupKey))
            .Where(key => !library.WasEvicted(key));
        var differing = library.Entries.Where(one =>
            peerDigests.GetValueOrDefault(one.KeyOf(0), one.RatingsDigest) != one.RatingsDigest
        );
        var fetch = new Fetch
        {
            Certificates = [.. missing.Take(CertificateQueue.PerSourceMax)],
            Ratings = [.. differing.Select(entry => entry.Id.A).Take(CertificateQueue.PerSourceMax)],
        };
        return (fetch.Certificates.IsEmpty && fetch.Ratings.IsEmpty)
            || host.Send(from, MessageBody.Fetch(fetch).Pack());
    }

    public bool Receive(PeerId from, Fetch fetch)
    {
        if (!_fetches.TryTake(from, 1, host.NowMs))
            return false;
        var (keys, rated, bytes) = (fetch.Certificates.ToHashSet(), fetch.Ratings.ToHashSet(), 0);
        var certificates = Items(library.Entries)
            .Where(one => keys.Contains(one.Key))
            .Take(CertificateQueue.PerSourceMax)
            .Select(one => MessageBody.Certificate(one.Round.Certificate));
        var ratings = library
            .Entries.Where(entry => rated.Contains(entry.Id.A))
            .Select(entry => MessageBody.Ratings(new() { All = [.. entry.Ratings] }));
        var messages = certificates.Concat(ratings).Select(body => body.Pack());
        foreach (var message in messages.TakeWhile(one => (bytes += one.Length) <= AnswerBytesMax))
            host.Send(from, message);
        return true;
    }

    /// <summary>All certificates, each asset's in the order of their stages.</summary>
    private static IEnumerable<(ulong Key, uint RatingsDigest, Round Round)> Items(IEnumerable<Entry> entries) =>
        entries.SelectMany(entry =>
            entry.Decisions.Select((round, stage) => (entry.KeyOf(stage), stage == 0 ? entry.RatingsDigest : 0, round))
        );

    private Summary Summarize(byte kinds) =>
        new()
        {
            Digest = library.DigestOf(kinds),
            Kinds = kinds,
            RosterTime = roster.Voters.Time,
        };

    private bool SendKeys(PeerId to, byte kinds)
    {
        // Public assets come first, so that groups' assets cannot delay them.
        var items = Items(library.EntriesOf(kinds).OrderBy(entry => entry.IsGroup)).Take(KeysMax).ToArray();
        var answer = Summarize(kinds) with
        {
            IsAnswer = true,
            Keys = [.. items.Select(one => one.Key)],
            RatingDigests = [.. items.Select(one => one.RatingsDigest)],
        };
        return host.Send(to, MessageBody.Summary(answer).Pack());
    }
}
