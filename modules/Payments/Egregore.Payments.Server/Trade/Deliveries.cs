using Egregore.Payments.Server.Money;
using static Egregore.Payments.PaymentsModule;

namespace Egregore.Payments.Server.Trade;

/// <summary>The game's main world, on whichever node it runs.</summary>
internal interface IGameLink
{
    /// <inheritdoc cref="Egregore.Server.EgregoreWorlds.CallAsync(ReducerCall, string)"/>
    Task CallAsync(ReducerCall call);

    /// <summary>All rows of a shared table.</summary>
    IReadOnlyList<TRow> Rows<TRow>()
        where TRow : class, Protocol.IFlatTable<TRow>;
}

/// <summary>
/// A transactional outbox: orders and listings are sent to the game until it has stored them. Its reducers ignore
/// repetitions, so each takes effect exactly once.
/// </summary>
internal sealed class Deliveries(SqlDatabase database, IGameLink game, Failures failures)
{
    private const int RetryMsMin = 1_000;

    /// <summary>Tries to deliver an order now, instead of in the background, and returns its resulting state.</summary>
    public async Task<Order> TryNowAsync(string id)
    {
        if (await FindAsync() is { DueMs: > 0 } order)
            await failures.TryAsync("a delivery", () => DeliverAsync(order));
        return await FindAsync();

        Task<Order> FindAsync() => database.ReadAsync(sql => sql.FindOrder(id)!);
    }

    public async Task SendOrdersAsync()
    {
        var due = await database.ReadAsync(sql =>
            sql.Rows<Order>(
                $"""
                SELECT * FROM payment_order WHERE due_ms > 0 AND due_ms <= {sql.NowMs}
                ORDER BY due_ms LIMIT {Upkeep.BatchSize}
                """
            )
        );
        foreach (var order in due)
        {
            if (await failures.TryAsync("a delivery", () => DeliverAsync(order)))
                continue;
            var retryMs = Times.RetryAt(database.NowMs, order.AtMs, RetryMsMin);
            await database.WriteAsync(sql =>
                sql.Run($"UPDATE payment_order SET due_ms = {retryMs} WHERE id = {order.Id}")
            );
        }
    }

    public async Task SendListingsAsync()
    {
        var due = await database.ReadAsync(sql =>
            sql.Rows<Listing>($"SELECT * FROM payment_listing WHERE due_ms > 0 LIMIT {Upkeep.BatchSize}")
        );
        foreach (var one in due)
        {
            await game.CallAsync(Calls.SetAssetListing(one.Asset, one.Seller, one.Price > 0, one.Version));
            await database.WriteAsync(sql =>
                sql.Run($"UPDATE payment_listing SET due_ms = 0 WHERE asset = {one.Asset} AND version = {one.Version}")
            );
        }
    }

    /// <summary>
    /// Sends again what the game has lost, because it was restored to an earlier time than the ledger.
    /// </summary>
    /// <returns>The refunded orders whose goods the game still has.</returns>
    public async Task<List<Order>> RepairAsync()
    {
        var active = ActiveOrders();
        var listed = game.Rows<ListedAsset>().Select(one => (one.Asset, one.Version)).ToHashSet();
        var orders = await database.ReadAsync(sql =>
            sql.Stream<(string Id, OrderState State)>($"SELECT id, state FROM payment_order WHERE kind <> 'Work'")
                .Where(order => active.Remove(order.Id) == (order.State == OrderState.Refunded))
                .ToList()
                .ConvertAll(order => sql.FindOrder(order.Id)!)
        );
        // Read again, since another node may have revoked one meanwhile.
        var revived = orders
            .Where(one => one.State == OrderState.Refunded)
            .IntersectBy(ActiveOrders(), one => one.Id)
            .ToList();
        var listings = await database.ReadAsync(sql =>
            sql.Stream<(string Asset, long)>($"SELECT asset, version FROM payment_listing").Except(listed).ToList()
        );
        await database.WriteAsync(sql =>
        {
            // The ledger's own orders have been removed above. The game can deliver others itself, as gifts.
            active.RemoveWhere(id => !id.StartsWith("order-", StringComparison.Ordinal));
            if (active.Min() is { } first)
            {
                var message = $"The game has {active.Count} purchases that the ledger lacks. Restore both together.";
                Reconciliation.Report(sql, first, message);
            }
            foreach (var order in revived.Where(one => one is { Kind: OrderKind.Product, DueMs: 0 }))
            {
                var message =
                    $"A restore has brought back “{order.Title}” of {order.Buyer}, which was refunded. "
                    + "It is revoked again. Check in the game that it had not been used or passed on at that time.";
                Reconciliation.Report(sql, $"{order.Id}-revived-{sql.NowMs}", message);
            }
            orders.ForEach(one => sql.Run($"UPDATE payment_order SET due_ms = 1 WHERE id = {one.Id}"));
            listings.ForEach(one => sql.Run($"UPDATE payment_listing SET due_ms = 1 WHERE asset = {one.Asset}"));
        });
        return revived;
    }

    private HashSet<string> ActiveOrders() =>
        [.. game.Rows<DeliveredOrder>().Where(one => one.IsActive).Select(one => one.Order)];

    private async Task DeliverAsync(Order order)
    {
        var (id, buyer, item) = (order.Id, order.Buyer, order.Item);
        if (order.State == OrderState.Refunded)
        {
            if (await RejectionOfAsync(Calls.RevokePurchase(id, buyer, item, runsOnRefund: true)) is not null)
                await game.CallAsync(Calls.RevokePurchase(id, buyer, item, runsOnRefund: false));
        }
        else if (await RejectionOfAsync(Calls.DeliverPurchase(id, buyer, item)) is { } reason)
        {
            // Another attempt may find the game in another state, so the game decides which outcome is final.
            if (await RejectionOfAsync(Calls.CancelPurchase(id)) is null)
                await database.WriteAsync(sql => Orders.Refund(sql, sql.FindOrder(id)!, reason));
            return;
        }

        // An order that was refunded meanwhile stays due.
        await database.WriteAsync(sql =>
            sql.Run($"UPDATE payment_order SET due_ms = 0 WHERE id = {id} AND state = {order.State}")
        );
    }

    private async Task<string?> RejectionOfAsync(ReducerCall call)
    {
        try
        {
            await game.CallAsync(call);
            return null;
        }
        catch (ReducerRejectedException rejection)
        {
            return rejection.Message;
        }
    }
}
