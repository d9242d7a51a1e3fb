using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Tests.Support;

namespace Egregore.Payments.Tests;

/// <summary>Takedowns after a seller has spent or cashed out its share, and the buyers' claims.</summary>
public class ClaimTests : PaymentTest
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
        Assert.Equal(new(Ada, 850), Assert.Single((await OverviewAsync()).Claimants));
        await AssertHasAsync(Bob, debt: 850);
        await DepositAsync(Bob);
        await AssertHasAsync(Bob, bought: 150);
        await PassAsync(days: 29);
        await AssertHasAsync(Ada, bought: 150);
        await PassAsync(days: 1);
        await AssertHasAsync(Ada, bought: 1_000);
        Assert.Empty((await OverviewAsync()).Claimants);
    }

    [Fact]
    public async Task A_takedown_locks_what_its_seller_has_passed_on_and_the_buyer_gets_what_is_recovered()
    {
        var (_, order) = await SellThroughBobToEveAsync();
        await RequestPayoutAsync(Bob, 50);
        await PassAsync();
        await TakeDownAsync(order);
        await AssertHasAsync(Eve, earned: 680, locked: 680);
        await Node.Shop.RefundAsync(Assert.Single((await OverviewAsync()).Blocked).Order.Id, buyer: null);
        await PassAsync(days: 1);
        await PassAsync(days: 1);
        await AssertHasAsync(Ada, bought: 950);
        await AssertHasAsync(Bob, debt: 50);
    }

    [Fact]
    public async Task The_locks_of_a_takedown_end_when_its_buyers_are_repaid()
    {
        Rig.Assets.Removed.Add((await SellThroughBobToEveAsync()).Order.Item);
        await PassAsync();
        await DepositAsync(Bob);
        await PassAsync(days: 29);
        await AssertHasAsync(Eve, earned: 680, locked: 680);
        await PassAsync(days: 1);
        await AssertHasAsync(Eve, earned: 680);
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
        await AssertHasAsync(Ada, bought: 150);
        await PassAsync(days: 1);
        await AssertHasAsync(Ada, bought: 1_000);
    }

    [Theory]
    [InlineData("none", 680)]
    [InlineData("warning", 0)]
    [InlineData("chargeback", 0)]
    public async Task A_claim_returns_as_bought_credit_if_a_deposit_that_stands_has_repaid_it(string doubt, int bought)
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
        await PassAsync(days: 1);
        await AssertHasAsync(Bob, bought, earned: 170);
    }

    [Fact]
    public async Task A_claim_returns_as_earnings_if_earnings_have_repaid_it()
    {
        await SellThroughBobToEveAsync();
        await RequestPayoutAsync(Eve, 680);
        await PassAsync();
        Rig.Assets.Removed.Add(Rig.Assets.MadeBy(Eve)[0]);
        await DepositAsync(Ada);
        await BuyAsync(Ada, await ListAsync(Eve));
        await PassAsync(days: 30);
        await AssertHasAsync(Bob, earned: 850);
    }

    [Fact]
    public async Task Earnings_that_were_parked_in_purchases_during_a_takedown_do_not_free_a_deposit()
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
        await PassAsync(days: 1);
        await AssertHasAsync(Bob, bought: 500);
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
        await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await FreezeAsync(Bob);
        await ChargeBackAsync(payment, 600);
        Assert.DoesNotContain(Rig.Rows<PaymentsModule.Entitlement>(), one => one.Player == Bob);
    }

    [Fact]
    public async Task The_claim_of_the_latest_sale_is_paid_first_whatever_its_size()
    {
        await SellAndPayOutAsync();
        await DepositAsync(Eve, 2_000);
        await BuyAsync(Eve, await ListAsync(Bob, 2_000), 2_000);
        await PassAsync(days: 30);
        var parked = await BuyAsync(Bob, await ListAsync(Ada, 1_700), 1_700);
        foreach (var asset in Rig.Assets.MadeBy(Bob))
            Rig.Assets.Removed.Add(asset);
        await PassAsync();
        await Node.Shop.RefundAsync(parked.Id, Bob);
        await PassAsync(days: 1);
        await AssertHasAsync(Eve, bought: 2_000);
    }

    [Fact]
    public async Task A_claim_from_the_first_version_of_the_ledger_is_paid()
    {
        Rig.Assets.Removed.Add((await SellAndPayOutAsync()).Order.Item);
        await PassAsync();
        await RestartFromFirstSchemaAsync();
        await DepositAsync(Bob);
        await PassAsync(days: 29);
        await PassAsync(days: 1);
        await AssertHasAsync(Ada, bought: 1_000);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task An_inquiry_about_a_sale_that_was_paid_out_takes_no_later_share(bool isFrozen, bool isHonestFirst)
    {
        var (payment, accomplice) = await SellAndPayOutAsync();
        var honest = await SellToEveAsync();
        if (isFrozen)
            await FreezeAsync(Bob);
        Stripe.OpenInquiry(payment);
        await PassAsync();
        await TakeDownAsync(isHonestFirst ? honest : accomplice);
        await TakeDownAsync(isHonestFirst ? accomplice : honest);
        await PassAsync(days: 1);
        await AssertHasAsync(Eve, bought: 1_000);
        await AssertHasAsync(Ada, bought: 150);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_share_that_was_locked_unspent_is_kept_from_a_later_accomplice(bool isStolenFirst)
    {
        await DepositAsync(new(1, 4), 5_000); // Stripe needs funds for the dispute fee.
        var (card, stolen) = await SellAsync();
        await PassAsync(days: 30);
        await ChargeBackAsync(card, 1_000);
        var accomplice = await SellToEveAsync();
        await RequestPayoutAsync(Bob, 850);
        await PassAsync();
        Assert.Single(Stripe.Transfers);
        Stripe.OpenInquiry(Stripe.Payments[^1]);
        await PassAsync();
        await TakeDownAsync(isStolenFirst ? stolen : accomplice);
        await TakeDownAsync(isStolenFirst ? accomplice : stolen);
        await PassAsync(days: 1);
        await AssertHasAsync(Ada);
        await AssertHasAsync(Eve, bought: 150);
    }

    [Theory]
    [InlineData("takedown")]
    [InlineData("chargeback")]
    public async Task A_frozen_sellers_returned_earnings_pay_their_own_claim_before_a(string rival)
    {
        var (_, accomplice) = await SellAndPayOutAsync();
        var payment = await DepositAsync(Bob);
        await BuyAsync(Bob, await ListAsync(new(1, 4)));
        var honest = await SellToEveAsync();
        var parked = await BuyAsync(Bob, await ListAsync(Ada, 850), 850);
        await FreezeAsync(Bob);
        await TakeDownAsync(honest);
        await Node.Shop.RefundAsync(parked.Id, Bob);
        await (rival == "takedown" ? TakeDownAsync(accomplice) : ChargeBackAsync(payment, 1_000));
        await UnfreezeAsync(Bob);
        await AssertHasAsync(Eve, bought: 1_000);
    }

    [Fact]
    public async Task A_frozen_seller_gets_its_deposit_back_when_the_share_that_it_stood_in_for_is_unlocked()
    {
        var (payment, accomplice) = await SellAndPayOutAsync();
        var honest = await SellToEveAsync();
        await DepositAsync(Bob);
        await FreezeAsync(Bob);
        Stripe.OpenInquiry(payment);
        await PassAsync();
        await TakeDownAsync(honest);
        await Node.Shop.ReleaseAsync(accomplice.Id);
        await PassAsync(days: 1);
        await AssertHasAsync(Eve, bought: 1_000);
        await AssertHasAsync(Bob, bought: 1_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_frozen_sellers_deposit_does_not_divert_its_returned_earnings(bool isChargedBack)
    {
        var honest = await SellToEveAsync();
        var parked = await BuyAsync(Bob, await ListAsync(Ada, 850), 850);
        var payment = await DepositAsync(Bob, 850);
        await FreezeAsync(Bob);
        await TakeDownAsync(honest);
        await Node.Shop.RefundAsync(parked.Id, Bob);
        if (isChargedBack)
            await ChargeBackAsync(payment, 850);
        await PassAsync(days: 0.01);
        await AssertHasAsync(Eve, bought: 1_000);
        await AssertHasAsync(Bob, bought: isChargedBack ? 0 : 850);
    }

    [Fact]
    public async Task A_won_dispute_does_not_restore_earnings_that_have_paid_a_claim()
    {
        var sale = await SellToEveAsync();
        var parked = await BuyAsync(Bob, await ListAsync(Ada, 850), 850);
        var payment = await DepositAsync(Bob, 850);
        Stripe.OpenDispute(payment, 850);
        await TakeDownAsync(sale);
        await Node.Shop.RefundAsync(parked.Id, Bob);
        Stripe.CloseDispute(payment, isWon: true);
        await PassAsync(days: 1);
        await AssertHasAsync(Bob, bought: 850);
    }

    [Fact]
    public async Task A_seller_stays_frozen_until_its_unsent_payout_can_reach_its_buyer()
    {
        await RestartAsync(Rig.Options with { ManualPayouts = true });
        var payment = await DepositAsync(Bob);
        await BuyAsync(Bob, await ListAsync(Ada));
        var honest = await SellToEveAsync();
        await RequestPayoutAsync(Bob, 850);
        await FreezeAsync(Bob);
        await TakeDownAsync(honest);
        await ChargeBackAsync(payment, 1_000);
        await RefusedAsync("claims", () => UnfreezeAsync(Bob));
        await Node.Payouts.DeclineAsync(Assert.Single((await OverviewAsync()).Payouts).Id, "Taken down.");
        await Node.Database.WriteAsync(Pauses.Pause);
        await RefusedAsync("claims", () => UnfreezeAsync(Bob));
        await Node.ResumeAsync();
        await UnfreezeAsync(Bob);
        await AssertHasAsync(Eve, bought: 1_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_takedown_refunds_from_a_waiting_payout_before_a_deposit_or_a_later_sale(bool isManual)
    {
        await RestartAsync(Rig.Options with { PayoutDelayHours = 48, ManualPayouts = isManual });
        var (_, honest) = await SellAsync();
        await SellToEveAsync();
        await RequestPayoutAsync(Bob, 850);
        await DepositAsync(Bob);
        await PassAsync(days: 1);
        await TakeDownAsync(honest);
        await AssertHasAsync(Ada, bought: 1_000);
        await AssertHasAsync(Bob, bought: 1_000, earned: 850);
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
        await PassAsync(days: 1);
        await AssertHasAsync(Bob, bought: 1_000);
    }

    [Fact]
    public async Task A_new_claim_does_not_take_repayments_that_a_small_deposit_has_delayed()
    {
        var (_, honest) = await SellAndPayOutAsync();
        await TakeDownAsync(honest);
        await SellAsync();
        await DepositAsync(Eve);
        var accomplice = await BuyAsync(Eve, await ListAsync(Bob));
        await PassAsync(days: 10);
        await DepositAsync(Bob, 500);
        await PassAsync(days: 20);
        await RequestPayoutAsync(Bob, 850);
        await PassAsync();
        await TakeDownAsync(accomplice);
        await PassAsync(days: 10);
        await AssertHasAsync(Ada, bought: 1_000);
        await AssertHasAsync(Eve, bought: 650);
    }

    [Fact]
    public async Task A_repayment_that_was_charged_back_gives_its_claim_no_precedence()
    {
        var (_, accomplice) = await SellAndPayOutAsync();
        var honest = await SellToEveAsync();
        var parked = await BuyAsync(Bob, await ListAsync(Ada, 850), 850);
        await TakeDownAsync(accomplice);
        var payment = await DepositAsync(Bob, 850);
        await TakeDownAsync(honest);
        await ChargeBackAsync(payment, 850);
        await Node.Shop.RefundAsync(parked.Id, buyer: null);
        await UnfreezeAsync(Bob);
        await PassAsync(days: 29);
        await PassAsync(days: 1);
        await AssertHasAsync(Eve, bought: 1_000);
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
