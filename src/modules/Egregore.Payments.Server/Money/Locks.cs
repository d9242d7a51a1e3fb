using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;

namespace Egregore.Payments.Server.Money;

/// <summary>
/// Released earnings that cannot be spent or paid out, because the deposit behind them is in doubt. The server cannot
/// tell an accomplice from an honest seller, so it only locks them, and the operator decides who bears a loss.
/// </summary>
/// <remarks>Only the refund of their own order may take them. Any other debit would be a way out.</remarks>
internal static class Locks
{
    private const string Repayment = "repayment";

    /// <summary>Locks a part of a whole share, once for each cause.</summary>
    public static void AddLock(this Sql sql, string subject, PeerId player, string cause, long amount, long whole) =>
        sql.Run(
            $"""
            INSERT INTO payment_lock AS old VALUES ({subject}, {player}, {cause}, {amount}, {sql.NowMs}, {whole}, 0, 0)
            ON CONFLICT (subject, player, cause) DO UPDATE SET amount = {amount} WHERE old.amount < {amount}
            """
        );

    /// <summary>Locks a share up to a limit, and secures what is left of it for its own refund.</summary>
    public static void LockShare(this Sql sql, string order, ReleasedShare share, string cause, long limit)
    {
        sql.AddLock(order, share.Seller, cause, Math.Min(share.Amount, limit), share.Amount);
        var secured = Math.Min(share.Unspent(sql), limit);
        sql.Run(
            $"""
            UPDATE payment_lock SET entry = {share.Entry}, secured = {secured}
            WHERE subject = {order} AND player = {share.Seller} AND cause = {cause} AND secured < {secured}
            """
        );
    }

    /// <summary>Bought credit that pays off a debt can be charged back too, so it frees no earnings yet.</summary>
    public static void LockRepayment(this Sql sql, string transfer, PeerId player, long amount) =>
        sql.AddLock(transfer, player, Repayment, amount, whole: amount);

    public static void UnlockOrder(this Sql sql, string order) =>
        Unlock(sql, $"DELETE FROM payment_lock WHERE subject = {order} RETURNING player");

    /// <summary>For a refund, which takes the earnings before the seller's debts do.</summary>
    public static void DropLocks(this Sql sql, string order) =>
        sql.Run($"DELETE FROM payment_lock WHERE subject = {order}");

    public static void UnlockOrder(this Sql sql, string order, string cause) =>
        Unlock(sql, $"DELETE FROM payment_lock WHERE subject = {order} AND cause = {cause} RETURNING player");

    public static void UnlockCause(this Sql sql, string cause) =>
        Unlock(sql, $"DELETE FROM payment_lock WHERE cause = {cause} RETURNING player");

    /// <summary>A player's repayments stay locked while one of its deposits is disputed.</summary>
    public static void UnlockRepayments(this Sql sql, long madeByMs) =>
        Unlock(
            sql,
            $"""
            DELETE FROM payment_lock WHERE cause = {Repayment} AND at_ms <= {madeByMs} AND NOT EXISTS
              (SELECT 1 FROM payment_deposit d WHERE d.player = payment_lock.player AND d.state = 'Disputed')
            RETURNING player
            """
        );

    /// <summary>An account's available balance, less its locks.</summary>
    public static long UsableOf(this Sql sql, Account account)
    {
        var available = sql.BalanceOf(account).Available;
        if (account.Kind != AccountKind.Earned || available == 0)
            return available;
        var locked = sql.Find<long>($"SELECT amount FROM payment_locked WHERE player = {account.Player}");
        return Math.Max(0, available - locked);
    }

    /// <summary>Whether a player is in debt, or has less than its locked earnings.</summary>
    public static bool HasShortfall(this Sql sql, PeerId player) =>
        sql.DebtOf(player) > 0 || sql.Exists($"SELECT 1 FROM payment_shortfall WHERE player = {player}");

    /// <summary>The sum of a player's locks, without those of its repayments.</summary>
    public static long LockedSalesOf(this Sql sql, PeerId player) =>
        sql.Find<long>($"SELECT SUM(amount) FROM payment_lock WHERE player = {player} AND cause <> {Repayment}");

    public static void RepayFromUnlocked(this Sql sql, List<PeerId> players)
    {
        var chain = new Chain(sql, $"unlock-{sql.Find<long>($"SELECT MAX(number) FROM ledger_transfer")}");
        players.ForEach(player => chain.RepayDebt(player));
    }

    private static void Unlock(Sql sql, FormattableString delete) => sql.RepayFromUnlocked(sql.Rows<PeerId>(delete));
}
