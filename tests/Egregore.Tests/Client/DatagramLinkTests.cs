using Egregore.Client.Core.Tests.Support;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

/// <summary>The events of Ada's channel to the server come late, twice, or for an abandoned attempt.</summary>
public sealed class DatagramLinkTests
{
    private const uint Current = 1;
    private const uint Abandoned = 0;

    private readonly Puppet _ada;
    private readonly DatagramLink _link;

    public DatagramLinkTests()
    {
        var arena = new Arena();
        arena.Join(_ada = arena.Add("Ada"));
        _link = new DatagramLink(_ada.ClientCore.Context, _ada.ClientCore.Server);
        _link.Restart(new Welcome { TakesDatagrams = true });
        _link.Update();
        _ada.SentToServer.Clear();
        _ada.Signals.Clear();
    }

    [Fact]
    public void Events_of_an_abandoned_attempt_change_nothing()
    {
        _link.OnLocalSignal(Abandoned, SignalType.Offer, "");
        Assert.Empty(_ada.SentToServer);

        _link.OnLocalSignal(Current, SignalType.Offer, "");
        _link.OnSignal(new Signal { Type = SignalType.Answer, Connection = Abandoned });
        _link.OnOpened(Abandoned);
        Assert.Equal((false, 0), (_link.IsOpen, _ada.Signals.Count));

        _link.OnOpened(Current);
        _link.OnClosed(Abandoned);
        Assert.True(_link.IsOpen);
    }

    [Fact]
    public void An_attempt_that_fails_before_its_offer_tells_the_server_nothing_and_stays_closed()
    {
        _link.OnLocalSignal(Current, SignalType.Candidate, "");
        _link.OnClosed(Current);

        _link.OnClosed(Current);
        _link.OnLocalSignal(Current, SignalType.Offer, "");
        _link.OnSignal(new Signal { Type = SignalType.Answer, Connection = Current });
        _link.OnOpened(Current);

        Assert.Equal((false, 0, 0), (_link.IsOpen, _ada.SentToServer.Count, _ada.Signals.Count));
    }

    [Fact]
    public void The_channel_ends_with_the_socket()
    {
        var before = _ada.HangUps;
        _link.Restart(null);
        Assert.Equal(before + 1, _ada.HangUps);
    }

    [Fact]
    public void A_message_that_does_not_fit_is_left_to_the_socket() =>
        Assert.False(_link.TrySend(Kind.Inputs, 0, new byte[ProtocolLimits.DatagramBytesMax]));
}
