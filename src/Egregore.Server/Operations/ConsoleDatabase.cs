using System.Data.Common;
using Egregore.Server.Sqlite;

namespace Egregore.Server.Operations;

/// <summary>
/// The console's tables: <c>console.db</c> in the data folder, or a cluster's database. Several processes may use
/// them at once.
/// </summary>
internal sealed class ConsoleDatabase : IDisposable
{
    public const long DayMs = 86_400_000;

    public static readonly SqlFormat Format = new("console", $"SELECT version FROM console_schema", Version: 1);

    /// <summary>Opens the database, and creates its tables if they are missing.</summary>
    /// <exception cref="EgregoreEnvironmentException">It cannot be opened.</exception>
    public ConsoleDatabase(IServiceProvider services)
    {
        Sql = services.OpenDatabase(Format.Name);
        try
        {
            Sql.WriteAsync(Prepare).GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is DbException or IOException)
        {
            Sql.Dispose();
            var advice = Sql.IsPostgres ? "" : "; move console.db out of the data folder to start without them";
            throw new EgregoreEnvironmentException(
                $"the console's bans, players and history cannot be opened: {e.Message.TrimEnd('.')}{advice}",
                e
            );
        }
    }

    public SqlDatabase Sql { get; }

    public static bool IsOutage(Exception exception) => exception is DbException or TimeoutException or IOException;

    public void Dispose() => Sql.Dispose();

    private void Prepare(Sql sql)
    {
        sql.RunScript("CREATE TABLE IF NOT EXISTS console_schema (version bigint NOT NULL)");
        if (Format.IsIn(sql))
            return;
        using var script = new StreamReader(GetType().Assembly.GetManifestResourceStream("console.sql")!);
        var bytewise = Sql.IsPostgres ? "COLLATE \"C\"" : "";
        sql.RunScript(script.ReadToEnd().Replace("BYTEWISE", bytewise, StringComparison.Ordinal));
        sql.Run($"INSERT INTO console_schema VALUES ({Format.Version})");
    }
}
