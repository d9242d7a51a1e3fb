namespace Egregore.Tasks.Work.Tests;

public sealed class LedgerTests
{
    private readonly WorkCredits _credits = new();

    [Fact]
    public void A_balance_never_overflows_or_becomes_negative()
    {
        Assert.True(Pay(1, long.MaxValue));
        Assert.False(Pay(2, 1));
        Assert.False(_credits.TrySpend(Rig.Peer(2), 1, 0));
        Assert.True(_credits.TrySpend(Rig.Peer(1), long.MaxValue, 0));
        Assert.Empty(_credits.Balances);
        Assert.Equal(2ul, _credits.Version);
    }

    [Fact]
    public void The_export_has_the_latest_transfers()
    {
        for (var i = 0; i < 65_536; i++)
            Pay(1, 3);
        _credits.TrySpend(Rig.Peer(1), 2, nowUs: 9);

        var lines = _credits.ToCsv().Split("\r\n");
        Assert.Equal("number,time_us,from,to,amount_millionths,kernel,fuel", lines[0]);
        Assert.Equal($"2,5,world,owner:{Rig.Peer(1)},3,{Rig.Kernel},7", lines[1]);
        Assert.Equal($"65537,9,owner:{Rig.Peer(1)},world,2,,0", lines[^2]);
        Assert.Equal((3 * 65_536) - 2, _credits.BalanceOf(Rig.Peer(1)));
    }

    private bool Pay(int owner, long amount) =>
        _credits.TryPay(new(Rig.Peer(owner), default, amount, Rig.Kernel, 7), 5);
}
