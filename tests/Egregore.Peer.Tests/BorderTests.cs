using Egregore.Voxels;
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
        var network = new VirtualNetwork { ZoneCells = zoneCells };
        var ada = network.Add("Ada");
        network.Welcome(ada);
        var (x, state) = (0, new byte[MoveState.SizeBytes]);
        network.Run(3_000, () =>
        {
            MoveState.AtBlock(++x, 40, 0).Write(state);
            ada.Participant.SendReflex(state, network.NowMs);
        });
        Assert.Equal(told, ada.StatesTold.Select(one => one.Tick));
    }
}

/// <summary>The arena, cut into zones.</summary>
internal sealed class ZonedArena(int cells) : VoxelArenaGame
{
    public override int ZoneCells => cells;
}
