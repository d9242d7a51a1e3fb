using Egregore.Bench.Nodes;
using Egregore.Payments.Server.Storage;
using Npgsql;

namespace Egregore.Payments.Tests;

[Trait("Suite", "Full")]
public sealed class PostgresTradeTests(LedgerServer server) : TradeTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, PaymentDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresProviderTests(LedgerServer server) : ProviderTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, PaymentDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresReversalTests(LedgerServer server) : ReversalTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, PaymentDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresWithholdingTests(LedgerServer server) : WithholdingTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, PaymentDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresClaimTests(LedgerServer server) : ClaimTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, PaymentDatabase> OpenDatabase { get; } = server.Clear();
}

[Trait("Suite", "Full")]
public sealed class PostgresPayrollTests(LedgerServer server) : PayrollTests, IClassFixture<LedgerServer>
{
    internal override Func<TimeProvider, PaymentDatabase> OpenDatabase { get; } = server.Clear();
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

    internal Func<TimeProvider, PaymentDatabase> Clear()
    {
        using var command = _source.CreateCommand("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        command.ExecuteNonQuery();
        return time => PaymentDatabase.InPostgres(_source, time);
    }
}
