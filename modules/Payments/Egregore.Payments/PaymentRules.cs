using static Egregore.Payments.PaymentsModule;

namespace Egregore.Payments;

/// <summary>Entitlement checks for reducers, in any room.</summary>
public static class PaymentRules
{
    /// <summary>Whether a player has bought a product or an asset, and was not refunded.</summary>
    public static bool Owns(this ReducerContext ctx, PeerId player, string item) =>
        ctx.Db.Table<Entitlement, string>().Contains(KeyOf(player, item));

    /// <summary>
    /// Whether a player may use an asset: it has no price, or the player has made it or bought it. Only the server
    /// knows the prices. It does not check that the asset exists.
    /// </summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="player">The player.</param>
    /// <param name="asset">The asset's id, in either letter case.</param>
    public static bool MayUse(this ReducerContext ctx, PeerId player, string asset) =>
        ctx.Db.Table<ListedAsset, string>().Find(asset.ToLowerInvariant()) is not { HasPrice: true } listed
        || listed.Seller == player
        || ctx.Owns(player, listed.Asset);

    internal static string KeyOf(PeerId player, string item) => $"{player}:{item}";
}
