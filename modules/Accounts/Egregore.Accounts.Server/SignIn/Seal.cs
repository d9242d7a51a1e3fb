using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Egregore.Server.Core.Identity;
using Microsoft.AspNetCore.DataProtection;

namespace Egregore.Accounts.Server.SignIn;

/// <summary>
/// Encrypts and authenticates the state of a sign-in that a browser carries between two requests (AES-GCM). The key
/// derives from a login key and the purposes, so a sign-in may end on another node.
/// </summary>
internal sealed class Seal(LoginKeys keys, string purposes = "accounts") : IDataProtector
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>The maximum lifetime of a sealed state: the time that a player has at an OpenID provider.</summary>
    private const int LifetimeMs = 15 * 60_000;

    public IDataProtector CreateProtector(string purpose) => For(purpose);

    /// <summary>Derives a seal for one purpose. Seals for other purposes reject its output.</summary>
    public Seal For(string purpose) => new(keys, $"{purposes}\n{purpose}");

    public byte[] Protect(byte[] plaintext)
    {
        var (nonce, tag) = (RandomNumberGenerator.GetBytes(NonceBytes), new byte[TagBytes]);
        var cipher = new byte[plaintext.Length];
        using var aes = CipherOf(keys.Current);
        aes.Encrypt(nonce, plaintext, cipher, tag);
        return [.. nonce, .. tag, .. cipher];
    }

    public byte[] Unprotect(byte[] protectedData)
    {
        const int Head = NonceBytes + TagBytes;
        if (protectedData.Length < Head)
            throw new CryptographicException("The sealed text is too short.");
        var plain = new byte[protectedData.Length - Head];
        foreach (var key in keys.Accepted(LifetimeMs))
        {
            try
            {
                using var aes = CipherOf(key);
                aes.Decrypt(protectedData[..NonceBytes], protectedData[Head..], protectedData[NonceBytes..Head], plain);
                return plain;
            }
            catch (AuthenticationTagMismatchException)
            {
                // It may have been sealed with an older key.
            }
        }

        throw new CryptographicException("The text was not sealed here, or not for this purpose.");
    }

    /// <summary>Seals a value with an expiry time, and returns it as base64url.</summary>
    public string Close<T>(T value, long endsMs) =>
        Base64Url.EncodeToString(Protect(JsonSerializer.SerializeToUtf8Bytes(new Sealed<T>(value, endsMs))));

    /// <exception cref="AccountRefusal">The text is forged or has expired.</exception>
    public Sealed<T> Open<T>(string? text, long nowMs)
    {
        try
        {
            var opened = JsonSerializer.Deserialize<Sealed<T>>(Unprotect(Base64Url.DecodeFromChars(text)))!;
            return opened.EndsMs > nowMs
                ? opened
                : throw AccountRefusal.Failed("The sign-in took too long. Try again.");
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            throw AccountRefusal.Failed("This sign-in did not begin here. Try again.");
        }
    }

    private AesGcm CipherOf(ReadOnlyMemory<byte> key) =>
        new(HMACSHA256.HashData(key.Span, Encoding.UTF8.GetBytes(purposes)), TagBytes);
}

internal sealed record Sealed<T>(T Value, long EndsMs);
