namespace Egregore.Payments;

/// <summary>Something that the game sells at <c>/market</c>.</summary>
/// <param name="Id">1 to 32 lower-case letters, digits and hyphens. Purchases store it, so never reuse one.</param>
/// <param name="Title">The title shown to players.</param>
/// <param name="Price">0 to 1,000,000 credits. The operator can override it in <c>Payments:Prices</c>.</param>
public sealed record Product(string Id, string Title, int Price)
{
    /// <summary>The highest price, in credits.</summary>
    public const int PriceMax = 1_000_000;

    /// <summary>A sentence below the title. Default: none.</summary>
    public string Description { get; init; } = "";

    /// <summary>Whether a player can buy it repeatedly. Default false, except for play time.</summary>
    public bool IsConsumable
    {
        get => field || PlayMinutes > 0;
        init;
    }

    /// <summary>
    /// The play time that it adds, up to 1,000,000 minutes. If any product has some, players need play time to join.
    /// </summary>
    public int PlayMinutes { get; init; }

    internal string? Problem =>
        Id is not { Length: > 0 and <= 32 } || !Id.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-')
            ? "its id must have 1 to 32 lower-case letters, digits and hyphens"
        : string.IsNullOrWhiteSpace(Title) ? "it needs a title"
        : Price is < 0 or > PriceMax ? $"its price must be 0 to {PriceMax}"
        : PlayMinutes is < 0 or > PriceMax ? $"its PlayMinutes must be 0 to {PriceMax}"
        : null;
}

/// <summary>A purchase, as the game receives it.</summary>
/// <param name="Order">The order's id, which the ledger and the player's history have too.</param>
/// <param name="Player">The buyer, who may be offline or in any room.</param>
/// <param name="Item">A product's id, an asset's id, or <see cref="PaymentsModule.ContestBadge"/>.</param>
public sealed record Purchase(string Order, PeerId Player, string Item);
