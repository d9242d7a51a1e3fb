using Egregore.Testing;
using Egregore.Tools.Bench.Lines;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Scenarios.Tests;

/// <summary>Checks the instruments of <c>bench lines</c> against the length of the routes.</summary>
[Trait("Suite", "Full")]
public sealed class LinesMatchTests
{
    // Two of the shortest last miles, and 6,000 km each way.
    private const int ThroughServerMs = 119;

    [Theory]
    [InlineData(null)]
    [InlineData(Setup.EveryTick)]
    public void Without_links_no_outcome_is_faster_than_the_route_through_the_server(int? snapshotHz)
    {
        var result = Play(new Setup(PlayPart.Football) { IsRated = true, SnapshotHz = snapshotHz });

        Assert.InRange(result.OutcomesMs.Min(), ThroughServerMs, 2 * ThroughServerMs);
        Assert.Equal((0, 0), (result.ToPeers, result.LinkShares.Max()));
    }

    [Fact]
    public void Links_deliver_most_changes_before_a_distant_server()
    {
        var result = Play(new Setup(PlayPart.Football));

        Assert.InRange(Bench.Figure.Of(result.OutcomesMs).Middle, 10, ThroughServerMs);
        Assert.InRange(result.LinkShares.Average(), 0.5, 1);
    }

    [Fact]
    public void On_rough_lines_a_lost_packet_delays_no_later_outcome_of_a_central_server()
    {
        var setup = new Setup(PlayPart.Football) { SnapshotHz = Setup.EveryTick };
        var outcomesMs = new LinesMatch(setup, Seconds: 40).Play(default).OutcomesMs.Order().ToArray();

        Assert.InRange(outcomesMs[outcomesMs.Length * 95 / 100], 0, 150);
    }

    private static LinesResult Play(Setup setup) => new LinesMatch(setup, Seconds: 5, TestLines.Overseas).Play(default);
}
