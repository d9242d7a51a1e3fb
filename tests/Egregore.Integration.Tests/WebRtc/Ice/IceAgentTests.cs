using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Tests.Ice;

/// <summary>Two agents with public addresses, on a virtual network and clock.</summary>
public sealed class IceAgentTests
{
    private readonly NatNetwork _network = new();

    private IceAgent A => _network.A.Agent;

    [Fact]
    public void A_lost_nomination_is_repeated()
    {
        while (A.Selected is null)
            _network.Run(1_000);
        // Only the nomination is in flight, so its response is lost.
        _network.IsDown = true;
        _network.Run(100_000);
        Assert.False(A.IsSettled);

        _network.IsDown = false;
        _network.Run(1_000_000);

        Assert.True(A.IsSettled && _network.B.Agent.IsSettled);
    }

    [Fact]
    public void Candidates_are_bounded_and_their_checks_are_paced()
    {
        _network.IsDown = true;
        for (var i = 0; i < 200; i++)
            A.CheckList.AddRemote(new IceCandidate(IceCandidateType.Host, Peers.Address("192.0.2.1", 1_000 + i), 1));

        _network.Run(400_000);

        Assert.Equal(CheckList.RemotesMax, A.CheckList.Pairs.Count);
        Assert.InRange(ChecksOfA().Count, 7, 9);
    }

    [Fact]
    public void Checks_from_many_new_addresses_keep_the_list_bounded_and_the_selected_pair()
    {
        _network.Run(1_000_000);
        var check = ChecksOfA()[^1];

        for (var i = 0; i < 300; i++)
            _network.B.Agent.Receive(_network.B.Base, Peers.Address("192.0.2.1", 1_000 + i), check, _network.NowUs);
        _network.Run(60_000_000);

        Assert.Equal(CheckList.PairsMax, _network.B.Agent.CheckList.Pairs.Count);
        Assert.Equal(_network.A.Address, _network.B.Agent.Selected!.Remote.Address);
    }

    [Fact]
    public void An_idle_pair_is_checked_every_four_to_six_seconds_and_consent_ends_after_30_without_an_answer()
    {
        _network.Run(1_000_000);
        _network.Sent.Clear();
        _network.Run(100_000_000);
        Assert.InRange(ChecksOfA().Count, 16, 25);

        _network.IsDown = true;
        _network.Run(23_000_000);
        Assert.Equal(IceState.Connected, A.State);
        _network.Run(8_000_000);
        Assert.Equal((IceState.ConsentLost, null), (A.State, A.Selected));

        _network.Sent.Clear();
        _network.Run(60_000_000);
        Assert.Empty(_network.Sent);
    }

    [Fact]
    public void An_unreachable_peer_is_given_up_after_39_and_a_half_seconds()
    {
        _network.IsDown = true;
        _network.Run(39_000_000);
        Assert.Equal(IceState.Checking, A.State);
        _network.Run(2_000_000);
        Assert.Equal(IceState.Unreachable, A.State);
    }

    [Fact]
    public void Only_a_signed_answer_from_the_checked_address_counts()
    {
        _network.IsDown = true;
        _network.Run(20_000);
        var (peer, key) = (_network.B.Address, _network.B.Agent.Credentials.Key);

        Assert.False(Answer(peer, [1, 2, 3]));
        Assert.False(Answer(peer with { Port = 9 }, key));
        Assert.Null(A.Selected);
        Assert.True(Answer(peer, key));

        bool Answer(TransportAddress source, byte[] signingKey)
        {
            var buffer = new byte[128];
            var writer = new StunWriter(
                buffer,
                StunClass.Success,
                StunMethod.Binding,
                A.CheckList.Pairs[0].Transaction!.Value
            );
            writer.AddIntegrity(signingKey);
            return A.Receive(_network.A.Base, source, buffer.AsSpan(0, writer.Length), _network.NowUs);
        }
    }

    /// <summary>The factor is that of RFC 9000 section 8.1.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(50)]
    public void A_check_replayed_from_a_victims_address_brings_it_at_most_three_times_its_bytes(int times)
    {
        _network.Run(1_000_000);
        var (check, victim) = (ChecksOfA()[^1], Peers.Address("203.0.113.9", 7));
        for (var i = 0; i < times; i++)
        {
            _network.B.Agent.Receive(_network.B.Base, victim, check, _network.NowUs);
            _network.Run(100_000);
        }

        _network.Run(120_000_000);

        var bytes = _network.Sent.Where(sent => sent.To == victim).Sum(sent => sent.Bytes.Length);
        Assert.InRange(bytes, 1, 3 * times * check.Length);
        Assert.Equal(_network.A.Address, _network.B.Agent.Selected!.Remote.Address);
    }

    [Theory]
    [InlineData("candidate:1 1 udp 2122260223 192.0.2.1 50000 typ host", true)]
    [InlineData("a=candidate:1 1 UDP 2122260223 2001:db8::1 50000 typ relay raddr :: rport 0 generation 0", true)]
    [InlineData("candidate:1 1 udp 2122260223 f3a9.local 50000 typ host", false)]
    [InlineData("candidate:1 1 tcp 2122260223 192.0.2.1 9 typ host tcptype active", false)]
    [InlineData("candidate:1 2 udp 2122260223 192.0.2.1 50000 typ host", false)]
    [InlineData("candidate:1 1 udp 2122260223 224.0.0.1 50000 typ host", false)]
    [InlineData("candidate:1 1 udp 99999999999 192.0.2.1 50000 typ host", false)]
    [InlineData("nonsense", false)]
    public void Only_unicast_udp_candidates_are_used(string line, bool isUsed) =>
        Assert.Equal(isUsed, IceCandidate.TryParse(line) is not null);

    private List<byte[]> ChecksOfA() =>
        [
            .. _network
                .Sent.Where(sent => sent.From == _network.A.Address && sent.Bytes is [0, 1, 0, > 8, ..])
                .Select(sent => sent.Bytes),
        ];
}
