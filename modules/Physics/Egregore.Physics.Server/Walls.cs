using Egregore.Physics.Internal;
using Egregore.World;

namespace Egregore.Physics.Server;

/// <summary>The blocks that stop bodies: the game's, and all that belong to another zone.</summary>
internal sealed class Walls(Surroundings surroundings, Transactor transactor, CascadeTuning tuning)
{
    /// <summary>Whether any block can be solid.</summary>
    public bool Exist => surroundings.HasBlocks || transactor.Zone is not null;

    public bool IsSolid(int x, int y, int z)
    {
        if (transactor.Zone?.Map is { } map && map.Of(new Cell(x >> 4, (tuning.IsFlat ? y : z) >> 4)) != map.Here)
            return true;
        return surroundings.IsSolid(new StepContext(transactor.Db, default, transactor.HostTimeMs), x, y, z);
    }

    /// <summary>Changes when one of these blocks does.</summary>
    public int Hash(in BlockBounds blocks)
    {
        var hash = 0;
        for (var x = blocks.MinX; x <= blocks.MaxX; x++)
        {
            for (var z = blocks.MinZ; z <= blocks.MaxZ; z++)
            {
                for (var y = blocks.MinY; y <= blocks.MaxY; y++)
                    hash = (hash * 16_777_619) + (IsSolid(x, y, z) ? 1 : 0);
            }
        }

        return hash;
    }
}
