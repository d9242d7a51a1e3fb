using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Storage;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>A part of an order's price, in hundredths of a percent. The operator gets what no share takes.</summary>
internal readonly record struct Share(Account To, int BasisPoints, Reason Reason);

/// <summary>
/// The bookkeeping of orders. The price goes to escrow, and a pending transfer leads from there to each share. Money
/// and free credit take separate paths, so a seller receives each in the proportion that the buyer has paid.
/// </summary>
internal static class Orders
{
    public const int TotalBasisPoints = 10_000;

    public static string RefundChain(string order) => $"{order}-refund";

    public static Order? FindOrder(this Sql sql, string id) =>
        sql.Find<Order>($"SELECT * FROM payment_order WHERE id = {id}");

    public static bool Owns(this Sql sql, PeerId player, string item) => sql.FindPurchase(player, item) is not null;

    public static Order? FindPurchase(this Sql sql, PeerId player, string item) =>
        sql.Find<Order>(
            $"SELECT * FROM payment_order WHERE buyer = {player} AND item = {item} AND state <> 'Refunded'"
        );

    public static bool WasRefunded(this Sql sql, PeerId player, string item) =>
        sql.Exists($"SELECT 1 FROM payment_order WHERE buyer = {player} AND item = {item} AND state = 'Refunded'");

    /// <exception cref="PaymentRefusal">The buyer has too little credit.</exception>
    public static void Place(Sql sql, Order order, int holdDays, params Share[] shares)
    {
        var (id, kind, buyer, seller, item, title, amount, state, _, _, _, _, _, _) = order;
        var (chain, left) = (new Chain(sql, id), amount);
        foreach (var source in kind == OrderKind.Work ? [HelperBudget] : new[] { Granted, Bought, Earned })
        {
            left -= chain.MoveUpTo(
                new(source, buyer),
                source == Granted ? GrantedEscrow : Escrow,
                left,
                Reason.Purchase
            );
        }
        if (left > 0)
        {
            var missing = (long)Math.Ceiling(Ledger.InCredits(left));
            throw PaymentRefusal.Conflict("balance", $"You need {Currencies.Describe(missing, "more credit")}.");
        }

        Distribute(chain, Escrow, shares, rest: Revenue);
        var sellers = shares.Where(share => share.To.Kind == Earned);
        Distribute(chain, GrantedEscrow, sellers.Select(one => one with { To = new(Granted, one.To.Player) }), Grants);
        var releaseMs = sql.NowMs + (holdDays * Times.DayMs);
        sql.Run(
            $"""
            INSERT INTO payment_order VALUES ({id}, {kind}, {buyer}, {seller}, {item}, {title}, {amount}, {state},
              {sql.NowMs}, {releaseMs}, {DueMs(sql, order)}, 0, '', 0)
            """
        );
        Tallies.Add(sql, order);
    }

    /// <summary>Delivered purchases whose holding period is over, and whose buyer's deposits are up to date.</summary>
    /// <param name="sql">The transaction.</param>
    /// <param name="byMs">The time by which the period has ended.</param>
    /// <param name="areBlocked">
    /// Selects the orders of frozen sellers, and of buyers who are frozen, in a dispute or in a shortfall, in place of
    /// the others.
    /// </param>
    public static List<Order> FindMature(Sql sql, long byMs, bool areBlocked = false) =>
        sql.Rows<Order>(
            $"""
            SELECT * FROM payment_order o WHERE state = 'Held' AND release_ms <= {byMs} AND due_ms = 0
              AND kind <> 'Prize' AND NOT EXISTS (SELECT 1 FROM payment_deposit d
              WHERE d.player = o.buyer AND d.due_ms > 0 AND d.state NOT IN ('Open', 'Disputed'))
              AND {areBlocked} = CASE WHEN buyer IN (SELECT player FROM payment_freeze)
                OR seller IN (SELECT player FROM payment_freeze)
                OR buyer IN (SELECT player FROM payment_shortfall)
                OR EXISTS (SELECT 1 FROM payment_deposit d WHERE d.player = o.buyer AND d.state = 'Disputed')
                OR EXISTS (SELECT 1 FROM ledger_account WHERE name = 'Debt:' || o.buyer AND balance < 0)
                THEN 1 ELSE 0 END
            ORDER BY release_ms LIMIT {Upkeep.BatchSize}
            """
        );

    public static void Release(Sql sql, Order order)
    {
        var chain = new Chain(sql, $"{order.Id}-release");
        foreach (var share in Chain.Read(sql, order.Id).Where(one => one.Phase == Phase.Pending))
        {
            sql.EndPending(share.Id, posts: true);
            chain.RepayDebt(share.Credit.Player);
        }
        sql.Run($"UPDATE payment_order SET state = 'Released' WHERE id = {order.Id}");
    }

    /// <summary>
    /// Gives the price back. Money returns only as far as it is recovered, or a buyer and a seller could have the same
    /// deposit paid out twice. The seller owes the rest, which is <see cref="Withholding">withheld</see>.
    /// </summary>
    public static void Refund(Sql sql, Order order, string note) => Undo(sql, order, note, isReversal: false);

    /// <summary>Undoes an order whose payment is reversed or in doubt. A product's price is withheld.</summary>
    public static void Revoke(Sql sql, Order order, string note) => Undo(sql, order, note, isReversal: true);

    /// <summary>Whether a player's money is frozen, owed or disputed, so that its purchases stay held.</summary>
    public static bool IsInDoubt(Sql sql, PeerId player) =>
        sql.IsFrozen(player)
        || sql.HasShortfall(player)
        || sql.Exists($"SELECT 1 FROM payment_deposit WHERE player = {player} AND state = 'Disputed'");

    /// <summary>
    /// After a final reversal: undoes what a player has paid with bought credit until that covers its debt, the held
    /// and the newest orders first. Of released orders, it undoes only the products since the deposit, so no seller
    /// loses earnings by another player's act.
    /// </summary>
    public static void Unwind(Sql sql, Deposit reversed)
    {
        var (buyer, depositEntry) = (reversed.Player, Deposits.FirstFundedBy(sql, reversed));
        // Open disputes are undecided, and withheld prices offset the debt without paying it.
        var uncovered =
            sql.DebtOf(buyer)
            - (Ledger.Credit * sql.Find<long>($"SELECT SUM(disputed) FROM payment_deposit WHERE player = {buyer}"))
            - Withholding.SpentSince(sql, buyer, Deposits.ArrivalOf(sql, reversed));
        foreach (var order in Unrefunded(sql, buyer).TakeWhile(_ => uncovered > 0))
        {
            if (Chain.Read(sql, order.Id).Find(leg => leg.Debit.Kind == Bought) is not { } payment)
                continue;
            if (!IsSurelyHeld(sql, order) && (order.Kind != OrderKind.Product || payment.Number < depositEntry))
                continue;
            Revoke(sql, order, "The payment for these credits was reversed.");
            uncovered -= payment.Amount;
        }
    }

    private static void Distribute(Chain chain, Account escrow, IEnumerable<Share> shares, Account rest)
    {
        var amount = chain.Added.Where(leg => leg.Credit == escrow).Sum(leg => leg.Amount);
        foreach (var (to, basisPoints, reason) in shares)
        {
            // A player's budget pays helpers at once. Their earnings are held in turn.
            var phase = to is { Kind: HelperBudget, Player.IsNone: false } ? Phase.Immediate : Phase.Pending;
            chain.Move(escrow, to, (long)((Int128)amount * basisPoints / TotalBasisPoints), reason, phase);
        }
        var shared = chain.Added.Where(leg => leg.Debit == escrow).Sum(leg => leg.Amount);
        chain.Move(escrow, rest, amount - shared, Reason.Commission, Phase.Pending);
    }

    private static void Undo(Sql sql, Order order, string note, bool isReversal)
    {
        if (order.State == OrderState.Refunded)
            return;
        var legs = Chain.Read(sql, order.Id).ToLookup(leg => leg.Reason == Reason.Purchase);
        var (payments, shares) = (legs[true], legs[false]);
        if (shares.FirstOrDefault(one => one.Credit == new Account(HelperBudget, order.Buyer)) is { } part)
            RefillBudget(sql, part.Credit, part.Amount, note);

        // The locks end last, or the earnings of a cancelled payout would pay the seller's other debts.
        foreach (var share in shares.Where(one => one.Credit.Kind == Earned && order.State == OrderState.Released))
        {
            if (sql.BalanceOf(share.Credit).Available < share.Amount)
                Payouts.StopAll(sql, share.Credit.Player);
        }
        sql.Run($"DELETE FROM payment_lock WHERE subject = {order.Id}");

        var chain = new Chain(sql, RefundChain(order.Id));
        foreach (var share in shares)
        {
            if (share.Phase == Phase.Pending && order.State == OrderState.Held)
                sql.EndPending(share.Id, posts: false);
            else if (share.Credit.Kind == Earned)
                Withholding.RecoverShare(sql, chain, order, share);
            else if (Reverse(share) is > 0 and var missing && order.Kind != OrderKind.Prize)
                Compensate(share.Credit, missing);
        }
        foreach (var payment in payments)
            Reverse(payment);
        if (isReversal && order.Kind == OrderKind.Product)
            Withholding.WithholdPrice(sql, chain, order);
        foreach (var player in shares.Select(share => share.Credit.Player).Append(order.Buyer))
            chain.RepayDebt(player);
        sql.Run(
            $"""
            UPDATE payment_order SET state = 'Refunded', note = {note}, due_ms = {DueMs(sql, order)}
            WHERE id = {order.Id}
            """
        );
        Tallies.Remove(sql, order);

        // What sellers and the buyer's helpers have kept is never issued anew, except as play money.
        void Compensate(Account holder, long missing)
        {
            var isIssued = holder.Kind switch
            {
                HelperBudget when !holder.Player.IsNone => false,
                Granted => sql.Setting(PaymentSystem.ProviderSetting) == $"{PaymentProvider.PlayMoney}",
                _ => !(isReversal && holder.IsMoney),
            };
            if (isIssued)
                chain.Move(Grants, new(Granted, order.Buyer), missing, Reason.Refund);
        }

        long Reverse(Transfer leg) => leg.Amount - chain.MoveUpTo(leg.Credit, leg.Debit, leg.Amount, Reason.Refund);
    }

    /// <summary>Undoes helpers' held pay, like a seller's held share. They keep what has been released.</summary>
    private static void RefillBudget(Sql sql, Account budget, long amount, string note)
    {
        var held = Unrefunded(sql, budget.Player).Where(one => one.Kind == OrderKind.Work && IsSurelyHeld(sql, one));
        foreach (var work in held.TakeWhile(_ => sql.BalanceOf(budget).Available < amount))
            Revoke(sql, work, note);
    }

    /// <summary>In a restored ledger, an order past its holding period may have been released and paid out.</summary>
    private static bool IsSurelyHeld(Sql sql, Order order) =>
        order.State == OrderState.Held && (order.ReleaseMs > sql.NowMs || !sql.IsPaused());

    private static List<Order> Unrefunded(Sql sql, PeerId buyer) =>
        sql.Rows<Order>(
            $"SELECT * FROM payment_order WHERE buyer = {buyer} AND state <> 'Refunded' ORDER BY state, at_ms DESC, id"
        );

    private static long DueMs(Sql sql, Order order) => order.Kind == OrderKind.Work ? 0 : sql.NowMs;
}
