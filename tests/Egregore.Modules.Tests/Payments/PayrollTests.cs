using Egregore.Payments.Server;
using Egregore.Payments.Server.Views;
using Egregore.Payments.Tests.Support;

namespace Egregore.Payments.Tests;

/// <summary>What helpers earn, and whose money pays for it.</summary>
public class PayrollTests : PaymentTest
{
    [Theory]
    [InlineData(PaymentProvider.Stripe, null, 0)]
    [InlineData(PaymentProvider.Manual, null, 0)]
    [InlineData(PaymentProvider.Stripe, true, 200)]
    [InlineData(PaymentProvider.PlayMoney, null, 200)]
    [InlineData(PaymentProvider.PlayMoney, false, 0)]
    public async Task Invented_demand_earns_nothing_of_value_by_default(PaymentProvider provider, bool? grants, int pay)
    {
        await RestartAsync(Rig.Options with { Provider = provider, HelperGrants = grants });
        await WorkAsync(Eve, payer: Bob, 100);
        await WorkAsync(Eve, payer: default, 100);
        await AssertHasAsync(Eve, granted: pay);
    }

    [Fact]
    public async Task Unpaid_work_shows_neither_as_earnings_nor_as_a_cost()
    {
        await RestartAsync(Rig.Options with { HelperGrants = null });
        await DepositAsync(Ada);
        await BuyAsync(Ada, "gems", 300);
        var fullRate = (await ReadAsync()).CreditsPerWorkCredit;
        await Node.Payroll.TryRecordAsync([ReceiptFor(Bob, Ada, 100)]);
        foreach (var settled in (int[])[0, 60])
        {
            var earnings = await ReadAsync();
            Assert.Equal([new(Rig.Clock.NowMs, 60, settled, settled)], earnings.Hours);
            Assert.Equal(0.6, earnings.CreditsPerWorkCredit / fullRate, precision: 6);
            Assert.Equal(60, (await OverviewAsync()).Economics.Helpers);
            await Node.Payroll.CollectAsync(Bob, Bob);
        }
        await AssertHasAsync(Bob, held: 60);

        Task<HelperEarnings> ReadAsync() => Node.Database.ReadAsync(sql => HelperEarnings.Read(sql, Node, Bob));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_helper_earns_only_the_asking_players_money_and_only_while_that_stays(bool isRefundedFirst)
    {
        var payment = await DepositAsync(Ada);
        var order = await BuyAsync(Ada, "gems", 300);
        await WorkAsync(Eve, payer: Bob, 100);
        await WorkAsync(Eve, payer: default, 100);
        await AssertHasAsync(Eve, granted: 200);
        await WorkAsync(Bob, payer: Ada, 100);
        await AssertHasAsync(Bob, granted: 40, held: 60);
        if (isRefundedFirst)
            await Node.Shop.RefundAsync(order.Id, buyer: null);
        await ChargeBackAsync(payment, 1_000);
        await AssertHasAsync(Bob, granted: 40);
        await AssertHasAsync(Ada, debt: isRefundedFirst ? 0 : 300);
    }

    [Fact]
    public async Task A_late_refund_does_not_replace_what_the_buyers_helpers_have_kept()
    {
        await DepositAsync(Ada);
        var order = await BuyAsync(Ada, "gems", 300);
        await WorkAsync(Bob, Ada, 10);
        await PassAsync(days: 30);
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        await AssertHasAsync(Ada, bought: 990);
        await AssertHasAsync(Bob, earned: 10);
    }

    [Fact]
    public async Task A_helper_gains_nothing_by_collecting_first_or_after_a_later_purchase()
    {
        await DepositAsync(Ada);
        await BuyAsync(Ada, "gems", 300);
        await Node.Payroll.TryRecordAsync([ReceiptFor(Eve, Ada, 100)]);
        await WorkAsync(Bob, Ada, 100);
        await AssertHasAsync(Bob, granted: 100);
        await PassAsync(days: 1);
        await BuyAsync(Ada, "gems", 300);
        await Node.Payroll.CollectAsync(Eve, Eve);
        await AssertHasAsync(Eve, granted: 40, held: 60);
    }

    [Fact]
    public async Task The_operator_can_fund_the_worlds_own_work()
    {
        await RestartAsync(Rig.Options with { HelperPercent = 0, WorldHelperPercent = 100 });
        await DepositAsync(Ada);
        await BuyAsync(Ada, "gems", 300);
        await PassAsync(days: 30);
        await WorkAsync(Bob, payer: default, 400);
        await PassAsync(days: 30);
        await AssertHasAsync(Bob, granted: 100, earned: 300);
    }

    [Fact]
    public async Task A_helpers_new_payee_gets_none_of_its_past_work()
    {
        Assert.True(await Node.Payroll.TryRecordAsync([ReceiptFor(Eve, default, 7)]));
        await Node.Payroll.LinkAsync(Eve, Bob);
        await Node.Payroll.CollectAsync(Eve, Eve);
        await AssertHasAsync(Bob, granted: 7);
        await AssertHasAsync(Eve);
    }

    [Fact]
    public async Task Earnings_need_a_signed_receipt_and_wait_for_a_payee()
    {
        var receipt = ReceiptFor(Eve, default, 7);
        Assert.False(await Node.Payroll.TryRecordAsync([receipt with { Work = 2 * receipt.Work }]));
        Assert.True(await Node.Payroll.TryRecordAsync([receipt, receipt]));
        await PassAsync(days: 0.5);
        await Node.Payroll.LinkAsync(Eve, Bob);
        await PassAsync();
        await AssertHasAsync(Bob, granted: 7);
        Assert.Equal(
            [new(receipt.HourMs, 7, 7, 0)],
            (await Node.Database.ReadAsync(sql => HelperEarnings.Read(sql, Node, Eve))).Hours
        );
    }

    [Fact]
    public async Task The_operator_is_warned_when_helpers_cost_too_much()
    {
        await DepositAsync(Ada);
        await WorkAsync(Bob, Ada, 400);
        await Node.Database.WriteAsync(sql => Economics.CountPlayers(sql, 2 * Times.HourMs));
        Assert.Equal(new(2, 1_000, 0, 400, 0, 2_100), (await OverviewAsync()).Economics);
        Assert.Empty((await OverviewAsync()).Alerts);
        await RestartAsync(Rig.Options with { HelperCoreHourPay = 15 });
        await WorkAsync(Bob, Ada, 400);
        Assert.Matches("than players bring in.*than cloud cores", string.Concat((await OverviewAsync()).Alerts));
    }
}
