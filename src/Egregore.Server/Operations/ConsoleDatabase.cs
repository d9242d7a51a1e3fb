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

    public static readonly SqlFormat Format = new("console", "console_schema", new(First: 1, CreateTables()));

    /// <summary>Opens the database, and creates or upgrades its tables.</summary>
    /// <exception cref="EgregoreEnvironmentException">It cannot be opened.</exception>
    public ConsoleDatabase(IServiceProvider services)
    {
        Sql = services.OpenDatabase(Format.Name);
        try
        {
            Sql.WriteAsync(Format.Upgrade).GetAwaiter().GetResult();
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

    private static SqlStep CreateTables()
    {
        var script = SqlStep.Embedded(typeof(ConsoleDatabase), "console.sql");
        return new(
            Sqlite: script.Replace("BYTEWISE", "", StringComparison.Ordinal),
            Postgres: script.Replace("BYTEWISE", "COLLATE \"C\"", StringComparison.Ordinal)
        );
    }
}
