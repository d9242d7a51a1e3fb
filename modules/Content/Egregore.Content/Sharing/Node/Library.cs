using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// A client's accepted assets. It is a grow-only set of certificates, so libraries converge in any order of arrival.
/// Beyond its bounds, it evicts the assets that are worth least, and offers them to the <see cref="Archive"/>.
/// Any two keys can form a group, so groups' assets have separate bounds, and never displace public ones.
/// </summary>
internal sealed class Library(PeerId self, int countMax, RosterSync roster, SubNetworks networks, Archive archive)
{
    private const int BytesMax = 8 << 20;
    private const int GroupCountMax = 256;
    private const int GroupBytesMax = 2 << 20;
    private const int EvictedMax = 16_384;
    private const int PinnedMax = 64;

    private readonly Dictionary<ContentId, Entry> _entries = [];
    private readonly BoundedMap<ulong, bool> _evicted = new(EvictedMax);
    private readonly BoundedMap<ContentId, bool> _pinned = new(PinnedMax);
    private bool _isLoading;

    public event Action<Entry>? Added;

    /// <summary>Raised when players have voted an asset out.</summary>
    public event Action<Entry>? Removed;

    /// <summary>Raised for a new entry, a decision or a rating.</summary>
    public event Action<Entry>? Changed;

    public IEnumerable<Entry> Entries => _entries.Values;

    /// <summary>The entries of the archive and of the library.</summary>
    public IEnumerable<Entry> Held => archive.Entries.Concat(Entries);

    public Entry? Find(ContentId id) => _entries.GetValueOrDefault(id);

    public Entry? FindHeld(ContentId id) => Find(id) ?? archive.Find(id);

    public bool WasEvicted(ulong key) => _evicted[key];

    /// <summary>Makes room for an asset that the player has searched for, however it is rated.</summary>
    public void Pin(ContentId id) => _pinned[id] = true;

    public IEnumerable<Entry> EntriesOf(byte kinds) => Entries.Where(entry => (entry.Kinds & kinds) != 0);

    /// <summary>
    /// A digest that is equal for libraries with the same decisions and ratings in these sub-networks.
    /// </summary>
    public ulong DigestOf(byte kinds) =>
        EntriesOf(kinds)
            .Aggregate(0UL, (digest, one) =>
                digest
                ^ (one.KeyOf(one.Decisions.Count) + (one.Id.B * one.RatingsDigest) + (one.IsGroup ? one.Id.C : 0))
            );

    /// <summary>Whether a proposal is for its asset's next stage. Only the author can appeal.</summary>
    public bool IsNext(Proposal proposal)
    {
        var id = proposal.AssetId();
        var entry = proposal.Stage == 0 ? Find(id) : FindHeld(id);
        if (entry is { IsGroup: true } && proposal is { Stage: 0, IsGroup: false })
            entry = null;
        return !roster.Voters.IsRemoved(id.A)
            && proposal.Stage <= Entry.StageMax
            && proposal.Stage == (entry?.Decisions.Count ?? 0)
            && (entry is not { IsRemoved: true } || entry.Author == proposal.Author);
    }

    /// <summary>Applies a round if it is accepted. An invalid asset stays out, whatever its voters say.</summary>
    public void Apply(Round round)
    {
        if (!round.IsAccepted || round.Problem is not null || !IsNext(round.Proposal))
            return;
        if (!round.IsAppeal)
        {
            var isOwn = round.Proposal.Author == self;
            var kinds = networks.Of(round.Asset);
            if (Find(round.AssetId) is { } promoted)
            {
                promoted.Decisions[0] = round;
                OnChanged(promoted);
            }
            else if ((kinds & networks.Joined) != 0 || isOwn || _pinned[round.AssetId])
            {
                Add(new Entry(round, kinds, self));
            }
            return;
        }

        var entry = FindHeld(round.AssetId)!;
        entry.Decisions.Add(round);
        entry.Witnesses.Clear();
        archive.Trim();
        OnChanged(entry);
        if (entry.IsRemoved)
            Removed?.Invoke(entry);
    }

    public void Add(Entry entry)
    {
        if (WasEvicted(entry.Id.A) && !_pinned[entry.Id])
        {
            Evict(entry);
            return;
        }
        _entries[entry.Id] = entry;
        OnChanged(entry);
        if (!entry.IsRemoved)
            Added?.Invoke(entry);
    }

    /// <summary>Adds a verified rating.</summary>
    public void Add(Entry entry, PeerId player, AssetRating rating)
    {
        if (entry.TryAdd(player, rating, roster.Voters))
            OnChanged(entry);
    }

    /// <summary>Deletes and returns the assets that the operator has taken down.</summary>
    public Entry[] RemoveTakenDown()
    {
        var removed = Held.Where(entry => roster.Voters.IsRemoved(entry.Id.A)).ToArray();
        foreach (var entry in removed)
        {
            _entries.Remove(entry.Id);
            archive.Remove(entry.Id);
        }
        return removed;
    }

    /// <summary>Evicts only after <paramref name="load"/>, when all ratings and decisions are known.</summary>
    public void Load(Action load)
    {
        _isLoading = true;
        load();
        _isLoading = false;
        Trim();
    }

    private void OnChanged(Entry entry)
    {
        Trim();
        Changed?.Invoke(entry);
    }

    private void Trim()
    {
        var (group, certified) = (Entries.Where(one => one.IsGroup), Entries.Where(one => !one.IsGroup));
        while (Exceeds(certified, countMax, BytesMax))
            Evict(certified.MinBy(one => (_pinned[one.Id], one.WorthBy(roster.Voters), one.TimeMs))!);
        while (Exceeds(group, Math.Min(countMax, GroupCountMax), GroupBytesMax))
        {
            // A flood has either certificates that this client has not voted on, or a rate limit for each author.
            var counts = group.CountBy(one => one.Author).ToDictionary();
            Evict(group.MinBy(one => (IsFavourite(one), HasVoted(one), -counts[one.Author], one.TimeMs))!);
        }

        bool IsFavourite(Entry entry) => entry.WorthBy(roster.Voters).Backing == Backing.Own;

        bool HasVoted(Entry entry) => entry.Decisions[0].Voters.Contains(self);
    }

    private bool Exceeds(IEnumerable<Entry> entries, int count, int bytes) =>
        !_isLoading && (entries.Count() > count || entries.Sum(entry => entry.SizeBytes) > bytes);

    private void Evict(Entry entry)
    {
        _entries.Remove(entry.Id);
        _evicted[entry.KeyOf(0)] = true;
        archive.Offer(entry);
    }
}
