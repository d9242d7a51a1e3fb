using Egregore.Payments.Server.Accounting;
using Egregore.Server.Seams;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>
/// Pays helpers for their receipts. Money comes only from the budget of the player who asked for the work, so invented
/// demand reaches nobody else's money. Other work earns only <see cref="PaymentOptions.HelperGrants"/>.
/// </summary>
internal sealed class Payroll(
    SqlDatabase database,
    PaymentOptions options,
    ReadOnlyMemory<byte> serverKey,
    Failures failures
) : IHelperPayroll
{
    /// <summary>
    /// The hourly earnings of a core that runs 6,000 fuel per microsecond, at the kernels' default price.
    /// </summary>
    public const long WorkCreditsPerCoreHour = 21_600;

    public const double FuelPerCoreHour = 6_000 * 3_600e6;

    /// <summary>The hour of a balance from before the game had payments. It always becomes free credit.</summary>
    private const long CarriedOver = 0;

    /// <summary>The player who gets a helper's earnings; none if the helper has named nobody.</summary>
    public static PeerId PayeeOf(Sql sql, PeerId helper) =>
        sql.Find<PeerId>($"SELECT player FROM payment_helper WHERE helper = {helper}");

    /// <summary>What unsettled work will earn, given the money that it has reserved. All are in millionths.</summary>
    public long OwedFor(long work, long reserved) => options.HasHelperGrants ? PayFor(work) : reserved;

    public Task<bool> TryRecordAsync(IReadOnlyList<EarningsReceipt> batch) =>
        failures.TryAsync("storing helpers' receipts", () =>
            batch.All(one => one.IsSignedBy(serverKey.Span))
                ? database.WriteAsync(sql => Record(sql, batch))
                : throw new InvalidDataException("a receipt is not signed with this server's key")
        );

    /// <summary>Names the player who gets a helper's earnings from now on. It needs a receipt first.</summary>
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

    /// <summary>Converts millionths of a work credit to millionths of a credit.</summary>
    private long PayFor(long work) =>
        (long)Math.Min(Ledger.AmountMax, work * (decimal)options.HelperCoreHourPay / WorkCreditsPerCoreHour);

    /// <summary>
    /// Work reserves its money as it is done. So a helper gains nothing by collecting before the others, or after the
    /// payer's next purchase.
    /// </summary>
    private void Record(Sql sql, IReadOnlyList<EarningsReceipt> batch)
    {
        foreach (var (id, helper, payer, hourMs, work, fuel, signature) in batch)
        {
            var money = hourMs == CarriedOver ? 0 : sql.BalanceOf(new(HelperBudget, payer)).Available;
            if (money > 0)
            {
                var known = sql.Find<long>($"SELECT work FROM payment_receipt WHERE id = {id}");
                money -= sql.Find<long>(
                    $"SELECT SUM(reserved) FROM payment_receipt WHERE payer = {payer} AND reserved > 0"
                );
                money = Math.Max(0, Math.Min(money, PayFor(work) - PayFor(known)));
            }
            sql.Run(
                $"""
                INSERT INTO payment_receipt AS old
                VALUES ({id}, {helper}, {payer}, {hourMs}, {work}, {fuel}, {signature}, 0, 0, 0, {money})
                ON CONFLICT (id) DO UPDATE SET work = {work}, fuel = {fuel}, signature = {signature},
                  reserved = old.reserved + {money}
                WHERE old.work < {work}
                """
            );
        }
    }

    private void Link(Sql sql, PeerId helper, PeerId player)
    {
        // Past work stays with its payee, so the thief of a device gets none of it.
        if (PayeeOf(sql, helper) is { IsNone: false } payee && payee != player)
        {
            sql.Rows<string>($"SELECT id FROM payment_receipt WHERE helper = {helper} AND work > settled")
                .ForEach(receipt => Settle(sql, receipt));
        }
        sql.Run(
            $"""
            INSERT INTO payment_helper AS old
            SELECT helper, {player} FROM payment_receipt WHERE helper = {helper} LIMIT 1
            ON CONFLICT (helper) DO UPDATE SET player = {player} WHERE old.player <> {player}
            """
        );
    }

    private Task SettleAsync(List<string> receipts) =>
        receipts is [] ? Task.CompletedTask : database.WriteAsync(sql => receipts.ForEach(id => Settle(sql, id)));

    private void Settle(Sql sql, string receipt)
    {
        var (player, payer, hourMs, reserved, work, settled) = sql.Find<(PeerId, PeerId, long, long, long, long)>(
            $"""
            SELECT player, payer, hour_ms, reserved, work, settled
            FROM payment_receipt JOIN payment_helper USING (helper) WHERE id = {receipt}
            """
        );
        var (id, price) = ($"work-{receipt}-{work}", PayFor(work) - PayFor(settled));
        var backed = Math.Min(Math.Min(price, reserved), sql.BalanceOf(new(HelperBudget, payer)).Available);
        if (backed > 0)
        {
            var order = new Order(id, OrderKind.Work, payer, player, Item: "", "Lending a machine", backed);
            Orders.Place(
                sql,
                order,
                options.HoldDays,
                new Share(new(Earned, player), Orders.TotalBasisPoints, Reason.Work)
            );
        }
        var pay = options.HasHelperGrants || hourMs == CarriedOver ? price : backed;
        new Chain(sql, $"{id}-free").Move(Grants, new(Granted, player), pay - backed, Reason.Work);
        sql.Run(
            $"""
            UPDATE payment_receipt SET settled = {work}, paid = paid + {pay}, backed = backed + {backed}, reserved = 0
            WHERE id = {receipt}
            """
        );
    }
}
