using Egregore.Authority.Shared;
using Egregore.Storage.Sqlite;
using Egregore.World;

namespace Egregore.Server.Hosting;

/// <summary>The shared tables of this server, with their store and its thread.</summary>
internal sealed class SharedHost : IDisposable
{
    /// <summary>The folder of their store, inside the data folder.</summary>
    public const string Folder = "shared";

    private readonly LoopThread? _thread;

    public SharedHost(
        Game game,
        WorldDefinition definition,
        ServerOptions options,
        TimeProvider time,
        ILoggerFactory logs,
        IHostApplicationLifetime lifetime,
        ISharedStore? cluster = null
    )
    {
        var store = cluster ?? new SqliteSharedStore(FolderIn(options.DataFolder));
        // Rows that an earlier version has stored are checked, also if this version has no shared table.
        if (!SharedData.IsUsedBy(definition) && !SharedSchema.IsIn(store))
        {
            store.Dispose();
            return;
        }

        var instance = (Game)Activator.CreateInstance(game.GetType())!;
        _thread = new LoopThread("shared tables");
        Data = new SharedData(instance, store, options, time, _thread, logs.CreateLogger("Egregore.Server"));
        Data.Sync.Ended += () =>
        {
            Environment.ExitCode = 70;
            lifetime.StopApplication();
        };
    }

    /// <summary>Null if the game has no shared tables, and never had any.</summary>
    public SharedData? Data { get; }

    public static string FolderIn(string dataFolder) => Path.Combine(dataFolder, Folder);

    /// <param name="world">The name of a room or a zone; empty for the main world.</param>
    public (SharedData, string)? For(string world) => Data is null ? null : (Data, world);

    public void Dispose()
    {
        _thread?.Dispose();
        Data?.Dispose();
    }
}
