using Egregore.Internal;
using Egregore.World;

namespace Egregore.Physics.Server;

/// <summary>One world's space, and the timing that follows from it.</summary>
/// <remarks>The islands of a 2D game are small, so its frames are shorter and come sooner.</remarks>
/// <param name="IsFlat">Whether bodies move in 2D, where down is +y.</param>
/// <param name="Gravity">See <see cref="PhysicsModule.Gravity"/>.</param>
/// <param name="SpeedMax">See <see cref="CascadeOptions.SpeedMax"/>.</param>
internal sealed record CascadeTuning(bool IsFlat = false, float Gravity = 20, float SpeedMax = 60)
{
    /// <summary>The time that one frame covers.</summary>
    public int FrameMs => IsFlat ? 50 : 100;

    public double FrameSeconds => FrameMs / 1_000.0;

    /// <summary>The solver's steps in a frame without fast bodies.</summary>
    public int StepsPerFrame => IsFlat ? 3 : 6;

    /// <summary>The time from a body's waking to the first commit.</summary>
    public int FirstFrameMs => IsFlat ? 50 : 200;

    /// <summary>The time from a frame's submission to its commit after late results.</summary>
    public int LateFrameMs => IsFlat ? 75 : 150;

    /// <summary>The speed that an impact must add to move a sleeping body, in units a second.</summary>
    public float WakeSpeed => IsFlat ? 0.3f : 1;

    /// <summary>Null if the world needs no cascade: it has rollback, or no bodies.</summary>
    /// <exception cref="EgregoreEnvironmentException">A setting of the module is invalid.</exception>
    public static CascadeTuning? Of(PhysicsModule module, Transactor transactor)
    {
        var definition = transactor.Definition;
        var (motion, options) = (((IMotion)definition.Motion!).Terrain, module.Options);
        var isFlat = motion.IsFlat && !module.Is3D;
        var gravity = module.Gravity ?? (motion as ICollidingMotion)?.ObstacleGravity ?? (isFlat ? 0 : 20);
        var problem =
            module.Is3D && motion.IsFlat && (motion is not Still || definition.ZoneCells > 0)
                ? "Is3D is true, but the game's motion or its zones are 2D"
            : module.Map is not null && !isFlat ? "a Map is 2D, but the bodies move in 3D; use IsSolid"
            : gravity is not (>= 0 and <= 100)
                ? FormattableString.Invariant($"Gravity is {gravity}; it must be 0 to 100")
            : options is not { SpeedMax: >= 1 and <= 200, FallMax: >= 1 and <= 100_000, BodiesMax: >= 1 and <= 100_000 }
                ? "Options.SpeedMax must be 1 to 200, and Options.FallMax and Options.BodiesMax 1 to 100,000"
            : !BodyWorld.HasBodies(transactor) && motion is not Character && module.Level is null
                ? "no table has a RigidBody field; add one, or remove the module"
            : null;
        if (problem is not null)
            throw new EgregoreEnvironmentException($"PhysicsModule: {problem}");
        var needsCascade = !definition.IsRollback && BodyWorld.HasBodies(transactor);
        return needsCascade ? new(isFlat, gravity, options.SpeedMax) : null;
    }
}
