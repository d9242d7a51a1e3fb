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

    /// <summary>Of freezes and locks.</summary>
    private const string Cause = "restore";

    /// <summary>How far the provider's clock, or the operator's, may be behind the server's.</summary>
    private const long ClockSkewMs = 10 * Times.MinuteMs;

    /// <summary>Names a player at the provider. Another game on the same account there does not match it.</summary>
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
        sql.Freeze(player, Cause);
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
                $"That reference is booked already, with {known.Credits} credits. For another payout, add a number."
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

    /// <summary>
    /// Keeps the sales that were released for lost payouts locked for as long as they would have stayed held. During
    /// a pause it unlocks none, since the operator is still repeating freezes.
    /// </summary>
    public static void UpdateLocks(Sql sql)
    {
        var sales = sql.Rows<Order>(
            $"SELECT * FROM payment_order WHERE id IN (SELECT subject FROM payment_lock WHERE cause = {Cause})"
        );
        // A lock can put a seller in a shortfall, which blocks its own purchases.
        while (sales.FindAll(sale => Orders.IsBlocked(sql, sale)) is [_, ..] blocked)
        {
            foreach (var sale in blocked)
                sql.Run($"UPDATE payment_lock SET amount = whole WHERE subject = {sale.Id} AND cause = {Cause}");
            sales = [.. sales.Except(blocked)];
        }
        if (!sql.IsPaused())
            sales.ForEach(sale => sql.UnlockOrder(sale.Id, Cause));
    }

    /// <summary>
    /// The part of a player's lost payouts that its earnings have not covered yet. Earnings that come back, as from a
    /// repeated return, have left with those payouts.
    /// </summary>
    public static long UncoveredPayoutsOf(Sql sql, PeerId player) =>
        sql.Rows<long>(
                $"""
                SELECT CASE WHEN reason = 'Payout' THEN amount ELSE -amount END FROM ledger_transfer
                WHERE (debit = {new Account(Debt, player)} AND reason = 'Payout')
                  OR (debit = {new Account(Earned, player)} AND reason IN ('Repayment', 'Restored'))
                ORDER BY number
                """
            )
            .Aggregate(0L, (uncovered, change) => Math.Max(0, uncovered + change));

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
        var (chain, amount) = (new Chain(sql, id), checked(credits * Ledger.Credit));
        var released = RepeatReleases(sql, payout);
        // Locked earnings count too: they have left, so no refund may find them.
        var covered = Math.Min(amount, sql.BalanceOf(new(Earned, player)).Available);
        chain.Move(new(Earned, player), Provider, covered, Reason.Payout);
        sql.Run($"UPDATE payment_lock SET secured = 0 WHERE player = {player}");
        foreach (var buyer in released.Select(sale => sale.Buyer).Distinct())
            sql.RenewLocks(buyer);
        if (covered == amount)
            return;
        chain.Move(new(Debt, player), Provider, amount - covered, Reason.Payout);
        chain.RepayDebt(player);
        sql.Freeze(player, Cause);
        Reconciliation.Report(sql, id, $"The earnings of {player} do not cover the lost payout {reference}.");
    }

    /// <summary>
    /// Releases the sales that must have funded a lost payout. Otherwise that money would still be in escrow, from
    /// where a refund would hand it out again. A lost return may have funded the payout instead, so blocked sales come
    /// last and are locked. The others get an empty lock, for <see cref="UpdateLocks"/>.
    /// </summary>
    private static List<Order> RepeatReleases(Sql sql, Payout payout)
    {
        var earned = new Account(Earned, payout.Player);
        // A freeze may have kept later sales held. With the latest payout's time, the order of booking does not matter.
        var lastPayoutMs = sql.Find<long>(
            $"SELECT MAX(at_ms) FROM payment_payout WHERE player = {payout.Player} AND state = 'Paid'"
        );
        var byMs = Math.Min(lastPayoutMs + ClockSkewMs, sql.NowMs);
        var mature = sql.Rows<Order>(
            $"""
            SELECT * FROM payment_order WHERE state = 'Held' AND release_ms <= {byMs}
              AND id IN (SELECT SUBSTR(id, 1, LENGTH(id) - LENGTH('/0')) FROM ledger_transfer WHERE credit = {earned})
            ORDER BY at_ms, id
            """
        );
        List<Order> released = [];
        // The payout proves that its own player was not frozen, but not that the sellers of its royalties were not.
        foreach (var sale in mature.OrderBy(one => (NeedsSkew(one), IsRoyalty(one), Orders.IsBlocked(sql, one))))
        {
            // A lock that has ended since the backup is likelier than a wrong clock.
            var funds = NeedsSkew(sale) ? sql.BalanceOf(earned).Available : sql.UsableOf(earned);
            if (funds >= payout.Credits * Ledger.Credit)
                break;
            foreach (var share in Chain.Read(sql, sale.Id).Where(one => one.Credit.Kind == Earned))
            {
                // Before the release, or a blocked share would pay its owner's debt.
                var locked = Orders.IsBlocked(sql, sale) ? share.Amount : 0;
                sql.AddLock(sale.Id, share.Credit.Player, Cause, locked, share.Amount);
            }
            Orders.Release(sql, sale);
            released.Add(sale);
        }
        if (released.Count > 0 && released.Count < mature.Count)
        {
            var what = $"The sales that have funded the lost payout {payout.Reference} of {payout.Player} are a guess.";
            Reconciliation.Report(sql, $"{payout.Id}-guess", what);
        }
        return released;

        bool IsRoyalty(Order sale) => sale.Kind == OrderKind.Asset && sale.Seller != payout.Player;

        // The provider counts whole seconds.
        bool NeedsSkew(Order sale) => sale.ReleaseMs / 1_000 > lastPayoutMs / 1_000;
    }
}
