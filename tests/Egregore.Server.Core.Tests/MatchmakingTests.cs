using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

public sealed partial class MatchmakingTests
{
    private static readonly Ladder.Mode Doubles = new(TeamSize: 2);
    private static readonly Ladder.Mode Casual = new(TeamSize: 2, IsCasual: true);

    private readonly TestWorld<Ladder> _world = new();

    [Fact]
    public void By_default_rooms_fill_one_after_another_without_waiting()
    {
        var world = new TestWorld<Trio>();
        var started = world.NowMs;
        var ada = world.FindMatch("Ada").Wait();
        Assert.InRange(world.NowMs - started, 0, 1_000);
        var invited = world.Join("Friend", ada.Room);
        TestSearch[] others = [.. Enumerable.Range(0, 5).Select(i => world.FindMatch($"P{i}"))];
        var rooms = others.Select(search => search.Wait().Room).ToArray();
        Assert.Equal([1, 3, 1], rooms.CountBy(room => room).Select(room => room.Value));
        Assert.Equal(ada.Room, rooms[0]);

        // A full match admits no new players until only one player is left.
        invited.Leave();
        world.Advance(seconds: 4);
        Assert.Equal(rooms[4], world.FindMatch("Eve").Wait().Room);
        ada.Leave();
        world.Advance(seconds: 1);
        Assert.Equal(rooms[4], world.FindMatch("Fay").Wait().Room);
        Assert.Equal(rooms[0], world.FindMatch("Gil").Wait().Room);
    }

    [Fact]
    public void A_player_that_a_running_match_rejects_gets_another_one()
    {
        var world = new TestWorld<Picky>();
        var rooms = Enumerable.Range(0, 12).Select(i => world.FindMatch($"P{i}").Wait().Room).ToArray();

        Assert.All(rooms.CountBy(room => room), room => Assert.Equal(2, room.Value));
    }

    [Fact]
    public void A_player_that_every_match_rejects_learns_why_and_closes_none()
    {
        var world = new TestWorld<Picky>();
        var ada = world.FindMatch("Ada").Wait();

        var refusal = Assert.Throws<InvalidOperationException>(() => world.FindMatch("Mallory").Wait());

        Assert.EndsWith("Not now.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(ada.Room, world.FindMatch("Bob").Wait().Room);
    }

    [Fact]
    public void A_party_learns_that_a_member_has_cancelled()
    {
        var party = new MatchParty("our secret", 2);
        var (ada, bob) = (_world.FindMatch("Ada", Doubles, party), _world.FindMatch("Bob", Doubles, party));
        _world.Advance(seconds: 3);

        bob.Cancel();
        _world.Advance(seconds: 11);

        Assert.Equal("A member of the party has stopped searching.", ada.Error);
    }

    [Fact]
    public void Players_meet_only_with_equal_options_which_the_room_gets()
    {
        var ada = _world.FindMatch("Ada", new Ladder.Mode(Map: "isle"));
        var bob = _world.FindMatch("Bob");
        _world.Advance(seconds: 2);
        Assert.False(ada.IsDone || bob.IsDone);

        var cay = _world.FindMatch("Cay", new Ladder.Mode(Map: "isle")).Wait();
        var dan = _world.FindMatch("Dan", new Ladder.Mode()).Wait();
        Assert.Equal((ada.Room, bob.Room), (cay.Room, dan.Room));
        Assert.Equal(new Ladder.Setup(0, "isle", Expected: 2), cay.Sees<Ladder.Setup>(0));
    }

    [Fact]
    public void Windows_widen_with_waiting_up_to_their_limit()
    {
        var (weak, strong, master) = (Rated(10), Rated(20), Rated(50));
        TestSearch[] searches = [weak.FindMatch(), strong.FindMatch(), master.FindMatch()];
        _world.Advance(seconds: 7.5);
        Assert.DoesNotContain(searches, search => search.IsDone);
        _world.Advance(seconds: 1);
        Assert.Equal(searches[0].Wait().Room, searches[1].Room);

        // A difference of 25 is beyond the limit.
        var novice = _world.FindMatch("Novice");
        Assert.Equal("No match was found in 40 s.", Assert.Throws<InvalidOperationException>(novice.Wait).Message);
        Assert.NotNull(searches[2].Error);
    }

    [Fact]
    public void A_result_changes_the_rating_that_the_next_search_uses()
    {
        var (first, second) = (_world.FindMatch("Ada"), _world.FindMatch("Bob"));
        var (ada, bob) = (first.Wait(), second.Wait());
        ada.Call(Ladder.Calls.Win());

        (first, second) = (ada.FindMatch(), bob.FindMatch());
        _world.Advance(seconds: 3);
        Assert.False(first.IsDone);
        Assert.Equal(first.Wait().Room, second.Room);
    }

    [Fact]
    public void Teams_are_balanced_by_skill()
    {
        TestPlayer[] rated = [Rated(24), Rated(24.4), Rated(25.2), Rated(25.9)];
        var teams = TeamsOf([.. rated.Select(player => player.FindMatch(Doubles))]);
        Assert.Equal((teams[0], teams[1]), (teams[3], teams[2]));
        Assert.NotEqual(teams[0], teams[1]);
    }

    [Fact]
    public void A_party_waits_for_its_members_and_is_one_team()
    {
        var party = new MatchParty("the-secret", Size: 2);
        TestSearch[] searches = [_world.FindMatch("Ada", Doubles, party), .. Searches(3, Doubles)];
        _world.Advance(seconds: 5);
        Assert.DoesNotContain(searches, search => search.IsDone);

        var teams = TeamsOf([searches[0], _world.FindMatch("Bob", Doubles, party), searches[1], searches[2]]);
        Assert.Equal((teams[0], teams[2]), (teams[1], teams[3]));
        Assert.False(searches[3].IsDone);
    }

    [Fact]
    public void An_invalid_party_gets_a_specific_error()
    {
        var party = new MatchParty("the-secret", Size: 2);
        var ada = _world.FindMatch("Ada", Doubles, party);
        Assert.Contains("another kind of match", ErrorOf(Casual, party));
        Assert.Contains("its size as 2", ErrorOf(Doubles, party with { Size = 1 }));
        Assert.Contains("at most 2 players", ErrorOf(Doubles, new("another-one", 3)));
        Assert.Contains("1 to 16 players", ErrorOf(Doubles, new("another-one", int.MaxValue)));
        Assert.Contains("8 to 64 characters", ErrorOf(Doubles, new("abc", 2)));
        var bob = _world.FindMatch("Bob", Doubles, party);
        Assert.Equal("This party is full.", ErrorOf(Doubles, party));

        Assert.False(ada.IsDone || bob.IsDone);
        Assert.Contains("Only 1 of the party's 2 players", ErrorOf(Doubles, new("another-one", 2)));
    }

    [Fact]
    public void A_cancelled_or_replaced_search_is_not_matched()
    {
        var cancelled = _world.FindMatch("Ada");
        _world.Advance(seconds: 1);
        cancelled.Cancel();
        var bob = _world.Join("Bob");
        var (earlier, later) = (bob.FindMatch(), bob.FindMatch());
        _world.Advance(seconds: 2);
        Assert.Equal("This player has begun another search.", earlier.Error);
        Assert.False(later.IsDone);
        Assert.Equal(_world.FindMatch("Cay").Wait().Room, later.Room);
    }

    [Fact]
    public void The_games_rejections_and_bugs_reach_the_player()
    {
        var rejected = _world.FindMatch("Ada", new Ladder.Mode(TeamSize: 0));
        Assert.Equal("A team needs a player.", Assert.Throws<ReducerRejectedException>(rejected.Wait).Message);
        var closed = Searches(2, new Ladder.Mode(Map: "closed"));
        Assert.Equal("That map is closed.", Assert.Throws<ReducerRejectedException>(closed[1].Wait).Message);
        var bug = Assert.Throws<InvalidOperationException>(_world.FindMatch("Bob", new Ladder.Mode(5)).Wait);
        Assert.Equal("OnMatch returned Players = 10; it must be 1 to 8.", bug.InnerException!.Message);
        Assert.Contains("not exceed 1024 bytes", ErrorOf(new Ladder.Mode(Map: new string('x', 2_000)), party: null));
    }

    [Theory]
    [InlineData("")]
    [InlineData("locked")]
    public void A_reserved_seat_is_only_for_its_player_also_after_a_restart(string map)
    {
        var searches = Searches(2, new Ladder.Mode(Map: map));
        searches[1].IsNoShow = true;
        var ada = searches[0].Wait();
        _world.Restart();
        Assert.Throws<InvalidOperationException>(() => _world.Join("Mallory", ada.Room));
        Assert.Empty(_world.Rows<Ladder.NoShow>(ada.Room));

        _world.Advance(seconds: 20);
        Assert.Equal(searches[1].Id, Assert.Single(ada.Rows<Ladder.NoShow>()).Player);
        Assert.Throws<InvalidOperationException>(() => _world.Join("Mallory", ada.Room));
    }

    [Fact]
    public void A_match_starts_underfilled_after_a_while_and_backfill_evens_the_teams()
    {
        var first = Searches(2, Casual);
        _world.Advance(seconds: 9);
        Assert.False(first[0].IsDone);
        first[0].Wait();

        var far = Rated(90).FindMatch(Casual);
        var teams = TeamsOf([.. first, .. Searches(2, Casual)]);
        Assert.Equal([0, 0, 1, 1], teams.Order());
        Assert.False(far.IsDone);
    }

    [Fact]
    public void A_no_shows_seat_is_given_away_also_if_the_games_hook_throws()
    {
        _world.ExpectsExceptions = true;
        var mode = Casual with { Map = "brittle" };
        var searches = Searches(4, mode);
        searches[3].IsNoShow = true;
        var room = searches[0].Wait().Room;
        var late = _world.FindMatch("Late", mode);
        _world.Advance(seconds: 18);
        Assert.False(late.IsDone);
        Assert.Equal(room, late.Wait().Room);
        Assert.Contains(_world.Log, line => line.Contains("a bug", StringComparison.Ordinal));
    }

    [Fact]
    public void A_banned_player_gets_another_match()
    {
        var searches = Searches(2, Casual);
        var (ada, bob) = (searches[0].Wait(), searches[1].Wait());
        ada.Call(Ladder.Calls.Ban(bob.Id));
        var again = bob.FindMatch(Casual);
        _world.Advance(seconds: 5);
        Assert.False(again.IsDone);
    }

    [Fact]
    public void Searches_outlast_a_restart_and_a_full_disk()
    {
        var ada = _world.FindMatch("Ada");
        _world.Advance(seconds: 1);
        _world.Restart(downSeconds: 3);
        _world.Advance(seconds: 2);
        _world.IsDiskFull = true;
        var bob = _world.FindMatch("Bob");
        _world.Advance(seconds: 5);
        Assert.False(bob.IsDone);
        _world.IsDiskFull = false;
        Assert.Equal(ada.Wait().Room, bob.Wait().Room);
    }

    private TestPlayer Rated(double mu)
    {
        var player = _world.Join($"Rated {mu}");
        _world.Call(Ladder.Calls.Rate(player.Id, mu));
        return player;
    }

    private TestSearch[] Searches(int count, Ladder.Mode mode) =>
        [.. Enumerable.Range(0, count).Select(i => _world.FindMatch($"P{i}", mode))];

    private int[] TeamsOf(TestSearch[] searches)
    {
        var room = Assert.Single(searches.Select(search => search.Wait().Room).Distinct());
        var seats = _world.Rows<Ladder.Seat>(room);
        return [.. searches.Select(search => seats.Single(seat => seat.Player == search.Id).Team!.Value)];
    }

    private string ErrorOf(Ladder.Mode mode, MatchParty? party)
    {
        var search = _world.FindMatch("Mallory", mode, party);
        _world.AdvanceUntil(() => search.IsDone);
        return search.Error!;
    }

    internal sealed partial class Trio : Game
    {
        [Table]
        public partial record Note([Key] int Id);

        public override int PlayersMax => 3;
    }

    /// <summary>It rejects a third player, but never locks its room.</summary>
    internal sealed partial class Picky : Game
    {
        [Table]
        public partial record Seat([Key] PeerId Player);

        protected override void OnJoin(ReducerContext ctx)
        {
            if (Seats.Count == 2 || NameOf(ctx.Sender) == "Mallory")
                throw ctx.Reject("Not now.");
            Seats.Put(new Seat(ctx.Sender));
        }
    }
}
