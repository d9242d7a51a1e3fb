namespace Egregore.Crdt;

/// <summary>Last writer wins: the later write, or the higher writer if the times are equal.</summary>
/// <remarks>Johnson, Thomas: The Maintenance of Duplicate Databases (RFC 677, 1975).</remarks>
internal static class LwwOrder
{
    public static bool Wins(HlcTimestamp time, ReplicaId writer, HlcTimestamp overTime, ReplicaId overWriter) =>
        time.Value != overTime.Value ? time.Value > overTime.Value : writer > overWriter;
}
