using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Egregore.Server;
using Egregore.Server.Nodes;
using Egregore.Storage.Sqlite;
using Microsoft.Data.Sqlite;

namespace Egregore.Accounts.Server.Storage;

/// <summary>
/// Connections to <c>accounts.db</c> in the data folder, or to the PostgreSQL database of a cluster. Writes run one at
/// a time on all nodes together, so a transaction can check and then act. Thread-safe.
/// </summary>
internal sealed class AccountDatabase : IDisposable
{
    private const int SchemaVersion = 1;
    private const int WaitSeconds = 5;
    private const long WriteLock = 0x4143_434f_554e_5453;

    private readonly SemaphoreSlim _writing = new(1);
    private readonly DbDataSource? _shared;
    private readonly string _path;
    private readonly string _settings;

    public AccountDatabase(ServerOptions options, INodes? nodes = null)
    {
        _shared = nodes?.Database;
        _path = Path.GetFullPath(Path.Combine(options.DataFolder, "accounts.db"));
        _settings = new SqliteConnectionStringBuilder { DataSource = _path, DefaultTimeout = WaitSeconds }.ToString();
    }

    /// <summary>Whether other nodes write to it too.</summary>
    public bool IsShared => _shared is not null;

    /// <summary>Creates the tables if they are missing.</summary>
    /// <exception cref="EgregoreEnvironmentException">The database cannot be used.</exception>
    public async Task PrepareAsync()
    {
        var where = IsShared ? "the cluster's database" : _path;
        try
        {
            if (!IsShared)
                await PrepareFileAsync();
            if (await WriteAsync(CreateTablesAsync) > SchemaVersion)
                throw new EgregoreEnvironmentException($"the accounts in {where} are of a newer version of Egregore");
        }
        catch (Exception e) when (e is DbException or IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"the accounts in {where} cannot be opened: {e.Message}", e);
        }
    }

    /// <exception cref="DbException">The database does not answer.</exception>
    public async Task<T> ReadAsync<T>(Func<Sql, Task<T>> read)
    {
        await using var connection = await OpenAsync();
        return await read(new Sql(connection, null));
    }

    /// <summary>Runs one transaction, which is durable when this completes. An exception rolls it back.</summary>
    /// <exception cref="DbException">The database does not answer.</exception>
    /// <exception cref="TimeoutException">Too many writes wait.</exception>
    public async Task<T> WriteAsync<T>(Func<Sql, Task<T>> write)
    {
        if (!await _writing.WaitAsync(TimeSpan.FromSeconds(WaitSeconds)))
            throw new TimeoutException("Too many changes to accounts wait.");
        try
        {
            await using var connection = await OpenAsync();
            await using var transaction = await connection.BeginTransactionAsync();
            var sql = new Sql(connection, transaction);
            if (IsShared)
                await sql.RunAsync("SELECT pg_advisory_xact_lock(@p0)", WriteLock);
            var result = await write(sql);
            await transaction.CommitAsync();
            return result;
        }
        finally
        {
            _writing.Release();
        }
    }

    public void Dispose()
    {
        _writing.Dispose();
        using var pooled = new SqliteConnection(_settings);
        SqliteConnection.ClearPool(pooled);
    }

    private static async Task<long> CreateTablesAsync(Sql sql)
    {
        await sql.RunAsync("CREATE TABLE IF NOT EXISTS account_schema (version bigint NOT NULL)");
        if (await sql.NumberAsync("SELECT version FROM account_schema") is > 0 and var version)
            return version;
        using var script = new StreamReader(typeof(Sql).Assembly.GetManifestResourceStream("schema.sql")!);
        await sql.RunAsync(await script.ReadToEndAsync());
        await sql.RunAsync("INSERT INTO account_schema VALUES (@p0)", SchemaVersion);
        return SchemaVersion;
    }

    private async Task PrepareFileAsync()
    {
        PrivateFolder.Create(Path.GetDirectoryName(_path)!);
        var isNew = !File.Exists(_path);
        await using var connection = await OpenAsync();
        // SQLite gives the write-ahead log the same mode.
        if (isNew && !OperatingSystem.IsWindows())
            File.SetUnixFileMode(_path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await new Sql(connection, null).RunAsync("PRAGMA journal_mode=WAL");
    }

    private async Task<DbConnection> OpenAsync()
    {
        if (_shared is not null)
            return await _shared.OpenConnectionAsync();
        var connection = new SqliteConnection(_settings);
        await connection.OpenAsync();
        return connection;
    }
}

/// <summary>Statements on one connection. Their values are named <c>@p0</c>, <c>@p1</c> and so on.</summary>
internal sealed class Sql(DbConnection connection, DbTransaction? transaction)
{
    /// <returns>The number of rows that it has changed.</returns>
    public async Task<int> RunAsync(string sql, params object[] values)
    {
        await using var command = Command(sql, values);
        return await command.ExecuteNonQueryAsync();
    }

    public async Task<List<T>> RowsAsync<T>(string sql, Func<DbDataReader, T> read, params object[] values)
    {
        await using var command = Command(sql, values);
        await using var reader = await command.ExecuteReaderAsync();
        List<T> rows = [];
        while (await reader.ReadAsync())
            rows.Add(read(reader));
        return rows;
    }

    /// <summary>The first column of the first row; 0 if there is no row.</summary>
    public async Task<long> NumberAsync(string sql, params object[] values) =>
        (await RowsAsync(sql, row => row.GetInt64(0), values)).FirstOrDefault();

    /// <summary>The first column of the first row; null if there is no row.</summary>
    public async Task<PeerId?> PlayerAsync(string sql, params object[] values) =>
        await RowsAsync(sql, row => IdAt(row, 0), values) is [var player, ..] ? player : null;

    public static PeerId IdAt(DbDataReader row, int column) =>
        PeerId.TryParse(row.GetString(column), out var id) ? id : throw new InvalidDataException("An id is damaged.");

    [SuppressMessage("Security", "CA2100", Justification = "Statements are constants; values are parameters.")]
    private DbCommand Command(string sql, object[] values)
    {
        var command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (sql, transaction);
        for (var i = 0; i < values.Length; i++)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = $"@p{i}";
            parameter.Value = values[i] is PeerId id ? id.ToString() : values[i];
            command.Parameters.Add(parameter);
        }

        return command;
    }
}
