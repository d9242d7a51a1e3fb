using System.Security.Cryptography;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Identity;

namespace Egregore.Server.Rooms;

/// <summary>
/// Saves as files. Operators get plain ones. Players get sealed ones, since a save has every hidden and private row.
/// <code>
/// plain:  "egregore save 1\n" | SaveFile
/// sealed: "egregore sealed save 1\n" | nonce 12 | tag 16 | SaveFile, encrypted with AES-256-GCM
/// </code>
/// </summary>
internal sealed class SaveFormat(ServerOptions options)
{
    /// <summary>An upper bound on the bytes that the file format adds to a save.</summary>
    public const int OverheadBytes = 64;

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    // Derived from the key that all nodes share, and that backups hold.
    private readonly Lazy<byte[]> _key = new(() =>
    {
        using var key = SigningKey.Load(options);
        return HKDF.DeriveKey(HashAlgorithmName.SHA256, key.ExportPrivateKey(), 32, info: SealedLine.ToArray());
    });

    private static ReadOnlySpan<byte> SealedLine => "egregore sealed save 1\n"u8;

    public static byte[] Plain(ReadOnlySpan<byte> save) => [.. SaveImage.PlainLine, .. save];

    public byte[] Seal(ReadOnlySpan<byte> save)
    {
        var file = new byte[SealedLine.Length + NonceBytes + TagBytes + save.Length];
        SealedLine.CopyTo(file);
        var rest = file.AsSpan(SealedLine.Length);
        RandomNumberGenerator.Fill(rest[..NonceBytes]);
        using var aes = new AesGcm(_key.Value, TagBytes);
        aes.Encrypt(rest[..NonceBytes], save, rest[(NonceBytes + TagBytes)..], rest.Slice(NonceBytes, TagBytes));
        return file;
    }

    /// <param name="file">Untrusted. A sealed file is authenticated before it is parsed.</param>
    /// <param name="acceptsPlain">Whether it comes from an operator.</param>
    /// <exception cref="InvalidDataException">It is not such a file. The message is for the player.</exception>
    public SaveFile Read(ReadOnlySpan<byte> file, bool acceptsPlain)
    {
        var save =
            file.StartsWith(SealedLine) && file.Length >= SealedLine.Length + NonceBytes + TagBytes
                ? Unseal(file[SealedLine.Length..])
            : !file.StartsWith(SaveImage.PlainLine) ? throw new InvalidDataException("This file is not a saved room.")
            : acceptsPlain ? file[SaveImage.PlainLine.Length..].ToArray()
            : throw new InvalidDataException("This save is not sealed, so only the server's operator can load it.");
        return SaveFile.TryRead(save, out var read) == VerifyError.None
            ? read!
            : throw new InvalidDataException("This save is damaged.");
    }

    private byte[] Unseal(ReadOnlySpan<byte> rest)
    {
        var save = new byte[rest.Length - NonceBytes - TagBytes];
        using var aes = new AesGcm(_key.Value, TagBytes);
        try
        {
            aes.Decrypt(rest[..NonceBytes], rest[(NonceBytes + TagBytes)..], rest.Slice(NonceBytes, TagBytes), save);
            return save;
        }
        catch (AuthenticationTagMismatchException)
        {
            throw new InvalidDataException("This save was changed, or comes from another server.");
        }
    }
}
