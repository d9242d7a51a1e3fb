using Egregore.Authority.Shared;
using Egregore.World;

namespace Egregore.Authority;

internal sealed partial class WorldAuthority
{
    private SharedLink? _shared;

    /// <summary>Recovers the world, and links it to the shared tables if the server has any.</summary>
    private RecoveredWorld OpenJournal(WorldSetup setup, TruthOptions options)
    {
        var output = new TruthOutput(this);
        if (setup.Shared is not var (shared, name))
            return WorldRecovery.Open(setup.Definition, setup.Store, output, options);
        var world = shared.OpenWorld(name, setup.Store, recovery =>
            WorldRecovery.Open(setup.Definition, setup.Store, output, options, recovery)
        );
        if (SharedData.IsUsedBy(setup.Definition))
            _shared = new SharedLink(shared, world.Truth, name, setup.Store, _options.Shared);
        return world;
    }
}
