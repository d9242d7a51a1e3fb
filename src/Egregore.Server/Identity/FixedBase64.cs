using System.Buffers.Text;

namespace Egregore.Server.Identity;

/// <summary>Reads the keys, challenges and signatures in a client's requests.</summary>
internal static class FixedBase64
{
    /// <summary>Decodes base64url or base64. Fails unless the result fills the destination exactly.</summary>
    public static bool TryDecode(string? text, Span<byte> destination)
    {
        if (text is null || text.Length > 2 * destination.Length)
            return false;
        Span<byte> bytes = stackalloc byte[(2 * destination.Length) + 4];
        if (!Convert.TryFromBase64String(text, bytes, out var written) && !TryBase64Url(text, bytes, out written))
            return false;
        bytes[..Math.Min(written, destination.Length)].CopyTo(destination);
        return written == destination.Length;
    }

    private static bool TryBase64Url(string text, Span<byte> bytes, out int written)
    {
        written = 0;
        return Base64Url.IsValid(text) && Base64Url.TryDecodeFromChars(text, bytes, out written);
    }
}
