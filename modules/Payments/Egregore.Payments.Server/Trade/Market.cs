using System.Collections.Immutable;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Server.Seams;
using static Egregore.Payments.Server.Accounting.AccountKind;

namespace Egregore.Payments.Server.Trade;

/// <summary>Listings of players' assets, with ratings, takedowns and contest prizes.</summary>
internal sealed class Market(SqlDatabase database, PaymentOptions options, IAssetCatalog? assets)
{
    /// <summary>The part of the creator's share that a remix pays to the author of its original.</summary>
    public const int RemixPercent = 20;

    /// <summary>Votes can reach the server after the deadline.</summary>
    private const long ContestGraceMs = 10 * Times.MinuteMs;

    private const int RemixDepthMax = 64;

    /// <summary>The number of entries that a contest needs for a badge and a prize.</summary>
    private const int ContestEntriesMin = 3;

    private ImmutableHashSet<string> _takenDown = [];
    private long _awardAtMs;
    private volatile bool _areAssetsRestored;

    public static Listing? FindListing(Sql sql, string asset) =>
        sql.Find<Listing>($"SELECT * FROM payment_listing WHERE asset = {asset}");

    /// <summary>
    /// An original that a remix's author has to buy. Only one that had a price at the first listing counts, or its
    /// author could raise the price as a ransom.
    /// </summary>
    public static CatalogAsset? FindUnpaid(Sql sql, Listing remix, List<CatalogAsset> lineage) =>
        OriginalsOf(remix, lineage)
            .Find(one =>
                sql.Exists($"SELECT 1 FROM payment_prerequisite WHERE remix = {remix.Asset} AND original = {one.Id}")
                && HasPrice(sql, one)
                && !sql.Owns(remix.Seller, one.Id)
            );

    /// <summary>
    /// Once after the start: gives the game the listed assets that it has lost, because it was restored to an earlier
    /// time than the ledger. Anybody could upload those, and be paid as their author.
    /// </summary>
    public async Task RestoreAssetsAsync()
    {
        if (assets is null || _areAssetsRestored)
            return;
        var stored = await database.ReadAsync(sql =>
            sql.Stream<(PeerId Author, string Id)>($"SELECT author, short_id FROM payment_asset")
                .ToLookup(one => one.Author, one => one.Id)
        );
        foreach (var id in stored.SelectMany(ids => ids.Except(assets.MadeBy(ids.Key).Select(ShortIdOf))))
        {
            var upload = await database.ReadAsync(sql =>
                sql.Find<string>($"SELECT upload FROM payment_asset WHERE short_id = {id}")
            );
            if (upload is not null)
                await assets.RestoreAsync(Convert.FromBase64String(upload));
        }
        _areAssetsRestored = true;
    }

    /// <summary>An asset and its ancestors, the oldest last; null if there is no such asset.</summary>
    public async Task<List<CatalogAsset>?> FindLineageAsync(string id)
    {
        await RestoreAssetsAsync();
        return assets?.Find(id) is { } asset ? LineageOf(asset) : null;
    }

    /// <summary>Splits an asset's price among its recipients.</summary>
    public Share[] SharesOf(Listing listing, List<CatalogAsset> lineage)
    {
        // The oldest gets the royalty, so that an accomplice's remix in between diverts nothing.
        var original = OriginalsOf(listing, lineage).LastOrDefault();
        var royalty = original is null ? 0 : options.CreatorPercent * RemixPercent;
        var sale = new Share(new(Earned, lineage[0].Author), (100 * options.CreatorPercent) - royalty, Reason.Sale);
        return original is null ? [sale] : [sale, new(new(Earned, original.Author), royalty, Reason.Royalty)];
    }

    /// <summary>Lists an asset, changes its price, or withdraws it. Earlier buyers keep it.</summary>
    public async Task ListAsync(PeerId seller, string? id, long price, bool isForSale, bool isConfirmed)
    {
        Input.Number(price, "price", 0, isForSale ? options.DepositMax : Product.PriceMax);
        if (await FindLineageAsync(id ?? "") is not [var asset, ..] lineage || asset.Author != seller)
            throw PaymentRefusal.Unknown("creation of yours. Share it in the studio first");
        var state = isForSale ? ListingState.ForSale : ListingState.Withdrawn;
        var (shortId, words) = (ShortIdOf(asset.Id), $"{asset.Name} {asset.Kind} {asset.Tags}");
        await database.WriteAsync(sql =>
        {
            var earlier = FindListing(sql, asset.Id);
            // A stolen device must not give assets away, or end its owner's right of return by listing a remix.
            if (!isConfirmed && (isForSale || price != earlier?.Price))
                throw PaymentRefusal.SignInRequired("Listing a creation");
            sql.Run(
                $"""
                INSERT INTO payment_listing AS old VALUES ({asset.Id}, {shortId}, {seller},
                  {words.ToLowerInvariant()}, {price}, {state}, {sql.NowMs}, 1, 0, 0, 0, {lineage.Count - 1L})
                ON CONFLICT (asset) DO UPDATE SET price = {price}, state = {state}, due_ms = 1,
                  version = CASE WHEN old.version < {sql.NowMs} THEN {sql.NowMs} ELSE old.version + 1 END
                WHERE old.state IN ('ForSale', 'Withdrawn')
                """
            );
            var listing = FindListing(sql, asset.Id)!;
            if (isForSale && listing.Ancestors >= RemixDepthMax)
                throw PaymentRefusal.Conflict("original", $"A remix can have at most {RemixDepthMax - 1} ancestors.");
            var originals = OriginalsOf(listing, lineage);
            foreach (var priced in originals.Where(one => earlier is null && HasPrice(sql, one)))
                sql.Run($"INSERT INTO payment_prerequisite VALUES ({asset.Id}, {priced.Id})");
            if (isForSale && FindUnpaid(sql, listing, lineage) is { } unpaid)
                throw PaymentRefusal.Conflict("original", $"Buy “{unpaid.Name}” before you list a remix of it.");
            lineage.ForEach(one => StoreUpload(sql, one));
            if (isForSale)
                originals.ForEach(one => ForbidReturn(sql, seller, one.Id));
            Tallies.Recount(sql, asset.Id);
        });
    }

    /// <summary>Takes a seller's assets off the market. Earlier buyers keep them.</summary>
    public Task WithdrawAllAsync(PeerId seller) =>
        database.WriteAsync(sql =>
            sql.Run($"UPDATE payment_listing SET state = 'Withdrawn' WHERE seller = {seller} AND state = 'ForSale'")
        );

    public Task RateAsync(PeerId buyer, string? id, long stars) =>
        database.WriteAsync(sql =>
        {
            var order = sql.FindOrder(Input.Text(id, "order"));
            if (order is not { Kind: OrderKind.Asset, State: not OrderState.Refunded } || order.Buyer != buyer)
                throw PaymentRefusal.Unknown("order");
            sql.Run($"UPDATE payment_order SET stars = {Input.Number(stars, "stars", 1, 5)} WHERE id = {order.Id}");
            Tallies.Remove(sql, order);
            Tallies.Add(sql, order with { Stars = stars });
        });

    /// <summary>Ends the listings of assets that were taken down, and refunds their buyers.</summary>
    /// <remarks>It waits for the end of a pause: a restored ledger shows earnings that have been paid out.</remarks>
    public async Task FollowTakedownsAsync(bool isResuming)
    {
        var ids = (assets?.TakenDown() ?? []).Where(id => !_takenDown.Contains(id)).ToList();
        if (ids is [] || (!isResuming && await database.ReadAsync(Pauses.IsPaused)))
            return;
        // Each batch is a write of its own, so that purchases can continue meanwhile.
        foreach (var batch in ids.Chunk(Upkeep.BatchSize))
            await database.WriteAsync(sql => Array.ForEach(batch, id => Delist(sql, id)));
        while (!await database.WriteAsync(RefundTakenDown)) { }
        _takenDown = _takenDown.Union(ids);
    }

    public async Task AwardPrizesAsync()
    {
        if (assets is null || database.NowMs < _awardAtMs)
            return;
        _awardAtMs = database.NowMs + Times.MinuteMs;
        var ended = assets.ContestsEndedBy(database.NowMs - ContestGraceMs);
        foreach (var contest in ended.Where(contest => contest.Entries >= ContestEntriesMin))
            await database.WriteAsync(sql => Award(sql, contest));
    }

    private static string ShortIdOf(string id) => id[..IAssetCatalog.ShortIdLength];

    private static bool HasPrice(Sql sql, CatalogAsset asset) => FindListing(sql, asset.Id) is { Price: > 0 };

    /// <summary>
    /// An asset's ancestors by other players, the oldest last. Those that were uploaded after its first listing do not
    /// count, since anybody who has their bytes could do that.
    /// </summary>
    private static List<CatalogAsset> OriginalsOf(Listing listing, List<CatalogAsset> lineage) =>
        [
            .. lineage
                .Skip(1)
                .Take((int)listing.Ancestors)
                .Where(one => !one.Author.IsNone && one.Author != lineage[0].Author),
        ];

    /// <summary>The listing does this, not a sale, which the original's author could stage and then return.</summary>
    private static void ForbidReturn(Sql sql, PeerId remixer, string original) =>
        sql.Run(
            $"""
            UPDATE payment_order SET note = 'You have listed a remix of this.'
            WHERE buyer = {remixer} AND item = {original} AND state = 'Held'
            """
        );

    private static void StoreUpload(Sql sql, CatalogAsset asset)
    {
        var id = ShortIdOf(asset.Id);
        if (sql.Exists($"SELECT 1 FROM payment_asset WHERE short_id = {id}"))
            return;
        var upload = Convert.ToBase64String(asset.Upload.Span);
        sql.Run($"INSERT INTO payment_asset VALUES ({id}, {asset.Author}, {upload})");
    }

    private static void Delist(Sql sql, string shortId)
    {
        sql.Run($"UPDATE payment_listing SET state = 'TakenDown' WHERE short_id = {shortId}");
        sql.Run($"DELETE FROM payment_asset WHERE short_id = {shortId}");
    }

    /// <summary>Returns whether all buyers have been refunded.</summary>
    private static bool RefundTakenDown(Sql sql)
    {
        var sold = sql.Rows<string>(
            $"""
            SELECT asset FROM payment_listing l WHERE state = 'TakenDown'
              AND EXISTS (SELECT 1 FROM payment_order o WHERE o.item = l.asset AND o.state <> 'Refunded')
            """
        );
        // The oldest earnings count as spent first, so what the seller has left belongs to the latest buyers.
        var orders = sold.SelectMany(LatestOf).OrderByDescending(one => one.AtMs).Take(Upkeep.BatchSize).ToList();
        orders.ForEach(order => Orders.Refund(sql, order, "It was taken down."));
        return orders.Count < Upkeep.BatchSize;

        // One query for all assets would sort all their orders for each batch.
        List<Order> LatestOf(string asset) =>
            sql.Rows<Order>(
                $"""
                SELECT * FROM payment_order WHERE item = {asset} AND state <> 'Refunded'
                ORDER BY at_ms DESC LIMIT {Upkeep.BatchSize}
                """
            );
    }

    private void Award(Sql sql, ContestResult contest)
    {
        var (id, winner) = ($"prize-{contest.Contest:x16}", contest.Winner);
        if (sql.FindOrder(id) is not null)
            return;
        // Players announce and date contests themselves, so only the server's clock can bound the awards.
        var lastWinMs = sql.Find<long>(
            $"SELECT MAX(at_ms) FROM payment_order WHERE buyer = {winner} AND item = {PaymentsModule.ContestBadge}"
        );
        if (lastWinMs > sql.NowMs - Times.DayMs)
            return;
        var title = $"Winner of the contest “{contest.Theme}”";
        Orders.Place(
            sql,
            new(id, OrderKind.Prize, winner, default, PaymentsModule.ContestBadge, title, 0),
            holdDays: 0
        );
        // Accomplices can invent a contest, so a prize that can buy something of value waits for the operator.
        var prize = options.ContestPrize * Ledger.Credit;
        new Chain(sql, id).Move(Grants, new(Granted, winner), prize, Reason.Prize, Phase.Pending);
        if (prize == 0 || options.Provider == PaymentProvider.PlayMoney)
            Orders.Release(sql, sql.FindOrder(id)!);
    }

    /// <summary>An asset and all its ancestors.</summary>
    private List<CatalogAsset> LineageOf(CatalogAsset remix)
    {
        List<CatalogAsset> line = [remix];
        while (line.Count <= RemixDepthMax && assets!.Find(line[^1].Original) is { } original)
            line.Add(original);
        return line;
    }
}
