namespace Egregore.WebRtc.Tests.Interop;

/// <summary>Tests against a real Firefox, in both roles.</summary>
[Trait("Suite", "Full")]
public sealed class FirefoxTests(FirefoxFixture firefox) : BrowserTests, IClassFixture<FirefoxFixture>
{
    [FirefoxTheory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 3)]
    [InlineData(false, 1)]
    public Task Both_channels_carry_messages_until_one_end_closes(bool weOffer, int lossPercent) =>
        EchoAsync(weOffer, lossPercent);

    [FirefoxFact]
    public Task A_datagram_channel_carries_messages() => DatagramsAsync();

    private protected override Task<BrowserPeer> OpenPageAsync() => BrowserPeer.OpenAsync(firefox, "{}");
}
