using System.Collections.Immutable;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

/// <summary>What players have decided, with the proof.</summary>
internal sealed record Verdict(Round Round, Certificate Certificate)
{
    public int SizeBytes { get; } = Certificate.ToArray().Length;
}

/// <summary>
/// Who stands behind an asset. New keys can share valid ones, but never displace those of a higher rank.
/// </summary>
internal enum Backing
{
    /// <summary>Only newcomers.</summary>
    Strangers,

    /// <summary>Its author is established, or established players like it.</summary>
    Trusted,

    /// <summary>This machine's player has made it, or likes it.</summary>
    FirstHand,
}

/// <summary>A thing that players have let in, and perhaps taken out again.</summary>
internal sealed class Entry(Verdict letIn, byte kinds)
{
    /// <summary>Taken out, and back again: that is final.</summary>
    public const int AppealsMax = 2;

    /// <summary>
    /// The most reviews that are stored. They are a pseudo-random sample: all libraries keep the same ones, in whatever
    /// order they arrive.
    /// </summary>
    public const int ReviewsMax = 50;

    public const int NeutralStars = 3;

    private const int ReviewBytes = 256;

    private readonly Dictionary<PeerId, Review> _reviews = [];
    private (Voters? By, Backing Backing, double Stars) _weighed;

    public ContentId Id => letIn.Round.CreationId;

    /// <summary>The vote that let it in.</summary>
    public Round Round => letIn.Round;

    /// <summary>Its kind, as a bit.</summary>
    public byte Kinds => kinds;

    public PeerId Maker => letIn.Round.Proposal.Author;

    /// <summary>Let in, taken out, and back, as far as it came.</summary>
    public List<Verdict> Verdicts { get; } = [letIn];

    public bool IsOut => Verdicts.Count == 2;

    public ImmutableArray<string> Tags { get; } = ContentTags.Of(letIn.Round.Creation);

    /// <summary>The key that libraries compare: equal for equal decisions, regardless of the voters.</summary>
    public ulong KeyOf(int verdict) => Id.A + (ulong)verdict;

    /// <summary>Peers that say of themselves that they hold the decision after the last one here.</summary>
    public HashSet<PeerId> Vouchers { get; } = [];

    /// <summary>This machine's player is its author.</summary>
    public bool IsOwn { get; init; }

    /// <summary>The player looked for it: it stays for a while.</summary>
    public bool IsSought { get; set; }

    /// <summary>Of other players, and the own one if it was drawn.</summary>
    public IReadOnlyCollection<Review> Reviews => _reviews.Values;

    /// <summary>Equal for equal reviews.</summary>
    public uint StarsDigest { get; private set; }

    /// <summary>What this player says, drawn or not; 0 stars: nothing.</summary>
    public Review Own { get; set; } = new() { Creation = default };

    public int SizeBytes => Verdicts.Sum(verdict => verdict.SizeBytes) + (ReviewBytes * _reviews.Count);

    /// <summary>
    /// Decides what a full library keeps. The player's own stars count alone; others count by the trust that their
    /// players have earned, so those of new keys count for nothing.
    /// </summary>
    public (Backing Backing, double Stars) WorthBy(Voters trust)
    {
        if (!ReferenceEquals(_weighed.By, trust))
        {
            _weighed = (
                trust,
                trust.Has(Maker) || ScoreBy(trust) > NeutralStars ? Backing.Trusted : Backing.Strangers,
                ScoreBy(trust)
            );
        }
        return (
            Own.Stars > NeutralStars || (IsOwn && Own.Stars == 0) ? Backing.FirstHand : _weighed.Backing,
            Own.Stars > 0 ? Own.Stars : _weighed.Stars
        );
    }

    /// <summary>The mean of established players' ratings, or of newcomers' while there are no others.</summary>
    public double MeanBy(Voters trust) =>
        _reviews
            .GroupBy(review => trust.Has(review.Key))
            .MaxBy(group => group.Key)
            ?.Average(review => review.Value.Stars)
        ?? 0;

    /// <summary>The weighted mean of established players' ratings, with one neutral rating as a prior.</summary>
    public double ScoreBy(Voters trust)
    {
        var (stars, weight) = (NeutralStars, 1);
        foreach (var (player, review) in _reviews)
        {
            var earned = trust.WeightOf(player);
            stars += earned * review.Stars;
            weight += earned;
        }

        return (double)stars / weight;
    }

    /// <summary>Whether a review would change anything.</summary>
    public bool Lacks(PeerId player, Review review, Voters trust) =>
        _reviews.TryGetValue(player, out var known)
            ? (review.Time, review.Stars).CompareTo((known.Time, known.Stars)) > 0
            : _reviews.Count < ReviewsMax || RankOf(player, trust) < _reviews.Keys.Max(other => RankOf(other, trust));

    /// <summary>Takes a review whose signature is right.</summary>
    public void Add(PeerId player, Review review, Voters trust)
    {
        if (!Lacks(player, review, trust))
            return;
        Remove(player);
        if (_reviews.Count >= ReviewsMax)
            Remove(_reviews.Keys.MaxBy(other => RankOf(other, trust)));
        _reviews.Add(player, review);
        _weighed = default;
        StarsDigest ^= DigestOf(player, review);
    }

    private void Remove(PeerId player)
    {
        if (_reviews.Remove(player, out var review))
            StarsDigest ^= DigestOf(player, review);
    }

    // Established players come first.
    private ulong RankOf(PeerId player, Voters trust) =>
        (Electorate.Lot(Id, player) >> 1) | (trust.Has(player) ? 0 : 1UL << 63);

    private uint DigestOf(PeerId player, Review review) =>
        (uint)Electorate.Lot(Id with { B = Id.B ^ (ulong)review.Time, C = Id.C ^ review.Stars }, player);
}

/// <summary>
/// The assets that players have accepted, and later decisions about them. It only grows: a certificate is proof, so
/// libraries converge in any order of arrival. Beyond its bounds, it evicts the assets that are worth least.
/// </summary>
/// <param name="options">Bounds.</param>
/// <param name="worthOf">See <see cref="Entry.WorthBy"/>.</param>
/// <param name="forgotten">Called for what is forgotten to make room.</param>
internal sealed class Library(ContentOptions options, Func<Entry, (Backing, double)> worthOf, Action<Entry> forgotten)
{
    private const int ForgottenMax = 16_384;

    private readonly Dictionary<ContentId, Entry> _entries = [];
    private readonly Queue<ulong> _forgottenFirst = new();
    private readonly HashSet<ulong> _forgotten = [];
    private readonly ulong[] _stars = new ulong[Kinds.Count];
    private readonly ulong[] _verdicts = new ulong[Kinds.Count];
    private long _bytes;
    private bool _isLoading;

    public IEnumerable<Entry> Entries => _entries.Values;

    /// <summary>All that was decided; what is about a thing comes after it.</summary>
    public IEnumerable<(ulong Key, Entry Entry, Verdict Verdict)> Verdicts =>
        _entries.Values.SelectMany(entry => entry.Verdicts.Select((verdict, i) => (entry.KeyOf(i), entry, verdict)));

    /// <summary>Equal for libraries that hold the same things and reviews.</summary>
    public ulong Digest => DigestOf(Kinds.All);

    /// <summary>Equal for libraries that hold the same things of these kinds, and reviews of them.</summary>
    public ulong DigestOf(byte kinds)
    {
        var (verdicts, stars) = (0UL, 0UL);
        for (var i = 0; i < Kinds.Count; i++)
        {
            if ((kinds & (1 << i)) == 0)
                continue;
            verdicts ^= _verdicts[i];
            stars ^= _stars[i];
        }

        return verdicts ^ (stars * 0x9E3779B97F4A7C15);
    }

    public bool HasForgotten(ulong key) => _forgotten.Contains(key);

    public Entry? Find(ContentId creation) => _entries.GetValueOrDefault(creation);

    /// <summary>Takes the next decision about a thing.</summary>
    public void Add(Entry entry, Verdict verdict)
    {
        Count(entry, -1);
        entry.Verdicts.Add(verdict);
        entry.Vouchers.Clear();
        Count(entry, 1);
        Trim();
    }

    /// <summary>Takes a review whose signature is right.</summary>
    public void Add(Entry entry, PeerId player, Review review, Voters trust)
    {
        Count(entry, -1);
        entry.Add(player, review, trust);
        Count(entry, 1);
        Trim();
    }

    /// <summary>False: it is there already, or was forgotten to make room.</summary>
    public bool TryAdd(Entry entry)
    {
        if ((!entry.IsSought && _forgotten.Contains(entry.Id.A)) || !_entries.TryAdd(entry.Id, entry))
            return false;
        Count(entry, 1);
        Trim();
        return true;
    }

    /// <summary>Makes room only after <paramref name="add"/>, when all stars and decisions are known.</summary>
    public void Load(Action add)
    {
        _isLoading = true;
        try
        {
            add();
        }
        finally
        {
            _isLoading = false;
        }

        Trim();
    }

    private void Trim()
    {
        if (_isLoading)
            return;
        while (_entries.Count > options.ThingsMax || _bytes > options.BytesMax)
        {
            Forget(_entries.Values.MinBy(one => (one.IsSought, worthOf(one), one.Round.Proposal.Time))!);
        }
    }

    public void Remove(Entry entry)
    {
        Count(entry, -1);
        _entries.Remove(entry.Id);
    }

    private void Forget(Entry entry)
    {
        Remove(entry);
        if (_forgotten.Add(entry.Id.A))
            _forgottenFirst.Enqueue(entry.Id.A);
        if (_forgotten.Count > ForgottenMax)
            _forgotten.Remove(_forgottenFirst.Dequeue());
        forgotten(entry);
    }

    /// <summary>Adds an entry to the sums, or takes it away before it changes.</summary>
    private void Count(Entry entry, int sign)
    {
        // A forgotten entry can still get a review or a decision.
        if (Find(entry.Id) != entry)
            return;
        _bytes += sign * entry.SizeBytes;
        var kind = System.Numerics.BitOperations.TrailingZeroCount(entry.Kinds);
        for (var i = 0; i < entry.Verdicts.Count; i++)
            _verdicts[kind] ^= entry.KeyOf(i);
        _stars[kind] ^= entry.StarsDigest == 0 ? 0 : entry.Id.B ^ entry.StarsDigest;
    }
}
