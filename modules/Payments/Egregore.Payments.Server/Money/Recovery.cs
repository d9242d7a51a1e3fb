using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Money;

/// <summary>Books the deposits and payouts that a ledger lacks after it was restored from a backup.</summary>
internal static class Recovery
{
    public const string LedgerId = "ledger-id";

    /// <summary>The provider rounds its times down to whole seconds.</summary>
    private const long RoundingMs = 1_000;

    /// <summary>
    /// Identifies a player at the provider. Another game on the same provider account uses different tags.
    /// </summary>
    public static string TagOf(this Sql sql, PeerId player) => $"{sql.Setting(LedgerId)}:{player}";

    /// <summary>Adds it as an open checkout, whose state the upkeep then fetches.</summary>
    public static void BookDeposit(Sql sql, string checkout, Origin origin)
    {
        if (PlayerOf(sql, origin) is not { } player)
            return;
        var added = sql.Run(
            $"""
            INSERT INTO payment_deposit VALUES ({origin.Id}, {player}, 'Stripe', {origin.Credits}, {origin.AtMs},
              'Open', 0, {checkout}, '', '', '', 0, 0, 1, 0) ON CONFLICT (id) DO NOTHING
            """
        );
        // If the restore has lost the account too, its id belongs to its first device again, wherever that is now.
        if (added == 0 || sql.Exists($"SELECT 1 FROM payment_deposit WHERE player = {player} AND url <> ''"))
            return;
        sql.Freeze(player, Freezes.ByLostDeposit);
        Reconciliation.Report(
            sql,
            $"{origin.Id}-owner",
            $"A restore may have lost the account of {origin.Id}. Refund that deposit, and then unfreeze its wallet."
        );
    }

    /// <summary>Marks a manual payment that was sent back as used. That needs no help from its player.</summary>
    public static void BlockReference(Sql sql, string? reference) =>
        sql.Run(
            $"""
            INSERT INTO payment_reference
            VALUES ({Input.Normalize(Input.Text(reference?.Trim(), "reference"))}, 'a payment that you have sent back')
            ON CONFLICT DO NOTHING
            """
        );

    /// <summary>An unknown transfer proves a restore, so it also pauses payments.</summary>
    public static void BookTransfer(Sql sql, string transfer, Origin origin)
    {
        var known = Payouts.Find(sql, origin.Id);
        if (PlayerOf(sql, origin) is not { } player)
            return;
        // Since the restore, its id may have been used for another amount.
        if (known?.Credits == origin.Credits)
        {
            if (known.State == PayoutState.Pending)
                Payouts.End(sql, known.Id, new(IsPaid: true, transfer));
            return;
        }
        var id = known is null ? origin.Id : $"{origin.Id}-{transfer}";
        if (Payouts.Find(sql, id) is not null)
            return;
        sql.Pause();
        if (known is { State: PayoutState.Pending })
            Payouts.End(sql, known.Id, new(IsPaid: false, "An earlier payout has the same id."));
        Book(sql, new(id, player, PaymentProvider.Stripe, "", origin.Credits, origin.AtMs, PayoutState.Paid, transfer));
    }

    /// <exception cref="PaymentRefusal">The books have a payout to that player with that reference.</exception>
    public static void BookManualPayout(Sql sql, PeerId player, long credits, string? reference, long sentMs)
    {
        if (sentMs > sql.NowMs + Times.DayMs || sentMs < sql.NowMs - (365 * Times.DayMs))
            throw PaymentRefusal.Bad("Give the time of your transfer, within the last year.");
        Input.Number(credits, "number of credits", 1, Ledger.AmountMax / Ledger.Credit);
        reference = Input.Text(reference, "reference");
        var known = sql.Rows<Payout>($"SELECT * FROM payment_payout WHERE player = {player} AND state = 'Paid'")
            .Find(one => Input.Normalize(one.Reference) == Input.Normalize(reference));
        var id = Input.IdOf("lost-payout", player, reference);
        if (known is not null)
        {
            throw PaymentRefusal.Conflict(
                "final",
                $"That reference is already booked, with {known.Credits} credits. For another payout, add a number."
            );
        }
        Book(
            sql,
            new(
                id,
                player,
                PaymentProvider.Manual,
                "",
                credits,
                Math.Min(sentMs, sql.NowMs),
                PayoutState.Paid,
                reference
            )
        );
    }

    private static PeerId? PlayerOf(Sql sql, Origin origin) =>
        PeerId.TryParse(origin.Tag.Split(':')[^1], out var player) && sql.TagOf(player) == origin.Tag ? player : null;

    /// <summary>What the player's earnings do not cover is its debt, and the operator has to explain it.</summary>
    private static void Book(Sql sql, Payout payout)
    {
        var (id, player, provider, payee, credits, atMs, state, reference) = payout;
        sql.Run(
            $"""
            INSERT INTO payment_payout
            VALUES ({id}, {player}, {provider}, {payee}, {credits}, {atMs}, {state}, {reference}, 0, 1)
            """
        );
        // Sales that had matured by then must have been released. If they stayed in escrow, a refund would pay them out
        // again.
        var byMs = Math.Min(atMs + RoundingMs, sql.NowMs);
        var mature = sql.Rows<Order>(
            $"SELECT * FROM payment_order WHERE seller = {player} AND state = 'Held' AND release_ms <= {byMs}"
        );
        mature.FindAll(sale => !Orders.IsInDoubt(sql, sale.Buyer)).ForEach(sale => Orders.Release(sql, sale));

        // Locked earnings count too: they were paid out, so no refund may draw on them.
        var (chain, amount) = (new Chain(sql, id), checked(credits * Ledger.Credit));
        var covered = Math.Min(amount, sql.BalanceOf(new(Earned, player)).Available);
        chain.Move(new(Earned, player), Provider, covered, Reason.Payout);
        if (covered == amount)
            return;
        chain.Move(new(Debt, player), Provider, amount - covered, Reason.Payout);
        sql.Freeze(player, Freezes.ByLostPayout);
        chain.RepayDebt(player);
        Reconciliation.Report(
            sql,
            id,
            $"The earnings of {player} do not cover the lost payout {reference}. Before you resume, release the sales "
                + "or repeat the returns that had funded it."
        );
    }
}
