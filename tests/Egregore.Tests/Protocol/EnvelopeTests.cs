namespace Egregore.Protocol.Tests;

public sealed class EnvelopeTests
{
    private static readonly PeerId Alice = new(0x0123456789abcdef, 0xfedcba9876543210);
    private static readonly PeerId Bob = new(1, 2);

    [Fact]
    public void A_motion_envelope_with_24_bytes_of_payload_takes_32()
    {
        var buffer = new byte[200];
        var length = EnvelopeCodec.Write(buffer, Kind.Motion, 9, new byte[24]);
        Assert.Equal(32, length);
        Assert.Equal(VerifyError.None, EnvelopeCodec.TryRead(buffer.AsSpan(0, length), out var view));
        Assert.Equal(new Header(9, Kind.Motion, 0, 0), view.Header);
        Assert.Equal(24, view.Payload.Length);
        Assert.False(view.HasSender || view.HasTarget || view.HasSignature);
    }

    [Theory]
    [InlineData(false, false, 0ul, false)]
    [InlineData(true, false, 0ul, false)]
    [InlineData(false, true, 0ul, false)]
    [InlineData(false, false, 5ul, false)]
    [InlineData(false, false, 0ul, true)]
    [InlineData(true, true, ulong.MaxValue, true)]
    public void An_envelope_round_trips_and_is_refused_if_truncated(
        bool sender,
        bool target,
        ulong time,
        bool signature
    )
    {
        for (var size = 0; size < 40; size++)
        {
            var payload = Enumerable.Range(1, size).Select(i => (byte)i).ToArray();
            var signed = signature ? Enumerable.Range(100, 64).Select(i => (byte)i).ToArray() : [];
            var buffer = new byte[EnvelopeCodec.SizeMax(size)];
            var length = EnvelopeCodec.Write(
                buffer,
                Kind.Gossip,
                77,
                payload,
                3,
                sender ? Alice : default,
                target ? Bob : default,
                time,
                signed
            );
            Assert.Equal(VerifyError.None, EnvelopeCodec.TryRead(buffer.AsSpan(0, length), out var read));
            Assert.Equal((77u, Kind.Gossip, 3), (read.Header.Sequence, read.Header.Kind, read.Header.Ttl));
            Assert.Equal(
                (sender ? Alice : default, target ? Bob : default, time),
                (read.Sender, read.Target, read.Time)
            );
            Assert.Equal(payload, read.Payload.ToArray());
            Assert.Equal(signed, read.Signature.ToArray());
            Assert.Equal(VerifyError.TooSmall, EnvelopeCodec.TryRead(buffer.AsSpan(0, length - size - 1), out _));
            Assert.Equal(
                length,
                EnvelopeCodec.Write(
                    new byte[length],
                    Kind.Gossip,
                    77,
                    payload,
                    3,
                    sender ? Alice : default,
                    target ? Bob : default,
                    time,
                    signed
                )
            );
            Assert.Throws<ArgumentException>(() =>
                EnvelopeCodec.Write(
                    new byte[length - 1],
                    Kind.Gossip,
                    77,
                    payload,
                    3,
                    sender ? Alice : default,
                    target ? Bob : default,
                    time,
                    signed
                )
            );
        }
    }

    [Fact]
    public void A_relay_lowers_the_ttl_in_place_until_it_is_spent()
    {
        var buffer = new byte[200];
        var length = EnvelopeCodec.Write(buffer, Kind.Gossip, 1, [1, 2, 3], ttl: 2, sender: Alice);
        var envelope = buffer.AsSpan(0, length);
        Assert.True(EnvelopeCodec.TryDecrementTtl(envelope));
        Assert.True(EnvelopeCodec.TryDecrementTtl(envelope));
        Assert.False(EnvelopeCodec.TryDecrementTtl(envelope));
        Assert.Equal(VerifyError.None, EnvelopeCodec.TryRead(envelope, out var view));
        Assert.Equal(0, view.Header.Ttl);
        Assert.Equal(Alice, view.Sender);
    }

    [Fact]
    public void An_envelope_with_an_unknown_field_is_refused()
    {
        var buffer = new byte[400];
        EnvelopeCodec.Write(buffer, Kind.Gossip, 1, new byte[300]);
        buffer[6] = 16;

        Assert.NotEqual(VerifyError.None, EnvelopeCodec.TryRead(buffer, out _));
    }
}
