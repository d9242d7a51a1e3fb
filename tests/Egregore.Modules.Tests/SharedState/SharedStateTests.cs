using Egregore.Testing;

namespace Egregore.SharedState.Tests;

/// <summary>The module on real clients without a server, and its bounds: just below, at and above.</summary>
public sealed class SharedStateTests
{
    private readonly TestWorld<Whiteboard> _world = new();
    private readonly List<(PeerId From, string Text)> _received = [];
    private readonly PeerId _adaId;
    private readonly SharedStateClient _ada;
    private readonly SharedStateClient _bob;

    public SharedStateTests()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        (_adaId, _ada, _bob) = (ada.Id, ClientOf(ada), ClientOf(bob));
        _bob.BroadcastReceived += (from, text) => _received.Add((from, text));
        _world.AdvanceUntil(() => ada.ClientCore.IsDirect(bob.Id) && bob.ClientCore.IsDirect(ada.Id));
        _world.StopServer(kill: true);
    }

    [Fact]
    public void A_write_and_a_removal_reach_other_players()
    {
        var changed = new List<string>();
        _bob.Changed += changed.Add;
        Assert.True(_ada.Set("map", "hills"));
        _world.Advance(0.5);
        Assert.Equal("hills", _bob.Get("map"));
        Assert.True(_bob.Set("map", null));
        _world.Advance(0.5);
        Assert.Null(_ada.Get("map"));
        Assert.Equal(["map", "map"], changed);
        Assert.False(_ada.Set("", "x"));
    }

    [Fact]
    public void A_late_joiner_gets_the_map()
    {
        Assert.True(_ada.Set("map", "hills"));
        _world.Advance(10);
        _world.StartServer();

        var eve = ClientOf(_world.Join("Eve"));

        Assert.Null(eve.Get("map"));
        _world.AdvanceUntil(() => eve.Get("map") == "hills");
    }

    [Fact]
    public void Broadcasts_arrive_once_and_a_burst_is_limited()
    {
        var sent = Enumerable.Range(0, 50).Count(i => _ada.Broadcast($"{i}"));
        _world.Advance(1);
        Assert.Equal((20, 20), (sent, _received.Count));
    }

    [Fact]
    public void Nothing_is_accepted_if_the_server_allows_no_links()
    {
        var world = new TestWorld<Whiteboard>(options: new() { Server = new() { DirectLinks = false } });
        var ada = ClientOf(world.Join("Ada"));
        Assert.Equal((false, false, null), (ada.Broadcast("x"), ada.Set("key", "x"), ada.Get("key")));
    }

    [Theory]
    [InlineData(1_023, true)]
    [InlineData(1_024, true)]
    [InlineData(1_025, false)]
    public void Bytes_of_a_broadcast(int bytes, bool fits)
    {
        Assert.Equal(fits, _ada.Broadcast(TextOf(bytes)));
        _world.Advance(1);
        Assert.Equal(fits ? [(_adaId, TextOf(bytes))] : [], _received);
    }

    [Theory]
    [InlineData(255, 10, true)]
    [InlineData(256, 10, true)]
    [InlineData(257, 10, false)]
    [InlineData(10, 4_095, true)]
    [InlineData(256, 4_096, true)]
    [InlineData(10, 4_097, false)]
    public void Bytes_of_a_key_and_a_value(int keyBytes, int valueBytes, bool fits)
    {
        var (key, value) = (TextOf(keyBytes), TextOf(valueBytes));
        Assert.Equal(fits, _ada.Set(key, value));
        _world.Advance(1);
        Assert.Equal(fits ? (value, value) : (null, null), (_ada.Get(key), _bob.Get(key)));
    }

    private static SharedStateClient ClientOf(TestPlayer player) =>
        (SharedStateClient)player.ClientCore.Modules.Find("shared-state")!;

    /// <summary>One character fewer than bytes, so that a count of characters fails.</summary>
    private static string TextOf(int bytes) => "é" + new string('x', bytes - 2);
}

internal sealed partial class Whiteboard : Game
{
    public override IReadOnlyList<Module> Modules => [new SharedStateModule()];
}
