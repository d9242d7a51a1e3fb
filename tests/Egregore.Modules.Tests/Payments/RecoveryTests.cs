using Egregore.Payments.Server;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Tests.Support;
using Egregore.Server.Sqlite;
using Egregore.Tools.Scenarios.Money;
using Microsoft.Data.Sqlite;

namespace Egregore.Payments.Tests;

/// <summary>A ledger that is restored from a backup, while the provider remembers everything.</summary>
public sealed class RecoveryTests : PaymentTest, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-recovery-");
    private string _file = "live.db";

    internal override Func<TimeProvider, SqlDatabase> OpenDatabase =>
        time => SqlDatabase.InFile($"{_folder}/{_file}", time);

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("another", 850)]
    [InlineData("first", 850)]
    [InlineData("first", 1)]
    public async Task Earnings_are_not_paid_out_again_even_if_the_restore_goes_unnoticed(string id, int credits)
    {
        await DepositAsync(Eve);
        await SellAsync();
        await PassAsync(days: 30);
        await OnboardAsync(Bob);
        BackUp();
        await Node.Payouts.RequestAsync(Bob, "first", 850);
        await PassAsync();

        await RestoreAsync();
        await Node.Database.WriteAsync(sql => sql.Resume(returnPeriodMs: 0));
        await Node.Payouts.RequestAsync(Bob, id, credits);
        // The events are read, but the statement fails.
        var requests = 0;
        Rig.NextFault = () => ++requests == 2 ? ProviderFault.Unreachable : ProviderFault.None;
        await Node.ServeProviderAsync();
        Assert.Contains("reconciliation", Assert.Single(Node.Failures.Recent));
        await PassAsync(days: 1);
        Assert.Equal((id, credits) != ("first", 850), (await OverviewAsync()).IsPaused);
        await UnfreezeAsync(Bob);
        await Node.ResumeAsync();
        await PassAsync();
        Assert.Single(Stripe.Transfers);
        await AssertHasAsync(Bob);
    }

    [Fact]
    public async Task Nothing_moves_until_the_operator_has_repeated_a_takedown_and_resumes()
    {
        var (_, order) = await SellAsync();
        var refunded = await DepositAsync(Eve);
        BackUp();
        Stripe.Refund(refunded, 1_000);
        await PassAsync();
        await RestoreAsync();
        await RefusedAsync("paused", () => BuyAsync(Eve, "gems", 300));
        await RefusedAsync("paused", () => Node.Shop.RefundAsync(order.Id, Ada));
        await RefusedAsync("paused", () => OnboardAsync(Bob));
        await Node.Market.ListAsync(Bob, order.Item, 2_000, isForSale: true, isConfirmed: true);
        Rig.NextFault = () => ProviderFault.Unreachable;
        await Assert.ThrowsAnyAsync<IOException>(Node.ResumeAsync);
        Rig.NextFault = () => ProviderFault.None;
        await RestartAsync(Rig.Options);
        await PassAsync(days: 31);
        await AssertHasAsync(Bob, held: 850);

        Rig.Assets.Removed.Add(order.Item);
        await PassAsync();
        await Node.ResumeAsync();
        await RestartAsync(Rig.Options);
        await RefusedAsync("balance", () => BuyAsync(Eve, "gems", 300));
        await BuyAsync(Ada, "gems", 300);
    }

    [Fact]
    public async Task A_requested_payout_waits_if_the_server_starts_paused()
    {
        await SellAsync();
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 850);
        await RestartAsync(Rig.Options with { StartPaused = true });
        await PassAsync(days: 2);
        Assert.Empty(Stripe.Transfers);
        Assert.StartsWith("Payments are paused", Assert.Single((await OverviewAsync()).Alerts));
        await Node.ResumeAsync();
        await PassAsync();
        Assert.Single(Stripe.Transfers);
    }

    [Fact]
    public async Task A_ledger_that_is_older_than_the_game_is_reported()
    {
        await DepositAsync(Ada);
        await BuyAsync(Ada, "gems", 300);
        BackUp();
        await BuyAsync(Ada, "gems", 300);
        await BuyAsync(Ada, "gems", 300);
        await Rig.CallAsync(PaymentsModule.Calls.DeliverPurchase("gift-1", Bob, "gems"));
        await RestoreAsync();
        await Node.Deliveries.RepairAsync();
        Assert.StartsWith("The game has 2 purchases", Assert.Single((await OverviewAsync()).Mismatches).What);
    }

    [Fact]
    public async Task A_repeated_takedown_does_not_refund_a_sale_that_a_lost_payout_has_cashed_out()
    {
        var (_, order) = await SellAsync();
        await DepositAsync(Bob);
        BackUp();
        await PassAsync(days: 30);
        await PayOutAndRestoreAsync();
        await AssertHasAsync(Bob, bought: 1_000);
        Assert.Empty((await OverviewAsync()).Alerts);
        Rig.Assets.Removed.Add(order.Item);
        await PassAsync();
        await AssertHasAsync(Ada, bought: 150);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task A_sale_that_the_backup_has_in_doubt_covers_its_lost_payout_once_it_is_released(int afterDays)
    {
        var (payment, order) = await SellAsync();
        await PassAsync(afterDays);
        Stripe.OpenInquiry(payment);
        await PassAsync();
        BackUp();
        payment.DisputeStatus = "warning_closed";
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 800);
        await PassAsync();
        await RestoreAsync();
        await Node.Reconciliation.CompareAsync(isForced: true);
        if (afterDays == 0)
        {
            Assert.Contains("release the sales", Assert.Single((await OverviewAsync()).Mismatches).What);
            await Node.Shop.ReleaseAsync(order.Id);
        }
        await AssertHasAsync(Bob, earned: 50, locked: afterDays == 0 ? 0 : 50);
        Rig.Assets.Removed.Add(order.Item);
        await Node.ResumeAsync();
        await AssertHasAsync(Ada, bought: 200);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task A_takedown_waits_until_the_operator_has_booked_the_lost_payouts(int afterDays)
    {
        var (_, order) = await SellAsync();
        await PassAsync(afterDays);
        BackUp();
        await PassAsync(days: 30);
        Rig.Assets.Removed.Add(order.Item);
        await RestoreAsync();
        await PassAsync();
        await BookPayoutAsync(850, "TX-1");
        await Node.ResumeAsync();
        await AssertHasAsync(Ada, bought: 150);
    }

    [Fact]
    public async Task A_small_chargeback_does_not_undo_a_sale_before_its_lost_payout_is_booked()
    {
        var (payment, order) = await SellAsync();
        BackUp();
        await PassAsync(days: 30);
        await RestoreAsync();
        await ChargeBackAsync(payment, 100);
        await BookPayoutAsync(850, "TX-1");
        await Node.Shop.ReleaseAsync(order.Id);
        await AssertHasAsync(Ada, debt: 100);
        Assert.Equal(0, (await WalletAsync(Bob)).Balances.Debt);
    }

    [Fact]
    public async Task Resuming_reads_the_events_of_the_last_minutes_too()
    {
        var payment = await DepositAsync(Eve);
        await Node.Database.WriteAsync(Pauses.Pause);
        Stripe.WarnOfFraud(payment);
        await Node.ResumeAsync();
        await RefusedAsync("frozen", () => BuyAsync(Eve, "gems", 300));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_lost_return_does_not_cash_out_a_blocked_sale(bool isSellerFrozen, bool isFreezeLost)
    {
        var (_, original) = await SellAsync();
        await PassAsync(days: 30);
        await DepositAsync(Eve, 10_000);
        await BuyAsync(Eve, await ListAsync(Ada, 10_000, original.Item), 10_000);
        await PassAsync(days: 29);
        var decoy = await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        var suspect = isSellerFrozen ? Ada : Eve;
        if (!isFreezeLost)
            await FreezeAsync(suspect);
        BackUp();
        await FreezeAsync(suspect);
        await PassAsync(days: 1);
        await Node.Shop.RefundAsync(decoy.Id, Bob);
        await RequestPayoutAsync(Bob, 850);
        await PassAsync();

        await RestoreAsync();
        await Node.ReconcileAsync();
        await FreezeAsync(suspect);
        await Node.ResumeAsync();
        await Node.Shop.RefundAsync(decoy.Id, Bob);
        await UnfreezeAsync(Bob);
        await RefusedAsync("balance", () => RequestPayoutAsync(Bob, 1));
        await PassAsync(days: 1);
        await AssertHasAsync(Ada, held: 6_800);
        await UnfreezeAsync(suspect);
        await PassAsync(days: 1);
        await AssertHasAsync(Bob, earned: 1_700);
    }

    [Fact]
    public async Task The_operator_repeats_a_lost_return_whose_price_was_paid_out()
    {
        await SellAsync();
        await PassAsync(days: 30);
        var order = await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        BackUp();
        await Node.Shop.RefundAsync(order.Id, Bob);
        await PayOutAndRestoreAsync();
        await AssertHasAsync(Eve, held: 722.5m);
        Assert.True(await OverviewAsync() is { Frozen: [_], Mismatches: [_], Debts: 850 });
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        await AssertHasAsync(Bob);
        await AssertHasAsync(Eve);
    }

    [Fact]
    public async Task A_repeated_return_does_not_free_the_deposit_that_has_paid_for_the_lost_payout()
    {
        await SellAsync();
        await PassAsync(days: 30);
        var order = await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await DepositAsync(Bob);
        BackUp();
        await Node.Shop.RefundAsync(order.Id, Bob);
        await PayOutAndRestoreAsync();
        await Node.Shop.RefundAsync(order.Id, Bob);
        await AssertHasAsync(Bob, bought: 150, earned: 850, locked: 850);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_chargeback_that_is_booked_before_a_lost_payout_revokes_its_product(bool hasDecoy)
    {
        await SellAsync();
        await PassAsync(days: 30);
        var payment = await DepositAsync(Bob, 600);
        await BuyAsync(Bob, "gems", 300);
        await PassAsync(days: 1);
        if (hasDecoy)
            await BuyAsync(Bob, await ListAsync(Eve, 1_150), 1_150);
        BackUp();
        await RestoreAsync();
        await ChargeBackAsync(payment, 600);
        await BookPayoutAsync(850, "TX-1");
        await PassAsync();
        Assert.DoesNotContain(Rig.Rows<PaymentsModule.Entitlement>(), one => one.Player == Bob);
        await AssertHasAsync(Bob, debt: 300);
    }

    [Fact]
    public async Task Lost_payouts_find_their_sales_although_the_statement_lists_the_newest_first()
    {
        await SellAsync();
        await PassAsync(days: 1);
        await SellAsync();
        BackUp();
        await PassAsync(days: 29);
        await RequestPayoutAsync(Bob, 850);
        await PassAsync();
        await PassAsync(days: 1);
        await PayOutAndRestoreAsync();
        await AssertHasAsync(Bob);
    }

    [Fact]
    public async Task The_payout_of_a_lost_sale_is_a_debt_and_a_mismatch()
    {
        await DepositAsync(Ada);
        BackUp();
        await BuyAsync(Ada, await ListAsync(Bob));
        await PassAsync(days: 30);
        await PayOutAndRestoreAsync();
        await AssertHasAsync(Bob, debt: 850);
        Assert.Contains("do not cover", Assert.Single((await OverviewAsync()).Mismatches).What);
    }

    [Fact]
    public async Task Restores_and_pauses_restart_only_the_return_periods_that_they_interrupt()
    {
        var (_, expired) = await SellAsync();
        await PassAsync(days: 3);
        var (first, second) = ((await SellAsync()).Order, (await SellAsync()).Order);
        BackUp();
        await PassAsync(days: 3);
        await RestoreAsync();
        await Node.ResumeAsync();
        await Node.Database.WriteAsync(Pauses.Pause);
        await PassAsync(days: 3);
        await Node.ResumeAsync();
        await RefusedAsync("final", () => Node.Shop.RefundAsync(expired.Id, Ada));
        await Node.Shop.RefundAsync(first.Id, Ada);
        await PassAsync(days: 2);
        await RefusedAsync("final", () => Node.Shop.RefundAsync(second.Id, Ada));
    }

    [Fact]
    public async Task Lost_deposits_return_with_their_chargebacks_even_if_they_are_paid_later()
    {
        await DepositAsync(Ada, 500);
        BackUp();
        await DepositAsync(Ada);
        await ChargeBackAsync(await DepositAsync(Eve), 1_000);
        await PassAsync(days: 1);
        await Node.Deposits.BeginAsync(Bob, "open", 700);
        await RestoreAsync();
        await PassAsync();
        Stripe.Pay(Stripe.Payments[^1]);
        await PassAsync(days: 1);
        await AssertHasAsync(Ada, bought: 1_500);
        await AssertHasAsync(Bob, bought: 700);
        await AssertHasAsync(Eve);
        var overview = await OverviewAsync();
        Assert.Equal([Bob, Eve], overview.Frozen.Order());
        Assert.Equal([true, true], overview.Mismatches.Select(one => one.What.Contains("lost the account")));
    }

    [Fact]
    public async Task Another_ledger_on_the_same_account_books_nothing()
    {
        await SellAndPayOutAsync();
        await DepositAsync(Ada);
        await RestoreAsync(); // Without a backup, this starts a new ledger.
        await PassAsync(days: 1);
        await AssertHasAsync(Ada);
        await AssertHasAsync(Bob);
        Assert.Equal(2, (await OverviewAsync()).Mismatches.Count);
    }

    [Fact]
    public async Task The_operator_books_a_lost_manual_payout_once()
    {
        await SellAsync();
        await PassAsync(days: 30);
        await BookPayoutAsync(800, "TX-1");
        await RefusedAsync("final", () => BookPayoutAsync(800, "tx 1"));
        await RefusedAsync("final", () => BookPayoutAsync(50, "TX-1"));
        await AssertHasAsync(Bob, earned: 50);
    }

    [Theory]
    [InlineData(-2)]
    [InlineData(366)]
    public Task A_lost_manual_payout_needs_a_plausible_time(int daysAgo) =>
        Assert.ThrowsAsync<PaymentRefusal>(() => BookPayoutAsync(1, "TX-1", daysAgo));

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_lost_payout_takes_no_sale_that_matured_after_it_and_is_never_refunded(
        bool isManual,
        bool isInquired
    )
    {
        var (payment, accomplice) = await SellAsync();
        await PassAsync(days: 30);
        await DepositAsync(Eve);
        await BuyAsync(Eve, accomplice.Item);
        var parked = await BuyAsync(Bob, await ListAsync(Ada, 850), 850);
        BackUp();
        await Node.Shop.RefundAsync(parked.Id, Bob);
        if (!isManual)
            await RequestPayoutAsync(Bob, 850);
        await PassAsync();
        await FreezeAsync(Bob);
        await PassAsync(days: 30);

        await RestoreAsync();
        await (isManual ? BookPayoutAsync(850, "TX-1", daysAgo: 30) : Node.ReconcileAsync());
        await AssertHasAsync(Bob, held: 850, debt: 850);
        await FreezeAsync(Bob);
        await Node.Shop.RefundAsync(parked.Id, buyer: null);
        if (isInquired)
            Stripe.OpenInquiry(payment);
        await TakeDownAsync(accomplice);
        await Node.ResumeAsync();
        await PassAsync(days: 1);
        await AssertHasAsync(Eve, bought: 1_000);
        await AssertHasAsync(Ada, bought: 150);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_chargeback_takes_no_earnings_before_a_takedown_that_waits_for_the_pause(bool isUnfrozen)
    {
        var (_, order) = await SellAsync();
        var payment = await DepositAsync(Bob, 850);
        await BuyAsync(Bob, await ListAsync(Eve, 850), 850);
        await PassAsync(days: 30);
        BackUp();
        await RestoreAsync();
        await ChargeBackAsync(payment, 850);
        await TakeDownAsync(order);
        if (isUnfrozen)
            await UnfreezeAsync(Bob);
        await Node.ResumeAsync();
        await AssertHasAsync(Ada, bought: 1_000);
    }

    [Fact]
    public async Task The_repeated_refund_of_a_product_is_withheld_because_its_goods_were_back()
    {
        await DepositAsync(Ada);
        var order = await BuyAsync(Ada, "gems", 300);
        BackUp();
        await RestoreAsync();
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        await Node.ResumeAsync();
        await AssertHasAsync(Ada, bought: 700);
        Assert.Single((await OverviewAsync()).Withheld);
    }

    [Fact]
    public async Task A_sale_that_matured_minutes_after_a_lost_payout_does_not_cover_it()
    {
        var (payment, accomplice) = await SellAsync();
        await PassAsync(days: 0.002);
        await DepositAsync(Eve);
        await BuyAsync(Eve, accomplice.Item);
        Stripe.OpenInquiry(payment);
        await PassAsync();
        BackUp();
        payment.DisputeStatus = "warning_closed";
        await PassAsync(days: 29.999);
        await RequestPayoutAsync(Bob, 850);
        await PassAsync();
        await FreezeAsync(Bob);
        await PassAsync(days: 1);

        await RestoreAsync();
        await Node.Reconciliation.CompareAsync(isForced: true);
        await Node.Shop.ReleaseAsync(accomplice.Id);
        await FreezeAsync(Bob);
        await TakeDownAsync(accomplice);
        await Node.ResumeAsync();
        await AssertHasAsync(Eve, bought: 1_000);
        await AssertHasAsync(Ada, bought: 150);
    }

    [Fact]
    public async Task A_repeated_decline_does_not_free_the_deposit_that_has_paid_for_the_lost_payout()
    {
        await SellAsync();
        await PassAsync(days: 30);
        await DepositAsync(Bob);
        await OnboardAsync(Bob);
        var declined = await Node.Payouts.RequestAsync(Bob, "first", 850);
        BackUp();
        await Node.Payouts.DeclineAsync(declined.Id, "Wrong account.");
        await PassAsync();
        await PayOutAndRestoreAsync();
        await Node.Payouts.DeclineAsync(declined.Id, "Wrong account.");
        await PassAsync();
        await AssertHasAsync(Bob, bought: 150, earned: 850, locked: 850);
    }

    [Fact]
    public async Task A_blocked_reference_is_credited_only_by_force()
    {
        await RestartAsync(Rig.Options with { Provider = PaymentProvider.Manual });
        await Node.Database.WriteAsync(sql => Recovery.BlockReference(sql, "TX-1"));
        var deposit = await Node.Deposits.BeginAsync(Ada, "again", 1_000);
        await RefusedAsync("reference", () => Node.Deposits.RecordAsync(deposit.Id, 1_000, "tx 1"));
        await Node.Deposits.RecordAsync(deposit.Id, 400, "tx 1", isForced: true);
        await AssertHasAsync(Ada, bought: 400);
    }

    [Theory]
    [InlineData(48)]
    [InlineData(0)]
    public async Task A_payout_is_not_charged_to_the_royalties_of_a_frozen_seller(int delayHours)
    {
        await RestartAsync(Rig.Options with { PayoutDelayHours = delayHours });
        var remix = await ListAsync(new(1, 4), 5_000, original: await ListAsync(Bob, 0));
        await DepositAsync(Eve, 5_000);
        var honest = await BuyAsync(Eve, remix, 5_000);
        await PassAsync(days: 0.1);
        var (_, accomplice) = await SellAsync();
        await PassAsync(days: 29.5);
        BackUp();
        await FreezeAsync(honest.Seller);
        await PassAsync(days: 0.5);
        await RequestPayoutAsync(Bob, 850);
        await PassAsync(days: 0.5);
        Assert.Equal(delayHours == 0 ? 1 : 0, Stripe.Transfers.Count);

        await RestoreAsync();
        await TakeDownAsync(honest);
        await TakeDownAsync(accomplice);
        await Node.ResumeAsync();
        await AssertHasAsync(Eve, bought: 5_000);
        await AssertHasAsync(Ada, bought: delayHours == 0 ? 150 : 1_000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(720)]
    public async Task A_backup_within_the_payout_delay_knows_the_payout_and_a_decline_does_not_wait(int hours)
    {
        await RestartAsync(Rig.Options with { PayoutDelayHours = hours });
        await SellAsync();
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 850);
        await Node.Payouts.DeclineAsync((await OverviewAsync()).Payouts[0].Id, "Wrong account.");
        await PassAsync();
        await RequestPayoutAsync(Bob, 850);
        await PassAsync(days: (hours - 0.1) / 24);
        Assert.Empty(Stripe.Transfers);
        Assert.Empty((await OverviewAsync()).Alerts);
        BackUp();
        await PassAsync(days: 0.01);
        Assert.Single(Stripe.Transfers);

        await RestoreAsync();
        await FreezeAsync(Bob);
        await Node.ResumeAsync();
        await PassAsync();
        Assert.Single(Stripe.Transfers);
        Assert.Empty((await OverviewAsync()).Alerts);
        await AssertHasAsync(Bob);
    }

    private Task BookPayoutAsync(long credits, string reference, int daysAgo = 0) =>
        Node.Database.WriteAsync(sql =>
            Recovery.BookManualPayout(sql, Bob, credits, reference, sql.NowMs - (daysAgo * Times.DayMs))
        );

    private async Task PayOutAndRestoreAsync()
    {
        await RequestPayoutAsync(Bob, 850);
        await PassAsync();
        await RestoreAsync();
        await Node.ResumeAsync();
    }

    private void BackUp()
    {
        using var live = new SqliteConnection($"Data Source={_folder}/live.db;Pooling=false");
        using var copy = new SqliteCommand($"VACUUM INTO '{_folder}/backup.db'", live);
        live.Open();
        copy.ExecuteNonQuery();
    }

    private Task RestoreAsync()
    {
        _file = "backup.db";
        Rig.Clock.NowMs += 1_000;
        return RestartAsync(Rig.Options);
    }
}
