using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Egregore.Content.Sharing;
using Egregore.Content.Store;
using Egregore.Modules;
using Egregore.Protocol;

[assembly: LoadOnDemand]

namespace Egregore.Content;

#pragma warning disable EGGAME105 // The catalog is complete before the world opens.

/// <summary>
/// Lets players create, rate and share assets. A game that lists a <see cref="Content{T}"/> gets this module
/// automatically, and lists it only to set options. If no kind is listed, it uses <see cref="StandardContent.All"/>.
/// </summary>
/// <param name="options">Null for the defaults.</param>
public sealed partial class ContentModule(ContentOptions? options = null) : Module
{
    /// <summary>
    /// A certified asset. Its key is the first 8 bytes of its id, and its words are for searches. The author's name is
    /// that of the time of sharing, and may be empty.
    /// </summary>
    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record ContentAsset(
        [Key] ulong Key,
        [Index] PeerId Author,
        string Kind,
        string Words,
        long AtMs,
        ReadOnlyMemory<byte> Proposal,
        string AuthorName = ""
    )
    {
        /// <summary>The asset's bytes.</summary>
        public ReadOnlyMemory<byte> ReadBytes() => TrustedBytes.Read<Proposal>(Proposal).Asset;
    }

    /// <summary>The weight of a player's votes, and when it was last set.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record ContentVoter([Key] PeerId Player, int Weight, long SinceMs = 0);

    /// <summary>The key of an asset or a contest that the operator has taken down.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record ContentTakedown([Key] ulong Key, long AtMs);

    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentRating([Key] string Id, [Index] ulong Asset, ReadOnlyMemory<byte> Review);

    /// <summary>A player's report of an asset, in the operator's queue.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record ContentReport(
        [Key] string Id,
        [Index] ulong Asset,
        [Index] PeerId Player,
        string Reason
    );

    /// <summary>How often an asset has been played.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record ContentPlay([Key] ulong Asset, int Count);

    /// <summary>A signed announcement, entry or vote sheet of a contest.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record ContentContest([Key] ulong Key, bool IsAnnouncement, ReadOnlyMemory<byte> Record)
    {
        /// <summary>Parses the record.</summary>
        public ContestRecord ReadRecord() => TrustedBytes.Read<ContestRecord>(Record);
    }

    /// <summary>The only row has the id 0, and the time of the last change of voters or takedowns.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentRevision([Key] int Id, long AtMs);

    /// <inheritdoc/>
    public override bool NeedsMesh => true;

    /// <inheritdoc/>
    public override ISharedRowsCheck SharedRowsCheck => new StoredAssets(Catalog);

    /// <summary>False where the simulator gives each player its own client part.</summary>
    internal bool HasClient { get; init; } = true;

    /// <summary>The game's kinds and options. They are complete when the world opens.</summary>
    public ContentCatalog Catalog { get; private set; } = new(StandardContent.All, (options ?? new()).Validated());

    /// <summary>Reads the unsigned roster from the shared tables: the voters, and the latest takedowns.</summary>
    public static Roster ReadRoster(Database db)
    {
        var voters = db.Table<ContentVoter, PeerId>()
            .Rows.Where(one => one.Weight > 0)
            .OrderBy(one => (-one.Weight, one.SinceMs));
        var removed = db.Table<ContentTakedown, ulong>().Rows.OrderByDescending(one => one.AtMs);
        return new()
        {
            Time = RevisionOf(db),
            Voters = [.. voters.Take(Voters.CountMax).Select(one => new Elector((Member)one.Player, (uint)one.Weight))],
            Removed = [.. removed.Take(Voters.RemovedMax).Select(one => one.Key)],
        };
    }

    /// <summary>The time of the roster; never 0, which stands for none.</summary>
    internal static long RevisionOf(Database db) => db.Table<ContentRevision, int>().Find(0)?.AtMs ?? 1;

    /// <inheritdoc/>
    /// <remarks>A client that was compiled ahead of time has no studio, and does not vote.</remarks>
    public override ClientModule? CreateClient() =>
        (OperatingSystem.IsBrowser() || RuntimeFeature.IsDynamicCodeSupported) && HasClient
            ? new ContentClient(Catalog)
            : null;

    /// <inheritdoc/>
    public override WorldModule? CreateWorld(IWorldModuleContext world)
    {
        // An unsupported record type fails here at startup, instead of later on a player's page.
        foreach (var kind in Catalog.Kinds.Except(StandardContent.All))
            _ = kind.Form;
        return new ContentWorld(world, Catalog);
    }

    /// <inheritdoc/>
    public override IReadOnlyList<Module> Complete(IReadOnlyList<Module> modules)
    {
        if (modules.OfType<ContentKind>().ToArray() is [_, ..] kinds)
            Catalog = Catalog with { Kinds = kinds };
        Catalog = Catalog with { IsServerFirst = modules.Any(module => module.PaysAuthors) };
        return modules;
    }

    /// <summary>Stores an asset of the game itself, from <see cref="Content{T}.Encode"/>, and returns its id.</summary>
    [Reducer(Internal = true)]
    private string AddAsset(ReducerContext ctx, ReadOnlyMemory<byte> asset) =>
        Insert(ctx, new Proposal { Asset = asset, Author = default });

    /// <summary>Stores a player's asset. The caller has verified the author's signature.</summary>
    [Reducer(Internal = true)]
    private void AddSignedAsset(ReducerContext ctx, ReadOnlyMemory<byte> proposal, string authorName) =>
        Insert(ctx, TrustedBytes.Read<Proposal>(proposal), authorName);

    /// <summary>Stores an asset that a restore has lost, even if another player has uploaded it since.</summary>
    [Reducer(Internal = true)]
    private void RestoreSignedAsset(ReducerContext ctx, ReadOnlyMemory<byte> proposal)
    {
        var signed = TrustedBytes.Read<Proposal>(proposal);
        ContentAssets.Delete(signed.AssetId().A);
        Insert(ctx, signed);
    }

    /// <summary>Sets the weight of a player's votes, 0 to 1,000. With 0, the player is a newcomer again.</summary>
    [Reducer(Internal = true)]
    private void SetVoterWeight(ReducerContext ctx, PeerId player, int weight)
    {
        if (weight is < 0 or > Voters.WeightMax)
            throw ctx.Reject($"The weight is {weight}; it must be 0 to {Voters.WeightMax}.");
        ContentVoters.Put(new(player, weight, ctx.WorldTimeMs));
        ContentRules.Revise(ctx);
    }

    /// <summary>Removes an asset or a contest from the server and from all libraries, permanently.</summary>
    [Reducer(Internal = true)]
    private void TakeDownAsset(ReducerContext ctx, string id)
    {
        var key = KeyOf(ctx, id);
        DismissAssetReports(ctx, id);
        foreach (var rating in ContentRatingsByAsset(key).ToArray())
            ContentRatings.Delete(rating.Id);
        ContentAssets.Delete(key);
        ContentPlays.Delete(key);
        ContentTakedowns.Put(new(key, ctx.WorldTimeMs));
        ContentRules.Revise(ctx);
    }

    [Reducer(Internal = true)]
    private void DismissAssetReports(ReducerContext ctx, string id)
    {
        foreach (var report in ContentReportsByAsset(KeyOf(ctx, id)).ToArray())
            ContentReports.Delete(report.Id);
    }

    [Reducer(Internal = true)]
    private void AddAssetReport(ReducerContext ctx, ulong asset, PeerId player, string reason) =>
        ContentReports.Put(new($"{asset}:{player}", asset, player, reason));

    [Reducer(Internal = true)]
    private void AddAssetRating(ReducerContext ctx, ulong asset, PeerId player, ReadOnlyMemory<byte> review) =>
        ContentRatings.Put(new($"{asset}:{player}", asset, review));

    [Reducer(Internal = true)]
    private void AddContestRecord(
        ReducerContext ctx,
        ulong key,
        bool isAnnouncement,
        ReadOnlyMemory<byte> record,
        ImmutableArray<ulong> superseded
    )
    {
        foreach (var old in superseded)
            ContentContests.Delete(old);
        ContentContests.Put(new(key, isAnnouncement, record));
    }

    private string Insert(ReducerContext ctx, Proposal proposal, string authorName = "")
    {
        var id = proposal.AssetId();
        if (Catalog.Check(proposal.Asset.Span, out var read).FirstMessage is { } problem)
            throw ctx.Reject(problem);
        if (ContentTakedowns.Contains(id.A))
            throw ctx.Reject(ContentCatalog.TakenDownMessage);
        if (Catalog.IsServerFirst && ContentAssets.Find(id.A) is { } first && first.Author != proposal.Author)
            throw ctx.Reject("Another player has shared the same asset first, and can sell it. Change it.");
        var words = $"{ContentTexts.NameOf(read)}\n{string.Join(' ', ContentTags.Of(read))}";
        if (!ContentAssets.Contains(id.A))
        {
            var kind = Catalog.KindOf(read).Kind;
            ContentAssets.Insert(
                new(id.A, proposal.Author, kind, words, ctx.WorldTimeMs, proposal.ToArray(), authorName)
            );
        }
        return id.ToString();
    }

    private static ulong KeyOf(ReducerContext ctx, string id) =>
        id.Length >= 16 && ContentId.TryParse(id.PadRight(2 * ContentId.SizeBytes, '0'), out var parsed)
            ? parsed.A
            : throw ctx.Reject("An id must have 16 to 64 hexadecimal digits.");
}
