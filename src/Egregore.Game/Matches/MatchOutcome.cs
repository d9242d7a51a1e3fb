namespace Egregore;

/// <summary>A player's result in a rated match.</summary>
/// <param name="Player">Its id.</param>
/// <param name="Team">Its zero-based team number.</param>
/// <param name="Rank">1 for the winners. Sides that tie have the same rank, and a player who forfeits is last.</param>
/// <param name="HasForfeited">Whether it never came, was kicked, or stayed away for the grace period.</param>
public readonly record struct PlayerResult(PeerId Player, int Team, int Rank, bool HasForfeited);

/// <summary>How a <see cref="RatedMatches">rated match</see> has ended.</summary>
public sealed class MatchOutcome
{
    private readonly MatchMember[][] _sides;

    internal MatchOutcome(MatchMember[][] sides) => _sides = sides;

    /// <summary>The results of all players that matchmaking has placed, including leavers and no-shows.</summary>
    public IReadOnlyList<PlayerResult> Players => [.. _sides.SelectMany(side => side).Select(ResultOf)];

    /// <summary>
    /// Computes each player's new rating. A player who has forfeited is rated as if its side alone had come last.
    /// </summary>
    /// <param name="ratingOf">A player's rating before the match.</param>
    /// <example>
    /// <code>
    /// foreach (var (result, rating) in outcome.Rate(RatingOf))
    ///     Profiles.Put(new Profile(result.Player, rating));
    /// </code>
    /// </example>
    public IReadOnlyList<(PlayerResult Result, Rating Rating)> Rate(Func<PeerId, Rating> ratingOf)
    {
        var before = Array.ConvertAll(_sides, side => side.Select(Matches.IdOf).Select(ratingOf).ToArray());
        var after = Update(last: null);
        List<(PlayerResult, Rating)> rated = [];
        for (var side = 0; side < _sides.Length; side++)
        {
            var asLast = _sides[side].Any(member => member.HasForfeited) ? Update(_sides[side]) : after;
            rated.AddRange(
                _sides[side].Select((member, i) => (ResultOf(member), (member.HasForfeited ? asLast : after)[side][i]))
            );
        }

        return rated;

        Rating[][] Update(MatchMember[]? last) =>
            Rating.UpdateTeams(before, Array.ConvertAll(_sides, side => side == last ? int.MaxValue : side[0].Rank));
    }

    private PlayerResult ResultOf(MatchMember member) =>
        new(Matches.IdOf(member), member.Team, member.HasForfeited ? _sides.Length : member.Rank, member.HasForfeited);
}
