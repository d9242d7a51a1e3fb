using System.Collections.Immutable;
using System.Text;
using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>A client's share of the <see cref="HashTable"/>: evicted assets, and an index of their words.</summary>
internal sealed class Archive(PeerId self, int breadth, RosterSync roster, Presence presence, SubNetworks networks)
{
    /// <summary>The average number of peers that store each key.</summary>
    public const int Replicas = 12;

    private const int WordsMax = 16;
    private const int WordLengthMin = 3;

    // The limit per share.
    private const int CountMax = 1_000;
    private const int BytesMax = 4 << 20;
    private const int IndexMax = 4_096;

    private readonly Dictionary<ContentId, Entry> _entries = [];
    private readonly BoundedMap<ContentId, IndexEntry> _index = new(IndexMax * breadth);

    public IReadOnlyCollection<Entry> Entries => _entries.Values;

    public IEnumerable<IndexEntry> Index => _index.Values;

    /// <summary>Whether a key is in a peer's region.</summary>
    /// <param name="key">The first 8 bytes of an asset's id, or of a word's hash.</param>
    /// <param name="peer">The centre of the region.</param>
    /// <param name="peers">The size of the sub-network.</param>
    /// <param name="breadth">The peer's number of shares.</param>
    public static bool Covers(ulong key, PeerId peer, int peers, int breadth) =>
        Replicas * breadth >= peers || (key ^ peer.High) <= ulong.MaxValue / (uint)peers * Replicas * (uint)breadth;

    /// <summary>The keys of a text's words.</summary>
    public static ImmutableArray<ulong> KeysOf(string text)
    {
        var words = new string([.. text.Select(letter => char.IsLetterOrDigit(letter) ? letter : ' ')])
            .ToLowerInvariant()
            .Split(' ')
            .Where(word => word.Length >= WordLengthMin)
            .Distinct()
            .Take(WordsMax);
        return [.. words.Select(word => ContentId.Of(Encoding.UTF8.GetBytes(word)).A)];
    }

    public Func<byte, int> NetworkSizes() => networks.Sizes(presence.Peers.Select(peer => peer.Kinds));

    /// <summary>Whether to store a key. The region is a third wider here, since others may know fewer peers.</summary>
    public bool ShouldStore(ulong key, int peers) => Covers(key, self, peers * 3 / 4, breadth);

    public Entry? Find(ContentId id) => _entries.GetValueOrDefault(id);

    public void Remove(ContentId id) => _entries.Remove(id);

    /// <summary>Stores an asset, and indexes its name and tags, if their keys are in this client's region.</summary>
    public void Offer(Entry entry)
    {
        if (entry.IsGroup)
            return;
        var peers = NetworkSizes()(entry.Kinds);
        if (ShouldStore(entry.Id.A, peers) && (Find(entry.Id)?.Decisions.Count ?? 0) < entry.Decisions.Count)
            _entries[entry.Id] = entry;
        var tags = entry.Tags.Select(tag => tag[(tag.IndexOf(':') + 1)..]);
        var words = KeysOf($"{ContentTexts.NameOf(entry.Asset)} {string.Join(' ', tags)}");
        if (words.Any(word => ShouldStore(word, peers)))
            Add(new IndexEntry { AssetId = entry.Id.ToArray(), Words = words });
        Trim();
    }

    public void Add(IndexEntry entry)
    {
        if (entry is { AssetId.Length: ContentId.SizeBytes, Words.Length: <= WordsMax })
            _index[ContentId.Read(entry.AssetId.Span)] = entry;
    }

    /// <summary>Evicts the assets with the least backing, and of those the farthest.</summary>
    public void Trim()
    {
        while (Entries.Count > CountMax * breadth || Entries.Sum(entry => entry.SizeBytes) > BytesMax * breadth)
            Remove(Entries.MinBy(one => (one.WorthBy(roster.Voters).Backing, ~(one.Id.A ^ self.High)))!.Id);
    }
}
