using Egregore.Peer.Tests.Support;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

/// <summary>When Ada's inputs leave for the server. The test chooses her mode.</summary>
public sealed class InputSenderTests
{
    private readonly Arena _arena = new();
    private readonly Puppet _ada;
    private readonly Walker _walker;

    public InputSenderTests()
    {
        _ada = _arena.Add("Ada");
        _arena.Join(_ada);
        // The server expects inputs at every tick, and would correct her.
        _ada.Ignore(Kind.InputMode, Kind.Motion);
        _walker = new Walker(_ada);
        _arena.Run(1_000, _walker.Step);
        _ada.InputsSent.Clear();
    }

    [Fact]
    public void Each_tick_leaves_at_once_unless_the_server_allows_batches()
    {
        _arena.Run(2_000, _walker.Step);
        Assert.Equal(Enumerable.Repeat(1, 40), _ada.InputsSent.Select(sent => sent.Count));
    }

    [Fact]
    public void Batches_leave_at_the_full_seconds_of_the_servers_clock()
    {
        SetMode(mayBatch: true);
        _arena.Run(50, _walker.Step);
        _ada.InputsSent.Clear();
        _arena.Run(5_000, _walker.Step);
        Assert.Equal(5, _ada.InputsSent.Count);
        Assert.All(_ada.InputsSent, sent => Assert.Equal(0, sent.AtMs % 1_000));
        Assert.All(_ada.InputsSent.Skip(1), sent => Assert.Equal(20, sent.Count));
    }

    [Fact]
    public void A_batch_leaves_early_when_the_player_strays_from_the_servers_dead_reckoning()
    {
        // She turns by five degrees in each tick.
        SetMode(mayBatch: true, errorMax: 128);
        _arena.Run(5_000, _walker.Step);
        Assert.InRange(_ada.InputsSent.Max(sent => sent.Count), 5, 12);
    }

    [Fact]
    public void The_open_batch_leaves_as_soon_as_the_server_ends_batching()
    {
        SetMode(mayBatch: true);
        _arena.Run(2_250 - (int)(_arena.NowMs % 1_000), _walker.Step);
        SetMode(mayBatch: false);
        Assert.Equal(((uint)_ada.ClientCore.Player.Tick, 5, _arena.NowMs), _ada.InputsSent[^1]);

        _arena.Run(500, _walker.Step);
        var sent = _ada.InputsSent;
        Assert.All(sent.Zip(sent.Skip(1)), pair => Assert.Equal(pair.First.Tick + pair.Second.Count, pair.Second.Tick));
    }

    [Fact]
    public void A_player_at_rest_sends_one_tick_with_each_ping()
    {
        _arena.Run(1_000, _walker.Stand);
        _ada.InputsSent.Clear();
        _arena.Run(10_000, _walker.Stand);
        Assert.Equal([1, 1], _ada.InputsSent.Select(sent => sent.Count));
    }

    private void SetMode(bool mayBatch, int errorMax = 100 * 256) =>
        _ada.Tell(Kind.InputMode, new InputMode { MayBatch = mayBatch, ErrorMax = errorMax }.ToArray());
}
