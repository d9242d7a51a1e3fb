using System.Globalization;
using Egregore.Wire;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>The PostgreSQL database of a cluster: connections, and the tables in it.</summary>
internal static class ClusterDatabase
{
    /// <summary>What this version of the program makes and knows: <c>schema-N.sql</c> leads from N - 1 to N.</summary>
    private const int SchemaVersion = 7;

    /// <summary>Nodes that start at once make the tables one after the other.</summary>
    private const long SchemaLock = 0x4547_5245_474f_5245;

    // Codes of PostgreSQL, its documentation's appendix A.
    private const string UndefinedDatabase = "3D000",
        InvalidPassword = "28P01",
        InvalidAuthorization = "28000";

    /// <summary>Connects, and makes or upgrades the tables.</summary>
    /// <param name="options">Where it is.</param>
    /// <param name="seed">The seed of the worlds; null: that of the database, or 1.</param>
    /// <param name="cancel">Gives up.</param>
    /// <returns>The connections, and the seed and the private key that hold for all nodes.</returns>
    /// <exception cref="EgregoreEnvironmentException">It cannot be used; the message says why.</exception>
    public static async Task<(NpgsqlDataSource Data, ulong Seed, byte[] Key)> OpenAsync(
        ClusterOptions options,
        ulong? seed,
        CancellationToken cancel
    )
    {
        var data = NpgsqlDataSource.Create(Settings(options));
        try
        {
            await using var connection = await data.OpenConnectionAsync(cancel);
            return (data, await PrepareAsync(connection, seed, cancel), await KeyAsync(connection, cancel));
        }
        catch (Exception e)
        {
            await data.DisposeAsync();
            if (e is NpgsqlException database)
                throw new EgregoreEnvironmentException($"the cluster's database: {Reason(database)}", e);
            throw;
        }
    }

    /// <summary>Connects without making or upgrading a table, and gives the worlds' seed to a function.</summary>
    /// <exception cref="EgregoreEnvironmentException">It cannot be used; the message says why.</exception>
    public static T Read<T>(ClusterOptions options, Func<NpgsqlDataSource, ulong, T> read)
    {
        using var data = NpgsqlDataSource.Create(Settings(options));
        try
        {
            using var command = data.CreateCommand("SELECT seed FROM egregore");
            return read(data, ulong.Parse((string)command.ExecuteScalar()!, CultureInfo.InvariantCulture));
        }
        catch (NpgsqlException e)
        {
            var reason = e.SqlState == PostgresErrorCodes.UndefinedTable ? "no node has used it yet" : Reason(e);
            throw new EgregoreEnvironmentException($"the cluster's database: {reason}", e);
        }
    }

    /// <summary>A statement with the values of <c>$1</c>, <c>$2</c> and so on.</summary>
    public static NpgsqlCommand CreateCommand(
        this NpgsqlDataSource data,
        string sql,
        params ReadOnlySpan<object> values
    )
    {
        var command = data.CreateCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }

    private static NpgsqlConnectionStringBuilder Settings(ClusterOptions options)
    {
        try
        {
            return new NpgsqlConnectionStringBuilder(options.Database)
            {
                ApplicationName = "egregore",
                Timeout = options.DatabaseTimeoutSeconds,
                CommandTimeout = options.DatabaseTimeoutSeconds,
                MaxPoolSize = options.DatabaseConnectionsMax,
                MaxAutoPrepare = 20,
                // No statement here leaves anything behind in its session.
                NoResetOnClose = true,
            };
        }
        catch (ArgumentException e)
        {
            throw new EgregoreEnvironmentException(
                "the cluster's database is named like 'Host=db.example;Database=egregore;Username=egregore': "
                    + e.Message,
                e
            );
        }
    }

    private static string Reason(NpgsqlException exception) =>
        exception switch
        {
            PostgresException { SqlState: UndefinedDatabase or InvalidPassword or InvalidAuthorization } e =>
                e.MessageText,
            PostgresException e => $"{e.MessageText} ({e.SqlState})",
            { InnerException: { } inner } => $"it does not answer: {inner.Message}",
            _ => $"it does not answer: {exception.Message}",
        };

    private static async Task<ulong> PrepareAsync(NpgsqlConnection connection, ulong? seed, CancellationToken cancel)
    {
        await using var transaction = await connection.BeginTransactionAsync(cancel);
        await ExecuteAsync($"SELECT pg_advisory_xact_lock({SchemaLock})");
        await ExecuteAsync("CREATE TABLE IF NOT EXISTS egregore (version int NOT NULL, seed text NOT NULL)");
        var version = 0;
        var kept = (seed ?? 1).ToString(CultureInfo.InvariantCulture);
        await using (var command = new NpgsqlCommand("SELECT version, seed FROM egregore", connection))
        await using (var reader = await command.ExecuteReaderAsync(cancel))
        {
            if (await reader.ReadAsync(cancel))
                (version, kept) = (reader.GetInt32(0), reader.GetString(1));
        }

        if (version > SchemaVersion)
        {
            throw new EgregoreEnvironmentException(
                $"the cluster's database was made by a newer version of Egregore (format {version}, this one knows "
                    + $"{SchemaVersion}): update this node"
            );
        }

        if (seed is not null && kept != seed.Value.ToString(CultureInfo.InvariantCulture))
        {
            throw new EgregoreEnvironmentException(
                $"the cluster's worlds were made with seed {kept}: leave --seed out, or take another database"
            );
        }

        for (var next = version + 1; next <= SchemaVersion; next++)
            await ExecuteAsync(await ScriptAsync(next, cancel));
        if (version == 0)
            await ExecuteAsync($"INSERT INTO egregore VALUES ({SchemaVersion}, '{kept}')");
        else if (version < SchemaVersion)
            await ExecuteAsync($"UPDATE egregore SET version = {SchemaVersion}");
        await transaction.CommitAsync(cancel);
        return ulong.Parse(kept, CultureInfo.InvariantCulture);

        async Task ExecuteAsync(string sql)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync(cancel);
        }
    }

    private static async Task<byte[]> KeyAsync(NpgsqlConnection connection, CancellationToken cancel)
    {
        using var offered = EcdsaP256.Create();
        await using var command = new NpgsqlCommand(
            "UPDATE egregore SET key = coalesce(key, $1) RETURNING key",
            connection
        );
        command.Parameters.Add(new NpgsqlParameter { Value = offered.ExportPrivateKey() });
        return (byte[])(await command.ExecuteScalarAsync(cancel))!;
    }

    private static async Task<string> ScriptAsync(int version, CancellationToken cancel)
    {
        var script = typeof(ClusterDatabase).Assembly.GetManifestResourceStream($"schema-{version}.sql")!;
        using var reader = new StreamReader(script);
        return await reader.ReadToEndAsync(cancel);
    }
}
