using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Taste;

/// <summary>What one player said of one creation. Both list it.</summary>
internal sealed class Rating(Rater by, Rated of)
{
    public Rater By => by;

    public Rated Of => of;

    public int Stars { get; set; }

    /// <summary>What the biases do not explain.</summary>
    public double Rest { get; set; }

    /// <summary>The creation for its player, and the player for the creation.</summary>
    public Party Across(Party one) => one == by ? of : by;
}

/// <summary>A player or a creation: to the mathematics both are the same.</summary>
internal abstract class Party
{
    /// <summary>How much its ratings count for others, 0 to 1.</summary>
    public abstract double Voice { get; }

    public List<Rating> Ratings { get; } = [];

    /// <summary>Stars that the player gives, or the creation gets, beyond the mean.</summary>
    public double Bias { get; set; }

    public double[] Factors { get; } = new double[FactorSolver.Length];

    /// <summary>How much it is like the one that <see cref="PreferenceNeighbours"/> compares it with.</summary>
    public Likeness Likeness { get; set; }
}

/// <summary>A player who rates.</summary>
internal sealed class Rater(PeerId id) : Party
{
    public PeerId Id => id;

    public double Trust { get; set; }

    public override double Voice => Trust;

    /// <summary>Ratings have changed since the bias and factors were learned.</summary>
    public bool IsStale { get; set; }
}

/// <summary>A creation that was rated.</summary>
internal sealed class Rated(ContentId id) : Party
{
    public ContentId Id => id;

    public ImmutableArray<string> Tags { get; set; } = [];

    public override double Voice => 1;

    /// <summary>The trust of all who rated it.</summary>
    public double Weight { get; set; }
}
