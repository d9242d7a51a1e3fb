using Egregore.Payments.Server.Trade;
using Egregore.Payments.Tests.Support;
using Egregore.Storage.Sqlite;

namespace Egregore.Payments.Tests;

/// <summary>
/// <c>ledger-7.db</c> was written by the code of schema 7, and the expected values are what that code reported. It has
/// held and released sales, payouts, a dispute with locks, a chargeback, and a takedown that Bob could not refund.
/// </summary>
public sealed class UpgradeTests : PaymentTest, IDisposable
{
    private const long WrittenAtMs = 1_805_184_000_000;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    internal override Func<TimeProvider, SqlDatabase> OpenDatabase =>
        time =>
        {
            var file = Path.Combine(_folder.FullName, "payments.db");
            File.Copy(Path.Combine(AppContext.BaseDirectory, "ledger-7.db"), file);
            Rig.Clock.NowMs = WrittenAtMs;
            return SqlDatabase.InFile(file, time);
        };

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_ledger_of_schema_7_opens_with_the_same_balances()
    {
        await AssertHasAsync(Ada, bought: 150);
        await AssertHasAsync(Bob, debt: 350);
        await AssertHasAsync(Eve, earned: 450, locked: 450);
        await AssertHasAsync(new(1, 4), debt: 1_000);
        await AssertHasAsync(new(1, 5), debt: 300);
        await AssertHasAsync(new(1, 6), earned: 340, locked: 340);
        await AssertHasAsync(new(1, 7), held: 860);
        await AssertHasAsync(new(1, 8), bought: 2_800);
        await AssertHasAsync(new(1, 9), granted: 85, earned: 265);
        var overview = await OverviewAsync();
        Assert.Equal(
            "[Bought, 2950], [Earned, 1555], [Debt, -1650], [HelperBudget, 50], [Provider, -5298], [Escrow, 1250], "
                + "[Revenue, 345], [Fees, -352], [Claims, 850], [Withheld, 300], [Granted, 85], [Grants, -85], "
                + "[GrantedEscrow, 0]",
            string.Join(", ", overview.Balances)
        );
        Assert.Equal(new PeerId[] { new(1, 4), new(1, 5) }, overview.Frozen);
        Assert.False(overview.IsPaused);
    }

    [Fact]
    public async Task Its_open_claim_waits_for_the_operator()
    {
        var order = Assert.Single((await OverviewAsync()).Withheld, one => one.Buyer == Ada).Order;
        await RefusedAsync("unpaid", () => Node.Database.WriteAsync(sql => Withholding.Repay(sql, order.Id)));
        await Node.Database.WriteAsync(sql => Withholding.Repay(sql, order.Id, isForced: true));
        await AssertHasAsync(Ada, bought: 1_000);
    }
}
