using Egregore.Peer.Tests.Support;

namespace Egregore.Peer.Tests;

/// <summary>Two people link their machines by exchanging codes, without any server.</summary>
public sealed class MeetingTests
{
    private readonly Arena _arena = new();

    [Theory]
    [InlineData(60_000, true)]
    [InlineData(160_000, false)]
    public void Three_codes_open_a_link_within_five_minutes(int eachMs, bool isInTime)
    {
        var (ada, bob) = (_arena.Add("Ada"), _arena.Add("Bob"));
        foreach (var (from, to) in new[] { (ada, bob), (bob, ada), (ada, bob) })
        {
            _arena.Run(eachMs);
            var code = from.ClientCore.MeetingCode();
            Assert.True(to.ClientCore.Meet(code, to.NowMs));
            // Users may paste a code twice.
            _arena.Run(100);
            to.ClientCore.Meet(code, to.NowMs);
        }

        _arena.Run(100);
        Assert.Equal(isInTime, ada.ClientCore.IsDirect(bob.Id));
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
}
