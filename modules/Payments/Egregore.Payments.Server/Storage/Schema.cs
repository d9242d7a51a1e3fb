using System.Globalization;

namespace Egregore.Payments.Server.Storage;

/// <summary>Creates the tables, and stores named settings beside them.</summary>
internal static class Schema
{
    /// <summary>The name of the database.</summary>
    public const string Name = "payments";

    /// <summary>A setting that exists once the database has turned out to be a copy of the one last opened.</summary>
    public const string Copied = "copied";

    public static readonly SqlFormat Format = new(
        Name,
        new SqlSteps(First: 8, CreateTables()),
        "CREATE TABLE IF NOT EXISTS payment_setting (name text PRIMARY KEY, value text NOT NULL)",
        "SELECT CAST(value AS bigint) FROM payment_setting WHERE name = 'schema'",
        version =>
            "DELETE FROM payment_setting WHERE name = 'schema'; "
            + $"INSERT INTO payment_setting VALUES ('schema', '{version}')"
    );

    /// <summary>Creates or upgrades the tables, and refuses those of a newer format.</summary>
    public static Task PrepareAsync(SqlDatabase database) => PrepareAsync(database, Format);

    public static Task PrepareAsync(SqlDatabase database, SqlFormat format) =>
        database.WriteAsync(sql => Prepare(sql, format, database.IsPostgres));

    public static string? Setting(this Sql sql, string name) =>
        sql.Find<string>($"SELECT value FROM payment_setting WHERE name = {name}");

    /// <summary>A setting that is a time; 0 if it is not set.</summary>
    public static long TimeOf(this Sql sql, string name) =>
        long.Parse(sql.Setting(name) ?? "0", CultureInfo.InvariantCulture);

    public static void Set(this Sql sql, string name, string value) =>
        sql.Run(
            $"INSERT INTO payment_setting VALUES ({name}, {value}) ON CONFLICT (name) DO UPDATE SET value = {value}"
        );

    private static void Prepare(Sql sql, SqlFormat format, bool isPostgres)
    {
        sql.RunScript(format.CreateVersion);
        // Before the steps, since they change the identity too.
        if (sql.Setting("identity") is { } identity && identity != IdentityOf(sql, isPostgres))
            sql.Set(Copied, "");
        format.Upgrade(sql);
        sql.Set("identity", IdentityOf(sql, isPostgres));
    }

    /// <summary>Differs in a copy by <c>pg_dump</c>, or by SQLite's <c>VACUUM INTO</c>, which backups use.</summary>
    private static string IdentityOf(Sql sql, bool isPostgres) =>
        isPostgres
            ? sql.Find<string>($"SELECT oid || ' ' || xmin FROM pg_type WHERE oid = 'payment_setting'::regtype")!
            : $"{sql.Find<long>($"PRAGMA schema_version")}";

    // In SQLite, only "integer" makes the key the row's id.
    private static SqlStep CreateTables() => new(Script("integer", "sqlite.sql"), Script("bigint", "postgres.sql"));

    private static string Script(string rowNumber, string dialect) =>
        SqlStep.Embedded(typeof(Schema), "schema.sql").Replace("ROW_NUMBER", rowNumber, StringComparison.Ordinal)
        + SqlStep.Embedded(typeof(Schema), dialect);
}
