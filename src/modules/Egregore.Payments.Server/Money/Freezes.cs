using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;

namespace Egregore.Payments.Server.Money;

/// <summary>
/// A frozen player cannot deposit, buy or be paid out. The cause is a deposit in doubt, or the operator.
/// </summary>
internal static class Freezes
{
    public const string ByOperator = "operator";

    /// <summary>
    /// False under review, or the player's own chargeback would take what a takedown has to refund. Also false during
    /// a pause, because a restored ledger lacks later freezes and payouts.
    /// </summary>
    public static bool CanEarningsPayDebt(this Sql sql, PeerId player) => !sql.IsPaused() && !sql.IsUnderReview(player);

    /// <summary>Whether the operator has frozen a player.</summary>
    public static bool IsUnderReview(this Sql sql, PeerId player) =>
        sql.Exists($"SELECT 1 FROM payment_freeze WHERE player = {player} AND cause = {ByOperator}");

    public static bool IsFrozen(this Sql sql, PeerId player) =>
        sql.Exists($"SELECT 1 FROM payment_freeze WHERE player = {player}");

    public static void Freeze(this Sql sql, PeerId player, string cause) =>
        sql.Run($"INSERT INTO payment_freeze VALUES ({player}, {cause}) ON CONFLICT DO NOTHING");

    /// <summary>Stops a deposit's money, as far as it has not left: with its owner, and with the sellers.</summary>
    public static void RaiseDoubt(this Sql sql, Deposit deposit, string cause)
    {
        sql.Freeze(deposit.Player, cause);
        sql.LockSales(deposit, cause);
    }

    /// <summary>Extends the locks of a player's doubtful deposits to the sales that were released since.</summary>
    public static void RenewLocks(this Sql sql, PeerId player)
    {
        var causes = sql.Rows<string>($"SELECT cause FROM payment_freeze WHERE player = {player}");
        foreach (var deposit in sql.Rows<Deposit>($"SELECT * FROM payment_deposit WHERE player = {player}"))
        {
            foreach (var cause in causes.Intersect([deposit.Id, Notice.Fraud + deposit.Id]))
                sql.LockSales(deposit, cause);
        }
    }

    public static void EndDoubt(this Sql sql, PeerId player, string cause)
    {
        sql.Run($"DELETE FROM payment_freeze WHERE player = {player} AND cause = {cause}");
        sql.UnlockCause(cause);
    }

    /// <summary>It also dismisses fraud warnings. Sales that a dispute or a reversal has locked stay locked.</summary>
    /// <exception cref="PaymentRefusal">The earnings that its buyers claim cannot reach them yet.</exception>
    public static void Unfreeze(this Sql sql, PeerId player)
    {
        if (sql.IsUnderReview(player))
        {
            if (sql.IsPaused())
                throw PaymentRefusal.Conflict("claims", "Resume payments first, so that takedowns can refund buyers.");
            if (BuyerClaims.OwedBy(sql, player) > 0 && sql.BalanceOf(new(AccountKind.Earned, player)).Reserved > 0)
            {
                throw PaymentRefusal.Conflict(
                    "claims",
                    "This seller owes refunds. Decline its pending payouts, and wait until they have ended."
                );
            }
            BuyerClaims.SettleUnspent(sql, player);
        }
        var causes = sql.Rows<string>($"DELETE FROM payment_freeze WHERE player = {player} RETURNING cause");
        causes.FindAll(cause => cause.StartsWith(Notice.Fraud, StringComparison.Ordinal)).ForEach(sql.UnlockCause);
        sql.RepayFromUnlocked([player]);
    }

    /// <summary>Refuses a request during a pause, from a frozen player, or beyond the player's daily limit.</summary>
    public static void RequireActive(this Sql sql, PeerId player, int perDayMax, FormattableString count)
    {
        sql.RequireRunning();
        if (sql.IsFrozen(player))
            throw PaymentRefusal.Conflict("frozen", "Your wallet is frozen. Contact the operator of this game.");
        if (sql.Find<long>(count) >= perDayMax)
            throw PaymentRefusal.Conflict("daily-limit", $"You can do that {perDayMax} times a day. Try again later.");
    }
}
