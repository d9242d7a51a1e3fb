using Egregore.Helpers;
using Egregore.Helpers.Lend;
using Egregore.Kernels.Work;
using Egregore.Payments.Tests.Support;
using Egregore.Protocol;
using Egregore.Server.Seams;
using Egregore.Tasks.Work;

namespace Egregore.Payments.Tests;

public sealed class HelperPayTests : PaymentTest, IHelperPayroll
{
    private const long WorkPerCredit = 54_000_000_000;

    private readonly WorkCredits _credits = new();
    private bool _losesAnswer;

    [Fact]
    public async Task A_helper_gets_its_receipt_only_when_its_earnings_are_stored()
    {
        using var batches = NewBatches();
        batches.TryPay(new(Bob, default, 3 * WorkPerCredit, default, 0), 0);
        Assert.False(batches.TrySpend(Bob, 1, 0), "what goes to a wallet must not buy tasks as well");
        batches.Withhold(null!, new Receipt(7, default, WorkVerdict.Accepted, 0, 3 * WorkPerCredit, null));
        _losesAnswer = true;
        Assert.Empty(await batches.StoreAsync());
        _losesAnswer = false;
        Assert.Equal(7ul, Assert.Single(await batches.StoreAsync()).Receipt.Lease);
        Assert.Empty(await batches.StoreAsync());
        await Node.Payroll.CollectAsync(Bob, Bob);
        await AssertHasAsync(Bob, granted: 3);
    }

    [Fact]
    public async Task Old_balances_are_carried_over_once_as_granted_credit()
    {
        await RestartAsync(Rig.Options with { HelperGrants = false });
        var folder = Directory.CreateTempSubdirectory("egregore-work-");
        for (var start = 0; start < 2; start++)
        {
            _credits.TryPay(new(Bob, default, 5 * WorkPerCredit, default, 0), 0);
            using var batches = NewBatches();
            batches.CarryOver(folder.FullName);
            await batches.StoreAsync();
            await Node.Payroll.CollectAsync(Bob, Bob);
        }
        folder.Delete(recursive: true);
        await AssertHasAsync(Bob, granted: 5);
    }

    [Fact]
    public void The_worlds_that_want_help_do_not_reveal_private_or_hidden_rooms()
    {
        var (demand, listed) = (new WorkDemand("main"), new HashSet<string> { "red" });
        foreach (var world in (string?[])["", "main", "red", "hidden", "p-abcdefgh", null])
            demand.Count(world, 0);
        Assert.Equal([new("other rooms", 3), new("main", 2), new("red", 1)], demand.List(listed, 61_000));
        Assert.Empty(demand.List(listed, 121_000));
    }

    [Fact]
    public void Electricity_is_estimated_from_the_busy_time() =>
        Assert.Equal(
            "an hour earns 6 work credits (no money) and uses about 5 Wh (costing 0.001)",
            new PayMonitor(wattsPerCore: 10, kwhPrice: 0.2, null).Estimate(3_000_000, 900_000, 1_800_000).ToString()
        );

    async Task<bool> IHelperPayroll.TryRecordAsync(IReadOnlyList<EarningsReceipt> batch) =>
        await Node.Payroll.TryRecordAsync(batch) && !_losesAnswer;

    private EarningsBatches NewBatches() =>
        new(this, EcdsaP256.FromPrivateKey(Rig.Key.ExportPrivateKey()), _credits, () => Rig.Clock.NowMs);
}
