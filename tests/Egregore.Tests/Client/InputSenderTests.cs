using Egregore.Client.Core.Tests.Support;

namespace Egregore.Client.Core.Tests;

/// <summary>Checks when Ada's client sends its inputs to the server.</summary>
public sealed class InputSenderTests
{
    private readonly Arena _arena = new();
    private readonly Puppet _ada;
    private readonly Walker _walker;

    public InputSenderTests()
    {
        _ada = _arena.Add("Ada");
        _arena.Join(_ada);
        _walker = new Walker(_ada);
        _arena.Run(1_000, _walker.Step);
        _ada.InputsSent.Clear();
    }

    [Fact]
    public void A_player_at_rest_sends_no_inputs()
    {
        _arena.Run(1_000, _walker.Idle);
        _ada.InputsSent.Clear();
        _arena.Run(10_000, _walker.Idle);
        Assert.Empty(_ada.InputsSent);
    }

    [Fact]
    public void A_report_on_a_tick_before_the_epoch_is_ignored()
    {
        var marginMs = _ada.ClientCore.Player.Lead.MarginMs;
        _ada.ClientCore.Inputs.OnReport(0, new(0, TimedTicks: -1, EarlyMs: 0));
        Assert.Equal(marginMs, _ada.ClientCore.Player.Lead.MarginMs);
    }
}
