using Egregore.World.Journal;

namespace Egregore.Storage.Sqlite;

/// <summary>
/// One value in an SQLite file, replaced whole in one transaction: after a kill or a power cut it is the old one or the
/// new one.
/// </summary>
/// <remarks>One thread at a time. Who may open it is the caller's to see to; a journal's lock does.</remarks>
public sealed class SqliteValueStore : IDisposable
{
    private readonly Database _connection;

    /// <summary>Opens the file, or makes an empty one.</summary>
    /// <exception cref="JournalStoreException">It cannot be opened or is no such file; the message is one line for a
    /// person.</exception>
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

    /// <summary>The value; null: none was written yet.</summary>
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
