using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Telemetry;

/// <summary>Counts of messages and bytes.</summary>
internal readonly record struct Traffic(long MessagesIn, long MessagesOut, long BytesIn, long BytesOut)
{
    public static Traffic operator +(Traffic a, Traffic b) =>
        new(a.MessagesIn + b.MessagesIn, a.MessagesOut + b.MessagesOut, a.BytesIn + b.BytesIn, a.BytesOut + b.BytesOut);

    public static Traffic operator -(Traffic a, Traffic b) =>
        new(a.MessagesIn - b.MessagesIn, a.MessagesOut - b.MessagesOut, a.BytesIn - b.BytesIn, a.BytesOut - b.BytesOut);

    public static Traffic Of(Connection connection) =>
        new(
            connection.MessagesReceived,
            connection.MessagesSent,
            connection.BytesReceived + (connection.Datagrams?.BytesReceived ?? 0),
            connection.BytesSent + (connection.Datagrams?.BytesSent ?? 0)
        );
}

/// <summary>What worlds have used in some period.</summary>
internal readonly record struct Usage(Traffic Traffic, long Ticks, double TickMs, double TickMsMax)
{
    public static Usage operator +(Usage a, Usage b) =>
        new(a.Traffic + b.Traffic, a.Ticks + b.Ticks, a.TickMs + b.TickMs, Math.Max(a.TickMsMax, b.TickMsMax));
}
