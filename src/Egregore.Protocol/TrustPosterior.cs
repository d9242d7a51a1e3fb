using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>
/// The probability that a helper or a player behaves honestly, as a Beta distribution with decaying evidence. From the
/// prior Beta(1, 1), good evidence r and bad evidence w give Beta(1 + r, 1 + w), whose mean is (1 + r) / (2 + r + w)
/// (Jøsang and Ismail, The Beta Reputation System, 2002).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public struct TrustPosterior
{
    private double _good;
    private double _bad;
    private long _atUs;

    /// <summary>The good and the bad evidence, and the time up to which they have decayed.</summary>
    public readonly (double Right, double Wrong, long AtUs) Evidence => (_good, _bad, _atUs);

    /// <summary>Restores a stored distribution.</summary>
    public static TrustPosterior Of(double right, double wrong, long atUs) =>
        new()
        {
            _good = right,
            _bad = wrong,
            _atUs = atUs,
        };

    /// <summary>Alpha of the distribution, at the time of the last evidence.</summary>
    public readonly double Alpha => 1 + _good;

    /// <summary>Beta of the distribution.</summary>
    public readonly double Beta => 1 + _bad;

    /// <summary>The expected probability of honest behaviour.</summary>
    public readonly double Mean => Alpha / (Alpha + Beta);

    /// <summary>Adds evidence.</summary>
    /// <param name="right">Good evidence, at least 0.</param>
    /// <param name="wrong">Bad evidence, at least 0.</param>
    /// <param name="nowUs">The host's time.</param>
    /// <param name="halfLifeUs">The half-life of evidence.</param>
    public void Add(double right, double wrong, long nowUs, long halfLifeUs)
    {
        Age(nowUs, halfLifeUs);
        _good += right;
        _bad += wrong;
    }

    /// <summary>Decays the evidence up to a time.</summary>
    public void Age(long nowUs, long halfLifeUs)
    {
        // The decay factor has a resolution of a 4,096th of the half-life.
        if (nowUs - _atUs <= halfLifeUs >> 12 && _atUs != 0)
            return;
        if (_good + _bad > 0)
        {
            var factor = Decay.Factor(nowUs - _atUs, halfLifeUs);
            _good *= factor;
            _bad *= factor;
        }

        _atUs = Math.Max(_atUs, nowUs);
    }
}
