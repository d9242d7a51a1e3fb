using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Providers;
using Egregore.Payments.Server.Trade;

namespace Egregore.Payments.Server.Money;

/// <summary>A purchase of credits. <c>Credited</c> is the amount booked in the ledger, after reversals.</summary>
internal sealed record Deposit(
    string Id,
    PeerId Player,
    PaymentProvider Provider,
    long Credits,
    long AtMs,
    DepositState State,
    long Credited,
    string Checkout,
    string Url,
    string Payment,
    string Charge,
    bool WantsRefund,
    long Version,
    long DueMs
);

/// <summary>
/// Incoming money. A webhook never moves credit: it marks a deposit, whose state is then fetched from the provider, and
/// the ledger gets the difference.
/// </summary>
internal sealed class Deposits(
    SqlDatabase database,
    PaymentOptions options,
    IPaymentProvider provider,
    Failures failures
)
{
    private const int PollMsMin = 10_000;
    private const int PollBatchSize = 4;

    /// <summary>After this long, only a notice leads to another check of an unpaid checkout.</summary>
    private const long OpenMsMax = 30 * Times.DayMs;

    public static void RecordNotice(Sql sql, Notice notice)
    {
        var (id, subject, dispute) = notice;
        if (sql.Run($"INSERT INTO payment_notice VALUES ({id}, {subject}, {dispute}) ON CONFLICT DO NOTHING") == 0)
            return;
        // A due time of 1 jumps the queue. Anyone can trigger notices of unpaid checkouts, so those only request a
        // poll.
        var dueMs = notice.IsUnpaid ? sql.NowMs : 1;
        sql.Run(
            $"""
            UPDATE payment_deposit SET due_ms = CASE due_ms WHEN 1 THEN 1 ELSE {dueMs} END, version = version + 1
            WHERE checkout = {subject} OR payment = {subject}
            """
        );
    }

    /// <summary>The player who has begun a deposit; null if the text is not a deposit's id.</summary>
    public static PeerId? OwnerOf(Sql sql, string id) =>
        id.StartsWith("deposit-", StringComparison.Ordinal)
            ? (Find(sql, Input.Text(id, "reference")) ?? throw PaymentRefusal.Unknown("deposit")).Player
            : null;

    /// <summary>
    /// Whether a paid deposit has changes that are not booked yet. Any player may hold its money by now.
    /// </summary>
    public static bool AreUnchecked(Sql sql) =>
        sql.Exists($"SELECT 1 FROM payment_deposit WHERE due_ms > 0 AND state = 'Paid' LIMIT 1");

    /// <summary>The number of a deposit's first entry. Unlike a time, it depends on no node's clock.</summary>
    public static long ArrivalOf(Sql sql, Deposit deposit) =>
        sql.Find<long>(
            $"""
            SELECT COALESCE(MIN(number), {long.MaxValue}) FROM ledger_transfer
            WHERE credit = {new Account(AccountKind.Bought, deposit.Player)} AND id LIKE {deposit.Id + "-%"}
            """
        );

    /// <summary>
    /// The number of the ledger's entry after which a deposit may have paid for orders. That can be before its own
    /// arrival, since it pays the debt of any earlier deposit that was reversed.
    /// </summary>
    public static long FirstFundedBy(Sql sql, Deposit deposit) =>
        sql.Rows<Deposit>($"SELECT * FROM payment_deposit WHERE player = {deposit.Player} AND credited < credits")
            .Where(one => one.Charge is not "")
            .Append(deposit)
            .Min(one => ArrivalOf(sql, one));

    /// <summary>The player gets the checkout's address only when that is stored, so no payment is unknown.</summary>
    public async Task<Deposit> BeginAsync(PeerId player, string? requestId, long credits)
    {
        if (options.Provider == PaymentProvider.PlayMoney)
            throw PaymentRefusal.Conflict("play-money", "This game uses play money. Claim your free credits instead.");
        Input.Number(credits, "number of credits", options.DepositMin, options.DepositMax);
        var id = Input.IdOf("deposit", player, requestId);
        var deposit = await database.WriteAsync(sql => Find(sql, id) ?? Insert(sql, id, player, credits));
        if (deposit.Credits != credits || deposit.Provider != provider.Name)
            throw PaymentRefusal.IdReused();
        if (deposit.Checkout is not "")
            return deposit;
        var link = await provider.BeginCheckoutAsync(id, await database.ReadAsync(sql => sql.TagOf(player)), credits);
        return await database.WriteAsync(sql =>
        {
            sql.Run(
                $"""
                UPDATE payment_deposit SET checkout = {link.Id}, url = {link.Url}, due_ms = {sql.NowMs + PollMsMin}
                WHERE id = {id} AND checkout = ''
                """
            );
            return Find(sql, id)!;
        });
    }

    public Task ReceiveWebhookAsync(string body, IHeaderDictionary headers) =>
        provider.ReadWebhook(body, headers, database.NowMs) is { } notice
            ? database.WriteAsync(sql => RecordNotice(sql, notice))
            : Task.CompletedTask;

    /// <summary>Sets how much the operator has received, in all, for a manual deposit.</summary>
    public Task RecordAsync(string id, long credits, string? reference, bool isForced = false) =>
        database.WriteAsync(sql =>
        {
            if (Find(sql, id) is not { Provider: PaymentProvider.Manual } deposit)
                throw PaymentRefusal.Unknown("manual deposit");
            var state =
                Input.Number(credits, "number of credits", 0, deposit.Credits) > 0 ? DepositState.Paid
                : deposit.State is DepositState.Open or DepositState.Expired ? DepositState.Expired
                : DepositState.Refunded;
            var charge = Input.Text(reference?.Trim(), "reference");
            if (credits > deposit.Credited)
                RequireNewReference(sql, Input.Normalize(charge), id, isForced);
            else if (credits < deposit.Credited && !isForced)
                RequireUnspent(sql, deposit, deposit.Credited - credits);
            // Record the reference even for 0 credits: a payment that was sent back stays on the operator's statement.
            sql.Run($"INSERT INTO payment_reference VALUES ({Input.Normalize(charge)}, {id}) ON CONFLICT DO NOTHING");
            Apply(sql, deposit, new(state, credits, Charge: charge));
        });

    /// <summary>Schedules the refund of a deposit to the player's card.</summary>
    public Task RefundAsync(string id, bool isForced = false) =>
        database.WriteAsync(sql =>
        {
            if (Find(sql, id) is not { Payment: not "" } deposit)
                throw PaymentRefusal.Unknown("paid deposit at Stripe. For a manual one, first record 0 credits");
            if (!isForced)
                RequireUnspent(sql, deposit, deposit.Credited);
            sql.Run($"UPDATE payment_deposit SET wants_refund = 1, due_ms = 1, version = version + 1 WHERE id = {id}");
        });

    public async Task SynchronizeAsync()
    {
        var due = await database.ReadAsync(sql =>
            sql.Rows<Deposit>(
                $"""
                SELECT * FROM payment_deposit WHERE due_ms > 0 AND due_ms <= {sql.NowMs} AND provider = {provider.Name}
                ORDER BY state = 'Open' AND due_ms > 1, due_ms LIMIT {Upkeep.BatchSize}
                """
            )
        );
        // Unpaid checkouts cost their creator nothing, and must not delay paid ones.
        var polls = due.FindAll(one => one is { State: DepositState.Open, DueMs: > 1 });
        foreach (var deposit in due.Except(polls).Concat(polls.Take(PollBatchSize)))
        {
            if (await failures.TryAsync("checking a deposit", () => SynchronizeAsync(deposit)))
                continue;
            await database.WriteAsync(sql => SetDue(sql, deposit.Id, sql.NowMs + PollMsMin));
            // The provider is probably down, and each further attempt would wait for its timeout.
            return;
        }
    }

    private static Deposit? Find(Sql sql, string id) =>
        sql.Find<Deposit>($"SELECT * FROM payment_deposit WHERE id = {id}");

    private static void RequireNewReference(Sql sql, string reference, string id, bool isForced)
    {
        // Deposit ids are unique, so using one as the reference would hide a payment that is presented twice.
        if (reference.Contains(Input.Normalize(id), StringComparison.Ordinal))
            throw PaymentRefusal.Bad("That is the deposit's id. Enter the reference from your bank or blockchain.");
        var first = sql.Find<string>($"SELECT deposit FROM payment_reference WHERE reference = {reference}");
        if (first is not null && !isForced)
            throw PaymentRefusal.Conflict("reference", $"That payment has been recorded before, for {first}.");
    }

    private static void RequireUnspent(Sql sql, Deposit deposit, long credits)
    {
        if (Unspent(sql, deposit) < credits * Ledger.Credit)
            throw PaymentRefusal.Conflict("spent", "These credits are spent, so a forced refund may cost you money.");
    }

    private static void SetDue(Sql sql, string id, long dueMs) =>
        sql.Run($"UPDATE payment_deposit SET due_ms = {dueMs} WHERE id = {id}");

    /// <summary>
    /// The owner's bought credit, without that of later deposits. The oldest credit is spent first, or a stolen card
    /// could fund the refund of a spent deposit.
    /// </summary>
    private static long Unspent(Sql sql, Deposit deposit)
    {
        var (player, arrival) = (deposit.Player, ArrivalOf(sql, deposit));
        var later = sql.Rows<Deposit>($"SELECT * FROM payment_deposit WHERE player = {player} AND credited > 0")
            .Where(one => ArrivalOf(sql, one) > arrival)
            .Sum(one => one.Credited);
        return sql.BalanceOf(new(AccountKind.Bought, player)).Available - (later * Ledger.Credit);
    }

    /// <summary>The part of a deposit's reversal that bought credit could not pay at the time.</summary>
    private static long UnpaidOf(Sql sql, Deposit deposit, long reversed)
    {
        var bought = new Account(AccountKind.Bought, deposit.Player);
        var paid = sql.Find<long>(
            $"SELECT SUM(amount) FROM ledger_transfer WHERE debit = {bought} AND id LIKE {deposit.Id + "-%"}"
        );
        return Math.Max(0, reversed - paid);
    }

    /// <summary>Books the difference between the provider's state of a deposit and the ledger's.</summary>
    private static void Apply(Sql sql, Deposit deposit, PaymentStatus status)
    {
        var (player, chain) = (deposit.Player, new Chain(sql, $"{deposit.Id}-{deposit.Version}"));
        var credits = Math.Min(status.Credits, deposit.Credits);
        var change = checked((credits - deposit.Credited) * Ledger.Credit);
        var wasDisputed = deposit.State is DepositState.Disputed or DepositState.ChargedBack;
        var isDisputed = status.State is DepositState.Disputed or DepositState.ChargedBack;
        var unspent = change < 0 ? Math.Max(0, Unspent(sql, deposit)) : 0;
        if (unspent < -change || (isDisputed && status.State != deposit.State))
            sql.RaiseDoubt(deposit, deposit.Id);
        // A warning counts once, so that the operator can dismiss it.
        var warnings = sql.Run(
            $"UPDATE payment_notice SET dispute = '' WHERE subject = {status.Payment} AND dispute = {Notice.Fraud}"
        );
        if (warnings > 0)
            sql.RaiseDoubt(deposit, Notice.Fraud + deposit.Id);

        if (change >= 0)
            chain.Move(AccountKind.Provider, new(AccountKind.Bought, player), change, Reason.Deposit);
        else
            chain.Move(new(AccountKind.Debt, player), AccountKind.Provider, -change, Reason.Reversal);
        chain.RepayDebt(player, exempt: wasDisputed && change > 0 ? UnpaidOf(sql, deposit, change) : unspent);
        if (!isDisputed && credits == deposit.Credits && (change > 0 || deposit.State == DepositState.Disputed))
            sql.EndDoubt(deposit);
        Reconciliation.ClearMismatch(sql, status.Charge);
        if (credits < 0)
            Reconciliation.Report(sql, $"{deposit.Id}-twice", $"{deposit.Id} was both refunded and disputed.");

        var dueMs = NextCheckMs(sql, deposit, status);
        sql.Run(
            $"""
            UPDATE payment_deposit SET state = {status.State}, credited = {credits}, payment = {status.Payment},
              charge = {status.Charge}, wants_refund = 0, version = version + 1, due_ms = {dueMs},
              disputed = {status.Disputed}
            WHERE id = {deposit.Id}
            """
        );

        // An open dispute can still be won, so it undoes no order yet.
        var isFinal = credits + status.Disputed < deposit.Credits;
        if (isFinal && (change < 0 || (deposit.State == DepositState.Disputed && status.State != deposit.State)))
            Orders.Unwind(sql, deposit);
    }

    private static long NextCheckMs(Sql sql, Deposit deposit, PaymentStatus status)
    {
        // A notice that named the payment before its id was known has marked nothing.
        var isNew = status.Payment != deposit.Payment;
        if (isNew && sql.Exists($"SELECT 1 FROM payment_notice WHERE subject = {status.Payment}"))
            return 1;
        // Anybody can open checkouts, so each is polled only seven times before it expires. Notices cover the rest.
        return
            status.State == DepositState.Disputed
            || (status.State == DepositState.Open && sql.NowMs - deposit.AtMs < OpenMsMax)
            ? sql.NowMs + Math.Clamp(4 * (sql.NowMs - deposit.AtMs), PollMsMin, Times.DayMs)
            : 0;
    }

    private Deposit Insert(Sql sql, string id, PeerId player, long credits)
    {
        sql.RequireActive(
            player,
            Freezes.RequestsPerDayMax,
            $"SELECT COUNT(*) FROM payment_deposit WHERE player = {player} AND at_ms > {sql.NowMs - Times.DayMs}"
        );
        sql.Run(
            $"""
            INSERT INTO payment_deposit
            VALUES ({id}, {player}, {provider.Name}, {credits}, {sql.NowMs}, 'Open', 0, '', '', '', '', 0, 0, 0, 0)
            """
        );
        return Find(sql, id)!;
    }

    private async Task SynchronizeAsync(Deposit deposit)
    {
        var refusal = deposit.WantsRefund ? await provider.RefundAsync(deposit.Payment) : null;
        var disputes = await database.ReadAsync(sql =>
            sql.Rows<string>(
                $"""
                SELECT DISTINCT dispute FROM payment_notice
                WHERE subject = {deposit.Payment} AND dispute NOT IN ('', {Notice.Fraud})
                """
            )
        );
        var status = await provider.GetPaymentAsync(deposit.Checkout, disputes);
        await database.WriteAsync(sql =>
        {
            if (refusal is not null)
                Reconciliation.Report(sql, $"{deposit.Id}-refund", $"{deposit.Id} was not refunded: {refusal}");
            // If another node or a notice has intervened, it is unknown which state is newer. Only a
            // difference calls for another request, or two nodes would keep overtaking each other.
            var stored = Find(sql, deposit.Id)!;
            if (status is null)
                SetDue(sql, deposit.Id, 0);
            else if (stored.Version == deposit.Version)
                Apply(sql, deposit, status);
            else if ((stored.State, stored.Credited) != (status.State, Math.Min(status.Credits, stored.Credits)))
                SetDue(sql, deposit.Id, 1);
        });
    }
}
