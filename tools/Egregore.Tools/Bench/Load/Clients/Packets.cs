namespace Egregore.Tools.Bench.Load;

/// <summary>A number of datagrams or TLS records, and their bytes with DTLS or TLS but no lower headers.</summary>
internal readonly record struct Packets(long Count, long Bytes)
{
    public long MeanBytes => Bytes / Math.Max(1, Count);

    public static Packets operator +(Packets a, Packets b) => new(a.Count + b.Count, a.Bytes + b.Bytes);

    public static Packets operator -(Packets a, Packets b) => new(a.Count - b.Count, a.Bytes - b.Bytes);

    public Packets With(int bytes) => new(Count + 1, Bytes + bytes);
}

/// <summary>What clients have received (down) and sent (up).</summary>
internal readonly record struct Traffic(
    Packets DatagramsDown,
    Packets DatagramsUp,
    Packets RecordsDown,
    Packets RecordsUp
)
{
    public static Traffic operator +(Traffic a, Traffic b) =>
        new(
            a.DatagramsDown + b.DatagramsDown,
            a.DatagramsUp + b.DatagramsUp,
            a.RecordsDown + b.RecordsDown,
            a.RecordsUp + b.RecordsUp
        );

    public static Traffic operator -(Traffic a, Traffic b) =>
        new(
            a.DatagramsDown - b.DatagramsDown,
            a.DatagramsUp - b.DatagramsUp,
            a.RecordsDown - b.RecordsDown,
            a.RecordsUp - b.RecordsUp
        );
}
