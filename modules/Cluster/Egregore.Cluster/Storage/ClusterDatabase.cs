using System.Globalization;
using Dapper;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>Connects to a cluster's PostgreSQL database, creates its tables, and runs single statements.</summary>
internal static class ClusterDatabase
{
    private const string Name = "the cluster's database";

    /// <summary>Serializes nodes that start at the same time.</summary>
    private const long SchemaLock = 0x4547_5245_474f_5245;

    private static readonly SqlSteps Steps = new(
        First: 9,
        new SqlStep(SqlStep.Embedded(typeof(ClusterDatabase), "schema.sql")),
        new SqlStep(SqlStep.Embedded(typeof(ClusterDatabase), "schema-10.sql")),
        new SqlStep(SqlStep.Embedded(typeof(ClusterDatabase), "schema-11.sql"))
    );

    /// <summary>Connects, and creates or upgrades the tables.</summary>
    /// <param name="options">Supplies the connection string.</param>
    /// <param name="seed">The seed of the worlds; null for the stored one, or 1.</param>
    /// <param name="cancel">Cancels the operation.</param>
    /// <returns>The connections, and the seed and the private key that all nodes share.</returns>
    /// <exception cref="EgregoreEnvironmentException">The database is unusable; the message says why.</exception>
    public static async Task<(NpgsqlDataSource Data, ulong Seed, byte[] Key)> OpenAsync(
        ClusterOptions options,
        ulong? seed,
        CancellationToken cancel
    )
    {
        var data = NpgsqlDataSource.Create(Settings(options.Database));
        try
        {
            await using var connection = await data.OpenConnectionAsync(cancel);
            return (data, Prepare(connection, seed), ReadKey(connection));
        }
        catch (Exception e)
        {
            await data.DisposeAsync();
            if (e is NpgsqlException database)
                throw new EgregoreEnvironmentException($"the cluster's database: {Reason(database)}", e);
            if (e is JournalStoreException)
                throw new EgregoreEnvironmentException(e.Message, e);
            throw;
        }
    }

    /// <summary>Whether a database has the tables of an earlier release, which cannot start after an upgrade.</summary>
    public static bool IsOutdated(string database)
    {
        using var data = NpgsqlDataSource.Create(Settings(database));
        try
        {
            return data.Query<int>("SELECT version FROM egregore") is [var version]
                && version >= Steps.First
                && version < Steps.Version;
        }
        catch (NpgsqlException)
        {
            // It is new, or opening it will say what is wrong.
            return false;
        }
    }

    /// <summary>Connects without changing any table, and passes the worlds' seed to a function.</summary>
    /// <exception cref="EgregoreEnvironmentException">The database is unusable; the message says why.</exception>
    public static T Read<T>(string database, Func<NpgsqlDataSource, ulong, T> read)
    {
        using var data = NpgsqlDataSource.Create(Settings(database));
        try
        {
            var (version, seed) = data.Query<(int, string)>("SELECT version, seed FROM egregore")[0];
            Steps.Check(Name, version);
            return read(data, ulong.Parse(seed, CultureInfo.InvariantCulture));
        }
        catch (NpgsqlException e)
        {
            var reason = e.SqlState == PostgresErrorCodes.UndefinedTable ? "no node has used it yet" : Reason(e);
            throw new EgregoreEnvironmentException($"the cluster's database: {reason}", e);
        }
        catch (JournalStoreException e) when (e.IsOtherFormat)
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
    }

    // These four run one statement with Dapper, on a connection from the pool.
    public static int Execute(this NpgsqlDataSource data, string sql, object values)
    {
        using var connection = data.OpenConnection();
        return connection.Execute(sql, values);
    }

    public static List<T> Query<T>(this NpgsqlDataSource data, string sql, object? values = null)
    {
        using var connection = data.OpenConnection();
        return connection.Query<T>(sql, values).AsList();
    }

    public static async Task<int> ExecuteAsync(
        this NpgsqlDataSource data,
        string sql,
        object? values = null,
        CancellationToken cancel = default
    )
    {
        await using var connection = await data.OpenConnectionAsync(cancel);
        return await connection.ExecuteAsync(new CommandDefinition(sql, values, cancellationToken: cancel));
    }

    public static async Task<List<T>> QueryAsync<T>(
        this NpgsqlDataSource data,
        string sql,
        object? values = null,
        CancellationToken cancel = default
    )
    {
        await using var connection = await data.OpenConnectionAsync(cancel);
        return (await connection.QueryAsync<T>(new CommandDefinition(sql, values, cancellationToken: cancel))).AsList();
    }

    public static NpgsqlConnectionStringBuilder Settings(string database)
    {
        var settings = DatabaseAddress.Parse(database);
        settings.ApplicationName = "egregore";
        settings.MaxAutoPrepare = 40;
        // No statement here leaves anything behind in its session.
        settings.NoResetOnClose = true;
        return settings;
    }

    public static string Reason(NpgsqlException exception) =>
        exception switch
        {
            // An unknown database, or a refused login.
            PostgresException { SqlState: "3D000" or "28P01" or "28000" } e => e.MessageText,
            PostgresException e => $"{e.MessageText} ({e.SqlState})",
            { InnerException: { } inner } => $"it is not responding: {inner.Message}",
            _ => $"it is not responding: {exception.Message}",
        };

    /// <returns>The seed of the worlds.</returns>
    private static ulong Prepare(NpgsqlConnection connection, ulong? seed)
    {
        using var transaction = connection.BeginTransaction();
        // Without a timeout, since another node's step may rewrite a large table.
        connection.Execute($"SELECT pg_advisory_xact_lock({SchemaLock})", commandTimeout: 0);
        connection.Execute("CREATE TABLE IF NOT EXISTS egregore (version int NOT NULL, seed text NOT NULL, key bytea)");
        var wanted = (seed ?? 1).ToString(CultureInfo.InvariantCulture);
        connection.Execute(
            "INSERT INTO egregore SELECT 0, @wanted WHERE NOT EXISTS (SELECT FROM egregore)",
            new { wanted }
        );
        var (version, stored) = connection.QuerySingle<(int, string)>("SELECT version, seed FROM egregore");
        var steps = Steps.After(Name, version);
        if (seed is not null && stored != wanted)
        {
            throw new EgregoreEnvironmentException(
                $"the cluster's worlds were made with seed {stored}: leave --seed out, or use another database"
            );
        }

        foreach (var step in steps)
            connection.Execute(step.Postgres, commandTimeout: 0);
        connection.Execute($"UPDATE egregore SET version = {Steps.Version}");
        transaction.Commit();
        return ulong.Parse(stored, CultureInfo.InvariantCulture);
    }

    /// <summary>The private key with which all nodes sign trust and receipts. The first node makes it.</summary>
    private static byte[] ReadKey(NpgsqlConnection connection)
    {
        using var offered = EcdsaP256.Create();
        const string Sql = "UPDATE egregore SET key = coalesce(key, @key) RETURNING key";
        return connection.ExecuteScalar<byte[]>(Sql, new { key = offered.ExportPrivateKey() })!;
    }
}
