using System.Text;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Tests;

/// <summary>The test vectors of RFC 5769, and malformed messages.</summary>
public sealed class StunMessageTests
{
    private const string Password = "VOkJxbRl1RmTxUk/WvJxBt";

    // RFC 5769 section 2.1.
    private const string Request =
        "000100582112a442b7e7a701bc34d686fa87dfae"
        + "802200105354554e207465737420636c69656e74002400046e0001ff80290008932ff9b151263b36"
        + "00060009"
        + "6576746a3a68367659202020"
        + "000800149aeaa70cbfd8cb56781ef2b5b2d3f249c1b571a280280004e57a3bcf";

    // RFC 5769 sections 2.2 and 2.3.
    private const string ResponseIPv4 =
        "0101003c2112a442b7e7a701bc34d686fa87dfae8022000b7465737420766563746f7220002000080001a147e112a643"
        + "000800142b91f599fd9e90c38c7489f92af9ba53f06be7d780280004c07d4c96";

    private const string ResponseIPv6 =
        "010100482112a442b7e7a701bc34d686fa87dfae"
        + "8022000b7465737420766563746f7220002000140002a1470113a9faa5d3f179bc25f4b5bed2b9d9"
        + "00080014a382954e4be67bf11784c97c8292c275bfe3ed4180280004c8fb0b4c";

    // RFC 5769 section 2.4: long-term credentials, no fingerprint.
    private const string LongTerm =
        "000100602112a44278ad3433c6ad72c029da412e00060012e3839ee38388e383aae38383e382afe382b90000"
        + "0015001c662f2f3439396b39353464364f4c33346f4c394653547679363473410014000b6578616d706c652e6f726700"
        + "00080014f67024656dd64a3e02b8e0712e85c9a28ca89666";

    [Fact]
    public void Rfc5769_request()
    {
        var bytes = Convert.FromHexString(Request);
        Assert.True(StunMessage.TryParse(bytes, out var message));
        Assert.Equal((StunClass.Request, StunMethod.Binding), (message.Class, message.Method));

        Assert.True(message.CheckIntegrity(Encoding.ASCII.GetBytes(Password)));
        Assert.False(message.CheckIntegrity("another"u8));
        Assert.True(message.TryGet(StunAttribute.Username, out var username));
        Assert.Equal("evtj:h6vY", Encoding.ASCII.GetString(username));
        Assert.True(message.TryGetUInt32(StunAttribute.Priority, out var priority));
        Assert.Equal(0x6e0001ffu, priority);
    }

    [Theory]
    [InlineData(ResponseIPv4, "192.0.2.1:32853")]
    [InlineData(ResponseIPv6, "[2001:db8:1234:5678:11:2233:4455:6677]:32853")]
    public void Rfc5769_responses(string hex, string address)
    {
        Assert.True(StunMessage.TryParse(Convert.FromHexString(hex), out var message));
        Assert.Equal(StunClass.Success, message.Class);
        Assert.True(message.CheckIntegrity(Encoding.ASCII.GetBytes(Password)));
        Assert.True(message.TryGetAddress(StunAttribute.XorMappedAddress, out var mapped));
        Assert.Equal(address, mapped.ToString());
    }

    [Fact]
    public void Rfc5769_long_term_credentials()
    {
        Assert.True(StunMessage.TryParse(Convert.FromHexString(LongTerm), out var message));
        Assert.True(message.TryGet(StunAttribute.Username, out var username));
        Assert.True(message.TryGet(StunAttribute.Realm, out var realm));
        Assert.Equal("example.org", Encoding.UTF8.GetString(realm));
        // SASLprep has turned the password "The<soft hyphen>M<ordinal a>tr<roman IX>" into this.
        Assert.True(
            message.CheckIntegrity(
                StunHashes.LongTermKey(Encoding.UTF8.GetString(username), "example.org", "TheMatrIX")
            )
        );
    }

    [Fact]
    public void A_written_message_can_be_read_back()
    {
        Span<byte> buffer = new byte[512];
        var id = new TransactionId(0x0102030405060708, 0x090a0b0c);
        var address = TransportAddress.From(System.Net.IPAddress.Parse("2001:db8::5"), 4321);
        var writer = new StunWriter(buffer, StunClass.Error, StunMethod.ChannelBind, id);
        writer.AddXorAddress(StunAttribute.XorPeerAddress, address);
        writer.Add(StunAttribute.ErrorCode, [0, 0, 4, 38, 1]);
        writer.AddIntegrity("key"u8);
        writer.AddUInt32(StunAttribute.Priority, 1);
        writer.AddFingerprint();
        Assert.True(StunMessage.TryParse(buffer[..writer.Length], out var message));
        Assert.Equal(
            (StunClass.Error, StunMethod.ChannelBind, 438),
            (message.Class, message.Method, message.ErrorCode)
        );
        Assert.Equal(id, message.TransactionId);
        Assert.True(message.TryGetAddress(StunAttribute.XorPeerAddress, out var read));
        Assert.Equal(address, read);
        Assert.True(message.CheckIntegrity("key"u8));
        Assert.False(message.CheckIntegrity("kez"u8));
        // This attribute follows the signature, so it is ignored.
        Assert.False(message.Has(StunAttribute.Priority));
    }

    [Fact]
    public void A_message_that_does_not_fit_gives_no_output()
    {
        var writer = new StunWriter(new byte[30], StunClass.Request, StunMethod.Binding, default);
        writer.AddUInt64(StunAttribute.IceControlling, 1);
        Assert.Equal(0, writer.Length);
    }

    [Theory]
    [InlineData("")]
    [InlineData("000100002112a443000000000000000000000000")]
    [InlineData("400100002112a442000000000000000000000000")]
    [InlineData("000100042112a442000000000000000000000000")]
    [InlineData("000100022112a4420000000000000000000000000000")]
    [InlineData("000100042112a44200000000000000000000000000060004")]
    [InlineData("000100082112a4420000000000000000000000008028000400000000")]
    [InlineData("000100082112a4420000000000000000000000000008000400000000")]
    public void Malformed_messages_are_refused(string hex) =>
        Assert.False(StunMessage.TryParse(Convert.FromHexString(hex), out _));

    [Fact]
    public void A_flipped_bit_anywhere_is_detected()
    {
        var bytes = Convert.FromHexString(Request);
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            // With another type, the last attribute is no FINGERPRINT, and is ignored.
            if (bytes.Length - (bit / 8) is 7 or 8)
                continue;
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            var passes =
                StunMessage.TryParse(bytes, out var message)
                && message.CheckIntegrity(Encoding.ASCII.GetBytes(Password));
            Assert.False(passes, $"bit {bit}");
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }
}
