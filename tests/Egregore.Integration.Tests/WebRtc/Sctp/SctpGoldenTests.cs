using Egregore.WebRtc.Sctp;

namespace Egregore.WebRtc.Tests.Sctp;

/// <summary>Bytes as the RFCs lay them out, checked by hand.</summary>
public sealed class SctpGoldenTests
{
    private readonly SctpNetwork _network = new SctpNetwork().Connect(bothStart: false);

    [Fact]
    public void Crc32c_gives_the_vectors_of_RFC_3720_and_is_stored_little_endian()
    {
        Assert.Equal(0x8A9136AAu, Crc32c.Compute(new byte[32]));
        Assert.Equal(0x46DD794Eu, Crc32c.Compute([.. Enumerable.Range(0, 32).Select(i => (byte)i)]));
        Assert.Equal(0xE3069283u, Crc32c.Compute("123456789"u8));
        var packet = _network.A.Packets[0];
        Assert.Equal(Crc32c.Compute([.. packet[..8], 0, 0, 0, 0, .. packet[12..]]), BitConverter.ToUInt32(packet, 8));
    }

    [Fact]
    public void The_handshake_follows_RFC_9260()
    {
        // The tag, a window of 1 MiB, 16 streams each way and the TSN; then FORWARD-TSN is announced twice.
        const string InitOfA = "01010101 00100000 00100010 FFFFFFF0";
        const string Extensions = "80080005 C0000000 C0000004";

        Assert.Equal("1388138800000000", Convert.ToHexString(_network.A.Packets[0], 0, 8));
        Assert.Equal($"01000020 {InitOfA} {Extensions}", Chunks(_network.A.Packets[0]));
        Assert.Equal("1388138801010101", Convert.ToHexString(_network.B.Packets[0], 0, 8));
        Assert.Equal(
            $"02000034 02020202 00100000 00100010 22222222 {Extensions} 00070014 {InitOfA}",
            Chunks(_network.B.Packets[0])
        );
        Assert.Equal($"0A000014 {InitOfA}", Chunks(_network.A.Packets[1]));
        Assert.Equal("0B000004", Chunks(_network.B.Packets[1]));
    }

    [Fact]
    public void Data_sack_and_forward_tsn_follow_RFC_9260_and_RFC_3758()
    {
        _network.Filter = (_, packet) => packet[^2] != 0xEE;
        _network.A.Send(SctpStream.Reliable, [0xD0, 1, 0xFF]);
        _network.A.Send(SctpStream.Unreliable, [0xD0, 2, 0xEE]);
        _network.A.Send(SctpStream.Reliable, [0xD0, 3, 0xFF]);
        _network.RunFor(1_000_000);

        Assert.Equal(
            [
                "00030013 FFFFFFF0 00000000 00000035 D001FF00",
                "00070013 FFFFFFF1 00010000 00000035 D002EE00",
                "00030013 FFFFFFF2 00000001 00000035 D003FF00",
                "C0000008 FFFFFFF1",
            ],
            _network.A.Packets.Skip(2).Select(Chunks)
        );
        // One gap block, from +2 to +2. Its message was delivered, so the full window is available.
        Assert.Equal("03000014 FFFFFFF0 00100000 00010000 00020002", Chunks(_network.B.Packets[2]));
    }

    private static string Chunks(byte[] packet) => string.Join(' ', packet[12..].Chunk(4).Select(Convert.ToHexString));
}
