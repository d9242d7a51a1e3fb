using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Modules;
using static Egregore.Content.ContentModule;

namespace Egregore.Content.Store;

/// <summary>Reads the module's shared tables between transactions, which adds nothing to a journal.</summary>
internal sealed class AssetStore(IWorldModuleContext world, ContentOptions options)
{
    private const int FoundMax = 60;
    private const int PerAuthorMax = 100;
    private const int PerNewcomerMin = 5;
    private const int ReportsPerPlayerMax = 20;

    // From this many open reports on, a newcomer's quota is smaller.
    private const int CrowdedReports = 1_000;
    private const int ReportsPerNewcomerMin = 3;

    public ContentAsset? Find(ulong key) => world.ReadShared(db => Assets(db).Find(key));

    public ContentRating[] RatingsOf(ulong asset) =>
        world.ReadShared(db => db.Table<ContentRating, string>().Where("asset", asset).ToArray());

    /// <summary>The newest matches. Newcomers' assets are limited separately, so they displace no others.</summary>
    public ImmutableArray<ulong> Search(StoreQuery query, Voters voters) =>
        world.ReadShared(db =>
            Assets(db)
                .Rows.Where(one =>
                    (query.Kind is "" || one.Kind == query.Kind)
                    && one.Words.Contains(query.Text, StringComparison.OrdinalIgnoreCase)
                )
                .OrderByDescending(one => one.AtMs)
                .GroupBy(one => IsBacked(one, voters))
                .OrderByDescending(group => group.Key)
                .SelectMany(group => group.Take(FoundMax))
                .Select(one => one.Key)
                .ToImmutableArray()
        );

    /// <summary>Returns why an author cannot store another asset, or null. Nobody else can use up its quota.</summary>
    public string? CheckCapacity(PeerId author, Voters voters)
    {
        var own = world.ReadShared(db => Assets(db).Where("author", author).Count);
        if (own >= PerAuthorMax)
            return $"The server stores at most {PerAuthorMax} assets per player.";
        if (voters.Has(author) || HasSpareRoom(voters))
            return null;
        if (own >= PerNewcomerMin)
            return $"The server stores {PerNewcomerMin} assets of a new player. Play on to earn room for more.";
        return world.TryChargeAddress(author)
            ? null
            : "Too many new assets have come from this address. Try again later.";
    }

    /// <summary>Returns why a report cannot be filed, or null. Nobody else can use up a player's quota.</summary>
    public string? CheckReport(ulong asset, PeerId player, Voters voters) =>
        world.ReadShared(db =>
        {
            var reports = db.Table<ContentReport, string>();
            if (db.Table<ContentTakedown, ulong>().Contains(asset))
                return ContentCatalog.TakenDownMessage;
            // The operator would have to dismiss invented ids one by one.
            if (!voters.Has(player) && !Assets(db).Contains(asset))
                return "The server does not have this asset. Ask an established player to report it.";
            var isRationed = !voters.Has(player) && reports.Count >= CrowdedReports;
            var own = reports.Where("player", player).Count(one => one.Asset != asset);
            if (own >= (isRationed ? ReportsPerNewcomerMin : ReportsPerPlayerMax))
                return $"You have {own} open reports. Wait until the operator has read them.";
            return !isRationed || world.TryChargeAddress(player)
                ? null
                : "Too many reports have come from this address. Try again later.";
        });

    public ContentCounts Count(int submitted, int rejected) =>
        world.ReadShared(db => new ContentCounts(
            submitted,
            rejected,
            Assets(db).Count,
            db.Table<ContentRating, string>().Count,
            db.Table<ContentPlay, ulong>().Rows.Sum(one => (long)one.Count),
            db.Table<ContentReport, string>().Count,
            db.Table<ContentTakedown, ulong>().Count
        ));

    private bool HasSpareRoom(Voters voters) =>
        world.ReadShared(db =>
            Assets(db).Count < options.StoredMax
            && Assets(db).Rows.Count(one => !IsBacked(one, voters)) < options.StoredMax / 2
        );

    /// <summary>Whether the game itself or an established player has made it.</summary>
    private static bool IsBacked(ContentAsset asset, Voters voters) =>
        asset.Author == default || voters.Has(asset.Author);

    private static Table<ContentAsset, ulong> Assets(Database db) => db.Table<ContentAsset, ulong>();
}

/// <summary>
/// The console's metrics. The first two count since the world has opened; the others are the game's.
/// </summary>
internal sealed record ContentCounts(
    int Submitted,
    int Rejected,
    int Accepted,
    int Ratings,
    long Plays,
    int Reports,
    int TakenDown
);
