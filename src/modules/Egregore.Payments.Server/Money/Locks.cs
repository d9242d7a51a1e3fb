using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;

namespace Egregore.Payments.Server.Money;

/// <summary>
/// Released earnings that cannot be spent or paid out, because the deposit behind them is in doubt. The server cannot
/// tell an accomplice from an honest seller, so it only locks them, and the operator decides who bears a loss.
/// </summary>
internal static class Locks
{
    private const string Repayment = "repayment";

    /// <summary>Locks the shares of every released sale that a deposit may have paid for, whatever its size.</summary>
    public static void LockSales(this Sql sql, Deposit deposit, string cause)
    {
        var orders = sql.Rows<string>(
            $"""
            SELECT o.id FROM payment_order o JOIN ledger_transfer t ON t.id = o.id || '/0'
            WHERE buyer = {deposit.Player} AND kind = 'Asset' AND state = 'Released'
              AND number > {Deposits.ArrivalOf(sql, deposit)}
            """
        );
        foreach (var order in orders)
        {
            foreach (var share in Chain.Read(sql, order).Where(one => one.Credit.Kind == AccountKind.Earned))
                Add(sql, order, share.Credit.Player, cause, share.Amount, untilMs: 0);
        }
    }

    /// <summary>A deposit that pays off a debt can be charged back too, so it frees nothing before that time.</summary>
    public static void LockRepayment(this Sql sql, Deposit deposit, long amount, long untilMs) =>
        Add(sql, $"{deposit.Id}-{deposit.Version}", deposit.Player, Repayment, amount, untilMs);

    public static void UnlockOrder(this Sql sql, string order) =>
        sql.Run($"DELETE FROM payment_lock WHERE subject = {order}");

    public static void UnlockCause(this Sql sql, string cause) =>
        sql.Run($"DELETE FROM payment_lock WHERE cause = {cause}");

    public static void UnlockExpired(this Sql sql, long byMs) =>
        sql.Run($"DELETE FROM payment_lock WHERE until_ms BETWEEN 1 AND {byMs}");

    /// <summary>The earnings that a player can spend or cash out.</summary>
    public static long UnlockedEarnings(this Sql sql, PeerId player)
    {
        var locked = sql.Find<long>($"SELECT amount FROM payment_locked WHERE player = {player}");
        return Math.Max(0, sql.BalanceOf(new(AccountKind.Earned, player)).Available - locked);
    }

    /// <summary>Whether a player is in debt, or has less than its locked earnings.</summary>
    public static bool HasShortfall(this Sql sql, PeerId player) =>
        sql.DebtOf(player) > 0 || sql.Exists($"SELECT 1 FROM payment_shortfall WHERE player = {player}");

    private static void Add(Sql sql, string subject, PeerId player, string cause, long amount, long untilMs) =>
        sql.Run(
            $"""
            INSERT INTO payment_lock VALUES ({subject}, {player}, {cause}, {amount}, {untilMs})
            ON CONFLICT DO NOTHING
            """
        );
}
