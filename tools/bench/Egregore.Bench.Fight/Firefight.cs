using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Bench.Fight;

/// <summary>
/// The arena's motion on a plain, with lag-compensated shots. Scores are private, so that a shot costs its call and its
/// transaction, and no delta for each viewer.
/// </summary>
public sealed partial class Firefight : Game
{
    /// <summary>The side of the square over which players spawn, in blocks.</summary>
    public const int SideBlocks = 250;

    private const int RangeCells = 2;

    /// <summary>Where a player has spawned, in blocks. Bots choose their targets by it.</summary>
    [Table]
    public partial record Home([Key] PeerId Player, int X, int Z);

    [Table(Private = true)]
    private partial record Score([Key] PeerId Player, int Shots, int Hits);

    /// <inheritdoc/>
    protected override IMotion Motion => new Walk { RewindMs = 250 };

    /// <inheritdoc/>
    protected override void OnJoin(ReducerContext ctx) => Homes.Put(new(ctx.Sender, (int)ctx.Here.X, (int)ctx.Here.Z));

    internal static Home HomeOf(PeerId player) =>
        new(player, (int)(player.Low % SideBlocks), (int)(player.High % SideBlocks));

    [Reducer]
    private void Shoot(ReducerContext ctx, PeerId target)
    {
        var here = Cell.Of(ctx.Here, isFlat: false);
        var isHit = ctx.SeenBySender(target) is { } seen && Cell.Of(seen, isFlat: false).DistanceTo(here) <= RangeCells;
        var score = Scores.Find(ctx.Sender) ?? new Score(ctx.Sender, 0, 0);
        Scores.Put(score with { Shots = score.Shots + 1, Hits = score.Hits + (isHit ? 1 : 0) });
    }

    private sealed class Walk : Voxel<Plain>
    {
        protected override Plain Voxels(in StepContext step) => default;

        protected override MoveState Start(PeerId peer)
        {
            var home = HomeOf(peer);
            return MoveState.AtBlock(home.X, 1, home.Z) with { Flags = MoveFlags.Grounded };
        }
    }

    private readonly struct Plain : IVoxelSource
    {
        public VoxelClass At(int x, int y, int z) => y < 1 ? VoxelClass.Solid : VoxelClass.Air;
    }
}
