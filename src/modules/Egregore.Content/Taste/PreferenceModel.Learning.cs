using System.Collections.Immutable;
using Egregore.World;

namespace Egregore.Content.Taste;

// What explains a rating, and how it is learned.
public sealed partial class PreferenceModel
{
    private const double MeanStars = 3.5;
    private const double MeanShrinkage = 5;
    private const double RaterShrinkage = 8;
    private const double RatedShrinkage = 4;
    private const int BiasSweeps = 8;
    private const int FactorSweeps = 10;
    private const double PlayersShare = 0.3;
    private const double CreationsShare = 0.6;
    private const double FactorsShare = 0.6;
    private const double TagShrinkage = 2;
    private const double BaselineShrinkage = 20;

    private readonly FactorSolver _solver = new();
    private readonly PreferenceNeighbours _players = new();
    private readonly PreferenceNeighbours _alike = new();
    private double _mean = MeanStars;
    private TagLiking _crowd = TagLiking.None;
    private TagLiking _liking = TagLiking.None;
    private Rater? _liked;
    private (Rater Of, TagLiking Liking)? _own;

    /// <summary>Learns from all ratings anew. It also happens by itself; a busy host can choose the time.</summary>
    public void Learn()
    {
        _changes = 0;
        Forget();
        LearnBiases();
        LearnFactors();
    }

    private void LearnIfDue()
    {
        if (_changes > _ratings * ChangedShare)
            Learn();
    }

    private void Forget()
    {
        _players.Forget();
        _alike.Forget();
        _liked = null;
        _own = null;
    }

    private void LearnBiases()
    {
        var (sum, weight) = (MeanStars * MeanShrinkage, MeanShrinkage);
        foreach (var rater in _raters.Values)
        {
            sum += rater.Trust * rater.Ratings.Sum(rating => rating.Stars);
            weight += rater.Trust * rater.Ratings.Count;
        }
        _mean = sum / weight;
        _crowd = TagLiking.None;
        for (var sweep = 0; sweep < BiasSweeps; sweep++)
        {
            if (sweep == BiasSweeps / 2)
                _crowd = new([.. _creations.Values.Select(rated => (rated.Tags, rated.Bias, rated.Weight))]);
            foreach (var rated in _creations.Values)
                SetBias(rated);
            foreach (var rater in _raters.Values)
                SetBias(rater);
        }
        foreach (var rater in _raters.Values)
            SetRests(rater);
    }

    // What is known of its tags counts as some ratings.
    private void SetBias(Rated rated)
    {
        var (sum, weight) = (RatedShrinkage * _crowd.Of(rated.Tags), RatedShrinkage);
        foreach (var rating in rated.Ratings)
        {
            sum += rating.By.Trust * (rating.Stars - _mean - rating.By.Bias);
            weight += rating.By.Trust;
        }
        rated.Bias = sum / weight;
    }

    private void SetBias(Rater rater)
    {
        var sum = 0.0;
        foreach (var rating in rater.Ratings)
            sum += rating.Stars - _mean - rating.Of.Bias;
        rater.Bias = sum / (rater.Ratings.Count + RaterShrinkage);
    }

    private void SetRests(Rater rater)
    {
        foreach (var rating in rater.Ratings)
            rating.Rest = rating.Stars - _mean - rater.Bias - rating.Of.Bias;
        rater.IsStale = false;
    }

    // Alternating least squares: the players' factors from the creations', and back.
    private void LearnFactors()
    {
        foreach (var rated in _creations.Values)
        {
            var random = new DeterministicRandom(rated.Id.A);
            for (var i = 0; i < FactorSolver.Length; i++)
                rated.Factors[i] = (random.Next(2_001) / 1_000.0) - 1;
        }
        for (var sweep = 0; sweep < FactorSweeps; sweep++)
        {
            foreach (var rater in _raters.Values)
                SetFactors(rater);
            foreach (var rated in _creations.Values)
                SetFactors(rated);
        }
    }

    private void SetFactors(Party party)
    {
        foreach (var rating in party.Ratings)
        {
            var other = rating.Across(party);
            _solver.Add(other.Factors, rating.Rest, other.Voice);
        }
        _solver.Solve(party.Factors);
    }

    // Between two times of learning, only a player who rated moves, and only when somebody asks.
    private void Refresh(Rater rater)
    {
        if (!rater.IsStale)
            return;
        SetBias(rater);
        SetRests(rater);
        SetFactors(rater);
    }

    private double Personal(Rater rater, Rated? rated, ImmutableArray<string> tags)
    {
        var stars = LikingOf(rater).Of(tags) * TagShrinkage / (TagShrinkage + (rated?.Weight ?? 0));
        if (rated is null)
            return stars;
        var factors = 0.0;
        for (var i = 0; i < FactorSolver.Length; i++)
            factors += rater.Factors[i] * rated.Factors[i];
        return stars
            + (FactorsShare * factors)
            + (PlayersShare * _players.Ask(rater, rated))
            + (CreationsShare * _alike.Ask(rated, rater));
    }

    /// <summary>
    /// Learns from the player's stars themselves. <see cref="LikingOf"/> learns only what the biases leave, which is
    /// almost nothing if nobody else has rated the same assets. The baseline moves from neutral to the player's mean.
    /// </summary>
    private TagLiking OwnLikingOf(Rater rater)
    {
        if (_own?.Of != rater)
        {
            var excess = rater.Ratings.Sum(rating => rating.Stars - TagLiking.NeutralStars);
            var baseline = TagLiking.NeutralStars + (excess / (rater.Ratings.Count + BaselineShrinkage));
            _own = (rater, new([.. rater.Ratings.Select(rating => (rating.Of.Tags, rating.Stars - baseline, 1.0))]));
        }
        return _own.Value.Liking;
    }

    private TagLiking LikingOf(Rater rater)
    {
        if (_liked != rater)
        {
            _liking = new([.. rater.Ratings.Select(rating => (rating.Of.Tags, rating.Rest, 1.0))]);
            _liked = rater;
        }
        return _liking;
    }
}
