using System.Text.RegularExpressions;

namespace Egregore.Server.Core;

/// <summary>
/// Addresses of ICE servers, as RFC 7064 and RFC 7065 write them. One invalid address keeps a browser from opening any
/// direct link, so the server validates them at the start.
/// </summary>
internal static partial class IceAddress
{
    /// <summary>Why an address is invalid, or null.</summary>
    public static string? Problem(string address, bool hasTurnLogin)
    {
        var parts = Form().Match(address);
        if (
            !parts.Success
            || Uri.CheckHostName(parts.Groups["host"].Value) == UriHostNameType.Unknown
            || (parts.Groups["port"] is { Success: true, Value: var port } && int.Parse(port) is 0 or > ushort.MaxValue)
        )
        {
            return $"IceServers (--ice) contains '{address}'; an address must be stun:HOST[:PORT] or turn:HOST[:PORT]";
        }

        return address.StartsWith("turn", StringComparison.Ordinal) && !hasTurnLogin
            ? $"IceServers (--ice) contains '{address}'; a TURN server needs --turn-secret FILE or "
                + "--turn-user NAME:PASSWORD"
            : null;
    }

    [GeneratedRegex(
        @"^(stuns?:(?<host>[^:/?@\s]+|\[[0-9a-fA-F:.]+\])(:(?<port>\d{1,5}))?"
            + @"|turns?:(?<host>[^:/?@\s]+|\[[0-9a-fA-F:.]+\])(:(?<port>\d{1,5}))?(\?transport=(udp|tcp))?)$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant
    )]
    private static partial Regex Form();
}
