using Egregore.Client.Core.Tests.Support;

namespace Egregore.Client.Core.Tests;

/// <summary>No request to the server waits for ever.</summary>
public sealed class TimeoutTests
{
    [Fact]
    public void The_client_gives_up_on_a_server_that_hangs_before_its_welcome()
    {
        var arena = new Arena();
        var ada = arena.Add("Ada");
        ada.ClientCore.ServerOpened("ticket", ada.NowMs);
        arena.Run(6_400);
        Assert.False(ada.ClientCore.IsServerSilent);
        arena.Run(100);
        Assert.True(ada.ClientCore.IsServerSilent);
    }
}
