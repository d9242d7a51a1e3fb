using System.Buffers.Binary;
using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>Reads and writes envelopes, the common format of all messages, without allocating.</summary>
/// <remarks>
/// An envelope is a <see cref="Header"/> of 8 bytes, the optional fields that its flags announce, and the payload,
/// which takes the rest of the message. It is not a FlatBuffer, whose offsets would outweigh most payloads.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EnvelopeCodec
{
    /// <summary>The length of a signature: ECDSA P-256, r then s.</summary>
    public const int SignatureBytes = 64;

    private const int TtlOffset = 5;

    /// <summary>A buffer size that is always enough for an envelope with every field present.</summary>
    public static int SizeMax(int payloadBytes) => checked(EnvelopeView.StartOf(EnvelopeFields.Payload) + payloadBytes);

    /// <summary>Writes an envelope from <c>destination[0]</c> on; default values are left out.</summary>
    /// <param name="destination">A buffer of at least <see cref="SizeMax"/> bytes, or exactly what is needed.</param>
    /// <param name="kind">What the payload is.</param>
    /// <param name="sequence">The sequence number, counted from 1 per sender and kind of stream.</param>
    /// <param name="payload">The message itself; may be empty.</param>
    /// <param name="ttl">Hops left.</param>
    /// <param name="sender">If none, the sender is the peer at the other end of the link.</param>
    /// <param name="target">If none, the target is the receiving peer.</param>
    /// <param name="time">Hybrid logical clock; 0: none.</param>
    /// <param name="signature">64 bytes, or empty. What they cover depends on the kind.</param>
    /// <returns>Bytes written.</returns>
    /// <exception cref="ArgumentException">The destination is too small.</exception>
    public static int Write(
        Span<byte> destination,
        Kind kind,
        uint sequence,
        ReadOnlySpan<byte> payload,
        byte ttl = 0,
        PeerId sender = default,
        PeerId target = default,
        ulong time = 0,
        ReadOnlySpan<byte> signature = default
    )
    {
        if (signature.Length is not (0 or SignatureBytes))
            throw new ArgumentException($"A signature has {SignatureBytes} bytes.", nameof(signature));
        var fields =
            (sender.IsNone ? 0 : EnvelopeFields.Sender)
            | (target.IsNone ? 0 : EnvelopeFields.Target)
            | (time == 0 ? 0 : EnvelopeFields.Time)
            | (signature.IsEmpty ? 0 : EnvelopeFields.Signature);
        var payloadAt = EnvelopeView.StartOf(EnvelopeFields.Payload, fields);
        if (payload.Length > destination.Length - payloadAt)
        {
            throw new ArgumentException(
                "The destination is too small for the envelope; SizeMax says how much it may need.",
                nameof(destination)
            );
        }

        new Header(sequence, kind, ttl, (ushort)fields).Write(destination);
        if (!sender.IsNone)
            sender.Write(destination[Header.SizeBytes..]);
        if (!target.IsNone)
            target.Write(destination[EnvelopeView.StartOf(EnvelopeFields.Target, fields)..]);
        if (time != 0)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(
                destination[EnvelopeView.StartOf(EnvelopeFields.Time, fields)..],
                time
            );
        }
        signature.CopyTo(destination[(payloadAt - signature.Length)..]);
        payload.CopyTo(destination[payloadAt..]);
        return payloadAt + payload.Length;
    }

    /// <summary>
    /// Verifies an envelope of up to 64 KiB. The payload stays raw bytes: its reader has to
    /// verify it.
    /// </summary>
    public static VerifyError TryRead(ReadOnlySpan<byte> bytes, out EnvelopeView view) =>
        TryRead(bytes, VerifyLimits.OfSize(ProtocolLimits.MessageBytesMax), out view);

    /// <summary>Verifies an envelope within <paramref name="limits"/>.</summary>
    public static VerifyError TryRead(ReadOnlySpan<byte> bytes, VerifyLimits limits, out EnvelopeView view)
    {
        view = default;
        if (bytes.Length > limits.SizeBytesMax)
            return VerifyError.TooLarge;
        if (bytes.Length < Header.SizeBytes)
            return VerifyError.TooSmall;
        var fields = (EnvelopeFields)Header.Read(bytes).Flags;
        // The size of an unknown field is unknown too, and with it the start of the payload.
        if (fields >= EnvelopeFields.Payload)
            return VerifyError.OffsetOutOfBounds;
        if (bytes.Length < EnvelopeView.StartOf(EnvelopeFields.Payload, fields))
            return VerifyError.TooSmall;
        view = new EnvelopeView(bytes);
        return VerifyError.None;
    }

    /// <summary>Decrements the TTL of a verified envelope in place. Returns false if it is 0.</summary>
    /// <remarks>The TTL is not covered by the signature.</remarks>
    public static bool TryDecrementTtl(Span<byte> envelope)
    {
        if (envelope[TtlOffset] == 0)
            return false;
        envelope[TtlOffset]--;
        return true;
    }
}
