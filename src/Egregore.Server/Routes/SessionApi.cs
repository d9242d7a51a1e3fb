using Egregore.Protocol;
using Egregore.Server.Api;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Identity;
using Egregore.Server.Security;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Routes;

/// <summary>The login routes: a client signs a challenge, and receives a ticket.</summary>
internal static class SessionApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var session = api.MapGroup("/session").WithTags("session");
        session.AddEndpointFilter(SecurityHeaders.ReduceToJson);
        session
            .MapPost("/challenge", Challenge)
            .WithSummary("A challenge for the holder of a public key")
            .Produces<ChallengeResponse>()
            .ProducesProblem(StatusCodes.Status400BadRequest)
            .ProducesProblem(StatusCodes.Status403Forbidden)
            .ProducesProblem(StatusCodes.Status429TooManyRequests);
        session
            .MapPost("/ticket", TicketAsync)
            .WithCost(8)
            .WithSummary("A single-use ticket for the WebSocket, in exchange for a signed challenge")
            .Produces<TicketResponse>()
            .ProducesProblem(StatusCodes.Status400BadRequest)
            .ProducesProblem(StatusCodes.Status401Unauthorized)
            .ProducesProblem(StatusCodes.Status403Forbidden)
            .ProducesProblem(StatusCodes.Status429TooManyRequests);
    }

    private static IResult Challenge(ChallengeRequest request, Tickets tickets)
    {
        Span<byte> key = stackalloc byte[EcdsaP256.PublicKeyBytes];
        return FixedBase64.TryDecode(request.PublicKey, key) && key[0] == 4
            ? TypedResults.Ok(new ChallengeResponse(tickets.Challenge(key)))
            : Refuse(IdentityResult.Malformed);
    }

    private static async Task<IResult> TicketAsync(TicketRequest request, Tickets tickets, ServerOptions options)
    {
        var key = new byte[EcdsaP256.PublicKeyBytes];
        var challenge = new byte[Tickets.ChallengeBytes];
        var signature = new byte[EnvelopeCodec.SignatureBytes];
        if (
            request.Host is not { } host
            || !FixedBase64.TryDecode(request.PublicKey, key)
            || !FixedBase64.TryDecode(request.Challenge, challenge)
            || !FixedBase64.TryDecode(request.Signature, signature)
        )
        {
            return Refuse(IdentityResult.Malformed);
        }

        // Another server could pass our challenge on to its own players, and log in here with their signatures.
        if (options.HostNames.Count > 0 && !options.HostNames.Contains(host, StringComparer.OrdinalIgnoreCase))
        {
            ServerMeter.Refused(RefusalCode.Forbidden);
            return TypedResults.Problem(
                $"This login is for another server. Connect to {options.HostNames[0]}.",
                statusCode: StatusCodes.Status403Forbidden
            );
        }

        var (result, ticket, expires) = await tickets.IssueAsync(key, challenge, signature, host);
        return result == IdentityResult.Ok
            ? TypedResults.Ok(new TicketResponse(ticket, expires, PeerId.FromPublicKey(key).ToString()))
            : Refuse(result);
    }

    private static ProblemHttpResult Refuse(IdentityResult result)
    {
        ServerMeter.Refused(Texts.CodeOf(result));
        var status = result switch
        {
            IdentityResult.Malformed => StatusCodes.Status400BadRequest,
            IdentityResult.Overloaded or IdentityResult.Unavailable => StatusCodes.Status503ServiceUnavailable,
            _ => StatusCodes.Status401Unauthorized,
        };
        return TypedResults.Problem(Texts.OfChallenge(result), statusCode: status);
    }
}
