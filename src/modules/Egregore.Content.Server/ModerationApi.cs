using System.Buffers.Binary;
using Egregore.Content.Sharing;
using Egregore.Server;
using Egregore.Server.Access;
using static Egregore.Content.ContentModule;

namespace Egregore.Content.Server;

/// <summary>The operator's routes under <c>/api/content</c>; see docs/guides/moderation.md.</summary>
internal static class ModerationApi
{
    private const int ListedMax = 100;

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/content/queue", ListAsync).RequireApiKey(ApiRoles.Auditor);
        routes
            .MapPost("/api/content/takedown", (EgregoreWorlds worlds, Target target) =>
                CallAsync(worlds, Calls.TakeDownAsset(target.Id ?? ""))
            )
            .RequireApiKey(ApiRoles.Host);
        routes
            .MapPost("/api/content/dismiss", (EgregoreWorlds worlds, Target target) =>
                CallAsync(worlds, Calls.DismissAssetReports(target.Id ?? ""))
            )
            .RequireApiKey(ApiRoles.Host);
        routes.MapPost("/api/content/voters", SetWeightAsync).RequireApiKey(ApiRoles.Host);
    }

    private static async Task<IResult> SetWeightAsync(EgregoreWorlds worlds, Voter voter) =>
        PeerId.TryParse(voter.Player ?? "", out var player)
            ? await CallAsync(worlds, Calls.SetVoterWeight(player, voter.Weight))
            : BadRequest("player must be a player's id.");

    /// <summary>What is reported, by the weight of its reporters, and then the newest assets and contests.</summary>
    private static async Task<Queued[]> ListAsync(EgregoreWorlds worlds)
    {
        var weights = (await worlds.RowsAsync<ContentVoter>()).ToDictionary(one => one.Player, one => one.Weight);
        var plays = (await worlds.RowsAsync<ContentPlay>()).ToDictionary(one => one.Asset, one => one.Count);
        var reports = (await worlds.RowsAsync<ContentReport>()).ToLookup(one => one.Asset);
        var assets = (await worlds.RowsAsync<ContentAsset>()).ToDictionary(one => one.Key);
        var removed = (await worlds.RowsAsync<ContentTakedown>()).Select(one => one.Key).ToHashSet();
        var contests = (await worlds.RowsAsync<ContentContest>()).Where(one =>
            one.IsAnnouncement && !removed.Contains(one.Key)
        );
        var reported = reports
            .OrderByDescending(group => group.Sum(one => weights.GetValueOrDefault(one.Player)))
            .Select(group => group.Key);
        var newest = assets.Values.OrderByDescending(one => one.AtMs).Select(one => one.Key);
        return
        [
            .. reported.Take(ListedMax).Union(newest.Take(ListedMax)).Select(OfAsset),
            .. contests.Select(OfContest),
        ];

        // Peers can share an asset that the server has never seen.
        Queued OfAsset(ulong key) =>
            assets.GetValueOrDefault(key) is { } asset
                ? Of(
                    key,
                    asset.Kind,
                    asset.Author,
                    [.. PlainContent.Texts(ContentRules.Read<Proposal>(asset.Proposal).Creation)]
                )
                : Of(key, "unknown", default, []);

        Queued OfContest(ContentContest row)
        {
            var record = ContentRules.Read<ContestRecord>(row.Record);
            return Of(
                row.Key,
                "contest",
                PeerId.FromPublicKey(record.PublicKey.Span),
                [((Announcement)record.Part.Value).Theme]
            );
        }

        Queued Of(ulong key, string kind, PeerId author, string[] texts) =>
            new(
                $"{BinaryPrimitives.ReverseEndianness(key):x16}",
                kind,
                texts,
                author == default ? null : $"{author}",
                weights.GetValueOrDefault(author),
                plays.GetValueOrDefault(key),
                [.. reports[key].Select(one => one.Reason)]
            );
    }

    private static async Task<IResult> CallAsync(EgregoreWorlds worlds, ReducerCall call)
    {
        try
        {
            await worlds.CallAsync(call);
            return Results.NoContent();
        }
        catch (ReducerRejectedException refusal)
        {
            return BadRequest(refusal.Message);
        }
    }

    private static IResult BadRequest(string text) =>
        Results.Problem(text, statusCode: StatusCodes.Status400BadRequest);

    internal sealed record Target(string? Id);

    internal sealed record Voter(string? Player, int Weight);

    internal sealed record Queued(
        string Id,
        string Kind,
        string[] Texts,
        string? Author,
        int AuthorWeight,
        int Plays,
        string[] Reports
    );
}
