using System.Data.Common;
using Egregore.Payments.Server.Storage;
using Egregore.Server.Sqlite;
using Egregore.Tools.Bench.Nodes;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Storage.Tests;

public sealed class SqlStepsTests : IDisposable
{
    private static readonly SqlStep Create = new("CREATE TABLE log (steps text); INSERT INTO log VALUES ('1')");
    private static readonly SqlStep Broken = new("UPDATE missing SET steps = ''");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-steps-");

    private string FilePath => Path.Combine(_folder.FullName, "test.db");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_module_in_SQLite_runs_each_missing_step_once_in_order_and_all_or_none()
    {
        using var database = SqlDatabase.InFile(FilePath, TimeProvider.System);
        await AssertStepsAsync<DbException>(steps => UpgradeAsync(database, steps));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_module_in_PostgreSQL_runs_each_missing_step_once_in_order_and_all_or_none()
    {
        using var postgres = new Postgres();
        await using var data = NpgsqlDataSource.Create(postgres.Database);
        using var database = SqlDatabase.InPostgres(data, "test", TimeProvider.System);
        await AssertStepsAsync<DbException>(steps => UpgradeAsync(database, steps));
    }

    [Fact]
    public Task A_journal_file_runs_each_missing_step_once_in_order_and_all_or_none() =>
        AssertStepsAsync<JournalStoreException>(steps =>
        {
            using var file = new Server.Sqlite.Database(FilePath, readOnly: false);
            file.Upgrade(steps);
            return Task.FromResult(file.Query("SELECT steps FROM log").Select(row => row.GetString(0)).Single());
        });

    [Fact]
    public async Task An_upgraded_ledger_does_not_count_as_a_restored_copy()
    {
        var steps = Schema.Format.Steps;
        using var database = SqlDatabase.InFile(FilePath, TimeProvider.System);
        await Schema.PrepareAsync(database);
        var next = Schema.Format with { Steps = steps with { All = [.. steps.All, Create] } };
        await Schema.PrepareAsync(database, next);
        await Schema.PrepareAsync(database, next);

        Assert.Equal($"{steps.Version + 1}", await database.ReadAsync(sql => sql.Setting("schema")));
        Assert.Null(await database.ReadAsync(sql => sql.Setting(Schema.Copied)));
    }

    private static SqlStep Append(int number) => new($"UPDATE log SET steps = steps || '{number}'");

    private static async Task<string> UpgradeAsync(SqlDatabase database, SqlSteps steps)
    {
        await database.WriteAsync(new SqlFormat("test", "test_schema", steps).Upgrade);
        return await database.ReadAsync(sql => sql.Find<string>($"SELECT steps FROM log")!);
    }

    /// <param name="upgrade">Runs the steps, and returns the text in the table <c>log</c>.</param>
    private static async Task AssertStepsAsync<TFailure>(Func<SqlSteps, Task<string>> upgrade)
        where TFailure : Exception
    {
        Assert.Equal("12", await upgrade(new(First: 5, Create, Append(2))));
        await Assert.ThrowsAnyAsync<TFailure>(() => upgrade(new(First: 5, Create, Append(2), Append(3), Broken)));
        Assert.Equal("12", await upgrade(new(First: 5, Create, Append(2))));

        var latest = new SqlSteps(First: 5, Create, Append(2), Append(3), Append(4));
        Assert.Equal("1234", await upgrade(latest));
        var newer = await Assert.ThrowsAsync<JournalStoreException>(() => upgrade(new(First: 5, Create, Append(2))));
        Assert.Contains("a newer version", newer.Message, StringComparison.Ordinal);
        var unreleased = await Assert.ThrowsAsync<JournalStoreException>(() => upgrade(new(First: 9, Create)));
        Assert.Contains("an unreleased version", unreleased.Message, StringComparison.Ordinal);
        Assert.Equal("1234", await upgrade(latest));
    }
}
