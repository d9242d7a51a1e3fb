using Egregore.Server.Operations;
using Egregore.Server.Rooms;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>
/// Checks a data folder before the server writes to it, so that a refused folder stays as it is. Each store also checks
/// itself when it opens, but by then others have written.
/// </summary>
internal static class DataFormats
{
    /// <exception cref="EgregoreEnvironmentException">A file's format is newer, or was never released.</exception>
    /// <exception cref="JournalStoreException">The shared tables have no file of their format.</exception>
    public static void Check(ServerOptions options, IEnumerable<SqlFormat> modules)
    {
        CheckFile(options.JournalPath, path =>
        {
            using var journal = new SqliteJournalStore(path, new() { Access = JournalAccess.ReadOffline });
            if (journal.Snapshots() is [var newest, ..])
                _ = StoredSnapshotReader.TryReadHeader(journal.ReadSnapshot(newest).FirstOrDefault().Span, out _);
        });
        SqliteSharedStore.CheckFolder(SqliteSharedStore.FolderIn(options.DataFolder));
        var shared = Path.Combine(SqliteSharedStore.FolderName, SqliteSharedStore.FileName);
        CheckVersion(shared, SqliteSharedStore.Steps, file => file.Version);
        foreach (var format in modules.Append(ConsoleDatabase.Format).Append(SqlEndedCalls.Format))
            CheckVersion($"{format.Name}.db", format.Steps, file => file.Scalar(format.SelectVersion));

        void CheckVersion(string name, SqlSteps steps, Func<Sqlite.Database, long> versionOf) =>
            CheckFile(Path.Combine(options.DataFolder, name), path =>
            {
                using var file = new Sqlite.Database(path, readOnly: true, isOffline: true);
                steps.Check("the file", versionOf(file));
            });
    }

    private static void CheckFile(string path, Action<string> check)
    {
        try
        {
            if (new FileInfo(path) is { Exists: true, Length: > 0 } file)
                check(file.FullName);
        }
        catch (JournalStoreException exception)
        {
            // The store itself repairs or reports everything else.
            if (exception.IsOtherFormat)
                throw new EgregoreEnvironmentException($"{path}: {exception.Message}", exception);
        }
    }
}
