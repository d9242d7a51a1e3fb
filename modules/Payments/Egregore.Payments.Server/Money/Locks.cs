using Egregore.Payments.Server.Accounting;

namespace Egregore.Payments.Server.Money;

/// <summary>
/// Holds an amount of a player's released earnings again, because the deposit behind it is in doubt. Locked earnings
/// cannot be spent or paid out, and only the refund of their own order takes them.
/// </summary>
/// <remarks>
/// Freezing the seller would be simpler, but then any stranger could freeze a wallet with a tiny purchase and a
/// dispute. A lock does not follow money that the seller has passed on: the operator decides about that.
/// </remarks>
internal static class Locks
{
    private const string Repayment = "repayment";

    /// <summary>Locks the shares of each released sale that a deposit may have paid for, up to its amount.</summary>
    public static void LockSales(this Sql sql, Deposit deposit, string cause)
    {
        var (bought, entry) = (new Account(AccountKind.Bought, deposit.Player), Deposits.FirstFundedBy(sql, deposit));
        var sales = sql.Rows<string>(
            $"SELECT id FROM payment_order WHERE buyer = {deposit.Player} AND kind = 'Asset' AND state = 'Released'"
        );
        foreach (var sale in sales)
        {
            var legs = Chain.Read(sql, sale);
            if (!legs.Exists(leg => leg.Debit == bought && leg.Number > entry))
                continue;
            foreach (var share in legs.Where(leg => leg.Credit.Kind == AccountKind.Earned))
            {
                var amount = Math.Min(share.Amount, deposit.Credits * Ledger.Credit);
                Add(sql, sale, share.Credit.Player, cause, amount, total: share.Amount);
            }
        }
    }

    /// <summary>Bought credit that pays off a debt can be charged back too, so it frees no earnings yet.</summary>
    public static void LockRepayment(this Sql sql, string transfer, PeerId player, long amount) =>
        Add(sql, transfer, player, Repayment, amount, total: amount);

    public static void UnlockOrder(this Sql sql, string order) =>
        sql.RepayDebts(sql.Rows<PeerId>($"DELETE FROM payment_lock WHERE subject = {order} RETURNING player"));

    public static void UnlockCause(this Sql sql, string cause) =>
        sql.RepayDebts(sql.Rows<PeerId>($"DELETE FROM payment_lock WHERE cause = {cause} RETURNING player"));

    /// <summary>A player's repayments stay locked while one of its deposits is disputed.</summary>
    public static void UnlockRepayments(this Sql sql, long cutoffMs) =>
        sql.RepayDebts(
            sql.Rows<PeerId>(
                $"""
                DELETE FROM payment_lock WHERE cause = {Repayment} AND at_ms <= {cutoffMs} AND NOT EXISTS
                  (SELECT 1 FROM payment_deposit d WHERE d.player = payment_lock.player AND d.state = 'Disputed')
                RETURNING player
                """
            )
        );

    public static long LockedOf(this Sql sql, PeerId player) =>
        sql.Find<long>($"SELECT amount FROM payment_locked WHERE player = {player}");

    /// <summary>An account's available balance, less its locks.</summary>
    public static long UsableOf(this Sql sql, Account account)
    {
        var available = sql.BalanceOf(account).Available;
        return account.Kind == AccountKind.Earned ? Math.Max(0, available - sql.LockedOf(account.Player)) : available;
    }

    /// <summary>Whether a player is in debt, or has less than its locked earnings.</summary>
    public static bool HasShortfall(this Sql sql, PeerId player) =>
        sql.DebtOf(player) > 0 || sql.Exists($"SELECT 1 FROM payment_shortfall WHERE player = {player}");

    /// <summary>The amounts of several causes add up, but never exceed the whole share.</summary>
    private static void Add(Sql sql, string subject, PeerId player, string cause, long amount, long total) =>
        sql.Run(
            $"""
            INSERT INTO payment_lock VALUES ({subject}, {player}, {cause}, {amount}, {sql.NowMs}, {total})
            ON CONFLICT DO NOTHING
            """
        );
}
