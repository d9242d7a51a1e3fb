using Egregore.Modules;

namespace Egregore.Physics;

/// <summary>Says whether a block stops bodies, usually by reading rows. In 2D, z is 0.</summary>
/// <param name="step">The public tables.</param>
/// <param name="x">The block's lower corner.</param>
/// <param name="y">The block's lower corner.</param>
/// <param name="z">The block's lower corner.</param>
public delegate bool SolidRule(in StepContext step, int x, int y, int z);

/// <summary>
/// Simulates the rows that have a <see cref="RigidBody"/>, in the main world, in rooms and in zones. With
/// <see cref="Netcode.Rollback"/>, the server and every client step them in each tick. Otherwise helpers compute the
/// large groups of bodies, and the server the rest.
/// </summary>
/// <remarks>
/// With <see cref="TopDown"/>, <see cref="Platformer"/>, <see cref="Character"/> or a voxel motion, it needs no
/// settings: it takes the walls and the gravity from the motion. An invalid setting stops the server from starting.
/// </remarks>
[ServerModule("Egregore.Helpers.HelpersServer, Egregore.Helpers")]
[ServerModule("Egregore.Physics.Server.PhysicsServer, Egregore.Physics.Server")]
public sealed class PhysicsModule : Module
{
    /// <summary>
    /// The downward acceleration in units a second squared, 0 to 100. Down is +y in 2D, and -y in 3D. Default null:
    /// that of a <see cref="Platformer"/>, 0 for other 2D games, and 20 in 3D.
    /// </summary>
    public float? Gravity { get; init; }

    /// <summary>
    /// Makes bodies move in 3D although the game has no motion. Such a game cannot have zones. Default false: the
    /// motion decides.
    /// </summary>
    public bool Is3D { get; init; }

    /// <summary>
    /// The walls of a 2D game, in place of the motion's. Its walls, closed doors and edges stop bodies, and with
    /// gravity its platforms too. Default null.
    /// </summary>
    public TileMap? Map { get; init; }

    /// <summary>The solid blocks, in place of the motion's and the <see cref="Map"/>. Default null.</summary>
    public SolidRule? IsSolid { get; init; }

    /// <summary>
    /// The fixed shapes and the meshes of a game whose motion is no <see cref="Character"/>. Default null.
    /// </summary>
    public Level? Level { get; init; }

    /// <summary>The limits of speed, fall and the number of bodies.</summary>
    public CascadeOptions Options { get; init; } = new();

    /// <inheritdoc/>
    public override WorldModule? CreateWorld(IWorldModuleContext world) =>
        (world.Services.GetService(typeof(IPhysicsService)) as IPhysicsService)?.Open(this, world);
}

/// <summary>Implemented by the module's server part, which clients do not load.</summary>
[TestService("Egregore.Physics.Server.PhysicsService, Egregore.Physics.Server")]
[DeviceService("Egregore.Physics.Server.DevicePhysics, Egregore.Physics.Server")]
public interface IPhysicsService
{
    /// <summary>Creates a world's part of the module; null if it needs none.</summary>
    WorldModule? Open(PhysicsModule module, IWorldModuleContext world);
}
