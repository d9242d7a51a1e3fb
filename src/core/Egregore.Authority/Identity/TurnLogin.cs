using System.Security.Cryptography;
using System.Text;
using Egregore.Wire;

namespace Egregore.Authority.Identity;

/// <summary>A player's login for the TURN servers.</summary>
internal readonly record struct TurnLogin(string Username, string Password)
{
    /// <summary>
    /// One that expires: the server's name for it says when, and the secret that both share signs it
    /// (draft-uberti-behave-turn-rest-00, coturn's <c>use-auth-secret</c>).
    /// </summary>
    /// <param name="peer">The player.</param>
    /// <param name="secret">Shared with the TURN server.</param>
    /// <param name="expires">Seconds since the Unix epoch.</param>
    public static TurnLogin Of(PeerId peer, string secret, long expires)
    {
        var username = $"{expires}:{peer}";
        // The draft has SHA-1, which is sound in an HMAC.
#pragma warning disable CA5350
        var mac = HMACSHA1.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(username));
#pragma warning restore CA5350
        return new TurnLogin(username, Convert.ToBase64String(mac));
    }
}
