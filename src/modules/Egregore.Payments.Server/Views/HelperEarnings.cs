using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;

namespace Egregore.Payments.Server.Views;

/// <summary>The credits of one hour: all of them, those that are settled, and those that were paid in money.</summary>
internal sealed record HelperHour(long AtMs, decimal Credits, decimal Settled, decimal Backed);

/// <summary>What <c>/lend</c> and <c>egregore lend</c> show of the last 24 hours.</summary>
internal sealed record HelperEarnings(Terms Terms, double CreditsPerWorkCredit, string? PayTo, List<HelperHour> Hours)
{
    public static HelperEarnings Read(Sql sql, PaymentSystem payments, PeerId helper) =>
        new(
            new(payments),
            payments.Options.HelperCoreHourPay / Payroll.WorkCreditsPerCoreHour,
            Payroll.PayeeOf(sql, helper) is { IsNone: false } payee ? $"{payee}" : null,
            sql.Rows<(long AtMs, long Owed, long Paid, long Backed)>(
                    $"""
                    SELECT hour_ms, SUM(work - settled), SUM(paid), SUM(backed) FROM payment_receipt
                    WHERE helper = {helper} AND hour_ms > {sql.NowMs - Times.DayMs} GROUP BY 1 ORDER BY 1 DESC
                    """
                )
                .ConvertAll(hour => new HelperHour(
                    hour.AtMs,
                    Ledger.InCredits(hour.Paid + payments.Payroll.PayFor(hour.Owed)),
                    Ledger.InCredits(hour.Paid),
                    Ledger.InCredits(hour.Backed)
                ))
        );
}
