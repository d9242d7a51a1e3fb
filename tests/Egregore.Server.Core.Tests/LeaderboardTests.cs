using Egregore.Client;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

public sealed class LeaderboardTests
{
    private readonly TestWorld<League> _world = new();

    [Fact]
    public void A_leaderboard_does_not_name_a_player_who_is_in_a_private_field()
    {
        var (ada, eve) = (_world.Join("Ada"), _world.Join("Eve"));
        ada.Call(League.Calls.Whisper(likes: 3));

        var entry = Assert.Single(eve.Leaderboard("rumours.likes").Top);

        Assert.Equal((3, "1"), (entry.Score, entry.Name));
        Assert.NotEqual(ada.Id, entry.Player);
    }

    [Fact]
    public void A_player_sees_the_top_and_its_neighbours_live_across_rooms_and_restarts()
    {
        var players = "ABCDEF".Select(name => _world.Join($"{name}", room: $"room-{name % 3}")).ToArray();
        foreach (var (player, wins) in players.Zip([9, 7, 5, 3, 2, 1]))
            player.Call(League.Calls.Win(player.Id, wins));
        players[0].Leave();
        var board = players[4].Leaderboard("records.wins", top: 2, around: 1);
        Assert.Equal(("1A9 2B7", "4D3 5E2 6F1", 6), (Show(board.Top), Show(board.Around), board.Count));
        Assert.Equal((players[4].Id, 5), (board.Own!.Player, board.Own.Rank));
        Assert.Null(players[4].Sees<League.Record>(players[0].Id));

        players[5].Call(League.Calls.Win(players[5].Id, 9));
        _world.Advance(seconds: 1.5);
        Assert.Equal(("1F10 2A9", "5D3 6E2"), (Show(board.Top), Show(board.Around)));

        _world.Restart();
        players[1].Call(League.Calls.Win(players[4].Id, 20));
        _world.AdvanceUntil(() => board.Own.Rank == 1, secondsMax: 10);
        Assert.Equal("1E22 2F10", Show(board.Around));

        board.Dispose();
        _world.Advance(seconds: 1);
        Assert.Empty(_world.Rows<LeaderboardView>("room-0"));
    }

    [Fact]
    public void A_spectator_can_watch()
    {
        var ada = _world.Join("Ada", "a");
        ada.Call(League.Calls.Win(ada.Id, 1));
        Assert.Equal("1Ada1", Show(_world.Spectate("Sam", "a").Leaderboard("records.wins").Top));
    }

    [Fact]
    public void Each_season_has_its_own_leaderboard()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob", "b"));
        ada.Call(League.Calls.Race(season: 1, 61.5));
        bob.Call(League.Calls.Race(season: 1, 70));
        bob.Call(League.Calls.Race(season: 2, 65));
        Assert.Equal("1Ada61.5 2Bob70", Show(bob.Leaderboard("laps.seconds", per: 1).Top));
        var current = ada.Leaderboard("laps.seconds", per: 2);
        Assert.Equal(("1Bob65", "", null), (Show(current.Top), Show(current.Around), current.Own));
        Assert.Equal(0, ada.Leaderboard("laps.seconds", per: 3).Count);
    }

    [Fact]
    public void Ranks_equal_those_of_a_sorted_list_through_inserts_changes_and_deletes()
    {
        var (random, model) = (new Random(1), new OrderedDictionary<string, int>());
        for (var round = 0; round < 30; round++)
        {
            List<(string Name, int? Points)> changes = [];
            for (var i = 0; i < 1_000; i++)
            {
                // The ranking grows, and shrinks again. Its scores have both signs.
                var (name, points) = ($"c{random.Next(3_000)}", random.Next(-20, 20) * (random.Next(2) == 0 ? 1 : 999));
                if (random.Next(20) < round && model.Remove(name))
                {
                    changes.Add((name, null));
                }
                else if (round < 20)
                {
                    // The reference model lists players in the order in which the scores were reached.
                    if (model.GetValueOrDefault(name) != points)
                        model.Remove(name);
                    changes.Add((name, model[name] = points));
                }
            }

            _world.Server!.Shared!.Change(db =>
            {
                foreach (var (name, points) in changes)
                {
                    if (points is { } score)
                        db.Table<League.Clan, string>().Put(new League.Clan(name, score));
                    else
                        db.Table<League.Clan, string>().Delete(name);
                }
            });
            // Every other round starts with nothing in memory.
            if (round % 2 == 0)
                _world.Restart();
            var sorted = model.OrderByDescending(one => one.Value).ToArray();
            var at = random.Next(sorted.Length);
            var expected = $"{sorted.Length} {RankAt(at)} {Slice(0, 3)} {Slice(Math.Max(0, at - 1), at + 2)}";
            Assert.Equal(expected, _world.Call(League.Calls.Report(sorted[at].Key)));

            int RankAt(int i) => Array.FindIndex(sorted, one => one.Value == sorted[i].Value) + 1;

            string Slice(int from, int to) =>
                string.Join(
                    ',',
                    Enumerable.Range(from, Math.Min(to, sorted.Length) - from).Select(i => RankAt(i) + sorted[i].Key)
                );
        }
    }

    [Fact]
    public void The_largest_view_arrives_whole()
    {
        var ada = _world.Join("Ada");
        for (var i = 0; i < 120; i++)
            _world.Call(League.Calls.Score($"{i}".PadRight(128, 'x'), i));
        var board = ada.Leaderboard("clans.points", top: 100, around: 10);
        Assert.Equal((100, "119".PadRight(128, 'x')), (board.Top.Count, board.Top[0].Name));
    }

    [Theory]
    [InlineData(0, "secrets.skill", "", 1, 1, "no such leaderboard")]
    [InlineData(0, "purses.coins", "", 1, 1, "no such leaderboard")]
    [InlineData(0, "purses.fame", "1", 1, 1, "leave per out")]
    [InlineData(0, "records.visits", "", 1, 1, "no such leaderboard")]
    [InlineData(8, "records.wins", "", 1, 1, "at most 8")]
    [InlineData(-1, "records.wins", "", 1, 1, "at most 8")]
    [InlineData(0, "records.wins", "", 101, 1, "0 to 100")]
    [InlineData(0, "records.wins", "", 1, int.MinValue, "0 to 10")]
    [InlineData(0, "records.wins", "1", 1, 1, "leave per out")]
    [InlineData(0, "laps.seconds", "", 1, 1, "pass that field's value")]
    public void A_modified_client_cannot_watch_more(
        int slot,
        string board,
        string per,
        int top,
        int around,
        string text
    )
    {
        var watch = new LeaderboardWatch
        {
            Slot = slot,
            Board = board,
            Per = per,
            Top = top,
            Around = around,
        };
        var call = new ReducerCall("watch_leaderboard", watch.ToArray());
        var rejection = Assert.Throws<ReducerRejectedException>(() => _world.Join("Eve").Call(call));
        Assert.Contains(text, rejection.Message, StringComparison.Ordinal);
        Assert.Empty(_world.Rows<LeaderboardView>());
    }

    [Fact]
    public void Every_view_is_served_however_few_fit_into_a_tick_and_ends_with_its_session()
    {
        var world = new TestWorld<League>();
        var players = Enumerable
            .Range(0, Shared.LeaderboardRefresher.ViewsPerTickMax)
            .Select(i => world.Join($"P{i}"))
            .ToArray();
        var boards = players.Concat(players).Select(player => player.Leaderboard("records.wins")).ToArray();
        players[0].Call(League.Calls.Win(players[0].Id, 1));
        world.AdvanceUntil(() => boards.All(board => board.Count == 1), secondsMax: 5);

        players[1].Leave();
        world.AdvanceUntil(() => world.Rows<LeaderboardView>().Count == boards.Length - 2, secondsMax: 5);
    }

    private static string Show(IEnumerable<LeaderboardEntry> entries) =>
        string.Join(
            ' ',
            entries.Select(entry => FormattableString.Invariant($"{entry.Rank}{entry.Name}{entry.Score}"))
        );
}
