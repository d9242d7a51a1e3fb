namespace Egregore;

/// <summary>
/// A player's skill, as OpenSkill estimates it with the Plackett-Luce model (Weng and Lin, 2011). It can be a field of
/// a row. Updates give the same bits on every machine, so reducers may use them.
/// </summary>
/// <param name="Mu">The estimated skill; 25 for a new player. Matchmaking should compare this number.</param>
/// <param name="Sigma">The uncertainty of the estimate; 25/3 for a new player. It falls with each match.</param>
public readonly record struct Rating(double Mu, double Sigma)
{
    // OpenSkill's defaults: the luck in one match, the drift between matches, and the smallest factor of a variance.
    private const double Beta = 25.0 / 6;
    private const double Tau = 25.0 / 300;
    private const double Kappa = 0.0001;

    /// <summary>The rating of a new player. An update treats <c>default</c> as this value.</summary>
    public static Rating New => new(25, 25.0 / 3);

    /// <summary>A cautious estimate for leaderboards, <c>Mu - 3 * Sigma</c>; 0 for a new player.</summary>
    public double Ordinal => Mu - (3 * Sigma);

    /// <summary>Returns the players' ratings after a match without teams, in the same order.</summary>
    /// <param name="players">Their ratings before the match.</param>
    /// <param name="ranks">
    /// Each player's rank: lower is better, and equal is a tie. Default: the players' order.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The number of ranks differs from the number of players, or a rating is not finite.
    /// </exception>
    public static Rating[] Update(IReadOnlyList<Rating> players, IReadOnlyList<int>? ranks = null) =>
        [.. UpdateTeams([.. players.Select(player => new[] { player })], ranks).Select(team => team[0])];

    /// <summary>Returns the players' ratings after a match between teams, in the same order.</summary>
    /// <param name="teams">The ratings of each team's players before the match.</param>
    /// <param name="ranks">Each team's rank: lower is better, and equal is a tie. Default: the teams' order.</param>
    /// <exception cref="ArgumentException">
    /// The number of ranks differs from the number of teams, a team is empty, or a rating is not finite.
    /// </exception>
    public static Rating[][] UpdateTeams(IReadOnlyList<IReadOnlyList<Rating>> teams, IReadOnlyList<int>? ranks = null)
    {
        ranks ??= [.. Enumerable.Range(0, teams.Count)];
        if (ranks.Count != teams.Count)
            throw new ArgumentException($"Pass {teams.Count} ranks, not {ranks.Count}.", nameof(ranks));
        if (teams.Any(team => team.Count == 0))
            throw new ArgumentException("A team has no players.", nameof(teams));
        Rating[][] before = [.. teams.Select(team => team.Select(Drift).ToArray())];
        double[] mus = [.. before.Select(team => team.Sum(player => player.Mu))];
        double[] variances = [.. before.Select(team => team.Sum(player => player.Sigma * player.Sigma))];
        var c = Math.Sqrt(variances.Sum(variance => variance + (Beta * Beta)));
        if (!double.IsFinite(c + mus.Sum()))
            throw new ArgumentException("A rating is not a finite number.", nameof(teams));

        // Relative to the best team, so that no power overflows. The lower bound keeps each above 0.
        var best = mus.DefaultIfEmpty().Max();
        double[] strengths = [.. mus.Select(mu => DeterministicMath.Exp(Math.Max((mu - best) / c, -700)))];
        double[] rivals = [.. ranks.Select(rank => strengths.Where((_, i) => ranks[i] >= rank).Sum())];
        int[] ties = [.. ranks.Select(rank => ranks.Count(other => other == rank))];
        return [.. before.Select(UpdateTeam)];

        Rating[] UpdateTeam(Rating[] team, int i)
        {
            double omega = 0,
                delta = 0;
            for (var q = 0; q < ranks.Count; q++)
            {
                if (ranks[q] > ranks[i])
                    continue;
                var probability = strengths[i] / rivals[q];
                omega += ((q == i ? 1 : 0) - probability) / ties[q];
                delta += probability * (1 - probability) / ties[q];
            }

            omega /= c;
            delta *= Math.Sqrt(variances[i]) / (c * c * c);
            return
            [
                .. team.Select(player => new Rating(
                    player.Mu + (player.Sigma * player.Sigma * omega),
                    player.Sigma * Math.Sqrt(Math.Max(1 - (player.Sigma * player.Sigma * delta), Kappa))
                )),
            ];
        }
    }

    private static Rating Drift(Rating rating)
    {
        var (mu, sigma) = rating == default ? New : rating;
        return new Rating(mu, Math.Sqrt((sigma * sigma) + (Tau * Tau)));
    }
}
