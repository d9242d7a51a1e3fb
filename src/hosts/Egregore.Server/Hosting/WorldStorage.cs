using System.Security.Cryptography;
using Egregore.Server.Nodes;
using Egregore.Server.Photos;
using Egregore.Server.Rooms;
using Egregore.Server.Sessions;
using Egregore.Server.Sockets;
using Egregore.Server.Work;
using Egregore.Server.Zones;
using Egregore.Storage.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>Opens the journal and the world in it.</summary>
internal static partial class WorldStorage
{
    public static IJournalStore OpenStore(ServerOptions options) =>
        new SqliteJournalStore(
            options.JournalPath,
            new SqliteJournalOptions { JournalSizeBytesMax = options.JournalBytesMax }
        );

    public static WorldHost OpenWorld(IServiceProvider services)
    {
        var options = services.GetRequiredService<ServerOptions>();
        var definition = services.GetRequiredService<WorldDefinition>();
        // A node takes the journal anew at each attempt: another one may have had it since the last.
        var store = services.GetService<INodes>()?.OpenJournal(HostedWorlds.Main)
            ?? services.GetRequiredService<IJournalStore>();
        var log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Egregore.Server");
        // Before the main world takes the new schema: after a refusal, the previous version must still start.
        if (services.GetService<INodes>() is null)
            RoomSchemas.Check(definition, store, options, log);
        var world = new WorldHost(
            options,
            output => Recover(options.World, definition, store, output, OptionsOf(options, definition), log),
            store,
            services.GetRequiredService<SessionTable>(),
            services.GetRequiredService<CommandQueue>(),
            services.GetRequiredService<Conduct>(),
            PhysicsHost.Of(services.GetRequiredService<IGame>(), services.GetRequiredService<WorkHost>(), log),
            PhotoHost.Of(
                services.GetRequiredService<IGame>(),
                definition,
                options,
                services.GetRequiredService<WorkHost>()
            ),
            new WorkReporter(services.GetRequiredService<WorkHost>(), options.Helpers),
            services.GetRequiredService<ZonedWorld>(),
            threads: null,
            services.GetRequiredService<TimeProvider>(),
            log
        );
        services.GetRequiredService<MessageRouter>().Guests = world.Zone?.Guests;
        return world;
    }

    /// <summary>A room's world: without physics, pictures, helpers and reports.</summary>
    public static WorldHost OpenWorld(
        ServerOptions options,
        WorldDefinition definition,
        IJournalStore store,
        SessionTable sessions,
        CommandQueue commands,
        Conduct conduct,
        ZonedWorld? zones,
        HostThreads threads,
        TimeProvider time,
        ILogger log,
        long reachableSinceMs,
        RoomSeats? seats
    )
    {
        return new WorldHost(
            options,
            output => Recover(options.World, definition, store, output, OptionsOf(options, definition), log),
            store,
            sessions,
            commands,
            conduct,
            physics: null,
            photos: null,
            work: null,
            zones,
            threads,
            time,
            log,
            reachableSinceMs,
            seats
        );
    }

    private static TruthOptions OptionsOf(ServerOptions options, WorldDefinition definition) =>
        new()
        {
            SessionsMax = 2 * options.SessionsMax,
            // Clients subscribe to every table. A subscription that is being changed counts twice.
            SubscriptionsPerSessionMax = Math.Min(ushort.MaxValue, 64 + (2 * definition.Tables.Count())),
            ResumeWithinMs = options.ResumeSeconds * 1000L,
            RandomSecret = RandomNumberGenerator.GetBytes(32),
        };

    private static Truth Recover(
        string name,
        WorldDefinition definition,
        IJournalStore store,
        ITruthOutput output,
        TruthOptions options,
        ILogger log
    )
    {
        var world = WorldRecovery.Open(definition, store, output, options);
        if (world.Damage is { } damage)
            LogDamage(log, damage.ToString(), world.Truth.Transaction, world.SetAside ?? "");
        foreach (var step in world.Schema.Preview())
            LogSchema(log, name, step);
        return world.Truth;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Damage} The world continues from its last good transaction, "
            + "{Transaction}; the damaged file is kept as {Aside}"
    )]
    private static partial void LogDamage(ILogger log, string damage, ulong transaction, string aside);

    [LoggerMessage(Level = LogLevel.Information, Message = "schema of {World}: {Step}")]
    private static partial void LogSchema(ILogger log, string world, string step);
}
