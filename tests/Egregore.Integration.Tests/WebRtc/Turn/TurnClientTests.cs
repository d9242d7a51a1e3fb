using System.Text;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Stun;
using Egregore.WebRtc.Turn;

namespace Egregore.WebRtc.Tests.Turn;

/// <summary>A TURN client whose server is played by the test.</summary>
public sealed class TurnClientTests
{
    private static readonly TransportAddress Peer = Peers.Address("203.0.113.5", 7);
    private static readonly byte[] Key = StunHashes.LongTermKey("user", "realm", "secret");

    private readonly TurnServer _server = new();

    private TurnClient Client => _server.Client;

    [Fact]
    public void Requests_are_signed_after_the_challenge_and_only_signed_answers_count()
    {
        Client.Receive(_server.Error(401), 1);
        Assert.True(StunMessage.TryParse(_server.Sent[^1], out var request) && request.CheckIntegrity(Key));

        Client.Receive(_server.Success([1, 2, 3]), 2);
        Assert.Equal(TurnState.Allocating, Client.State);
        Client.Receive(_server.Success(Key), 3);
        Assert.Equal((TurnState.Allocated, "allocated 198.51.100.9:40000"), (Client.State, _server.Events[^1]));
    }

    [Fact]
    public void A_stale_nonce_is_renewed_a_limited_number_of_times()
    {
        Client.Receive(_server.Error(401), 1);
        Client.Receive(_server.Error(438, nonce: "second"), 2);
        Assert.True(StunMessage.TryParse(_server.Sent[^1], out var request));
        Assert.True(request.TryGet(StunAttribute.Nonce, out var nonce) && nonce.SequenceEqual("second"u8));

        for (var i = 0; i < TurnClient.ChallengesMax; i++)
            Client.Receive(_server.Error(438), 3);

        Assert.Equal(TurnState.Closed, Client.State);
    }

    [Theory]
    [InlineData(true, "redirect 198.51.100.2:3478")]
    [InlineData(false, "TURN error 300")]
    public void A_redirect_closes_the_client(bool hasAddress, string expected)
    {
        Client.Receive(_server.Error(300, alternate: hasAddress ? [0, 1, 13, 150, 198, 51, 100, 2] : null), 1);

        Assert.Equal((TurnState.Closed, long.MaxValue), (Client.State, Client.NextDeadlineUs));
        Assert.Equal([expected], _server.Events);
    }

    [Fact]
    public void The_first_datagram_waits_for_its_channel_and_both_refreshes_come_in_time()
    {
        Client.Receive(_server.Error(401), 0);
        Client.Receive(_server.Success(Key), 0);
        Client.Send(Peer, [9], 0);
        Client.Receive(_server.Success(Key), 0);
        Assert.Equal([0x40, 0, 0, 1, 9], _server.Sent[^1]);
        Client.Receive([0x40, 0, 0, 1, 8], 0);
        Client.Receive([0x40, 1, 0, 1, 8], 0);
        Assert.Equal($"data from {Peer}", Assert.Single(_server.Events.Skip(1)));

        foreach (
            var (method, seconds) in new[]
            {
                (StunMethod.ChannelBind, 240),
                (StunMethod.Refresh, 300),
                (StunMethod.ChannelBind, 480),
            }
        )
        {
            var nowUs = Client.NextDeadlineUs;
            Client.OnTimer(nowUs);
            Assert.True(StunMessage.TryParse(_server.Sent[^1], out var request));
            Assert.Equal((method, seconds), (request.Method, nowUs / 1_000_000));
            Client.Receive(_server.Success(Key), nowUs);
        }
    }

    [Fact]
    public void A_channel_that_failed_is_bound_again()
    {
        Client.Receive(_server.Error(401), 0);
        Client.Receive(_server.Success(Key), 0);
        Client.Send(Peer, [9], 0);
        Client.Receive(_server.Error(400), 0);

        Assert.Equal(30_000_000, Client.NextDeadlineUs);
        Client.OnTimer(30_000_000);
        Client.Receive(_server.Success(Key), 30_000_000);
        Assert.Equal([0x40, 0, 0, 1, 9], _server.Sent[^1]);
    }
}

/// <summary>Records what a client sends and reports, and writes answers to its latest request.</summary>
internal sealed class TurnServer : ITurnOutput
{
    private (StunMethod Method, TransactionId Id) _request;

    public TurnServer(bool isStream = false)
    {
        Client = new TurnClient(this, "user", "secret", isStream, new Random(1).NextBytes);
        Client.Start(0);
    }

    public TurnClient Client { get; }

    public List<byte[]> Sent { get; } = [];

    public List<string> Events { get; } = [];

    public byte[] Error(int code, string nonce = "nonce", byte[]? alternate = null)
    {
        var buffer = new byte[512];
        var writer = new StunWriter(buffer, StunClass.Error, _request.Method, _request.Id);
        writer.Add(StunAttribute.ErrorCode, [0, 0, (byte)(code / 100), (byte)(code % 100)]);
        writer.Add(StunAttribute.Realm, "realm"u8);
        writer.Add(StunAttribute.Nonce, Encoding.ASCII.GetBytes(nonce));
        if (alternate is not null)
            writer.Add(StunAttribute.AlternateServer, alternate);
        return buffer[..writer.Length];
    }

    public byte[] Success(byte[] key)
    {
        var buffer = new byte[512];
        var writer = new StunWriter(buffer, StunClass.Success, _request.Method, _request.Id);
        writer.AddXorAddress(StunAttribute.XorRelayedAddress, Peers.Address("198.51.100.9", 40_000));
        writer.AddUInt32(StunAttribute.Lifetime, 600);
        writer.AddIntegrity(key);
        return buffer[..writer.Length];
    }

    public void SendToServer(ReadOnlySpan<byte> message)
    {
        Sent.Add(message.ToArray());
        if (StunMessage.TryParse(message, out var request))
            _request = (request.Method, request.TransactionId);
    }

    public void OnAllocated(in TransportAddress relayed) => Events.Add($"allocated {relayed}");

    public void OnData(in TransportAddress peer, ReadOnlySpan<byte> data) => Events.Add($"data from {peer}");

    public void OnRedirect(in TransportAddress server) => Events.Add($"redirect {server}");

    public void OnFailed(string reason) => Events.Add(reason);
}
