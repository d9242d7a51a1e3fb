using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Money;

/// <summary>Follows doubtful or owed money through released orders, and <see cref="Locks">locks</see> them.</summary>
internal static class MoneyTrail
{
    /// <summary>
    /// Locks the shares of every sale that a deposit may have paid for. Where a seller no longer has its share, the
    /// trail goes on through that seller's purchases. No single lock exceeds the deposit.
    /// </summary>
    public static void LockSales(this Sql sql, Deposit deposit, string cause)
    {
        var sales = PaidFrom(sql, new(Bought, deposit.Player), Deposits.FirstFundedBy(sql, deposit))
            .FindAll(one => one.Order.Kind == OrderKind.Asset);
        // It may also have paid what its owner owed as a seller.
        var debt = new Account(Debt, deposit.Player);
        var owed = sql.Find<long>(
            $"SELECT SUM(amount) FROM ledger_transfer WHERE debit = {debt} AND reason = 'Refund'"
        );
        var spent = sales.SelectMany(one => one.Shares).Sum(share => share.Amount);
        var limit = Math.Min(deposit.Credits * Ledger.Credit, owed + spent);
        Follow(sql, new([deposit.Player, .. Lock(sql, sales, cause, limit)]), cause, limit);
    }

    /// <summary>Locks what a seller has bought with earnings that it now owes.</summary>
    public static void LockPurchases(this Sql sql, PeerId debtor, string cause) =>
        Follow(sql, new([debtor]), cause, sql.DebtOf(debtor));

    private static void Follow(Sql sql, Queue<PeerId> sellers, string cause, long limit)
    {
        Dictionary<PeerId, long> followedSince = [];
        while (sellers.TryDequeue(out var seller))
        {
            var since = sql.HasShortfall(seller) ? FirstDoubtfulEarning(sql, seller) : long.MaxValue;
            if (since >= followedSince.GetValueOrDefault(seller, long.MaxValue))
                continue;
            followedSince[seller] = since;
            Lock(sql, PaidFrom(sql, new(Earned, seller), since), cause, limit).ForEach(sellers.Enqueue);
            // Earnings also pay for what the seller's own reversed deposits have bought.
            var unpaid = PaidFrom(sql, new(Bought, seller), Deposits.FirstReversed(sql, seller));
            Lock(sql, unpaid, cause, limit).ForEach(sellers.Enqueue);
        }
    }

    /// <returns>The sellers, also of refunded orders: they may still owe their shares.</returns>
    private static List<PeerId> Lock(Sql sql, List<Sale> sales, string cause, long limit)
    {
        foreach (var (order, shares) in sales.Where(one => one.Order.State != OrderState.Refunded))
        {
            // A product has no seller. Its empty lock only puts it before the operator.
            if (order.Kind == OrderKind.Product)
                sql.AddLock(order.Id, order.Buyer, cause, amount: 0, whole: 0);
            foreach (var share in shares)
                sql.LockShare(order.Id, share, cause, limit);
        }
        return [.. sales.SelectMany(one => one.Shares).Select(share => share.Seller).Distinct()];
    }

    /// <summary>
    /// The entry of a seller's oldest share that is locked or was refunded; <see cref="long.MaxValue"/> if none is.
    /// Later earnings stand in for that one, so a doubt about them reaches as far back.
    /// </summary>
    private static long FirstDoubtfulEarning(Sql sql, PeerId seller) =>
        sql.Find<long>(
            $"""
            SELECT COALESCE(MIN(t.number), {long.MaxValue})
            FROM ledger_transfer t JOIN payment_order o ON o.id = SUBSTR(t.id, 1, LENGTH(t.id) - LENGTH('/0:end'))
            WHERE t.credit = {new Account(Earned, seller)} AND t.phase = 'Posted'
              AND (o.state = 'Refunded' OR o.id IN (SELECT subject FROM payment_lock))
            """
        );

    private static List<Sale> PaidFrom(Sql sql, Account source, long since) =>
        [
            .. from order in sql.Rows<Order>(
                $"SELECT * FROM payment_order WHERE buyer = {source.Player} AND kind <> 'Work'"
            )
            let legs = Chain.Read(sql, order.Id)
            where legs.Exists(leg => leg.Debit == source && leg.Number > since)
            select new Sale(order, [.. legs.Select(leg => ReleasedShare.Find(sql, leg)).OfType<ReleasedShare>()]),
        ];

    /// <summary>An order, with the shares that have reached its sellers.</summary>
    private sealed record Sale(Order Order, List<ReleasedShare> Shares);
}
