using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Taste;

/// <summary>
/// Learns from ratings what players like, and predicts how they would rate a creation. It joins three views: how kind a
/// player and how good a creation is, what players of a like taste say, and a few hidden factors. Tags help where a
/// creation is new. For one thread.
/// </summary>
/// <remarks>
/// A rating counts for others as much as its player is trusted, so thousands of new keys weigh as little as their trust
/// together. It learns anew when a tenth of the ratings has changed, which takes 1 ms for a few hundred ratings.
/// </remarks>
public sealed partial class PreferenceModel
{
    /// <summary>From so many ratings on, predictions and wishes are personal; before, they are everybody's.</summary>
    public const int PersonalMin = 5;

    /// <summary>The most tags of a creation that count.</summary>
    public const int TagsMax = 16;

    /// <summary>The longest tag that counts.</summary>
    public const int TagLengthMax = 40;

    private const int WishesMax = 12;
    private const double ChangedShare = 0.1;

    private readonly PreferenceOptions _options;
    private readonly Dictionary<PeerId, Rater> _raters = [];
    private readonly Dictionary<ContentId, Rated> _creations = [];
    private int _ratings;
    private int _changes;

    /// <summary>Makes a model that knows nobody.</summary>
    /// <param name="options">Bounds; null: the defaults.</param>
    public PreferenceModel(PreferenceOptions? options = null) => _options = options ?? new PreferenceOptions();

    /// <summary>Ratings that it remembers.</summary>
    public int Count => _ratings;

    /// <summary>Takes a rating; a newer one of the same player and creation replaces it.</summary>
    /// <param name="player">Who rates.</param>
    /// <param name="trust">How much the player's ratings count for others, 0 to 1.</param>
    /// <param name="creation">What is rated.</param>
    /// <param name="tags">As <see cref="ContentTags.Of"/> gives them.</param>
    /// <param name="stars">1 to 5.</param>
    /// <returns>Null: it is remembered. Else one sentence that says why not.</returns>
    public string? Rate(PeerId player, double trust, ContentId creation, ImmutableArray<string> tags, int stars)
    {
        if (stars is < 1 or > 5)
            return "A rating has 1 to 5 stars.";
        trust = Clamp(trust);
        if (FindOrAdd(player, trust) is not { } rater)
            return "More trusted players fill the list of players.";
        SetTrust(rater, trust);
        if (FindOrAdd(creation, trust) is not { } rated)
        {
            if (rater.Ratings.Count == 0)
                _raters.Remove(player);
            return "Creations that more trusted players rated fill the list of creations.";
        }

        rated.Tags = Cut(tags);
        var rating = rater.Ratings.Find(one => one.Of == rated);
        if (rating is null)
        {
            if (rater.Ratings.Count >= _options.RatingsMax)
                Remove(rater.Ratings[0]);
            rating = new Rating(rater, rated);
            rater.Ratings.Add(rating);
            rated.Ratings.Add(rating);
            rated.Weight += trust;
            _ratings++;
        }
        rating.Stars = stars;
        rater.IsStale = true;
        _changes++;
        Forget();
        SetBias(rated);
        return null;
    }

    /// <summary>Changes how much a player's ratings count for others, 0 to 1, also those of the past.</summary>
    public void SetTrust(PeerId player, double trust)
    {
        if (_raters.GetValueOrDefault(player) is { } rater)
            SetTrust(rater, Clamp(trust));
    }

    /// <summary>How many stars a player would probably give, 1 to 5.</summary>
    /// <param name="player">Any player, even an unknown one.</param>
    /// <param name="creation">Anything, also what nobody has rated.</param>
    /// <param name="tags">As <see cref="ContentTags.Of"/> gives them.</param>
    public double Predict(PeerId player, ContentId creation, ImmutableArray<string> tags)
    {
        LearnIfDue();
        var rated = _creations.GetValueOrDefault(creation);
        var stars = _mean + (rated?.Bias ?? _crowd.Of(Cut(tags)));
        if (_raters.GetValueOrDefault(player) is { Ratings.Count: >= PersonalMin } rater)
        {
            Refresh(rater);
            stars += rater.Bias + Personal(rater, rated, Cut(tags));
        }
        return Math.Clamp(stars, 1, 5);
    }

    /// <summary>The tags that a player likes, the most liked first, for <see cref="Recipe.Wanted"/>.</summary>
    public ImmutableArray<string> Wishes(PeerId player) => [.. Likes(player).Select(like => like.Tag).Take(WishesMax)];

    /// <summary>The tags that a player likes, with the stars that each adds, the most liked first.</summary>
    internal IEnumerable<(string Tag, double Stars)> Likes(PeerId player)
    {
        LearnIfDue();
        return _raters.GetValueOrDefault(player) is { Ratings.Count: >= PersonalMin } rater
            ? OwnLikingOf(rater).Liked()
            : _crowd.Liked();
    }

    /// <summary>Creations that the player has not rated and would probably like most, the best first.</summary>
    public ImmutableArray<ContentId> Recommend(PeerId player, int count)
    {
        LearnIfDue();
        var known = _raters.GetValueOrDefault(player)?.Ratings.Select(rating => rating.Of).ToHashSet() ?? [];
        return
        [
            .. _creations
                .Values.Where(rated => !known.Contains(rated))
                .Select(rated => (rated.Id, Stars: Predict(player, rated.Id, rated.Tags)))
                .OrderByDescending(one => one.Stars)
                .ThenBy(one => one.Id.A)
                .Take(count)
                .Select(one => one.Id),
        ];
    }

    private static ImmutableArray<string> Cut(ImmutableArray<string> tags) =>
        tags.IsDefault ? []
        : tags.Length <= TagsMax && tags.All(tag => tag.Length <= TagLengthMax) ? tags
        : [.. tags.Where(tag => tag.Length <= TagLengthMax).Take(TagsMax)];

    private Rater? FindOrAdd(PeerId player, double trust)
    {
        if (_raters.TryGetValue(player, out var rater))
            return rater;
        if (_raters.Count >= _options.PlayersMax)
        {
            var least = _raters.Values.MinBy(one => one.Trust)!;
            if (least.Trust > trust)
                return null;
            Erase(least.Id);
        }
        return _raters[player] = new Rater(player);
    }

    private Rated? FindOrAdd(ContentId creation, double trust)
    {
        if (_creations.TryGetValue(creation, out var rated))
            return rated;
        if (_creations.Count >= _options.CreationsMax)
        {
            var least = _creations.Values.MinBy(one => one.Weight)!;
            if (least.Weight > trust)
                return null;
            foreach (var rating in least.Ratings.ToArray())
                Remove(rating);
        }
        return _creations[creation] = new Rated(creation);
    }

    private static double Clamp(double trust) => double.IsNaN(trust) ? 0 : Math.Clamp(trust, 0, 1);

    private void SetTrust(Rater rater, double trust)
    {
        if (rater.Trust == trust)
            return;
        foreach (var rating in rater.Ratings)
            rating.Of.Weight += trust - rater.Trust;
        rater.Trust = trust;
        _changes += rater.Ratings.Count;
        Forget();
    }

    private void Remove(Rating rating)
    {
        rating.By.Ratings.Remove(rating);
        rating.Of.Ratings.Remove(rating);
        rating.Of.Weight -= rating.By.Trust;
        if (rating.Of.Ratings.Count == 0)
            _creations.Remove(rating.Of.Id);
        rating.By.IsStale = true;
        _ratings--;
        _changes++;
        Forget();
    }
}
