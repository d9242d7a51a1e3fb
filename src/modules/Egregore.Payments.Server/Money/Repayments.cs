using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Money;

/// <summary>Stops bought credit from becoming earned credit by way of a debt and a refund.</summary>
internal static class Repayments
{
    /// <summary>
    /// Turns refunded earnings into bought credit, as far as bought credit has paid a debt in their place since the
    /// order. Earnings that a doubt has locked stay earnings, because bought credit has no locks.
    /// </summary>
    /// <param name="sql">The transaction.</param>
    /// <param name="refund">The transfers that have just returned the order's price, or a part of it.</param>
    /// <param name="order">The order's id.</param>
    /// <param name="debtor">The buyer, or the seller who has repaid the buyer's claim.</param>
    public static void KeepBought(Sql sql, Chain refund, string order, PeerId debtor)
    {
        if (Chain.Read(sql, order).Find(leg => leg.Debit.Kind == Earned) is not { } payment)
            return;
        var returned = refund.Added.Where(leg => leg.Credit == payment.Debit).Sum(leg => leg.Amount);
        KeepBought(sql, refund, payment with { Amount = returned }, debtor);
    }

    /// <summary>The same for any payment from earnings whose amount has just returned, such as a payout.</summary>
    public static void KeepBought(Sql sql, Chain refund, Transfer payment, PeerId debtor)
    {
        var earned = payment.Debit;
        var (id, debt, bought) = ($"rebought-{debtor}", new Account(Debt, debtor), new Account(Bought, debtor));
        var earlier = Chain.Read(sql, id);
        // Bought credit is what a reversed deposit owes, so that stands in for nothing. Nor does what was given back.
        var substituted = sql.Find<long>(
            $"""
            SELECT SUM(CASE WHEN debit = {bought} THEN amount ELSE -amount END) FROM ledger_transfer
            WHERE number > {payment.Number} AND ((debit = {bought} AND credit = {debt})
              OR (debit = {debt} AND reason = 'Reversal')
              OR (debit = {new Account(Earned, debtor)} AND credit = {bought} AND reason = 'Refund'))
            """
        );
        // Under review, returned earnings are kept for their buyers' claims, whose settlement gives the deposit back.
        if (debtor == earned.Player && sql.IsUnderReview(debtor))
            substituted -= BuyerClaims.OwedBy(sql, debtor);
        long[] limits =
        [
            substituted - earlier.Where(one => one.Number > payment.Number).Sum(one => one.Amount),
            payment.Amount,
            sql.BalanceOf(earned).Available - sql.LockedSalesOf(earned.Player),
        ];
        if (limits.Min() is > 0 and var amount)
            new Chain(sql, id, earlier.Count).Move(earned, new(Bought, earned.Player), amount, Reason.Restored);
        refund.RepayDebt(earned.Player);
    }
}
