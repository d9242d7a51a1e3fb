using Egregore.Peer.Tests.Support;
using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;
using VoxelArena;

namespace Egregore.Peer.Tests;

/// <summary>Truth has to know soon who nears a border, although it hears a place only every five seconds.</summary>
public sealed class BorderTests
{
    [Theory]
    [InlineData(0, new uint[] { 1 })]
    [InlineData(32, new uint[] { 1, 16, 32, 48 })]
    public void In_a_world_of_zones_truth_hears_of_each_new_cell_at_once(int zoneCells, uint[] told)
    {
        var arena = new Arena { ZoneCells = zoneCells };
        var ada = arena.Add("Ada");
        ada.Ignore(Kind.Attend);
        arena.Join(ada);
        var (x, state) = (0, new byte[MoveState.SizeBytes]);
        arena.Run(3_000, () =>
        {
            MoveState.AtBlock(++x, 40, 0).Write(state);
            ada.ClientCore.SendMotion(state, arena.NowMs);
        });
        Assert.Equal(told, ada.StatesTold.Select(one => one.Tick));
    }
}

/// <summary>The arena, cut into zones.</summary>
internal sealed class ZonedArena(int cells) : VoxelArenaGame
{
    public override int ZoneCells => cells;
}
