using Egregore.Content.Sharing;
using static Egregore.Content.ContentModule;

namespace Egregore.Content;

#pragma warning disable EGGAME105 // The catalog is complete before the world opens.

/// <summary>Reducer methods for players' assets, available in any room. Only the server has the assets.</summary>
public static class ContentRules
{
    /// <summary>Loads a certified asset. The journal records it, so a replay does not need the store.</summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="id">Untrusted: 64 hexadecimal digits, as used by pages.</param>
    /// <returns>Null if it is unknown, of another kind, taken down, or invalid under the current rules.</returns>
    /// <exception cref="InvalidOperationException">The game does not list the kind.</exception>
    public static T? FindAsset<T>(this ReducerContext ctx, string id)
        where T : class
    {
        var catalog = ctx.Db.Definition.Modules.OfType<ContentModule>().FirstOrDefault()?.Catalog;
        if (catalog?.Kinds.Any(kind => kind is Content<T>) != true)
            throw new InvalidOperationException($"Add new Content<{typeof(T).Name}>() to the game's Modules.");
        if (
            !ContentId.TryParse(id, out var wanted) || ctx.Db.Table<ContentAsset, ulong>().Find(wanted.A) is not { } row
        )
        {
            return null;
        }
        var bytes = row.ReadBytes().Span;
        return
            ContentId.Of(bytes) == wanted
            && catalog.Check(bytes, out var asset).FirstMessage is null
            && catalog.KindOf(asset) is Content<T> own
            ? own.Unwrap(asset.Data)
            : null;
    }

    /// <summary>Counts a play of an asset for the console. It waits for the disk, so call it once a room.</summary>
    public static void CountPlay(this ReducerContext ctx, string id)
    {
        var plays = ctx.Db.Table<ContentPlay, ulong>();
        if (ContentId.TryParse(id, out var asset) && ctx.Db.Table<ContentAsset, ulong>().Contains(asset.A))
            plays.Put(new(asset.A, (plays.Find(asset.A)?.Count ?? 0) + 1));
    }

    /// <summary>
    /// Lets a player vote on assets and take part in contests. Call it for an achievement that takes effort, never for
    /// time online. It only raises a weight, and never one that the operator has set to 0.
    /// </summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="player">The player.</param>
    /// <param name="weight">1 to 1,000. The 512 highest weights have a vote; the earliest wins a tie.</param>
    /// <exception cref="ArgumentOutOfRangeException">The weight is out of range.</exception>
    public static void Establish(this ReducerContext ctx, PeerId player, int weight = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(weight, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(weight, Voters.WeightMax);
        var voters = ctx.Db.Table<ContentVoter, PeerId>();
        if (voters.Find(player) is { } known && (known.Weight == 0 || known.Weight >= weight))
            return;
        voters.Put(new(player, weight, ctx.WorldTimeMs));
        Revise(ctx);
    }

    internal static void Revise(ReducerContext ctx) =>
        ctx.Db.Table<ContentRevision, int>().Put(new(0, Math.Max(ctx.WorldTimeMs, RevisionOf(ctx.Db) + 1)));
}
