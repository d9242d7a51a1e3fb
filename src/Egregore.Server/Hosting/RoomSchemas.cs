using System.Text.RegularExpressions;
using Egregore.Server.Pages;
using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>
/// Checks the journals of all rooms and zones before the main world opens. A room opens its journal only when a player
/// enters, so a version of the game that cannot read it would otherwise start, and fail later.
/// </summary>
internal sealed partial class RoomSchemas(Game game, GameFiles files, ServerOptions options, ILoggerFactory logs)
{
    private const int ListedMax = 5;

    /// <summary>In the data folder: the last version that has passed the check.</summary>
    private const string StampFile = "rooms.checked";

    /// <summary>Changes no journal. A version that has passed the check does not repeat it.</summary>
    /// <param name="definition">This version of the game.</param>
    /// <param name="main">The main world's journal.</param>
    /// <param name="access">Whether another server may be running.</param>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate a room or zone.</exception>
    public void Check(WorldDefinition definition, IJournalStore main, JournalAccess access)
    {
        var log = logs.CreateLogger("Egregore.Server");
        var rooms = Path.Combine(options.DataFolder, "rooms");
        var stamp = Path.Combine(options.DataFolder, StampFile);
        var version = $"{game.GetType()} {files.Build}";
        if (!Directory.Exists(rooms) || (File.Exists(stamp) && File.ReadAllText(stamp) == version))
            return;
        var refused = new List<(string Folder, SchemaPlan Plan)>();
        foreach (var folder in Directory.EnumerateDirectories(rooms).Order(StringComparer.Ordinal))
        {
            var journal = (options with { DataFolder = folder }).JournalPath;
            if (!File.Exists(journal))
                continue;
            try
            {
                using var store = new SqliteJournalStore(journal, new SqliteJournalOptions { Access = access });
                if (WorldRecovery.Preview(definition, store) is { IsRefused: true } plan)
                    refused.Add((folder, plan));
            }
            catch (JournalStoreException exception) when (exception.IsOtherFormat)
            {
                throw new SchemaRefusedException($"{journal}: {exception.Message}", exception);
            }
            catch (JournalStoreException exception)
            {
                // Recovery repairs what it can when the room wakes; the other rooms need not wait for that.
                LogUnreadable(log, journal, exception.Message);
            }
        }

        if (refused.Count == 0)
        {
            Remember(stamp, version);
            return;
        }

        var names = string.Join(", ", refused.Take(ListedMax).Select(room => Path.GetFileName(room.Folder)));
        var more = refused.Count > ListedMax ? $" and {refused.Count - ListedMax} more" : "";
        var world = $"these rooms or zones in {rooms}: {names}{more}";
        var steps = refused.SelectMany(room => room.Plan.Steps);
        if (WorldRecovery.Preview(definition, main) is { IsRefused: true } own)
            (world, steps) = ($"its world, nor {world}", own.Steps.Concat(steps));
        // Rooms differ in their numbers of rows and calls, but need the same change.
        throw new SchemaPlan([.. steps.DistinctBy(step => (step.Table, Counts().Replace(step.Text, "")))]).ToException(
            world
        );
    }

    private static void Remember(string stamp, string version)
    {
        try
        {
            File.WriteAllText(stamp, version);
        }
        catch (IOException)
        {
            // The disk is full, so the next start checks again.
        }
    }

    [GeneratedRegex(@"\d+ (row|scheduled call)s?")]
    private static partial Regex Counts();

    [LoggerMessage(Level = LogLevel.Warning, Message = "the schema of {Journal} could not be checked: {Reason}")]
    private static partial void LogUnreadable(ILogger log, string journal, string reason);
}
