namespace Egregore.Server.Tests;

public sealed class IceAddressTests
{
    [Theory]
    [InlineData("stun:example.org")]
    [InlineData("stun:127.0.0.1:3478")]
    [InlineData("stuns:example.org:5349")]
    [InlineData("turn:example.org:3478")]
    [InlineData("turn:[2001:db8::1]:3478?transport=udp")]
    [InlineData("turns:turn.example.org?transport=tcp")]
    public void Addresses_that_browsers_accept_are_valid(string address) =>
        Assert.Null(
            new ServerOptions
            {
                IceServers = [address],
                TurnUsername = "ada",
                TurnPassword = "secret",
            }.Problem()
        );

    [Theory]
    [InlineData("")]
    [InlineData("127.0.0.1:3478")]
    [InlineData("example.org")]
    [InlineData("stun:")]
    [InlineData("stun://example.org")]
    [InlineData("stun:example.org:")]
    [InlineData("stun:example.org:0")]
    [InlineData("stun:example.org:65536")]
    [InlineData("stun:example.org?transport=udp")]
    [InlineData("stun:two words")]
    [InlineData("turn:example.org?transport=tls")]
    [InlineData("turn:ada:secret@example.org:3478")]
    [InlineData("turn:2001:db8::1")]
    [InlineData("https://example.org")]
    public void Other_addresses_fail_startup(string address)
    {
        var options = new ServerOptions
        {
            IceServers = ["stun:example.org", address],
            TurnUsername = "ada",
            TurnPassword = "secret",
        };
        Assert.Contains($"'{address}'", options.Problem()!, StringComparison.Ordinal);
    }

    [Fact]
    public void A_secret_can_replace_the_user()
    {
        var options = new ServerOptions { IceServers = ["turn:example.org"], TurnSecret = "north" };
        Assert.Null(options.Problem());
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("ada", "")]
    public void A_turn_server_needs_a_user(string username, string password)
    {
        var options = new ServerOptions
        {
            IceServers = ["turn:example.org"],
            TurnUsername = username,
            TurnPassword = password,
        };
        Assert.Contains("--turn-user", options.Problem()!, StringComparison.Ordinal);
    }
}
