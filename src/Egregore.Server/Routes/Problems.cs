using System.Data.Common;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Rooms;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Routes;

/// <summary>The refusals that several routes give, as problem details.</summary>
internal static partial class Problems
{
    public static ProblemHttpResult Of(int status, string code, string detail) =>
        TypedResults.Problem(detail, statusCode: status, extensions: [new("code", code)]);

    public static ProblemHttpResult Of(RoomRefusal refusal)
    {
        if (refusal == RoomRefusal.Elsewhere)
            return Elsewhere();
        var (status, code) = refusal switch
        {
            RoomRefusal.BadName => (StatusCodes.Status400BadRequest, "bad-room-name"),
            RoomRefusal.NotOffered or RoomRefusal.Unknown or RoomRefusal.OtherRegion => (
                StatusCodes.Status404NotFound,
                "room-not-found"
            ),
            RoomRefusal.Full => (StatusCodes.Status409Conflict, "room-full"),
            RoomRefusal.RateLimited => (StatusCodes.Status429TooManyRequests, "rate-limited"),
            RoomRefusal.Unavailable => (StatusCodes.Status500InternalServerError, "room-unavailable"),
            _ => (StatusCodes.Status503ServiceUnavailable, "too-many-rooms"),
        };
        return Of(status, code, RoomRefusals.Describe(refusal));
    }

    /// <summary>The response to a client that wants to enter a world that does not run on this node.</summary>
    public static ProblemHttpResult Elsewhere() =>
        TypedResults.Problem(
            RoomRefusals.Describe(RoomRefusal.Elsewhere),
            statusCode: StatusCodes.Status421MisdirectedRequest
        );

    /// <summary>
    /// An endpoint filter that tells clients to retry while the database or other nodes are unavailable.
    /// </summary>
    public static async ValueTask<object?> AnswerOutageAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        try
        {
            return await next(invocation);
        }
        catch (Exception e) when (e is EgregoreEnvironmentException or DbException)
        {
            var logs = invocation.HttpContext.RequestServices.GetRequiredService<ILoggerFactory>();
            LogNoNode(logs.CreateLogger("Egregore.Server.Nodes"), e.Message);
            return TypedResults.Problem(
                "no node can run this world at the moment",
                statusCode: StatusCodes.Status503ServiceUnavailable,
                extensions: new Dictionary<string, object?> { ["code"] = "unreachable" }
            );
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "no node for a world: {Why}")]
    private static partial void LogNoNode(ILogger log, string why);
}
