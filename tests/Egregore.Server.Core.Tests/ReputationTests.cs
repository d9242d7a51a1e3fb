using Egregore.Protocol;
using Egregore.Server.Core.Immunity;

namespace Egregore.Server.Core.Tests;

/// <summary>The weight of a player's vote, and what it takes to change it.</summary>
public sealed class ReputationTests
{
    private const long HourMs = 3_600_000;
    private const long Now = 10_000 * HourMs;

    private static readonly PeerId Old = new(1, 1);

    private readonly ReputationTable _table = new();

    [Theory]
    [InlineData(1, 30_000, 40_000)]
    [InlineData(10, 500_000, 600_000)]
    [InlineData(1_000, 980_000, ReputationTable.WeightMax)]
    public void Weight_grows_with_play_time_up_to_a_maximum(int hours, int least, int most)
    {
        Play(Old, hours);
        Assert.InRange(_table.WeightOf(Old, Now), least, most);
    }

    [Fact]
    public void A_thousand_newcomers_weigh_less_than_one_old_player()
    {
        Play(Old, 10);
        var crowd = 0;
        for (ulong i = 0; i < 1_000; i++)
        {
            var newcomer = new PeerId(2, i);
            for (var minute = 10; minute > 0; minute--)
                _table.Credit(newcomer, Now - (minute * 60_000));
            crowd += _table.WeightOf(newcomer, Now);
        }

        Assert.InRange(crowd, 1_000, _table.WeightOf(Old, Now));
    }

    [Fact]
    public void Ten_hours_of_reputation_are_lost_at_once_and_a_new_key_starts_at_the_minimum()
    {
        Play(Old, 10);
        _table.Charge(Old, 20, Now);
        Assert.Equal(0, _table.WeightOf(Old, Now));
        Assert.Equal(ReputationTable.NewcomerWeight, _table.WeightOf(new PeerId(1, 2), Now));
    }

    [Fact]
    public void Reputation_from_another_node_is_merged_once_and_in_any_order()
    {
        var other = new ReputationTable();
        Play(Old, 10);
        other.Charge(Old, 20, Now);
        var (good, bad) = (_table.All.Single().Value, other.All.Single().Value);
        for (var i = 0; i < 3; i++)
        {
            _table.Merge(Old, bad);
            other.Merge(Old, good);
        }

        Assert.Equal(_table.All.Single().Value, other.All.Single().Value);
        Assert.Equal(0, _table.WeightOf(Old, Now));
        var newest = _table.All.Single().Value;
        Assert.Equal((good.GoodHours, 20), (newest.GoodHours, newest.WrongHours));
    }

    [Fact]
    public void Praise_among_newcomers_is_worthless_and_among_friends_is_limited_by_time()
    {
        var newcomers = Enumerable.Range(0, 500).Select(i => new PeerId(2, (ulong)i)).ToArray();
        var friends = Enumerable.Range(0, 10).Select(i => new PeerId(3, (ulong)i)).ToArray();
        foreach (var friend in friends)
            Play(friend, 10);
        Play(Old, 10);
        for (var time = Now; time < Now + HourMs; time += 10_000)
        {
            for (var i = 0; i < newcomers.Length; i++)
                _table.Attest(newcomers[i], newcomers[(i + 1) % newcomers.Length], time);
            foreach (var friend in friends)
                _table.Attest(friend, friends[0], time);
            _table.Credit(Old, time);
        }

        Assert.All(newcomers, peer => Assert.InRange(_table.WeightOf(peer, Now + HourMs), 0, 200));
        Assert.InRange(_table.WeightOf(friends[0], Now + HourMs), 0, _table.WeightOf(Old, Now + HourMs) + 1);
    }

    [Fact]
    public void A_full_table_evicts_newcomers_and_keeps_established_players()
    {
        var table = new ReputationTable();
        for (var minute = 600; minute > 0; minute--)
            table.Credit(Old, Now - (minute * 60_000));
        var weight = table.WeightOf(Old, Now);
        for (ulong i = 0; i < 2 * ReputationTable.PlayersMax; i++)
            table.Credit(new PeerId(2, i), Now);
        Assert.InRange(table.All.Count(), 1, ReputationTable.PlayersMax);
        Assert.Equal(weight, table.WeightOf(Old, Now));
    }

    [Fact]
    public void A_restored_table_gives_the_same_weights()
    {
        Play(Old, 10);
        _table.Charge(Old, 1, Now);
        var restored = new ReputationTable();
        foreach (var (peer, record) in _table.All)
            restored.Merge(peer, record);
        Assert.Equal(_table.WeightOf(Old, Now), restored.WeightOf(Old, Now));
    }

    private void Play(PeerId peer, int hours)
    {
        for (var minute = hours * 60; minute > 0; minute--)
            _table.Credit(peer, Now - (minute * 60_000L));
    }
}
