using Egregore.Peer.Tests.Support;

namespace Egregore.Peer.Tests;

/// <summary>Broadcasts and the shared map.</summary>
public sealed class SharedTests
{
    private readonly Arena _arena = new();
    private readonly Puppet _ada;
    private readonly Puppet _bob;

    public SharedTests()
    {
        (_ada, _bob) = (_arena.Add("Ada"), _arena.Add("Bob"));
        _arena.Join(_ada, _bob);
        _arena.Run(2_000);
        _arena.StopServer();
    }

    [Fact]
    public void A_shared_value_reaches_other_players_without_the_server()
    {
        var changed = new List<string>();
        _bob.ClientCore.SharedChanged += changed.Add;
        Assert.True(_ada.ClientCore.Share("map", "hills", _arena.NowMs));
        _arena.Run(500);
        Assert.Equal("hills", _bob.ClientCore.Shared("map"));
        Assert.True(_bob.ClientCore.Share("map", null, _arena.NowMs));
        _arena.Run(500);
        Assert.Null(_ada.ClientCore.Shared("map"));
        Assert.Equal(["map", "map"], changed);
        Assert.False(_ada.ClientCore.Share("", "x", _arena.NowMs));
    }

    [Fact]
    public void Broadcasts_arrive_once_and_are_rate_limited()
    {
        var heard = new List<string>();
        _bob.ClientCore.BroadcastReceived += (_, text) => heard.Add(text);
        var sent = Enumerable.Range(0, 50).Count(i => _ada.ClientCore.Broadcast($"{i}", _arena.NowMs));
        _arena.Run(1_000);
        Assert.Equal(20, sent);
        Assert.Equal(20, heard.Count);
        Assert.False(_ada.ClientCore.Broadcast(new string('x', 1_025), _arena.NowMs));
    }
}
