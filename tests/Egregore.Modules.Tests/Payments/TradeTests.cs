using Egregore.Payments.Server;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Server.Views;
using Egregore.Payments.Tests.Support;
using Egregore.Server.Seams;
using Egregore.Tools.Scenarios.Money;
using static Egregore.Payments.PaymentsModule;

namespace Egregore.Payments.Tests;

public class TradeTests : PaymentTest
{
    [Fact]
    public async Task A_creator_is_paid_85_percent_after_30_days()
    {
        var (_, order) = await SellAsync();
        Assert.Equal(order.Item, Assert.Single(Rig.Rows<Entitlement>()).Item);
        await PassAsync(days: 29.9);
        await AssertHasAsync(Bob, held: 850);
        Assert.Equal(1_000, (await OverviewAsync()).Liabilities);
        await RefusedAsync("balance", () => RequestPayoutAsync(Bob, 1));
        await PassAsync(days: 0.2);
        await RefusedAsync("balance", () => RequestPayoutAsync(Bob, 851));
        await RequestPayoutAsync(Bob, 850);
        await PassAsync(days: 1);
        Assert.Equal(850, Assert.Single(Stripe.Transfers).Amount);
        var books = await OverviewAsync();
        Assert.Equal(
            (0, 150, -59),
            (books.Liabilities, books.Balances[AccountKind.Revenue], books.Balances[AccountKind.Fees])
        );
        Assert.Empty(books.Alerts);
    }

    [Theory]
    [InlineData(85, 680, 170)]
    [InlineData(100, 800, 200)]
    [InlineData(0, 0, 0)]
    public async Task A_remix_pays_the_original_also_through_an_accomplices_remix(int creator, int own, int royalty)
    {
        await RestartAsync(Rig.Options with { CreatorPercent = creator, HoldDays = 0 });
        await DepositAsync(Ada);
        await BuyAsync(Ada, await ListAsync(Eve, original: Rig.Assets.Add(Ada, Rig.Assets.Add(Bob))));
        await PassAsync();
        await AssertHasAsync(Eve, earned: own);
        await AssertHasAsync(Bob, earned: royalty);
    }

    [Fact]
    public async Task Granted_credit_stays_granted_through_a_sale()
    {
        await Node.Shop.GrantAsync(Ada, "gift", 600);
        await SellAsync();
        await PassAsync(days: 31);
        await AssertHasAsync(Ada, bought: 600);
        await AssertHasAsync(Bob, granted: 510, earned: 340);
        await RefusedAsync("balance", () => RequestPayoutAsync(Bob, 341));
        await RefusedAsync("balance", () => Node.Payouts.RequestAsync(Ada, "a", 1));
    }

    [Fact]
    public async Task Concurrent_purchases_on_two_nodes_spend_one_balance_once()
    {
        await DepositAsync(Ada);
        PaymentSystem[] nodes = [Node, await Rig.StartNodeAsync()];
        var orders = Enumerable
            .Range(0, 20)
            .Select(i => nodes[i % 2].Shop.BuyAsync(Ada, $"{i / 2}", "gems", 300, isConfirmed: true))
            .ToArray();
        await RefusedAsync("balance", () => Task.WhenAll(orders));
        Assert.Equal(6, orders.Count(order => order.IsCompletedSuccessfully));
        Assert.Equal([1, 1, 1], Rig.Rows<Stall.Arrival>().Select(one => one.Purchases));
        await AssertHasAsync(Ada, bought: 100);
    }

    [Fact]
    public async Task A_purchase_that_the_game_rejects_is_refunded()
    {
        await DepositAsync(Ada);
        Assert.Equal("Buy gems first.", (await BuyAsync(Ada, "polish", 100)).Note);
        await PassAsync();
        await AssertHasAsync(Ada, bought: 1_000);
        Assert.Empty(Rig.Rows<Stall.Arrival>());
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task A_rejected_purchase_that_races_its_retry_is_delivered_or_refunded(int afterCall, bool isDelivered)
    {
        await DepositAsync(Ada);
        var calls = 0;
        Rig.Meanwhile = async () =>
        {
            if (++calls != afterCall)
                return;
            await BuyAsync(Ada, "gems", 300);
            await Node.Shop.BuyAsync(Ada, "twice", "polish", 100, isConfirmed: true);
        };
        var order = await Node.Shop.BuyAsync(Ada, "twice", "polish", 100, isConfirmed: true);
        await PassAsync();
        await AssertHasAsync(Ada, bought: isDelivered ? 600 : 700);
        Assert.Equal(
            isDelivered ? [new(order.Id, Purchases: 1, Refunds: 0)] : [],
            Rig.Rows<Stall.Arrival>().Where(one => one.Order == order.Id)
        );
    }

    [Fact]
    public async Task An_asset_can_be_returned_once_and_for_two_days()
    {
        var (_, order) = await SellAsync();
        await Node.Shop.RefundAsync(order.Id, Ada);
        await Node.Shop.RefundAsync(order.Id, Ada);
        await AssertHasAsync(Ada, bought: 1_000);
        await AssertHasAsync(Bob);
        Assert.Empty(Rig.Rows<Entitlement>());
        var again = await BuyAsync(Ada, order.Item);
        await RefusedAsync("final", () => Node.Shop.RefundAsync(again.Id, Ada));
        Assert.Equal(850, (await WalletAsync(Bob)).Days[^1].Earned);
        Assert.Equal(1_000, (await WalletAsync(Ada)).Days[^1].Spent);

        (_, order) = await SellAsync();
        await PassAsync(days: 2);
        await RefusedAsync("final", () => Node.Shop.RefundAsync(order.Id, Ada));
    }

    [Fact]
    public async Task Nobody_lists_returns_or_rates_for_another_player()
    {
        var (_, order) = await SellAsync();
        await RefusedAsync("not-found", () =>
            Node.Market.ListAsync(Eve, order.Item, 0, isForSale: true, isConfirmed: true)
        );
        await RefusedAsync("not-found", () => Node.Shop.RefundAsync(order.Id, Eve));
        await RefusedAsync("not-found", () => Node.Market.RateAsync(Bob, order.Id, 5));
        await RefusedAsync("original", () => ListAsync(Eve, original: order.Item));
        await RefusedAsync("owned", () => BuyAsync(Bob, order.Item));
        await RefusedAsync("owned", () => BuyAsync(Ada, order.Item));
    }

    [Fact]
    public async Task A_search_sorts_and_filters_and_a_withdrawn_asset_stays_with_its_buyer()
    {
        var cheap = await ListAsync(Eve, 5);
        var (_, order) = await SellAsync();
        await Node.Market.RateAsync(Ada, order.Id, 5);
        Assert.Equal([order.Item, cheap], await FindAsync("rated"));
        Assert.Equal([order.Item, cheap], await FindAsync("popular"));
        Assert.Equal([cheap, order.Item], await FindAsync("cheap"));
        Assert.Equal([order.Item], await FindAsync("new", "MAP 1"));
        Assert.Empty(await FindAsync("new", "%'"));
        await Node.Market.ListAsync(Bob, order.Item, 1_000, isForSale: false, isConfirmed: true);
        Assert.Equal([cheap], await FindAsync("new"));
        Assert.Equal([order.Item], await FindAsync("owned"));
        await RefusedAsync("not-found", () => BuyAsync(Eve, order.Item));

        Task<List<string>> FindAsync(string view, string text = "") =>
            Node.Database.ReadAsync(sql =>
                Storefront.Read(sql, Node, Ada, text, view, 0).Assets.ConvertAll(one => one.Asset.Id)
            );
    }

    [Fact]
    public async Task The_author_of_a_free_original_cannot_hold_a_remix_to_ransom()
    {
        var original = await ListAsync(Eve, 0);
        var remix = await ListAsync(Bob, original: original);
        await Node.Market.ListAsync(Eve, original, 10_000, isForSale: true, isConfirmed: true);
        await DepositAsync(Ada);
        await BuyAsync(Ada, remix);
        await AssertHasAsync(Bob, held: 680);
    }

    [Fact]
    public async Task Neither_an_earlier_return_nor_a_new_price_lets_an_original_hold_its_remix_to_ransom()
    {
        var (_, order) = await SellAsync();
        await Node.Shop.RefundAsync(order.Id, Ada);
        await Node.Market.ListAsync(Bob, order.Item, 0, isForSale: true, isConfirmed: true);
        var remix = await ListAsync(Ada, 500, order.Item);
        await Node.Market.ListAsync(Bob, order.Item, 10_000, isForSale: true, isConfirmed: true);
        await Node.Market.ListAsync(Ada, remix, 1_000, isForSale: true, isConfirmed: true);
        await DepositAsync(Eve);
        await BuyAsync(Eve, remix);
        await AssertHasAsync(Ada, bought: 1_000, held: 680);
    }

    [Fact]
    public async Task A_withdrawal_or_a_refused_listing_does_not_waive_the_price_of_an_original()
    {
        var remix = Rig.Assets.Add(Eve, await ListAsync(Bob));
        await RefusedAsync("original", () => Node.Market.ListAsync(Eve, remix, 5, isForSale: true, isConfirmed: true));
        await Node.Market.ListAsync(Eve, remix, 5, isForSale: false, isConfirmed: true);
        await RefusedAsync("original", () => Node.Market.ListAsync(Eve, remix, 5, isForSale: true, isConfirmed: true));
    }

    [Fact]
    public async Task An_original_that_is_uploaded_after_its_remix_was_listed_gets_nothing()
    {
        var late = $"{1:x16}".PadRight(64, 'a');
        var remix = await ListAsync(Bob, 500, late);
        Assert.Equal(late, await ListAsync(Eve));
        await Node.Market.ListAsync(Bob, remix, 1_000, isForSale: true, isConfirmed: true);
        await DepositAsync(Ada);
        await BuyAsync(Ada, remix);
        await AssertHasAsync(Bob, held: 850);
    }

    [Fact]
    public async Task Ancestors_that_are_uploaded_later_do_not_make_a_listed_remix_too_deep()
    {
        static string IdOf(int index) => $"{index:x16}".PadRight(64, 'a');
        var remix = await ListAsync(Bob, 500, IdOf(1));
        for (var i = 1; i <= 64; i++)
            Rig.Assets.Add(Eve, IdOf(i + 1));
        await Node.Market.ListAsync(Bob, remix, 600, isForSale: true, isConfirmed: true);
        await RefusedAsync("original", () => ListAsync(Ada, 500, IdOf(1)));
    }

    [Theory]
    [InlineData(PaymentProvider.PlayMoney, 1_000)]
    [InlineData(PaymentProvider.Manual, 250)]
    public async Task A_takedown_replaces_spent_free_credit_only_with_play_money(PaymentProvider provider, int refund)
    {
        await RestartAsync(Rig.Options with { Provider = provider });
        await Node.Shop.GrantAsync(Ada, "gift", 1_000);
        var order = await BuyAsync(Ada, await ListAsync(Bob));
        await PassAsync(days: 30);
        await BuyAsync(Bob, await ListAsync(Eve, 750), 750);
        await TakeDownAsync(order);
        await AssertHasAsync(Ada, granted: refund);
    }

    [Fact]
    public async Task A_remix_stops_selling_when_its_original_is_refunded()
    {
        var (_, order) = await SellAsync();
        var remix = await ListAsync(Ada, 0, order.Item);
        await RefusedAsync("original", () => ListAsync(Eve, 0, remix));
        await Node.Shop.RefundAsync(order.Id, buyer: null);
        await RefusedAsync("original", () => BuyAsync(Eve, remix, 0));
    }

    [Fact]
    public async Task An_original_cannot_be_returned_once_its_remix_is_listed()
    {
        var (_, order) = await SellAsync();
        await ListAsync(Ada, 0, order.Item);
        await RefusedAsync("final", () => Node.Shop.RefundAsync(order.Id, Ada));
    }

    [Fact]
    public async Task No_other_player_can_end_a_remixers_right_of_return()
    {
        var original = await ListAsync(Bob, 0);
        var remix = await ListAsync(Ada, 0, original);
        await Node.Market.ListAsync(Bob, original, 1_000, isForSale: true, isConfirmed: true);
        await DepositAsync(Ada);
        var order = await BuyAsync(Ada, original);
        await BuyAsync(Eve, remix, 0);
        await Node.Shop.RefundAsync(order.Id, Ada);
        await AssertHasAsync(Ada, bought: 1_000);
    }

    [Fact]
    public async Task Sales_and_ratings_of_a_free_asset_do_not_count_for_a_price()
    {
        var asset = await ListAsync(Bob, 0);
        await Node.Market.RateAsync(Eve, (await BuyAsync(Eve, asset, 0)).Id, 5);
        await Node.Market.ListAsync(Bob, asset, 9, isForSale: true, isConfirmed: true);
        Assert.True(await Node.Database.ReadAsync(sql => Market.FindListing(sql, asset) is { Sales: 0, Ratings: 0 }));
    }

    [Fact]
    public async Task Sales_and_ratings_follow_new_ratings_returns_and_prices()
    {
        var asset = await ListAsync(Bob, 0);
        await Node.Market.RateAsync(Eve, (await BuyAsync(Eve, asset, 0)).Id, 2);
        await SetPriceAsync(1_000);
        await DepositAsync(Ada);
        var order = await BuyAsync(Ada, asset);
        await AssertCountsAsync(sales: 1, ratings: 0, stars: 0);
        await Node.Market.RateAsync(Ada, order.Id, 5);
        await Node.Market.RateAsync(Ada, order.Id, 4);
        await AssertCountsAsync(sales: 1, ratings: 1, stars: 4);
        await SetPriceAsync(0);
        await AssertCountsAsync(sales: 2, ratings: 2, stars: 6);
        for (var i = 0; i < 2; i++)
            await Node.Shop.RefundAsync(order.Id, Ada);
        await AssertCountsAsync(sales: 1, ratings: 1, stars: 2);

        Task SetPriceAsync(long price) => Node.Market.ListAsync(Bob, asset, price, isForSale: true, isConfirmed: true);

        async Task AssertCountsAsync(long sales, long ratings, long stars)
        {
            var listing = await Node.Database.ReadAsync(sql => Market.FindListing(sql, asset)!);
            Assert.Equal((sales, ratings, stars), (listing.Sales, listing.Ratings, listing.Stars));
        }
    }

    [Fact]
    public async Task Free_orders_delay_no_release_and_all_end_with_a_takedown()
    {
        var free = await ListAsync(Eve, 0);
        for (var i = 0ul; i < Upkeep.BatchSize; i++)
            await BuyAsync(new(2, i), free, 0);
        Rig.Clock.NowMs++;
        var (_, paid) = await SellAsync();
        await PassAsync(days: 15);
        Rig.Clock.NowMs += 15 * Times.DayMs;
        await Node.Reconciliation.CatchUpAndReleaseAsync(isForced: false);
        await AssertHasAsync(Bob, earned: 850);

        Rig.Assets.Removed.Add(free);
        await TakeDownAsync(paid);
        await AssertHasAsync(Ada, bought: 1_000);
        Assert.Empty(Rig.Rows<Entitlement>());
    }

    [Fact]
    public async Task The_history_names_each_item_and_shows_a_returned_sale_once()
    {
        var (_, order) = await SellAsync();
        await Node.Shop.RefundAsync(order.Id, Ada);
        await BuyAsync(Ada, order.Item);
        Assert.Equal([Phase.Pending, Phase.Voided], (await WalletAsync(Bob)).History.Select(line => line.Phase));
        Assert.Equal(
            [(Reason.Purchase, "Map 0"), (Reason.Refund, "Map 0"), (Reason.Purchase, "Map 0"), (Reason.Deposit, null)],
            (await WalletAsync(Ada)).History.Select(line => (line.Reason, line.Title))
        );
    }

    [Fact]
    public async Task Without_a_holding_period_nothing_can_be_returned_even_before_the_release()
    {
        await RestartAsync(Rig.Options with { HoldDays = 0 });
        var (_, order) = await SellAsync();
        await RefusedAsync("final", () => Node.Shop.RefundAsync(order.Id, Ada));
    }

    [Fact]
    public async Task A_stolen_device_passes_on_a_bounded_amount_which_its_owner_can_return()
    {
        await DepositAsync(Ada, 5_000);
        var order = await StealAsync(await ListAsync(Eve));
        await Node.Shop.RefundAsync(order.Id, Ada);
        await RefusedAsync("sign-in-required", () => StealAsync(order.Item));
        await StealAsync(await ListAsync(Eve));
        var third = await ListAsync(Eve);
        await RefusedAsync("sign-in-required", () => StealAsync(third));
        await PassAsync(days: 1);
        await StealAsync(third);

        Task<Order> StealAsync(string item) => Node.Shop.BuyAsync(Ada, NewId(), item, 1_000, isConfirmed: false);
    }

    [Fact]
    public async Task A_stolen_device_can_withdraw_an_asset_but_neither_list_one_nor_change_its_price()
    {
        var asset = (await SellAsync()).Order.Item;
        await ChangeAsync(Bob, asset, 1_000, isForSale: false);
        await RefusedAsync("sign-in-required", () => ChangeAsync(Bob, asset, 0, isForSale: false));
        await RefusedAsync("sign-in-required", () => ChangeAsync(Bob, asset, 999, isForSale: true));
        await RefusedAsync("sign-in-required", () => ChangeAsync(Ada, Rig.Assets.Add(Ada), 0, isForSale: true));

        Task ChangeAsync(PeerId seller, string item, long price, bool isForSale) =>
            Node.Market.ListAsync(seller, item, price, isForSale, isConfirmed: false);
    }

    [Fact]
    public async Task A_long_chain_of_remixes_does_not_shed_its_original()
    {
        var last = Enumerable.Range(0, 64).Aggregate(await ListAsync(Bob), (parent, _) => Rig.Assets.Add(Eve, parent));
        await RefusedAsync("original", () => ListAsync(Eve, original: last));
    }

    [Fact]
    public async Task With_play_money_a_contest_awards_one_badge_and_granted_credit()
    {
        await RestartAsync(new() { ContestPrize = 50 });
        Rig.Assets.Contests.AddRange(new(1, "Caves", Entries: 3, Ada), new(2, "Alone", Entries: 1, Eve));
        await PassAsync(days: 1);
        await PassAsync(days: 1);
        await AssertHasAsync(Ada, granted: 50);
        Assert.Equal(
            [(Ada, ContestBadge, 1)],
            Rig.Rows<Entitlement>().Select(one => (one.Player, one.Item, one.Count))
        );
    }

    [Fact]
    public async Task A_ring_that_invents_contests_gets_no_credit_and_displaces_no_winner()
    {
        await RestartAsync(Rig.Options with { ContestPrize = 300 });
        PeerId[] winners = [Eve, Eve, Eve, Ada];
        Rig.Assets.Contests.AddRange(winners.Select((winner, i) => new ContestResult((ulong)i, "Caves", 3, winner)));
        await PassAsync();
        await PassAsync(days: 0.9);
        await RefusedAsync("balance", () => BuyAsync(Eve, "gems", 300));
        var prizes = (await OverviewAsync()).Prizes;
        Assert.Equal([(Eve, 300L), (Ada, 300)], prizes.Select(one => (one.Winner, one.Credits)));
        await Node.Shop.RefundAsync(prizes[0].Id, buyer: null);
        await Node.Shop.ReleaseAsync(prizes[1].Id);
        await AssertHasAsync(Eve);
        await AssertHasAsync(Ada, granted: 300);
        Assert.Equal(Ada, Assert.Single(Rig.Rows<Entitlement>()).Player);
        Assert.Empty((await OverviewAsync()).Alerts);

        await BuyAsync(Ada, "gems", 300);
        await Node.Shop.RefundAsync(prizes[1].Id, buyer: null);
        await AssertHasAsync(Ada);
    }

    [Fact]
    public async Task A_game_that_was_restored_to_an_earlier_time_gets_its_purchases_and_prices_again()
    {
        await SellAsync();
        await PassAsync();
        Rig.World = new();
        await Node.Deliveries.RepairAsync();
        await PassAsync();
        Assert.Single(Rig.Rows<Entitlement>());
        Assert.True(Assert.Single(Rig.Rows<ListedAsset>()).HasPrice);
    }
}
