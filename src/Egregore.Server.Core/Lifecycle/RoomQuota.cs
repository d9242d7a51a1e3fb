using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>
/// Decides who may create a room. A player has a share of the stored rooms, and an address a rate of new ones, since
/// keys are free. No room is ever deleted to make space. Thread-safe.
/// </summary>
internal sealed class RoomQuota(IRoomStore store, AuthorityOptions options, TimeProvider time)
{
    private const double HourSeconds = 3_600;
    private const double DaySeconds = 24 * HourSeconds;
    private const int WarningPercent = 70;

    private readonly AddressRate _rooms = new(options.RoomsPerAddressMax / DaySeconds, DaySeconds, time);

    // Matches end by themselves.
    private readonly AddressRate _matches = new(options.RoomsPerAddressMax / HourSeconds, HourSeconds, time);

    /// <summary>A warning for the operator; null while there is enough space for new rooms.</summary>
    public string? Warning =>
        store.CountPerNode is > 0 and var count && 100 * count >= WarningPercent * (long)options.RoomsMax
            ? $"{count} of {options.RoomsMax} rooms are in use. At the limit, new rooms are refused. Raise RoomsMax, "
                + "or set RoomKeepMinutes in the game."
            : null;

    /// <summary>Charges an address for a new room. False: it may not create one now.</summary>
    public bool TryTake(string name, string address)
    {
        var count = store.CountPerNode;
        var free = options.RoomsMax - count;
        if (free <= 0 || address == StoredRoom.ServerAddress)
            return free > 0;
        // Alone, an address takes at most half, as with connections. Before that, nobody needs to be counted.
        var isCrowding =
            count >= free && store.CountOfOrigin(RoomOrigin.Of(address)) >= Math.Max(free, AddressSlots.AlwaysGranted);
        return !isCrowding && (RoomNames.IsForMatch(name) ? _matches : _rooms).TryTake(address);
    }

    /// <summary>Whether a player may be the first in a new room. It does not block.</summary>
    public bool HasShare(PeerId player) => store.CountOf(player) < options.RoomsPerPlayerMax;
}
