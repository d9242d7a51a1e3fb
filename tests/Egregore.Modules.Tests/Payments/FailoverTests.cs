using Egregore.Cluster;
using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Payments.Tests.Support;
using Egregore.Server.Sqlite;
using Egregore.Tools.Bench.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Egregore.Payments.Tests;

/// <summary>The ledger of a cluster whose real database fails over to a standby that is behind.</summary>
[Trait("Suite", "Full")]
public sealed class FailoverTests : PaymentTest, IDisposable
{
    private readonly Postgres _postgres = new();
    private readonly FailoverWatch _watch;

    public FailoverTests() => _watch = Join("http://a");

    internal override Func<TimeProvider, SqlDatabase> OpenDatabase =>
        time => SqlDatabase.InPostgres(_watch.Redo.Data, "payments", time, _watch.Redo);

    [Fact]
    public async Task A_purchase_in_the_gap_is_booked_once()
    {
        _postgres.CutOffStandby();
        await DepositAsync(Ada);
        await BuyAsync(Ada, "gems", 300);

        FailOver();

        await AssertHasAsync(Ada, bought: 700);
        await BuyAsync(Ada, "gems", 300);
        await AssertHasAsync(Ada, bought: 400);
    }

    [Fact]
    public async Task Payments_pause_if_a_node_is_lost_with_the_database()
    {
        using (Join("http://dead"))
            _postgres.CutOffStandby();
        await DepositAsync(Ada);

        FailOver();

        await RefusedAsync("paused", () => BuyAsync(Ada, "gems", 300));
        await Node.ResumeAsync();
        await BuyAsync(Ada, "gems", 300);
        await AssertHasAsync(Ada, bought: 700);
    }

    public void Dispose()
    {
        _watch.Dispose();
        _postgres.Dispose();
    }

    private FailoverWatch Join(string url)
    {
        var options = new ClusterOptions { Database = _postgres.Database, NodeUrl = url };
        var (data, _, _) = ClusterDatabase.OpenAsync(options, seed: null, default).GetAwaiter().GetResult();
        return new FailoverWatch(data, options, Assert.Fail).Start(NullLogger.Instance);
    }

    private void FailOver()
    {
        _postgres.SwitchToStandby();
        _postgres.Promote();
        Assert.True(SpinWait.SpinUntil(IsBack, TimeSpan.FromMinutes(2)));
    }

    private bool IsBack()
    {
        try
        {
            return _watch.Redo.Data.Query<int>("SELECT 1") is [1];
        }
        catch (NpgsqlException)
        {
            return false;
        }
    }
}
