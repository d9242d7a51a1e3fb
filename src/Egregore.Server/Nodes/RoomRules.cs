using Egregore.Server.Core.Routing;
using Egregore.Server.Rooms;

namespace Egregore.Server.Nodes;

/// <summary>The rules by which a single server shares and wakes rooms, for a cluster that has to do the same.</summary>
public static class RoomRules
{
    /// <summary>The address of the rooms that the server's own code creates.</summary>
    public const string ServerAddress = GameRoom.ServerAddress;

    /// <summary>How many rooms an address can always create, however few are free.</summary>
    public const int AlwaysGranted = AddressSlots.AlwaysGranted;

    /// <summary>How many characters of an IPv6 address name its /48.</summary>
    public const int SiteLength = AddressPrefix.Length48;

    /// <summary>How long before its alarm a room is started, in milliseconds.</summary>
    public const int WakeEarlyMs = GameRoom.WakeEarlyMs;

    /// <summary>The networks that an address belongs to, each with its quota as a multiple of one host's.</summary>
    public static IEnumerable<(string Prefix, double Weight)> NetworksOf(string address)
    {
        foreach (var network in AddressPrefix.Of(address))
            yield return (network.ToString(), network.Weight);
    }
}
