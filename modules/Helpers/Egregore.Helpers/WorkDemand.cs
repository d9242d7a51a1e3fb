using Egregore.World.Zones;

namespace Egregore.Helpers;

/// <summary>A world that wants help.</summary>
/// <param name="Name">Its name. Private rooms and matches are counted together, as <c>other rooms</c>.</param>
/// <param name="TasksPerMinute">In the last full minute, or in this one if that is more.</param>
internal sealed record WantedHelp(string Name, long TasksPerMinute);

/// <summary>Counts the tasks of each world. Used under the coordinator's lock.</summary>
internal sealed class WorkDemand(string mainName)
{
    private const string Others = "other rooms";
    private const int WorldsMax = 4_096;

    private Dictionary<string, long> _current = [];
    private Dictionary<string, long> _last = [];
    private long _minute;

    public void Count(string? world, long nowMs)
    {
        Advance(nowMs);
        var name =
            world is null ? Others
            : _current.ContainsKey(world) ? world
            : world == "" || world == mainName || ZoneId.TryParse(world, out _) ? mainName
            : _current.Count < WorldsMax ? world
            : Others;
        _current[name] = _current.GetValueOrDefault(name) + 1;
    }

    /// <summary>The busiest first. A room that is not public at the moment counts among the others.</summary>
    public List<WantedHelp> List(IReadOnlySet<string> publicRooms, long nowMs)
    {
        Advance(nowMs);
        return
        [
            .. _current
                .Keys.Union(_last.Keys)
                .GroupBy(name => name == mainName || publicRooms.Contains(name) ? name : Others)
                .Select(names => new WantedHelp(names.Key, names.Sum(RateOf)))
                .OrderByDescending(world => world.TasksPerMinute),
        ];

        long RateOf(string name) => Math.Max(_current.GetValueOrDefault(name), _last.GetValueOrDefault(name));
    }

    private void Advance(long nowMs)
    {
        var minute = nowMs / 60_000;
        if (minute != _minute)
            (_last, _current, _minute) = (minute == _minute + 1 ? _current : [], [], minute);
    }
}
