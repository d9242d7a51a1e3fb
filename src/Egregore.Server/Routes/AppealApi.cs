using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Identity;

namespace Egregore.Server.Routes;

/// <summary>Routes for players to appeal against penalties, and for the operator to decide appeals.</summary>
internal static class AppealApi
{
    private const int TextLengthMax = 500;

    public static void Map(RouteGroupBuilder api)
    {
        var group = api.MapGroup("").WithTags("appeals");
        group
            .MapPost("/penalty", PostPenaltyAsync)
            .WithCost(10)
            .WithSummary("Returns the player's penalty, or appeals against it if a text is given")
            .Produces<PenaltyInfo>()
            .ProducesProblem(StatusCodes.Status400BadRequest)
            .ProducesProblem(StatusCodes.Status401Unauthorized)
            .ProducesProblem(StatusCodes.Status409Conflict);
        group
            .MapGet("/appeals", (ReputationService reputation, TimeProvider time) =>
                TypedResults.Ok(reputation.OpenAppeals(MsOf(time)))
            )
            .WithSummary("Open appeals, oldest first")
            .RequireApiKey(ApiRoles.Auditor);
        group
            .MapPost("/appeals/{player}", Decide)
            .WithSummary("Lifts or upholds the penalty that a player has appealed against")
            .Produces(StatusCodes.Status204NoContent)
            .ProducesProblem(StatusCodes.Status404NotFound)
            .RequireApiKey(ApiRoles.Moderator);
    }

    private static async Task<IResult> PostPenaltyAsync(
        PenaltyRequest request,
        PlayerLogins logins,
        ReputationService reputation,
        TimeProvider time
    )
    {
        var text = request.Appeal?.Trim();
        if (text is { Length: 0 or > TextLengthMax })
            return Problem(StatusCodes.Status400BadRequest, $"Say what happened in 1 to {TextLengthMax} characters.");
        var (player, _, refusal) = await logins.RedeemAsync(request.Ticket);
        if (refusal is not null)
            return refusal;
        return text is null || reputation.TryAppeal(player, text, MsOf(time))
            ? TypedResults.Ok(reputation.Describe(player, MsOf(time)))
            : Problem(StatusCodes.Status409Conflict, "You have no penalty, or have appealed against it already.");
    }

    private static IResult Decide(
        string player,
        AppealDecision decision,
        HttpContext context,
        ReputationService reputation,
        TimeProvider time
    )
    {
        context.Audit(decision.IsGranted ? "penalty lifted" : "penalty upheld");
        return PeerId.TryParse(player, out var peer) && reputation.TryDecide(peer, decision.IsGranted, MsOf(time))
            ? TypedResults.NoContent()
            : Problem(StatusCodes.Status404NotFound, "This player has no open appeal.");
    }

    private static IResult Problem(int status, string text) => Results.Problem(text, statusCode: status);

    private static long MsOf(TimeProvider time) => time.GetUtcNow().ToUnixTimeMilliseconds();
}
