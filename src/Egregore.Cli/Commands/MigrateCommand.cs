using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Hosting;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore migrate</c>: converts the journals of a data folder, or says what that would do.</summary>
internal sealed class MigrateCommand : Command
{
    private const int ListedMax = 20;

    private readonly Option<string?> _game = new("--game")
    {
        Description = "The library of the game's new version" + GameLibrary.DefaultHelp,
    };
    private readonly Option<string?> _data = new("--data")
    {
        Description = "The server's data folder [default: the DataFolder option]",
    };
    private readonly Option<string?> _cluster = new("--cluster")
    {
        Description = "With --dry-run: a cluster's PostgreSQL database [default: the option Cluster:Database]",
    };
    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Show what would happen without changing anything; the server may be running",
    };

    public MigrateCommand()
        : base("migrate", "Convert the stored worlds, rooms, zones and shared tables to this version of the game")
    {
        Add(_game);
        Add(_data);
        Add(_cluster);
        Add(_dryRun);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var (library, isDryRun) = (result.GetValue(_game), result.GetValue(_dryRun));
        var (settings, game) = (new CommandSettings(library), GameLibrary.Load(GameLibrary.Find(library)));
        var (folder, database) = (result.GetValue(_data), result.GetValue(_cluster));
        try
        {
            if ((folder is null || database is not null) && PreviewCluster(game, settings, database) is { } plans)
            {
                return isDryRun
                    ? Run(plans, migration: null)
                    : throw new EgregoreEnvironmentException(
                        "a cluster's nodes migrate each world when they open it; add --dry-run to see what they will do"
                    );
            }

            folder ??= settings.DataFolder;
            var seed = WorldSeed.Read(folder) ?? new WorldOptions().Seed;
            using var migration = new OfflineMigration(game, seed, folder, isDryRun);
            return Run(migration.Plans, isDryRun ? null : migration);
        }
        catch (Exception e) when (e is JournalStoreException or SchemaRefusedException or ArgumentException)
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
    }

    private static List<(string, SchemaPlan)>? PreviewCluster(Game game, CommandSettings settings, string? database) =>
        ServerModules
            .Of(game)
            .Select(module => module.PreviewMigration(game, settings, database)?.ToList())
            .FirstOrDefault(plans => plans is not null)
        ?? (
            database is null
                ? null
                : throw new EgregoreEnvironmentException("--cluster needs a database, and the package Egregore.Cluster")
        );

    /// <param name="worlds">All journals.</param>
    /// <param name="migration">Null in a dry run.</param>
    private static int Run(List<(string Title, SchemaPlan Plan)> worlds, OfflineMigration? migration)
    {
        var changed = worlds.FindAll(world => !world.Plan.IsEmpty);
        foreach (var world in changed.OrderBy(world => !world.Plan.IsRefused).Take(ListedMax))
            Print(world.Title, world.Plan);
        if (changed.Count > ListedMax)
            Console.WriteLine($"... and {changed.Count - ListedMax} more");
        var all = worlds.Count;
        if (changed.Count(world => world.Plan.IsRefused) is > 0 and var refused)
        {
            Console.WriteLine($"{refused} of {all} journals cannot be migrated. Nothing was changed.");
            return ExitCodes.Failed;
        }

        migration?.Apply(problem => Console.Error.WriteLine($"warning: {problem}"));
        var outcome = migration is null ? "would be migrated. Nothing was changed." : "were migrated.";
        Console.WriteLine($"{changed.Count} of {all} journals {outcome}");
        return ExitCodes.Success;
    }

    private static void Print(string title, SchemaPlan plan)
    {
        Console.WriteLine($"{title}:");
        foreach (var (step, line) in plan.Steps.Zip(plan.Preview()))
        {
            Console.WriteLine($"  {line}");
            if (step.Example.Length > 0)
                Console.WriteLine($"    for example, {step.Example}");
        }
    }
}
