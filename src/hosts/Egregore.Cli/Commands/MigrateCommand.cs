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
        Description = "The server's data folder [default: the option DataFolder]",
    };
    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Say what would happen, and change nothing; the server may be running",
    };

    public MigrateCommand()
        : base("migrate", "Convert the stored worlds, rooms, zones and shared tables to this version of the game")
    {
        Add(_game);
        Add(_data);
        Add(_dryRun);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var (library, isDryRun) = (result.GetValue(_game), result.GetValue(_dryRun));
        var folder = result.GetValue(_data) ?? new CommandSettings(library).DataFolder;
        var seed = WorldSeed.Read(folder) ?? new WorldOptions().Seed;
        try
        {
            using var migration = new OfflineMigration(
                GameLibrary.Load(GameLibrary.Find(library)),
                seed,
                folder,
                isDryRun
            );
            return Run(migration, isDryRun);
        }
        catch (Exception e) when (e is JournalStoreException or SchemaRefusedException or ArgumentException)
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
    }

    private static int Run(OfflineMigration migration, bool isDryRun)
    {
        var changed = migration.Worlds.FindAll(world => !world.Plan.IsEmpty);
        foreach (var world in changed.OrderBy(world => !world.Plan.IsRefused).Take(ListedMax))
            Print(world.Title, world.Plan);
        if (changed.Count > ListedMax)
            Console.WriteLine($"... and {changed.Count - ListedMax} more");
        var all = migration.Worlds.Count;
        if (changed.Count(world => world.Plan.IsRefused) is > 0 and var refused)
        {
            Console.WriteLine($"{refused} of {all} journals cannot be migrated. Nothing was changed.");
            return ExitCodes.Failed;
        }

        if (!isDryRun)
            migration.Apply(problem => Console.Error.WriteLine($"warning: {problem}"));
        var outcome = isDryRun ? "would be migrated. Nothing was changed." : "were migrated.";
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
