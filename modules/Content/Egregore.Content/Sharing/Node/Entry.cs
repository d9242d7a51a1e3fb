using System.Collections.Immutable;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// An asset's level of support. An asset never evicts one of a higher level, so new keys cannot flush a library.
/// </summary>
internal enum Backing
{
    Newcomers,

    /// <summary>Its author is established, or established players like it.</summary>
    Established,

    /// <summary>This client's player has made it, or likes it.</summary>
    Own,
}

/// <summary>An accepted asset, with the later decisions about it and its ratings.</summary>
internal sealed class Entry(Round accepted, byte kinds, PeerId self)
{
    /// <summary>After an objection and an appeal, the decision is final.</summary>
    public const int StageMax = 2;

    private const int RatingBytes = 256;

    private readonly Dictionary<PeerId, AssetRating> _ratings = [];
    private (Voters? By, double Score) _scored;

    public ContentId Id { get; } = accepted.AssetId;

    public Asset Asset => Decisions[0].Asset;

    public PeerId Author => Decisions[0].Proposal.Author;

    public long TimeMs => Decisions[0].Proposal.Time;

    /// <summary>Whether only a group has accepted it. A public certificate replaces the group's.</summary>
    public bool IsGroup => Decisions[0].IsGroup;

    /// <summary>The key of a group's certificate for this asset.</summary>
    public ulong GroupKey => Id.A - 1;

    /// <summary>The mask of its sub-network.</summary>
    public byte Kinds => kinds;

    public ImmutableArray<string> Tags { get; } = ContentTags.Of(accepted.Asset);

    /// <summary>The accepted rounds, by stage.</summary>
    public List<Round> Decisions { get; } = [accepted];

    public bool IsRemoved => Decisions.Count == 2;

    /// <summary>The linked peers that claim to hold the next decision.</summary>
    public HashSet<PeerId> Witnesses { get; } = [];

    public IReadOnlyCollection<AssetRating> Ratings => _ratings.Values;

    /// <summary>A hash of <see cref="Ratings"/>.</summary>
    public uint RatingsDigest { get; private set; }

    /// <summary>This player's rating, which need not be in the sample.</summary>
    public AssetRating? OwnRating { get; set; }

    public int SizeBytes => Decisions.Sum(round => round.SizeBytes) + (RatingBytes * _ratings.Count);

    /// <summary>The key that libraries compare: equal for equal decisions, regardless of the voters.</summary>
    public ulong KeyOf(int stage) => stage == 0 && IsGroup ? GroupKey : Id.A + (ulong)stage;

    /// <summary>Decides what a full library evicts. The player's own rating overrides all others.</summary>
    public (Backing Backing, double Stars) WorthBy(Voters voters)
    {
        var backing =
            OwnRating?.Stars > MessageRules.NeutralStars || (Author == self && OwnRating is null) ? Backing.Own
            : voters.Has(Author) || ScoreBy(voters) > MessageRules.NeutralStars ? Backing.Established
            : Backing.Newcomers;
        return (backing, OwnRating?.Stars ?? ScoreBy(voters));
    }

    /// <summary>The mean of established players' ratings, or of newcomers' while there are no others.</summary>
    public double MeanBy(Voters voters) =>
        _ratings.GroupBy(one => voters.Has(one.Key)).MaxBy(group => group.Key)?.Average(one => one.Value.Stars) ?? 0;

    /// <summary>The weighted mean of established players' ratings, with one neutral rating as a prior.</summary>
    public double ScoreBy(Voters voters)
    {
        if (_scored.By != voters)
        {
            double stars = MessageRules.NeutralStars + _ratings.Sum(one => voters.WeightOf(one.Key) * one.Value.Stars);
            _scored = (voters, stars / (1 + _ratings.Keys.Sum(voters.WeightOf)));
        }
        return _scored.Score;
    }

    /// <summary>Whether a rating would enter the sample.</summary>
    public bool Lacks(PeerId player, AssetRating rating, Voters voters) =>
        _ratings.TryGetValue(player, out var known)
            ? (rating.Time, rating.Stars).CompareTo((known.Time, known.Stars)) > 0
            : _ratings.Count < MessageRules.RatingsMax
                || RankOf(player, voters) < _ratings.Keys.Max(other => RankOf(other, voters));

    /// <summary>Adds a verified rating, and returns whether it has entered the sample.</summary>
    public bool TryAdd(PeerId player, AssetRating rating, Voters voters)
    {
        if (!Lacks(player, rating, voters))
            return false;
        var isFull = _ratings.Count >= MessageRules.RatingsMax && !_ratings.ContainsKey(player);
        var replaced = isFull ? _ratings.Keys.MaxBy(other => RankOf(other, voters)) : player;
        if (_ratings.Remove(replaced, out var old))
            RatingsDigest ^= DigestOf(replaced, old);
        _ratings.Add(player, rating);
        RatingsDigest ^= DigestOf(player, rating);
        _scored = default;
        return true;
    }

    // Established players come first.
    private ulong RankOf(PeerId player, Voters voters) =>
        (Id.HashWith(player) >> 1) | (voters.Has(player) ? 0 : 1UL << 63);

    private uint DigestOf(PeerId player, AssetRating rating) =>
        (uint)(Id with { B = Id.B ^ (ulong)rating.Time, C = Id.C ^ rating.Stars }).HashWith(player);
}
