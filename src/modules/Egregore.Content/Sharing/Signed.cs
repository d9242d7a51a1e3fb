using Egregore.Wire;

namespace Egregore.Content.Sharing;

/// <summary>What the module's signatures cover, for clients and the server alike.</summary>
internal static class Signed
{
    /// <summary>How far ahead of the receiver's clock a message may be dated.</summary>
    public const int AheadMsMax = 60_000;

    public static byte[] Asset(ContentId id) => [.. "egregore/asset/1"u8, .. id.ToArray()];

    public static byte[] Bytes(Roster roster) =>
        [.. "egregore/roster/1"u8, .. (roster with { Signature = default }).ToArray()];

    public static byte[] Bytes(ContestRecord record) =>
        [.. "egregore/contest/1"u8, .. (record with { Signature = default }).ToArray()];

    /// <summary>The unverified player id of a public key; null if the key or the signature is malformed.</summary>
    public static PeerId? Signer(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> signature) =>
        PlayerKeys.IsWellFormed(key.Span) && signature.Length == EnvelopeCodec.SignatureBytes
            ? PeerId.FromPublicKey(key.Span)
            : null;

    public static byte[] Pack(this Word word) => new Letter { Word = word }.ToArray();
}
