using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Egregore.Scenarios.Clusters;

/// <summary>The same days under both authorities: what breaks first, and what a player costs.</summary>
/// <param name="Settings">Of the runs.</param>
/// <param name="Server">Days in which truth decides each step.</param>
/// <param name="Hybrid">Days in which peers carry movement.</param>
public sealed record ClusterReport(
    ClusterSettings Settings,
    IReadOnlyList<ClusterDay> Server,
    IReadOnlyList<ClusterDay> Hybrid
)
{
    private static readonly (string Name, Func<ClusterDay, double> Of)[] s_parts =
    [
        ("busiest node's processors", day => day.Cpu),
        ("busiest node's memory", day => day.Memory),
        ("busiest node's line", day => day.Network),
        ("busiest world's thread", day => day.World),
        ("databases' commits", day => day.Database),
    ];

    /// <summary>What is used up first as players become more, and with how many.</summary>
    public (string What, double Players) BreaksFirst(IReadOnlyList<ClusterDay> days)
    {
        (var name, var of) = s_parts.MaxBy(part => days.Max(part.Of));
        return (name, Settings.Players / days.Max(of));
    }

    /// <summary>
    /// What somebody costs who plays two hours a day, a month. Machines are paid for day and night, and as many as the
    /// load needs, with a third to spare.
    /// </summary>
    public double MonthlyPrice(IReadOnlyList<ClusterDay> days)
    {
        const double Days = 30.4;
        const double HoursADay = 2;
        const double Spare = 0.75;
        var inUse = days.Max(day => Math.Max(day.Cpu, Math.Max(day.Memory, day.Network)));
        var nodes = Math.Max(2, Settings.Nodes * inUse / Spare);
        var databases = Math.Max(1, Settings.Databases * days.Max(day => day.Database) / Spare);
        var month =
            (Math.Ceiling(nodes) * Settings.NodePrice)
            + (Math.Ceiling(databases) * Settings.DatabasePrice)
            + (days.Average(day => day.Gigabytes) * Days * Settings.TrafficPrice);
        return month / (days.Average(day => day.Players) * 24 / HoursADay);
    }

    /// <summary>A line for programs.</summary>
    public string ToJsonLine() =>
        JsonSerializer.Serialize(
            new
            {
                players = Settings.Players,
                server = Figures(Server),
                hybrid = Figures(Hybrid),
                command = Settings.ToCommandLine(),
            }
        );

    private object Figures(IReadOnlyList<ClusterDay> days)
    {
        var (what, players) = BreaksFirst(days);
        return new
        {
            cpu = days.Max(day => day.Cpu),
            memory = days.Max(day => day.Memory),
            network = days.Max(day => day.Network),
            world = days.Max(day => day.World),
            database = days.Max(day => day.Database),
            recovery_s = days.Max(day => day.RecoverySeconds),
            breaks_first = what,
            breaks_at_players = Math.Round(players),
            player_month = Math.Round(MonthlyPrice(days), 5),
        };
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{Settings.Players:N0} players at the busiest hour, ");
        text.AppendLine(CultureInfo.InvariantCulture, $"{Settings.Worlds:N0} worlds on {Settings.Nodes:N0} nodes");
        text.AppendLine(CultureInfo.InvariantCulture, $"{"in use", -30}{"server", 12}{"hybrid", 12}");
        foreach ((var name, var of) in s_parts)
            Line(text, name, Server.Max(of), Hybrid.Max(of), "P0");
        Line(text, "pause after a failure, s", Longest(Server), Longest(Hybrid), "0.0");
        Line(text, "a player's price a month", MonthlyPrice(Server), MonthlyPrice(Hybrid), "0.0000");
        foreach (
            (var authority, var days) in (ReadOnlySpan<(string, IReadOnlyList<ClusterDay>)>)
                [("server", Server), ("hybrid", Hybrid)]
        )
        {
            (var what, var players) = BreaksFirst(days);
            text.AppendLine(
                CultureInfo.InvariantCulture,
                $"{authority}: the {what} break first, at {players:N0} players"
            );
        }

        return text.Append(Settings.ToCommandLine()).ToString();
    }

    private static double Longest(IReadOnlyList<ClusterDay> days) => days.Max(day => day.RecoverySeconds);

    private static void Line(StringBuilder text, string name, double server, double hybrid, string format) =>
        text.AppendLine(
            $"{name, -30}{server.ToString(format, CultureInfo.InvariantCulture), 12}"
                + $"{hybrid.ToString(format, CultureInfo.InvariantCulture), 12}"
        );
}
