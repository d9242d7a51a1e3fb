using System.Diagnostics;
using Egregore.Payments.Tests.Support;
using Egregore.Server.Sqlite;
using Egregore.Tools.Bench.Nodes;
using Npgsql;

namespace Egregore.Payments.Tests;

[Trait("Suite", "Full")]
public sealed class PostgresTradeTests(LedgerServer server) : TradeTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, SqlDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresProviderTests(LedgerServer server) : ProviderTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, SqlDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresReversalTests(LedgerServer server) : ReversalTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, SqlDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresWithholdingTests(LedgerServer server) : WithholdingTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, SqlDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresTakedownTests(LedgerServer server) : TakedownTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, SqlDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresPayrollTests(LedgerServer server) : PayrollTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, SqlDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresRecoveryTests(LedgerServer server) : PaymentTest, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, SqlDatabase> OpenDatabase { get; } = server.Clear();

    [Fact]
    public async Task A_ledger_from_a_dump_starts_paused_and_books_what_it_has_lost()
    {
        await SellAsync();
        await PassAsync(days: 30);
        var dump = Path.GetTempFileName();
        server.Run("pg_dump", "--format=custom", $"--file={dump}");
        await RestartAsync(Rig.Options);
        await RequestPayoutAsync(Bob, 850);
        await DepositAsync(Ada);
        server.Clear();
        server.Run("pg_restore", "--clean", "--if-exists", dump);
        File.Delete(dump);

        Rig.Clock.NowMs++;
        await RestartAsync(Rig.Options);
        await RefusedAsync("paused", () => BuyAsync(Bob, "gems", 300));
        await Node.ResumeAsync();
        await AssertHasAsync(Bob);
        await AssertHasAsync(Ada, bought: 1_000);
    }
}

public sealed class LedgerServer : IDisposable
{
    private readonly Postgres _postgres = new();
    private readonly NpgsqlDataSource _source;

    public LedgerServer() => _source = NpgsqlDataSource.Create(_postgres.Database);

    public void Dispose()
    {
        _source.Dispose();
        _postgres.Dispose();
    }

    internal void Run(string program, params string[] arguments)
    {
        var at = new NpgsqlConnectionStringBuilder(_postgres.Database);
        var url = $"postgresql://{at.Username}@{at.Host}:{at.Port}/{at.Database}";
        using var process = Process.Start(program, [$"--dbname={url}", .. arguments]);
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }

    internal Func<TimeProvider, SqlDatabase> Clear()
    {
        using var command = _source.CreateCommand("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        command.ExecuteNonQuery();
        return time => SqlDatabase.InPostgres(_source, "payments", time);
    }
}
