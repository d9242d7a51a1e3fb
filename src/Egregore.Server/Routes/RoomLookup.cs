using Egregore.Protocol;
using Egregore.Server.Api;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Regions;
using Egregore.Server.Rooms;

namespace Egregore.Server.Routes;

/// <summary>Charges a client's address for guessing codes and for waking rooms. Thread-safe.</summary>
internal sealed class RoomLookup(RateLimits limits, RoomLocator? locator = null)
{
    /// <summary>
    /// What it costs to open a room's journal and run its world for a moment; see <see cref="RouteLimits"/>.
    /// </summary>
    public const int WakeCost = 300;

    /// <inheritdoc cref="RoomLocator.FindElsewhereAsync"/>
    public async Task<Region?> FindRegionAsync(string name) =>
        locator is null ? null : await locator.FindElsewhereAsync(name);

    /// <summary>Looks a room up, and limits the wrong codes that an address tries. Every route has to use it.</summary>
    public async Task<RoomRefusal> FindAsync(string name, string address, Func<Task<RoomRefusal>> find)
    {
        if (await FindRegionAsync(name) is not null)
            return RoomRefusal.OtherRegion;
        if (!RoomNames.IsPrivate(name) && !RoomNames.IsForMatch(name))
            return await find();
        if (!limits.MayTryCode(address))
        {
            ServerMeter.Refused(RefusalCode.RateLimited);
            return RoomRefusal.RateLimited;
        }

        var refusal = await find();
        // A node knows only its own rooms, so a socket at the wrong node counts as a wrong code.
        if (refusal is RoomRefusal.Unknown or RoomRefusal.Elsewhere)
            limits.CountWrongCode(address);
        return refusal;
    }

    /// <summary>Waits until an address has paid for waking a room. False: refuse the request.</summary>
    public Task<bool> TryPayForWakeAsync(string address, CancellationToken cancel) =>
        limits.TryPayAsync(address, WakeCost, cancel);
}
