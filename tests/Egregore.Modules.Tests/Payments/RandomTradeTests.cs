using Egregore.Payments.Server;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Tests.Support;

namespace Egregore.Payments.Tests;

/// <summary>
/// Three players are each other's buyers, sellers and original authors, while the operator freezes, pauses and takes
/// down at random. The simulation has no such overlap, and audits the books only at its end.
/// </summary>
[Trait("Suite", "Full")]
public sealed class RandomTradeTests : PaymentTest
{
    private static readonly List<PeerId> Players = [Ada, Bob, Eve];

    private readonly List<Order> _orders = [];
    private Random _random = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(Soak.Seed, 100)];

    [Theory]
    [Trait("Suite", "Soak")]
    [MemberData(nameof(Seeds))]
    public Task The_books_are_valid_with_many_seeds(int seed) =>
        The_books_are_valid_and_the_upkeep_runs_after_every_step(seed);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_books_are_valid_and_the_upkeep_runs_after_every_step(int seed)
    {
        _random = new(seed);
        await RestartAsync(Rig.Options with { HoldDays = 3, PayoutDelayHours = Pick([0, 48]) });
        foreach (var player in Players)
            await DepositAsync(player);
        await TradeAsync(Ada, Bob);
        for (var step = 0; step < 150; step++)
        {
            if (await Record.ExceptionAsync(() => RandomActionAsync(Pick(Players))) is { } error and not PaymentRefusal)
                Assert.Fail($"Step {step}: {error}");
            await PassAsync(days: Pick([0, 0, 0.01, 1.5]));
            Assert.Empty((await Node.Database.ReadAsync(Audit.Verify)).Problems);
        }
    }

    private Task RandomActionAsync(PeerId player) =>
        _random.Next(30) switch
        {
            < 8 => TradeAsync(player, Pick(Players)),
            8 or 9 => DepositAsync(player),
            10 => RequestPayoutAsync(player, Pick([50, 400])),
            11 or 12 => FreezeAsync(player),
            >= 13 and <= 17 => UnfreezeAsync(player),
            >= 18 and <= 20 => TakeDownAsync(Pick(_orders)),
            21 or 22 => Node.Shop.RefundAsync(Pick([_orders[^1], Pick(_orders)]).Id, buyer: null),
            23 => Node.Shop.ReleaseAsync(Pick(_orders).Id),
            24 => BuyAsync(player, "gems", 300),
            25 or 26 => DisputeAsync(),
            27 when _random.Next(4) == 0 => Node.Database.WriteAsync(Pauses.Pause),
            28 => RepayAsync(Pick(_orders), isForced: Pick([true, false])),
            _ => Node.ResumeAsync(),
        };

    private async Task TradeAsync(PeerId buyer, PeerId seller)
    {
        var price = Math.Max(1, (long)(await WalletAsync(buyer)).Balances.Spendable / Pick([1, 2]));
        var original = await ListAsync(Pick(Players), 0);
        _orders.Add(await BuyAsync(buyer, await ListAsync(seller, price, original), price));
    }

    private Task DisputeAsync()
    {
        var payment = Pick(Stripe.Payments);
        if (payment.DisputeStatus is null)
            Stripe.OpenDispute(payment, Pick([100, 1_000]));
        else if (payment.DisputeStatus == "needs_response")
            Stripe.CloseDispute(payment, isWon: Pick([true, false]));
        return PassAsync();
    }

    private T Pick<T>(List<T> choices) => choices[_random.Next(choices.Count)];
}
