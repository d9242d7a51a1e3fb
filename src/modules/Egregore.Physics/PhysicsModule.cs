using Egregore.Modules;

namespace Egregore.Physics;

/// <summary>Rigid bodies, which the server moves through tasks that helpers compute.</summary>
/// <remarks>
/// It works in the main world and in rooms, but not in a game with zones. A <c>TestWorld</c> has no sandbox, so bodies
/// stand still there.
/// </remarks>
/// <param name="bodies">Reads and writes the game's bodies in its tables.</param>
/// <param name="options">Gravity, timing and limits; null for the defaults.</param>
[ServerModule("Egregore.Helpers.HelpersServer, Egregore.Helpers")]
[ServerModule("Egregore.Physics.Server.PhysicsServer, Egregore.Physics.Server")]
public sealed class PhysicsModule(IBodies bodies, CascadeOptions? options = null) : Module
{
    /// <inheritdoc/>
    public override WorldModule? CreateWorld(IWorldHost world) =>
        (world.Services.GetService(typeof(IPhysicsService)) as IPhysicsService)?.Open(bodies, options ?? new(), world);
}

/// <summary>Implemented by the module's server part, which clients do not load.</summary>
internal interface IPhysicsService
{
    WorldModule Open(IBodies bodies, CascadeOptions options, IWorldHost world);
}
