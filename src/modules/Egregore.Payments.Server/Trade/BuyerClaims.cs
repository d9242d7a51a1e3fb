using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Storage;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>
/// The part of a refund that its seller no longer had. The buyer gets it only as far as the seller has repaid it, since
/// any advance would also go to a seller's accomplice.
/// </summary>
internal static class BuyerClaims
{
    /// <summary>What refunds could not return to a player, less its debt.</summary>
    public static long NetOf(Sql sql, PeerId player) => sql.BalanceOf(new(Claims, player)).Posted - sql.DebtOf(player);

    public static void Open(Sql sql, Chain refund, PeerId seller, PeerId buyer, long amount)
    {
        sql.Run($"INSERT INTO payment_claim VALUES ({refund.NextId}, {seller}, {amount})");
        refund.Move(new(Debt, seller), new(Claims, buyer), amount, Reason.Refund);
    }

    /// <summary>Stops the shares that the sellers of these refunded orders have passed on.</summary>
    public static void LockSpentShares(Sql sql, List<Order> refunded)
    {
        var debtors =
            from order in refunded
            from leg in Chain.Read(sql, Orders.RefundChain(order.Id))
            where leg.Credit.Kind == Claims
            select leg.Debit.Player;
        foreach (var seller in debtors.Distinct())
            sql.LockPurchases(seller, CauseOf(seller));
    }

    /// <summary>Passes on what sellers have repaid beyond their other debts, unless their money is in doubt.</summary>
    /// <remarks>The latest sale comes first, as in a takedown.</remarks>
    public static void SettleRepaid(Sql sql)
    {
        var claims = sql.Rows<(string Transfer, PeerId Seller, long Amount)>(
            $"""
            SELECT * FROM payment_claim WHERE seller IN (
                SELECT seller FROM payment_claim JOIN ledger_account ON name = 'Debt:' || seller
                GROUP BY seller, balance HAVING SUM(amount) + balance > 0)
              AND seller NOT IN (SELECT player FROM payment_lock WHERE amount > 0)
              AND seller NOT IN (SELECT player FROM payment_freeze)
            ORDER BY (SELECT at_ms FROM payment_order
              WHERE id = SUBSTR(transfer, 1, LENGTH(transfer) - LENGTH('-refund/0'))) DESC, transfer
            LIMIT {Upkeep.BatchSize}
            """
        );
        foreach (var (transfer, seller, open) in claims)
        {
            var claimed = sql.Find<long>($"SELECT SUM(amount) FROM payment_claim WHERE seller = {seller}");
            var amount = Math.Clamp(claimed - sql.DebtOf(seller), 0, open);
            Settle(sql, sql.FindTransfer(transfer)!, amount);
            if (amount == claimed)
                sql.UnlockCause(CauseOf(seller));
        }
    }

    private static string CauseOf(PeerId seller) => $"claims-{seller}";

    /// <summary>Continues the order's refund with what its seller has repaid.</summary>
    private static void Settle(Sql sql, Transfer claim, long amount)
    {
        var order = claim.Id[..claim.Id.LastIndexOf('-')];
        var earlier = Chain.Read(sql, Orders.RefundChain(order));
        var chain = new Chain(sql, Orders.RefundChain(order), earlier.Count);
        chain.MoveUpTo(claim.Credit, Escrow, amount, Reason.Refund);
        foreach (var payment in Chain.Read(sql, order).Where(leg => leg.Credit.Kind == Escrow))
        {
            var returned = earlier.Where(leg => leg.Credit == payment.Debit).Sum(leg => leg.Amount);
            chain.MoveUpTo(Escrow, payment.Debit, payment.Amount - returned, Reason.Refund);
        }
        chain.RepayDebt(claim.Credit.Player);
        Repayments.KeepBought(sql, chain, order, debtor: claim.Debit.Player);
        sql.Run($"UPDATE payment_claim SET amount = amount - {amount} WHERE transfer = {claim.Id}");
        sql.Run($"DELETE FROM payment_claim WHERE transfer = {claim.Id} AND amount = 0");
    }
}
