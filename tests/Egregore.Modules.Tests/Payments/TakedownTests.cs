using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Tests.Support;

namespace Egregore.Payments.Tests;

/// <summary>Takedowns after a seller has spent or cashed out its share, and withheld refunds.</summary>
public class TakedownTests : PaymentTest
{
    [Fact]
    public async Task A_takedown_refunds_all_buyers_but_never_with_money_that_was_paid_out()
    {
        var (_, order) = await SellAndPayOutAsync();
        await DepositAsync(Eve);
        await BuyAsync(Eve, order.Item);
        await TakeDownAsync(order);
        await AssertHasAsync(Eve, bought: 1_000);
        await AssertHasAsync(Ada, bought: 150);
        Assert.Equal(order.Id, Assert.Single((await OverviewAsync()).Withheld).Order.Id);
        await AssertHasAsync(Bob, debt: 850);
        await RefusedAsync("unpaid", () => RepayAsync(order));
        await DepositAsync(Bob);
        await AssertHasAsync(Bob, bought: 150);
        await PassAsync(days: 29);
        await RefusedAsync("unpaid", () => RepayAsync(order));
        await PassAsync(days: 1);
        await RepayAsync(order);
        await RepayAsync(order);
        await AssertHasAsync(Ada, bought: 1_000);
        Assert.Empty((await OverviewAsync()).Withheld);
    }

    [Fact]
    public async Task The_operator_recovers_what_a_seller_has_passed_on_and_can_advance_the_rest()
    {
        var (_, order) = await SellThroughBobToEveAsync();
        await RequestPayoutAsync(Bob, 50);
        await PassAsync();
        await TakeDownAsync(order);
        await Node.Shop.RefundAsync(Assert.Single((await WalletAsync(Bob)).Purchases).Id, buyer: null);
        await AssertHasAsync(Eve);
        await AssertHasAsync(Bob, debt: 50);
        await RefusedAsync("unpaid", () => RepayAsync(order));
        await RepayAsync(order, isForced: true);
        await AssertHasAsync(Ada, bought: 1_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_later_buyers_money_does_not_refund_a_sale_that_was_paid_out(bool isFrozen)
    {
        var (_, decoy) = await SellAndPayOutAsync();
        await DepositAsync(Eve);
        var honest = await BuyAsync(Eve, isFrozen ? await ListAsync(Bob) : decoy.Item);
        if (isFrozen)
            await FreezeAsync(Bob);
        await PassAsync(days: 30);
        foreach (var order in (Order[])[decoy, honest])
        {
            Rig.Assets.Removed.Add(order.Item);
            await PassAsync();
        }
        await AssertHasAsync(Eve, bought: 1_000);
        await AssertHasAsync(Ada, bought: 150);
    }

    [Fact]
    public async Task A_won_dispute_that_pays_another_debt_has_a_holding_period()
    {
        var (_, order) = await SellAndPayOutAsync();
        var payment = await DepositAsync(Bob);
        Stripe.OpenDispute(payment, 1_000);
        await PassAsync();
        Rig.Assets.Removed.Add(order.Item);
        await PassAsync();
        Stripe.CloseDispute(payment, isWon: true);
        await PassAsync();
        await PassAsync(days: 29);
        await RefusedAsync("unpaid", () => RepayAsync(order));
        await PassAsync(days: 1);
        await RepayAsync(order);
        await AssertHasAsync(Ada, bought: 1_000);
    }

    [Theory]
    [InlineData("none", 680)]
    [InlineData("warning", 0)]
    [InlineData("chargeback", 0)]
    public async Task A_withheld_share_returns_as_bought_credit_if_its_repayment_stands(string doubt, int bought)
    {
        await SellThroughBobToEveAsync();
        await RequestPayoutAsync(Eve, 680);
        await PassAsync();
        Rig.Assets.Removed.Add(Rig.Assets.MadeBy(Eve)[0]);
        await PassAsync();
        var repayment = await DepositAsync(Eve);
        await PassAsync(days: 29);
        if (doubt == "warning")
            Stripe.WarnOfFraud(repayment);
        else if (doubt == "chargeback")
            await ChargeBackAsync(repayment, 1_000);
        await PassAsync(days: 1);
        var order = Assert.Single((await OverviewAsync()).Withheld).Order.Id;
        var repay = Node.Database.WriteAsync(sql => Withholding.Repay(sql, order));
        await (doubt == "none" ? repay : RefusedAsync("unpaid", () => repay));
        await AssertHasAsync(Bob, bought, earned: 170);
    }

    [Fact]
    public async Task Earnings_that_were_parked_in_purchases_during_a_takedown_do_not_free_a_deposit_early()
    {
        var (_, sale) = await SellAsync();
        await PassAsync(days: 30);
        Order[] parked =
        [
            await BuyAsync(Bob, await ListAsync(Eve, 400), 400),
            await BuyAsync(Bob, await ListAsync(Eve, 450), 450),
        ];
        await DepositAsync(Bob, 500);
        Rig.Assets.Removed.Add(sale.Item);
        await PassAsync();
        foreach (var order in parked)
            await Node.Shop.RefundAsync(order.Id, Bob);
        await PassAsync(days: 29);
        await AssertHasAsync(Bob, earned: 500, locked: 500);
        await RefusedAsync("unpaid", () => RepayAsync(sale));
        await PassAsync(days: 1);
        await RepayAsync(sale);
        await AssertHasAsync(Ada, bought: 1_000);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_frozen_sellers_own_chargeback_leaves_its_earnings_for_a_takedown(bool isTakenDown)
    {
        var (_, order) = await SellAsync();
        var payment = await DepositAsync(Bob, 850);
        await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await PassAsync(days: 30);
        await FreezeAsync(Bob);
        await ChargeBackAsync(payment, 850);
        Assert.Empty((await Node.Database.ReadAsync(Audit.Verify)).Problems);
        if (isTakenDown)
            Rig.Assets.Removed.Add(order.Item);
        // No upkeep runs between the operator's two steps.
        await UnfreezeAsync(Bob);
        await PassAsync();
        await AssertHasAsync(Ada, bought: isTakenDown ? 1_000 : 0);
        await AssertHasAsync(Bob, debt: isTakenDown ? 850 : 0);
    }

    [Fact]
    public async Task A_frozen_sellers_decoy_purchase_does_not_shield_a_charged_back_product()
    {
        await SellAsync();
        var payment = await DepositAsync(Bob, 600);
        await BuyAsync(Bob, "gems", 300);
        await BuyAsync(Bob, "gems", 300);
        await PassAsync(days: 30);
        var decoy = await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await FreezeAsync(Bob);
        await ChargeBackAsync(payment, 600);
        Assert.Equal(decoy.Item, Assert.Single(Rig.Rows<PaymentsModule.Entitlement>(), one => one.Player == Bob).Item);
        await PassAsync(days: 60);
        await AssertHasAsync(Eve, held: 722.5m);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_inquiry_about_a_sale_that_was_paid_out_takes_no_later_share(bool isHonestFirst)
    {
        var (payment, accomplice) = await SellAndPayOutAsync();
        var honest = await SellToEveAsync();
        await FreezeAsync(Bob);
        Stripe.OpenInquiry(payment);
        await PassAsync();
        await TakeDownAsync(isHonestFirst ? honest : accomplice);
        await TakeDownAsync(isHonestFirst ? accomplice : honest);
        await UnfreezeAsync(Bob);
        await AssertHasAsync(Bob, debt: 850);
        await RepayAsync(honest, isForced: true);
        await AssertHasAsync(Eve, bought: 1_000);
        await AssertHasAsync(Ada, bought: 150);
    }

    [Fact]
    public async Task A_frozen_sellers_returned_earnings_do_not_refund_an_older_sale()
    {
        var (_, accomplice) = await SellAndPayOutAsync();
        var honest = await SellToEveAsync();
        var parked = await BuyAsync(Bob, await ListAsync(Ada, 850), 850);
        await FreezeAsync(Bob);
        await TakeDownAsync(honest);
        await Node.Shop.RefundAsync(parked.Id, Bob);
        await TakeDownAsync(accomplice);
        await AssertHasAsync(Ada, bought: 150);
        await AssertHasAsync(Bob, earned: 850, debt: 1_700);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_takedown_refunds_from_a_waiting_payout_before_a_deposit(bool isManual)
    {
        await RestartAsync(Rig.Options with { PayoutDelayHours = 48, ManualPayouts = isManual });
        var (_, honest) = await SellAsync();
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 850);
        await DepositAsync(Bob);
        await PassAsync(days: 1);
        await TakeDownAsync(honest);
        await AssertHasAsync(Ada, bought: 1_000);
        await AssertHasAsync(Bob, bought: 1_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_later_release_does_not_revive_a_payout_of_locked_earnings(bool isManualAndDue)
    {
        await RestartAsync(
            Rig.Options with
            {
                PayoutDelayHours = isManualAndDue ? 0 : 48,
                ManualPayouts = isManualAndDue,
            }
        );
        var (payment, _) = await SellAsync();
        await PassAsync(days: 1);
        await DepositAsync(Eve);
        await BuyAsync(Eve, await ListAsync(Bob));
        await PassAsync(days: 29);
        await RequestPayoutAsync(Bob, 850);
        Stripe.WarnOfFraud(payment);
        await PassAsync(days: 1);
        await PassAsync(days: 2);
        Assert.Empty(Stripe.Transfers);
        Assert.Equal(isManualAndDue ? 1 : 0, (await OverviewAsync()).UnsafePayouts.Count);
    }

    [Fact]
    public async Task A_frozen_author_who_has_bought_a_remix_of_its_own_asset_is_refunded_in_full()
    {
        await DepositAsync(Bob);
        var order = await BuyAsync(Bob, await ListAsync(Eve, original: await ListAsync(Bob, 0)));
        await PassAsync(days: 30);
        var parked = await BuyAsync(Bob, await ListAsync(Ada, 170), 170);
        await FreezeAsync(Bob);
        await TakeDownAsync(order);
        await Node.Shop.RefundAsync(parked.Id, Bob);
        await UnfreezeAsync(Bob);
        await PassAsync(days: 29);
        await PassAsync(days: 1);
        await RepayAsync(order);
        await AssertHasAsync(Bob, bought: 830, earned: 170);
    }

    [Fact]
    public async Task An_order_cannot_be_released_between_its_takedown_and_the_next_upkeep()
    {
        var (_, order) = await SellAsync();
        await FreezeAsync(Ada);
        await PassAsync(days: 30);
        Rig.Assets.Removed.Add(order.Item);
        await RefusedAsync("final", () => Node.Shop.ReleaseAsync(order.Id));
        await AssertHasAsync(Ada, bought: 1_000);
    }

    /// <summary>Eve buys another asset of Bob's, and the order is released.</summary>
    private async Task<Order> SellToEveAsync()
    {
        await DepositAsync(Eve);
        var order = await BuyAsync(Eve, await ListAsync(Bob));
        await PassAsync(days: 30);
        return order;
    }
}
