using Egregore.Server.Core.Telemetry;
using Egregore.World.Zones;

namespace Egregore.Server.Core.Zones;

/// <summary>Reports a zone's load to the main world, which collects all zones for the console.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class ZoneLoad(LoadShedder shedder, ZoneId here, ZoneMessenger mail)
{
    private const int ReportEveryMs = 5_000;
    private const int ForgottenMs = 3 * ReportEveryMs;
    private const int ZonesShownMax = 200;

    private readonly Dictionary<ZoneId, (ZoneStatus Status, long AtMs)> _zones = [];
    private (LoadStep Step, int Players) _reported;
    private long _reportedMs;

    public LoadShedder Shedder => shedder;

    /// <summary>In the main world: the zones that are awake, by name; the busiest where there are too many.</summary>
    public IReadOnlyList<ZoneInfo> Zones =>
        [
            .. _zones
                .Select(zone => Describe(zone.Key, zone.Value.Status))
                .OrderBy(zone => zone.Name, StringComparer.Ordinal),
        ];

    /// <summary>Records the zone's load. Call it once a second.</summary>
    public void Report(int players, long nowMs)
    {
        var status = new ZoneStatus
        {
            Players = players,
            LoadPercent = shedder.LoadPercent,
            Step = (byte)shedder.Step,
            LagMs = shedder.LagMs,
        };
        if (here == default)
        {
            foreach (var (asleep, _) in _zones.Where(zone => nowMs - zone.Value.AtMs > ForgottenMs))
                _zones.Remove(asleep);
            Record(here, status, nowMs);
        }
        else if (_reported != (shedder.Step, players) || nowMs - _reportedMs >= ReportEveryMs)
        {
            (_reported, _reportedMs) = ((shedder.Step, players), nowMs);
            mail.Post(default, new ZoneMessage { Status = status }, (_, _) => { }, (_, _) => { });
        }
    }

    /// <summary>Records a zone's status.</summary>
    public void Record(ZoneId zone, ZoneStatus status, long nowMs)
    {
        _zones[zone] = (status, nowMs);
        if (_zones.Count > ZonesShownMax)
            _zones.Remove(_zones.MinBy(one => (one.Value.Status.Step, one.Value.Status.LoadPercent)).Key);
    }

    private static ZoneInfo Describe(ZoneId zone, ZoneStatus status) =>
        new(zone.ToString(), status.Players, status.LoadPercent, ((LoadStep)status.Step).ToString(), status.LagMs);
}
