using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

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
        Depart(players[0], way);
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

    [Theory]
    [InlineData("drop", "leave", 0.1)]
    [InlineData("leave", "drop", 0.01)]
    [InlineData("offline", "leave", 1)]
    [InlineData("leave", "offline", 6)]
    [InlineData("offline", "offline", 13)]
    public void Of_two_who_never_return_the_first_to_leave_loses(string first, string second, double apartSeconds)
    {
        for (var phase = 0; phase < 10; phase++)
        {
            var players = Start(players: 2, teams: 2);
            _world.Advance(1 + (phase * 0.025));
            Depart(players[phase % 2], first);
            _world.Advance(apartSeconds);
            Depart(players[1 - (phase % 2)], second);
            _world.Advance(seconds: 50);

            Assert.Equal(phase % 2 == 0 ? [2, 1] : [1, 2], players.Select(one => ProfileOf(one).Rank));
        }
    }

    [Fact]
    public void A_short_grace_period_does_not_make_a_silent_player_the_winner()
    {
        var players = Start(players: 2, teams: 2, graceSeconds: 8);
        players[0].IsOffline = true;
        _world.Advance(seconds: 1);
        players[1].Leave();
        _world.Advance(seconds: 30);

        Assert.Equal([2, 1], players.Select(one => ProfileOf(one).Rank));
    }

    [Fact]
    public void A_player_who_returns_was_not_the_first_to_leave()
    {
        var players = Start(players: 2, teams: 2);
        players[0].Drop();
        _world.Advance(seconds: 1);
        players[1].Leave();
        _world.Advance(seconds: 1);
        players[0].Reload().Leave();
        _world.Advance(PastGraceSeconds);

        Assert.Equal([1, 2], players.Select(one => ProfileOf(one).Rank));
    }

    [Fact]
    public void The_order_of_leaving_survives_a_crash()
    {
        var players = Start(players: 4, teams: 2);
        players = [.. players.OrderBy(player => player.Sees<Cup.Seat>(player.Id)!.Team)];
        foreach (var index in (int[])[0, 2, 3, 1])
        {
            players[index].Leave();
            _world.Advance(seconds: 0.3);
        }

        _world.Restart();
        _world.Advance(seconds: 60);

        // The first leaver's team has won without it.
        Assert.Equal([2, 1, 2, 2], players.Select(one => ProfileOf(one).Rank));
    }

    [Fact]
    public void A_player_who_leaves_just_before_the_server_stops_loses()
    {
        for (var phase = 0; phase < 5; phase++)
        {
            var players = Start(players: 2, teams: 2);
            _world.Advance(1 + (phase * 0.05));
            players[0].Leave();
            _world.Advance(seconds: 0.1);
            players[1].IsOffline = true;
            _world.StopServer();
            _world.StartServer();
            _world.World(players[0].Room);
            _world.Advance(seconds: 40);

            Assert.Equal([2, 1], players.Select(one => ProfileOf(one).Rank));
        }
    }

    [Theory]
    [InlineData("crash")]
    [InlineData("stop")]
    [InlineData("network")]
    public void A_match_does_not_count_if_the_server_has_lost_everybody(string cause)
    {
        var players = Start(players: 2, teams: 2);
        players[0].IsOffline = true;
        _world.Advance(seconds: cause == "network" ? 1 : 0);
        players[1].IsOffline = true;
        if (cause != "network")
        {
            _world.StopServer(kill: cause == "crash");
            _world.StartServer();
            _world.World(players[0].Room);
        }

        _world.Advance(seconds: 60);

        Assert.Empty(_world.Rows<Cup.Profile>());
        Assert.NotNull(_world.World(players[0].Room).Parts.Room.ClosedBecause);
    }

    [Fact]
    public void A_player_whom_a_full_disk_keeps_out_does_not_lose()
    {
        var players = Start(players: 2, teams: 2);
        _world.Advance(seconds: 1);
        _world.IsDiskFull = true;
        players[0].Drop();
        _world.Advance(seconds: 1);
        var reloaded = _world.Add("P0", players[0].Room, null, players[0].Client.Key);
        _world.Advance(seconds: 5);
        reloaded.IsOffline = true;
        _world.Advance(seconds: 60);
        _world.IsDiskFull = false;
        _world.Advance(seconds: 60);

        Assert.Empty(_world.Rows<Cup.Profile>());
        Assert.Equal("The server has kept a player out, so the match does not count.", players[1].Refusal);
    }

    [Fact]
    public void A_player_who_dodges_its_rival_loses()
    {
        _world = new TestWorld<Cup>();
        var mallory = _world.FindMatch("Mallory");
        mallory.IsNoShow = true;
        var ada = _world.FindMatch("Ada").Wait();
        _world.Advance(seconds: 21);

        Assert.Equal(
            [ada.Id, mallory.Id],
            _world.Rows<Cup.Profile>().OrderBy(one => one.Rank).Select(one => one.Player)
        );
    }

    [Fact]
    public void A_party_cannot_dodge_its_rivals_by_keeping_a_member_out()
    {
        _world = new TestWorld(() => new Cup { Size = (4, 2) });
        var party = new MatchParty("our secret", Size: 2);
        _world.FindMatch("Spare", party: party).IsNoShow = true;
        TestSearch[] searches =
        [
            _world.FindMatch("Mallory", party: party),
            _world.FindMatch("Ada"),
            _world.FindMatch("Bob"),
        ];
        var players = Array.ConvertAll(searches, search => search.Wait());
        _world.Advance(seconds: 21);
        Assert.Equal(3, players[0].Call(Cup.Calls.CountPlayers()));

        players[1].Call(Cup.Calls.Win());
        _world.Advance(seconds: 1);

        Assert.Equal([2, 1, 1], players.Select(one => ProfileOf(one).Rank));
        Assert.Equal(4, _world.Rows<Cup.Profile>().Count);
    }

    [Fact]
    public void A_no_show_does_not_lose_if_a_restart_may_have_lost_its_answer()
    {
        _world = new TestWorld<Cup>();
        _world.FindMatch("Bob").IsNoShow = true;
        var ada = _world.FindMatch("Ada").Wait();
        _world.Restart();
        _world.Advance(seconds: 60);

        Assert.Equal("The server has kept a player out, so the match does not count.", ada.Refusal);
        Assert.Empty(_world.Rows<Cup.Profile>());
    }

    [Fact]
    public void The_members_of_a_party_are_never_rivals()
    {
        _world = new TestWorld(() => new Cup { Size = (2, 1) });
        var party = new MatchParty("our secret", Size: 2);
        TestSearch[] searches = [_world.FindMatch("Mallory", party: party), _world.FindMatch("Spare", party: party)];
        _world.Advance(seconds: 2);

        Assert.All(searches, one => Assert.EndsWith("cannot be rivals in a rated match.", one.Error));
    }

    [Theory]
    [InlineData("our secret", 120)]
    [InlineData("", 121)]
    public void Options_open_no_rated_queue_that_the_game_has_not_listed(string map, int patience)
    {
        _world = new TestWorld<Careless>();
        var ada = _world.FindMatch("Ada", new Careless.Mode(Map: "isle"));
        var secret = new Careless.Mode(map, patience);
        TestSearch[] searches = [_world.FindMatch("Mallory", secret), _world.FindMatch("Spare", secret)];
        _world.Advance(seconds: 2);

        Assert.All(searches, one => Assert.Contains("RatedOptions", one.Error));
        Assert.Equal(_world.FindMatch("Bob", new Careless.Mode(Map: "isle")).Wait().Room, ada.Room);
    }

    private static void Depart(TestPlayer player, string way)
    {
        player.IsOffline = way == "offline";
        if (way == "leave")
            player.Leave();
        else if (way == "drop")
            player.Drop();
    }

    private TestPlayer[] Start(int players, int teams, bool hasBug = false, int? graceSeconds = null)
    {
        _world = new TestWorld(() =>
            new Cup
            {
                Size = (players, teams),
                HasBug = hasBug,
                Grace = graceSeconds,
            }
        )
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

        public int? Grace { get; init; }

        public override int? GraceSeconds => Grace;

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

        [Reducer]
        private int CountPlayers(ReducerContext ctx) => ctx.MatchedPlayers().Count;
    }

    /// <summary>It checks none of its options, and takes a rule from one.</summary>
    internal sealed partial class Careless : Game
    {
        public partial record Mode(string Map = "", int Patience = 120);

        [Table]
        public partial record Setup([Key] string Map);

        protected override IReadOnlyList<object> RatedOptions => [new Mode(Map: "isle"), new Mode(Map: "moor")];

        private MatchRules OnMatch(ReducerContext ctx, Mode mode) =>
            new()
            {
                Players = 2,
                Rated = true,
                TimeoutSeconds = mode.Patience,
            };

        private void OnCreate(ReducerContext ctx, Mode mode) => Setups.Put(new Setup(mode.Map));
    }
}
