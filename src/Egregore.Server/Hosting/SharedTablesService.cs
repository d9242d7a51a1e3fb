using Egregore.Server.Core.Regions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Nodes;
using Egregore.Server.Regions;
using Egregore.Server.Sqlite;
using Egregore.World;

namespace Egregore.Server.Hosting;

/// <summary>The shared tables of this server, with their store and its thread.</summary>
internal sealed class SharedTablesService : IDisposable
{
    private readonly LoopThread? _thread;
    private readonly SqliteSharedStore? _file;
    private bool _hasSuccessor;

    public SharedTablesService(
        Game game,
        WorldDefinition definition,
        ServerOptions options,
        TimeProvider time,
        ILoggerFactory logs,
        IHostApplicationLifetime lifetime,
        NodeDrain drain,
        ISharedStore? cluster = null
    )
    {
        var store = cluster ?? (_file = SqliteSharedStore.Of(options.DataFolder));
        // Rows that an earlier version has stored are checked, also if this version has no shared table.
        if (!SharedData.IsUsedBy(definition) && !SharedSchema.IsIn(store))
        {
            store.Dispose();
            return;
        }

        var instance = (Game)Activator.CreateInstance(game.GetType())!;
        _thread = new LoopThread("shared tables");
        Data = new SharedData(instance, store, options, time, _thread, logs.CreateLogger("Egregore.Server"));
        Regional = RegionServices.Attach(Data, store, options.Regions, time, logs.CreateLogger<GameRegions>());
        Data.Sync.Ended += () =>
        {
            // A draining server is not to be restarted.
            if (!drain.IsDraining)
                Environment.ExitCode = ExitCodes.Fault;
            lifetime.StopApplication();
        };
    }

    /// <summary>Null if the game has no shared tables, and never had any.</summary>
    public SharedData? Data { get; }

    /// <summary>Null unless the game has shared tables and regions.</summary>
    public RegionalTables? Regional { get; }

    /// <param name="world">The name of a room or a zone; empty for the main world.</param>
    public (SharedData, string)? For(string world) => Data is null ? null : (Data, world);

    /// <summary>Takes turns with the predecessors. Call it before the tables are opened.</summary>
    public void JoinSharing() => _file!.IsCluster = true;

    /// <summary>From now on, a single server takes turns with its successor.</summary>
    public void BeginSharing()
    {
        lock (_file!)
            _file.IsCluster = _hasSuccessor = true;
        Data?.Sync.Exchange();
    }

    /// <summary>Reads what the last predecessor has written before it exited.</summary>
    public void EndSharing()
    {
        Data?.Sync.Exchange();
        // A successor may have come meanwhile.
        lock (_file!)
            _file.IsCluster = _hasSuccessor;
    }

    public void Dispose()
    {
        _thread?.Dispose();
        Data?.Dispose();
    }
}
