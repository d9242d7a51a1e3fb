using Egregore.Server.Identity;
using Egregore.Server.Rooms;
using Egregore.Server.Sqlite;

namespace Egregore.Server.Internal;

/// <summary>What a restore has done.</summary>
/// <param name="Summary">Sentences for the operator.</param>
/// <param name="Problems">As from <see cref="WorldBackup.Copy"/>.</param>
internal sealed record RestoreReport(IReadOnlyList<string> Summary, IReadOnlyList<string> Problems);

/// <summary>
/// Rewinds a game: its worlds and its shared tables. Bans, accounts and the ledger stay as they are in the data folder,
/// if that still exists.
/// </summary>
internal static class WorldRestore
{
    private const string Journal = "world.db";

    private static readonly string[] GameFolders =
    [
        "rooms",
        SqliteSharedStore.FolderName,
        EndedRoomFolders.FolderName,
        EndMark.FolderName,
    ];

    /// <param name="from">A backup, or any data folder, also the one to restore.</param>
    /// <param name="data">A new folder, or the game's present one. That is renamed, and nothing in it changes.</param>
    /// <param name="until">As for <see cref="WorldBackup.Copy"/>.</param>
    /// <param name="dropsRooms">The same.</param>
    /// <exception cref="EgregoreEnvironmentException">It cannot be done, and the folder is as it was.</exception>
    public static RestoreReport Run(string from, string data, DateTimeOffset? until = null, bool dropsRooms = false)
    {
        data = Path.TrimEndingDirectorySeparator(data);
        if (new FileInfo(Path.Combine(from, Journal)) is { Exists: true, Length: 0 })
            throw new EgregoreEnvironmentException($"{Journal} in {from} is empty; use another backup");
        try
        {
            // An earlier restore was interrupted between its two renamings.
            var next = data + UnfinishedCopy.RestoringSuffix;
            if (!Path.Exists(data) && Directory.Exists(next) && !UnfinishedCopy.Is(next))
                Directory.Move(next, data);
            return IsSameGame(from, data)
                ? Replace(from, data, until, dropsRooms)
                : Create(from, data, until, dropsRooms);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
    }

    private static RestoreReport Create(string from, string data, DateTimeOffset? until, bool dropsRooms)
    {
        var problems = WorldBackup.Copy(from, data, until, dropsRooms);
        if (until is not null)
            MarkRewound(data);
        List<string> summary =
        [
            Describe(from, data, until),
            $"Bans, accounts and keys are as in {from}: later bans, sign-ups, revocations and deletions are missing.",
        ];
        if (File.Exists(Path.Combine(data, "payments.db")))
            summary.Add("So is the ledger. Payments with real money start paused.");
        return new(summary, problems);
    }

    private static RestoreReport Replace(string from, string data, DateTimeOffset? until, bool dropsRooms)
    {
        var next = data + UnfinishedCopy.RestoringSuffix;
        var replaced = Enumerable
            .Range(1, int.MaxValue)
            .Select(n => $"{data}.replaced-{n}")
            .First(one => !Path.Exists(one));
        RequireStopped(data);
        if (Directory.Exists(next))
            Directory.Delete(next, recursive: true);
        var problems = WorldBackup.Copy(from, next, until, dropsRooms);
        UnfinishedCopy.Begin(next);
        // As files, since a ledger takes SQLite's copy of itself for an outdated one.
        foreach (var entry in new DirectoryInfo(data).EnumerateFileSystemInfos().Where(entry => !IsOfGame(entry.Name)))
            CopyOver(entry, next);
        MarkRewound(next);
        UnfinishedCopy.End(next);
        RequireStopped(data);
        Directory.Move(data, replaced);
        Directory.Move(next, data);
        string[] summary =
        [
            Describe(from, data, until),
            "Bans, accounts and the ledger stay as they were. The next start repeats deletions, purchases and refunds.",
            $"The data that it replaces is in {replaced}.",
        ];
        return new(summary, problems);
    }

    /// <summary>A server that has started without the game's data has other keys, and none of its accounts.</summary>
    private static bool IsSameGame(string from, string data)
    {
        string[] keys = [Path.Combine(from, SigningKey.FileName), Path.Combine(data, SigningKey.FileName)];
        return keys.All(File.Exists) && File.ReadAllBytes(keys[0]).SequenceEqual(File.ReadAllBytes(keys[1]));
    }

    private static bool IsOfGame(string name) =>
        name.StartsWith(Journal, StringComparison.Ordinal)
        || name.StartsWith(SqlEndedCalls.FileName, StringComparison.Ordinal)
        || GameFolders.Contains(name);

    private static void RequireStopped(string data)
    {
        try
        {
            foreach (var file in Directory.EnumerateFiles(data, "*.lock", SearchOption.AllDirectories))
                File.Open(file, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
        }
        catch (IOException e)
        {
            throw new EgregoreEnvironmentException($"{data} is in use; stop its server first", e);
        }
    }

    private static void CopyOver(FileSystemInfo entry, string folder)
    {
        var copy = Path.Combine(folder, entry.Name);
        if (entry is DirectoryInfo directory)
        {
            PrivateFolder.Create(copy);
            foreach (var child in directory.EnumerateFileSystemInfos())
                CopyOver(child, copy);
        }
        // A socket that a killed server has left behind is empty, and cannot be copied.
        else if (entry is FileInfo { Length: > 0 } file)
        {
            file.CopyTo(copy, overwrite: true);
        }
    }

    private static void MarkRewound(string data)
    {
        foreach (var file in Directory.GetFiles(data, "*.db").Where(file => !IsOfGame(Path.GetFileName(file))))
            File.WriteAllText(file + SqlDatabase.RewoundSuffix, "The game has been rewound, but not this database.\n");
    }

    private static string Describe(string from, string data, DateTimeOffset? until)
    {
        var rooms = new DirectoryInfo(Path.Combine(data, "rooms"));
        var count = rooms.Exists ? rooms.EnumerateDirectories().Count() : 0;
        var shared = Directory.Exists(SqliteSharedStore.FolderIn(data)) ? ", the shared tables" : "";
        return $"Restored the main world{shared} and {count} {(count == 1 ? "room or zone" : "rooms or zones")} "
            + $"from {from} into {data}{(until is null ? "" : $", as of {until:u}")}.";
    }
}
