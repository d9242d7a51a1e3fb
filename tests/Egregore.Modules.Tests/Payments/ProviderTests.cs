using Egregore.Payments.Server;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Tests.Support;
using Egregore.Tools.Scenarios.Money;
using Microsoft.AspNetCore.Http;

namespace Egregore.Payments.Tests;

public class ProviderTests : PaymentTest
{
    [Fact]
    public async Task Forged_changed_and_old_webhooks_are_refused_and_a_repeated_one_does_nothing()
    {
        await Node.Deposits.BeginAsync(Ada, "a", 500);
        Stripe.Pay(Stripe.Payments[0]);
        var (body, now) = (Stripe.Webhooks[0], Rig.Clock.NowMs / 1_000);
        string[] forged =
        [
            "",
            "t",
            "t=x,v1=",
            StripeJudge.Sign(body, now, "other"),
            StripeJudge.Sign(body + " ", now),
            StripeJudge.Sign(body, now - 301),
        ];
        foreach (var signature in forged)
        {
            await RefusedAsync("bad-arguments", () =>
                Node.Deposits.ReceiveWebhookAsync(body, new HeaderDictionary { ["Stripe-Signature"] = signature })
            );
        }
        await Node.ServeProviderAsync();
        await AssertHasAsync(Ada);

        await PassAsync();
        Stripe.Requests.Clear();
        Stripe.Webhooks.Add(body);
        await PassAsync();
        Assert.Empty(Stripe.Requests);
        await AssertHasAsync(Ada, bought: 500);
    }

    [Fact]
    public async Task Unpaid_checkouts_and_repeated_setups_cause_few_requests()
    {
        await SellAsync();
        for (var i = 0; i < 10; i++)
        {
            await Node.Deposits.BeginAsync(Eve, NewId(), 500);
            await Node.Payouts.OnboardAsync(Bob, null);
        }
        await RefusedAsync("daily-limit", () => Node.Payouts.OnboardAsync(Bob, null));
        Rig.Clock.NowMs += Times.MinuteMs;
        var before = Stripe.Requests.Count;
        await Node.Deposits.SynchronizeAsync();
        Assert.Equal(4, Stripe.Requests.Count - before);
    }

    [Fact]
    public async Task A_checkout_stays_open_during_a_bank_debit_and_ends_when_that_fails()
    {
        await Node.Deposits.BeginAsync(Ada, "a", 500);
        foreach (var (hasFailed, state) in new[] { (false, DepositState.Open), (true, DepositState.Expired) })
        {
            Stripe.Debit(Stripe.Payments[0], hasFailed);
            await PassAsync();
            Assert.Equal(state, Assert.Single((await WalletAsync(Ada)).Deposits).State);
        }
        await AssertHasAsync(Ada);
    }

    [Fact]
    public async Task Expired_checkouts_wait_behind_a_paid_one()
    {
        for (var i = 0; i < 10; i++)
            await Node.Deposits.BeginAsync(Eve, NewId(), 500);
        Rig.Clock.NowMs += Times.DayMs;
        Stripe.Payments.ForEach(Stripe.Expire);
        await Node.Deposits.BeginAsync(Ada, NewId(), 500);
        Stripe.Pay(Stripe.Payments[^1]);
        foreach (var body in Stripe.Webhooks)
            await Rig.SendWebhookAsync(Node, body);

        await Node.Deposits.SynchronizeAsync();
        await AssertHasAsync(Ada, bought: 500);
        Assert.Equal(4, await CountExpiredAsync());
        await PassAsync();
        Assert.Equal(10, await CountExpiredAsync());

        async Task<int> CountExpiredAsync() =>
            (await WalletAsync(Eve)).Deposits.Count(one => one.State == DepositState.Expired);
    }

    [Fact]
    public void A_price_out_of_range_is_invalid()
    {
        var options = new PaymentOptions { Prices = new Dictionary<string, int> { ["gems"] = -1 } };
        Assert.StartsWith("Prices:gems must be", Assert.Single(options.Validate(new(options))).ErrorMessage);
    }

    [Fact]
    public async Task Even_a_stolen_webhook_secret_buys_no_credits()
    {
        await Node.Deposits.BeginAsync(Ada, "a", 500);
        Stripe.Pay(Stripe.Payments[0] with { });
        Assert.Contains("\"paid\"", Assert.Single(Stripe.Webhooks));
        await PassAsync();
        await AssertHasAsync(Ada);
    }

    [Fact]
    public async Task An_answer_that_another_node_has_overtaken_is_discarded()
    {
        var payment = await DepositAsync(Ada);
        Stripe.Refund(payment, 100);
        var answers = 0;
        Rig.Meanwhile = async () =>
        {
            // The response in flight shows the charge with only the first refund.
            if (++answers != 2)
                return;
            Stripe.Refund(payment, 200);
            await PassAsync();
        };
        await PassAsync();
        await AssertHasAsync(Ada, bought: 700);
    }

    [Fact]
    public async Task Two_nodes_that_get_the_same_answer_do_not_ask_again()
    {
        Stripe.Refund(await DepositAsync(Ada), 100);
        await Rig.SendWebhookAsync(Node, Stripe.Webhooks[^1]);
        var (other, answers) = (await Rig.StartNodeAsync(), 0);
        Rig.Meanwhile = () => ++answers == 1 ? other.Deposits.SynchronizeAsync() : Task.CompletedTask;
        await Node.Deposits.SynchronizeAsync();
        await AssertHasAsync(Ada, bought: 900);
        Assert.False(await Node.Database.ReadAsync(Deposits.AreUnchecked));
    }

    [Fact]
    public async Task The_operator_refunds_a_deposit_once()
    {
        var (payment, _) = await SellAsync();
        for (var i = 0; i < 2; i++)
        {
            await Node.Deposits.RefundAsync(payment.Deposit, isForced: true);
            await PassAsync(days: 2);
        }
        Assert.Equal(1_000, payment.Refunded);
        await AssertHasAsync(Ada);
        await AssertHasAsync(Bob);
        Assert.Empty((await OverviewAsync()).Alerts);
    }

    [Theory]
    [InlineData(nameof(ProviderFault.TimesOut))]
    [InlineData(nameof(ProviderFault.FailsInside))]
    [InlineData(nameof(ProviderFault.RateLimited))]
    public async Task A_payout_without_an_answer_is_sent_once_also_after_its_key_has_expired(string fault)
    {
        await SellAsync();
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 400);
        var requests = 0;
        Rig.NextFault = () => ++requests == 2 ? Enum.Parse<ProviderFault>(fault) : ProviderFault.None;
        await Assert.ThrowsAnyAsync<IOException>(Node.Payouts.SendAsync);
        await AssertHasAsync(Bob, earned: 450);
        await PassAsync(days: 2);
        Assert.Equal(Assert.Single(Stripe.Transfers).Id, (await WalletAsync(Bob)).Payouts[0].Reference);
    }

    [Theory]
    [InlineData(nameof(ProviderFault.RateLimited), 850)]
    [InlineData(nameof(ProviderFault.TimesOut), 0)]
    public async Task A_declined_payout_returns_only_if_no_attempt_has_sent_it(string fault, int left)
    {
        await SellAsync();
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 850);
        var requests = 0;
        Rig.NextFault = () => ++requests == 2 ? Enum.Parse<ProviderFault>(fault) : ProviderFault.None;
        await Assert.ThrowsAnyAsync<IOException>(Node.Payouts.SendAsync);
        await FreezeAsync(Bob);
        await Node.Payouts.DeclineAsync((await WalletAsync(Bob)).Payouts[0].Id, "Under review.");
        await PassAsync(days: 1);
        await AssertHasAsync(Bob, earned: left);
        Assert.Equal(850 - left, Stripe.Transfers.Sum(one => one.Amount));
        Assert.Empty((await OverviewAsync()).Payouts);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_fraud_warning_holds_the_sale_until_the_operator_decides(bool refunds)
    {
        var (payment, _) = await SellAsync();
        Stripe.WarnOfFraud(payment);
        Stripe.Webhooks.Clear();
        await PassAsync(days: 20);
        await PassAsync(days: 20);
        await AssertHasAsync(Bob, held: 850);
        Assert.Equal(payment.Deposit, Assert.Single((await OverviewAsync()).FraudWarnings).Id);
        await (refunds ? Node.Deposits.RefundAsync(payment.Deposit, isForced: true) : UnfreezeAsync(Ada));
        await PassAsync(days: 31);
        await AssertHasAsync(Bob, earned: refunds ? 0 : 850);
        Assert.Equal(refunds, (await WalletAsync(Ada)).IsFrozen);
        Assert.Empty((await OverviewAsync()).Alerts);
    }

    [Fact]
    public async Task Two_refunds_cannot_count_on_the_same_credits()
    {
        var (first, _) = await SellAsync();
        await PassAsync(days: 30);
        await Node.Deposits.RefundAsync((await DepositAsync(Ada)).Deposit);
        await RefusedAsync("spent", () => Node.Deposits.RefundAsync(first.Deposit));
    }

    [Theory]
    [InlineData("xyz")]
    [InlineData("USD")]
    [InlineData("d u")]
    [InlineData("")]
    public void An_unknown_currency_is_invalid(string code)
    {
        var options = new PaymentOptions { Currency = code };
        Assert.StartsWith("Currency must be", Assert.Single(options.Validate(new(options))).ErrorMessage);
    }

    [Fact]
    public async Task A_checkout_that_failed_does_not_fix_the_currency()
    {
        await RestartAsync(Rig.Options with { Currency = "kpw" });
        Rig.NextFault = () => ProviderFault.Unreachable;
        await Assert.ThrowsAnyAsync<IOException>(() => DepositAsync(Ada));
        Rig.NextFault = () => ProviderFault.None;
        await RestartAsync(MoneyRig.Defaults);
        await DepositAsync(Ada);
        await AssertHasAsync(Ada, bought: 1_000);
    }

    [Fact]
    public async Task A_refused_payout_returns_to_the_wallet_and_alerts_the_operator()
    {
        await SellAsync();
        await PassAsync(days: 30);
        Stripe.Book("payout", "po_1", -900);
        await RequestPayoutAsync(Bob, 850);
        await PassAsync();
        await AssertHasAsync(Bob, earned: 850);
        Assert.Contains("too low", Assert.Single((await OverviewAsync()).Alerts));
    }

    [Fact]
    public async Task The_daily_reconciliation_reports_what_only_one_side_has()
    {
        await Node.Deposits.BeginAsync(Ada, "a", 500);
        Stripe.Payments[0].PaidMs = 1;
        Stripe.Book("transfer", "tr_stolen", -70);
        await PassAsync(days: 1);
        Assert.Equal(
            [Stripe.Payments[0].Deposit, "tr_stolen"],
            (await OverviewAsync()).Mismatches.Select(one => one.Id).Order()
        );
        await Node.Database.WriteAsync(sql => Reconciliation.Dismiss(sql, "tr_stolen"));
        await PassAsync(days: 1);
        Assert.Single((await OverviewAsync()).Mismatches);
    }

    [Fact]
    public async Task The_operator_records_manual_deposits_and_payouts()
    {
        await RestartAsync(Rig.Options with { Provider = PaymentProvider.Manual });
        var deposit = await Node.Deposits.BeginAsync(Ada, "a", 1_000);
        await PassAsync(days: 3);
        await Node.Deposits.RecordAsync(Assert.Single((await OverviewAsync()).Deposits).Id, 1_000, "bank 1");
        await Node.Deposits.RecordAsync(deposit.Id, 1_000, "bank 1");
        await BuyAsync(Ada, await ListAsync(Bob));
        await PassAsync(days: 30);
        Func<string, string, Task>[] ends = [Node.Payouts.DeclineAsync, Node.Payouts.RecordAsync];
        for (var i = 0; i < ends.Length; i++)
        {
            await RequestPayoutAsync(Bob, 850);
            await PassAsync(days: 1);
            var payout = Assert.Single((await OverviewAsync()).Payouts);
            Assert.Equal("DE00 1234", payout.Payee);
            await ends[i](payout.Id, "0xabc");
            await RefusedAsync("final", () => ends[1 - i](payout.Id, "0xabc"));
        }
        await AssertHasAsync(Ada);
        await AssertHasAsync(Bob);
        Assert.Empty(Stripe.Requests);
    }

    [Fact]
    public async Task Play_money_is_claimed_once_a_day_and_cannot_be_bought()
    {
        await Node.Shop.ClaimAsync(Ada);
        await AssertHasAsync(Ada);
        await RestartAsync(new());
        foreach (var days in (int[])[0, 0, 1])
        {
            await PassAsync(days);
            await Node.Shop.ClaimAsync(Ada);
        }
        await AssertHasAsync(Ada, granted: 2_000);
        await RefusedAsync("play-money", () => DepositAsync(Ada));
    }

    [Fact]
    public async Task Stored_money_keeps_its_currency_its_provider_and_its_test_mode()
    {
        await DepositAsync(Ada);
        var old = Rig.Options;
        PaymentOptions[] changed =
        [
            new(),
            old with
            {
                Currency = "jpy",
            },
            old with
            {
                Provider = PaymentProvider.Manual,
            },
            old with
            {
                Stripe = new() { SecretKey = "live" },
            },
        ];
        foreach (var options in changed)
            await Assert.ThrowsAsync<InvalidDataException>(() => RestartAsync(options));
    }
}
