namespace Egregore.Wire.Tests;

public sealed class EnvelopeTests
{
    private static readonly PeerId Alice = new(0x0123456789abcdef, 0xfedcba9876543210);
    private static readonly PeerId Bob = new(1, 2);

    [Fact]
    public void A_motion_envelope_with_24_bytes_of_payload_takes_56()
    {
        var buffer = new byte[200];
        var length = EnvelopeCodec.Write(buffer, Kind.Motion, 9, new byte[24]);
        Assert.Equal(56, length);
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
    public void An_envelope_round_trips_and_matches_the_generated_writer(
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
            Assert.Equal(VerifyError.None, Envelope.TryRead(buffer.AsSpan(0, length), out var read));
            var expected = new Envelope
            {
                Header = new Header(77, Kind.Gossip, 3, 0),
                Payload = payload,
                Sender = sender ? Alice : null,
                Target = target ? Bob : null,
                Time = time,
                Signature = signed,
            };
            Assert.Equal(expected, read);
            Assert.Equal(expected.ToArray(), buffer.AsSpan(0, length).ToArray());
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

    /// <summary>
    /// Found by the fuzzer: lowering the TTL of such an envelope changed its payload's length, after it had been
    /// verified.
    /// </summary>
    [Fact]
    public void A_ttl_that_overlaps_other_fields_is_not_lowered()
    {
        var buffer = new byte[400];
        var envelope = buffer.AsSpan(0, EnvelopeCodec.Write(buffer, Kind.Gossip, 1, new byte[300], ttl: 2));
        // The vtable says that the table is longer and the header 12 bytes in: its TTL is then the second byte of the
        // payload's length.
        envelope[6] = 20;
        envelope[8] = 12;
        var before = envelope.ToArray();
        Assert.Equal(VerifyError.None, EnvelopeCodec.TryRead(envelope, out var view));
        Assert.Equal(300 >> 8, view.Header.Ttl);
        Assert.False(EnvelopeCodec.TryDecrementTtl(envelope));
        Assert.Equal(before, envelope.ToArray());
    }
}
