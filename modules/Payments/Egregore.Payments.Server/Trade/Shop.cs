using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Server.Seams;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>
/// Purchases, refunds and grants. Each method may be repeated, and throws <see cref="PaymentRefusal"/>.
/// </summary>
internal sealed class Shop(
    SqlDatabase database,
    PaymentOptions options,
    IReadOnlyList<Product> products,
    Market market,
    Deliveries deliveries
)
{
    private const int PurchasesPerDayMax = 200;

    /// <summary>The game's products, with the operator's prices.</summary>
    public IReadOnlyList<Product> Products { get; } =
    [.. products.Select(one => one with { Price = options.Prices.GetValueOrDefault(one.Id, one.Price) })];

    /// <summary>Buys a product or an asset at the price that the player has seen.</summary>
    /// <remarks>A purchase is confirmed with play money, or if its device has signed in recently.</remarks>
    public async Task<Order> BuyAsync(PeerId buyer, string? requestId, string? item, long price, bool isConfirmed)
    {
        var id = Input.IdOf("order", buyer, requestId);
        var amount = Input.Number(price, "price", 0, Product.PriceMax) * Ledger.Credit;
        // A free order has nothing to hold, and a flood of them must not delay the release of paid ones.
        var state = amount == 0 ? OrderState.Released : OrderState.Held;
        var order = new Order(id, OrderKind.Product, buyer, default, Input.Text(item, "item"), "", amount, state);
        var lineage = await market.FindLineageAsync(order.Item);
        await database.WriteAsync(sql =>
        {
            if (sql.FindOrder(id) is not { } earlier)
                Buy(sql, order, lineage, isConfirmed);
            else if ((earlier.Item, earlier.Amount) != (item, amount))
                throw PaymentRefusal.IdReused();
        });
        return await deliveries.TryNowAsync(id);
    }

    /// <summary>Why its buyer cannot return an order; null if it can be returned.</summary>
    public string? ReturnRefusal(Sql sql, Order order) =>
        order.Kind != OrderKind.Asset || order.Amount == 0 ? "Only paid creations can be returned. Ask the operator."
        : order.State != OrderState.Held
        || sql.NowMs >= sql.ReturnPeriodStartMs(order.AtMs) + (options.ReturnPeriodHours * Times.HourMs)
            ? "The return period for this has ended."
        : order.Note is not "" ? order.Note
        : sql.WasRefunded(order.Buyer, order.Item) ? "You have returned this once before."
        : null;

    /// <param name="id">The order.</param>
    /// <param name="buyer">The player who returns it; null for the operator, who can refund any purchase.</param>
    public async Task<Order> RefundAsync(string? id, PeerId? buyer)
    {
        id = Input.Text(id, "order");
        await database.WriteAsync(sql =>
        {
            if (sql.FindOrder(id) is not { Kind: not OrderKind.Work } order || order.Buyer != (buyer ?? order.Buyer))
                throw PaymentRefusal.Unknown("order");
            if (buyer is not null)
                sql.RequireRunning();
            if (buyer is not null && order.State != OrderState.Refunded && ReturnRefusal(sql, order) is { } refusal)
                throw PaymentRefusal.Conflict("final", refusal);
            if (order.Kind == OrderKind.Product && Orders.IsInDoubt(sql, order.Buyer))
                Orders.Revoke(sql, order, "Its payment is in doubt.");
            // A restore brings back goods that were unused when the operator first refunded them.
            else if (order.Kind == OrderKind.Product && sql.IsPaused())
                Orders.Revoke(sql, order, "The operator is checking whether it was used.");
            else
                Orders.Refund(sql, order, buyer is null ? "Refunded by the operator." : "Returned by the buyer.");
        });
        return await deliveries.TryNowAsync(id);
    }

    /// <summary>The operator releases a prize, an overdue order, or the locked earnings of a sale.</summary>
    public Task ReleaseAsync(string id) =>
        FreeEarningsAsync(sql =>
        {
            var order = sql.FindOrder(id) ?? throw PaymentRefusal.Unknown("order");
            if (order.State == OrderState.Refunded || order.ReleaseMs > sql.NowMs || order.DueMs > 0)
                throw PaymentRefusal.Conflict("final", "This order is refunded, undelivered or in its holding period.");
            if (order.State == OrderState.Held)
                Orders.Release(sql, order);
            sql.UnlockOrder(id);
        });

    public Task UnfreezeAsync(PeerId player) => FreeEarningsAsync(sql => sql.Unfreeze(player));

    public Task GrantAsync(PeerId player, string? requestId, long credits)
    {
        var amount = Input.Number(credits, "credits", 1, Product.PriceMax) * Ledger.Credit;
        var grant = new Transfer(
            Input.IdOf("grant", player, requestId),
            Grants,
            new(Granted, player),
            amount,
            Reason.Grant
        );
        return database.WriteAsync(sql => sql.Post(grant));
    }

    /// <summary>The free credits that a player can still claim on this day (UTC).</summary>
    public long Claimable(Sql sql, PeerId player) =>
        Chain.Read(sql, DailyId(sql, player)) is [] ? options.GrantPerDay : 0;

    public Task ClaimAsync(PeerId player) =>
        database.WriteAsync(sql =>
        {
            var amount = Claimable(sql, player) * Ledger.Credit;
            new Chain(sql, DailyId(sql, player)).Move(Grants, new(Granted, player), amount, Reason.Grant);
        });

    private static string DailyId(Sql sql, PeerId player) => Input.IdOf("daily", player, $"{sql.NowMs / Times.DayMs}");

    /// <summary>Freed earnings pay their owner's debt at once, so earlier takedowns must refund first.</summary>
    private async Task FreeEarningsAsync(Action<Sql> free)
    {
        await market.FollowTakedownsAsync(isResuming: false);
        await database.WriteAsync(free);
    }

    /// <summary>A second purchase of an asset needs it too, because that one cannot be returned.</summary>
    private bool NeedsConfirmation(Sql sql, Order order)
    {
        if (order.Amount == 0)
            return false;
        var spent = sql.Find<long>(
            $"""
            SELECT SUM(amount) FROM payment_order
            WHERE buyer = {order.Buyer} AND kind = 'Asset' AND at_ms > {sql.NowMs - Times.DayMs}
            """
        );
        return spent + order.Amount > options.UnconfirmedPerDayMax * Ledger.Credit
            || sql.WasRefunded(order.Buyer, order.Item);
    }

    private void Buy(Sql sql, Order order, List<CatalogAsset>? lineage, bool isConfirmed)
    {
        var (buyer, sinceMs) = (order.Buyer, sql.NowMs - Times.DayMs);
        sql.RequireActive(
            buyer,
            PurchasesPerDayMax,
            $"SELECT COUNT(*) FROM payment_order WHERE buyer = {buyer} AND kind <> 'Work' AND at_ms > {sinceMs}"
        );
        if (sql.Exists($"SELECT 1 FROM payment_deposit WHERE player = {buyer} AND wants_refund = 1"))
            throw PaymentRefusal.Conflict("refunding", "Your deposit is being refunded. Try again in a minute.");
        if (Products.FirstOrDefault(one => one.Id == order.Item) is { } product)
        {
            Require(product.Price, isOwned: !product.IsConsumable && sql.Owns(buyer, product.Id));
            Orders.Place(
                sql,
                order with
                {
                    Title = product.Title,
                },
                options.HoldDays,
                new Share(new(HelperBudget, buyer), 100 * options.HelperPercent, Reason.HelperShare),
                new Share(HelperBudget, 100 * options.WorldHelperPercent, Reason.HelperShare)
            );
        }
        else if (lineage is not null && Market.FindListing(sql, order.Item) is { State: ListingState.ForSale } listing)
        {
            Require(listing.Price, isOwned: listing.Seller == buyer || sql.Owns(buyer, listing.Asset));
            if (!isConfirmed && NeedsConfirmation(sql, order))
                throw PaymentRefusal.SignInRequired("This purchase");
            if (Market.FindUnpaid(sql, listing, lineage) is not null)
            {
                throw PaymentRefusal.Conflict(
                    "original",
                    "This remix is not for sale until its author owns the original."
                );
            }
            var sale = order with { Kind = OrderKind.Asset, Seller = listing.Seller, Title = lineage[0].Name };
            Orders.Place(sql, sale, options.HoldDays, market.SharesOf(listing, lineage));
        }
        else
        {
            throw PaymentRefusal.Unknown("offer");
        }

        void Require(long price, bool isOwned)
        {
            if (isOwned)
                throw PaymentRefusal.Conflict("owned", "You already own this.");
            if (price * Ledger.Credit != order.Amount)
            {
                throw PaymentRefusal.Conflict(
                    "price",
                    $"The price is now {Currencies.Describe(price)}. Nothing was charged."
                );
            }
        }
    }
}
