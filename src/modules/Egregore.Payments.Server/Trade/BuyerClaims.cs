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

    public static long OwedBy(Sql sql, PeerId seller) =>
        sql.Find<long>($"SELECT SUM(amount) FROM payment_claim WHERE seller = {seller}");

    /// <summary>Takes a share back to escrow, and opens a claim for what is missing.</summary>
    public static void Recover(Sql sql, Chain refund, ReleasedShare share, PeerId buyer)
    {
        var missing = share.Amount - share.Refundable(sql);
        refund.Move(share.Account, Escrow, share.Amount - missing, Reason.Refund);
        if (missing == 0)
            return;
        AssignRepayments(sql, share.Seller);
        sql.Run($"INSERT INTO payment_claim VALUES ({refund.NextId}, {share.Seller}, {missing}, {share.Entry}, 0)");
        refund.Move(new(Debt, share.Seller), new(Claims, buyer), missing, Reason.Refund);
    }

    /// <summary>
    /// Assigns what a seller has repaid beyond its other debts to its open claims, the latest sale first. Call it
    /// before a claim opens, which must not take those repayments, and after a reversal, which the newest claims bear.
    /// </summary>
    public static void AssignRepayments(Sql sql, PeerId seller)
    {
        var assigned = sql.Find<long>($"SELECT SUM(repaid) FROM payment_claim WHERE seller = {seller}");
        var rest = Math.Max(0, OwedBy(sql, seller) - sql.DebtOf(seller)) - assigned;
        if (rest == 0)
            return;
        var claims = sql.Rows<Claim>(
            $"""
            SELECT c.* FROM payment_claim c JOIN ledger_transfer t ON t.id = c.transfer WHERE seller = {seller}
            ORDER BY CASE WHEN {rest} > 0 THEN c.entry ELSE t.number END DESC
            """
        );
        foreach (var claim in claims.TakeWhile(_ => rest != 0))
        {
            var change = Math.Clamp(rest, -claim.Repaid, claim.Amount - claim.Repaid);
            sql.Run($"UPDATE payment_claim SET repaid = repaid + {change} WHERE transfer = {claim.Id}");
            rest -= change;
        }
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

    /// <summary>Pays the claims that can be paid.</summary>
    public static void SettleAll(Sql sql)
    {
        var underReview = sql.Rows<PeerId>(
            $"""
            SELECT player FROM payment_freeze
            WHERE cause = {Freezes.ByOperator} AND player IN (SELECT seller FROM payment_claim)
            """
        );
        underReview.ForEach(seller => SettleUnspent(sql, seller));
        SettleRepaid(sql);
    }

    /// <summary>Pays the claims on a seller under review whose shares have been unlocked or returned since.</summary>
    public static void SettleUnspent(Sql sql, PeerId seller)
    {
        while (LatestOn(sql, seller) is { } claim)
        {
            var share = new ReleasedShare(seller, claim.Entry, claim.Amount);
            var amount = share.Refundable(sql);
            if (amount == 0)
                return;
            // Where a deposit has paid the debt meanwhile, the seller gets that back.
            var owed = Math.Min(amount, sql.DebtOf(seller));
            var refund = Orders.RefundChain(claim.OrderId);
            var chain = new Chain(sql, refund, Chain.Read(sql, refund).Count);
            chain.Move(share.Account, new(Debt, seller), owed, Reason.Refund);
            chain.Move(share.Account, new(Bought, seller), amount - owed, Reason.Refund);
            Settle(sql, claim, amount);
        }
    }

    /// <summary>Passes on what sellers have repaid beyond their other debts, unless their money is in doubt.</summary>
    private static void SettleRepaid(Sql sql)
    {
        var sellers = sql.Rows<PeerId>(
            $"""
            SELECT seller FROM payment_claim JOIN ledger_account ON name = 'Debt:' || seller
            WHERE seller NOT IN (SELECT player FROM payment_lock WHERE amount > 0)
              AND seller NOT IN (SELECT player FROM payment_freeze)
            GROUP BY seller, balance HAVING SUM(amount) + balance > 0 LIMIT {Upkeep.BatchSize}
            """
        );
        foreach (var claim in sellers.SelectMany(RepaidBy).Take(Upkeep.BatchSize))
            Settle(sql, claim, claim.Repaid);

        List<Claim> RepaidBy(PeerId seller)
        {
            AssignRepayments(sql, seller);
            return sql.Rows<Claim>($"SELECT * FROM payment_claim WHERE seller = {seller} AND repaid > 0");
        }
    }

    private static Claim? LatestOn(Sql sql, PeerId seller) =>
        sql.Find<Claim>($"SELECT * FROM payment_claim WHERE seller = {seller} ORDER BY entry DESC LIMIT 1");

    private static string CauseOf(PeerId seller) => $"claims-{seller}";

    /// <summary>Continues the order's refund with what its seller has repaid.</summary>
    private static void Settle(Sql sql, Claim claim, long amount)
    {
        var (order, claims) = (claim.OrderId, sql.FindTransfer(claim.Id)!.Credit);
        var earlier = Chain.Read(sql, Orders.RefundChain(order));
        var chain = new Chain(sql, Orders.RefundChain(order), earlier.Count);
        chain.MoveUpTo(claims, Escrow, amount, Reason.Refund);
        foreach (var payment in Chain.Read(sql, order).Where(leg => leg.Credit.Kind == Escrow))
        {
            var returned = earlier
                .Where(leg => leg.Debit.Kind == Escrow && leg.Credit == payment.Debit)
                .Sum(leg => leg.Amount);
            chain.MoveUpTo(Escrow, payment.Debit, payment.Amount - returned, Reason.Refund);
        }
        chain.RepayDebt(claims.Player);
        Repayments.KeepBought(sql, chain, order, debtor: claim.Seller);
        var repaid = Math.Max(0, claim.Repaid - amount);
        sql.Run($"UPDATE payment_claim SET amount = amount - {amount}, repaid = {repaid} WHERE transfer = {claim.Id}");
        sql.Run($"DELETE FROM payment_claim WHERE transfer = {claim.Id} AND amount = 0");
        if (LatestOn(sql, claim.Seller) is null)
            sql.UnlockCause(CauseOf(claim.Seller));
    }

    /// <summary>Its id is that of the transfer that has opened it, in its order's refund.</summary>
    private sealed record Claim(string Id, PeerId Seller, long Amount, long Entry, long Repaid)
    {
        public string OrderId => Id[..Id.LastIndexOf('-')];
    }
}
