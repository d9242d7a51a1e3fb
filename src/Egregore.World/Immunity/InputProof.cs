using System.Buffers.Binary;
using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World.Immunity;

/// <summary>Whether a device's signature counts as a player's.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public delegate bool SignsFor(PeerId device, PeerId player);

/// <inheritdoc cref="ISigningKey.Verify"/>
internal delegate bool VerifySignature(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature);

/// <summary>
/// A player signs the inputs that it sends to its peers. They prove an offence if the player sent the server different
/// inputs for the same ticks. It does not matter who submits the proof.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class InputProof
{
    /// <summary>The maximum size of a <see cref="SignedInputs"/> message, in bytes.</summary>
    public const int BytesMax = 16 * 1024;

    /// <summary>Returns the bytes that the signature covers.</summary>
    public static byte[] SigningBytes(SignedInputs inputs)
    {
        Span<byte> numbers = stackalloc byte[sizeof(uint) + sizeof(long)];
        BinaryPrimitives.WriteUInt32LittleEndian(numbers, inputs.ConnectionId);
        BinaryPrimitives.WriteInt64LittleEndian(numbers[4..], inputs.LastTick);
        return [.. "egregore/inputs/1"u8, .. numbers, .. inputs.Inputs.Span];
    }

    /// <summary>Reads untrusted bytes, without verifying the signature. Null if they are malformed.</summary>
    public static SignedInputs? Read(ReadOnlySpan<byte> message) =>
        message.Length <= BytesMax
        && SignedInputs.TryRead(message, out var inputs) == VerifyError.None
        && PlayerKeys.IsWellFormed(inputs!.PublicKey.Span)
        && inputs.Signature.Length == EnvelopeCodec.SignatureBytes
        && inputs.LastTick is > 0 and < 1L << 40
            ? inputs
            : null;

    /// <summary>The player who has signed inputs; null if the signature is wrong or does not count.</summary>
    public static PeerId? SignerOf(SignedInputs inputs, SignsFor signsFor) =>
        SignerOf(inputs, signsFor, EcdsaP256.Verify);

    internal static PeerId? SignerOf(SignedInputs inputs, SignsFor signsFor, VerifySignature verify)
    {
        var key = inputs.PublicKey.Span;
        var player = PeerId.FromPublicKey(key);
        return
            signsFor(PlayerKeys.DeviceOf(key), player)
            && verify(PlayerKeys.Point(key), SigningBytes(inputs), inputs.Signature.Span)
            ? player
            : null;
    }
}
