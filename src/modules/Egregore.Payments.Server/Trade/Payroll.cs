using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;
using Egregore.Server.Seams;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>
/// Pays helpers for their receipts. Money comes only from the budget of the player who asked for the work, so invented
/// demand reaches nobody else's money. The rest is paid in free credit.
/// </summary>
internal sealed class Payroll(
    PaymentDatabase database,
    PaymentOptions options,
    ReadOnlyMemory<byte> serverKey,
    Failures failures
) : IHelperPayroll
{
    /// <summary>Of a core that runs 6,000 fuel per microsecond, at the kernels' default price.</summary>
    public const long WorkCreditsPerCoreHour = 21_600;

    public const double FuelPerCoreHour = 6_000 * 3_600e6;

    /// <summary>The player who gets a helper's earnings; none if the helper has named nobody.</summary>
    public static PeerId PayeeOf(Sql sql, PeerId helper) =>
        sql.Find<PeerId>($"SELECT player FROM payment_helper WHERE helper = {helper}");

    /// <summary>Millionths of a credit for millionths of a work credit.</summary>
    public long PayFor(long work) =>
        (long)Math.Min(Ledger.AmountMax, work * (decimal)options.HelperCoreHourPay / WorkCreditsPerCoreHour);

    public Task<bool> TryRecordAsync(IReadOnlyList<EarningsReceipt> batch) =>
        failures.TryAsync("storing helpers' receipts", () =>
            batch.All(one => one.IsSignedBy(serverKey.Span))
                ? database.WriteAsync(sql => Record(sql, batch))
                : throw new InvalidDataException("a receipt is not signed with this server's key")
        );

    /// <summary>Names the player who gets a helper's unpaid and future earnings. It needs a receipt first.</summary>
    public Task LinkAsync(PeerId helper, PeerId player) => database.WriteAsync(sql => Link(sql, helper, player));

    /// <summary>Pays a player's helpers and its own device without waiting for the end of the hour.</summary>
    public async Task CollectAsync(PeerId device, PeerId player)
    {
        FormattableString owed = $"""
            SELECT id FROM payment_receipt WHERE work > settled
              AND helper IN (SELECT helper FROM payment_helper WHERE player = {player} UNION SELECT {device})
            LIMIT {Upkeep.BatchSize}
            """;
        if (await database.ReadAsync(sql => sql.Rows<string>(owed)) is not [_, ..] receipts)
            return;
        await LinkAsync(device, player);
        await SettleAsync(receipts);
    }

    /// <summary>Pays for the hours that have ended. A helper without a player keeps its claim.</summary>
    public async Task SettleEndedAsync() =>
        await SettleAsync(
            await database.ReadAsync(sql =>
                sql.Rows<string>(
                    $"""
                    SELECT id FROM payment_helper h CROSS JOIN payment_receipt r
                    WHERE r.helper = h.helper AND work > settled AND hour_ms + {Times.HourMs} <= {sql.NowMs}
                    LIMIT {Upkeep.BatchSize}
                    """
                )
            )
        );

    private static void Record(Sql sql, IReadOnlyList<EarningsReceipt> batch)
    {
        foreach (var (id, helper, payer, hourMs, work, fuel, signature) in batch)
        {
            sql.Run(
                $"""
                INSERT INTO payment_receipt AS old
                VALUES ({id}, {helper}, {payer}, {hourMs}, {work}, {fuel}, {signature}, 0, 0, 0)
                ON CONFLICT (id) DO UPDATE SET work = {work}, fuel = {fuel}, signature = {signature}
                WHERE old.work < {work}
                """
            );
        }
    }

    private static void Link(Sql sql, PeerId helper, PeerId player) =>
        sql.Run(
            $"""
            INSERT INTO payment_helper AS old
            SELECT helper, {player} FROM payment_receipt WHERE helper = {helper} LIMIT 1
            ON CONFLICT (helper) DO UPDATE SET player = {player} WHERE old.player <> {player}
            """
        );

    /// <summary>
    /// What is left of the money that a budget had received by a time. Waiting with a claim thus reaches no later
    /// purchase, and a balance that was carried over, whose hour is 0, reaches none.
    /// </summary>
    private static long BudgetBy(Sql sql, Account budget, long timeMs)
    {
        var left = sql.BalanceOf(budget).Available;
        var inflows = sql.Stream<Transfer>(
            $"SELECT * FROM ledger_transfer WHERE credit = {budget} ORDER BY number DESC"
        );
        foreach (var later in inflows.TakeWhile(one => left > 0 && one.AtMs >= timeMs))
            left -= later.Reason == Reason.HelperShare ? later.Moved : 0;
        return Math.Max(0, left);
    }

    private Task SettleAsync(List<string> receipts) =>
        receipts is [] ? Task.CompletedTask : database.WriteAsync(sql => receipts.ForEach(id => Settle(sql, id)));

    private void Settle(Sql sql, string receipt)
    {
        var (player, payer, hourMs, work, settled) = sql.Find<(PeerId, PeerId, long, long, long)>(
            $"""
            SELECT player, payer, hour_ms, work, settled FROM payment_receipt JOIN payment_helper USING (helper)
            WHERE id = {receipt}
            """
        );
        var (id, pay) = ($"work-{receipt}-{work}", PayFor(work) - PayFor(settled));
        var backed = Math.Min(pay, BudgetBy(sql, new(HelperBudget, payer), hourMs + Times.HourMs));
        if (backed > 0)
        {
            var order = new Order(id, OrderKind.Work, payer, player, Item: "", "Lending a machine", backed);
            Orders.Place(sql, order, options.HoldDays, new Share(new(Earned, player), Orders.Whole, Reason.Work));
        }
        new Chain(sql, $"{id}-free").Move(Grants, new(Granted, player), pay - backed, Reason.Work);
        sql.Run(
            $"""
            UPDATE payment_receipt SET settled = {work}, paid = paid + {pay}, backed = backed + {backed}
            WHERE id = {receipt}
            """
        );
    }
}
