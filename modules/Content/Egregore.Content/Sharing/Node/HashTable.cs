using System.Collections.Immutable;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>A one-hop distributed hash table for the assets that libraries have evicted, by id and by word.</summary>
/// <remarks>
/// Distance is exclusive or, as in Kademlia, but a key is stored by all peers within a region around it, and not by the
/// nearest few. An attacker with ids near a key then adds peers to ask, but displaces none (Sridhar et al., "Content
/// Censorship in the InterPlanetary File System", 2024). <see cref="Presence"/> lists the peers, so there is no routing
/// table. Messages are routed through other peers, and their senders are not authenticated: a result counts only by its
/// certificates.
/// </remarks>
internal sealed class HashTable(
    IClientModuleContext host,
    RosterSync roster,
    Presence presence,
    Beacon own,
    Library library,
    Archive archive,
    CertificateQueue certificates
)
{
    private const int SearchesMax = 64;
    private const int RoundMs = 1_000;
    private const int RoundsMax = 6;
    private const int PeersPerRound = 3;
    private const int IndexEntriesMax = 32;
    private const int FollowedMax = 12;
    private const int ResultBytesMax = 24 * 1024;
    private const int KnownMax = 2_400;
    private const int ReplicateMs = 30_000;
    private const int AnswersPerSecond = 20;

    // Peers that were first seen in the same period of this length count as equally old.
    private const int CohortMs = 600_000;

    private readonly Dictionary<ulong, Search> _searches = [];
    private TokenBucket _answers = new(AnswersPerSecond, 2 * AnswersPerSecond, 0);
    private ulong? _replicationNumber;
    private uint _replicationOffset;
    private long _replicationDueMs;

    /// <summary>The number of lookups by id or by words that this client has received.</summary>
    public int QueryCount { get; private set; }

    /// <summary>Searches for an asset, which then enters the library.</summary>
    public void Find(ContentId id)
    {
        if (library.Find(id) is not null || _searches.Values.Any(search => search.Id == id))
            return;
        if (archive.Find(id) is { } stored)
        {
            library.Pin(id);
            library.Add(stored);
        }
        else
        {
            Start(id.A, new Lookup { AssetId = id.ToArray() });
        }
    }

    /// <summary>Searches for the assets that have all words of a text in their names or tags.</summary>
    public void Find(string text)
    {
        if (Archive.KeysOf(text) is not [_, ..] words)
            return;
        Follow(Matching(words), FollowedMax);
        // Any of the words will do, since an index entry has all words of its asset.
        Start(words[host.Random(words.Length)], new Lookup { Words = words });
    }

    public void Tick()
    {
        foreach (var (number, search) in _searches)
        {
            if (host.NowMs < search.DueMs)
                continue;
            if (++search.Round > RoundsMax || library.Find(search.Id) is not null)
            {
                _searches.Remove(number);
                continue;
            }
            if (search is { Round: > 1, IsAnswered: false })
                presence.RenewRoute();
            search.DueMs = host.NowMs + RoundMs;
            foreach (var peer in NextPeers(search))
            {
                search.Asked.Add(peer);
                host.Route(peer, MessageBody.Lookup(search.Lookup with { Number = number }).Pack());
            }
        }
        if (host.NowMs >= _replicationDueMs && presence.Peers.Count >= Archive.Replicas)
            Replicate();
    }

    public void Receive(PeerId from, Lookup lookup)
    {
        if (!_answers.TryTake(1, host.NowMs))
            return;
        var isQuery = !lookup.Words.IsEmpty || !lookup.AssetId.IsEmpty;
        QueryCount += isQuery ? 1 : 0;
        var result =
            !isQuery ? ShareOf(presence.Find(from) ?? new(from, 0), lookup)
            : library.FindHeld(ContentId.Read(lookup.AssetId.Span)) is { } entry ? new() { Certificates = Fit([entry]) }
            : new() { Index = lookup.Words.IsEmpty ? [] : [.. Matching(lookup.Words).TakeLast(IndexEntriesMax)] };
        if (!result.Certificates.IsEmpty || !result.Index.IsEmpty || result.NextOffset > 0)
            host.Route(from, MessageBody.LookupResult(result with { Number = lookup.Number }).Pack());
    }

    public void Receive(LookupResult result)
    {
        if (result.Number == _replicationNumber)
        {
            _replicationNumber = null;
            _replicationOffset = result.NextOffset;
            _replicationDueMs = host.NowMs + RoundMs;
            foreach (var entry in result.Index.Take(IndexEntriesMax))
                archive.Add(entry);
        }
        else if (_searches.TryGetValue(result.Number, out var search))
        {
            search.IsAnswered = true;
            if (!search.Lookup.Words.IsEmpty)
            {
                search.Followed += Follow(result.Index.Take(IndexEntriesMax), FollowedMax - search.Followed);
                return;
            }
            if (!result.Certificates.IsEmpty)
                library.Pin(search.Id);
        }
        else
        {
            return;
        }

        foreach (var certificate in result.Certificates)
            certificates.TryEnqueue(result.Number, certificate);
    }

    private static ImmutableArray<Certificate> Fit(IEnumerable<Entry> entries)
    {
        var bytes = 0;
        var rounds = entries.SelectMany(entry => entry.Decisions);
        return [.. rounds.TakeWhile(one => (bytes += one.SizeBytes) <= ResultBytesMax).Select(one => one.Certificate)];
    }

    private IEnumerable<IndexEntry> Matching(ImmutableArray<ulong> words) =>
        archive.Index.Where(entry => words.All(entry.Words.Contains));

    private ulong NextNumber() => ((ulong)host.Random(int.MaxValue) << 32) | (uint)host.Random(int.MaxValue);

    private void Start(ulong key, Lookup lookup)
    {
        if (_searches.Count < SearchesMax)
            _searches[NextNumber()] = new Search(key, lookup);
    }

    /// <summary>Searches for the newest missing assets of an index, and returns their number.</summary>
    private int Follow(IEnumerable<IndexEntry> index, int countMax)
    {
        var ids = index.Reverse().Select(entry => ContentId.Read(entry.AssetId.Span));
        var missing = ids.Where(id => library.Find(id) is null).Take(countMax).ToList();
        missing.ForEach(Find);
        return missing.Count;
    }

    /// <summary>
    /// Ids near a key may all be those of an attacker who hides it, so established and long-known peers come first.
    /// Such ids also inflate the network and shrink the regions, so every third round asks the nearest established
    /// peers, even outside their regions.
    /// </summary>
    private PeerId[] NextPeers(Search search)
    {
        var sizeOf = archive.NetworkSizes();
        var ranked =
            from peer in presence.Peers
            where !search.Asked.Contains(peer.Id)
            let breadth = SuperPeers.BreadthIn(search.Round, peer.Breadth)
            let covers = Archive.Covers(search.Key, peer.Id, sizeOf(peer.Kinds), breadth)
            // A key does not reveal its asset's kind. Two of three rounds prefer peers that follow all of this client's
            // kinds.
            let isLikely = covers && ((peer.Kinds & own.Kinds) == own.Kinds || search.Round % 3 == 0)
            orderby (isLikely || search.Round % 3 == 0) && roster.Voters.Has(peer.Id) descending, peer.SinceMs
                / CohortMs, (isLikely, covers ? breadth : 0) descending, covers
                ? (ulong)host.Random(int.MaxValue)
                : search.Key ^ peer.Id.High
            select peer.Id;
        return [.. ranked.Take(PeersPerRound)];
    }

    /// <summary>Asks a peer in this client's region for what this client should store too.</summary>
    private void Replicate()
    {
        _replicationDueMs = host.NowMs + ReplicateMs;
        var near = presence
            .Peers.Where(peer => (peer.Kinds & own.Kinds) != 0)
            .Where(peer => Archive.Covers(peer.Id.High, host.Self, presence.Peers.Count, own.Breadth))
            .ToArray();
        if (near.Length == 0)
            return;
        var sizeOf = archive.NetworkSizes();
        var known = library
            .Entries.Where(entry => archive.ShouldStore(entry.Id.A, sizeOf(entry.Kinds)))
            .Concat(archive.Entries);
        var lookup = new Lookup
        {
            Number = NextNumber(),
            Known = [.. known.Select(entry => entry.Id.A).Take(KnownMax)],
            Offset = _replicationOffset,
        };
        // Without an answer, the next request starts from the beginning of the index.
        _replicationNumber = lookup.Number;
        _replicationOffset = 0;
        host.Route(near[host.Random(near.Length)].Id, MessageBody.Lookup(lookup).Pack());
    }

    private LookupResult ShareOf(PeerState peer, Lookup lookup)
    {
        var (sizeOf, known) = (archive.NetworkSizes(), lookup.Known.ToHashSet());
        var missing = archive.Entries.Where(entry => (entry.Kinds & peer.Kinds) != 0 && !known.Contains(entry.Id.A));
        var page = archive.Index.Skip((int)Math.Min(lookup.Offset, int.MaxValue)).Take(4 * IndexEntriesMax).ToArray();
        var index = page.Where(entry => entry.Words.Any(word => Covers(word, presence.Peers.Count + 1)));
        return new()
        {
            Certificates = Fit(missing.Where(entry => Covers(entry.Id.A, sizeOf(entry.Kinds)))),
            Index = [.. index.Take(IndexEntriesMax)],
            NextOffset = page.Length == 0 ? 0 : lookup.Offset + (uint)page.Length,
        };

        bool Covers(ulong key, int peers) => Archive.Covers(key, peer.Id, peers, peer.Breadth);
    }

    private sealed record Search(ulong Key, Lookup Lookup)
    {
        public ContentId Id { get; } = ContentId.Read(Lookup.AssetId.Span);

        public HashSet<PeerId> Asked { get; } = [];

        public int Round { get; set; }

        public long DueMs { get; set; }

        public bool IsAnswered { get; set; }

        /// <summary>The number of searches by id that this search by words has started.</summary>
        public int Followed { get; set; }
    }
}
