using Egregore;
using Egregore.Wire;

namespace VoxelArena.Tests;

/// <summary>The tables with which the arena's stored worlds were written. Never change them.</summary>
public sealed partial class FirstArena : Game
{
    public override string Name => "voxel-arena";

    [Table]
    public partial record Block([Key] ulong At, BlockKind Kind, PeerRef By, long Changed);

    [Table]
    public partial record Player([Key] PeerRef Peer, string Name, uint Colour, bool Online, int X, int Y, int Z);

    [Table]
    public partial record Body(
        [Key] ulong Id,
        BodyKind Kind,
        BlockKind Block,
        bool Awake,
        Triple At,
        HalfExtents Half,
        Rotation Rotation,
        Triple Velocity,
        Triple Spin,
        uint Touched,
        uint Frame,
        long Born,
        long Rested,
        PeerRef By
    );

    [Table(Private = true)]
    private partial record Pace(
        [Key] PeerRef Peer,
        long BusyUntil = 0,
        long CratesUntil = 0,
        long BlastsUntil = 0,
        long BuildingUntil = 0
    );

    [Table(Private = true)]
    private partial record Sweep([Key] uint Id, long Due);

    public readonly record struct HalfExtents(ushort X, ushort Y, ushort Z);

    public readonly record struct Rotation(short X, short Y, short Z, short W);

    [Reducer(Internal = true)]
    private void SweepBodies(ReducerContext ctx) => Sweeps.Delete(0);
}
