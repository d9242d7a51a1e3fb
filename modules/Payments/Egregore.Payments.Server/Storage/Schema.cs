using System.Globalization;

namespace Egregore.Payments.Server.Storage;

/// <summary>Creates or upgrades the tables, and stores named settings beside them.</summary>
internal static class Schema
{
    /// <summary>The name of the database.</summary>
    public const string Name = "payments";

    /// <summary>A setting that exists once the database has turned out to be a copy of the one last opened.</summary>
    public const string Copied = "copied";

    private const int Version = 8;

    /// <exception cref="InvalidDataException">The tables were created by a newer version.</exception>
    public static Task PrepareAsync(SqlDatabase database) =>
        database.WriteAsync(sql => Prepare(sql, database.IsPostgres));

    public static string? Setting(this Sql sql, string name) =>
        sql.Find<string>($"SELECT value FROM payment_setting WHERE name = {name}");

    /// <summary>A setting that is a time; 0 if it is not set.</summary>
    public static long TimeOf(this Sql sql, string name) =>
        long.Parse(sql.Setting(name) ?? "0", CultureInfo.InvariantCulture);

    public static void Set(this Sql sql, string name, string value) =>
        sql.Run(
            $"INSERT INTO payment_setting VALUES ({name}, {value}) ON CONFLICT (name) DO UPDATE SET value = {value}"
        );

    private static void Prepare(Sql sql, bool isPostgres)
    {
        sql.RunScript("CREATE TABLE IF NOT EXISTS payment_setting (name text PRIMARY KEY, value text NOT NULL)");
        if (sql.Setting("schema") is null)
        {
            // In SQLite, only "integer" makes the key the row's id.
            var number = isPostgres ? "bigint" : "integer";
            sql.RunScript(Read("schema.sql").Replace("ROW_NUMBER", number, StringComparison.Ordinal));
            sql.RunScript(Read(isPostgres ? "postgres.sql" : "sqlite.sql"));
            sql.Set("schema", "1");
        }
        if (sql.Setting("identity") is { } identity && identity != IdentityOf(sql, isPostgres))
            sql.Set(Copied, "");
        var version = int.Parse(sql.Setting("schema")!, CultureInfo.InvariantCulture);
        while (version < Version)
        {
            if (++version == 5)
                FillReferences(sql);
            else
                sql.RunScript(Read($"version-{version}.sql"));
            sql.Set("schema", $"{version}");
        }
        if (version > Version)
            throw new InvalidDataException("it was created by a newer version of Egregore");
        sql.Set("identity", IdentityOf(sql, isPostgres));
    }

    /// <summary>Not a script, because the two databases have no common way to remove punctuation.</summary>
    private static void FillReferences(Sql sql)
    {
        var deposits = sql.Rows<(string, string)>(
            $"SELECT id, charge FROM payment_deposit WHERE provider = 'Manual' AND state IN ('Paid', 'Refunded')"
        );
        foreach (var (id, charge) in deposits)
            sql.Run($"INSERT INTO payment_reference VALUES ({Input.Normalize(charge)}, {id}) ON CONFLICT DO NOTHING");
    }

    /// <summary>Differs in a copy by <c>pg_dump</c>, or by SQLite's <c>VACUUM INTO</c>, which backups use.</summary>
    private static string IdentityOf(Sql sql, bool isPostgres) =>
        isPostgres
            ? sql.Find<string>($"SELECT oid || ' ' || xmin FROM pg_type WHERE oid = 'payment_setting'::regtype")!
            : $"{sql.Find<long>($"PRAGMA schema_version")}";

    private static string Read(string name)
    {
        using var script = new StreamReader(typeof(Schema).Assembly.GetManifestResourceStream(name)!);
        return script.ReadToEnd();
    }
}
