using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;

namespace Egregore.Payments.Server.Views;

internal sealed record Mismatch(string Id, string What, long AtMs);

internal sealed record PlayerSum(PeerId Player, decimal Credits);

internal sealed record PendingPrize(string Id, PeerId Winner, string Title, long Credits, long AtMs);

internal sealed record BlockedOrder(PeerId Buyer, PeerId Seller, OrderView Order)
{
    public static BlockedOrder Of(Order order) => new(order.Buyer, order.Seller, new(order));
}

/// <summary>What the operator sees, in credits. Each list has at most 100 entries of a kind.</summary>
internal sealed class Overview
{
    private const int ListedMax = 100;

    public required Terms Terms { get; init; }

    /// <summary>The sum of each kind of account.</summary>
    public required Dictionary<AccountKind, decimal> Balances { get; init; }

    /// <summary>Money that belongs to players, or may still return to them.</summary>
    public decimal Liabilities =>
        Balances[AccountKind.Bought]
        + Balances[AccountKind.Earned]
        + Balances[AccountKind.Escrow]
        + Balances[AccountKind.Withheld];

    public required decimal Debts { get; init; }

    public required Economics Economics { get; init; }

    public required List<Deposit> Disputes { get; init; }

    /// <summary>Deposits that a card's issuer has reported, while they are not refunded or disputed.</summary>
    public required List<Deposit> FraudWarnings { get; init; }

    /// <summary>Orders that are held beyond their period, and released ones whose earnings are locked.</summary>
    public required List<BlockedOrder> Blocked { get; init; }

    /// <summary>Refunds of which a part waits for the operator, the newest first.</summary>
    public required List<BlockedOrder> Withheld { get; init; }

    /// <summary>Prizes of contests that wait for approval.</summary>
    public required List<PendingPrize> Prizes { get; init; }

    /// <summary>Manual deposits that wait to be recorded.</summary>
    public required List<Deposit> Deposits { get; init; }

    /// <summary>The pending payouts.</summary>
    public required List<Payout> Payouts { get; init; }

    /// <summary>The pending payouts whose receiver is frozen, or has owed or may owe a part of them.</summary>
    public required List<string> UnsafePayouts { get; init; }

    public required List<PlayerSum> Debtors { get; init; }

    public required List<PeerId> Frozen { get; init; }

    public required List<Mismatch> Mismatches { get; init; }

    public required bool IsPaused { get; init; }

    public required long ReconciledMs { get; init; }

    public List<string> Alerts { get; } = [];

    public static Overview Read(Sql sql, PaymentSystem payments)
    {
        var balances = Enum.GetValues<AccountKind>().ToDictionary(kind => kind, _ => 0m);
        // A claim offsets a debt, so a loss that both a buyer and a seller owe counts once.
        Dictionary<PeerId, decimal> net = [];
        foreach (
            var (account, balance) in sql.Stream<(Account, long)>($"SELECT * FROM ledger_account WHERE balance <> 0")
        )
        {
            balances[account.Kind] += Ledger.InCredits(balance);
            if (account is { Kind: AccountKind.Debt or AccountKind.Claims, Player.IsNone: false })
                net[account.Player] = net.GetValueOrDefault(account.Player) + Ledger.InCredits(balance);
        }

        var locked = sql.Rows<Order>(
            $"""
            SELECT * FROM payment_order WHERE id IN (SELECT subject FROM payment_lock)
            ORDER BY at_ms LIMIT {ListedMax}
            """
        );
        var payouts = sql.Rows<Payout>(
            $"SELECT * FROM payment_payout WHERE due_ms > 0 ORDER BY at_ms LIMIT {ListedMax}"
        );
        var overview = new Overview
        {
            Terms = new(payments),
            Balances = balances,
            Economics = Economics.Read(sql, payments),
            Disputes = sql.Rows<Deposit>(
                $"""
                SELECT * FROM payment_deposit WHERE state IN ('Disputed', 'ChargedBack')
                ORDER BY state DESC, at_ms DESC LIMIT {ListedMax}
                """
            ),
            FraudWarnings = sql.Rows<Deposit>(
                $"""
                SELECT d.* FROM payment_freeze f JOIN payment_deposit d ON d.player = f.player
                WHERE f.cause = {Notice.Fraud} || d.id AND d.state = 'Paid' ORDER BY at_ms LIMIT {ListedMax}
                """
            ),
            Blocked =
            [
                .. Orders
                    .FindMature(sql, sql.NowMs, areBlocked: true)
                    .Take(ListedMax)
                    .Union(locked)
                    .Select(BlockedOrder.Of),
            ],
            Withheld = sql.Rows<Order>(
                    $"SELECT * FROM payment_order WHERE is_withheld = 1 ORDER BY at_ms DESC LIMIT {ListedMax}"
                )
                .ConvertAll(BlockedOrder.Of),
            Prizes = sql.Rows<PendingPrize>(
                $"""
                SELECT o.id, buyer, title, t.amount / {Ledger.Credit}, o.at_ms
                FROM payment_order o JOIN ledger_transfer t ON t.id = o.id || '/0'
                WHERE item = {PaymentsModule.ContestBadge} AND state = 'Held' ORDER BY o.at_ms, o.id LIMIT {ListedMax}
                """
            ),
            Deposits = sql.Rows<Deposit>(
                $"""
                SELECT * FROM payment_deposit WHERE state = 'Open' AND provider = 'Manual'
                ORDER BY at_ms DESC LIMIT {ListedMax}
                """
            ),
            Payouts = payouts,
            UnsafePayouts =
            [
                .. from one in payouts
                where
                    one is { Provider: PaymentProvider.Manual, Reference: not "" }
                    || sql.HasShortfall(one.Player)
                    || sql.IsFrozen(one.Player)
                select one.Id,
            ],
            Debts = -net.Values.Sum(one => Math.Min(0, one)),
            Debtors =
            [
                .. net.Where(one => one.Value < 0)
                    .OrderBy(one => one.Value)
                    .Take(ListedMax)
                    .Select(one => new PlayerSum(one.Key, -one.Value)),
            ],
            Frozen = sql.Rows<PeerId>($"SELECT DISTINCT player FROM payment_freeze LIMIT {ListedMax}"),
            Mismatches = sql.Rows<Mismatch>($"SELECT * FROM payment_mismatch WHERE is_open = 1 LIMIT {ListedMax}"),
            IsPaused = sql.IsPaused(),
            ReconciledMs = sql.TimeOf(Reconciliation.ReconciledAt),
        };
        overview.Alerts.AddRange(overview.FindAlerts(sql).Concat(payments.Failures.Recent));
        return overview;
    }

    private IEnumerable<string> FindAlerts(Sql sql)
    {
        var (nowMs, yesterdayMs) = (sql.NowMs, sql.NowMs - Times.DayMs);
        if (IsPaused)
            yield return "Payments are paused. After a restore, repeat what the ledger has lost before you resume.";
        if (FraudWarnings.Count > 0)
            yield return "A card's issuer has reported a deposit as fraud. Refund it, or unfreeze its wallet.";
        if (Prizes.Count > 0)
            yield return "A contest prize is waiting for your approval.";
        if (Blocked.Count > 0)
            yield return "Sellers are waiting for an order whose payment is in doubt. Refund or release it.";
        if (UnsafePayouts.Count > 0)
            yield return "A pending payout has frozen, locked or owed earnings. Do not send it.";
        if (Mismatches.Count > 0)
            yield return "The books differ from the provider's statement, or from the game.";
        if (Disputes.Exists(one => one.State == DepositState.Disputed))
            yield return "A dispute is open. Answer it at the provider before its deadline.";
        var overdueMs = yesterdayMs - (Terms.PayoutDelayHours * Times.HourMs);
        if (!IsPaused && Payouts.Exists(one => one.AtMs < overdueMs))
            yield return "A payout has been due for more than a day.";
        if (
            sql.Exists($"SELECT 1 FROM payment_payout WHERE reference = {PayoutResult.NoFunds} AND at_ms > {overdueMs}")
        )
        {
            yield return "A payout has failed, because your balance at the provider is too low.";
        }
        if (sql.Exists($"SELECT 1 FROM payment_order WHERE due_ms > 0 AND due_ms > {nowMs} LIMIT 1"))
            yield return "A purchase or a refund has not reached the game. The log says why.";
        if (ReconciledMs < nowMs - (2 * Times.DayMs))
            yield return "The books have not been reconciled for two days.";
        if (Terms.Provider == PaymentProvider.PlayMoney)
            yield break;
        if (Economics.Helpers > Math.Max(0, Economics.Income))
            yield return "Helpers are paid more than players bring in. Lower Payments:HelperCoreHourPay.";
        if (Economics.Helpers > Economics.Cloud)
            yield return "Helpers are paid more than cloud cores would cost. Lower Payments:HelperCoreHourPay.";
    }
}
