using System.ComponentModel;
using Egregore.Internal;
using Egregore.World;

namespace Egregore.Physics.Internal;

/// <summary>What the module's settings and the game's motion say about the world around the bodies.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Surroundings
{
    private readonly PhysicsModule? _module;
    private readonly ICollidingMotion? _motion;

    /// <summary>A browser may not have created the module yet. It then computes no physics.</summary>
    internal Surroundings(WorldDefinition world)
    {
        _module = world.Modules.OfType<PhysicsModule>().FirstOrDefault();
        _motion = (world.Motion as IMotion)?.Terrain as ICollidingMotion;
        IsFlat = world.Motion!.IsFlat && _module?.Is3D != true;
        Gravity = _module?.Gravity ?? _motion?.ObstacleGravity ?? (IsFlat ? 0 : 20);
        Level = (_motion as Character)?.Level ?? _module?.Level ?? Level.Empty;
        Options = _module?.Options ?? new();
        HasBlocks = _module is { IsSolid: not null } or { Map: not null } || _motion is not (null or Character);
    }

    /// <summary>Whether bodies move in 2D, where down is +y.</summary>
    public bool IsFlat { get; }

    /// <summary>See <see cref="PhysicsModule.Gravity"/>.</summary>
    public float Gravity { get; }

    /// <summary>Empty if the game has none.</summary>
    public Level Level { get; }

    internal CascadeOptions Options { get; }

    /// <summary>Whether <see cref="IsSolid"/> can be true.</summary>
    public bool HasBlocks { get; }

    /// <summary>Whether a tile or a block stops bodies.</summary>
    public bool IsSolid(in StepContext step, int x, int y, int z) =>
        _module?.IsSolid is { } rule ? rule(step, x, y, z)
        : _module?.Map is { } map
            ? (uint)x >= map.Width || (uint)y >= map.Height || map.StopsObstacles(step, x, y, Gravity > 0)
        : _motion?.IsSolid(step, x, y, z) == true;

    /// <summary>
    /// Whether a body has fallen out of the world, or is about to leave the range of its coordinates.
    /// </summary>
    public bool IsLost(Position at)
    {
        var hasFloor = IsFlat && HasBlocks && _module?.IsSolid is null;
        return (Gravity > 0 && !hasFloor && (IsFlat ? at.Y : -at.Y) >= Options.FallMax)
            || Math.Max(Math.Abs(at.X), Math.Max(Math.Abs(at.Y), Math.Abs(at.Z))) >= RigidBody.CoordinateMax;
    }

    /// <summary>The mesh of a body; null for the other shapes, and if the level no longer has it.</summary>
    public CollisionMesh? MeshOf(in RigidBody body) => Level.MeshOf(body);
}
