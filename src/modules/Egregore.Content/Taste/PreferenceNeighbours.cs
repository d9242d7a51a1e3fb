namespace Egregore.Content.Taste;

/// <summary>
/// Asks players who rate alike about a creation, or creations that were rated alike about a player. What it compared
/// last, it remembers.
/// </summary>
internal sealed class PreferenceNeighbours
{
    /// <summary>Stars are drawn to 0 as if one of this likeness said so.</summary>
    private const double Silence = 1;

    private readonly List<Party> _alike = [];
    private Party? _compared;

    /// <summary>Stars beyond the biases, as those like <paramref name="one"/> gave or got them.</summary>
    public double Ask(Party one, Party about)
    {
        Compare(one);
        var (sum, weight) = (0.0, Silence);
        foreach (var rating in about.Ratings)
        {
            var neighbour = rating.Across(about);
            var likeness = neighbour == one ? 0 : neighbour.Voice * neighbour.Likeness.Value;
            sum += likeness * rating.Rest;
            weight += likeness;
        }
        return sum / weight;
    }

    /// <summary>Ratings have changed.</summary>
    public void Forget()
    {
        foreach (var neighbour in _alike)
            neighbour.Likeness = default;
        _alike.Clear();
        _compared = null;
    }

    private void Compare(Party one)
    {
        if (_compared == one)
            return;
        Forget();
        foreach (var own in one.Ratings)
        {
            var common = own.Across(one);
            foreach (var other in common.Ratings)
            {
                var neighbour = other.Across(common);
                if (neighbour.Likeness == default)
                    _alike.Add(neighbour);
                neighbour.Likeness = neighbour.Likeness.With(own.Rest, other.Rest, common.Voice);
            }
        }
        _compared = one;
    }
}
