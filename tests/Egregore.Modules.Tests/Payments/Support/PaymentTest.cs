using Egregore.Payments.Server;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Server.Views;
using Egregore.Server.Seams;
using Egregore.Server.Sqlite;
using Egregore.Tools.Scenarios.Money;

namespace Egregore.Payments.Tests.Support;

/// <summary>
/// One node against a fake Stripe. After each test, the books and all requests to Stripe must be valid.
/// </summary>
public abstract class PaymentTest : IAsyncLifetime
{
    internal static readonly PeerId Ada = new(1, 1);
    internal static readonly PeerId Bob = new(1, 2);
    internal static readonly PeerId Eve = new(1, 3);

    private int _ids;

    internal MoneyRig Rig { get; private set; } = null!;

    internal PaymentSystem Node { get; private set; } = null!;

    internal FakeStripe Stripe => Rig.Stripe;

    internal virtual Func<TimeProvider, SqlDatabase>? OpenDatabase => null;

    public Task InitializeAsync()
    {
        Rig = new() { Sign = StripeJudge.Sign, OpenDatabase = OpenDatabase };
        return RestartAsync(Rig.Options with { PayoutDelayHours = 0 });
    }

    public async Task DisposeAsync()
    {
        using var rig = Rig;
        Assert.Empty((await Node.Database.ReadAsync(Audit.Verify)).Problems);
        StripeJudge.AssertValid(Stripe);
    }

    internal static async Task RefusedAsync(string code, Func<Task> request) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<PaymentRefusal>(request)).Code);

    internal string NewId() => $"{Interlocked.Increment(ref _ids)}";

    internal async Task RestartAsync(PaymentOptions options)
    {
        Rig.Options = options;
        Node = await Rig.StartNodeAsync();
    }

    internal async Task<FakePayment> DepositAsync(PeerId player, long credits = 1_000)
    {
        await Node.Deposits.BeginAsync(player, NewId(), credits);
        Stripe.Pay(Stripe.Payments[^1]);
        await PassAsync();
        return Stripe.Payments[^1];
    }

    internal async Task<string> ListAsync(PeerId author, long price = 1_000, string original = "")
    {
        var asset = Rig.Assets.Add(author, original);
        await Node.Market.ListAsync(author, asset, price, isForSale: true, isConfirmed: true);
        return asset;
    }

    internal Task<Order> BuyAsync(PeerId buyer, string item, long price = 1_000) =>
        Node.Shop.BuyAsync(buyer, NewId(), item, price, isConfirmed: true);

    /// <summary>Ada deposits 1,000 credits, and spends them on Bob's asset.</summary>
    internal async Task<(FakePayment Payment, Order Order)> SellAsync() =>
        (await DepositAsync(Ada), await BuyAsync(Ada, await ListAsync(Bob)));

    internal Task FreezeAsync(PeerId player) => Node.Database.WriteAsync(sql => sql.Freeze(player, Freezes.ByOperator));

    internal Task UnfreezeAsync(PeerId player) => Node.Shop.UnfreezeAsync(player);

    internal Task RepayAsync(Order order, bool isForced = false) =>
        Node.Database.WriteAsync(sql => Withholding.Repay(sql, order.Id, isForced));

    internal Task TakeDownAsync(Order order)
    {
        Rig.Assets.Removed.Add(order.Item);
        return PassAsync();
    }

    internal Task ChargeBackAsync(FakePayment payment, long credits)
    {
        Stripe.OpenDispute(payment, credits);
        Stripe.CloseDispute(payment, isWon: false);
        return PassAsync();
    }

    internal async Task<(FakePayment Payment, Order Order)> SellAndPayOutAsync()
    {
        var sale = await SellAsync();
        await PassAsync(days: 30);
        await RequestPayoutAsync(Bob, 850);
        await PassAsync();
        return sale;
    }

    /// <summary>Bob spends his earnings from Ada's order with Eve. Both orders are released.</summary>
    internal async Task<(FakePayment Payment, Order Order)> SellThroughBobToEveAsync(long price = 800)
    {
        var sale = await SellAsync();
        await PassAsync(days: 30);
        await BuyAsync(Bob, await ListAsync(Eve, price), price);
        await PassAsync(days: 30);
        return sale;
    }

    /// <summary>Work that is worth these credits at the default pay.</summary>
    internal EarningsReceipt ReceiptFor(PeerId helper, PeerId payer, long credits) =>
        new EarningsReceipt(
            NewId(),
            helper,
            payer,
            Rig.Clock.NowMs,
            credits * 54_000_000_000,
            credits * 54_000_000_000_000
        ).SignedWith(Rig.Key);

    internal async Task WorkAsync(PeerId helper, PeerId payer, long credits)
    {
        Assert.True(await Node.Payroll.TryRecordAsync([ReceiptFor(helper, payer, credits)]));
        await Node.Payroll.CollectAsync(helper, helper);
    }

    internal async Task OnboardAsync(PeerId player) =>
        Stripe.Onboarded.Add((await Node.Payouts.OnboardAsync(player, "DE00 1234")).Split('/')[^1]);

    internal async Task RequestPayoutAsync(PeerId player, long credits)
    {
        await OnboardAsync(player);
        await Node.Payouts.RequestAsync(player, NewId(), credits);
    }

    /// <summary>Delivers the webhooks, lets time pass, and runs the upkeep, which must not fail.</summary>
    internal async Task PassAsync(double days = 0)
    {
        foreach (var body in Stripe.Webhooks)
            await Rig.SendWebhookAsync(Node, body);
        Stripe.Webhooks.Clear();
        Rig.Clock.NowMs += (long)(days * Times.DayMs);
        for (var i = 0; i < 3; i++)
        {
            await Node.ServeProviderAsync();
            await Node.ServeGameAsync();
        }
        Assert.True(!Node.Failures.Recent.Any(), string.Join('\n', Node.Failures.Recent));
    }

    internal Task<Wallet> WalletAsync(PeerId player) => Node.Database.ReadAsync(sql => new Wallet(sql, Node, player));

    internal Task<Overview> OverviewAsync() => Node.Database.ReadAsync(sql => Overview.Read(sql, Node));

    internal async Task AssertHasAsync(
        PeerId player,
        decimal bought = 0,
        decimal granted = 0,
        decimal earned = 0,
        decimal held = 0,
        decimal debt = 0,
        decimal locked = 0
    ) => Assert.Equal(new(bought, granted, earned, held, 0, debt, locked), (await WalletAsync(player)).Balances);
}
