using System.Security.Cryptography;
using System.Text;

namespace Egregore.Server.Core.Identity;

/// <summary>A player's login for the TURN servers.</summary>
internal readonly record struct TurnLogin(string Username, string Password)
{
    /// <summary>
    /// The lifetime of a login, which is renewed at half that time. Open connections do not need a new one.
    /// </summary>
    public const int LifetimeSeconds = 3_600;

    /// <summary>A temporary login if the server has a secret, and otherwise its fixed one.</summary>
    public static TurnLogin Of(PeerId peer, AuthorityOptions options, long nowMs) =>
        options.TurnSecret.Length == 0
            ? new TurnLogin(options.TurnUsername, options.TurnPassword)
            : Of(peer, options.TurnSecret, (nowMs / 1000) + LifetimeSeconds);

    /// <summary>
    /// A temporary login: the user name holds the expiry, and the password signs it with the shared secret
    /// (draft-uberti-behave-turn-rest-00, coturn's <c>use-auth-secret</c>).
    /// </summary>
    /// <param name="peer">The player.</param>
    /// <param name="secret">Shared with the TURN server.</param>
    /// <param name="expires">Seconds since the Unix epoch.</param>
    public static TurnLogin Of(PeerId peer, string secret, long expires)
    {
        var username = $"{expires}:{peer}";
        // The draft specifies SHA-1, which is secure in an HMAC.
        var mac = HMACSHA1.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(username));
        return new TurnLogin(username, Convert.ToBase64String(mac));
    }
}
