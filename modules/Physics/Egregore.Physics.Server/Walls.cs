using Egregore.World;

namespace Egregore.Physics.Server;

/// <summary>The blocks that stop bodies: the game's, and all that belong to another zone.</summary>
internal sealed class Walls(PhysicsModule module, Transactor transactor, CascadeTuning tuning)
{
    private readonly ICollidingMotion? _motion = transactor.Definition.Motion as ICollidingMotion;
    private (Cell Cell, long Version, bool IsForeign)? _last;

    /// <summary>Whether no body can fall out of the world.</summary>
    public bool HaveFloor => tuning.IsFlat && module.IsSolid is null && (module.Map is not null || _motion is not null);

    public bool IsSolid(int x, int y, int z)
    {
        if (transactor.Zone is not null && IsForeign(new Cell(x >> 4, (tuning.IsFlat ? y : z) >> 4)))
            return true;
        var step = new StepContext(transactor.Db, default, transactor.HostTimeMs);
        if (module.IsSolid is { } rule)
            return rule(step, x, y, z);
        if (module.Map is { } map)
            return (uint)x >= map.Width || (uint)y >= map.Height || map.StopsObstacles(step, x, y, tuning.Gravity > 0);
        return _motion?.IsSolid(step, x, y, z) == true;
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

    private bool IsForeign(Cell cell)
    {
        var map = transactor.Zone!.Map;
        if (_last is not { } last || last.Cell != cell || last.Version != map.Version)
            _last = last = (cell, map.Version, map.Of(cell) != map.Here);
        return last.IsForeign;
    }
}
