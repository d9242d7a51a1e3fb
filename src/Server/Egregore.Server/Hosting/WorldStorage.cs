using Egregore.Authority;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Storage.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>Opens the journal and the world in it.</summary>
internal static class WorldStorage
{
    public static IJournalStore OpenStore(ServerOptions options) =>
        new SqliteJournalStore(
            options.JournalPath,
            new SqliteJournalOptions { JournalSizeBytesMax = options.JournalBytesMax }
        );

    public static WorldAuthority OpenWorld(IServiceProvider services)
    {
        var options = services.GetRequiredService<ServerOptions>();
        var definition = services.GetRequiredService<WorldDefinition>();
        // A node reopens the journal on each attempt, since another node may have used it in between.
        var store = services.GetService<INodes>()?.OpenJournal(HostedWorlds.Main)
            ?? services.GetRequiredService<IJournalStore>();
        var log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Egregore.Server");
        // Before the main world adopts the new schema: after a refusal, the previous version must still start.
        var shared = services.GetRequiredService<SharedHost>();
        if (services.GetService<INodes>() is null)
        {
            RoomSchemas.Check(definition, store, options, log);
            // The shared tables adopt the new schema first.
            if (shared.Data is not null && SchemaPlan.Preview(definition, store) is { IsRefused: true } plan)
                throw plan.ToException("its world");
        }

        var modules = services.GetRequiredService<ServerModules>();
        var threads = HostThreads.Dedicated();
        try
        {
            var setup = new WorldSetup(services.GetRequiredService<Game>(), definition, options, store, threads, log)
            {
                Shared = shared.For(""),
                HostReports = modules.Reports(services),
            };
            return new WorldAuthority(setup, services.GetRequiredService<AuthorityServices>());
        }
        catch
        {
            threads.Owned!.Dispose();
            throw;
        }
    }
}
