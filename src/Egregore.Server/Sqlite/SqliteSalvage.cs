using System.Buffers.Binary;
using Egregore.World.Journal;

namespace Egregore.Server.Sqlite;

/// <summary>
/// Reads what is left of a damaged database. It opens a copy with SQLite's checks of the length and the schema turned
/// off, and if that fails, with the first page (header and schema) of a new journal. Each group and snapshot part has
/// its own checksum, so damaged data is still detected.
/// </summary>
internal static class SqliteSalvage
{
    private const int PageBytes = 4096;

    /// <summary>A connection to the salvaged copy, or null when no snapshot can be reached in it.</summary>
    public static Database? TryOpen(string path, string copy, Action<string> createFresh)
    {
        foreach (var newFirstPage in (bool[])[false, true])
        {
            Delete(copy);
            Copy(path, copy);
            Copy(path + "-wal", copy + "-wal");
            Database? connection = null;
            try
            {
                if (newFirstPage)
                {
                    ReplaceFirstPage(copy, createFresh);
                }
                connection = new Database(copy, readOnly: false);
                connection.Execute("PRAGMA writable_schema = ON");
                if (connection.Scalar("SELECT count(*) FROM snapshots") > 0)
                {
                    return connection;
                }
                connection.Dispose();
            }
            catch (JournalStoreException)
            {
                connection?.Dispose();
            }
        }
        Delete(copy);
        return null;
    }

    /// <summary>Removes a copy.</summary>
    public static void Delete(string copy)
    {
        foreach (var suffix in (string[])["", "-wal", "-shm", ".fresh", ".fresh-journal"])
        {
            File.Delete(copy + suffix);
        }
    }

    private static void Copy(string from, string to)
    {
        if (File.Exists(from))
        {
            File.Copy(from, to, overwrite: true);
        }
    }

    /// <summary>
    /// The tables' root pages are the same in every journal, because the same statements create them.
    /// </summary>
    private static void ReplaceFirstPage(string copy, Action<string> createFresh)
    {
        createFresh(copy + ".fresh");
        var page = new byte[PageBytes];
        using (var fresh = File.OpenRead(copy + ".fresh"))
        {
            fresh.ReadExactly(page);
        }
        using var file = File.Open(copy, FileMode.Open, FileAccess.ReadWrite);
        // File format, section 1.3: the size of the database in pages is at byte 28.
        BinaryPrimitives.WriteUInt32BigEndian(page.AsSpan(28), (uint)(file.Length / PageBytes));
        file.Write(page);
    }
}
