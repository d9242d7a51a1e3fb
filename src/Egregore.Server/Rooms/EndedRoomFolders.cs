using System.Globalization;
using Egregore.Server.Sqlite;

namespace Egregore.Server.Rooms;

/// <summary>
/// Deletes the folders of rooms that have ended. In a game with shared tables, they stay for a day first: a copy that
/// rewinds a wallet to before a match has paid out needs that match. Thread-safe.
/// </summary>
internal sealed class EndedRoomFolders(string dataFolder)
{
    /// <summary>In the data folder. It has a folder <c>NAME@TIME</c> for each room.</summary>
    public const string FolderName = "deleted-rooms";

    private const long KeepMs = 86_400_000;
    private const int CountMax = 10_000;

    private readonly Lock _gate = new();
    private readonly string _root = Path.Combine(dataFolder, FolderName);

    private Queue<Ended> Oldest => field ??= new(List());

    /// <summary>
    /// Takes a room's folder away in one step, since a journal without some of its files looks damaged.
    /// </summary>
    /// <exception cref="IOException">It cannot be moved, or an older one not deleted.</exception>
    public void Add(string folder, long nowMs)
    {
        lock (_gate)
        {
            var oldest = Oldest;
            var ended = new Ended(Path.GetFileName(folder), nowMs);
            while (Directory.Exists(FolderOf(ended)))
                ended = ended with { AtMs = ended.AtMs + 1 };
            PrivateFolder.Create(_root);
            Directory.Move(folder, FolderOf(ended));
            oldest.Enqueue(ended);
            var countMax = Directory.Exists(SqliteSharedStore.FolderIn(dataFolder)) ? CountMax : 0;
            while (oldest.Count > countMax || (oldest.Count > 0 && oldest.Peek().AtMs < nowMs - KeepMs))
            {
                if (FolderOf(oldest.Dequeue()) is var old && Directory.Exists(old))
                    Directory.Delete(old, recursive: true);
            }
        }
    }

    /// <summary>The folders of the rooms that had their names at the given times, and have ended since.</summary>
    public IEnumerable<(string Room, string Folder)> Find(IReadOnlyDictionary<string, long> timesMs) =>
        List()
            .Where(ended => timesMs.TryGetValue(ended.Room, out var timeMs) && ended.AtMs >= timeMs)
            .DistinctBy(ended => ended.Room)
            .Select(ended => (ended.Room, FolderOf(ended)));

    private string FolderOf(Ended ended) => Path.Combine(_root, $"{ended.Room}@{ended.AtMs}");

    private List<Ended> List() =>
        [
            .. from folder in Directory.Exists(_root) ? Directory.GetDirectories(_root) : []
            let parts = Path.GetFileName(folder).Split('@')
            where parts.Length == 2 && parts[1].All(char.IsAsciiDigit)
            let ended = new Ended(parts[0], long.Parse(parts[1], CultureInfo.InvariantCulture))
            orderby ended.AtMs
            select ended,
        ];

    private readonly record struct Ended(string Room, long AtMs);
}
