using Egregore.Testing;

namespace Egregore.Authority.Tests;

public sealed partial class RatedMatchTests
{
    private const int PastGraceSeconds = 32;

    private TestWorld _world = null!;

    [Theory]
    [InlineData("leave")]
    [InlineData("drop")]
    [InlineData("offline")]
    public void A_leaver_loses_as_if_it_had_stayed_and_cannot_return(string way)
    {
        var players = Start(players: 2, teams: 2);
        players[0].IsOffline = way == "offline";
        if (way == "leave")
            players[0].Leave();
        else if (way == "drop")
            players[0].Drop();
        _world.Advance(seconds: 100);

        Assert.Equal(Rating.Update([Rating.New, Rating.New], [2, 1]), players.Select(one => ProfileOf(one).Rating));
        Assert.Throws<InvalidOperationException>(() => players[0].Reload());
    }

    [Fact]
    public void A_leaver_can_return_within_the_grace_period_but_not_under_another_key()
    {
        var players = Start(players: 2, teams: 2);
        players[0].Leave();
        _world.Advance(seconds: 20);
        Assert.Throws<InvalidOperationException>(() => _world.Join("Spare", players[0].Room));
        var back = players[0].Reload();
        _world.Advance(PastGraceSeconds);
        Assert.Empty(_world.Rows<Cup.Profile>());

        back.Call(Cup.Calls.Win());
        players[1].Call(Cup.Calls.Win());
        _world.Advance(seconds: 1);

        Assert.Equal([(1, 1), (2, 1)], players.Select(ProfileOf).Select(one => (one.Rank, one.Matches)));
    }

    [Fact]
    public void A_leaver_loses_although_its_team_wins()
    {
        var players = Start(players: 4, teams: 2);
        var team = Array.FindAll(players, player => player.Sees<Cup.Seat>(player.Id)!.Team == 0);
        team[0].Leave();
        _world.Advance(PastGraceSeconds);
        team[1].Call(Cup.Calls.Win());
        _world.Advance(seconds: 1);

        Assert.Equal(team[1], Assert.Single(players, player => ProfileOf(player).Rating.Mu > Rating.New.Mu));
        Assert.Single(players.Except([team[1]]).Select(ProfileOf).DistinctBy(one => (one.Rank, one.Rating)));
    }

    [Fact]
    public void Leavers_do_not_share_the_last_place()
    {
        var players = Start(players: 3, teams: 1);
        Array.ForEach(players[1..], player => player.Leave());
        _world.Advance(PastGraceSeconds);

        var last = Rating.Update([Rating.New, Rating.New, Rating.New])[2];
        Assert.All(players[1..], player => Assert.Equal(last.Mu, ProfileOf(player).Rating.Mu, precision: 9));
    }

    [Fact]
    public void The_result_is_recorded_once_wherever_the_server_is_killed()
    {
        for (var afterMs = 0; afterMs <= 120; afterMs += 4)
        {
            var players = Start(players: 2, teams: 2);
            players[0].BeginCall(Cup.Calls.Win());
            _world.Advance(afterMs / 1_000.0);
            _world.Restart();
            _world.Advance(seconds: 10);

            Assert.Equal([(1, 1), (2, 1)], players.Select(ProfileOf).Select(one => (one.Rank, one.Matches)));
        }
    }

    [Fact]
    public void Neither_a_crash_nor_a_bug_in_OnLeave_saves_a_leaver()
    {
        var players = Start(players: 2, teams: 2, hasBug: true);
        players[0].Leave();
        _world.Advance(seconds: 20);
        _world.Restart(downSeconds: 60);
        _world.Advance(seconds: 60);

        Assert.Equal([2, 1], players.Select(one => ProfileOf(one).Rank));
    }

    [Fact]
    public void A_no_show_closes_the_match_without_a_result()
    {
        _world = new TestWorld<Cup>();
        _world.FindMatch("Bob").IsNoShow = true;
        var ada = _world.FindMatch("Ada").Wait();
        _world.Advance(seconds: 60);

        Assert.Equal("A player did not come, so the match does not count.", ada.Refusal);
        Assert.Empty(_world.Rows<Cup.Profile>());
    }

    private TestPlayer[] Start(int players, int teams, bool hasBug = false)
    {
        _world = new TestWorld(() => new Cup { Size = (players, teams), HasBug = hasBug })
        {
            ExpectsExceptions = hasBug,
        };
        var searches = Enumerable.Range(0, players).Select(i => _world.FindMatch($"P{i}")).ToArray();
        return Array.ConvertAll(searches, search => search.Wait());
    }

    private Cup.Profile ProfileOf(TestPlayer player) =>
        _world.Rows<Cup.Profile>().Single(one => one.Player == player.Id);

    internal sealed partial class Cup : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Profile([Key] PeerId Player, Rating Rating, int Rank, int Matches);

        [Table]
        public partial record Seat([Key] PeerId Player, int Team);

        public (int Players, int Teams) Size { get; init; } = (2, 2);

        public bool HasBug { get; init; }

        protected override MatchRules OnMatch(ReducerContext ctx) =>
            new()
            {
                Players = Size.Players,
                Teams = Size.Teams,
                Rated = true,
            };

        protected override void OnJoin(ReducerContext ctx) => Seats.Put(new(ctx.Sender, ctx.TeamOf(ctx.Sender) ?? 0));

        protected override void OnLeave(ReducerContext ctx)
        {
            if (HasBug)
                throw new InvalidOperationException("a bug");
        }

        protected override void OnMatchEnd(ReducerContext ctx, MatchOutcome outcome)
        {
            foreach (var (result, rating) in outcome.Rate(player => Profiles.Find(player)?.Rating ?? Rating.New))
                Profiles.Put(new(result.Player, rating, result.Rank, (Profiles.Find(result.Player)?.Matches ?? 0) + 1));
        }

        [Reducer]
        private void Win(ReducerContext ctx) => ctx.FinishMatch(Seats.Find(ctx.Sender)!.Team);
    }
}
