using Egregore.Client.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World.Replication;

namespace Egregore.Client.Core.Tests;

/// <summary>A client runs ahead of the server by as little as its connection allows.</summary>
public sealed class LeadTests
{
    private const int FrameMs = 10;

    private readonly TestWorld _world = new TestWorld<Field>();

    [Theory]
    [InlineData(10)]
    [InlineData(100)]
    [InlineData(400)]
    public void The_lead_is_the_latency_to_the_server_plus_one_frame(int latencyMs)
    {
        var ada = Join(new() { LatencyMs = latencyMs });

        Wander(ada, seconds: 20);

        Assert.InRange(ada.ClientCore.Player.Lead.OffsetMs - latencyMs, FrameMs, FrameMs + 15);
        Assert.Equal(0, ada.Corrections);
    }

    [Fact]
    public void It_follows_a_connection_that_gets_slower_and_faster_again()
    {
        var ada = Join(new() { LatencyMs = 20 });

        ada.Network = new() { LatencyMs = 150 };
        Wander(ada, seconds: 4);
        var corrections = ada.Corrections;
        Wander(ada, seconds: 10);
        Assert.InRange(ada.ClientCore.Player.Lead.OffsetMs, 160, 175);

        ada.Network = new() { LatencyMs = 20 };
        Wander(ada, seconds: 20);
        Assert.InRange(ada.ClientCore.Player.Lead.OffsetMs, 30, 45);
        Assert.Equal(corrections, ada.Corrections);
    }

    [Fact]
    public void Retransmissions_do_not_lengthen_it()
    {
        var ada = Join(new() { LatencyMs = 30, Loss = 0.02 });
        List<double> leads = [];

        for (var second = 0; second < 60; second++, Wander(ada, seconds: 1))
            leads.Add(ada.ClientCore.Player.Lead.OffsetMs);

        Assert.InRange(leads.Average(), 40, 80);
    }

    [Theory]
    [InlineData(100, 100, 123)]
    [InlineData(3_000, 100, 74)]
    [InlineData(3_000, 0, 72.8)]
    [InlineData(3_000, 400, 423)]
    [InlineData(3_000, 5_000, 600)]
    [InlineData(100, -5_000, 0)]
    public void Once_settled_it_glides_to_a_near_target_and_it_stays_within_its_bounds(
        int nowMs,
        int sampleMs,
        double leadMs
    )
    {
        var lead = new Lead();
        lead.Restart(50, serverOffsetMs: 0, nowMs: 0);

        lead.AddSample(sampleMs);
        lead.Advance(passedMs: 10, serverOffsetMs: 0, nowMs);

        Assert.Equal(leadMs, lead.OffsetMs, tolerance: 0.01);
    }

    [Fact]
    public void Four_slow_samples_in_a_row_are_a_slower_connection()
    {
        var lead = new Lead();
        foreach (var sampleMs in (int[])[20, 20, 300, 300, 300, 300])
            lead.AddSample(sampleMs);

        lead.Advance(passedMs: 10, serverOffsetMs: 0, nowMs: 0);

        Assert.Equal(323, lead.OffsetMs);
    }

    [Fact]
    public void An_empty_frame_does_not_count_and_a_very_long_one_counts_as_250_ms()
    {
        var lead = new Lead();
        foreach (var frameMs in (int[])[0, 10, 60_000])
            lead.AddFrame(frameMs);

        Assert.Equal(130, lead.FrameMs);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reports_on_ticks_that_were_sampled_offline_or_long_ago_do_not_move_it(bool isOffline)
    {
        var ada = Join(new());
        ada.IsOffline = isOffline;
        _world.Advance(seconds: 1);
        var (core, marginMs) = (ada.ClientCore, ada.ClientCore.Player.Lead.MarginMs);

        for (var i = 0; i < 4; i++)
            core.Inputs.OnReport(core.Player.Tick - (isOffline ? 1 : 100), new SnapshotHeader(0, EarlyMs: -500));

        Assert.Equal(marginMs, core.Player.Lead.MarginMs);
    }

    private TestPlayer Join(TestNetwork network)
    {
        var player = _world.Join("Ada", network: network);
        player.FrameMs = FrameMs;
        _world.Advance(seconds: 4);
        return player;
    }

    private void Wander(TestPlayer player, int seconds)
    {
        for (var leg = 0; leg < 4 * seconds; leg++, _world.Advance(seconds: 0.25))
            player.Move(new TopDownInput(leg % 2 == 0 ? (sbyte)127 : (sbyte)-127, 0));
    }
}
