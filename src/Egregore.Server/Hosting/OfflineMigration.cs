using Egregore.Internal;
using Egregore.Server.Core.Shared;
using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>
/// Migrates all journals of a data folder at once, as the server otherwise does when it opens each one.
/// </summary>
internal sealed class OfflineMigration : IDisposable
{
    private readonly Game _game;
    private readonly ulong _seed;
    private readonly string _folder;
    private readonly List<string> _worlds = [""];

    /// <summary>The main world's journal, whose lock keeps a server from starting. Null in a dry run.</summary>
    private readonly IJournalStore? _main;

    /// <summary>Finds out what would happen, and changes nothing.</summary>
    /// <exception cref="JournalStoreException">A journal cannot be read, or a server is running.</exception>
    public OfflineMigration(Game game, ulong seed, string folder, bool isDryRun)
    {
        _game = game;
        _seed = seed;
        _folder = folder;
        if (!File.Exists(JournalOf("")))
            throw new JournalStoreException($"no journal at {JournalOf("")}; specify the folder given to serve --data");
        _main = isDryRun ? null : Open("");
        var rooms = new DirectoryInfo(Path.Combine(folder, "rooms"));
        var names = (rooms.Exists ? rooms.GetDirectories() : []).Select(room => room.Name);
        _worlds.AddRange(names.Where(room => File.Exists(JournalOf(room))).Order());
        using var shared = new SqliteSharedStore(SqliteSharedStore.FolderIn(folder), isReadOnly: true);
        var reading = new SqliteJournalOptions { Access = JournalAccess.Read };
        var journals = _worlds.Select(name => (name, (IJournalStore)new SqliteJournalStore(JournalOf(name), reading)));
        Plans = Preview(game, seed, shared, journals, isInUse: isDryRun && SqliteJournalStore.IsInUse(JournalOf("")));
    }

    /// <summary>
    /// What opening each journal would do: that of the shared tables if there are any, then the worlds'.
    /// </summary>
    public List<(string Title, SchemaPlan Plan)> Plans { get; }

    /// <summary>Compares a game with stored data, and disposes of each journal.</summary>
    public static List<(string Title, SchemaPlan Plan)> Preview(
        Game game,
        ulong seed,
        ISharedStore shared,
        IEnumerable<(string World, IJournalStore Store)> journals,
        bool isInUse
    )
    {
        List<(string, SchemaPlan)> plans = [];
        if (SharedSchema.IsIn(shared))
        {
            var tables = SharedSchema.Define(Fresh(game), seed);
            plans.Add(("the shared tables", SharedSchema.Preview(tables, shared, isInUse).Plan));
        }

        var definition = WorldDefinition.Of(Fresh(game), new WorldOptions { Seed = seed });
        foreach (var (world, store) in journals)
        {
            // The main world has the schema of the version that runs, while a sleeping room may have an older one.
            var mayGrow = isInUse && world is "";
            using (store)
                plans.Add((TitleOf(world), WorldRecovery.Preview(definition, store, isInUse: mayGrow)));
        }

        return plans;
    }

    /// <summary>Migrates each world whose plan has steps. None of the plans may be refused.</summary>
    /// <param name="warn">Receives a warning for each journal that was damaged.</param>
    public void Apply(Action<string> warn)
    {
        using var shared = SqliteSharedStore.Of(_folder);
        var hasShared = Plans.Count > _worlds.Count;
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        if (hasShared)
            SharedSchema.Migrate(SharedSchema.Define(Fresh(_game), _seed), shared, nowMs);
        var definition = WorldDefinition.Of(Fresh(_game), new WorldOptions { Seed = _seed });
        foreach (var (world, (title, plan)) in _worlds.Zip(Plans.TakeLast(_worlds.Count)))
        {
            if (plan.IsEmpty)
                continue;
            // After a crash, a world's last transactions may be only in the shared tables.
            var pending = hasShared ? shared.Exchange(new([EntryKeys.Under(EntryKeys.Pending(world))])).Entries[0] : [];
            var recovery = new RecoveryOptions { Pending = pending.ConvertAll(one => WorldRecords.Read(one.Value!)) };
            using var own = world is "" ? null : Open(world);
            var opened = WorldRecovery.Open(definition, own ?? _main!, recovery: recovery);
            if (opened.Damage is { } damage)
                warn($"{title} had a damaged journal ({damage}), which is now {opened.SetAside}");
        }
    }

    public void Dispose() => _main?.Dispose();

    private static Game Fresh(Game game) => (Game)Activator.CreateInstance(game.GetType())!;

    private static string TitleOf(string world) => world is "" ? "the main world" : $"the room or zone {world}";

    private string JournalOf(string world) => WorldStorage.JournalOf(_folder, world);

    private IJournalStore Open(string world) =>
        WorldStorage.OpenStore(new ServerOptions { DataFolder = _folder }, TimeProvider.System, world);
}
