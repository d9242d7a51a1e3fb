using Egregore.Server.Core;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Shared;
using Egregore.Server.Nodes;
using Egregore.Server.Sqlite;
using Egregore.Server.Takeovers;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>Opens the journal and the world in it.</summary>
internal static class WorldStorage
{
    /// <param name="options">The server's options.</param>
    /// <param name="time">Its clock.</param>
    /// <param name="room">A room or a zone; empty for the main world.</param>
    public static IJournalStore OpenStore(ServerOptions options, TimeProvider time, string room = "") =>
        new SqliteJournalStore(
            JournalOf(options.DataFolder, room),
            new SqliteJournalOptions
            {
                JournalSizeBytesMax = options.JournalBytesMax,
                Time = time,
                Mark = new EndMark(options.DataFolder, room is "" ? EndMark.Main : room),
            }
        );

    public static string JournalOf(string dataFolder, string room) =>
        Path.Combine(room is "" ? dataFolder : Path.Combine(dataFolder, "rooms", room), "world.db");

    /// <summary>Checks that this version can read a data folder that another server is using.</summary>
    /// <exception cref="SchemaRefusedException">It cannot migrate a world or the shared tables.</exception>
    public static void CheckRunning(IServiceProvider services)
    {
        var options = services.GetRequiredService<ServerOptions>();
        var definition = services.GetRequiredService<WorldDefinition>();
        using var main = new SqliteJournalStore(options.JournalPath, new() { Access = JournalAccess.Read });
        services.GetRequiredService<RoomSchemas>().Check(definition, main, JournalAccess.Read);
        if (WorldRecovery.Preview(definition, main, isInUse: true) is { IsRefused: true } plan)
            throw plan.ToException("its world");
        using var tables = new SqliteSharedStore(SqliteSharedStore.FolderIn(options.DataFolder), isReadOnly: true);
        var game = (Game)Activator.CreateInstance(services.GetRequiredService<Game>().GetType())!;
        SharedSchema.Preview(SharedSchema.Define(game, options.Seed), tables, isInUse: true).Accepted();
    }

    /// <summary>Opens the main world, without starting it.</summary>
    public static WorldSupervisor OpenWorld(IServiceProvider services)
    {
        var options = services.GetRequiredService<ServerOptions>();
        var definition = services.GetRequiredService<WorldDefinition>();
        // A node reopens the journal on each attempt, since another node may have used it in between.
        var store = services.GetService<INodes>()?.OpenJournal(WorldSettings.MainName)
            ?? services.GetRequiredService<IJournalStore>();
        var log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Egregore.Server");
        // Before the main world adopts the new schema: after a refusal, the previous version must still start.
        var shared = services.GetRequiredService<SharedTablesService>();
        // A takeover has checked already.
        if (services.GetService<INodes>() is null && services.GetService<Succession>()?.Predecessors is null or [])
        {
            services.GetRequiredService<RoomSchemas>().Check(definition, store, JournalAccess.ReadOffline);
            // The shared tables adopt the new schema first.
            if (shared.Data is not null && WorldRecovery.Preview(definition, store) is { IsRefused: true } plan)
                throw plan.ToException("its world");
        }

        var modules = services.GetRequiredService<ServerModules>();
        var first = services.GetRequiredService<Game>();
        var forWorlds = services.GetRequiredService<AuthorityServices>();
        var faults = new FaultHistory();
        return new WorldSupervisor(Open(first, definition), Reopen, forWorlds.Time);

        WorldAuthority Reopen()
        {
            var game = (Game)Activator.CreateInstance(first.GetType())!;
            return Open(game, GameBounds.Define(game, options));
        }

        WorldAuthority Open(Game game, WorldDefinition rules)
        {
            var threads = HostThreads.Dedicated();
            try
            {
                var setup = new WorldSetup(game, rules, options, store, threads, log)
                {
                    Shared = shared.For(""),
                    HostReports = modules.Reports(services),
                    Faults = faults,
                };
                return new WorldAuthority(setup, forWorlds);
            }
            catch
            {
                threads.Owned!.Dispose();
                throw;
            }
        }
    }
}
