namespace Egregore.Payments.Server.Trade;

internal enum OrderKind
{
    Product,
    Asset,
    Prize,

    /// <summary>A helper's work, paid from the buyer's helper budget.</summary>
    Work,
}

internal enum OrderState
{
    Held,
    Released,
    Refunded,
}

/// <summary>
/// A purchase. <c>DueMs</c> is above 0 until the game knows its state. The note says why it was refunded, or why it
/// cannot be returned. For <c>IsWithheld</c>, see <see cref="Withholding"/>.
/// </summary>
internal sealed record Order(
    string Id,
    OrderKind Kind,
    PeerId Buyer,
    PeerId Seller,
    string Item,
    string Title,
    long Amount,
    OrderState State = OrderState.Held,
    long AtMs = 0,
    long ReleaseMs = 0,
    long DueMs = 0,
    long Stars = 0,
    string Note = "",
    bool IsWithheld = false
);

internal enum ListingState
{
    ForSale,
    Withdrawn,
    TakenDown,
}

/// <summary>
/// An asset that is offered for sale. <c>Stars</c> is the sum of its ratings. <c>Ancestors</c> is how many the server
/// had when it was first listed.
/// </summary>
internal sealed record Listing(
    string Asset,
    string ShortId,
    PeerId Seller,
    string Words,
    long Price,
    ListingState State,
    long Version,
    long DueMs,
    long Sales,
    long Ratings,
    long Stars,
    long Ancestors
);
