using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Sharing;

/// <summary>The bytes that the module's signatures cover, for clients and the server alike.</summary>
internal static class Signed
{
    /// <summary>How far ahead of the receiver's clock a message may be dated.</summary>
    public const int AheadMsMax = 60_000;

    public static byte[] Asset(ContentId id) => [.. "egregore/asset/1"u8, .. id.ToArray()];

    public static byte[] Bytes(Ballot ballot) =>
        [.. "egregore/ballot/1"u8, .. ballot.Proposal.Span, ballot.Yes ? (byte)1 : (byte)0];

    public static byte[] Bytes(AssetRating rating) =>
        [.. "egregore/review/1"u8, .. rating.AssetId.Span, rating.Stars, .. BitConverter.GetBytes(rating.Time)];

    public static byte[] Bytes(Roster roster) =>
        [.. "egregore/roster/1"u8, .. (roster with { Signature = default }).ToArray()];

    public static byte[] Bytes(ContestRecord record) =>
        [.. "egregore/contest/1"u8, .. (record with { Signature = default }).ToArray()];

    /// <summary>The unverified player id of a public key; null if the key or the signature is malformed.</summary>
    public static PeerId? Signer(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> signature) =>
        PlayerKeys.IsWellFormed(key.Span) && signature.Length == EnvelopeCodec.SignatureBytes
            ? PeerId.FromPublicKey(key.Span)
            : null;

    /// <summary>Verifies the author's signature. Objections and appeals have none.</summary>
    public static void Verify(this IClientModuleContext host, Proposal proposal, Action<bool> then)
    {
        if (proposal.Stage > 0)
            then(true);
        else
            host.Verify(proposal.PublicKey.Span, proposal.Signature.Span, Asset(proposal.AssetId()), then);
    }

    public static void Verify(this IClientModuleContext host, Ballot ballot, Action<bool> then) =>
        host.Verify(ballot.PublicKey.Span, ballot.Signature.Span, Bytes(ballot), then);

    public static ContentId AssetId(this Proposal proposal) => ContentId.Of(proposal.Asset.Span);

    public static byte[] Pack(this MessageBody body) => new ContentMessage { Body = body }.ToArray();

    /// <summary>The table in an untrusted message; null if it is malformed.</summary>
    public static object? Unpack(ReadOnlySpan<byte> message) =>
        ContentMessage.TryRead(message, out var read) == VerifyError.None ? read!.Body.Value : null;
}
