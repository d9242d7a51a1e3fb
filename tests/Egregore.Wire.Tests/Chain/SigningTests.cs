using System.Security.Cryptography;

namespace Egregore.Wire.Tests.Chain;

public sealed class SigningTests
{
    [Fact]
    public void A_checkpoint_travels_signed_and_is_verified()
    {
        using var key = EcdsaP256.Create();
        var chain = new StateChain(key.Peer, 7);
        Assert.True(chain.TryAppend(1, [1, 2, 3]));
        Assert.True(chain.TryCheckpoint(out var sent));

        var signing = new byte[ChainCheckpoint.SigningBytes];
        Assert.Equal(signing.Length, sent.WriteSigningBytes(signing));
        var table = new byte[ChainCheckpoint.TableBytesMax];
        var length = sent.WriteTable(table, key.Sign(signing), key.PublicKey.Span);

        Assert.Equal(VerifyError.None, CheckpointView.TryRead(table.AsSpan(0, length), out var view));
        Assert.Equal(key.Peer, PeerId.FromPublicKey(view.PublicKey));
        Assert.True(ChainCheckpoint.TryFrom(view, key.Peer, out var received));
        Assert.Equal(sent, received);
        var again = new byte[ChainCheckpoint.SigningBytes];
        received.WriteSigningBytes(again);
        Assert.True(EcdsaP256.Verify(view.PublicKey, again, view.Signature));

        // The hand-written writer and the generated one give the same bytes.
        Assert.Equal(view.ToRecord().ToArray(), table.AsSpan(0, length).ToArray());
        var bare = new byte[ChainCheckpoint.TableBytesMax];
        length = sent.WriteTable(bare, new byte[64]);
        Assert.Equal(
            (view.ToRecord() with { PublicKey = default, Signature = new byte[64] }).ToArray(),
            bare.AsSpan(0, length).ToArray()
        );
    }

    [Fact]
    public void A_state_with_its_part_of_a_checkpoint_takes_at_most_64_bytes()
    {
        var table = new byte[ChainCheckpoint.TableBytesMax];
        var checkpoint = new ChainCheckpoint(new PeerId(1, 2), 1_700_000_000_000, 1000, 40, default).WriteTable(
            table,
            new byte[64]
        );
        var buffer = new byte[EnvelopeCodec.SizeMax(checkpoint)];
        var state = EnvelopeCodec.Write(buffer, Kind.Motion, 1000, new byte[24]);
        var signed = EnvelopeCodec.Write(buffer, Kind.Checkpoint, 1000, table.AsSpan(0, checkpoint));
        Assert.Equal(60.6, state + (signed / 40.0));
    }

    [Fact]
    public void A_checkpoint_table_of_wrong_lengths_is_refused()
    {
        var good = new Checkpoint
        {
            First = 1,
            Count = 40,
            Head = new byte[32],
            Signature = new byte[64],
            Chain = 1,
        };
        Assert.True(From(good));
        Assert.False(From(good with { Count = 0 }));
        Assert.False(From(good with { Count = 257 }));
        Assert.False(From(good with { Head = new byte[31] }));
        Assert.False(From(good with { Signature = new byte[63] }));
        Assert.False(From(good with { PublicKey = new byte[33] }));
        Assert.False(From(good with { First = uint.MaxValue }));

        static bool From(Checkpoint table)
        {
            Assert.Equal(VerifyError.None, CheckpointView.TryRead(table.ToArray(), out var view));
            return ChainCheckpoint.TryFrom(view, new PeerId(1, 1), out _);
        }
    }

    [Fact]
    public void Anything_changed_breaks_an_envelopes_signature_but_the_ttl_does_not()
    {
        using var key = EcdsaP256.Create();
        var signing = new byte[1000];
        var signed = EnvelopeCodec.WriteSigningBytes(
            signing,
            Kind.Gossip,
            5,
            [1, 2, 3],
            key.Peer,
            new PeerId(9, 9),
            77
        );
        var signature = key.Sign(signing.AsSpan(0, signed));
        var buffer = new byte[EnvelopeCodec.SizeMax(3)];
        var length = EnvelopeCodec.Write(
            buffer,
            Kind.Gossip,
            5,
            [1, 2, 3],
            3,
            key.Peer,
            new PeerId(9, 9),
            77,
            signature
        );
        Assert.True(IsSigned(Envelope(buffer.AsSpan(0, length)), key));

        Assert.True(EnvelopeCodec.TryDecrementTtl(buffer.AsSpan(0, length)));
        var envelope = Envelope(buffer.AsSpan(0, length));
        Assert.Equal(2, envelope.Header.Ttl);
        Assert.True(IsSigned(envelope, key));
        Assert.False(IsSigned(envelope with { Header = envelope.Header with { Sequence = 6 } }, key));
        Assert.False(IsSigned(envelope with { Header = envelope.Header with { Kind = Kind.PeerJoin } }, key));
        Assert.False(IsSigned(envelope with { Payload = new byte[] { 1, 2, 4 } }, key));
        Assert.False(IsSigned(envelope with { Sender = new PeerId(9, 9) }, key));
        Assert.False(IsSigned(envelope with { Target = null }, key));
        Assert.False(IsSigned(envelope with { Time = 78 }, key));
        // A sender left out is the peer at the other end of the link.
        Assert.True(IsSigned(envelope with { Sender = null }, key));
    }

    [Fact]
    public void Keys_are_kept_and_bad_ones_are_only_false()
    {
        using var key = EcdsaP256.Create();
        using var same = EcdsaP256.FromPrivateKey(key.ExportPrivateKey());
        Assert.Equal(key.PublicKey.ToArray(), same.PublicKey.ToArray());
        var signature = same.Sign([1]);
        Assert.Equal(64, signature.Length);
        Assert.True(EcdsaP256.Verify(key.PublicKey.Span, [1], signature));
        Assert.False(EcdsaP256.Verify(key.PublicKey.Span, [2], signature));
        Assert.False(EcdsaP256.Verify(key.PublicKey.Span, [1], signature.AsSpan(1)));
        Assert.False(EcdsaP256.Verify(key.PublicKey.Span[1..], [1], signature));
        var offCurve = key.PublicKey.ToArray();
        offCurve[40] ^= 1;
        Assert.False(EcdsaP256.Verify(offCurve, [1], signature));
        Assert.False(EcdsaP256.Verify(new byte[65], [1], signature));
        Assert.Throws<CryptographicException>(() => EcdsaP256.FromPrivateKey([1, 2, 3]));
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        Assert.Throws<CryptographicException>(() => EcdsaP256.FromPrivateKey(other.ExportPkcs8PrivateKey()));
    }

    private static Envelope Envelope(ReadOnlySpan<byte> bytes)
    {
        Assert.Equal(VerifyError.None, Egregore.Wire.Envelope.TryRead(bytes, out var envelope));
        return envelope!;
    }

    private static bool IsSigned(Envelope envelope, EcdsaP256 key)
    {
        var bytes = envelope.ToArray();
        Assert.Equal(VerifyError.None, EnvelopeCodec.TryRead(bytes, out var view));
        var signing = new byte[EnvelopeCodec.SigningOverheadBytes + view.Payload.Length];
        EnvelopeCodec.WriteSigningBytes(signing, view, key.Peer);
        return EcdsaP256.Verify(key.PublicKey.Span, signing, view.Signature);
    }

    [Fact]
    public void Keys_that_are_known_verify_as_new_ones_do()
    {
        using var known = new KnownKeys(max: 2);
        var keys = Enumerable.Range(0, 3).Select(_ => EcdsaP256.Create()).ToArray();
        byte[] data = [1, 2, 3];
        for (var round = 0; round < 2; round++)
        {
            foreach (var key in keys)
            {
                var signature = key.Sign(data);
                Assert.True(known.Verify(key.PublicKey.Span, data, signature));
                Assert.False(known.Verify(key.PublicKey.Span, [1, 2, 4], signature));
                Assert.False(known.Verify(keys[0].PublicKey.Span, data, keys[1].Sign(data)));
            }
        }

        // Not a point of the curve, and no key at all.
        Assert.False(known.Verify([4, .. new byte[64]], data, new byte[64]));
        Assert.False(known.Verify([], data, new byte[64]));
        foreach (var key in keys)
            key.Dispose();
    }
}
