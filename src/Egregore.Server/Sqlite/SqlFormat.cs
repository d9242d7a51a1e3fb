using System.Runtime.CompilerServices;
using Egregore.World.Journal;

namespace Egregore.Server.Sqlite;

/// <summary>
/// The format of a module's SQL tables. If it is registered as a service, a single server refuses a file that it cannot
/// upgrade before it writes anything.
/// </summary>
/// <param name="Name">The database's name.</param>
/// <param name="Steps">The steps that create and change its tables.</param>
/// <param name="CreateVersion">Creates the table that holds the version, if it is missing.</param>
/// <param name="SelectVersion">Selects the stored version, if there is one.</param>
/// <param name="StoreVersion">Returns a script that replaces the stored version.</param>
public sealed record SqlFormat(
    string Name,
    SqlSteps Steps,
    string CreateVersion,
    string SelectVersion,
    Func<int, string> StoreVersion
)
{
    /// <summary>A format whose version is the only row of a table.</summary>
    public SqlFormat(string name, string versionTable, SqlSteps steps)
        : this(
            name,
            steps,
            $"CREATE TABLE IF NOT EXISTS {versionTable} (version bigint NOT NULL)",
            $"SELECT version FROM {versionTable}",
            version => $"DELETE FROM {versionTable}; INSERT INTO {versionTable} VALUES ({version})"
        ) { }

    /// <summary>Creates the tables, or runs the steps that they lack.</summary>
    /// <exception cref="JournalStoreException">Their version is newer, or was never released.</exception>
    public void Upgrade(Sql sql)
    {
        sql.RunScript(CreateVersion);
        var stored = sql.Find<long>(FormattableStringFactory.Create(SelectVersion));
        foreach (var step in Steps.After($"the {Name} database", stored))
            sql.RunStep(step);
        if (stored != Steps.Version)
            sql.RunScript(StoreVersion(Steps.Version));
    }
}
