using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Matchmaking;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Tests;

/// <summary>The queue alone, with many players and without rooms.</summary>
public sealed class MatchmakerTests : IMatchmakerContext
{
    private readonly VirtualClock _clock = new();
    private readonly List<MatchMember[]> _matches = [];
    private readonly List<MatchResult> _results = [];
    private readonly Dictionary<ulong, (int Party, double Skill, long SinceMs)> _players = [];
    private Matchmaker _queue;
    private RoomAnswer _answer = new();
    private int _parties;

    public MatchmakerTests() => _queue = new Matchmaker(new MatchmakingOptions(), _clock, this);

    [Theory]
    [InlineData(1, 2, 2)]
    [InlineData(2, 6, 2)]
    [InlineData(3, 10, 2)]
    [InlineData(4, 12, 4)]
    [InlineData(5, 7, 1)]
    public void Every_match_follows_the_rules_and_few_players_are_left_over(int seed, int players, int teams)
    {
        var random = new Random(seed);
        var rules = new MatchRules
        {
            Players = players,
            Teams = teams,
            SkillWindow = 1,
            SkillWindowPerSecond = 2,
        };
        for (var round = 0; round < 60; round++)
        {
            for (var i = 0; i < 10 && round < 30; i++)
                Add(rules, size: random.Next(3) > 0 ? 1 : random.Next(players / teams) + 1, random.NextDouble() * 50);
            var before = _matches.Count;
            _queue.Round([]);
            foreach (var match in _matches.Skip(before))
            {
                Assert.Equal(
                    Enumerable.Repeat(players / teams, teams),
                    match.CountBy(one => one.Team).Select(team => team.Value)
                );
                foreach (var party in match.GroupBy(member => _players[member.Low].Party))
                {
                    Assert.Single(party.DistinctBy(member => member.Team));
                    Assert.Equal(_players.Values.Count(player => player.Party == party.Key), party.Count());
                }

                var window = 1 + (2 * (_clock.NowMs - match.Max(member => _players[member.Low].SinceMs)) / 1_000.0);
                Assert.InRange(match.Max(member => member.Skill) - match.Min(member => member.Skill), 0, window + 1e-9);
            }

            _clock.Run(_clock.NowUs + 1_000_000);
        }

        var matched = _matches.SelectMany(match => match).Select(member => member.Low).ToArray();
        Assert.Distinct(matched);
        Assert.InRange(_players.Count - matched.Length, 0, 2 * players);
    }

    [Theory]
    // A single player between two pairs; three teams that fit only one way; a pair that must not take the three.
    [InlineData(4, 2, new[] { 2, 1, 2 })]
    [InlineData(6, 2, new[] { 1, 1, 2, 2 })]
    [InlineData(6, 1, new[] { 2, 3, 2, 2 })]
    public void Parties_that_fit_are_matched(int players, int teams, int[] sizes)
    {
        for (var i = 0; i < sizes.Length; i++)
            Add(new MatchRules { Players = players, Teams = teams }, sizes[i], skill: i);
        _queue.Round([]);
        Assert.Equal(players, Assert.Single(_matches).Length);
    }

    [Fact]
    public void Many_parties_that_do_not_fit_do_not_block_other_matches()
    {
        var rules = new MatchRules { Players = 6, Teams = 2 };
        Add(rules, size: 1, skill: 0);
        for (var i = 1; i < 500; i++)
            Add(rules, size: 2, skill: i);
        Add(rules, size: 1, skill: 500);
        _queue.Round([]);
        Assert.Single(_matches);
    }

    [Fact]
    public void An_underfilled_match_has_even_teams()
    {
        var rules = new MatchRules
        {
            Players = 6,
            PlayersMin = 4,
            Teams = 2,
            FillSeconds = 0,
        };
        Add(rules, size: 3, skill: 0);
        Add(rules, size: 1, skill: 0);
        _queue.Round([]);
        Assert.Empty(_matches);
        Add(rules, size: 1, skill: 0);
        _queue.Round([]);
        Assert.Equal(5, Assert.Single(_matches).Length);
    }

    [Fact]
    public void One_address_cannot_fill_the_queue_and_ended_searches_make_room()
    {
        _queue = new Matchmaker(new MatchmakingOptions { SearchesPerAddressMax = 2 }, _clock, this);
        var rules = new MatchRules { Players = 8, TimeoutSeconds = 1 };
        var others = Enumerable.Range(0, Matchmaker.SearchesMax - 1).Select(number => $"{number}");
        foreach (var address in (string[])["a", "a", "a", .. others])
            Add(rules, size: 1, skill: 0, address);
        Assert.Equal(["rate-limited", "server-full"], _results.Select(result => result.Code));

        for (var i = 0; i < 2; i++)
        {
            _clock.Run(_clock.NowUs + 11_000_000);
            _queue.Round([]);
        }

        _results.Clear();
        Add(rules, size: 2, skill: 0, "a");
        Assert.Empty(_results);
    }

    [Fact]
    public void A_client_that_polls_again_keeps_its_queue_position_and_gets_a_missed_result()
    {
        var terms = new MatchRules
        {
            Players = 2,
            SkillWindow = 0,
            SkillWindowPerSecond = 1,
            Skill = 6,
        }.ToTerms([], 2);
        var request = new MatchRequest(new PeerId(9, 9), "a", "same", [], null);
        var wait = new MatchWait(_results.Add);
        _queue.Add(request, terms, wait);
        Add(
            new MatchRules
            {
                Players = 2,
                SkillWindow = 0,
                SkillWindowPerSecond = 1,
            },
            size: 1,
            skill: 0
        );
        wait.End(_clock.NowMs);
        _clock.Run(_clock.NowUs + 7_000_000);
        _queue.Round([]);
        Assert.Empty(_matches);

        _queue.Add(request, terms, wait = new MatchWait(_results.Add));
        _queue.Round([]);
        wait.End(_clock.NowMs);
        _clock.Run(_clock.NowUs + 1_000_000);
        _queue.Add(request, terms, new MatchWait(_results.Add));
        Assert.Equal(["m-1", "m-1"], _results.Select(result => result.Room));
    }

    [Fact]
    public void A_flood_from_one_address_is_matched_with_itself_and_leaves_the_others_alone()
    {
        var rules = new MatchRules { Players = 2, Backfill = false };
        for (var i = 0; i < 20; i++)
            Add(rules, size: 1, skill: 0, "flood");
        _queue.Round([]);
        for (var i = 0; i < 30; i++)
        {
            Add(rules, size: 1, skill: 0, "flood");
            Add(rules, size: 1, skill: 0);
            _queue.Round([]);
        }

        // The flood's later keys have even ids, and the other players odd ones.
        Assert.Equal(40, _matches.Count);
        Assert.All(_matches[10..], match => Assert.Equal(match[0].Low % 2, match[1].Low % 2));
    }

    [Fact]
    public void An_address_that_has_used_up_its_searches_gets_no_rated_queue_of_its_own()
    {
        var rules = new MatchRules { Players = 2, Rated = true };
        for (var i = 0; i < 20; i++)
            Add(rules, size: 1, skill: 0, "flood");
        _queue.Round([]);
        _matches.Clear();

        Add(rules, size: 1, skill: 0);
        Add(rules, size: 1, skill: 0, "flood");
        Add(rules, size: 1, skill: 0, "flood");
        _queue.Round([]);
        Assert.Empty(_matches);
        Assert.Contains("this address", _queue.ReasonFor(new PeerId(1, 122)));

        _clock.Run(_clock.NowUs + 7_000_000);
        _queue.Round([]);
        Assert.Contains(Assert.Single(_matches), member => member.Low == 120);
    }

    [Fact]
    public void Rated_searches_that_were_away_do_not_pass_a_waiting_stranger()
    {
        var rules = new MatchRules { Players = 2, Rated = true };
        Poll(key: 1).End(_clock.NowMs);
        Poll(key: 2).End(_clock.NowMs);
        _clock.Run(_clock.NowUs + 1_000_000);
        Add(rules, size: 1, skill: 0);
        _clock.Run(_clock.NowUs + 1_000_000);
        _queue.Round([]);

        Poll(key: 1);
        Poll(key: 2);
        _queue.Round([]);

        Assert.Contains(Assert.Single(_matches), member => member.Low == 100);

        MatchWait Poll(ulong key)
        {
            var wait = new MatchWait(_results.Add);
            _queue.Add(new MatchRequest(new PeerId(1, key), "eve", "1", [], null), rules.ToTerms([], 100), wait);
            return wait;
        }
    }

    [Fact]
    public void Rated_searches_that_waited_for_their_address_do_not_pass_a_waiting_stranger()
    {
        var rules = new MatchRules { Players = 2, Rated = true };
        for (var i = 0; i < 40; i++)
            Add(rules, size: 1, skill: 0, i % 2 == 0 ? "eve" : "mallory");
        _queue.Round([]);
        _matches.Clear();
        foreach (var (key, address) in (ReadOnlySpan<(ulong, string)>)[(1, "eve"), (2, "mallory")])
            _queue.Add(new(new PeerId(1, key), address, "1", [], null), rules.ToTerms([], 100), new(_results.Add));
        _clock.Run(_clock.NowUs + 1_000_000);
        Add(rules, size: 1, skill: 0);

        for (var second = 0; second < 10; second++)
        {
            _clock.Run(_clock.NowUs + 1_000_000);
            _queue.Round([]);
        }

        Assert.Contains(Assert.Single(_matches), member => member.Low > 2);
    }

    [Fact]
    public void A_crowd_fills_its_own_matches_which_open_to_others_in_time()
    {
        var rules = new MatchRules
        {
            Players = 3,
            PlayersMin = 1,
            FillSeconds = 0,
            Backfill = true,
        };
        var pool = SearchParty.PoolOf(rules.ToTerms([], roomPlayersMax: 100));
        for (var i = 0; i < 21; i++)
            Add(rules, size: 1, skill: 0, "school");
        var own = Round();
        var vacancy = new MatchVacancy
        {
            Room = own,
            Pool = pool,
            Free = [1],
        };

        Add(rules, size: 1, skill: 0);
        Assert.NotEqual(own, Round(vacancy));
        Add(rules, size: 1, skill: 0, "school");
        Assert.Equal(own, Round(vacancy));

        _clock.Run(_clock.NowUs + 7_000_000);
        Add(rules, size: 1, skill: 0);
        Assert.Equal(own, Round(vacancy));

        string Round(params MatchVacancy[] vacancies)
        {
            _queue.Round(vacancies);
            _clock.Run(_clock.NowUs + 10_000);
            return _results[^1].Room!;
        }
    }

    [Fact]
    public void A_search_reports_an_incomplete_party_or_a_room_that_cannot_open()
    {
        var terms = new MatchRules { Players = 2 }.ToTerms([], roomPlayersMax: 2);
        var (ada, party) = (new PeerId(1, 1), new MatchParty("our-secret", Size: 2));
        var bob = new MatchWait(_results.Add);
        _answer = new RoomAnswer { Code = (int)RefusalCode.StorageUnavailable, Text = "the disk is full" };
        _queue.Add(new MatchRequest(ada, "a", "1", [], party), terms, new MatchWait(_results.Add));
        Assert.Equal("Only 1 of the party's 2 players are searching.", _queue.ReasonFor(ada));
        _queue.Add(new MatchRequest(new PeerId(1, 2), "b", "1", [], party), terms, bob);
        Assert.Null(_queue.ReasonFor(ada));

        _queue.Round([]);
        _clock.Run(_clock.NowUs + 1_000_000);
        Assert.Equal("No room could be opened: the disk is full.", _queue.ReasonFor(ada));

        bob.End(_clock.NowMs);
        _clock.Run(_clock.NowUs + 11_000_000);
        _queue.Round([]);
        Assert.Equal("A member of the party has stopped searching.", Assert.Single(_results).Text);
    }

    void IMatchmakerContext.After(int delayMs, Action action) { }

    void IMatchmakerContext.ListVacancies(Action<IReadOnlyList<MatchVacancy>> done) { }

    void IMatchmakerContext.Place(string? room, string[] addresses, RoomOrder order, Action<string, RoomAnswer> done)
    {
        Assert.Equal(VerifyError.None, MatchPlacement.TryRead(order.Placement.Span, out var placement));
        _matches.Add([.. placement!.Members]);
        room ??= $"m-{_matches.Count}";
        _clock.After(1, () => done(room, _answer));
    }

    private void Add(MatchRules rules, int size, double skill, string? address = null)
    {
        var party = new MatchParty($"party-{++_parties:0000}", size);
        for (var i = 0; i < size; i++)
        {
            var id = (ulong)_players.Count + 100;
            _players.Add(id, (_parties, skill, _clock.NowMs));
            _queue.Add(
                new MatchRequest(new PeerId(1, id), address ?? $"{id}", "1", [], size > 1 ? party : null),
                (rules with { Skill = skill }).ToTerms([], roomPlayersMax: 100),
                new MatchWait(_results.Add)
            );
        }
    }
}
