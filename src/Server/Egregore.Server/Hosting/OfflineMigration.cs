using Egregore.Authority.Shared;
using Egregore.Storage.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>
/// Migrates all journals of a data folder at once, as the server otherwise does when it opens each one.
/// </summary>
internal sealed class OfflineMigration : IDisposable
{
    private const string JournalName = "world.db";

    /// <summary>The main world's journal, whose lock keeps a server from starting. Null in a dry run.</summary>
    private readonly SqliteJournalStore? _main;

    /// <summary>Finds out what would happen, and changes nothing.</summary>
    /// <exception cref="JournalStoreException">A journal cannot be read, or a server is running.</exception>
    public OfflineMigration(Game game, ulong seed, string folder, bool isDryRun)
    {
        var main = Path.Combine(folder, JournalName);
        if (!File.Exists(main))
            throw new JournalStoreException($"no journal at {main}; specify the folder given to serve --data");
        _main = isDryRun ? null : new SqliteJournalStore(main);
        var (definition, shared) = DefinitionsOf(game, seed);
        Add(null, SharedHost.JournalIn(folder), shared);
        Add("", main, definition);
        var rooms = Path.Combine(folder, "rooms");
        foreach (var room in Directory.Exists(rooms) ? Directory.GetDirectories(rooms).Order().ToArray() : [])
            Add(Path.GetFileName(room), Path.Combine(room, JournalName), definition);
    }

    public List<StoredWorld> Worlds { get; } = [];

    /// <summary>The definitions for a world's journal and for the shared journal.</summary>
    public static (WorldDefinition Own, WorldDefinition Shared) DefinitionsOf(Game game, ulong seed) =>
        (
            WorldDefinition.Of(game, new WorldOptions { Seed = seed }),
            SharedData.Define((Game)Activator.CreateInstance(game.GetType())!, seed)
        );

    /// <summary>A journal's display name, from its name as in <see cref="StoredWorld"/>.</summary>
    public static string TitleOf(string? name) =>
        name switch
        {
            null => "the shared tables",
            "" => "the main world",
            _ => $"the room or zone {name}",
        };

    /// <summary>Migrates each world whose plan has steps. None of the plans may be refused.</summary>
    /// <param name="warn">Receives a warning for each journal that was damaged.</param>
    public void Apply(Action<string> warn)
    {
        // After a crash, a room's last transactions may be only in the shared journal, which comes first.
        IReadOnlyList<PendingRecords> pending = [];
        foreach (var world in Worlds.Where(world => world.Name is null || !world.Plan.IsEmpty))
        {
            using var own = world.Name is "" ? null : new SqliteJournalStore(world.Journal);
            var recovery = new RecoveryOptions { Pending = [.. pending.Where(one => one.World == world.Name)] };
            var opened = WorldRecovery.Open(world.Definition, own ?? _main!, recovery: recovery);
            if (world.Name is null)
                pending = [.. opened.Transactor.Db.Table<PendingRecords, ulong>().Rows];
            if (opened.Damage is { } damage)
                warn($"{TitleOf(world.Name)} had a damaged journal ({damage}), which is now {opened.SetAside}");
        }
    }

    public void Dispose() => _main?.Dispose();

    private void Add(string? name, string journal, WorldDefinition definition)
    {
        if (!File.Exists(journal))
            return;
        using var store = new SqliteJournalStore(journal, new SqliteJournalOptions { Access = JournalAccess.Read });
        Worlds.Add(new StoredWorld(name, journal, definition, SchemaPlan.Preview(definition, store)));
    }

    /// <param name="Name">The name of a room or zone; empty for the main world, and null for the shared tables.</param>
    /// <param name="Journal">The path of its journal.</param>
    /// <param name="Definition">The tables that this journal stores.</param>
    /// <param name="Plan">What opening it would do.</param>
    internal sealed record StoredWorld(string? Name, string Journal, WorldDefinition Definition, SchemaPlan Plan);
}
