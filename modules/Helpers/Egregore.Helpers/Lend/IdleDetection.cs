using System.Globalization;

namespace Egregore.Helpers.Lend;

/// <summary>
/// Detects whether the machine is needed for something else: other programs load its processors, or it runs on its
/// battery. It reads Linux's files, and never pauses where they are missing.
/// </summary>
/// <param name="proc">The folder /proc.</param>
/// <param name="power">The folder /sys/class/power_supply.</param>
/// <param name="busyShareMax">The share of the processors that other programs may use; 1 turns the check off.</param>
/// <param name="onBattery">Whether to keep working on battery power.</param>
internal sealed class IdleDetection(string proc, string power, double busyShareMax, bool onBattery)
{
    // Hysteresis: a pause ends only when the load is below this share of the limit.
    private const double ResumeShare = 0.7;

    private const int SuppliesMax = 32;
    private (long Busy, long Total, long Own)? _before;
    private bool _isLoaded;

    /// <summary>The other programs' share of the processors between the last two calls; null if unknown.</summary>
    public double? OthersShare { get; private set; }

    /// <summary>Returns why the helper should pause, or null. Call it about once a second.</summary>
    /// <param name="ownTicks">The processor time of this program and its workers so far, in clock ticks.</param>
    public string? PauseReason(long ownTicks)
    {
        if (!onBattery && Discharging() is { } supply)
            return $"on battery power ({supply})";
        if (busyShareMax >= 1)
            return null;
        Measure(ownTicks);
        _isLoaded = OthersShare > busyShareMax * (_isLoaded ? ResumeShare : 1);
        return _isLoaded
            ? $"other programs use {OthersShare:P0} of the processors; the limit is {busyShareMax:P0}"
            : null;
    }

    private void Measure(long ownTicks)
    {
        try
        {
            using var reader = new StreamReader(Path.Combine(proc, "stat"));
            // proc(5): user nice system idle iowait irq softirq steal.
            var fields = (reader.ReadLine() ?? "")
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Skip(1)
                .Take(8)
                .Select(text => long.Parse(text, CultureInfo.InvariantCulture))
                .ToArray();
            if (fields.Length < 5)
                return;
            var total = fields.Sum();
            var now = (Busy: total - fields[3] - fields[4], Total: total, Own: ownTicks);
            if (_before is { } before && now.Total > before.Total)
            {
                double others = now.Busy - before.Busy - Math.Max(0, now.Own - before.Own);
                OthersShare = Math.Clamp(others / (now.Total - before.Total), 0, 1);
            }

            _before = now;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            OthersShare = null;
        }
    }

    private string? Discharging()
    {
        try
        {
            foreach (var supply in Directory.EnumerateDirectories(power).Take(SuppliesMax))
            {
                if (
                    Read(supply, "type") == "Battery"
                    && Read(supply, "scope") != "Device"
                    && Read(supply, "status") == "Discharging"
                )
                {
                    return $"{Path.GetFileName(supply)}, {Read(supply, "capacity")} %";
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // This system does not report its power supplies.
        }

        return null;
    }

    private static string? Read(string supply, string name)
    {
        var path = Path.Combine(supply, name);
        return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
    }
}
