using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Server.Storage;

namespace Egregore.Payments.Server.Money;

internal enum PayoutState
{
    Pending,
    Paid,
    Failed,
}

/// <summary>
/// A payout. Its reference is the provider's id of the transfer, or why it has failed or is to be declined.
/// </summary>
internal sealed record Payout(
    string Id,
    PeerId Player,
    PaymentProvider Provider,
    string Payee,
    long Credits,
    long AtMs,
    PayoutState State,
    string Reference
);

/// <summary>
/// Outgoing money: reserve the credit, commit, ask the provider, then post or void. Without a final answer, the credit
/// stays reserved.
/// </summary>
internal sealed class Payouts(SqlDatabase database, PaymentOptions options, IPaymentProvider provider)
{
    /// <summary>Longer than an attempt can take, so that only one node at a time sends a payout.</summary>
    private const long LeaseMs = 5 * Times.MinuteMs;

    private const string Uncovered = "Some of these earnings are now locked or owed.";

    private readonly Dictionary<PeerId, int> _setupsToday = [];
    private long _today;

    public bool IsManual => provider.Name == PaymentProvider.Manual;

    private long DelayMs => options.PayoutDelayHours * Times.HourMs;

    public static Payout? Find(Sql sql, string id) => sql.Find<Payout>($"SELECT * FROM payment_payout WHERE id = {id}");

    public static void End(Sql sql, string id, PayoutResult result)
    {
        var (payout, state) = (Find(sql, id)!, result.IsPaid ? PayoutState.Paid : PayoutState.Failed);
        if (payout.State == state)
            return;
        if (payout.State != PayoutState.Pending)
            throw PaymentRefusal.Conflict("final", $"{id} has already ended as {payout.State}.");
        sql.EndPending(id, result.IsPaid);
        new Chain(sql, id).RepayDebt(payout.Player);
        Reconciliation.ClearMismatch(sql, result.Reference);
        sql.Run(
            $"UPDATE payment_payout SET state = {state}, reference = {result.Reference}, due_ms = 0 WHERE id = {id}"
        );
    }

    /// <summary>
    /// Cancels a player's pending payouts. Those that may already have been sent are only marked for cancellation.
    /// </summary>
    public static void StopAll(Sql sql, PeerId player)
    {
        var pending = sql.Rows<string>(
            $"SELECT id FROM payment_payout WHERE player = {player} AND due_ms > 0 AND reference = ''"
        );
        pending.ForEach(id => Stop(sql, id, Uncovered));
    }

    /// <summary>Call it before any release, which could cover a shortfall without being in a backup.</summary>
    public static void StopUncovered(Sql sql) =>
        sql.Rows<PeerId>($"SELECT DISTINCT player FROM payment_payout WHERE due_ms > 0 AND reference = ''")
            .FindAll(sql.HasShortfall)
            .ForEach(player => StopAll(sql, player));

    public string? PayeeOf(Sql sql, PeerId player) =>
        sql.Find<string>($"SELECT payee FROM payment_payee WHERE player = {player} AND provider = {provider.Name}");

    /// <summary>Returns the provider's page for the setup; empty if there is none.</summary>
    public async Task<string> OnboardAsync(PeerId player, string? details)
    {
        var (payee, earned) = await database.ReadAsync(sql =>
        {
            sql.RequireRunning();
            return (PayeeOf(sql, player), sql.BalanceOf(new(AccountKind.Earned, player)));
        });
        // Strangers must not be able to fill the provider with accounts.
        if (payee is null && earned == default)
            throw PaymentRefusal.Conflict("balance", "You can set up payouts when you have earnings.");
        CountSetup(player);
        var link = await provider.OnboardAsync(player, payee, details);
        await database.WriteAsync(sql =>
            sql.Run(
                $"""
                INSERT INTO payment_payee VALUES ({player}, {provider.Name}, {link.Id})
                ON CONFLICT (player, provider) DO UPDATE SET payee = {link.Id}
                """
            )
        );
        return link.Url;
    }

    public async Task<Payout> RequestAsync(PeerId player, string? requestId, long credits)
    {
        Input.Number(credits, "number of credits", options.PayoutMin, Ledger.AmountMax / Ledger.Credit);
        var id = Input.IdOf("payout", player, requestId);
        var payout = await database.WriteAsync(sql => Find(sql, id) ?? Reserve(sql, id, player, credits));
        return payout.Credits == credits ? payout : throw PaymentRefusal.IdReused();
    }

    /// <summary>Ends a manual payout with the reference of the operator's transfer.</summary>
    public Task RecordAsync(string id, string? reference) =>
        database.WriteAsync(sql =>
        {
            if (Find(sql, id) is not { Provider: PaymentProvider.Manual })
                throw PaymentRefusal.Unknown("manual payout");
            End(sql, id, new(IsPaid: true, Input.Text(reference, "reference")));
        });

    /// <summary>
    /// Returns a payout to its wallet. After its delay, one through the provider ends at its next attempt, and only if
    /// no earlier attempt has sent it.
    /// </summary>
    public Task DeclineAsync(string id, string? reason) =>
        database.WriteAsync(sql =>
        {
            var (payout, reasonText) = (
                Find(sql, id) ?? throw PaymentRefusal.Unknown("payout"),
                Input.Text(reason, "reason")
            );
            if (payout is { Provider: PaymentProvider.Stripe, State: PayoutState.Pending })
                Stop(sql, id, reasonText);
            else
                End(sql, id, new(IsPaid: false, reasonText));
        });

    public async Task SendAsync()
    {
        for (var i = 0; i < Upkeep.BatchSize && await database.ReadAsync(FindDue) is not null; i++)
        {
            if (await database.WriteAsync(Lease) is { } payout && await AttemptAsync(payout) is { } result)
                await database.WriteAsync(sql => End(sql, payout.Id, result));
        }
    }

    private static void Stop(Sql sql, string id, string reason)
    {
        if (sql.Exists($"SELECT 1 FROM payment_payout WHERE id = {id} AND is_attempted = 0 AND due_ms > {sql.NowMs}"))
            End(sql, id, new(IsPaid: false, reason));
        else
            sql.Run($"UPDATE payment_payout SET reference = {reason} WHERE id = {id}");
    }

    // Only the operator knows whether a manual payout has already been sent.
    private async Task<PayoutResult?> AttemptAsync(Payout payout) =>
        IsManual ? null
        : await provider.FindTransferAsync(payout.Id) is { } transfer ? new(IsPaid: true, transfer)
        : payout.Reference is not "" ? new(IsPaid: false, payout.Reference)
        : await provider.PayAsync(
            payout.Id,
            await database.ReadAsync(sql => sql.TagOf(payout.Player)),
            payout.Payee,
            payout.Credits
        );

    /// <summary>Keeps one player from using up the provider's rate limit. Each node counts for itself.</summary>
    private void CountSetup(PeerId player)
    {
        lock (_setupsToday)
        {
            if (_today != database.NowMs / Times.DayMs)
                _setupsToday.Clear();
            _today = database.NowMs / Times.DayMs;
            if ((_setupsToday[player] = _setupsToday.GetValueOrDefault(player) + 1) > Freezes.RequestsPerDayMax)
                throw PaymentRefusal.Conflict("daily-limit", "You have done that too often today. Try again tomorrow.");
        }
    }

    private Payout Reserve(Sql sql, string id, PeerId player, long credits)
    {
        sql.RequireActive(
            player,
            Freezes.RequestsPerDayMax,
            $"SELECT COUNT(*) FROM payment_payout WHERE player = {player} AND at_ms > {sql.NowMs - Times.DayMs}"
        );
        var earned = new Account(AccountKind.Earned, player);
        if (sql.UsableOf(earned) / Ledger.Credit is var payable && payable < credits)
            throw PaymentRefusal.Conflict("balance", $"Only {payable} of your credits can be paid out now.");
        var payee = PayeeOf(sql, player) ?? throw PaymentRefusal.Conflict("no-payee", "Set up payouts first.");
        sql.Post(new(id, earned, AccountKind.Provider, credits * Ledger.Credit, Reason.Payout, Phase.Pending));
        sql.Run(
            $"""
            INSERT INTO payment_payout
            VALUES ({id}, {player}, {provider.Name}, {payee}, {credits}, {sql.NowMs}, 'Pending', '',
              {sql.NowMs + DelayMs}, 0)
            """
        );
        return Find(sql, id)!;
    }

    /// <summary>A payout waits until the provider's events up to its time have been read and booked.</summary>
    private Payout? FindDue(Sql sql) =>
        sql.IsPaused() || Deposits.AreUnchecked(sql)
            ? null
            : sql.Find<Payout>(
                $"""
                SELECT * FROM payment_payout
                WHERE due_ms > 0 AND due_ms <= {sql.TimeOf(Reconciliation.CaughtUpAt)} AND provider = {provider.Name}
                  AND (reference <> '' OR player NOT IN (SELECT player FROM payment_freeze))
                ORDER BY due_ms LIMIT 1
                """
            );

    private Payout? Lease(Sql sql)
    {
        if (FindDue(sql) is not { } payout)
            return null;
        var dueMs = Times.RetryAt(sql.NowMs, payout.AtMs + DelayMs, LeaseMs);
        sql.Run($"UPDATE payment_payout SET due_ms = {dueMs}, is_attempted = 1 WHERE id = {payout.Id}");
        return sql.HasShortfall(payout.Player) ? payout with { Reference = Uncovered } : payout;
    }
}
