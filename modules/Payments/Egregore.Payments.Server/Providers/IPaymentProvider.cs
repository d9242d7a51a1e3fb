namespace Egregore.Payments.Server.Providers;

/// <summary>
/// Moves real money, in whole credits. Every method may be repeated, and may throw <see cref="ProviderException"/>.
/// The provider stores a tag with its checkout or transfer, and returns it in an <see cref="Origin"/>.
/// </summary>
internal interface IPaymentProvider
{
    PaymentProvider Name { get; }

    /// <summary>Returns the checkout for a deposit, and the page on which the player pays.</summary>
    Task<ProviderLink> BeginCheckoutAsync(string deposit, string tag, long credits);

    /// <summary>The current state of a checkout; null if only the operator knows it.</summary>
    /// <param name="checkout">From <see cref="BeginCheckoutAsync"/>.</param>
    /// <param name="disputes">The disputes that notices have named for its payment.</param>
    Task<PaymentStatus?> GetPaymentAsync(string checkout, IReadOnlyList<string> disputes);

    /// <summary>Refunds the remainder of a payment. Returns null, or the reason for a refusal.</summary>
    Task<string?> RefundAsync(string payment);

    /// <summary>Returns where a player's payouts go, and the page on which it completes the setup.</summary>
    /// <param name="player">The player.</param>
    /// <param name="payee">From an earlier call, or null.</param>
    /// <param name="details">What the player has entered, if the provider has no page.</param>
    Task<ProviderLink> OnboardAsync(PeerId player, string? payee, string? details);

    /// <summary>The id of a payout's transfer, however old it is; null if there is none.</summary>
    Task<string?> FindTransferAsync(string payout);

    /// <summary>
    /// Sends a payout. Repeating that within a day sends nothing. Returns null if the operator sends it.
    /// </summary>
    Task<PayoutResult?> PayAsync(string payout, string tag, string payee, long credits);

    /// <summary>Verifies a webhook. Returns null for an irrelevant event.</summary>
    /// <exception cref="PaymentRefusal">It is forged, or too old.</exception>
    Notice? ReadWebhook(string body, IHeaderDictionary headers, long nowMs);

    /// <summary>The notices since a time, whether or not their webhooks have arrived.</summary>
    Task<List<Notice>> ListNoticesAsync(long sinceMs);

    /// <summary>The statement since a time; null if there is none.</summary>
    Task<List<Movement>?> ListMovementsAsync(long sinceMs);
}

/// <summary>An object's id at the provider, and its page. The address is empty if it has none.</summary>
internal sealed record ProviderLink(string Id, string Url);

internal enum DepositState
{
    Open,
    Expired,
    Paid,
    Refunded,
    Disputed,
    ChargedBack,
}

/// <param name="State">The payment's state.</param>
/// <param name="Credits">What was paid, less refunds and disputes. With both, it can be negative.</param>
/// <param name="Payment">The id that notices use.</param>
/// <param name="Charge">The id that statements use.</param>
/// <param name="Disputed">The credits that open disputes have withdrawn.</param>
internal sealed record PaymentStatus(
    DepositState State,
    long Credits = 0,
    string Payment = "",
    string Charge = "",
    long Disputed = 0
);

/// <summary>A final outcome, with the transfer's id or the reason for the refusal.</summary>
internal sealed record PayoutResult(bool IsPaid, string Reference)
{
    public const string NoFunds = "The game's operator has to add funds first. Try again tomorrow.";
}

/// <summary>
/// Says that a checkout or a payment has changed, but not how, so the order of notices is irrelevant.
/// </summary>
internal sealed record Notice(string Id, string Subject, string Dispute)
{
    /// <summary>In place of a dispute's id: the card's issuer reports the payment as fraud.</summary>
    public const string Fraud = "fraud-";

    /// <summary>True if it is about a checkout that nobody has paid, such as an expired one.</summary>
    public bool IsUnpaid { get; init; }

    /// <summary>For a completed checkout.</summary>
    public Origin? Origin { get; init; }
}

/// <summary>The deposit or payout that a checkout or a transfer was made for, as the provider has stored it.</summary>
internal sealed record Origin(string Id, string Tag, long Credits, long AtMs);

internal enum MovementKind
{
    Deposit,
    Payout,
    PayoutReversal,
    Other,
}

/// <summary>A line of the provider's statement. Its credits are null if it is in another currency.</summary>
internal sealed record Movement(string Id, MovementKind Kind, string Source, long? Credits, long Fee)
{
    /// <summary>For a dispute: stands in for its notice, which may have expired during a long outage.</summary>
    public Notice? Notice { get; init; }

    /// <summary>For a payout.</summary>
    public Origin? Origin { get; init; }
}

/// <summary>The provider gave no final answer, so the request may have had its effect.</summary>
internal sealed class ProviderException(string message, Exception cause) : IOException(message, cause);
