using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Egregore.Content.Sharing;
using Egregore.Content.Store;
using Egregore.Modules;
using Egregore.Wire;

[assembly: LoadOnDemand]

namespace Egregore.Content;

#pragma warning disable EGGAME105 // The catalog is complete before the world opens.

/// <summary>
/// Lets players create, review and share assets. A game that lists a <see cref="Content{T}"/> has it already, and lists
/// it only to set options. Without any kind, it has <see cref="StandardContent.All"/>.
/// </summary>
/// <param name="options">Bounds; null for the defaults.</param>
public sealed partial class ContentModule(ContentOptions? options = null) : Module
{
    /// <summary>A certified asset. Its key is the first 8 bytes of its id, and its words are for searches.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentAsset(
        [Key] ulong Key,
        [Index] PeerId Author,
        string Kind,
        string Words,
        long AtMs,
        ReadOnlyMemory<byte> Proposal
    );

    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentVoter([Key] PeerId Player, int Weight, long SinceMs = 0);

    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentTakedown([Key] ulong Key, long AtMs);

    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentRating([Key] string Id, [Index] ulong Asset, ReadOnlyMemory<byte> Review);

    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentReport(
        [Key] string Id,
        [Index] ulong Asset,
        [Index] PeerId Player,
        string Reason
    );

    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentPlay([Key] ulong Asset, int Count);

    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentContest([Key] ulong Key, bool IsAnnouncement, ReadOnlyMemory<byte> Record);

    /// <summary>The only row has the id 0, and the time of the last change of voters or takedowns.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    internal sealed partial record ContentRevision([Key] int Id, long AtMs);

    /// <inheritdoc/>
    public override bool NeedsMesh => true;

    /// <summary>False where the simulator gives each player its own client part.</summary>
    internal bool HasClient { get; init; } = true;

    internal ContentCatalog Catalog { get; private set; } = new(StandardContent.All, (options ?? new()).Validated());

    /// <inheritdoc/>
    /// <remarks>A client that was compiled ahead of time has no studio, and does not vote.</remarks>
    public override ClientModule? CreateClient() =>
        (OperatingSystem.IsBrowser() || RuntimeFeature.IsDynamicCodeSupported) && HasClient
            ? new ContentClient(Catalog)
            : null;

    /// <inheritdoc/>
    public override WorldModule? CreateWorld(IWorldHost world)
    {
        // A record that assets cannot hold stops the server here, and not a player's page later.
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
        Keep(ctx, new Proposal { Creation = asset, Author = default });

    /// <summary>Stores a player's asset. The caller has verified the author's signature.</summary>
    [Reducer(Internal = true)]
    private void AddSignedAsset(ReducerContext ctx, ReadOnlyMemory<byte> proposal) =>
        Keep(ctx, ContentRules.Read<Proposal>(proposal));

    /// <summary>Stores an asset that a restore has lost, even if another player has uploaded it since.</summary>
    [Reducer(Internal = true)]
    private void RestoreSignedAsset(ReducerContext ctx, ReadOnlyMemory<byte> proposal)
    {
        var signed = ContentRules.Read<Proposal>(proposal);
        ContentAssets.Delete(ContentId.Of(signed.Creation.Span).A);
        Keep(ctx, signed);
    }

    /// <summary>Sets the weight of a player's votes, 0 to 1,000. With 0, the player is a newcomer again.</summary>
    [Reducer(Internal = true)]
    private void SetVoterWeight(ReducerContext ctx, PeerId player, int weight)
    {
        if (weight is < 0 or > Voters.WeightMax)
            throw ctx.Reject($"The weight is {weight}; it may be 0 to {Voters.WeightMax}.");
        ContentVoters.Put(new(player, weight, ctx.WorldTimeMs));
        ContentRules.Revise(ctx);
    }

    /// <summary>Removes an asset or a contest from the server and from all libraries, for good.</summary>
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

    private string Keep(ReducerContext ctx, Proposal proposal)
    {
        var id = ContentId.Of(proposal.Creation.Span);
        if (Catalog.Check(proposal.Creation.Span, out var creation).Problems is [var problem, ..])
            throw ctx.Reject(problem.Message);
        if (ContentTakedowns.Contains(id.A))
            throw ctx.Reject(ContentClient.TakenDown);
        if (Catalog.IsServerFirst && ContentAssets.Find(id.A) is { } first && first.Author != proposal.Author)
            throw ctx.Reject("Somebody else has shared the same asset first, and can sell it. Change it.");
        var words = $"{ContentTexts.NameOf(creation)}\n{string.Join(' ', ContentTags.Of(creation))}";
        if (!ContentAssets.Contains(id.A))
        {
            ContentAssets.Insert(
                new(id.A, proposal.Author, Catalog.KindOf(creation).Kind, words, ctx.WorldTimeMs, proposal.ToArray())
            );
        }
        return id.ToString();
    }

    private static ulong KeyOf(ReducerContext ctx, string id) =>
        id.Length >= 16 && ContentId.TryParse(id.PadRight(2 * ContentId.SizeBytes, '0'), out var parsed)
            ? parsed.A
            : throw ctx.Reject("An id has 16 to 64 hexadecimal digits.");
}
