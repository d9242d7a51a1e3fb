using System.Text;
using Egregore.Hosts.Server;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Microsoft.AspNetCore.Routing;

namespace Egregore.Server.Tests;

/// <summary>The server introduces friends whose room it does not host.</summary>
public sealed partial class IntroducerTests : IAsyncLifetime
{
    private readonly List<TestClient> _clients = [];
    private TestServer _server = null!;

    public async Task InitializeAsync() =>
        _server = await TestServer.StartAsync(
            options =>
                options with
                {
                    IceServers = ["turn:turn.example"],
                    TurnSecret = "a secret that the TURN server shares",
                },
            game: new Party()
        );

    public async Task DisposeAsync()
    {
        foreach (var client in _clients)
            await client.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_signal_reaches_only_its_mailbox_in_its_meeting_even_if_another_device_claims_that()
    {
        var (ada, bob, cay) = (await JoinAsync('a'), await JoinAsync('b'), await JoinAsync('c'));
        await JoinAsync('b');
        var (stranger, friend) = (await JoinAsync('b', topic: '2'), await JoinAsync('f', topic: '2'));

        await SignalAsync(ada, 'b', "for Bob");
        await SignalAsync(ada, '0', "for all");

        Assert.Equal("for Bob", await ReadAsync(bob));
        Assert.Equal("for all", await ReadAsync(cay));
        await SignalAsync(friend, '0', "elsewhere");
        Assert.Equal("elsewhere", await ReadAsync(stranger));
    }

    [Fact]
    public async Task A_device_gets_stun_and_fresh_turn_logins_in_a_game_without_a_mesh()
    {
        var ada = await JoinAsync('a');

        await ada.SendAsync(Kind.IceServers, []);

        var ice = (await ada.ReceiveAsync(Kind.IceServers)).As<IceServers>();
        Assert.Equal("turn:turn.example", Assert.Single(ice.Urls));
        Assert.EndsWith($":{PeerId.FromPublicKey(ada.Key.PublicKey)}", ice.TurnUsername, StringComparison.Ordinal);
        Assert.NotEqual(0, ice.StunPort);
    }

    [Theory]
    [InlineData(false, Kind.Signal, 100, RefusalCode.Malformed)]
    [InlineData(false, Kind.IceServers, 0, RefusalCode.Malformed)]
    [InlineData(false, Kind.Hello, 47, RefusalCode.Malformed)]
    [InlineData(true, Kind.Hello, 100, RefusalCode.Malformed)]
    [InlineData(true, Kind.Call, 100, RefusalCode.Malformed)]
    [InlineData(true, Kind.Signal, 15, RefusalCode.Malformed)]
    [InlineData(true, Kind.Signal, 9_000, RefusalCode.TooLarge)]
    public async Task Any_other_message_closes_the_socket(bool isMember, Kind kind, int bytes, RefusalCode expected)
    {
        var eve = isMember ? await JoinAsync('e') : await ConnectAsync("203.0.113.7");

        await eve.SendAsync(kind, new byte[bytes]);

        Assert.Equal(expected, (await RefusalAsync(eve)).Code);
        Assert.Null(await eve.ReceiveAsync());
    }

    [Fact]
    public async Task A_meeting_is_bounded_and_one_address_cannot_stream_through_it()
    {
        var ada = await JoinAsync('a', address: "198.51.100.1");
        while (_clients.Count < Introducer.SocketsPerMeetingMax)
            await JoinAsync('e');
        Assert.Equal(RefusalCode.Overloaded, (await RefusalAsync(await GreetAsync('f', '1', "192.0.2.1"))).Code);

        // Each socket stays within its own rate, but each signal would be sent 31 times.
        foreach (var eve in _clients[1..3])
        {
            for (var i = 0; i < 14; i++)
                await SignalAsync(eve, '0', new string('x', 8_000));
        }

        var refusal = await await Task.WhenAny(RefusalAsync(_clients[1]), RefusalAsync(_clients[2]));
        Assert.Equal("too many signals from this address", refusal.Text);
        var (bob, cay) = (await JoinAsync('b', '2', ada.Address!), await JoinAsync('c', '2'));
        await SignalAsync(bob, 'c', "hello");
        Assert.Equal("hello", await ReadAsync(cay));
    }

    private static Task SignalAsync(TestClient from, char mailbox, string text) =>
        from.SendAsync(Kind.Signal, Encoding.ASCII.GetBytes(new string(mailbox, 16) + text));

    private static async Task<string> ReadAsync(TestClient client) =>
        Encoding.ASCII.GetString((await client.ReceiveAsync(Kind.Signal)).Payload);

    private static async Task<Refusal> RefusalAsync(TestClient client) =>
        (await client.ReceiveAsync(Kind.Refusal)).As<Refusal>();

    private async Task<TestClient> JoinAsync(char mailbox, char topic = '1', string address = "203.0.113.7")
    {
        var client = await GreetAsync(mailbox, topic, address);
        await client.ReceiveAsync(Kind.IceServers);
        return client;
    }

    private async Task<TestClient> GreetAsync(char mailbox, char topic, string address)
    {
        var client = await ConnectAsync(address);
        var hello = new string(topic, 32) + new string(mailbox, 16) + await client.TicketAsync(_server);
        await client.SendAsync(Kind.Hello, Encoding.ASCII.GetBytes(hello));
        return client;
    }

    private async Task<TestClient> ConnectAsync(string address)
    {
        var client = new TestClient { Address = address };
        _clients.Add(client);
        await client.ConnectAsync(_server, path: "/meet", address: address);
        return client;
    }

    public sealed class IntroducingServer : ServerModule
    {
        public override void Map(IEndpointRouteBuilder routes) => Introducer.Map(routes);
    }

    public sealed partial class Party : Game
    {
        public override IReadOnlyList<Module> Modules => [new Introductions()];

        [ServerModule(typeof(IntroducingServer))]
        private sealed class Introductions : Module;
    }
}
