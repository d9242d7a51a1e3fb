using Egregore.Content.Contests;
using Egregore.Content.Sharing;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Content.Tests;

public sealed class ContestTests
{
    private static readonly Request Start = Request.StartContest(
        new StartContest
        {
            Theme = "Blunt",
            Kind = "weapon",
            EntrySeconds = 5,
            VoteSeconds = 5,
        }
    );

    private readonly EcdsaP256[] _keys = [.. Enumerable.Range(0, 6).Select(_ => EcdsaP256.Create())];

    [Fact]
    public void Three_players_agree_without_the_server_which_later_tells_other_rooms()
    {
        var world = new TestWorld<Armoury>();
        List<TestPlayer> players = [world.Join("Ada"), world.Join("Bob"), world.Join("Cid")];
        Assert.StartsWith("Only established", players[0].AskStudio(Start).Text);
        players.ForEach(player => player.Call(Armoury.Calls.Win()));
        world.Advance(seconds: 10);
        world.StopServer();

        Assert.Equal("", players[0].AskStudio(Start).Text);
        world.Advance(seconds: 2);
        var key = Shown(players[1])!.Key;
        foreach (var player in players)
        {
            player.AskStudio(
                Request.EnterContest(new() { Contest = key, Asset = Armoury.Weapons.Encode(new(player.Name, 1)) })
            );
        }
        world.Advance(seconds: 4);
        foreach (var player in players)
        {
            var pair = Shown(player)!.Entries.OrderBy(entry => entry.Asset!.Texts[0]).ToArray();
            Assert.All(pair, entry => Assert.Null(entry.Asset!.Author));
            player.AskStudio(
                Request.VoteInContest(
                    new()
                    {
                        Contest = key,
                        Winner = pair[1].Key,
                        Loser = pair[0].Key,
                    }
                )
            );
            Assert.Empty(Shown(player)!.Entries);
        }
        world.Advance(seconds: 5);
        Assert.All(players, player => Assert.Equal(["Cid", "Bob", "Ada"], Ranking(player)));

        world.StartServer();
        var far = world.Join("Dora", room: "far");
        world.AdvanceUntil(() => Shown(far)?.VoteCount == 3);
        Assert.Equal(["Cid", "Bob", "Ada"], Ranking(far));

        static ContestInfo? Shown(TestPlayer player) =>
            player.AskStudio(Request.ListContests(new())).Contests.FirstOrDefault();
        static IEnumerable<string> Ranking(TestPlayer player) =>
            Shown(player)!.Entries.Select(entry => entry.Asset!.Texts[0]);
    }

    [Fact]
    public void The_order_of_arrival_changes_nothing()
    {
        var (book, contest, entries) = Open();
        var random = new DeterministicRandom(1);
        // Players contradict themselves, some with the same time.
        var sheets = Enumerable
            .Range(0, 30)
            .Select(i =>
                Sheet(
                    i % 5,
                    contest,
                    20 + (i % 2),
                    new(random.Pick(entries), random.Pick(entries)),
                    new(random.Pick(entries), random.Pick(entries))
                )
            );
        ContestRecord[] records = [.. book.Records, .. sheets];
        var outcomes = Enumerable
            .Range(0, 10)
            .Select(_ =>
            {
                var other = NewBook();
                foreach (var record in random.Shuffle(records[1..]).Prepend(records[0]))
                    other.Add(record);
                return (
                    other.Digest,
                    string.Join(' ', other.Contests[0].Rank(other.Voters).Select(one => one.Entry.Key))
                );
            });
        Assert.Single(outcomes.Distinct());
    }

    [Fact]
    public void Votes_do_not_count_if_they_are_fresh_late_repeated_or_for_oneself()
    {
        var (book, contest, entries) = Open();
        Preference[] forFirst = [.. entries[1..].Select(other => new Preference(entries[0], other))];
        Assert.Null(book.Add(Sheet(voter: 5, contest, time: 20, forFirst)));
        Assert.Null(book.Add(Sheet(voter: 4, contest, time: 30, forFirst)));
        book.Add(Sheet(voter: 0, contest, time: 20, forFirst));
        Assert.Equal(0, Wins());
        book.Add(Sheet(voter: 4, contest, time: 20, forFirst[0], forFirst[0]));
        Assert.Equal(1, Wins());
        book.Add(Sheet(voter: 4, contest, time: 21, forFirst));
        Assert.Equal(2, Wins());

        int Wins() => book.Contests[0].Rank(book.Voters).Sum(one => one.Wins);
    }

    [Fact]
    public void Strengths_are_the_odds_of_winning()
    {
        var strengths = BradleyTerry.Strengths(
            [
                [0, 2_000, 0],
                [1_000, 0, 3_000],
                [0, 1_000, 0],
            ],
            prior: 1
        );
        Assert.Equal(2, strengths[0] / strengths[1], 0.02);
        Assert.Equal(3, strengths[1] / strengths[2], 0.02);
    }

    // The last key is a newcomer's.
    private ContestBook NewBook() =>
        new(new([Armoury.Weapons], new()))
        {
            Voters = new(new Roster { Voters = [.. _keys[..^1].Select(key => new Elector((Member)key.Peer, 1))] }),
        };

    private (ContestBook Book, ulong Contest, ulong[] Entries) Open()
    {
        var book = NewBook();
        var rules = new Announcement
        {
            Theme = "Blunt",
            Kind = "weapon",
            EntriesUntil = 20,
            VotesUntil = 30,
        };
        var contest = book.Add(Sign(0, 0, 10, ContestPart.Announcement(rules)))!.Key;
        var entry = ContestPart.Submission(new() { Asset = Armoury.Weapons.Encode(new("Club", 1)) });
        return (book, contest, [.. Enumerable.Range(0, 4).Select(i => book.Add(Sign(i, contest, 15, entry))!.Key)]);
    }

    private ContestRecord Sheet(int voter, ulong contest, long time, params Preference[] votes) =>
        Sign(voter, contest, time, ContestPart.VoteSheet(new() { Votes = [.. votes] }));

    private ContestRecord Sign(int player, ulong contest, long time, ContestPart part)
    {
        var record = new ContestRecord
        {
            Contest = contest,
            Time = time,
            Part = part,
            PublicKey = _keys[player].PublicKey,
        };
        return record with { Signature = _keys[player].Sign(Signed.Bytes(record)) };
    }
}
