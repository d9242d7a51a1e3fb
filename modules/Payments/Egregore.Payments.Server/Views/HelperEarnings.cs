using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Trade;

namespace Egregore.Payments.Server.Views;

/// <summary>The credits of one hour: all of them, those that are settled, and those that were paid in money.</summary>
internal sealed record HelperHour(long AtMs, decimal Credits, decimal Settled, decimal Backed);

/// <summary>What <c>/lend</c> and <c>egregore lend</c> show of the last 24 hours.</summary>
/// <param name="Terms">The server's terms.</param>
/// <param name="CreditsPerWorkCredit">
/// This helper's average, since some work can be unpaid; initially the maximum rate.
/// </param>
/// <param name="PayTo">The player who gets the earnings, or null.</param>
/// <param name="Hours">The earnings per hour, the newest first.</param>
internal sealed record HelperEarnings(Terms Terms, double CreditsPerWorkCredit, string? PayTo, List<HelperHour> Hours)
{
    public static HelperEarnings Read(Sql sql, PaymentSystem payments, PeerId helper)
    {
        var sums = sql.Rows<(long AtMs, long Work, long Unsettled, long Reserved, long Paid, long Backed)>(
            $"""
            SELECT hour_ms, SUM(work), SUM(work - settled), SUM(reserved), SUM(paid), SUM(backed) FROM payment_receipt
            WHERE helper = {helper} AND hour_ms > {sql.NowMs - Times.DayMs} GROUP BY 1 ORDER BY 1 DESC
            """
        );
        var hours = sums.ConvertAll(hour => new HelperHour(
            hour.AtMs,
            Ledger.InCredits(hour.Paid + payments.Payroll.OwedFor(hour.Unsettled, hour.Reserved)),
            Ledger.InCredits(hour.Paid),
            Ledger.InCredits(hour.Backed)
        ));
        var rate = sums.Sum(hour => Ledger.InCredits(hour.Work)) is > 0 and var work
            ? (double)(hours.Sum(hour => hour.Credits) / work)
            : payments.Options.HelperCoreHourPay / Payroll.WorkCreditsPerCoreHour;
        var payee = Payroll.PayeeOf(sql, helper);
        return new(new(payments), rate, payee.IsNone ? null : $"{payee}", hours);
    }
}
