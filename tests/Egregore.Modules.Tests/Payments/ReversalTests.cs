using Egregore.Payments.Server;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Tests.Support;
using Egregore.Tools.Scenarios.Money;
using static Egregore.Payments.PaymentsModule;

namespace Egregore.Payments.Tests;

/// <summary>Refunded and disputed deposits. Ada buys, Bob sells to her, and Eve sells to either.</summary>
public class ReversalTests : PaymentTest
{
    [Theory]
    [InlineData(29)]
    [InlineData(0)]
    public async Task A_chargeback_in_the_holding_period_undoes_the_sale_even_without_its_webhook(int afterDays)
    {
        var (payment, _) = await SellAsync();
        await PassAsync(afterDays);
        Stripe.OpenDispute(payment, 1_000);
        Stripe.Webhooks.Clear();
        Rig.Clock.NowMs += (31 - afterDays) * Times.DayMs;
        await Node.Reconciliation.CatchUpAndReleaseAsync(isForced: false);
        await PassAsync();
        await AssertHasAsync(Bob, held: 850);
        Stripe.CloseDispute(payment, isWon: false);
        await PassAsync();
        await AssertHasAsync(Bob);
        await AssertHasAsync(Ada);
        Assert.Empty(Rig.Rows<Entitlement>());
        await RefusedAsync("frozen", () => DepositAsync(Ada));
    }

    [Fact]
    public async Task A_chargeback_after_the_payout_is_the_buyers_debt_which_the_operator_can_pass_to_the_seller()
    {
        var (payment, order) = await SellAndPayOutAsync();
        await RefusedAsync("spent", () => Node.Deposits.RefundAsync(payment.Deposit));
        await ChargeBackAsync(payment, 1_000);
        await AssertHasAsync(Ada, debt: 1_000);
        await AssertHasAsync(Bob);
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        await AssertHasAsync(Ada, debt: 850);
        await AssertHasAsync(Bob, debt: 850);
        Assert.Equal(850, (await OverviewAsync()).Debts);
    }

    [Theory]
    [InlineData(1_000, true, 0)]
    [InlineData(50, false, 50)]
    public async Task A_won_or_a_small_dispute_delays_a_payout_but_undoes_no_sale(int credits, bool isWon, int debt)
    {
        var (payment, _) = await SellAsync();
        await PassAsync(days: 30);
        Stripe.OpenDispute(payment, credits);
        await PassAsync();
        await RefusedAsync("balance", () => RequestPayoutAsync(Bob, 801));
        Stripe.CloseDispute(payment, isWon);
        await PassAsync();
        await AssertHasAsync(Ada, debt: debt);
        Assert.Equal(!isWon, (await WalletAsync(Ada)).IsFrozen);
        Assert.Single(Rig.Rows<Entitlement>());
        if (!isWon)
            await Node.Shop.ReleaseAsync(Assert.Single((await OverviewAsync()).Blocked).Order.Id);
        await RequestPayoutAsync(Bob, 850);
    }

    [Fact]
    public async Task A_seller_gains_nothing_by_parking_its_share_in_a_purchase()
    {
        await Node.Shop.GrantAsync(Ada, "gift", 600);
        var (payment, _) = await SellAsync();
        await PassAsync(days: 30);
        var parked = await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await ChargeBackAsync(payment, 1_000);
        await Node.Shop.RefundAsync(parked.Id, Bob);
        await AssertHasAsync(Bob, granted: 510, earned: 340, locked: 340);
        await AssertHasAsync(Ada, debt: 400);
    }

    [Fact]
    public async Task The_other_orders_of_a_frozen_buyer_stay_held_until_the_operator_releases_them()
    {
        var (_, order) = await SellAsync();
        await PassAsync(days: 1);
        await ChargeBackAsync((await SellAsync()).Payment, 1_000);
        await RefusedAsync("final", () => Node.Shop.ReleaseAsync(order.Id));
        await PassAsync(days: 31);
        await AssertHasAsync(Bob, held: 850);
        Assert.Equal(order.Id, Assert.Single((await OverviewAsync()).Blocked).Order.Id);
        await Node.Shop.ReleaseAsync(order.Id);
        await Node.Shop.ReleaseAsync(order.Id);
        await AssertHasAsync(Bob, earned: 850);
        Assert.Empty((await OverviewAsync()).Alerts);
    }

    [Fact]
    public async Task An_old_claim_saves_no_held_order_from_a_reversal()
    {
        Rig.Assets.Removed.Add((await SellAndPayOutAsync()).Order.Item);
        var payment = await DepositAsync(Ada);
        for (var i = 0; i < 5; i++)
            await BuyAsync(Ada, await ListAsync(Eve, 230), 230);
        await Node.Deposits.RefundAsync(payment.Deposit, isForced: true);
        await PassAsync(days: 31);
        await AssertHasAsync(Ada, bought: 150);
        await AssertHasAsync(Eve);
    }

    [Fact]
    public async Task Disputed_sales_and_royalties_cannot_be_spent_or_paid_out()
    {
        var payment = await DepositAsync(Ada);
        await BuyAsync(Ada, await ListAsync(Eve, original: Rig.Assets.Add(Bob)));
        await PassAsync(days: 30);
        Stripe.OpenDispute(payment, 1_000);
        await PassAsync();
        await AssertHasAsync(Bob, earned: 170, locked: 170);
        await RefusedAsync("balance", () => RequestPayoutAsync(Bob, 1));
        await RefusedAsync("balance", () => BuyAsync(Eve, "gems", 300));
        Stripe.CloseDispute(payment, isWon: true);
        await PassAsync();
        await BuyAsync(Eve, "gems", 300);
    }

    [Fact]
    public async Task A_seller_in_debt_passes_nothing_on_through_its_held_purchases()
    {
        var (payment, order) = await SellAsync();
        await PassAsync(days: 30);
        var parked = await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await ChargeBackAsync(payment, 1_000);
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        await PassAsync(days: 31);
        await AssertHasAsync(Eve, held: 722.5m);
        Assert.Equal(Bob, Assert.Single((await OverviewAsync()).Blocked).Buyer);
        await Node.Shop.RefundAsync(parked.Id, buyer: null);
        await AssertHasAsync(Bob);
        await AssertHasAsync(Eve);
    }

    [Fact]
    public async Task A_payout_that_has_not_left_pays_its_receivers_debt()
    {
        var (_, order) = await SellAsync();
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 850);
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        await PassAsync();
        Assert.Empty(Stripe.Transfers);
        await AssertHasAsync(Bob);
    }

    [Theory]
    [InlineData("dispute")]
    [InlineData("inquiry")]
    [InlineData("warning")]
    [InlineData("chargeback")]
    [InlineData("refund")]
    public async Task Any_doubt_stops_a_requested_payout_and_a_second_hop_even_without_its_webhook(string doubt)
    {
        await DepositAsync(Ada, 500);
        var (payment, _) = await SellAsync();
        await PassAsync(days: 30);
        await BuyAsync(Bob, await ListAsync(Eve, 400), 400);
        Rig.Clock.NowMs++;
        await RequestPayoutAsync(Bob, 450);
        if (doubt == "refund")
            await Node.Deposits.RefundAsync(payment.Deposit, isForced: true);
        else if (doubt == "warning")
            Stripe.WarnOfFraud(payment);
        else if (doubt == "inquiry")
            Stripe.OpenInquiry(payment);
        else
            Stripe.OpenDispute(payment, 1_000);
        if (doubt == "chargeback")
            Stripe.CloseDispute(payment, isWon: false);
        Stripe.Webhooks.Clear();
        await PassAsync();
        await PassAsync(days: 31);
        Assert.Empty(Stripe.Transfers);
        await AssertHasAsync(Bob, earned: 450, locked: 450);
        await AssertHasAsync(Eve, held: 340);
        Assert.Equal([Eve, Bob], (await OverviewAsync()).Blocked.Select(one => one.Seller));

        await UnfreezeAsync(Ada);
        await AssertHasAsync(Bob, earned: 450, locked: doubt == "warning" ? 0 : 450);
    }

    [Fact]
    public async Task A_dispute_locks_each_later_sale_once_and_no_earlier_one_whatever_the_buyer_is_owed()
    {
        Rig.Assets.Removed.Add((await SellAndPayOutAsync()).Order.Item);
        await PassAsync();
        await BuyAsync(Ada, await ListAsync(Eve, 100), 100);
        var payment = await DepositAsync(Ada);
        Rig.Clock.NowMs -= 5_000; // Another node's clock.
        await BuyAsync(Ada, await ListAsync(Eve, 800), 800);
        await PassAsync(days: 31);
        Stripe.WarnOfFraud(payment);
        await ChargeBackAsync(payment, 1_000);
        await AssertHasAsync(Eve, earned: 765, locked: 680);
        await DepositAsync(Bob); // The chargeback has emptied the account at Stripe.
        await RequestPayoutAsync(Eve, 85);
        await PassAsync();
        Assert.Equal(85, Stripe.Transfers[^1].Amount);
    }

    [Fact]
    public async Task A_deposit_that_pays_off_a_debt_frees_nothing_during_the_holding_period()
    {
        var (_, order) = await SellAsync();
        await PassAsync(days: 30);
        await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        await PassAsync(days: 31);
        await DepositAsync(Bob, 850);
        await PassAsync(days: 29);
        await AssertHasAsync(Eve, held: 722.5m);
        await PassAsync(days: 1);
        await AssertHasAsync(Eve, earned: 722.5m);
    }

    [Fact]
    public async Task A_later_payment_does_not_make_a_spent_deposit_refundable_even_if_its_checkout_is_older()
    {
        var stolen = await Node.Deposits.BeginAsync(Ada, NewId(), 1_000);
        Rig.Clock.NowMs++;
        var (own, _) = await SellAsync();
        Stripe.Pay(Stripe.Payments[0]);
        await PassAsync();
        await RefusedAsync("spent", () => Node.Deposits.RefundAsync(own.Deposit));
        await Node.Deposits.RefundAsync(stolen.Id);
        await RefusedAsync("refunding", () => BuyAsync(Ada, "gems", 300));
        await PassAsync(days: 30);
        await AssertHasAsync(Ada);
        await AssertHasAsync(Bob, earned: 850);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Credit_that_was_bought_before_a_debt_frees_nothing_either(bool isParked)
    {
        var (_, order) = await SellAndPayOutAsync();
        await SellAsync();
        await PassAsync(days: 29);
        await DepositAsync(Bob, 850);
        var parked = isParked ? await BuyAsync(Bob, await ListAsync(Eve, 850), 850) : null;
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        if (parked is not null)
            await Node.Shop.RefundAsync(parked.Id, Bob);
        await PassAsync(days: 2);
        await AssertHasAsync(Bob, earned: 850, locked: 850);
    }

    [Fact]
    public async Task Locked_earnings_pay_no_other_refund_and_no_debt_until_they_are_released()
    {
        var (_, clean) = await SellAndPayOutAsync();
        var payment = await DepositAsync(Eve);
        var doubted = await BuyAsync(Eve, await ListAsync(Bob));
        await PassAsync(days: 30);
        await ChargeBackAsync(payment, 1_000);
        Rig.Assets.Removed.Add(clean.Item);
        await PassAsync();
        await AssertHasAsync(Ada, bought: 150);
        await AssertHasAsync(Bob, earned: 850, locked: 850, debt: 850);
        await Node.Shop.ReleaseAsync(doubted.Id);
        await AssertHasAsync(Bob);
    }

    [Fact]
    public async Task A_dispute_without_a_webhook_holds_the_next_sale()
    {
        var (payment, _) = await SellAsync();
        await PassAsync(days: 30);
        await BuyAsync(Bob, await ListAsync(Eve, 800), 800);
        await PassAsync(days: 29);
        Stripe.OpenDispute(payment, 1_000);
        Stripe.Webhooks.Clear();
        await PassAsync(days: 1);
        await AssertHasAsync(Eve, held: 680);
        Stripe.CloseDispute(payment, isWon: true);
        await PassAsync();
        await AssertHasAsync(Eve, earned: 680);
    }

    [Fact]
    public async Task A_deposit_that_covers_a_chargeback_does_not_inherit_the_age_of_its_orders()
    {
        var (first, _) = await SellAsync();
        await PassAsync(days: 29);
        var second = await DepositAsync(Ada);
        await ChargeBackAsync(first, 1_000);
        await UnfreezeAsync(Ada);
        await PassAsync(days: 29);
        await AssertHasAsync(Bob, held: 850);
        await ChargeBackAsync(second, 1_000);
        await AssertHasAsync(Bob);
    }

    [Fact]
    public async Task A_disputed_deposit_locks_the_sales_of_the_chargeback_that_it_has_covered()
    {
        var (first, _) = await SellAsync();
        var second = await DepositAsync(Ada);
        await ChargeBackAsync(first, 1_000);
        await UnfreezeAsync(Ada);
        await PassAsync(days: 15);
        await PassAsync(days: 15);
        await AssertHasAsync(Bob, earned: 850);
        Stripe.OpenDispute(second, 1_000);
        await PassAsync();
        await AssertHasAsync(Bob, earned: 850, locked: 850);
    }

    [Fact]
    public async Task A_repayment_stays_locked_during_an_inquiry_even_if_the_wallet_is_unfrozen()
    {
        var (_, order) = await SellAndPayOutAsync();
        await SellAsync();
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        var repayment = await DepositAsync(Bob, 850);
        Stripe.OpenInquiry(repayment);
        await PassAsync();
        await UnfreezeAsync(Bob);
        await PassAsync(days: 15);
        await PassAsync(days: 16);
        await AssertHasAsync(Bob, earned: 850, locked: 850);
        repayment.DisputeStatus = "warning_closed";
        await PassAsync(days: 1);
        await PassAsync(days: 1);
        await AssertHasAsync(Bob, earned: 850);
    }

    [Fact]
    public async Task A_deposit_that_is_refunded_and_charged_back_is_a_debt_and_a_mismatch()
    {
        var payment = await DepositAsync(Ada);
        Stripe.Refund(payment, 1_000);
        await ChargeBackAsync(payment, 1_000);
        await AssertHasAsync(Ada, debt: 1_000);
        Assert.EndsWith("both refunded and disputed.", Assert.Single((await OverviewAsync()).Mismatches).What);
    }

    [Fact]
    public async Task A_small_deposit_locks_only_its_amount_of_a_large_sale()
    {
        var small = await DepositAsync(Ada, 500);
        await SellAsync();
        await PassAsync(days: 30);
        await ChargeBackAsync(small, 500);
        await AssertHasAsync(Bob, earned: 850, locked: 500);
    }

    [Fact]
    public async Task Several_doubts_lock_their_sum_and_at_most_the_share()
    {
        await DepositAsync(Ada, 500);
        await DepositAsync(Ada, 500);
        await BuyAsync(Ada, await ListAsync(Eve));
        await PassAsync(days: 30);
        foreach (var (payment, locked) in Stripe.Payments.Zip([500, 850]))
        {
            Stripe.OpenInquiry(payment);
            await PassAsync();
            await AssertHasAsync(Eve, earned: 850, locked: locked);
        }
    }

    [Fact]
    public async Task Won_disputes_leave_earnings_as_they_were_and_within_reach_of_locks()
    {
        List<FakePayment> own = [await DepositAsync(Bob), await DepositAsync(Bob)];
        await BuyAsync(Bob, await ListAsync(Eve, 2_000), 2_000);
        var (payment, _) = await SellAsync();
        await PassAsync(days: 30);
        own.ForEach(one => Stripe.OpenDispute(one, 1_000));
        await PassAsync();
        await AssertHasAsync(Bob, earned: 850, debt: 2_000);
        own.ForEach(one => Stripe.CloseDispute(one, isWon: true));
        await PassAsync();
        var unspent = await DepositAsync(Bob);
        Stripe.OpenDispute(unspent, 1_000);
        await PassAsync();
        Stripe.CloseDispute(unspent, isWon: true);
        await ChargeBackAsync(payment, 1_000);
        await AssertHasAsync(Bob, bought: 1_000, earned: 850, locked: 850);
    }

    [Fact]
    public async Task A_corrected_manual_deposit_leaves_earnings_as_they_were_after_a_holding_period()
    {
        await RestartAsync(Rig.Options with { Provider = PaymentProvider.Manual });
        var own = await Node.Deposits.BeginAsync(Bob, "a", 1_000);
        await Node.Deposits.RecordAsync(own.Id, 1_000, "first");
        await Node.Deposits.RecordAsync((await Node.Deposits.BeginAsync(Ada, "a", 1_000)).Id, 1_000, "second");
        await BuyAsync(Bob, await ListAsync(Eve));
        await BuyAsync(Ada, await ListAsync(Bob));
        await PassAsync(days: 30);
        await Node.Deposits.RecordAsync(own.Id, 0, "Recalled.", isForced: true);
        await AssertHasAsync(Bob, earned: 850, debt: 1_000);
        await Node.Deposits.RecordAsync(own.Id, 1_000, "first", isForced: true);
        await AssertHasAsync(Bob, earned: 850, locked: 850);
        await PassAsync(days: 30);
        await AssertHasAsync(Bob, earned: 850);
    }

    [Fact]
    public async Task A_won_dispute_restores_no_earnings_that_were_taken_before_it()
    {
        var lost = await DepositAsync(Bob, 850);
        await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await SellAsync();
        await PassAsync(days: 30);
        await ChargeBackAsync(lost, 850);
        await UnfreezeAsync(Bob);
        var won = await DepositAsync(Bob);
        Stripe.OpenDispute(won, 1_000);
        await PassAsync();
        Stripe.CloseDispute(won, isWon: true);
        await PassAsync();
        await AssertHasAsync(Bob, bought: 1_000);
    }

    [Fact]
    public async Task An_inquiry_that_ends_with_a_refund_unlocks_nothing()
    {
        var (first, _) = await SellAsync();
        await PassAsync(days: 30);
        await DepositAsync(Ada);
        Stripe.OpenInquiry(first);
        Stripe.Refund(first, 1_000);
        await PassAsync();
        first.DisputeStatus = "warning_closed";
        await PassAsync(days: 2);
        Assert.True(await OverviewAsync() is { Disputes: [], Frozen: [_] });
        await AssertHasAsync(Bob, earned: 850, locked: 850);
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(0)]
    public async Task A_reference_stays_used_in_any_spelling_after_a_correction(int corrected)
    {
        await RestartAsync(Rig.Options with { Provider = PaymentProvider.Manual });
        var deposit = await Node.Deposits.BeginAsync(Ada, "a", 2_000);
        var twin = await Node.Deposits.BeginAsync(Eve, "a", 2_000);
        await Node.Deposits.RecordAsync(deposit.Id, 800, "0xAB-C.1");
        for (var i = 0; i < 2; i++)
            await Node.Deposits.RecordAsync(deposit.Id, 900, "second");
        await Node.Deposits.RecordAsync(deposit.Id, corrected, "third");
        await RefusedAsync("reference", () => Node.Deposits.RecordAsync(twin.Id, 800, "ab c1"));
        await RefusedAsync("reference", () => Node.Deposits.RecordAsync(deposit.Id, 1_100, "Second."));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1_000)]
    public async Task A_payment_that_was_recorded_without_credit_cannot_be_shown_again(int credited)
    {
        await RestartAsync(Rig.Options with { Provider = PaymentProvider.Manual });
        var deposit = await Node.Deposits.BeginAsync(Eve, "a", 1_000);
        if (credited > 0)
            await Node.Deposits.RecordAsync(deposit.Id, credited, "first");
        await Node.Deposits.RecordAsync(deposit.Id, credited, "0xabc");
        var next = await Node.Deposits.BeginAsync(Eve, "b", 1_000);
        await RefusedAsync("reference", () => Node.Deposits.RecordAsync(next.Id, 1_000, "ABC"));
        await AssertHasAsync(Eve, bought: credited);
    }

    [Fact]
    public async Task A_manual_refund_of_spent_credit_needs_force()
    {
        await RestartAsync(Rig.Options with { Provider = PaymentProvider.Manual });
        var deposit = await Node.Deposits.BeginAsync(Eve, "a", 1_000);
        await Node.Deposits.RecordAsync(deposit.Id, 1_000, "first");
        await BuyAsync(Eve, "gems", 300);
        await RefusedAsync("spent", () => Node.Deposits.RecordAsync(deposit.Id, 299, "back"));
        await Node.Deposits.RecordAsync(deposit.Id, 300, "back");
        await AssertHasAsync(Eve);
    }

    [Fact]
    public async Task A_manual_payment_counts_once_and_a_corrected_mistake_costs_the_seller_nothing()
    {
        await RestartAsync(Rig.Options with { Provider = PaymentProvider.Manual });
        var deposit = await Node.Deposits.BeginAsync(Ada, "a", 1_000);
        var twin = await Node.Deposits.BeginAsync(Eve, "a", 1_000);
        await RefusedAsync("bad-arguments", () => Node.Deposits.RecordAsync(deposit.Id, 1_000, $"Ref. {deposit.Id}"));
        await Node.Deposits.RecordAsync(deposit.Id, 1_000, "0xabc");
        await RefusedAsync("reference", () => Node.Deposits.RecordAsync(twin.Id, 1_000, " 0xABC"));
        await BuyAsync(Ada, await ListAsync(Bob));
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 850);
        await Node.Deposits.RecordAsync(deposit.Id, 0, "Recalled.", isForced: true);
        Assert.Single((await OverviewAsync()).UnsafePayouts);
        await Node.Deposits.RecordAsync(deposit.Id, 1_000, "0xabc", isForced: true);
        Assert.True(await OverviewAsync() is { Alerts: [], Frozen: [], Debts: 0 });
        Assert.Single(Rig.Rows<Entitlement>());
    }
}
