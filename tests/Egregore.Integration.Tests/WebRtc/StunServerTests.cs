using System.Net;
using Egregore.WebRtc.Ice;

namespace Egregore.WebRtc.Tests;

/// <summary>A host that tells strangers their address.</summary>
public sealed class StunServerTests : IDisposable
{
    // The transaction id and the addresses are those of RFC 5769, sections 2.2 and 2.3.
    private const string Transaction = "2112A442B7E7A701BC34D686FA87DFAE";
    private const string Request = "00010000" + Transaction;

    private readonly TestClock _clock = new(runs: false);
    private readonly RtcEndpoint _host;
    private int _unknown;

    public StunServerTests() =>
        _host = new(
            new()
            {
                Addresses = [IPAddress.Loopback],
                AnswersStun = true,
                OnUnknownDatagram = () => _unknown++,
                Time = _clock,
            }
        );

    public void Dispose() => _host.Dispose();

    [Theory]
    [InlineData("192.0.2.1", "000C", "002000080001A147E112A643")]
    [InlineData("2001:db8:1234:5678:11:2233:4455:6677", "0018", "002000140002A1470113A9FAA5D3F179BC25F4B5BED2B9D9")]
    public void The_response_has_the_senders_address_and_nothing_else(
        string address,
        string length,
        string attribute
    ) => Assert.Equal($"0101{length}{Transaction}{attribute}", Answer(Request, address));

    [Theory]
    [InlineData("")]
    [InlineData("00010000" + "2112A442")]
    [InlineData("00010004" + Transaction)]
    [InlineData("00010001" + Transaction + "00")]
    [InlineData("00010000" + "00000000B7E7A701BC34D686FA87DFAE")]
    [InlineData("00030000" + Transaction)] // a TURN allocation
    [InlineData("0101000C" + Transaction + "002000080001A147E112A643")] // or two servers would answer each other
    [InlineData("00010008" + Transaction + "0006000461623A63")] // a check for a connection that has ended
    [InlineData("16FEFD0000000000000000000101")] // DTLS
    public void Anything_but_a_binding_request_gets_no_response(string datagram) =>
        Assert.Equal(("", 1), (Answer(datagram, "203.0.113.7"), _unknown));

    [Theory]
    [InlineData("192.0.2.1", "192.0.2.1")]
    [InlineData("2001:db8::1", "2001:db8::2")]
    public void Forged_requests_reach_a_victim_only_at_its_rate(string victim, string sameNetwork)
    {
        Assert.Equal((200, 0, 200), (Flood(seconds: 0), Flood(seconds: 3), Flood(seconds: 4)));
        // One in 4,096 other addresses shares the victim's limit.
        Assert.Contains(Enumerable.Range(1, 4), i => Answer(Request, $"198.51.100.{i}").Length > 0);

        int Flood(int seconds)
        {
            _clock.Seconds = seconds;
            return Enumerable.Range(0, 300).Count(i => Answer(Request, i % 2 == 0 ? victim : sameNetwork).Length > 0);
        }
    }

    private string Answer(string datagram, string address)
    {
        var response = "";
        _host.SendHook = (_, _, sent) => (response = Convert.ToHexString(sent)).Length > 0;
        _host.Dispatch(
            _host.Sockets[0],
            TransportAddress.From(IPAddress.Parse(address), 32_853),
            Convert.FromHexString(datagram)
        );
        return response;
    }
}
