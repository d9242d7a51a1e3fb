namespace Egregore.EndToEnd.Tests;

[Trait("Suite", "Full")]
public sealed class IceServerTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string RecordLinks = """
        const Connection = window.RTCPeerConnection;
        window.links = [];
        window.RTCPeerConnection = class extends Connection {
          constructor(configuration) {
            super(configuration);
            window.links.push(this);
          }
        };
        """;

    [Fact]
    public async Task A_player_who_hides_the_address_is_linked_through_the_turn_server()
    {
        var secret = Path.GetTempFileName();
        await File.WriteAllTextAsync(secret, "north\n");
        using var turn = await Guide.StartTurnAsync("north");
        using var server = await ServerProcess.StartAsync(
            "--turn",
            $"turn:127.0.0.1:{turn.Port}",
            // An unresponsive server does no harm.
            "--ice",
            "stun:127.0.0.1:9",
            "--turn-secret",
            secret
        );
        File.Delete(secret);
        await using var first = await browser.OpenAsync(server.Address, "First");
        await using var second = await browser.VisitAsync(server.Address, RecordLinks);
        await second.Page.EvaluateAsync(
            "async () => void (await import('/egregore.js')).join({ name: 'Second', hideAddress: true })"
        );
        await first.UntilAsync("window.egregore.others().some(o => o.direct)");
        var sdp = await second.EvaluateAsync<string>(
            "links.find(link => link.connectionState === 'connected').localDescription.sdp"
        );
        Assert.Contains("typ relay", sdp, StringComparison.Ordinal);
        Assert.DoesNotContain("typ host", sdp, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.1:3478", "stun:HOST[:PORT]")]
    [InlineData("turn:127.0.0.1:3478", "--turn-user NAME:PASSWORD")]
    public async Task An_invalid_address_fails_startup_with_a_hint(string ice, string hint)
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            ServerProcess.StartAsync("--ice", "stun:127.0.0.1:3478", "--ice", ice)
        );
        Assert.Contains($"'{ice}'", error.Message, StringComparison.Ordinal);
        Assert.Contains(hint, error.Message, StringComparison.Ordinal);
    }
}
