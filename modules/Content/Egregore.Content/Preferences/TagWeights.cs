using System.Collections.Immutable;

namespace Egregore.Content.Preferences;

/// <summary>The stars that each tag adds to an asset: a linear model, fitted by coordinate descent.</summary>
internal sealed class TagWeights
{
    private const int Sweeps = 4;
    private const double StarsMin = 0.1;

    // With this many ratings, half of a tag's effect counts.
    private const double Shrinkage = 4;

    private readonly Dictionary<string, double> _stars = [];

    /// <param name="samples">For each rating: the asset's tags, the unexplained stars, and a weight.</param>
    public TagWeights(params (ImmutableArray<string> Tags, double Stars, double Weight)[] samples)
    {
        var residuals = Array.ConvertAll(samples, sample => sample.Stars);
        var byTag = samples
            .SelectMany((sample, i) => sample.Tags.Select(tag => (tag, i)))
            .ToLookup(one => one.tag, one => one.i);
        for (var sweep = 0; sweep < Sweeps; sweep++)
        {
            foreach (var tag in byTag)
            {
                var before = _stars.GetValueOrDefault(tag.Key);
                var sum = tag.Sum(i => samples[i].Weight * (residuals[i] + before));
                var after = _stars[tag.Key] = sum / (Shrinkage + tag.Sum(i => samples[i].Weight));
                foreach (var i in tag)
                    residuals[i] += before - after;
            }
        }
    }

    /// <summary>The tags that clearly add or cost stars, the best first, without the kinds of assets.</summary>
    public IEnumerable<(string Tag, double Stars)> Significant() =>
        _stars
            .Where(one => Math.Abs(one.Value) >= StarsMin && !one.Key.StartsWith("kind:", StringComparison.Ordinal))
            .OrderByDescending(one => one.Value)
            .ThenBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => (one.Key, one.Value));

    /// <summary>The stars that some tags add together, -1 to 1.</summary>
    public double Of(ImmutableArray<string> tags) => Math.Clamp(tags.Sum(tag => _stars.GetValueOrDefault(tag)), -1, 1);
}
