using Egregore.World.Journal;

namespace Egregore.Server.Sqlite;

/// <summary>A script that takes a database from one version to the next, in each dialect.</summary>
public sealed record SqlStep(string Sqlite, string Postgres)
{
    /// <summary>A script that suits each database in which it runs.</summary>
    public SqlStep(string script)
        : this(script, script) { }

    /// <summary>The text of a script that is embedded in a type's assembly.</summary>
    public static string Embedded(Type owner, string name)
    {
        using var script = new StreamReader(owner.Assembly.GetManifestResourceStream(name)!);
        return script.ReadToEnd();
    }
}

/// <summary>
/// The history of a database's tables. The first step creates them, and each further one raises their version by one.
/// A new database runs all steps, so it ends with the same tables as an old one.
/// </summary>
/// <remarks>
/// To change the tables, append a step; never edit a released one. In a cluster, the nodes of the previous release keep
/// running on the result, so a step there only adds. A dry run reads an old database without running any step.
/// </remarks>
/// <param name="First">The version that the first step creates. Lower ones were never released.</param>
/// <param name="All">The steps, oldest first.</param>
public sealed record SqlSteps(int First, params IReadOnlyList<SqlStep> All)
{
    /// <summary>The version after the last step.</summary>
    public int Version => First + All.Count - 1;

    /// <summary>The steps that a database lacks. Run them in one transaction with the change of its version.</summary>
    /// <param name="what">Names the database in a refusal.</param>
    /// <param name="stored">Its version; 0 for a new one.</param>
    /// <exception cref="JournalStoreException">That version is newer, or was never released.</exception>
    public IEnumerable<SqlStep> After(string what, long stored)
    {
        Check(what, stored);
        return stored == 0 ? All : All.Skip((int)stored - First + 1);
    }

    /// <summary>Checks that the steps can bring a database up to date.</summary>
    /// <inheritdoc cref="After"/>
    public void Check(string what, long stored) => StoredFormat.Check(what, stored, First, Version);
}
