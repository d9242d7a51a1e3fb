using System.Text.RegularExpressions;
using Egregore.Storage.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>
/// Checks the journals of all rooms and zones before the main world opens. A room opens its journal only when a player
/// enters, so a version of the game that cannot read it would otherwise start, and fail later.
/// </summary>
internal static partial class RoomSchemas
{
    private const int ListedMax = 5;

    /// <summary>Reads only. The caller holds the lock of <paramref name="main"/>, the main world's journal.</summary>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate a room or zone.</exception>
    public static void Check(WorldDefinition definition, IJournalStore main, ServerOptions options, ILogger log)
    {
        var rooms = Path.Combine(options.DataFolder, "rooms");
        if (!Directory.Exists(rooms))
            return;
        var refused = new List<(string Folder, SchemaPlan Plan)>();
        foreach (var folder in Directory.EnumerateDirectories(rooms).Order(StringComparer.Ordinal))
        {
            var journal = (options with { DataFolder = folder }).JournalPath;
            if (!File.Exists(journal))
                continue;
            try
            {
                using var store = new SqliteJournalStore(
                    journal,
                    new SqliteJournalOptions { Access = JournalAccess.ReadOffline }
                );
                if (SchemaPlan.Preview(definition, store) is { IsRefused: true } plan)
                    refused.Add((folder, plan));
            }
            catch (JournalStoreException exception)
            {
                // Recovery repairs what it can when the room wakes; the other rooms need not wait for that.
                LogUnreadable(log, journal, exception.Message);
            }
        }

        if (refused.Count == 0)
            return;
        var names = string.Join(", ", refused.Take(ListedMax).Select(room => Path.GetFileName(room.Folder)));
        var more = refused.Count > ListedMax ? $" and {refused.Count - ListedMax} more" : "";
        var world = $"these rooms or zones in {rooms}: {names}{more}";
        var steps = refused.SelectMany(room => room.Plan.Steps);
        if (SchemaPlan.Preview(definition, main) is { IsRefused: true } own)
            (world, steps) = ($"its world, nor {world}", own.Steps.Concat(steps));
        // Rooms differ in their numbers of rows and calls, but need the same change.
        throw new SchemaPlan([.. steps.DistinctBy(step => (step.Table, Counts().Replace(step.Text, "")))]).ToException(
            world
        );
    }

    [GeneratedRegex(@"\d+ (row|scheduled call)s?")]
    private static partial Regex Counts();

    [LoggerMessage(Level = LogLevel.Warning, Message = "the schema of {Journal} could not be checked: {Reason}")]
    private static partial void LogUnreadable(ILogger log, string journal, string reason);
}
