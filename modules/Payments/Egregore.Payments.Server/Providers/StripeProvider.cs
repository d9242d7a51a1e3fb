using System.Net;
using Stripe;
using Stripe.Checkout;
using Stripe.Radar;

namespace Egregore.Payments.Server.Providers;

/// <summary>
/// Hosted Checkout, and separate transfers to Express accounts
/// (https://docs.stripe.com/connect/separate-charges-and-transfers). No card or bank data reaches the server.
/// </summary>
internal sealed class StripeProvider(PaymentOptions options, HttpClient http) : IPaymentProvider
{
    private const int WebhookAgeSecondsMax = 300;
    private const int PageSize = 100;
    private const string TagKey = "owner";

    private static readonly List<string> EventTypes =
    [
        "checkout.session.completed",
        "checkout.session.expired",
        "checkout.session.async_payment_succeeded",
        "checkout.session.async_payment_failed",
        "charge.refunded",
        "charge.refund.updated",
        "charge.dispute.created",
        "charge.dispute.updated",
        "charge.dispute.closed",
        "radar.early_fraud_warning.created",
    ];

    // The upkeep retries, also after a restart.
    private readonly V1Services _api = new StripeClient(
        options.Stripe.SecretKey,
        httpClient: new SystemNetHttpClient(http, maxNetworkRetries: 0, enableTelemetry: false),
        apiBase: options.Stripe.ApiUrl.TrimEnd('/')
    ).V1;

    public PaymentProvider Name => PaymentProvider.Stripe;

    public async Task<ProviderLink> BeginCheckoutAsync(string deposit, string tag, long credits)
    {
        var price = new SessionLineItemPriceDataOptions
        {
            Currency = options.Currency,
            UnitAmount = credits,
            ProductData = new() { Name = Currencies.Describe(credits) },
        };
        var request = new SessionCreateOptions
        {
            Mode = "payment",
            ClientReferenceId = deposit,
            Metadata = new() { [TagKey] = tag },
            LineItems = [new() { PriceData = price, Quantity = 1 }],
            PaymentIntentData = new() { Description = deposit },
            SuccessUrl = options.Stripe.ReturnUrl,
            CancelUrl = options.Stripe.ReturnUrl,
        };
        var session = await CallAsync(_api.Checkout.Sessions.CreateAsync(request, Idempotent(deposit)));
        return new(session.Id, session.Url);
    }

    public async Task<PaymentStatus?> GetPaymentAsync(string checkout, IReadOnlyList<string> disputes)
    {
        var session = await CallAsync(_api.Checkout.Sessions.GetAsync(checkout));
        var isPaid = session.PaymentStatus == "paid";
        if (!isPaid && (session.Status != "complete" || session.PaymentIntentId is null))
            return new(session.Status == "expired" ? DepositState.Expired : DepositState.Open);
        var charges = await CallAsync(_api.Charges.ListAsync(new() { PaymentIntent = session.PaymentIntentId }));
        // A bank debit takes days. If it fails, its checkout stays complete and unpaid.
        if (!isPaid)
        {
            return new(
                charges.Any() && charges.All(one => one.Status == "failed") ? DepositState.Expired : DepositState.Open
            );
        }
        var charge = charges.FirstOrDefault(one => one.Status == "succeeded" && one.Currency == options.Currency)
            ?? throw new ProviderException(
                $"{checkout} has no charge in {options.Currency}",
                new InvalidDataException()
            );

        var credits = charge.Amount - charge.AmountRefunded;
        var state = credits > 0 ? DepositState.Paid : DepositState.Refunded;
        // Its notice is still to come.
        if (charge.Disputed && disputes.Count == 0)
            state = DepositState.Disputed;
        var disputed = 0L;
        foreach (var id in disputes)
        {
            var dispute = await CallAsync(_api.Disputes.GetAsync(id));
            if (dispute.Status is "won" or "warning_closed" or "prevented")
                continue;
            // An inquiry withdraws nothing.
            var withdrawn = dispute.Status.StartsWith("warning_", StringComparison.Ordinal) ? 0 : dispute.Amount;
            credits -= withdrawn;
            disputed += dispute.Status == "lost" ? 0 : withdrawn;
            if (state != DepositState.Disputed)
                state = dispute.Status == "lost" ? DepositState.ChargedBack : DepositState.Disputed;
        }
        return new(state, credits, session.PaymentIntentId, charge.Id, disputed);
    }

    public async Task<string?> RefundAsync(string payment)
    {
        try
        {
            // A full refund can happen only once, and a fixed key would repeat a refusal for a day.
            await CallAsync(_api.Refunds.CreateAsync(new() { PaymentIntent = payment }));
            return null;
        }
        catch (ProviderException e) when (FinalError(e) is { } error)
        {
            return error.Code == "charge_already_refunded" ? null : error.Message;
        }
    }

    public async Task<ProviderLink> OnboardAsync(PeerId player, string? payee, string? details)
    {
        var account = new AccountCreateOptions
        {
            Type = "express",
            Capabilities = new() { Transfers = new() { Requested = true } },
            Metadata = new() { ["player"] = $"{player}" },
        };
        payee ??= (await CallAsync(_api.Accounts.CreateAsync(account, Idempotent($"payee-{player}")))).Id;
        var link = new AccountLinkCreateOptions
        {
            Account = payee,
            Type = "account_onboarding",
            ReturnUrl = options.Stripe.ReturnUrl,
            RefreshUrl = options.Stripe.ReturnUrl,
        };
        return new(payee, (await CallAsync(_api.AccountLinks.CreateAsync(link))).Url);
    }

    // Stripe forgets an idempotency key after a day, but not the group.
    public async Task<string?> FindTransferAsync(string payout) =>
        (await CallAsync(_api.Transfers.ListAsync(new() { TransferGroup = payout }))).FirstOrDefault()?.Id;

    public async Task<PayoutResult?> PayAsync(string payout, string tag, string payee, long credits)
    {
        var transfer = new TransferCreateOptions
        {
            Amount = credits,
            Currency = options.Currency,
            Destination = payee,
            TransferGroup = payout,
            Metadata = new() { [TagKey] = tag },
        };
        try
        {
            return new(IsPaid: true, (await CallAsync(_api.Transfers.CreateAsync(transfer, Idempotent(payout)))).Id);
        }
        catch (ProviderException e) when (FinalError(e) is { } error)
        {
            return new(
                IsPaid: false,
                error.Code switch
                {
                    "insufficient_capabilities_for_transfer" => "Finish your payout setup first.",
                    "balance_insufficient" => PayoutResult.NoFunds,
                    _ => $"Stripe refused it ({error.Code ?? error.Type}).",
                }
            );
        }
    }

    public Notice? ReadWebhook(string body, IHeaderDictionary headers, long nowMs)
    {
        try
        {
            // Only ids are read, which all versions of the API have.
            return NoticeOf(
                EventUtility.ConstructEvent(
                    body,
                    headers["Stripe-Signature"].ToString(),
                    options.Stripe.WebhookSecret,
                    WebhookAgeSecondsMax,
                    nowMs / 1_000,
                    throwOnApiVersionMismatch: false
                )
            );
        }
        // The library throws many types for malformed input.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw PaymentRefusal.Bad("The webhook is malformed, wrongly signed, or more than five minutes old.");
        }
    }

    public async Task<List<Notice>> ListNoticesAsync(long sinceMs)
    {
        var events = _api.Events.ListAutoPagingAsync(
            new()
            {
                Created = Since(sinceMs),
                Types = EventTypes,
                Limit = PageSize,
            }
        );
        return await CallAsync(events.Select(NoticeOf).OfType<Notice>().ToListAsync().AsTask());
    }

    public async Task<List<Movement>?> ListMovementsAsync(long sinceMs)
    {
        var lines = _api.BalanceTransactions.ListAutoPagingAsync(
            new()
            {
                Created = Since(sinceMs),
                Expand = ["data.source"],
                Limit = PageSize,
            }
        );
        return await CallAsync(lines.Select(MovementOf).ToListAsync().AsTask());
    }

    private Movement MovementOf(BalanceTransaction line)
    {
        var kind = line.Type switch
        {
            "charge" or "payment" => MovementKind.Deposit,
            "transfer" => MovementKind.Payout,
            "transfer_refund" or "transfer_failure" or "transfer_cancel" => MovementKind.PayoutReversal,
            _ => MovementKind.Other,
        };
        var fee = line.Type == "stripe_fee" ? line.Fee - line.Amount : line.Fee;
        var movement = new Movement(line.Id, kind, line.SourceId ?? "", Math.Abs(line.Amount), fee)
        {
            Notice = line.Source is Dispute { PaymentIntentId: { } payment }
                ? new(line.Id, payment, line.Source.Id)
                : null,
            Origin = line.Source is Transfer sent
                ? OriginOf(sent, sent.TransferGroup, sent.Amount, sent.Created)
                : null,
        };
        return line.Currency == options.Currency ? movement : movement with { Credits = null, Fee = 0 };
    }

    private static Notice? NoticeOf(Event happened) =>
        happened.Data?.Object switch
        {
            Session { Status: not "complete" } session => new(happened.Id, session.Id, "") { IsUnpaid = true },
            Session session => new(happened.Id, session.Id, "")
            {
                IsUnpaid = session.PaymentStatus != "paid",
                Origin = OriginOf(session, session.ClientReferenceId, session.AmountTotal, session.Created),
            },
            Charge { PaymentIntentId: { } payment } => new(happened.Id, payment, ""),
            Refund { PaymentIntentId: { } payment } => new(happened.Id, payment, ""),
            Dispute { PaymentIntentId: { } payment } dispute => new(happened.Id, payment, dispute.Id),
            EarlyFraudWarning { PaymentIntentId: { } payment } => new(happened.Id, payment, Notice.Fraud),
            _ => null,
        };

    private static Origin? OriginOf(IHasMetadata source, string? id, long? credits, DateTime created) =>
        id is not null && credits > 0 && source.Metadata?.GetValueOrDefault(TagKey) is { } tag
            ? new(id, tag, credits.Value, (long)(created - DateTime.UnixEpoch).TotalMilliseconds)
            : null;

    private static DateRangeOptions Since(long timeMs) =>
        new() { GreaterThanOrEqual = DateTimeOffset.FromUnixTimeMilliseconds(timeMs).UtcDateTime };

    private static RequestOptions Idempotent(string key) => new() { IdempotencyKey = key };

    /// <summary>The error, if it proves that nothing has happened (https://docs.stripe.com/error-low-level).</summary>
    private static StripeError? FinalError(ProviderException failure) =>
        failure.InnerException
            is StripeException
            {
                HttpStatusCode: HttpStatusCode.BadRequest or HttpStatusCode.PaymentRequired or HttpStatusCode.NotFound,
                StripeError: { Type: "invalid_request_error" } error,
            }
            ? error
            : null;

    private static async Task<T> CallAsync<T>(Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (Exception e) when (e is StripeException or HttpRequestException or OperationCanceledException)
        {
            throw new ProviderException($"Stripe: {e.Message}", e);
        }
    }
}
