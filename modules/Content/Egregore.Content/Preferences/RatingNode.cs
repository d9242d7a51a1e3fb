using System.Collections.Immutable;
using Egregore.Content.Sharing;

namespace Egregore.Content.Preferences;

/// <summary>One player's rating of one asset. Both nodes list it.</summary>
internal sealed class RatingEdge(RatingNode player, RatingNode asset)
{
    public RatingNode Player => player;

    public RatingNode Asset => asset;

    public int Stars { get; set; }

    /// <summary>The stars that the mean and the biases do not explain.</summary>
    public double Residual { get; set; }

    public RatingNode Opposite(RatingNode node) => node == player ? asset : player;
}

/// <summary>A player or an asset in the graph of ratings. The algorithms here treat both alike.</summary>
internal sealed class RatingNode
{
    private const int FactorCount = 10;
    private const double Penalty = 8;
    private const double PenaltyPerRating = 0.05;

    // With this many ratings in common, half of a correlation counts.
    private const double CommonShrinkage = 50;

    public List<RatingEdge> Ratings { get; } = [];

    /// <summary>How much its ratings count for others: a player's trust, or 1 for an asset.</summary>
    public double Weight { get; set; } = 1;

    /// <summary>The stars that a player gives, or an asset gets, beyond the mean.</summary>
    public double Bias { get; set; }

    public double[] Factors { get; } = new double[FactorCount];

    /// <summary>Set only for an asset.</summary>
    public ContentId Id { get; init; }

    /// <summary>Set only for an asset.</summary>
    public ImmutableArray<string> Tags { get; set; } = [];

    /// <summary>The summed trust of an asset's raters.</summary>
    public double Support => Ratings.Sum(rating => rating.Player.Weight);

    /// <summary>The shrunk Pearson correlations of the residuals with other nodes of its side, if positive.</summary>
    public Dictionary<RatingNode, double> FindNeighbours()
    {
        var sums = new Dictionary<RatingNode, (double Common, double Product, double Own, double Other)>();
        foreach (var own in Ratings)
        {
            var common = own.Opposite(this);
            foreach (var other in common.Ratings.Where(other => other != own))
            {
                var (weight, a, b) = (common.Weight, own.Residual, other.Residual);
                var sum = sums.GetValueOrDefault(other.Opposite(common));
                sums[other.Opposite(common)] = (
                    sum.Common + weight,
                    sum.Product + (weight * a * b),
                    sum.Own + (weight * a * a),
                    sum.Other + (weight * b * b)
                );
            }
        }
        return sums.Where(one => one.Value.Product > 0).ToDictionary(one => one.Key, one => Correlation(one.Value));

        static double Correlation((double Common, double Product, double Own, double Other) sum) =>
            sum.Product / Math.Sqrt(sum.Own * sum.Other) * sum.Common / (sum.Common + CommonShrinkage);
    }

    /// <summary>The mean residual of its ratings with some neighbours, shrunk towards 0.</summary>
    public double MeanResidual(Dictionary<RatingNode, double> neighbours)
    {
        return Ratings.Sum(rating => WeightOf(rating) * rating.Residual) / (1 + Ratings.Sum(WeightOf));

        double WeightOf(RatingEdge rating) =>
            rating.Opposite(this).Weight * neighbours.GetValueOrDefault(rating.Opposite(this));
    }

    /// <summary>Fits its factors to the other side by ridge regression, with Gauss-Jordan elimination.</summary>
    public void FitFactors()
    {
        // The normal equations, each row with its right-hand side in the last column.
        var rows = Array.ConvertAll(Factors, _ => new double[FactorCount + 1]);
        var penalty = Penalty;
        foreach (var rating in Ratings)
        {
            var other = rating.Opposite(this);
            penalty += PenaltyPerRating * other.Weight;
            for (var i = 0; i < FactorCount; i++)
            {
                AddTo(rows[i], other.Factors, other.Weight * other.Factors[i]);
                rows[i][^1] += other.Weight * other.Factors[i] * rating.Residual;
            }
        }
        for (var i = 0; i < FactorCount; i++)
            rows[i][i] += penalty;
        for (var i = 0; i < FactorCount; i++)
        {
            foreach (var row in rows)
                AddTo(row, rows[i], row == rows[i] ? 0 : -row[i] / rows[i][i]);
        }
        for (var i = 0; i < FactorCount; i++)
            Factors[i] = rows[i][^1] / rows[i][i];
    }

    private static void AddTo(double[] sum, double[] terms, double factor)
    {
        for (var i = 0; i < terms.Length; i++)
            sum[i] += factor * terms[i];
    }
}
