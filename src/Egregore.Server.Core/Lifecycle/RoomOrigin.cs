using System.Security.Cryptography;
using System.Text;
using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>
/// What a room stores in place of its creator's address, so that one site cannot crowd out the others: <c>#</c> and the
/// first 16 bits of the site's SHA-256. About 65,000 IPv4 addresses have the same value, so it names none of them.
/// </summary>
public static class RoomOrigin
{
    /// <summary>An address's origin. An origin, an empty text and the server's address stay as they are.</summary>
    public static string Of(string address)
    {
        if (address is "" or StoredRoom.ServerAddress or ['#', ..])
            return address;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{AddressPrefix.SiteOf(address)}"));
        return $"#{Convert.ToHexStringLower(hash, 0, 2)}";
    }
}
