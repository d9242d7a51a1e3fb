namespace Egregore.World.Zones;

/// <summary>
/// The ids of computer players, which can start in any zone. Such an id names that zone, so every other zone knows
/// where its rows have started without having heard of it.
/// </summary>
/// <remarks>
/// The two halves of the id, combined by exclusive or, are <c>u32 tag | i16 x | i16 z</c>. One key in 2^32 looks like
/// that too, and cannot join a game with zones.
/// </remarks>
internal static class Residents
{
    private const uint Tag = 0x7A6F6E65;

    /// <param name="zone">Positions are bounded, so that both coordinates of a zone fit into 16 bits.</param>
    /// <param name="random">Tells the residents of a zone apart.</param>
    public static PeerId IdIn(ZoneId zone, ulong random) =>
        new(random ^ (((ulong)Tag << 32) | ((ulong)(ushort)zone.X << 16) | (ushort)zone.Z), random);

    /// <summary>The zone that an id names; null if it is not a resident's.</summary>
    public static ZoneId? ZoneOf(PeerId id) =>
        (id.High ^ id.Low) is var bits && bits >> 32 == Tag ? new ZoneId((short)(bits >> 16), (short)bits) : null;
}
