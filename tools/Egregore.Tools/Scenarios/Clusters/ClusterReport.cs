using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Egregore.Scenarios.Clusters;

/// <summary>Reports a cluster's first bottleneck and its cost per player.</summary>
/// <param name="Settings">The settings of the runs.</param>
/// <param name="Days">One result per run.</param>
public sealed record ClusterReport(ClusterSettings Settings, IReadOnlyList<ClusterDay> Days)
{
    private static readonly (string Name, Func<ClusterDay, double> Of)[] s_parts =
    [
        ("busiest node's processors", day => day.Cpu),
        ("busiest node's memory", day => day.Memory),
        ("busiest node's line", day => day.Network),
        ("busiest world's thread", day => day.World),
        ("databases' commits", day => day.Database),
    ];

    /// <summary>The resource that runs out first as the player count grows, and the count at which it does.</summary>
    public (string What, double Players) BreaksFirst()
    {
        (var name, var of) = s_parts.MaxBy(part => Days.Max(part.Of));
        return (name, Settings.Players / Days.Max(of));
    }

    /// <summary>
    /// The monthly cost of a player who plays two hours a day. It assumes enough machines for the load, with a third to
    /// spare, all paid for around the clock.
    /// </summary>
    public double MonthlyPrice()
    {
        const double DaysAMonth = 30.4;
        const double HoursADay = 2;
        const double Spare = 0.75;
        var inUse = Days.Max(day => Math.Max(day.Cpu, Math.Max(day.Memory, day.Network)));
        var nodes = Math.Max(2, Settings.Nodes * inUse / Spare);
        var databases = Math.Max(1, Settings.Databases * Days.Max(day => day.Database) / Spare);
        var month =
            (Math.Ceiling(nodes) * Settings.NodePrice)
            + (Math.Ceiling(databases) * Settings.DatabasePrice)
            + (Days.Average(day => day.Gigabytes) * DaysAMonth * Settings.TrafficPrice);
        return month / (Days.Average(day => day.Players) * 24 / HoursADay);
    }

    /// <summary>Formats the report as one line of JSON.</summary>
    public string ToJsonLine()
    {
        var (bottleneck, players) = BreaksFirst();
        return JsonSerializer.Serialize(
            new
            {
                players = Settings.Players,
                cpu = Days.Max(day => day.Cpu),
                memory = Days.Max(day => day.Memory),
                network = Days.Max(day => day.Network),
                world = Days.Max(day => day.World),
                database = Days.Max(day => day.Database),
                recovery_s = Days.Max(day => day.RecoverySeconds),
                breaks_first = bottleneck,
                breaks_at_players = Math.Round(players),
                player_month = Math.Round(MonthlyPrice(), 5),
                command = Settings.ToCommandLine(),
            }
        );
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{Settings.Players:N0} players at the busiest hour, ");
        text.AppendLine(CultureInfo.InvariantCulture, $"{Settings.Worlds:N0} worlds on {Settings.Nodes:N0} nodes");
        foreach ((var name, var of) in s_parts)
            Line(name, Days.Max(of), "P0");
        Line("pause after a failure, s", Days.Max(day => day.RecoverySeconds), "0.0");
        Line("a player's price a month", MonthlyPrice(), "0.0000");
        var (bottleneck, players) = BreaksFirst();
        text.AppendLine(CultureInfo.InvariantCulture, $"the {bottleneck} break first, at {players:N0} players");
        return text.Append(Settings.ToCommandLine()).ToString();

        void Line(string name, double value, string format) =>
            text.AppendLine($"{name, -30}{value.ToString(format, CultureInfo.InvariantCulture), 12}");
    }
}
