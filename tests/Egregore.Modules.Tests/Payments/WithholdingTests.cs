using Egregore.Payments.Server.Trade;
using Egregore.Payments.Tests.Support;
using static Egregore.Payments.PaymentsModule;

namespace Egregore.Payments.Tests;

/// <summary>Products whose payment is reversed: the game takes them back, and their price is withheld.</summary>
public class WithholdingTests : PaymentTest
{
    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task A_refund_of_spent_credit_revokes_the_product_and_freezes_the_wallet(int afterDays)
    {
        await RestartAsync(Rig.Options with { DepositMin = 1 });
        await DepositAsync(Ada, 290);
        var small = await DepositAsync(Ada, 10);
        await BuyAsync(Ada, "gems", 300);
        await PassAsync(afterDays);
        await RefusedAsync("spent", () => Node.Deposits.RefundAsync(small.Deposit));
        await Node.Deposits.RefundAsync(small.Deposit, isForced: true);
        await PassAsync(days: 1);
        Assert.Empty(Rig.Rows<Entitlement>());
        await AssertHasAsync(Ada, debt: 10);
        await RepayProductAsync();
        await AssertHasAsync(Ada, bought: 290);
        await RefusedAsync("frozen", async () => await BuyAsync(Ada, await ListAsync(Bob, 290), 290));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_inquiry_does_not_shield_a_product_from_a_final_reversal(bool isAboutAnotherDeposit)
    {
        var refunded = await DepositAsync(Ada);
        Stripe.Refund(refunded, 1_000);
        var payment = await DepositAsync(Ada);
        await BuyAsync(Ada, "gems", 300);
        Stripe.OpenInquiry(isAboutAnotherDeposit ? refunded : payment);
        await PassAsync();
        Stripe.Refund(payment, 1_000);
        await PassAsync();
        Assert.Empty(Rig.Rows<PaymentsModule.Entitlement>());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_second_open_dispute_postpones_a_revocation_until_it_is_decided(bool isWon)
    {
        var first = await DepositAsync(Ada);
        await BuyAsync(Ada, "gems", 300);
        var second = await DepositAsync(Ada);
        Stripe.OpenDispute(second, 1_000);
        await PassAsync();
        await ChargeBackAsync(first, 1_000);
        Assert.Single(Rig.Rows<Entitlement>());
        Stripe.CloseDispute(second, isWon);
        await PassAsync();
        Assert.Equal(isWon ? 1 : 0, Rig.Rows<Entitlement>().Count);
        await AssertHasAsync(Ada, bought: isWon ? 700 : 0, debt: isWon ? 0 : 300);
    }

    [Fact]
    public async Task A_product_is_revoked_when_the_deposit_that_covered_its_chargeback_is_charged_back()
    {
        var first = await DepositAsync(Ada);
        await BuyAsync(Ada, "gems", 300);
        await PassAsync(days: 30);
        var second = await DepositAsync(Ada);
        await ChargeBackAsync(first, 1_000);
        await ChargeBackAsync(second, 1_000);
        Assert.Empty(Rig.Rows<Entitlement>());
        await AssertHasAsync(Ada, debt: 300);
    }

    [Fact]
    public async Task The_price_of_a_revoked_product_is_withheld_until_the_operator_repays_it()
    {
        await RestartAsync(Rig.Options with { DepositMin = 1 });
        var (small, large) = (await DepositAsync(Ada, 10), await DepositAsync(Ada, 290));
        await BuyAsync(Ada, "gems", 300);
        await ChargeBackAsync(small, 10);
        await RefusedAsync("spent", () => Node.Deposits.RefundAsync(large.Deposit));
        Stripe.CloseDispute(small, isWon: true);
        await PassAsync();
        await AssertHasAsync(Ada);
        await RepayProductAsync();
        await AssertHasAsync(Ada, bought: 300);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task A_takedown_reaches_no_kind_of_credit_in_a_withheld_price(int afterDays)
    {
        await RestartAsync(Rig.Options with { DepositMin = 1 });
        await DepositAsync(Ada, 200);
        var sale = await BuyAsync(Ada, await ListAsync(Bob, 200), 200);
        await PassAsync(days: 30);
        await Node.Shop.GrantAsync(Bob, "gift", 120);
        var small = await DepositAsync(Bob, 10);
        await BuyAsync(Bob, "gems", 300);
        await PassAsync(afterDays);
        await ChargeBackAsync(small, 10);
        Rig.Assets.Removed.Add(sale.Item);
        await PassAsync();
        await AssertHasAsync(Ada, bought: 30);
        await AssertHasAsync(Bob, debt: 180);
        await UnfreezeAsync(Bob);
        await RepayProductAsync();
        await AssertHasAsync(Bob, granted: 120);
    }

    [Fact]
    public async Task A_second_partial_refund_revokes_nothing_while_a_withheld_price_covers_it()
    {
        var payment = await DepositAsync(Ada, 600);
        await BuyAsync(Ada, "gems", 300);
        await BuyAsync(Ada, "gems", 300);
        for (var i = 0; i < 2; i++)
        {
            Stripe.Refund(payment, 150);
            await PassAsync();
        }
        Assert.Equal(1, Assert.Single(Rig.Rows<Entitlement>()).Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task The_operator_can_take_back_a_product_that_doubtful_earnings_have_bought(int afterDays)
    {
        var (payment, sale) = await SellAsync();
        await PassAsync(days: 30);
        var product = await BuyAsync(Bob, "gems", 300);
        await PassAsync(afterDays);
        await ChargeBackAsync(payment, 1_000);
        await Node.Shop.RefundAsync(product.Id, buyer: null);
        await Node.Shop.RefundAsync(sale.Id, buyer: null);
        Assert.Empty(Rig.Rows<Entitlement>());
        await AssertHasAsync(Bob, debt: 300);
        await RepayProductAsync();
        await AssertHasAsync(Bob);
    }

    /// <summary>The operator repays the only withheld price, and repeats the request.</summary>
    private async Task RepayProductAsync()
    {
        var id = Assert.Single((await OverviewAsync()).Withheld, one => one.Order.Kind == OrderKind.Product).Order.Id;
        for (var i = 0; i < 2; i++)
            await Node.Database.WriteAsync(sql => Withholding.Repay(sql, id));
    }
}
