using Egregore.Peer.Tests.Support;

namespace Egregore.Peer.Tests;

/// <summary>Nothing that was said to truth waits for ever.</summary>
public sealed class PatienceTests
{
    [Fact]
    public void A_server_that_hangs_before_its_welcome_is_given_up()
    {
        var arena = new Arena();
        var ada = arena.Add("Ada");
        ada.ClientCore.TruthOpened("ticket", ada.NowMs);
        arena.Run(6_400);
        Assert.False(ada.ClientCore.IsTruthSilent);
        arena.Run(100);
        Assert.True(ada.ClientCore.IsTruthSilent);
    }
}
