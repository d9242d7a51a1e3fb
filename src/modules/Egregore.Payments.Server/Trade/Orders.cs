using Egregore.Payments.Server.Accounting;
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
    public const int Whole = 10_000;

    public static Order? FindOrder(this Sql sql, string id) =>
        sql.Find<Order>($"SELECT * FROM payment_order WHERE id = {id}");

    public static bool Owns(this Sql sql, PeerId player, string item) => sql.FindPurchase(player, item) is not null;

    public static Order? FindPurchase(this Sql sql, PeerId player, string item) =>
        sql.Find<Order>(
            $"SELECT * FROM payment_order WHERE buyer = {player} AND item = {item} AND state <> 'Refunded'"
        );

    /// <exception cref="PaymentRefusal">The buyer has too little credit.</exception>
    public static void Place(Sql sql, Order order, int holdDays, params Share[] shares)
    {
        var (id, kind, buyer, seller, item, title, amount, state, _, _, _, _, _) = order;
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
            throw PaymentRefusal.Conflict("balance", $"You need {Math.Ceiling(Ledger.InCredits(left))} more credits.");

        Distribute(sql, chain, Escrow, shares, rest: Revenue);
        var sellers = shares.Where(share => share.To.Kind == Earned);
        Distribute(
            sql,
            chain,
            GrantedEscrow,
            sellers.Select(one => one with { To = new(Granted, one.To.Player) }),
            Grants
        );
        var releaseMs = sql.NowMs + (holdDays * Times.DayMs);
        sql.Run(
            $"""
            INSERT INTO payment_order VALUES ({id}, {kind}, {buyer}, {seller}, {item}, {title}, {amount}, {state},
              {sql.NowMs}, {releaseMs}, {DueMs(sql, order)}, 0, '')
            """
        );
        Recount(sql, order);
    }

    /// <summary>Orders whose holding period is over, unless their buyer's money is in doubt.</summary>
    public static List<Order> FindMature(Sql sql, long byMs) =>
        sql.Rows<Order>(
            $"""
            SELECT * FROM payment_order o WHERE state = 'Held' AND release_ms <= {byMs} AND due_ms = 0 AND NOT EXISTS (
              SELECT 1 FROM payment_deposit d
              WHERE d.player = o.buyer AND (d.state = 'Disputed' OR (d.due_ms > 0 AND d.state <> 'Open')))
            LIMIT {Upkeep.BatchSize}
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
    /// deposit paid out twice. The buyer gets the rest as free credit, and the seller owes it.
    /// </summary>
    public static void Refund(Sql sql, Order order, string note) => Undo(sql, order, note, isReversal: false);

    /// <summary>Undoes a player's orders, the held and the newest first, until they cover its debt.</summary>
    public static void Unwind(Sql sql, PeerId buyer, long debt)
    {
        foreach (var order in Standing(sql, buyer).Where(order => order.Kind != OrderKind.Work))
        {
            if (debt <= 0)
                return;
            var money = Chain.Read(sql, order.Id).Where(one => one.Credit.Kind == Escrow).Sum(one => one.Amount);
            if (money == 0)
                continue;
            Undo(sql, order, "The payment for these credits was reversed.", isReversal: true);
            debt = order.State == OrderState.Held ? -sql.BalanceOf(new(Debt, buyer)).Posted : debt - money;
        }
    }

    /// <summary>Updates the sales and ratings of an order's listing.</summary>
    public static void Recount(Sql sql, Order order) =>
        sql.Run(
            $"""
            UPDATE payment_listing SET (sales, ratings, stars) = (
              SELECT COUNT(*), COUNT(NULLIF(o.stars, 0)), COALESCE(SUM(o.stars), 0) FROM payment_order o
              WHERE o.item = {order.Item} AND o.state <> 'Refunded')
            WHERE asset = {order.Item}
            """
        );

    // Between orders, all credit in escrow is reserved, so what is available belongs to the current one.
    private static void Distribute(Sql sql, Chain chain, Account escrow, IEnumerable<Share> shares, Account rest)
    {
        var amount = sql.BalanceOf(escrow).Available;
        foreach (var (to, basisPoints, reason) in shares)
        {
            // A player's budget pays helpers at once. Their earnings are held in turn.
            var phase = to is { Kind: HelperBudget, Player.IsNone: false } ? Phase.Immediate : Phase.Pending;
            chain.Move(escrow, to, (long)((Int128)amount * basisPoints / Whole), reason, phase);
        }
        chain.Move(escrow, rest, sql.BalanceOf(escrow).Available, Reason.Commission, Phase.Pending);
    }

    private static void Undo(Sql sql, Order order, string note, bool isReversal)
    {
        if (order.State == OrderState.Refunded)
            return;
        var legs = Chain.Read(sql, order.Id).ToLookup(leg => leg.Reason == Reason.Purchase);
        var (payments, shares) = (legs[true], legs[false]);
        if (shares.FirstOrDefault(one => one.Credit == new Account(HelperBudget, order.Buyer)) is { } part)
        {
            RefillBudget(sql, part.Credit, part.Amount, note);
        }

        var chain = new Chain(sql, $"{order.Id}-refund");
        foreach (var share in shares)
        {
            if (share.Phase == Phase.Pending && order.State == OrderState.Held)
                sql.EndPending(share.Id, posts: false);
            else if (Reverse(share) is > 0 and var missing && share.Credit.Kind == Earned && !isReversal)
                chain.Move(new(Debt, share.Credit.Player), Claims, missing, Reason.Refund);
        }
        foreach (var payment in payments)
        {
            if (Reverse(payment) is > 0 and var missing && !(isReversal && payment.Debit.IsMoney))
                chain.Move(Grants, new(Granted, order.Buyer), missing, Reason.Refund);
        }
        foreach (var player in shares.Select(share => share.Credit.Player).Append(order.Buyer))
            chain.RepayDebt(player);
        sql.Run(
            $"""
            UPDATE payment_order SET state = 'Refunded', note = {note}, due_ms = {DueMs(sql, order)}
            WHERE id = {order.Id}
            """
        );
        Recount(sql, order);

        long Reverse(Transfer leg) => leg.Amount - chain.MoveUpTo(leg.Credit, leg.Debit, leg.Amount, Reason.Refund);
    }

    /// <summary>Helpers keep what has been released. For held earnings, they get free credit instead.</summary>
    private static void RefillBudget(Sql sql, Account budget, long amount, string note)
    {
        var held = Standing(sql, budget.Player).Where(one => one is { Kind: OrderKind.Work, State: OrderState.Held });
        foreach (var work in held.TakeWhile(_ => sql.BalanceOf(budget).Available < amount))
        {
            Undo(sql, work, note, isReversal: true);
            sql.Post(new($"{work.Id}-unbacked", Grants, new(Granted, work.Seller), work.Amount, Reason.Grant));
        }
    }

    private static List<Order> Standing(Sql sql, PeerId buyer) =>
        sql.Rows<Order>(
            $"SELECT * FROM payment_order WHERE buyer = {buyer} AND state <> 'Refunded' ORDER BY state, at_ms DESC, id"
        );

    private static long DueMs(Sql sql, Order order) => order.Kind == OrderKind.Work ? 0 : sql.NowMs;
}
