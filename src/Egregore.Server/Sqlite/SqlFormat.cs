using Egregore.World.Journal;

namespace Egregore.Server.Sqlite;

/// <summary>
/// The format of a module's SQL tables. If it is registered as a service, a single server refuses a file of another
/// format before it writes anything.
/// </summary>
/// <param name="Name">The database's name.</param>
/// <param name="Query">Selects the stored version, if there is one.</param>
/// <param name="Version">The version that the module reads and writes, from 1.</param>
public sealed record SqlFormat(string Name, FormattableString Query, int Version)
{
    /// <summary>Whether the tables have been created.</summary>
    /// <exception cref="JournalStoreException">They have another version.</exception>
    public bool IsIn(Sql sql)
    {
        var stored = sql.Find<long>(Query);
        StoredFormat.Check($"the {Name} database", stored, Version);
        return stored != 0;
    }
}
