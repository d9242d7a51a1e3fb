using Egregore.Payments.Server.Accounting;

namespace Egregore.Payments.Server.Trade;

/// <summary>
/// The sales and ratings of listings, as running totals for each price. Any key can order a free asset, so the cost of
/// a write must not grow with the number of orders.
/// </summary>
internal static class Tallies
{
    public static void Add(Sql sql, Order order) => Change(sql, order, sales: 1);

    public static void Remove(Sql sql, Order order) => Change(sql, order, sales: -1);

    /// <summary>Updates a listing from its totals. Only buyers who paid at least half its price count.</summary>
    public static void Recount(Sql sql, string asset) =>
        sql.Run(
            $"""
            UPDATE payment_listing SET (sales, ratings, stars) = (
              SELECT COALESCE(SUM(t.sales), 0), COALESCE(SUM(t.ratings), 0), COALESCE(SUM(t.stars), 0)
              FROM payment_tally t WHERE t.asset = {asset} AND 2 * t.amount >= price * {Ledger.Credit})
            WHERE asset = {asset}
            """
        );

    private static void Change(Sql sql, Order order, long sales)
    {
        if (order.Kind != OrderKind.Asset)
            return;
        var (ratings, stars) = (sales * Math.Sign(order.Stars), sales * order.Stars);
        sql.Run(
            $"""
            INSERT INTO payment_tally AS old VALUES ({order.Item}, {order.Amount}, {sales}, {ratings}, {stars})
            ON CONFLICT (asset, amount) DO UPDATE
            SET sales = old.sales + {sales}, ratings = old.ratings + {ratings}, stars = old.stars + {stars}
            """
        );
        Recount(sql, order.Item);
    }
}
