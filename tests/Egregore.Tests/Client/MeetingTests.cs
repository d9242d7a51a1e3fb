using Egregore.Client.Core.Tests.Support;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

/// <summary>Two people link their machines by exchanging codes, without any server.</summary>
public sealed class MeetingTests
{
    private readonly Arena _arena = new();

    public static IEnumerable<object[]> Reloads =>
        from reloads in Enumerable.Range(0, 2)
        from begins in Enumerable.Range(0, 2)
        from eachMs in (int[])[2_000, 7_000, 40_000]
        select new object[] { reloads, begins, eachMs };

    [Theory]
    [InlineData(60_000, true)]
    [InlineData(160_000, false)]
    public void Three_codes_open_a_link_within_five_minutes(int eachMs, bool isInTime)
    {
        var (ada, bob) = (_arena.Add("Ada"), _arena.Add("Bob"));

        ExchangeCodes(ada, bob, eachMs);

        Assert.Equal(isInTime, ada.ClientCore.IsDirect(bob.Id));
    }

    /// <summary>The mesh keeps dialling the friend, and gives up each dial after ten seconds.</summary>
    [Theory]
    [MemberData(nameof(Reloads))]
    public void Codes_link_a_friend_who_has_reloaded_during_an_outage(int reloads, int begins, int eachMs)
    {
        var players = JoinAndReloadWithoutServer(reloads);

        ExchangeCodes(players[begins], players[1 - begins], eachMs);

        Assert.True(players[0].ClientCore.IsDirect(players[1].Id));
    }

    [Theory]
    [MemberData(nameof(Reloads))]
    public void An_unfinished_meeting_does_not_delay_the_link_when_the_server_is_back(
        int reloads,
        int begins,
        int eachMs
    )
    {
        var players = JoinAndReloadWithoutServer(reloads);
        PassCode(players[begins], players[1 - begins], eachMs);
        PassCode(players[1 - begins], players[begins], eachMs);

        _arena.Join(players);
        _arena.Run(5_000);

        Assert.True(players[0].ClientCore.IsDirect(players[1].Id));
    }

    /// <summary>Eve's offers also reach Ada through Bob, and Ada refuses those.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Codes_link_two_friends_of_a_third_if_only_one_links_with_strangers(bool adaBegins)
    {
        var (ada, bob, eve) = (_arena.Add("Ada"), _arena.Add("Bob"), _arena.Add("Eve"));
        eve.ClientCore.LinkWithStrangers = true;
        ExchangeCodes(ada, bob, eachMs: 1_000);
        ExchangeCodes(eve, bob, eachMs: 1_000);

        ExchangeCodes(adaBegins ? ada : eve, adaBegins ? eve : ada, eachMs: 30_000);

        Assert.True(ada.ClientCore.IsDirect(eve.Id));
    }

    /// <summary>WebRTC fails on a second answer. An offer that is repeated through the server causes one too.</summary>
    [Fact]
    public void An_answer_that_arrives_twice_is_applied_once()
    {
        var (ada, bob) = (_arena.Add("Ada"), _arena.Add("Bob"));
        PassCode(ada, bob, afterMs: 100);
        PassCode(bob, ada, afterMs: 100);
        var answer = ada.ClientCore.MeetingCode();

        Assert.True(bob.ClientCore.Meet(answer, bob.NowMs));
        Assert.True(bob.ClientCore.Meet(answer, bob.NowMs));
        _arena.Run(1_000);

        Assert.Single(bob.Signals, signal => signal.Type == SignalType.Answer);
        Assert.True(bob.ClientCore.IsDirect(ada.Id));
    }

    [Fact]
    public void A_code_that_is_cut_short_renamed_or_meant_for_another_player_opens_nothing()
    {
        var (ada, bob, eve) = (_arena.Add("Ada"), _arena.Add("Bob"), _arena.Add("Eve"));
        Assert.False(ada.ClientCore.Meet(ada.ClientCore.MeetingCode(), ada.NowMs));
        eve.ClientCore.Meet(ada.ClientCore.MeetingCode(), eve.NowMs);
        _arena.Run(100);
        var offer = eve.ClientCore.MeetingCode();
        Assert.False(ada.ClientCore.Meet(offer.AsSpan(0, offer.Length / 2), ada.NowMs));
        bob.ClientCore.Meet(offer, bob.NowMs);
        bob.Id.Write(offer);
        ada.ClientCore.Meet(offer, ada.NowMs);
        _arena.Run(100);
        Assert.All([ada, bob], player =>
            Assert.Equal((0, 1), (player.Signals.Count, (int)player.ClientCore.Stats.SignalsRefused))
        );
    }

    private Puppet[] JoinAndReloadWithoutServer(int reloads)
    {
        Puppet[] players = [_arena.Add("Ada"), _arena.Add("Bob")];
        _arena.Join(players);
        _arena.Run(3_000);
        _arena.StopServer();
        players[reloads] = _arena.Reload(players[reloads]);
        return players;
    }

    private void ExchangeCodes(Puppet first, Puppet second, int eachMs)
    {
        PassCode(first, second, eachMs);
        PassCode(second, first, eachMs);
        _arena.Run(100);
        // A common neighbour may have carried the answer.
        if (!first.ClientCore.IsDirect(second.Id))
            PassCode(first, second, eachMs);
        _arena.Run(100);
    }

    private void PassCode(Puppet from, Puppet to, int afterMs)
    {
        _arena.Run(afterMs);
        var code = from.ClientCore.MeetingCode();
        Assert.True(to.ClientCore.Meet(code, to.NowMs));
        // Users may paste a code twice.
        _arena.Run(100);
        to.ClientCore.Meet(code, to.NowMs);
    }
}
