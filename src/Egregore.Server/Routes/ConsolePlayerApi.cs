using System.Text.Json;
using Egregore.Server.Access;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Operations;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.HttpResults;
using static Egregore.Server.Routes.ConsoleRequests;

namespace Egregore.Server.Routes;

/// <summary>What the server knows about a player.</summary>
/// <param name="Entry">Its name and rooms. The times are 0 if the directory does not have it.</param>
/// <param name="Sanctions">The operators' kicks, mutes and bans.</param>
/// <param name="Penalty">The anti-cheat's current penalty.</param>
/// <param name="FairHours">The hours of fair play that raise its trust.</param>
/// <param name="ChargedHours">The hours that convictions have charged against them.</param>
/// <param name="Rows">Its rows of all account-scoped tables, including private ones, by table.</param>
/// <param name="TimeMs">The server's clock.</param>
internal sealed record PlayerDetails(
    PlayerEntry Entry,
    IReadOnlyList<SanctionInfo> Sanctions,
    PenaltyInfo Penalty,
    double FairHours,
    double ChargedHours,
    IReadOnlyDictionary<string, JsonElement> Rows,
    long TimeMs
);

/// <summary>A mute or a ban.</summary>
/// <param name="Minutes">How long it lasts, from 1 minute to 100 years.</param>
/// <param name="Reason">1 to 200 characters, which the player will read.</param>
internal sealed record SanctionRequest(long Minutes, string? Reason);

/// <summary>The routes below <c>/api/console/players</c>.</summary>
internal static class ConsolePlayerApi
{
    private const long MinutesMax = 100 * 365 * 1_440;
    private const int SearchLengthMax = 64;

    public static void Map(RouteGroupBuilder reads, RouteGroupBuilder actions)
    {
        reads
            .MapGet("/players", FindAsync)
            .WithCost(QueryCost)
            .WithSummary($"At most {PlayerDirectory.FoundMax} players whose name or id begins with `find`");
        reads
            .MapGet("/players/{player}", ([AsParameters] PlayerLookup lookup) =>
                lookup.DescribeAsync(hasEngineRows: false)
            )
            .WithCost(QueryCost)
            .WithSummary("A player's rooms, sanctions and account rows, also while it is offline");
        actions
            .MapPost("/players/{player}/kick", KickAsync)
            .WithCost(QueryCost)
            .WithSummary("Ends a player's sessions. The player can join again");
        MapSanction("mute", SanctionKind.Mute, "Refuses a player's chat messages in all worlds");
        MapSanction("ban", SanctionKind.Ban, "Keeps a player out of all worlds");

        void MapSanction(string name, SanctionKind kind, string summary)
        {
            var route = actions.MapGroup($"/players/{{player}}/{name}").WithCost(QueryCost);
            route
                .MapPut(
                    "",
                    (
                        string player,
                        SanctionRequest body,
                        HttpContext context,
                        SanctionStore sanctions,
                        NodeRequests nodes
                    ) => ImposeAsync(IdOf(player), kind, body, context, sanctions, nodes)
                )
                .WithSummary(summary);
            route
                .MapDelete("", async (string player, SanctionStore sanctions, NodeRequests nodes) =>
                    await sanctions.LiftAsync(new($"{IdOf(player)}", kind))
                        ? await PublishAsync(nodes)
                        : throw Missing($"This player has no {name} to lift.")
                )
                .WithSummary($"Lifts a {name}");
        }
    }

    public static PeerId IdOf(string player) =>
        PeerId.TryParse(player, out var id)
            ? id
            : throw Bad("A player's id has 32 hexadecimal digits. Search for the player's name to find it.");

    private static async Task<PlayerEntry[]> FindAsync(
        PlayerDirectory players,
        NodeRequests nodes,
        ReputationService reputation,
        TimeProvider time,
        string find = ""
    ) =>
        find.Length > SearchLengthMax || find.Any(char.IsControl)
            ? throw Bad($"Search for the start of a name or an id, in at most {SearchLengthMax} characters.")
            : await CompleteAsync(await players.FindAsync(find), nodes, reputation, time);

    /// <summary>Adds what the directory does not store.</summary>
    public static async Task<PlayerEntry[]> CompleteAsync(
        List<PlayerEntry> entries,
        NodeRequests nodes,
        ReputationService reputation,
        TimeProvider time
    )
    {
        var request = new NodeRequest(NodeOperation.Locate) { Players = [.. entries.Select(entry => entry.Player)] };
        var rooms = (await nodes.GatherAsync<PlayerLocation>(request)).ToLookup(one => one.Player, one => one.Room);
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        return
        [
            .. entries.Select(entry =>
                entry with
                {
                    Online = [.. rooms[entry.Player]],
                    Trust = reputation.TrustOf(IdOf(entry.Player), nowMs).Mean,
                }
            ),
        ];
    }

    private static async Task<NoContent> KickAsync(
        string player,
        ReasonRequest body,
        HttpContext context,
        SanctionStore sanctions,
        NodeRequests nodes
    )
    {
        var id = IdOf(player);
        var reason = TextOf(body.Reason, "reason");
        context.Audit(reason);
        var request = new NodeRequest(NodeOperation.Kick)
        {
            Player = id.ToString(),
            Text = $"You were kicked: {reason}",
        };
        if (await nodes.GatherAsync<PlayerLocation>(request) is [])
            throw Missing("This player is not online.");
        await sanctions.ImposeAsync(new($"{id}", SanctionKind.Kick, 0, reason, OperatorOf(context)));
        return TypedResults.NoContent();
    }

    private static async Task<NoContent> ImposeAsync(
        PeerId player,
        SanctionKind kind,
        SanctionRequest body,
        HttpContext context,
        SanctionStore sanctions,
        NodeRequests nodes
    )
    {
        var reason = TextOf(body.Reason, "reason");
        if (body.Minutes is < 1 or > MinutesMax)
            throw Bad($"The minutes must be from 1 to {MinutesMax}, which is 100 years.");
        context.Audit($"for {Sanctions.Duration(body.Minutes * 60_000)}: {reason}");
        return await sanctions.ImposeAsync(new($"{player}", kind, body.Minutes * 60_000, reason, OperatorOf(context)))
            ? await PublishAsync(nodes)
            : throw new ConsoleRefusalException(
                StatusCodes.Status409Conflict,
                $"There are {SanctionStore.CountMax} active bans and mutes, which is the limit. Lift some first."
            );
    }

    private static string OperatorOf(HttpContext context) => context.Features.GetRequiredFeature<ApiKey>().Name;

    /// <summary>A node that misses this reads the change from the database a moment later.</summary>
    private static async Task<NoContent> PublishAsync(NodeRequests nodes)
    {
        await nodes.AskAsync<object>(new(NodeOperation.RefreshSanctions));
        return TypedResults.NoContent();
    }
}
