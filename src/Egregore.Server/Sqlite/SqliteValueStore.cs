using Egregore.World.Journal;

namespace Egregore.Server.Sqlite;

/// <summary>
/// Stores one value in an SQLite file. A write replaces it atomically, also across a crash or a power cut.
/// </summary>
/// <remarks>Not thread-safe, and not locked: the caller keeps other processes out, as with a journal's lock.</remarks>
public sealed class SqliteValueStore : IDisposable
{
    private readonly Database _connection;

    /// <summary>Opens the file, or creates an empty one.</summary>
    /// <exception cref="JournalStoreException">It cannot be opened, or is not a database.</exception>
    public SqliteValueStore(string path)
    {
        _connection = new Database(path, readOnly: false);
        try
        {
            _connection.Execute("PRAGMA journal_mode=WAL");
            _connection.Execute("PRAGMA synchronous=FULL");
            _connection.Execute(
                "CREATE TABLE IF NOT EXISTS kept(number INTEGER PRIMARY KEY CHECK(number = 1), bytes BLOB NOT "
                    + "NULL) STRICT"
            );
        }
        catch
        {
            _connection.Dispose();
            throw;
        }
    }

    /// <summary>The value, or null if none has been written.</summary>
    /// <exception cref="JournalStoreException">The file is damaged.</exception>
    public byte[]? Read() =>
        _connection
            .Query("SELECT bytes FROM kept WHERE number = 1")
            .Select(row => row.GetFieldValue<byte[]>(0))
            .FirstOrDefault();

    /// <summary>Replaces the value; it is on disk when this returns.</summary>
    /// <exception cref="JournalStoreException">It could not be written; the old one is kept.</exception>
    public void Write(ReadOnlySpan<byte> bytes) =>
        _connection.Execute("INSERT OR REPLACE INTO kept(number, bytes) VALUES(1, ?1)", bytes.ToArray());

    /// <inheritdoc/>
    public void Dispose() => _connection.Dispose();
}
