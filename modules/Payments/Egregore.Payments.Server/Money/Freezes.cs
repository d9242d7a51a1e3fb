using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Providers;

namespace Egregore.Payments.Server.Money;

/// <summary>
/// A frozen player cannot deposit, buy or be paid out, and its purchases and sales stay held until the operator has
/// reviewed them. The cause of a freeze is the operator, a restore, or the id of a deposit that is in doubt.
/// </summary>
internal static class Freezes
{
    public const string ByOperator = "operator";
    public const string ByLostDeposit = "restore";
    public const string ByLostPayout = "lost-payout";

    /// <summary>A player's daily limit, counted separately for deposits, payouts and payout setups.</summary>
    public const int RequestsPerDayMax = 10;

    /// <summary>
    /// False during a freeze or a pause: a won dispute must leave earnings as they were, and a takedown must find them.
    /// But earnings that a restored ledger books late have left with a lost payout, so they pay that debt at once.
    /// </summary>
    public static bool CanEarningsPayDebt(this Sql sql, PeerId player) =>
        (!sql.IsPaused() && !sql.IsFrozen(player))
        || sql.Exists($"SELECT 1 FROM payment_freeze WHERE player = {player} AND cause = {ByLostPayout}");

    public static bool IsFrozen(this Sql sql, PeerId player) =>
        sql.Exists($"SELECT 1 FROM payment_freeze WHERE player = {player}");

    public static void Freeze(this Sql sql, PeerId player, string cause) =>
        sql.Run($"INSERT INTO payment_freeze VALUES ({player}, {cause}) ON CONFLICT DO NOTHING");

    /// <summary>Blocks the part of a deposit's money that its owner, or that player's sellers, still hold.</summary>
    public static void RaiseDoubt(this Sql sql, Deposit deposit, string cause)
    {
        sql.Freeze(deposit.Player, cause);
        sql.LockSales(deposit, cause);
    }

    public static void EndDoubt(this Sql sql, Deposit deposit)
    {
        sql.Run($"DELETE FROM payment_freeze WHERE player = {deposit.Player} AND cause = {deposit.Id}");
        sql.UnlockCause(deposit.Id);
        sql.RepayDebts([deposit.Player]);
    }

    /// <summary>It also dismisses fraud warnings. Sales that a dispute or a reversal has locked stay locked.</summary>
    public static void Unfreeze(this Sql sql, PeerId player)
    {
        var causes = sql.Rows<string>($"DELETE FROM payment_freeze WHERE player = {player} RETURNING cause");
        causes.FindAll(cause => cause.StartsWith(Notice.Fraud, StringComparison.Ordinal)).ForEach(sql.UnlockCause);
        sql.RepayDebts([player]);
    }

    /// <summary>Pays debts from money that an unfreeze, an unlock or the end of a pause has freed.</summary>
    public static void RepayDebts(this Sql sql, List<PeerId> players)
    {
        var chain = new Chain(sql, $"unlock-{sql.Find<long>($"SELECT MAX(number) FROM ledger_transfer")}");
        players.ForEach(player => chain.RepayDebt(player));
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
