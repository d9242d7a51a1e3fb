using System.Collections.Immutable;

namespace Egregore.Content.Taste;

/// <summary>How many stars each tag adds to a creation, for one player or for all.</summary>
internal sealed class TagLiking
{
    public const double NeutralStars = 3;

    private const int Sweeps = 4;
    private const double LikedStarsMin = 0.1;

    /// <summary>So many ratings with a tag show half of its liking.</summary>
    private const double Shrinkage = 4;

    private readonly Dictionary<string, double> _stars = new(StringComparer.Ordinal);

    /// <summary>No tag matters.</summary>
    public static TagLiking None { get; } = new([]);

    /// <summary>Learns from what was rated: tags, stars above the expected ones, and a weight.</summary>
    public TagLiking(List<(ImmutableArray<string> Tags, double Stars, double Weight)> known)
    {
        var byTag = new Dictionary<string, List<int>>(StringComparer.Ordinal);
        var rests = new double[known.Count];
        for (var i = 0; i < known.Count; i++)
        {
            rests[i] = known[i].Stars;
            foreach (var tag in known[i].Tags)
            {
                if (!byTag.TryGetValue(tag, out var places))
                    byTag[tag] = places = [];
                places.Add(i);
            }
        }
        // Each tag explains what the others leave, so that two that come together do not count twice.
        for (var sweep = 0; sweep < Sweeps; sweep++)
        {
            foreach (var (tag, places) in byTag)
            {
                var before = _stars.GetValueOrDefault(tag);
                var (sum, weight) = (0.0, Shrinkage);
                foreach (var i in places)
                {
                    sum += known[i].Weight * (rests[i] + before);
                    weight += known[i].Weight;
                }
                _stars[tag] = sum / weight;
                foreach (var i in places)
                    rests[i] += before - (sum / weight);
            }
        }
    }

    /// <summary>The tags that clearly add stars, the best first, without the kinds of assets.</summary>
    public IEnumerable<(string Tag, double Stars)> Liked() =>
        _stars
            .Where(one => one.Value >= LikedStarsMin && !one.Key.StartsWith("kind:", StringComparison.Ordinal))
            .OrderByDescending(one => one.Value)
            .ThenBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => (one.Key, one.Value));

    /// <summary>The stars that some tags add together, -1 to 1.</summary>
    public double Of(ImmutableArray<string> tags)
    {
        var sum = 0.0;
        foreach (var tag in tags)
            sum += _stars.GetValueOrDefault(tag);
        return Math.Clamp(sum, -1, 1);
    }
}
