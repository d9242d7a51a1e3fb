using System.Collections.Specialized;
using System.Globalization;
using System.Text.Json;
using System.Web;

namespace Egregore.Tools.Scenarios.Money;

#pragma warning disable CA1859 // The analyzer overlooks the anonymous types.

/// <summary>A request to the fake. The form is its query or its body.</summary>
internal sealed record StripeRequest(string Method, string Path, string Form, string? IdempotencyKey);

/// <summary>A Checkout Session with its payment, charge and dispute. Their ids have the same number.</summary>
internal sealed record FakePayment(int Number, string Deposit, long Amount, string ReturnUrl, long CreatedMs)
{
    public string? Owner { get; init; }

    public long PaidMs { get; set; }

    /// <summary>The status of a bank debit's charge until it is paid: <c>pending</c> or <c>failed</c>.</summary>
    public string? DebitStatus { get; set; }

    public long Refunded { get; set; }

    public long Disputed { get; set; }

    public string? DisputeStatus { get; set; }

    public long Net => PaidMs == 0 ? 0 : Amount - Refunded - (DisputeStatus == "won" ? 0 : Disputed);
}

internal sealed record FakeTransfer(string Id, string Group, string Player, long Amount);

/// <summary>
/// The part of Stripe's API that the provider uses, modelled on its documentation. Lists have short pages, idempotency
/// keys expire after a day, and events after 30 days. Not thread-safe.
/// </summary>
internal sealed class FakeStripe(TimeProvider time)
{
    private const long DayMs = 86_400_000;
    private const int PageSize = 7;

    private readonly Dictionary<string, (long AtMs, string Form, (int, string) Answer)> _keys = [];
    private readonly List<(long AtMs, string Id, object Body)> _events = [];
    private readonly List<(long AtMs, string Id, object Body)> _statement = [];
    private readonly Dictionary<string, string> _players = [];

    /// <summary>The address of the hosted pages, with a final slash.</summary>
    public string PagesUrl { get; set; } = "https://stripe.invalid/";

    public HashSet<StripeRequest> Requests { get; } = [];

    public List<FakePayment> Payments { get; } = [];

    public List<FakeTransfer> Transfers { get; } = [];

    /// <summary>The connected accounts that can receive transfers.</summary>
    public HashSet<string> Onboarded { get; } = [];

    /// <summary>The bodies of webhooks that have not been sent.</summary>
    public List<string> Webhooks { get; } = [];

    public long Balance { get; private set; }

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public static (int Status, string Json) Error(int status, string type, string code = "") =>
        (
            status,
            JsonSerializer.Serialize(
                new
                {
                    error = new
                    {
                        type,
                        code,
                        message = $"{type} {code}",
                    },
                }
            )
        );

    /// <param name="request">The request.</param>
    /// <param name="failsInside">
    /// If true, the request takes effect but returns status 500, and so do its retries.
    /// </param>
    public (int Status, string Json) Handle(StripeRequest request, bool failsInside = false)
    {
        Requests.Add(request);
        if (_keys.TryGetValue(request.IdempotencyKey ?? "", out var known) && NowMs - known.AtMs < DayMs)
            return known.Form == request.Form ? known.Answer : Error(400, "idempotency_error");
        var result = Route(request.Method, request.Path.Split('/')[2..], HttpUtility.ParseQueryString(request.Form));
        var answer =
            failsInside ? Error(500, "api_error")
            : result is string code ? Error(400, "invalid_request_error", code)
            : (200, JsonSerializer.Serialize(result));
        if (request.IdempotencyKey is { Length: > 0 } key)
            _keys[key] = (NowMs, request.Form, answer);
        return answer;
    }

    public void Pay(FakePayment payment)
    {
        if (payment.PaidMs != 0 || NowMs - payment.CreatedMs >= DayMs)
            return;
        payment.PaidMs = NowMs;
        Book("charge", $"ch_{payment.Number}", payment.Amount, fee: 30 + (payment.Amount * 29 / 1_000));
        Emit("checkout.session.completed", Session(payment));
    }

    /// <summary>Announces the end of a checkout that has been unpaid for a day.</summary>
    public void Expire(FakePayment payment) => Emit("checkout.session.expired", Session(payment));

    /// <summary>Completes a checkout with a bank debit, or lets that debit fail.</summary>
    public void Debit(FakePayment payment, bool hasFailed)
    {
        payment.DebitStatus = hasFailed ? "failed" : "pending";
        Emit(hasFailed ? "checkout.session.async_payment_failed" : "checkout.session.completed", Session(payment));
    }

    public void Refund(FakePayment payment, long amount)
    {
        payment.Refunded += amount;
        Book("refund", $"re_{payment.Number}", -amount);
        Emit("charge.refunded", Charge(payment));
    }

    public void OpenDispute(FakePayment payment, long amount)
    {
        (payment.Disputed, payment.DisputeStatus) = (amount, "needs_response");
        Book("adjustment", Dispute(payment), -amount, fee: 150);
        Emit("charge.dispute.created", Dispute(payment));
    }

    /// <summary>A dispute that withdraws nothing.</summary>
    public void OpenInquiry(FakePayment payment)
    {
        payment.DisputeStatus = "warning_needs_response";
        Emit("charge.dispute.created", Dispute(payment));
    }

    public void CloseDispute(FakePayment payment, bool isWon)
    {
        payment.DisputeStatus = isWon ? "won" : "lost";
        if (isWon)
            Book("adjustment", Dispute(payment), payment.Disputed);
        Emit("charge.dispute.closed", Dispute(payment));
    }

    public void WarnOfFraud(FakePayment payment) =>
        Emit(
            "radar.early_fraud_warning.created",
            new
            {
                id = $"issfr_{payment.Number}",
                @object = "radar.early_fraud_warning",
                payment_intent = $"pi_{payment.Number}",
            }
        );

    /// <summary>Adds a balance transaction. Its source is an id, or an expanded object.</summary>
    public void Book(string type, object source, long amount, long fee = 0)
    {
        Balance += amount - fee;
        var id = $"txn_{_statement.Count}";
        _statement.Add(
            (
                NowMs,
                id,
                new
                {
                    id,
                    @object = "balance_transaction",
                    type,
                    source,
                    amount,
                    fee,
                    currency = "usd",
                }
            )
        );
    }

    private static long Number(string? text) => long.Parse(text ?? "0", CultureInfo.InvariantCulture);

    private static object List(IEnumerable<object> data, bool hasMore = false) =>
        new
        {
            @object = "list",
            data,
            has_more = hasMore,
        };

    private static object Page(List<(long AtMs, string Id, object Body)> all, NameValueCollection form, long oldestMs)
    {
        var end = form["starting_after"] is { } last ? all.FindIndex(one => one.Id == last) : all.Count;
        var rest = all[..end].FindAll(one => one.AtMs >= Math.Max(oldestMs, 1_000 * Number(form["created[gte]"])));
        return List(rest.TakeLast(PageSize).Reverse().Select(one => one.Body), rest.Count > PageSize);
    }

    private static object Charge(FakePayment one) =>
        new
        {
            id = $"ch_{one.Number}",
            @object = "charge",
            payment_intent = $"pi_{one.Number}",
            status = one.PaidMs == 0 ? one.DebitStatus : "succeeded",
            currency = "usd",
            amount = one.Amount,
            amount_refunded = one.Refunded,
            disputed = one.DisputeStatus is not null,
        };

    private static object Dispute(FakePayment one) =>
        new
        {
            id = $"du_{one.Number}",
            @object = "dispute",
            payment_intent = $"pi_{one.Number}",
            amount = one.Disputed,
            status = one.DisputeStatus,
        };

    private object Session(FakePayment one) =>
        new
        {
            id = $"cs_{one.Number}",
            @object = "checkout.session",
            client_reference_id = one.Deposit,
            amount_total = one.Amount,
            created = one.CreatedMs / 1_000,
            metadata = new { owner = one.Owner },
            url = $"{PagesUrl}pay/{one.Number}",
            payment_intent = one is { PaidMs: 0, DebitStatus: null } ? null : $"pi_{one.Number}",
            payment_status = one.PaidMs == 0 ? "unpaid" : "paid",
            status = one.PaidMs != 0 || one.DebitStatus is not null ? "complete"
            : NowMs - one.CreatedMs < DayMs ? "open"
            : "expired",
        };

    /// <summary>Returns an object, or an error's code.</summary>
    private object Route(string method, string[] path, NameValueCollection form) =>
        (method, path) switch
        {
            ("POST", ["checkout", "sessions"]) => CreateSession(form),
            ("GET", ["checkout", "sessions", var id]) => Session(Find(id)),
            ("GET", ["charges"]) => List([Charge(Find(form["payment_intent"]))]),
            ("GET", ["disputes", var id]) => Dispute(Find(id)),
            ("POST", ["refunds"]) => CreateRefund(Find(form["payment_intent"])),
            ("POST", ["accounts"]) => CreateAccount(form["metadata[player]"]!),
            ("POST", ["account_links"]) => new { url = $"{PagesUrl}onboard/{form["account"]}" },
            ("POST", ["transfers"]) => CreateTransfer(form),
            ("GET", ["transfers"]) => List(
                Transfers.Where(one => one.Group == form["transfer_group"]).Select(one => new { id = one.Id })
            ),
            ("GET", ["events"]) => Page(_events, form, NowMs - (30 * DayMs)),
            ("GET", ["balance_transactions"]) => Page(_statement, form, 0),
            _ => "resource_missing",
        };

    private FakePayment Find(string? id) => Payments[(int)Number(id![3..])];

    private object CreateSession(NameValueCollection form)
    {
        var amount = Number(form["line_items[0][price_data][unit_amount]"]) * Number(form["line_items[0][quantity]"]);
        Payments.Add(
            new(Payments.Count, form["client_reference_id"]!, amount, form["success_url"]!, NowMs)
            {
                Owner = form["metadata[owner]"],
            }
        );
        return Session(Payments[^1]);
    }

    private object CreateRefund(FakePayment payment)
    {
        if (payment.Refunded == payment.Amount)
            return "charge_already_refunded";
        if (payment.DisputeStatus is not (null or "won"))
            return "charge_disputed";
        Refund(payment, payment.Amount - payment.Refunded);
        return new { id = $"re_{payment.Number}" };
    }

    private object CreateAccount(string player)
    {
        var id = $"acct_{_players.Count}";
        _players[id] = player;
        return new { id };
    }

    private object CreateTransfer(NameValueCollection form)
    {
        var (group, account, amount) = (form["transfer_group"]!, form["destination"]!, Number(form["amount"]));
        if (!Onboarded.Contains(account))
            return "insufficient_capabilities_for_transfer";
        if (amount > Balance)
            return "balance_insufficient";
        var id = $"tr_{Transfers.Count}";
        Transfers.Add(new(id, group, _players[account], amount));
        var transfer = new
        {
            id,
            @object = "transfer",
            amount,
            transfer_group = group,
            created = NowMs / 1_000,
            metadata = new { owner = form["metadata[owner]"] },
        };
        Book("transfer", transfer, -amount);
        return transfer;
    }

    private void Emit(string type, object subject)
    {
        var id = $"evt_{_events.Count}";
        var body = new
        {
            id,
            @object = "event",
            api_version = "2023-08-16",
            type,
            request = new { },
            data = new { @object = subject },
        };
        _events.Add((NowMs, id, body));
        Webhooks.Add(JsonSerializer.Serialize(body));
    }
}
