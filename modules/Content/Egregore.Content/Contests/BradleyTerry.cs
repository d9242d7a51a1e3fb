namespace Egregore.Content.Contests;

/// <summary>
/// Strengths from comparisons of pairs, by the MM algorithm (Hunter, 2004). Only the sums of wins enter it, so the
/// order of the votes cannot matter. It only adds, multiplies and divides, which all hosts round alike.
/// </summary>
internal static class BradleyTerry
{
    private const int Iterations = 100;

    /// <param name="wins">The weight of the votes for the row's entry over the column's.</param>
    /// <param name="prior">
    /// Each entry wins and loses once, with this weight, against one of strength 1. That keeps an unbeaten one finite.
    /// </param>
    public static double[] Strengths(long[][] wins, double prior)
    {
        var strengths = Array.ConvertAll(wins, _ => 1.0);
        for (var iteration = 0; iteration < Iterations; iteration++)
        {
            var next = new double[wins.Length];
            for (var i = 0; i < wins.Length; i++)
            {
                var games = 2 * prior / (strengths[i] + 1);
                for (var j = 0; j < wins.Length; j++)
                    games += (wins[i][j] + wins[j][i]) / (strengths[i] + strengths[j]);
                next[i] = (wins[i].Sum() + prior) / games;
            }
            strengths = next;
        }
        return strengths;
    }
}
