using System.Collections.Concurrent;
using Egregore.World.Zones;

namespace Egregore.Server.Core.Zones;

/// <summary>
/// Knows which zones have been opened. A camera can be anywhere, so it may only lead to these: otherwise a spectator
/// could fill the disk with journals. Any other zone has no rows to show.
/// </summary>
/// <remarks>Belongs to the world's loop. The transport answers on any thread.</remarks>
internal sealed class ExistingZones(IZoneTransport transport)
{
    /// <summary>At most this many zones are looked up in an interval, however many cameras move.</summary>
    private const int LookupsMax = 32;
    private const int IntervalMs = 2_000;

    // Zones are never deleted, so this is bounded by what the game has stored.
    private readonly ConcurrentDictionary<ZoneId, bool> _existing = new() { [default] = true };
    private readonly HashSet<ZoneId> _asked = [];
    private long _interval;

    /// <summary>False until the transport has confirmed the zone, so ask again later.</summary>
    public bool Contains(ZoneId zone, long nowMs)
    {
        if (_existing.ContainsKey(zone))
            return true;
        if (nowMs / IntervalMs != _interval)
            _asked.Clear();
        _interval = nowMs / IntervalMs;
        if (_asked.Count < LookupsMax && _asked.Add(zone))
            LookUp(zone);
        return false;
    }

    private void LookUp(ZoneId zone) => transport.CheckExists(zone, exists =>
        {
            if (exists)
                _existing[zone] = true;
        });
}
