using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Preferences;

/// <summary>Learns players' preferences from their ratings, and predicts further ratings. Not thread-safe.</summary>
/// <remarks>
/// A prediction is the mean plus the biases of the asset and of the player. It adds the residuals of similar players
/// and of similar assets (Koren, "Factor in the Neighbors", 2010), and latent factors from alternating least squares
/// (Zhou et al., 2008). Tags fill in for assets with few ratings. A rating counts for others as much as its player is
/// trusted, so thousands of new keys weigh nothing. The model holds 2,000 players with 1,000 ratings each, and 4,000
/// assets. The least trusted players, the oldest ratings and the least supported assets are evicted first.
/// </remarks>
public sealed class PreferenceModel
{
    internal const int PersonalMin = 5;
    internal const int PlayersMax = 2_000;
    internal const int AssetsMax = 4_000;
    internal const int RatingsMax = 1_000;
    internal const int TagsMax = 16;
    internal const int TagLengthMax = 40;
    internal const int ProfileBytesMax = 1 << 20;

    private const int LikedTagsMax = 12;
    private const int BiasSweeps = 8;
    private const int FactorSweeps = 10;
    private const double PriorStars = 3.5;

    // The model is fitted again when this share of the ratings has changed.
    private const double ChangedShare = 0.1;

    // The number of pseudo-ratings that pull each estimate towards its prior.
    private const double MeanShrinkage = 5;
    private const double PlayerShrinkage = 8;
    private const double AssetShrinkage = 4;
    private const double TagShrinkage = 2;
    private const double BaselineShrinkage = 20;

    // The weights of the three personal terms.
    private const double PlayersShare = 0.3;
    private const double AssetsShare = 0.6;
    private const double FactorsShare = 0.6;

    private readonly Dictionary<PeerId, RatingNode> _players = [];
    private readonly Dictionary<ContentId, RatingNode> _assets = [];
    private double _mean = PriorStars;
    private TagWeights _commonTags = new();
    private int _changes;

    // Cached for the latest player, until a rating changes.
    private (RatingNode Player, TagWeights Tags, Dictionary<RatingNode, double> Neighbours)? _fitted;
    private (RatingNode Player, TagWeights Tags)? _liked;

    /// <summary>The number of ratings.</summary>
    public int Count { get; private set; }

    /// <summary>Adds a rating, which replaces the player's earlier one of the asset.</summary>
    /// <param name="player">The rater.</param>
    /// <param name="trust">How much the player's ratings count for others, 0 to 1. Give the local player 1.</param>
    /// <param name="id">The asset.</param>
    /// <param name="tags">From <see cref="ContentTags.Of"/>.</param>
    /// <param name="stars">1 to 5.</param>
    /// <returns>Null, or a sentence that says why it was not added.</returns>
    public string? Rate(PeerId player, double trust, ContentId id, ImmutableArray<string> tags, int stars)
    {
        if (stars is < 1 or > 5)
            return "A rating has 1 to 5 stars.";
        if (!TryMakeRoom(player, id, Clamp(trust)))
            return "The model is full of ratings by more trusted players.";
        var rater = _players[player] = _players.GetValueOrDefault(player) ?? new();
        var asset = _assets[id] = _assets.GetValueOrDefault(id) ?? new() { Id = id };
        SetTrust(player, trust);
        asset.Tags = Truncate(tags);
        if (rater.Ratings.Find(one => one.Asset == asset) is not { } rating)
        {
            if (rater.Ratings.Count >= RatingsMax)
                Remove(rater.Ratings[0]);
            rater.Ratings.Add(rating = new(rater, asset));
            asset.Ratings.Add(rating);
            Count++;
        }
        rating.Stars = stars;
        FitAssetBias(asset);
        OnChanged(1);
        return null;
    }

    /// <summary>Sets how much a player's ratings count for others, 0 to 1, including earlier ones.</summary>
    public void SetTrust(PeerId player, double trust)
    {
        if (_players.GetValueOrDefault(player) is not { } rater || rater.Weight == Clamp(trust))
            return;
        rater.Weight = Clamp(trust);
        OnChanged(rater.Ratings.Count);
    }

    /// <summary>Whether a player has the five ratings needed to personalize predictions and liked tags.</summary>
    public bool IsPersonal(PeerId player) => _players.GetValueOrDefault(player)?.Ratings.Count >= PersonalMin;

    /// <summary>The stars that a player would probably give, 1 to 5. The player and the asset may be unknown.</summary>
    public double Predict(PeerId player, ContentId id, ImmutableArray<string> tags)
    {
        FitIfDue();
        var asset = _assets.GetValueOrDefault(id);
        var stars = _mean + (asset?.Bias ?? _commonTags.Of(Truncate(tags)));
        return Math.Clamp(
            stars + (IsPersonal(player) ? PersonalTerms(_players[player], asset, Truncate(tags)) : 0),
            1,
            5
        );
    }

    /// <summary>The tags that a player likes, the most liked first, for <see cref="Recipe.Wanted"/>.</summary>
    public ImmutableArray<string> LikedTags(PeerId player) =>
        [.. Opinions(player).Where(one => one.Stars > 0).Select(one => one.Tag).Take(LikedTagsMax)];

    /// <summary>The tags that a player dislikes, the most disliked first.</summary>
    public ImmutableArray<string> DislikedTags(PeerId player) =>
        [.. Opinions(player).Where(one => one.Stars < 0).Select(one => one.Tag).Reverse().Take(LikedTagsMax)];

    /// <summary>A player's ratings, for <see cref="Import"/>.</summary>
    public byte[] Export(PeerId player) => ProfileOf(player).ToArray();

    /// <summary>Adds the ratings of an untrusted profile of up to 1 MiB to a player's.</summary>
    /// <returns>Null, or a sentence that says what is wrong. A malformed profile adds nothing.</returns>
    public string? Import(PeerId player, double trust, ReadOnlySpan<byte> profile)
    {
        if (ReadProfile(profile) is not { Ratings: { Length: <= RatingsMax } ratings })
            return $"The bytes are not a profile with up to {RatingsMax} ratings.";
        if (!ratings.All(rating => rating is { AssetId.Length: ContentId.SizeBytes, Stars: >= 1 and <= 5 }))
            return "The profile has a rating without an asset, or without 1 to 5 stars.";
        foreach (var rating in ratings)
        {
            // A profile's tags count only for an unknown asset.
            var id = ContentId.Read(rating.AssetId.Span);
            var tags = _assets.GetValueOrDefault(id)?.Tags ?? rating.Tags;
            if (Rate(player, trust, id, tags, rating.Stars) is { } problem)
                return problem;
        }
        return null;
    }

    /// <summary>Deletes a player's ratings, and returns whether the player was known.</summary>
    public bool Erase(PeerId player)
    {
        if (_players.Remove(player, out var rater))
            Array.ForEach([.. rater.Ratings], Remove);
        return rater is not null;
    }

    internal static Profile? ReadProfile(ReadOnlySpan<byte> bytes) =>
        bytes.Length <= ProfileBytesMax
        && Profile.TryRead(bytes, VerifyLimits.OfSize(ProfileBytesMax), out var profile) == VerifyError.None
            ? profile
            : null;

    internal Profile ProfileOf(PeerId player) =>
        new()
        {
            Ratings =
            [
                .. from rating in _players.GetValueOrDefault(player)?.Ratings ?? []
                select new ProfileRating
                {
                    AssetId = rating.Asset.Id.ToArray(),
                    Stars = (byte)rating.Stars,
                    Tags = rating.Asset.Tags,
                },
            ],
        };

    /// <summary>
    /// The stars that each tag adds or costs. They are fitted to the stars themselves: the residuals are almost
    /// zero if nobody else has rated the same assets. The baseline moves from neutral to the player's mean.
    /// </summary>
    internal IEnumerable<(string Tag, double Stars)> Opinions(PeerId player)
    {
        FitIfDue();
        if (!IsPersonal(player))
            return _commonTags.Significant();
        var rater = _players[player];
        if (_liked?.Player != rater)
        {
            var excess = rater.Ratings.Sum(rating => rating.Stars - MessageRules.NeutralStars);
            var baseline = MessageRules.NeutralStars + (excess / (rater.Ratings.Count + BaselineShrinkage));
            _liked = (rater, new([.. rater.Ratings.Select(one => (one.Asset.Tags, one.Stars - baseline, 1.0))]));
        }
        return _liked.Value.Tags.Significant();
    }

    internal void FitIfDue()
    {
        if (_changes <= Count * ChangedShare)
            return;
        var (players, assets) = (_players.Values.ToList(), _assets.Values.ToList());
        var stars = players.Sum(one => one.Weight * one.Ratings.Sum(rating => rating.Stars));
        _mean =
            (stars + (PriorStars * MeanShrinkage))
            / (players.Sum(one => one.Weight * one.Ratings.Count) + MeanShrinkage);
        (_commonTags, _changes, _fitted) = (new(), 0, null);
        for (var sweep = 0; sweep < BiasSweeps; sweep++)
        {
            if (sweep == BiasSweeps / 2)
                _commonTags = new([.. assets.Select(asset => (asset.Tags, asset.Bias, asset.Support))]);
            assets.ForEach(FitAssetBias);
            players.ForEach(FitPlayerBias);
        }

        foreach (var asset in assets)
        {
            var random = new DeterministicRandom(asset.Id.A);
            for (var i = 0; i < asset.Factors.Length; i++)
                asset.Factors[i] = (random.Next(2_001) / 1_000.0) - 1;
        }
        for (var sweep = 0; sweep < FactorSweeps; sweep++)
        {
            foreach (var node in players.Concat(assets))
                node.FitFactors();
        }
    }

    private static double Clamp(double trust) => double.IsNaN(trust) ? 0 : Math.Clamp(trust, 0, 1);

    private static ImmutableArray<string> Truncate(ImmutableArray<string> tags) =>
        tags.IsDefault ? [] : [.. tags.Where(tag => tag.Length <= TagLengthMax).Take(TagsMax)];

    private double PersonalTerms(RatingNode player, RatingNode? asset, ImmutableArray<string> tags)
    {
        // Between two fits of the whole model, only the queried player is refitted.
        if (_fitted?.Player != player)
        {
            FitPlayerBias(player);
            player.FitFactors();
            _fitted = (
                player,
                new([.. player.Ratings.Select(one => (one.Asset.Tags, one.Residual, 1.0))]),
                player.FindNeighbours()
            );
        }
        var stars = player.Bias + (_fitted.Value.Tags.Of(tags) * TagShrinkage / (TagShrinkage + (asset?.Support ?? 0)));
        return asset is null
            ? stars
            : stars
                + (FactorsShare * player.Factors.Zip(asset.Factors, (a, b) => a * b).Sum())
                + (PlayersShare * asset.MeanResidual(_fitted.Value.Neighbours))
                + (AssetsShare * player.MeanResidual(asset.FindNeighbours()));
    }

    // The prior is what its tags predict.
    private void FitAssetBias(RatingNode asset) =>
        asset.Bias =
            (
                (AssetShrinkage * _commonTags.Of(asset.Tags))
                + asset.Ratings.Sum(one => one.Player.Weight * (one.Stars - _mean - one.Player.Bias))
            ) / (AssetShrinkage + asset.Support);

    private void FitPlayerBias(RatingNode player)
    {
        player.Bias =
            player.Ratings.Sum(one => one.Stars - _mean - one.Asset.Bias) / (player.Ratings.Count + PlayerShrinkage);
        player.Ratings.ForEach(one => one.Residual = one.Stars - _mean - player.Bias - one.Asset.Bias);
    }

    private bool TryMakeRoom(PeerId player, ContentId id, double trust)
    {
        var isFull = !_assets.ContainsKey(id) && _assets.Count >= AssetsMax;
        var weakest = isFull ? _assets.Values.MinBy(one => one.Support) : null;
        if (weakest?.Support > trust)
            return false;
        if (!_players.ContainsKey(player) && _players.Count >= PlayersMax)
        {
            var (lightestId, lightest) = _players.MinBy(one => one.Value.Weight);
            if (lightest.Weight > trust)
                return false;
            Erase(lightestId);
        }
        // Erasing that player may have made room already.
        if (weakest is not null && _assets.Count >= AssetsMax)
            Array.ForEach([.. weakest.Ratings], Remove);
        return true;
    }

    private void Remove(RatingEdge rating)
    {
        rating.Player.Ratings.Remove(rating);
        rating.Asset.Ratings.Remove(rating);
        if (rating.Asset.Ratings.Count == 0)
            _assets.Remove(rating.Asset.Id);
        Count--;
        OnChanged(1);
    }

    private void OnChanged(int ratings) => (_changes, _fitted, _liked) = (_changes + ratings, null, null);
}
