using Egregore.Payments.Server.Storage;

namespace Egregore.Payments.Server.Money;

/// <summary>
/// During a pause, players can change nothing, and no earnings are released or paid out. The operator's actions and
/// the provider's news are still booked. A restored ledger starts so, because its balances are out of date.
/// </summary>
internal static class Pauses
{
    private const string PausedAt = "paused-ms";

    public static bool IsPaused(this Sql sql) => sql.TimeOf(PausedAt) > 0;

    public static void Pause(this Sql sql) => sql.Set(PausedAt, $"{sql.NowMs}");

    public static void Resume(this Sql sql) => sql.Set(PausedAt, "0");

    public static void RequireRunning(this Sql sql)
    {
        if (sql.IsPaused())
            throw PaymentRefusal.Conflict("paused", "Payments are paused. Nothing has changed; try again later.");
    }
}
