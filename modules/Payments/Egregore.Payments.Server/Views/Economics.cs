using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Trade;

namespace Egregore.Payments.Server.Views;

/// <summary>Income and costs of the last 30 days, in credits.</summary>
/// <param name="PlayerHours">The play time on all nodes, sampled once a minute.</param>
/// <param name="Income">Deposits, less refunds and chargebacks.</param>
/// <param name="Creators">The creators' shares of money, including held ones.</param>
/// <param name="Helpers">
/// The helpers' pay, including free credit, which players spend in place of bought credit.
/// </param>
/// <param name="Fees">The provider's fees.</param>
/// <param name="Cloud">What the helpers' work would have cost on cloud cores.</param>
internal sealed record Economics(
    decimal PlayerHours,
    decimal Income,
    decimal Creators,
    decimal Helpers,
    decimal Fees,
    decimal Cloud
)
{
    public static void CountPlayers(Sql sql, long playerMs) =>
        sql.Run(
            $"""
            INSERT INTO payment_usage AS old VALUES ({sql.NowMs / Times.HourMs * Times.HourMs}, {playerMs})
            ON CONFLICT (hour_ms) DO UPDATE SET player_ms = old.player_ms + {playerMs}
            """
        );

    public static Economics Read(Sql sql, PaymentSystem payments)
    {
        var sinceMs = sql.NowMs - (30 * Times.DayMs);
        var playerMs = sql.Find<long>($"SELECT SUM(player_ms) FROM payment_usage WHERE hour_ms >= {sinceMs}");
        var (paid, unsettled, reserved, kilofuel) = sql.Find<(long, long, long, long)>(
            $"""
            SELECT SUM(paid), SUM(work - settled), SUM(reserved), SUM(fuel / 1000)
            FROM payment_receipt WHERE hour_ms >= {sinceMs}
            """
        );
        var creators = sql.Find<long>(
            $"""
            SELECT SUM(CASE phase WHEN 'Pending' THEN amount WHEN 'Voided' THEN -amount END) FROM ledger_transfer
            WHERE debit = 'Escrow' AND reason IN ('Sale', 'Royalty') AND at_ms >= {sinceMs}
            """
        );
        var fees = sql.Find<long>(
            $"SELECT SUM(amount) FROM ledger_transfer WHERE debit = 'Fees' AND at_ms >= {sinceMs}"
        );
        return new(
            (decimal)playerMs / Times.HourMs,
            sql.Find<long>($"SELECT SUM(credited) FROM payment_deposit WHERE at_ms >= {sinceMs}"),
            Ledger.InCredits(creators),
            Ledger.InCredits(paid + payments.Payroll.OwedFor(unsettled, reserved)),
            Ledger.InCredits(fees),
            (decimal)(kilofuel * 1e3 / Payroll.FuelPerCoreHour * payments.Options.CloudCoreHourPrice)
        );
    }
}
