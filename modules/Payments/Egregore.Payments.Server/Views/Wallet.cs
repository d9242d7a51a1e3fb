using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Trade;
using static Egregore.Payments.Server.Accounting.Ledger;

namespace Egregore.Payments.Server.Views;

/// <summary>
/// A player's credits. <c>Held</c> is money, and <c>HeldGranted</c> free credit, in the holding period.
/// <c>Locked</c> is the part of <c>Earned</c> that cannot be used now; see <see cref="Locks"/>.
/// </summary>
internal sealed record Balances(
    decimal Bought,
    decimal Granted,
    decimal Earned,
    decimal Held,
    decimal HeldGranted,
    decimal Debt,
    decimal Locked
)
{
    public decimal Spendable => Bought + Granted + Earned - Locked;

    public static Balances Read(Sql sql, PeerId player)
    {
        var (granted, earned) = (Of(AccountKind.Granted), Of(AccountKind.Earned));
        return new(
            InCredits(Of(AccountKind.Bought).Available),
            InCredits(granted.Available),
            InCredits(earned.Available),
            InCredits(earned.Held),
            InCredits(granted.Held),
            InCredits(sql.DebtOf(player)),
            InCredits(earned.Available - sql.UsableOf(new(AccountKind.Earned, player)))
        );

        Balance Of(AccountKind kind) => sql.BalanceOf(new(kind, player));
    }
}

/// <summary>An order as its buyer or its seller sees it. It does not name the other one.</summary>
internal sealed class OrderView(Order order, bool isReturnable = false)
{
    public bool IsWithheld => order.IsWithheld;

    public string Id => order.Id;

    public OrderKind Kind => order.Kind;

    public string Item => order.Item;

    public string Title => order.Title;

    public decimal Credits => InCredits(order.Amount);

    public OrderState State => order.State;

    public long AtMs => order.AtMs;

    public long ReleaseMs => order.ReleaseMs;

    public long Stars => order.Stars;

    public string Note => order.Note;

    public bool IsDelivered => order.DueMs == 0;

    public bool IsReturnable => isReturnable;
}

/// <summary>An entry of the ledger. Its credits are negative if they leave the player's account.</summary>
internal sealed record HistoryLine(
    long Number,
    long AtMs,
    Reason Reason,
    Phase Phase,
    AccountKind Account,
    decimal Credits,
    string? Title
);

internal sealed record DayTotal(long AtMs, decimal Earned, decimal Spent);

/// <summary>What <c>/account</c> shows. The lists have the newest entries, unless it is whole.</summary>
internal sealed class Wallet(Sql sql, PaymentSystem payments, PeerId player, bool isWhole = false)
{
    private const int PageSize = 50;
    private const int DaysShown = 30;

    public PeerId Player => player;

    public Terms Terms { get; } = new(payments);

    public Balances Balances { get; } = Balances.Read(sql, player);

    public long Payable => (long)(Balances.Earned - Balances.Locked);

    public bool IsFrozen { get; } = sql.IsFrozen(player);

    public bool IsPaused { get; } = sql.IsPaused();

    public string? Payee { get; } = payments.Payouts.PayeeOf(sql, player);

    public long Claimable { get; } = payments.Shop.Claimable(sql, player);

    public List<OrderView> Purchases { get; } =
        sql.Rows<Order>(
                $"""
                SELECT * FROM payment_order WHERE buyer = {player} AND kind <> 'Work'
                ORDER BY at_ms DESC LIMIT {LimitOf(isWhole)}
                """
            )
            .ConvertAll(order => new OrderView(order, payments.Shop.ReturnRefusal(sql, order) is null));

    public List<OrderView> Sales { get; } =
        sql.Rows<Order>(
                $"SELECT * FROM payment_order WHERE seller = {player} ORDER BY at_ms DESC LIMIT {LimitOf(isWhole)}"
            )
            .ConvertAll(order => new OrderView(order));

    public List<Deposit> Deposits { get; } =
        sql.Rows<Deposit>(
            $"""
            SELECT * FROM payment_deposit WHERE player = {player} AND checkout <> ''
            ORDER BY at_ms DESC LIMIT {LimitOf(isWhole)}
            """
        );

    public List<Payout> Payouts { get; } =
        sql.Rows<Payout>(
            $"SELECT * FROM payment_payout WHERE player = {player} ORDER BY at_ms DESC LIMIT {LimitOf(isWhole)}"
        );

    public List<HistoryLine> History { get; } = ReadHistory(sql, player, long.MaxValue, LimitOf(isWhole));

    public List<DayTotal> Days { get; } = ReadDays(sql, player);

    /// <summary>One page of the entries below a number, the newest first, without ended reservations.</summary>
    public static List<HistoryLine> ReadHistory(Sql sql, PeerId player, long before, int limit = PageSize)
    {
        AccountKind[] kinds = [AccountKind.Bought, AccountKind.Granted, AccountKind.Earned, AccountKind.Debt];
        var entries = kinds.SelectMany(kind => Lines(new(kind, player))).GroupBy(line => line.Number);
        return [.. entries.OrderByDescending(entry => entry.Key).Take(limit).SelectMany(entry => entry)];

        IEnumerable<HistoryLine> Lines(Account account) =>
            sql.Rows<Transfer>(
                    $"""
                    SELECT * FROM ledger_transfer t WHERE debit = {account} AND number < {before}
                      AND NOT EXISTS (SELECT 1 FROM ledger_transfer e WHERE e.id = t.id || {Transfer.EndSuffix})
                    UNION ALL SELECT * FROM ledger_transfer t WHERE credit = {account} AND number < {before}
                      AND NOT EXISTS (SELECT 1 FROM ledger_transfer e WHERE e.id = t.id || {Transfer.EndSuffix})
                    ORDER BY number DESC LIMIT {limit}
                    """
                )
                .Select(one => new HistoryLine(
                    one.Number,
                    one.AtMs,
                    one.Reason,
                    one.Phase,
                    account.Kind,
                    InCredits(one.Debit == account ? -one.Amount : one.Amount),
                    sql.FindOrder(OrderIdOf(one))?.Title
                ));
    }

    private static int LimitOf(bool isWhole) => isWhole ? int.MaxValue : PageSize;

    /// <summary>An order's transfers have ids such as <c>order-HASH/0</c> and <c>order-HASH-refund/0</c>.</summary>
    private static string OrderIdOf(Transfer transfer) => string.Join('-', transfer.Id.Split('-', '/').Take(2));

    private static List<DayTotal> ReadDays(Sql sql, PeerId player)
    {
        var sinceMs = ((sql.NowMs / Times.DayMs) - DaysShown + 1) * Times.DayMs;
        var earned = ByDay(
            $"""
            SELECT (at_ms - {sinceMs}) / {Times.DayMs}, SUM(amount) FROM ledger_transfer t
            WHERE credit IN ({new Account(AccountKind.Earned, player)}, {new Account(AccountKind.Granted, player)})
              AND at_ms >= {sinceMs} AND reason IN ('Sale', 'Royalty', 'Work', 'Prize')
              AND phase IN ('Immediate', 'Pending') AND NOT EXISTS (
                SELECT 1 FROM ledger_transfer e WHERE e.id = t.id || {Transfer.EndSuffix} AND e.phase = 'Voided')
            GROUP BY 1
            """
        );
        var spent = ByDay(
            $"""
            SELECT (at_ms - {sinceMs}) / {Times.DayMs}, SUM(amount) FROM payment_order
            WHERE buyer = {player} AND at_ms >= {sinceMs} AND kind <> 'Work' AND state <> 'Refunded' GROUP BY 1
            """
        );
        return
        [
            .. Enumerable
                .Range(0, DaysShown)
                .Select(day => new DayTotal(
                    sinceMs + (day * Times.DayMs),
                    earned.GetValueOrDefault(day),
                    spent.GetValueOrDefault(day)
                )),
        ];

        Dictionary<long, decimal> ByDay(FormattableString query) =>
            sql.Stream<(long Day, long Sum)>(query).ToDictionary(row => row.Day, row => InCredits(row.Sum));
    }
}
