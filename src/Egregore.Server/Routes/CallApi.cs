using System.Data.Common;
using System.Text;
using System.Text.Json;
using Egregore.Protocol;
using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Nodes;
using Egregore.World;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.WebUtilities;

namespace Egregore.Server.Routes;

/// <summary>Lets operators and other services call reducers. Needs an API key.</summary>
internal sealed class CallApi(JsonReducers reducers, WorldCalls calls, ServerOptions options)
{
    /// <summary>The IETF draft's header, that of Standard Webhooks, and GitHub's.</summary>
    private static readonly string[] KeyHeaders = ["Idempotency-Key", "Webhook-Id", "X-GitHub-Delivery"];

    public static void Map(RouteGroupBuilder api)
    {
        Route("/call", ApiRoles.Caller, "Runs a reducer as the server, with a JSON object of its arguments");
        Route("/hooks", ApiRoles.Webhook, "Runs a reducer that is a webhook; the API key may be in ?key=");

        void Route(string path, ApiRoles role, string summary) =>
            api.MapPost(
                    path + "/{reducer}",
                    (string reducer, string? room, bool? create, HttpRequest request, CallApi self) =>
                        self.CallAsync(request, reducer, room, create == true, isWebhook: role == ApiRoles.Webhook)
                )
                .WithTags("call")
                .WithSummary(summary)
                .RequireApiKey(role);
    }

    private async Task<IResult> CallAsync(HttpRequest request, string name, string? room, bool creates, bool isWebhook)
    {
        var offered = reducers.All.Where(one => one.IsWebhook || !isWebhook).ToArray();
        if (Array.Find(offered, one => Pages.ApiTypes.IsSameName(one.Name, name)) is not { } reducer)
        {
            var known = offered is [] ? "none" : string.Join(", ", offered.Select(one => one.Name));
            var kind = isWebhook ? "[Reducer(Webhook = true)]" : "reducer";
            return Problems.Of(404, "unknown-reducer", $"The game has no {kind} of this name. It has: {known}.");
        }

        if (await ReadAsync(request) is not { } body)
        {
            var text = $"The body is limited to {options.CallBytesMax} bytes (CallBytesMax).";
            return Problems.Of(413, "too-large", text);
        }

        // A webhook's body is another service's data, and may hold its secrets.
        if (!isWebhook)
            request.HttpContext.Audit(string.IsNullOrEmpty(room) ? body : $"in {room}: {body}");
        ReducerCall call;
        Func<ReadOnlyMemory<byte>, object?>? read;
        try
        {
            (call, read) = reducer.Bind(MembersOf(request, body, isWebhook), isWebhook ? body : null);
        }
        // The second exception is thrown for an unpaired surrogate in a JSON string.
        catch (Exception e) when (e is FormatException or InvalidOperationException)
        {
            return Problems.Of(400, "bad-arguments", e.Message);
        }

        if (KeyHeaders.Select(header => request.Headers[header].ToString()).FirstOrDefault(key => key != "") is { } key)
        {
            // One caller must not use up, or learn the results of, another one's keys.
            var caller = request.HttpContext.Features.GetRequiredFeature<ApiKey>().Name;
            call = KeyedCalls.Wrap(call, $"{caller}\n{key}", options.CallKeysMax);
        }

        try
        {
            return Answer(await calls.CallAsync(call, room, creates));
        }
        catch (RoomNotFoundException e)
        {
            return Problems.Of(404, "room-not-found", e.Message);
        }
        catch (Exception e)
            when (e is InvalidOperationException or TimeoutException or EgregoreEnvironmentException or DbException)
        {
            return Unavailable(request, e is DbException ? "The database does not answer." : e.Message);
        }

        IResult Answer(CallOutcome outcome) =>
            outcome.Code switch
            {
                RefusalCode.None when read is null || outcome.Value.IsEmpty => TypedResults.Json(new { }),
                RefusalCode.None => TypedResults.Json(new { value = read(outcome.Value) }, GameJson.Options),
                RefusalCode.Internal => Problems.Of(
                    500,
                    "reducer-failed",
                    $"{reducer.Name} failed; the server's log says why."
                ),
                RefusalCode.Overloaded or RefusalCode.StorageUnavailable => Unavailable(request, outcome.Text),
                _ => Problems.Of(422, "rejected", outcome.Text),
            };
    }

    /// <summary>Null if the body is too large.</summary>
    private async Task<string?> ReadAsync(HttpRequest request)
    {
        if (request.HttpContext.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = null;
        if (request.ContentLength > options.CallBytesMax)
            return null;
        var buffer = new byte[(request.ContentLength ?? options.CallBytesMax) + 1];
        var cancel = request.HttpContext.RequestAborted;
        var length = await request.Body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancel);
        return length > options.CallBytesMax ? null : Encoding.UTF8.GetString(buffer, 0, length);
    }

    /// <summary>The members of a JSON object, or the fields of a form. A webhook may have any other body.</summary>
    private static JsonProperty[] MembersOf(HttpRequest request, string body, bool isWebhook)
    {
        // curl sends JSON with the content type of a form, unless it is told otherwise.
        if (request.HasFormContentType && !body.AsSpan().TrimStart().StartsWith('{'))
        {
            body = JsonSerializer.Serialize(
                QueryHelpers.ParseQuery(body).ToDictionary(one => one.Key, one => $"{one.Value}")
            );
        }
        var problem = "";
        try
        {
            var json = JsonSerializer.Deserialize<JsonElement>(string.IsNullOrWhiteSpace(body) ? "{}" : body);
            if (json.ValueKind == JsonValueKind.Object)
                return [.. json.EnumerateObject()];
        }
        catch (JsonException e)
        {
            problem = $" It is invalid in line {e.LineNumber + 1}, column {e.BytePositionInLine + 1}.";
        }

        return isWebhook ? [] : throw new FormatException($"The body must be a JSON object of the arguments.{problem}");
    }

    private static ProblemHttpResult Unavailable(HttpRequest request, string reason)
    {
        request.HttpContext.Response.Headers.RetryAfter = "1";
        return Problems.Of(
            503,
            "unavailable",
            $"{reason.TrimEnd('.')}. Repeat the call with the same Idempotency-Key."
        );
    }
}
