using System.Diagnostics.CodeAnalysis;
using Egregore.Server.Access;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Server.Rooms;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Routes;

/// <summary>Why an operator acts, in 1 to 200 characters that the players will read.</summary>
internal sealed record ReasonRequest(string? Reason);

/// <summary>A refusal of a request to the console. Its message is for the operator.</summary>
[SuppressMessage("Design", "CA1032", Justification = "It always has a status.")]
[SuppressMessage("Design", "CA1064", Justification = "It never leaves the console's routes.")]
internal sealed class ConsoleRefusalException(int status, string message) : Exception(message)
{
    public int Status => status;
}

/// <summary>What the console's routes share: their roles, the checks of their input, and their refusals.</summary>
internal static class ConsoleRequests
{
    public const int TextLengthMax = 200;

    /// <summary>The cost of a request that goes through all rooms, or reads the database.</summary>
    public const int QueryCost = 30;

    /// <summary>The groups below <c>/api/console</c>, for auditors, moderators and hosts.</summary>
    public static (RouteGroupBuilder Reads, RouteGroupBuilder Actions, RouteGroupBuilder Repairs) MapGroups(
        RouteGroupBuilder api
    )
    {
        var console = api.MapGroup("/console").WithTags("console").AddEndpointFilter(AnswerRefusalsAsync);
        var reads = console.MapGroup("");
        reads.RequireApiKey(ApiRoles.Auditor);
        var actions = console.MapGroup("");
        actions.RequireApiKey(ApiRoles.Moderator);
        var repairs = console.MapGroup("");
        repairs.RequireApiKey(ApiRoles.Host);
        return (reads, actions, repairs);
    }

    public static ConsoleRefusalException Bad(string text) => new(StatusCodes.Status400BadRequest, text);

    public static ConsoleRefusalException Missing(string text) => new(StatusCodes.Status404NotFound, text);

    /// <summary>Checks a text that players will read.</summary>
    public static string TextOf(string? text, string field) =>
        text?.Trim() is { Length: > 0 and <= TextLengthMax } trimmed && !trimmed.Any(char.IsControl)
            ? trimmed
            : throw Bad($"The {field} must be one line of 1 to {TextLengthMax} characters. Players will read it.");

    public static string NameOf(string room) =>
        RoomNames.Normalize(room) is var name && (name == HostedWorlds.Main || RoomNames.IsName(name))
            ? name
            : throw Bad($"A room's name has up to {RoomNames.LengthMax} letters, digits and hyphens, or is (main).");

    public static ConsoleRefusalException NotRunning(string room, string[] silent) =>
        silent is []
            ? Missing($"The room {room} is not running: it sleeps, or does not exist.")
            : new(StatusCodes.Status503ServiceUnavailable, $"No answer from {string.Join(", ", silent)}. Try again.");

    /// <summary>An endpoint filter that turns refusals and outages into problem details.</summary>
    public static async ValueTask<object?> AnswerRefusalsAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        try
        {
            return await next(invocation);
        }
        catch (ConsoleRefusalException e)
        {
            return Problem(e.Status, e.Message);
        }
        catch (RoomNotFoundException e)
        {
            return Problem(StatusCodes.Status404NotFound, e.Message);
        }
        catch (Exception e)
            when (ConsoleDatabase.IsOutage(e) || e is EgregoreEnvironmentException or InvalidOperationException)
        {
            return Problem(StatusCodes.Status503ServiceUnavailable, $"{e.Message.TrimEnd('.')}. Try again.");
        }
    }

    private static ProblemHttpResult Problem(int status, string text) => TypedResults.Problem(text, statusCode: status);
}
