using Egregore.Server.Core.Telemetry;
using Egregore.Server.Sqlite;
using static Egregore.Server.Operations.ConsoleDatabase;

namespace Egregore.Server.Operations;

/// <summary>The load of all nodes over a period.</summary>
/// <param name="StepMs">The time between two points.</param>
/// <param name="Points">The oldest first.</param>
/// <param name="Bill">The cost of the period.</param>
internal sealed record HistoryReport(long StepMs, IReadOnlyList<HistoryPoint> Points, Bill Bill);

/// <summary>The means over one step, except for the errors, which are counted.</summary>
internal sealed record HistoryPoint(
    long TimeMs,
    double Players,
    double Rooms,
    long Errors,
    double TickMsMean,
    double TickMsMax,
    double BytesInPerSecond,
    double BytesOutPerSecond,
    double CpuPercent,
    double? DirectPercent
);

/// <summary>What the game's traffic and CPU time would cost at a typical cloud's list prices.</summary>
internal sealed record Bill(double PlayerHours, double GigabytesSent, double CoreHours)
{
    private const double DollarsPerGigabyte = 0.09;
    private const double DollarsPerCoreHour = 0.04;

    public double Dollars => (GigabytesSent * DollarsPerGigabyte) + (CoreHours * DollarsPerCoreHour);

    public double? DollarsPerPlayerHour => PlayerHours > 0 ? Dollars / PlayerHours : null;
}

/// <summary>
/// Stores the load of all nodes at three resolutions, as a round-robin database does, in about a thousand rows.
/// </summary>
internal sealed class LoadHistory(ConsoleDatabase database)
{
    public const long SampleMs = 10_000;

    /// <summary>How often each node looks for a finished sample to store.</summary>
    public const int RecordEveryMs = 2_000;

    private const long HourMs = 3_600_000;

    public static IReadOnlyDictionary<string, (long StepMs, long LengthMs)> Ranges { get; } =
        new Dictionary<string, (long, long)>
        {
            ["hour"] = (SampleMs, HourMs),
            ["day"] = (300_000, DayMs),
            ["month"] = (2 * HourMs, 30 * DayMs),
        };

    /// <summary>Adds this node's sample of the <see cref="SampleMs"/> from <paramref name="startMs"/>.</summary>
    public Task AddAsync(long startMs, NodeLoad node, Usage usage, long errors, long cpuMs) =>
        database.Sql.WriteAsync(sql =>
        {
            var (load, tickUs, tickUsMax) = (node.Load, (long)(usage.TickMs * 1_000), (long)(usage.TickMsMax * 1_000));
            foreach (var (stepMs, _) in Ranges.Values)
            {
                sql.Run(
                    $"""
                    INSERT INTO console_history AS h VALUES ({stepMs}, {startMs - (startMs % stepMs)}, {load.Players},
                      {node.Rooms}, {load.Links}, {load.DirectLinks}, {errors}, {usage.Ticks}, {tickUs}, {tickUsMax},
                      {usage.Traffic.BytesIn}, {usage.Traffic.BytesOut}, {cpuMs})
                    ON CONFLICT (step_ms, time_ms) DO UPDATE SET players = h.players + excluded.players,
                      rooms = h.rooms + excluded.rooms, links = h.links + excluded.links,
                      direct_links = h.direct_links + excluded.direct_links, errors = h.errors + excluded.errors,
                      ticks = h.ticks + excluded.ticks, tick_us = h.tick_us + excluded.tick_us,
                      tick_us_max = CASE WHEN h.tick_us_max > excluded.tick_us_max THEN h.tick_us_max
                        ELSE excluded.tick_us_max END,
                      bytes_in = h.bytes_in + excluded.bytes_in, bytes_out = h.bytes_out + excluded.bytes_out,
                      cpu_ms = h.cpu_ms + excluded.cpu_ms
                    """
                );
            }
        });

    /// <summary>A step without a row, in which the servers were idle or down, has zeros.</summary>
    public Task<HistoryReport> ReadAsync(long stepMs, long lengthMs) =>
        database.Sql.ReadAsync(sql =>
        {
            // The end of the last sample that all nodes have had time to store.
            var endMs = (sql.NowMs - (2 * RecordEveryMs)) / SampleMs * SampleMs;
            var startMs = (endMs - lengthMs + stepMs - 1) / stepMs * stepMs;
            var rows = sql.Rows<Row>(
                    $"""
                    SELECT time_ms, players, rooms, links, direct_links, errors, ticks, tick_us, tick_us_max, bytes_in,
                      bytes_out, cpu_ms
                    FROM console_history WHERE step_ms = {stepMs} AND time_ms >= {startMs} AND time_ms < {endMs}
                    """
                )
                .ToDictionary(row => row.TimeMs);
            List<HistoryPoint> points = [];
            for (var timeMs = startMs; timeMs < endMs; timeMs += stepMs)
            {
                var point = rows.GetValueOrDefault(timeMs)?.ToPoint(Math.Min(stepMs, endMs - timeMs));
                points.Add(point ?? new(timeMs, 0, 0, 0, 0, 0, 0, 0, 0, null));
            }

            var bill = new Bill(
                (double)rows.Values.Sum(row => row.Players) * SampleMs / HourMs,
                rows.Values.Sum(row => row.BytesOut) / 1e9,
                (double)rows.Values.Sum(row => row.CpuMs) / HourMs
            );
            return new HistoryReport(stepMs, points, bill);
        });

    public static void Trim(Sql sql)
    {
        foreach (var (stepMs, lengthMs) in Ranges.Values)
        {
            sql.Run(
                $"DELETE FROM console_history WHERE step_ms = {stepMs} AND time_ms < {sql.NowMs - lengthMs - stepMs}"
            );
        }
    }

    private sealed record Row(
        long TimeMs,
        long Players,
        long Rooms,
        long Links,
        long DirectLinks,
        long Errors,
        long Ticks,
        long TickUs,
        long TickUsMax,
        long BytesIn,
        long BytesOut,
        long CpuMs
    )
    {
        public HistoryPoint ToPoint(double ms) =>
            new(
                TimeMs,
                Math.Round(Players * SampleMs / ms, 1),
                Math.Round(Rooms * SampleMs / ms, 1),
                Errors,
                Math.Round(TickUs / 1e3 / Math.Max(1, Ticks), 3),
                TickUsMax / 1e3,
                Math.Round(1_000 * BytesIn / ms),
                Math.Round(1_000 * BytesOut / ms),
                Math.Round(100 * CpuMs / ms, 1),
                Links == 0 ? null : Math.Round(100.0 * DirectLinks / Links)
            );
    }
}
