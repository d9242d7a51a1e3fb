using Egregore.Protocol;
using Egregore.Server.Core.Immunity;
using Egregore.World.Immunity;

namespace Egregore.Server.Core.Tests;

/// <summary>Thirty players of equal weight can see each other, and some of them abuse their votes.</summary>
public sealed class AccusationTests
{
    private const long HourMs = 3_600_000;
    private const long Now = 10_000 * HourMs;

    private static readonly PeerId Accused = Player(99);
    private static readonly PeerId[] AllPlayers = [.. Enumerable.Range(0, 30).Select(Player)];

    private readonly PenaltyTable _penalties = new(removalMinutes: 60);
    private readonly Accusations _accusations;

    public AccusationTests()
    {
        var reputations = new ReputationTable();
        _accusations = new Accusations(reputations, _penalties);
        foreach (var player in AllPlayers)
            reputations.Merge(player, new Reputation(10, 0, Now));
    }

    [Fact]
    public void Outvoting_needs_more_than_half_of_the_weight_within_ten_seconds()
    {
        for (var i = 0; i < 15; i++)
            Assert.False(Vote(AllPlayers[i])!.HasMajority);
        Assert.True(Vote(AllPlayers[15])!.HasMajority);
        Assert.False(Vote(AllPlayers[16], Now + 10_000)!.HasMajority);
    }

    [Fact]
    public void A_flood_of_votes_stops_at_the_quota_and_a_conviction_refunds_one_vote()
    {
        var counted = Enumerable.Range(1_000, 1_000).Count(number => Counts(Player(number)));
        Assert.Equal(Accusations.PerHourMax, counted);

        _accusations.OnConvicted(Player(1_000));
        Assert.Equal((true, false), (Counts(Player(5_000)), Counts(Player(5_001))));

        bool Counts(PeerId accused) =>
            _accusations.Add(AllPlayers[0], accused, Offence.Aim, AllPlayers, Now) is not null;
    }

    [Fact]
    public void Second_votes_and_votes_of_the_accused_or_of_absent_players_do_not_count()
    {
        Assert.NotNull(Vote(AllPlayers[0]));
        Assert.All([AllPlayers[0], Player(500), Accused], voter => Assert.Null(Vote(voter)));
    }

    [Fact]
    public void Four_thousand_new_keys_around_a_player_cause_no_warning()
    {
        PeerId[] sybils = [.. Enumerable.Range(5_000, 4_000).Select(Player)];
        Assert.All(sybils, sybil =>
            Assert.False(_accusations.Add(sybil, Accused, Offence.Aim, AllPlayers.Concat(sybils), Now)!.HasMajority)
        );
    }

    [Fact]
    public void Penalties_rise_step_by_step_take_the_vote_away_and_expire()
    {
        var (cheater, time) = (AllPlayers[0], Now);
        foreach (var step in Enum.GetValues<PenaltyStep>())
        {
            time += 10_000;
            Assert.Equal(step, _penalties.Punish(cheater, Offence.Pace, "too fast", time).Step);
            Assert.Equal(step < PenaltyStep.NoVote, Vote(cheater, time) is not null);
        }

        Assert.NotNull(_penalties.Find(cheater, time + HourMs - 1));
        Assert.Null(_penalties.Find(cheater, time + HourMs));

        _penalties.Pardon(cheater, time);
        Assert.Equal(PenaltyStep.SoftCorrection, _penalties.Punish(cheater, Offence.Pace, "", time + 10_000).Step);
    }

    private static PeerId Player(int number) => new(1, (ulong)number);

    private VoteRound? Vote(PeerId voter, long nowMs = Now) =>
        _accusations.Add(voter, Accused, Offence.Aim, AllPlayers, nowMs);
}
