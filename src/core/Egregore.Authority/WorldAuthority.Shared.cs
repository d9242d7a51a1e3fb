using Egregore.Authority.Shared;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority;

internal sealed partial class WorldAuthority
{
    private SharedLink? _shared;
    private TokenBucket _lostLines = new(1, 100, 0);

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

    private void OnLost(string reducer, PeerId sender, string reason)
    {
        if (_lostLines.TryTake(1, NowMs))
            LogLost(_log, reducer, sender, reason);
    }

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "reducer {Reducer} of player {Player} is lost: the shared rows could not be stored, and {Reason}"
    )]
    private static partial void LogLost(ILogger log, string reducer, PeerId player, string reason);
}
