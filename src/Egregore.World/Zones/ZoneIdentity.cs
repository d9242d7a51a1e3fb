namespace Egregore.World.Zones;

/// <summary>The ids that a zone gives out. A replay does not know its zone, so the journal records it.</summary>
internal static class ZoneIdentity
{
    /// <inheritdoc cref="IPartition.ResidentId"/>
    public static PeerId ResidentId(Database db, ZoneId zone, ulong random) =>
        Residents.IdIn(Recorded(db, zone), random);

    /// <summary>Each zone counts its own transactions, but a scheduled call keeps its id in the next one.</summary>
    public static ulong CallNumberBits(Database db, ZoneId zone)
    {
        var (x, z) = Recorded(db, zone);
        return ((ulong)(x & 0x7F) << 56) | ((ulong)(z & 0x7F) << 49);
    }

    private static ZoneId Recorded(Database db, ZoneId zone) =>
        new(db.RecordOrReplay(zone.X), db.RecordOrReplay(zone.Z));
}
