using Egregore.Payments.Server.Trade;
using Egregore.Server.Seams;

namespace Egregore.Payments.Server.Views;

/// <summary>
/// An asset with its listing and the player's order, where they exist. After a refund, buying it again is final.
/// </summary>
internal sealed record AssetView(CatalogAsset Asset, Listing? Listing, OrderView? Order, bool WasRefunded);

internal sealed record ProductView(Product Product, bool IsOwned);

/// <summary>What <c>/market</c> shows to a player.</summary>
internal sealed record Storefront(
    PeerId Player,
    Terms Terms,
    Balances Balances,
    List<ProductView> Products,
    List<AssetView> Assets,
    bool HasMore
)
{
    private const int PageSize = 24;

    /// <summary>The player's remaining play time; null if the game sells no play time.</summary>
    public int? PlayMinutes { get; init; }

    /// <summary>A banned player cannot buy or sell.</summary>
    public Accounts.Server.BanInfo? Ban { get; init; }

    /// <param name="sql">The snapshot.</param>
    /// <param name="payments">The payment system.</param>
    /// <param name="player">The viewer.</param>
    /// <param name="text">A part of a name, a kind or a tag; or an id.</param>
    /// <param name="view"><c>popular</c>, <c>rated</c>, <c>new</c>, <c>cheap</c>, <c>owned</c> or <c>mine</c>.</param>
    /// <param name="page">The page, from 0.</param>
    public static Storefront Read(Sql sql, PaymentSystem payments, PeerId player, string text, string view, int page)
    {
        var ids =
            view == "mine"
                ? [.. (payments.Assets?.MadeBy(player) ?? []).Skip(page * PageSize)]
                : Search(sql, player, text.Trim().ToLowerInvariant(), view, page);
        return new(
            player,
            new(payments),
            Balances.Read(sql, player),
            [
                .. payments.Shop.Products.Select(one => new ProductView(
                    one,
                    !one.IsConsumable && sql.Owns(player, one.Id)
                )),
            ],
            [.. ids.Take(PageSize).Select(id => payments.Assets?.Find(id)).OfType<CatalogAsset>().Select(Describe)],
            ids.Count > PageSize
        );

        AssetView Describe(CatalogAsset asset) =>
            new(
                asset,
                Market.FindListing(sql, asset.Id),
                sql.FindPurchase(player, asset.Id) is { } order
                    ? new(order, payments.Shop.ReturnRefusal(sql, order) is null)
                    : null,
                sql.WasRefunded(player, asset.Id)
            );
    }

    // Ratings begin with five votes of three stars, so that one friend's vote does not top the list.
    private static List<string> Search(Sql sql, PeerId player, string text, string view, int page) =>
        sql.Rows<string>(
            $"""
            SELECT asset FROM payment_listing
            WHERE ({text} IN ('', asset) OR REPLACE(words, {text}, '') <> words) AND CASE {view}
              WHEN 'owned' THEN asset IN (SELECT item FROM payment_order WHERE buyer = {player} AND state <> 'Refunded')
              ELSE state = 'ForSale' END
            ORDER BY CASE {view} WHEN 'popular' THEN sales WHEN 'cheap' THEN -price
              WHEN 'rated' THEN 1000 * (stars + 15) / (ratings + 5) ELSE version END DESC, asset
            LIMIT {PageSize + 1} OFFSET {page * PageSize}
            """
        );
}
