using System.Buffers.Binary;
using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>The bits of <see cref="Header.Flags"/>, in the order in which their fields follow the header.</summary>
[Flags]
internal enum EnvelopeFields : ushort
{
    Sender = 1,
    Target = 2,
    Time = 4,
    Signature = 8,

    /// <summary>Never set: the payload is always last.</summary>
    Payload = 16,
}

/// <summary>An envelope that <see cref="EnvelopeCodec"/> has verified. It reads the message in place.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct EnvelopeView
{
    private readonly ReadOnlySpan<byte> _bytes;

    internal EnvelopeView(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes;
        Header = Header.Read(bytes);
    }

    /// <summary>The kind, the sequence number and the TTL.</summary>
    public Header Header { get; }

    /// <summary>Whether it names a sender. Otherwise that is the peer at the other end of the link.</summary>
    public bool HasSender => Has(EnvelopeFields.Sender);

    /// <summary>Whether it names a target. Otherwise that is the receiving peer.</summary>
    public bool HasTarget => Has(EnvelopeFields.Target);

    /// <summary>Whether it is signed.</summary>
    public bool HasSignature => Has(EnvelopeFields.Signature);

    /// <summary>The sender that it names, or none.</summary>
    public PeerId Sender => HasSender ? PeerId.Read(From(EnvelopeFields.Sender)) : default;

    /// <summary>The target that it names, or none.</summary>
    public PeerId Target => HasTarget ? PeerId.Read(From(EnvelopeFields.Target)) : default;

    /// <summary>48 bits of the server's clock in milliseconds, then a 16-bit counter; 0 if it has no time.</summary>
    public ulong Time =>
        Has(EnvelopeFields.Time) ? BinaryPrimitives.ReadUInt64LittleEndian(From(EnvelopeFields.Time)) : 0;

    /// <summary>64 bytes, or none.</summary>
    public ReadOnlySpan<byte> Signature =>
        HasSignature ? From(EnvelopeFields.Signature)[..EnvelopeCodec.SignatureBytes] : [];

    /// <summary>The message itself, unverified.</summary>
    public ReadOnlySpan<byte> Payload => _bytes.IsEmpty ? [] : From(EnvelopeFields.Payload);

    /// <summary>The offset of a field in an envelope that has some optional fields, by default all.</summary>
    internal static int StartOf(EnvelopeFields field, EnvelopeFields present = EnvelopeFields.Payload - 1)
    {
        var before = present & (field - 1);
        return Header.SizeBytes
            + ((before & EnvelopeFields.Sender) != 0 ? PeerId.SizeBytes : 0)
            + ((before & EnvelopeFields.Target) != 0 ? PeerId.SizeBytes : 0)
            + ((before & EnvelopeFields.Time) != 0 ? sizeof(ulong) : 0)
            + ((before & EnvelopeFields.Signature) != 0 ? EnvelopeCodec.SignatureBytes : 0);
    }

    private bool Has(EnvelopeFields field) => (Header.Flags & (ushort)field) != 0;

    private ReadOnlySpan<byte> From(EnvelopeFields field) => _bytes[StartOf(field, (EnvelopeFields)Header.Flags)..];
}
