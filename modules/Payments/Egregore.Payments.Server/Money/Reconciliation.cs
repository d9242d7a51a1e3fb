using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;

namespace Egregore.Payments.Server.Money;

/// <summary>Finds what webhooks have missed, and compares the books with the provider's statement.</summary>
internal sealed class Reconciliation(SqlDatabase database, PaymentOptions options, IPaymentProvider provider)
{
    /// <summary>The setting with the time of the last comparison.</summary>
    public const string ReconciledAt = "reconciled-ms";

    /// <summary>The setting with the time up to which all notices are known.</summary>
    public const string CaughtUpAt = "caught-up-ms";

    /// <summary>Also the overlap of two requests, since clocks differ and an event can be listed late.</summary>
    private const long CatchUpMs = 10 * Times.MinuteMs;

    /// <summary>Stripe keeps events for 30 days.</summary>
    private const long NoticeRetentionMs = 29 * Times.DayMs;

    /// <summary>The ledger may have been restored before this, so each start asks the provider at once.</summary>
    private readonly long _startMs = database.NowMs;

    /// <summary>Stores a mismatch for the operator. A dismissed mismatch stays dismissed.</summary>
    public static void Report(Sql sql, string id, string description) =>
        sql.Run($"INSERT INTO payment_mismatch VALUES ({id}, {description}, {sql.NowMs}, 1) ON CONFLICT DO NOTHING");

    /// <summary>Clears the mismatch of a charge or a transfer that the statement had before the books.</summary>
    public static void ClearMismatch(Sql sql, string source) =>
        sql.Run($"DELETE FROM payment_mismatch WHERE id = {source}");

    public static void Dismiss(Sql sql, string id)
    {
        if (sql.Run($"UPDATE payment_mismatch SET is_open = 0 WHERE id = {id}") == 0)
            throw PaymentRefusal.Unknown("mismatch");
    }

    /// <summary>Releases earnings and allows payouts, but only after asking the provider about chargebacks.</summary>
    /// <param name="isForced">
    /// If false, it runs only if money is waiting for it, or the last request is ten minutes old.
    /// </param>
    public async Task CatchUpAndReleaseAsync(bool isForced)
    {
        var nowMs = database.NowMs;
        var (lastMs, isNeeded) = await database.ReadAsync(sql =>
            (sql.TimeOf(CaughtUpAt), !sql.IsPaused() && IsAwaited(sql))
        );
        if (!isForced && !isNeeded && lastMs >= _startMs && nowMs - lastMs < CatchUpMs)
            return;
        var notices = await provider.ListNoticesAsync(lastMs - CatchUpMs);
        await database.WriteAsync(sql =>
        {
            foreach (var notice in notices)
            {
                if (notice.Origin is { } origin)
                    Recovery.BookDeposit(sql, notice.Subject, origin);
                Deposits.RecordNotice(sql, notice);
            }
            if (nowMs - lastMs > NoticeRetentionMs)
                sql.Run($"UPDATE payment_deposit SET due_ms = 1, version = version + 1 WHERE payment <> ''");
            sql.Set(CaughtUpAt, $"{nowMs}");
            if (sql.IsPaused() || Deposits.AreUnchecked(sql))
                return;
            Payouts.StopUncovered(sql);
            sql.UnlockRepayments(nowMs - (options.HoldDays * Times.DayMs));
            Orders.FindMature(sql, nowMs).ForEach(order => Orders.Release(sql, order));
        });
    }

    /// <summary>Books the provider's fees, and reports each deposit or payout that only one side has.</summary>
    /// <param name="isForced">
    /// If false, it runs only if the last comparison is a day old, or older than this node.
    /// </param>
    public async Task CompareAsync(bool isForced)
    {
        var (nowMs, lastMs) = (database.NowMs, await database.ReadAsync(sql => sql.TimeOf(ReconciledAt)));
        if (!isForced && lastMs >= _startMs && nowMs - lastMs < Times.DayMs)
            return;
        // Read the booked entries before fetching the statement, so that the statement must contain them.
        var booked = await database.ReadAsync(sql => Booked(sql, lastMs - (2 * Times.DayMs)));
        if (await provider.ListMovementsAsync(lastMs - (3 * Times.DayMs)) is { } statement)
        {
            foreach (var lines in statement.Chunk(Upkeep.BatchSize))
                await database.WriteAsync(sql => Array.ForEach(lines, line => Check(sql, line)));
            foreach (var (id, source) in booked.ExceptBy(statement.Select(line => line.Source), one => one.Source))
                await database.WriteAsync(sql => Report(sql, id, $"The provider's statement lacks {source} of {id}."));
        }
        await database.WriteAsync(sql => sql.Set(ReconciledAt, $"{nowMs}"));
    }

    private static bool IsAwaited(Sql sql) =>
        Orders.FindMature(sql, sql.NowMs) is not []
        || sql.Exists(
            $"""
            SELECT 1 FROM payment_payout
            WHERE due_ms > 0 AND due_ms > {sql.TimeOf(CaughtUpAt)} AND due_ms <= {sql.NowMs}
            """
        );

    private static void Check(Sql sql, Movement line)
    {
        var (from, to) =
            line.Fee > 0 ? (AccountKind.Fees, AccountKind.Provider) : (AccountKind.Provider, AccountKind.Fees);
        new Chain(sql, $"fee-{line.Id}").Move(from, to, checked(Math.Abs(line.Fee) * Ledger.Credit), Reason.Fee);
        if (line.Notice is { } notice)
            Deposits.RecordNotice(sql, notice);
        if (line is { Kind: MovementKind.Payout, Origin: { } origin })
            Recovery.BookTransfer(sql, line.Source, origin);
        if (line.Kind == MovementKind.Other)
            return;
        var credits = sql.Find<long>(
            $"""
            SELECT credits FROM payment_deposit WHERE charge = {line.Source}
            UNION ALL SELECT credits FROM payment_payout WHERE reference = {line.Source} AND state = 'Paid'
            """
        );
        var description = $"The books lack this statement line: {line.Kind} {line.Source}, {line.Credits} credits.";
        if (line.Kind == MovementKind.PayoutReversal || (credits > 0 && credits != (line.Credits ?? credits)))
            Report(sql, line.Id, description);
        else if (credits == 0)
            Report(sql, line.Source, description);
    }

    private List<(string Id, string Source)> Booked(Sql sql, long sinceMs) =>
        sql.Rows<(string, string)>(
            $"""
            SELECT id, charge FROM payment_deposit
            WHERE provider = {provider.Name} AND at_ms >= {sinceMs} AND charge <> ''
            UNION ALL SELECT id, reference FROM payment_payout
            WHERE provider = {provider.Name} AND at_ms >= {sinceMs} AND state = 'Paid'
            """
        );
}
