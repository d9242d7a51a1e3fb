using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;

namespace Egregore.Payments.Server.Money;

/// <summary>
/// A share of an order that has reached its seller's earnings. Earnings are spent first in, first out, so the balance
/// belongs to the latest shares, except for what a lock has secured for an older one.
/// </summary>
/// <param name="Seller">Who has received it.</param>
/// <param name="Entry">The number of the transfer that has released it.</param>
/// <param name="Amount">Millionths of a credit that are not refunded yet.</param>
/// <param name="Secured">What its seller still had of it when it was locked.</param>
internal sealed record ReleasedShare(PeerId Seller, long Entry, long Amount, long Secured = 0)
{
    public Account Account => new(AccountKind.Earned, Seller);

    /// <summary>Null unless this transfer of an order has been posted to a player's earnings.</summary>
    public static ReleasedShare? Find(Sql sql, Transfer leg)
    {
        if (leg.Credit is not { Kind: AccountKind.Earned, Player: var seller })
            return null;
        if (sql.FindTransfer(leg.Id + Transfer.EndSuffix) is not { Phase: Phase.Posted, Number: var entry })
            return null;
        var secured = sql.Find<long>(
            $"SELECT MAX(secured) FROM payment_lock WHERE player = {seller} AND entry = {entry}"
        );
        return new(seller, entry, leg.Amount, secured);
    }

    /// <summary>What its seller still has of it.</summary>
    public long Unspent(Sql sql) => Math.Clamp(Unclaimed(sql) - LaterShares(sql), Secured, Amount);

    /// <summary>Before a refund: stops the payouts that may hold a part of it.</summary>
    public void RecallFromPayouts(Sql sql)
    {
        if (sql.BalanceOf(Account).Reserved > 0 && Unspent(sql) < Amount)
            Payouts.StopAll(sql, Seller);
    }

    /// <summary>
    /// What its refund may take. That includes later shares, which the seller could cash out anyway, unless the
    /// operator has frozen them for their own buyers.
    /// </summary>
    /// <remarks>Drop the locks of its own order first.</remarks>
    public long Refundable(Sql sql)
    {
        var (unlocked, unclaimed) = (sql.UsableOf(Account), Unclaimed(sql));
        if (sql.IsUnderReview(Seller))
        {
            // A repayment's lock keeps earnings for a debt, and these pay none.
            unlocked = Math.Max(unlocked, sql.BalanceOf(Account).Available - sql.LockedSalesOf(Seller));
            unclaimed -= LaterShares(sql);
        }
        return Math.Clamp(Math.Min(unlocked, unclaimed), Secured, Amount);
    }

    /// <summary>The balance, without what lost payouts, later shares' claims and older shares' locks have.</summary>
    private long Unclaimed(Sql sql) =>
        sql.BalanceOf(Account).Available
        - Recovery.UncoveredPayoutsOf(sql, Seller)
        - sql.Find<long>($"SELECT SUM(amount) FROM payment_claim WHERE seller = {Seller} AND entry > {Entry}")
        - sql.Find<long>(
            $"""
            SELECT SUM(secured) FROM (SELECT MAX(secured) AS secured FROM payment_lock
              WHERE player = {Seller} AND entry < {Entry} GROUP BY entry) shares
            """
        );

    private long LaterShares(Sql sql) =>
        sql.Find<long>(
            $"""
            SELECT SUM(t.amount)
            FROM ledger_transfer t JOIN payment_order o ON o.id = SUBSTR(t.id, 1, LENGTH(t.id) - LENGTH('/0:end'))
            WHERE t.credit = {Account} AND t.number > {Entry} AND t.phase = 'Posted' AND o.state <> 'Refunded'
            """
        );
}
