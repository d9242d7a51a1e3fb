using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>
/// The parts of refunds that wait until the operator repays them. One is the price of a revoked product, since the
/// server cannot know whether the product was used up. The other is a share that its seller no longer had, since any
/// advance would also go to a seller's accomplice.
/// </summary>
internal static class Withholding
{
    /// <summary>Moves what a product's refund has just returned out of the wallet again.</summary>
    public static void WithholdPrice(Sql sql, Chain refund, Order order)
    {
        var chain = new Chain(sql, PriceChain(order));
        foreach (var leg in refund.Added.Where(leg => leg.Credit.Player == order.Buyer))
            chain.Move(leg.Credit, leg.Credit.IsMoney ? Withheld : Grants, leg.Amount, Reason.Withheld);
        Mark(sql, order, isWithheld: true);
    }

    /// <summary>Takes a released share back to escrow. What its seller no longer has becomes a debt.</summary>
    public static void RecoverShare(Sql sql, Chain refund, Order order, Transfer share)
    {
        var seller = share.Credit.Player;
        // Otherwise, refunding an accomplice's sale that was cashed out would take the money of later, honest buyers.
        var reserved = sql.IsFrozen(seller) ? LaterShares(sql, share) : 0;
        var recovered = Math.Clamp(sql.UsableOf(share.Credit) - reserved, 0, share.Amount);
        refund.Move(share.Credit, Escrow, recovered, Reason.Refund);
        if (recovered == share.Amount)
            return;
        refund.Move(new(Debt, seller), new(Claims, order.Buyer), share.Amount - recovered, Reason.Refund);
        Mark(sql, order, isWithheld: true);
    }

    /// <summary>Gives the buyer what was withheld. Repeating it changes nothing.</summary>
    /// <exception cref="PaymentRefusal">
    /// There is no such order, or its seller has not finally repaid the share.
    /// </exception>
    public static void Repay(Sql sql, string id, bool isForced = false)
    {
        if (sql.FindOrder(id) is not { State: OrderState.Refunded } order)
            throw PaymentRefusal.Unknown("refunded order");
        if (!order.IsWithheld)
            return;
        var chain = new Chain(sql, $"{id}-repay");
        if (order.Kind == OrderKind.Product)
            RepayPrice(sql, chain, order);
        else
            RepayShares(sql, chain, order, isForced);
        chain.RepayDebt(order.Buyer);
        Mark(sql, order, isWithheld: false);
    }

    /// <summary>The bought credit that has paid for withheld products after an entry of the ledger.</summary>
    public static long SpentSince(Sql sql, PeerId buyer, long entry) =>
        sql.Rows<string>($"SELECT id FROM payment_order WHERE buyer = {buyer} AND kind = 'Product' AND is_withheld = 1")
            .SelectMany(order => Chain.Read(sql, order))
            .Where(leg => leg.Debit.Kind == Bought && leg.Number > entry)
            .Sum(leg => leg.Amount);

    /// <summary>Returns each kind of credit as it was paid. The ledger accepts earnings only from escrow.</summary>
    private static void RepayPrice(Sql sql, Chain chain, Order order)
    {
        foreach (var leg in Chain.Read(sql, PriceChain(order)))
        {
            var escrow = leg.Debit.IsMoney ? Escrow : GrantedEscrow;
            chain.Move(leg.Credit, escrow, leg.Amount, Reason.Refund);
            chain.Move(escrow, leg.Debit, leg.Amount, Reason.Refund);
        }
    }

    /// <summary>Pays bought credit, because a seller may have repaid its debt with a deposit.</summary>
    private static void RepayShares(Sql sql, Chain chain, Order order, bool isForced)
    {
        var (claims, refund) = (new Account(Claims, order.Buyer), Chain.Read(sql, Orders.RefundChain(order.Id)));
        var missing = refund.FindAll(leg => leg.Credit == claims);
        var sellers = missing.ConvertAll(leg => leg.Debit.Player);
        if (!isForced && sellers.Exists(seller => Orders.IsInDoubt(sql, seller) || sql.LockedOf(seller) > 0))
            throw PaymentRefusal.Conflict("unpaid", "Its seller owes money or is in doubt. You may lose money.");
        chain.Move(claims, new(Bought, order.Buyer), missing.Sum(leg => leg.Amount), Reason.Refund);
    }

    /// <summary>The seller's shares that were released after this one, and are not fully refunded.</summary>
    private static long LaterShares(Sql sql, Transfer share) =>
        sql.Find<long>(
            $"""
            SELECT SUM(t.amount)
            FROM ledger_transfer t JOIN payment_order o ON o.id = SUBSTR(t.id, 1, LENGTH(t.id) - LENGTH('/0:end'))
            WHERE t.credit = {share.Credit} AND t.phase = 'Posted' AND (o.state <> 'Refunded' OR o.is_withheld = 1)
              AND t.number > (SELECT number FROM ledger_transfer WHERE id = {share.Id + Transfer.EndSuffix})
            """
        );

    private static void Mark(Sql sql, Order order, bool isWithheld) =>
        sql.Run($"UPDATE payment_order SET is_withheld = {isWithheld} WHERE id = {order.Id}");

    private static string PriceChain(Order order) => $"{order.Id}-withheld";
}
