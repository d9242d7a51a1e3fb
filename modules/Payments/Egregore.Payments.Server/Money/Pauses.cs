using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;

namespace Egregore.Payments.Server.Money;

/// <summary>
/// During a pause, players can move no credit, and no earnings are released or paid out. The operator's actions and
/// the provider's events are still booked. A restored ledger starts paused, because its balances are out of date.
/// </summary>
internal static class Pauses
{
    private const string PausedAt = "paused-ms";
    private const string ResumedAt = "resumed-ms";
    private const string ExtendedSince = "returns-extended-since-ms";

    public static bool IsPaused(this Sql sql) => sql.TimeOf(PausedAt) > 0;

    /// <summary>
    /// The pause counts from the last maintenance run, which in a restored ledger is the time of its backup.
    /// </summary>
    public static void Pause(this Sql sql)
    {
        if (!sql.IsPaused())
            sql.Set(PausedAt, sql.Setting(Reconciliation.CaughtUpAt)!);
    }

    /// <summary>Every return period that the pause has interrupted begins again.</summary>
    public static void Resume(this Sql sql, long returnPeriodMs)
    {
        if (!sql.IsPaused())
            return;
        // Otherwise, the periods that the previous pause has restarted were still running.
        if (sql.TimeOf(PausedAt) - returnPeriodMs is var sinceMs && sinceMs >= sql.TimeOf(ResumedAt))
            sql.Set(ExtendedSince, $"{sinceMs}");
        sql.Set(ResumedAt, $"{sql.NowMs}");
        sql.Set(PausedAt, "0");
        var debts = sql.Rows<Account>($"SELECT name FROM ledger_account WHERE name LIKE 'Debt:%' AND balance < 0");
        sql.RepayDebts(debts.ConvertAll(debt => debt.Player));
    }

    public static long ReturnPeriodStartMs(this Sql sql, long boughtMs) =>
        boughtMs > sql.TimeOf(ExtendedSince) ? Math.Max(boughtMs, sql.TimeOf(ResumedAt)) : boughtMs;

    public static void RequireRunning(this Sql sql)
    {
        if (sql.IsPaused())
            throw PaymentRefusal.Conflict("paused", "Payments are paused. Nothing has changed; try again later.");
    }
}
