using Egregore.Authority.Shared;
using Egregore.Storage.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>The shared tables of this server, with their journal and its thread.</summary>
internal sealed class SharedHost : IDisposable
{
    /// <summary>The folder of their journal, inside the data folder.</summary>
    public const string Folder = "shared";

    private readonly LoopThread? _thread;

    public SharedHost(
        Game game,
        WorldDefinition definition,
        ServerOptions options,
        TimeProvider time,
        ILoggerFactory logs,
        IHostApplicationLifetime lifetime,
        IClusterJournal? cluster = null
    )
    {
        var path = JournalIn(options.DataFolder);
        // Rows that an earlier version has stored are checked, also if this version has no shared table.
        if (!SharedData.IsUsedBy(definition) && !(cluster is null ? File.Exists(path) : cluster.Snapshots().Count > 0))
            return;
        var instance = (Game)Activator.CreateInstance(game.GetType())!;
        var store = cluster ?? (IJournalStore)new SqliteJournalStore(path);
        _thread = new LoopThread("shared tables");
        Data = new SharedData(instance, store, options, time, _thread, logs.CreateLogger("Egregore.Server"));
        Data.Ended += () =>
        {
            Environment.ExitCode = 70;
            lifetime.StopApplication();
        };
    }

    /// <summary>Null if the game has no shared tables, and never had any.</summary>
    public SharedData? Data { get; }

    public static string JournalIn(string dataFolder) => Path.Combine(dataFolder, Folder, "world.db");

    /// <param name="world">The name of a room or a zone; empty for the main world.</param>
    public (SharedData, string)? For(string world) => Data is null ? null : (Data, world);

    /// <summary>Runs a short function on this node's copy of the tables, between transactions. Any thread.</summary>
    /// <exception cref="JournalStoreException">They cannot be loaded.</exception>
    public T Read<T>(Func<Database, T> read)
    {
        Data!.Open();
        lock (Data.Gate)
        {
            Data.TryCatchUp();
            return read(Data.Db);
        }
    }

    public void Dispose()
    {
        _thread?.Dispose();
        Data?.Dispose();
    }
}
