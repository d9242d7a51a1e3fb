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

    /// <summary>Reads only. The caller holds the lock of the data folder's main journal.</summary>
    /// <exception cref="SchemaRefusedException">This version of the game cannot take over a room or zone.</exception>
    public static void Check(WorldDefinition definition, ServerOptions options, ILogger log)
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
                    new SqliteJournalOptions { ReadOnly = true, Offline = true }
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
        throw new SchemaPlan([.. refused.SelectMany(room => room.Plan.Steps).Distinct()]).ToException(
            $"these rooms or zones in {rooms}: {names}{more}"
        );
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "the schema of {Journal} could not be checked: {Reason}")]
    private static partial void LogUnreadable(ILogger log, string journal, string reason);
}
