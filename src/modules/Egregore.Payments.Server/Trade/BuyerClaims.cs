using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>
/// The part of a refund that its seller no longer had. The buyer gets it only when the seller has repaid it, since
/// any advance would also go to a seller's accomplice.
/// </summary>
internal static class BuyerClaims
{
    /// <summary>What refunds could not return to a player, less its debt.</summary>
    public static long NetOf(Sql sql, PeerId player) => sql.BalanceOf(new(Claims, player)).Posted - sql.DebtOf(player);

    public static void Open(Sql sql, Chain refund, PeerId seller, PeerId buyer, long amount)
    {
        sql.Run($"INSERT INTO payment_claim VALUES ({refund.NextId}, {seller})");
        refund.Move(new(Debt, seller), new(Claims, buyer), amount, Reason.Refund);
    }

    /// <summary>Pays the claims on sellers who have no debt left, and none of whose money is in doubt.</summary>
    public static void SettleRepaid(Sql sql) =>
        sql.Rows<Transfer>(
                $"""
                SELECT t.* FROM payment_claim c CROSS JOIN ledger_transfer t
                WHERE t.id = c.transfer AND (SELECT balance FROM ledger_account WHERE name = t.debit) = 0
                  AND c.seller NOT IN (SELECT player FROM payment_lock UNION SELECT player FROM payment_freeze)
                LIMIT {Upkeep.BatchSize}
                """
            )
            .ForEach(claim => Settle(sql, claim));

    /// <summary>Continues the order's refund, so that each kind of credit returns as it was paid.</summary>
    private static void Settle(Sql sql, Transfer claim)
    {
        var order = claim.Id[..claim.Id.LastIndexOf('-')];
        var earlier = Chain.Read(sql, Orders.RefundChain(order));
        var chain = new Chain(sql, Orders.RefundChain(order), earlier.Count);
        chain.MoveUpTo(claim.Credit, Escrow, claim.Amount, Reason.Refund);
        foreach (var payment in Chain.Read(sql, order).Where(leg => leg.Credit.Kind == Escrow))
        {
            var returned = earlier.Where(leg => leg.Credit == payment.Debit).Sum(leg => leg.Amount);
            chain.MoveUpTo(Escrow, payment.Debit, payment.Amount - returned, Reason.Refund);
        }
        chain.RepayDebt(claim.Credit.Player);
        sql.Run($"DELETE FROM payment_claim WHERE transfer = {claim.Id}");
    }
}
