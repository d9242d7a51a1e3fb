using Egregore.World.Immunity;

namespace Egregore.Server.Core.Immunity;

/// <summary>
/// Counts the votes against players. The first vote opens a round, whose voters are the players who could see the
/// accused at that moment, weighted by their reputation. A round only tells the server which player to mark as
/// suspected; it never sanctions a player.
/// </summary>
internal sealed class Accusations(ReputationTable reputations, PenaltyTable penalties)
{
    /// <summary>
    /// The hourly limit of one player's votes. Votes against a player who is then convicted do not count.
    /// </summary>
    public const int PerHourMax = 20;

    private const int RoundMs = 10_000;
    private const int RoundsMax = 256;
    private const long HourMs = 3_600_000;

    private readonly Dictionary<(PeerId Accused, Offence Offence), (VoteRound Votes, long EndsMs)> _rounds = [];
    private readonly Dictionary<PeerId, int> _votesThisHour = [];
    private long _hour;

    /// <summary>Counts a vote, and returns its round. Null if the vote does not count.</summary>
    public VoteRound? Add(PeerId voter, PeerId accused, Offence offence, IEnumerable<PeerId> witnesses, long nowMs)
    {
        Expire(nowMs);
        if (_votesThisHour.GetValueOrDefault(voter) >= PerHourMax || !MayVote(voter))
            return null;
        if (!_rounds.TryGetValue((accused, offence), out var round))
        {
            if (_rounds.Count == RoundsMax)
                return null;
            var voters = witnesses.Where(MayVote).Select(peer => (peer, reputations.WeightOf(peer, nowMs)));
            round = (new VoteRound(voters), nowMs + RoundMs);
        }

        if (!round.Votes.TryVote(voter, yes: true))
            return null;
        _rounds[(accused, offence)] = round;
        _votesThisHour[voter] = _votesThisHour.GetValueOrDefault(voter) + 1;
        return round.Votes;

        bool MayVote(PeerId peer) => peer != accused && !(penalties.Find(peer, nowMs)?.Step >= PenaltyStep.NoVote);
    }

    /// <summary>Ends the rounds against a convicted player, and refunds their votes.</summary>
    public void OnConvicted(PeerId player)
    {
        foreach (var offence in Enum.GetValues<Offence>())
        {
            if (!_rounds.Remove((player, offence), out var round))
                continue;
            foreach (var voter in round.Votes.Voted(yes: true).Where(_votesThisHour.ContainsKey))
                _votesThisHour[voter] = Math.Max(0, _votesThisHour[voter] - 1);
        }
    }

    private void Expire(long nowMs)
    {
        if (nowMs / HourMs != _hour)
            _votesThisHour.Clear();
        _hour = nowMs / HourMs;
        foreach (var (key, _) in _rounds.Where(round => nowMs >= round.Value.EndsMs))
            _rounds.Remove(key);
    }
}
