using System.Data.Common;
using System.Text.Json;
using System.Text.Json.Serialization;
using Egregore.Payments.Server.Providers;
using Egregore.World.Journal;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Payments.Server.Api;

/// <summary>Turns a handler's result into JSON, and a refusal or an outage into problem details with a code.</summary>
internal sealed class ResponseFilter(Failures failures) : IEndpointFilter
{
    // The copy has a type resolver. Otherwise Results.Json sets one, and the first requests race to do that.
    public static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Web)
    {
        Converters = { new JsonStringEnumConverter(), new PlayerConverter() },
    };

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        context.HttpContext.Response.Headers.CacheControl = "no-store";
        try
        {
            return await next(context) switch
            {
                null or EmptyHttpResult => Results.Json(new { }, Json),
                IResult result => result,
                var value => Results.Json(value, Json),
            };
        }
        catch (PaymentRefusal refusal)
        {
            return Problem(refusal.Status, refusal.Code, refusal.Message);
        }
        catch (Exception e) when (e is ProviderException or DbException or TimeoutException or JournalStoreException)
        {
            failures.Record("a request", e);
            var service = e is ProviderException ? "The payment provider" : "The ledger";
            return Problem(
                StatusCodes.Status503ServiceUnavailable,
                "unavailable",
                $"{service} is not responding. Try again."
            );
        }
    }

    private static ProblemHttpResult Problem(int status, string code, string text) =>
        TypedResults.Problem(text, statusCode: status, extensions: [new("code", code)]);

    private sealed class PlayerConverter : JsonConverter<PeerId>
    {
        public override PeerId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Input.Player(reader.GetString());

        public override void Write(Utf8JsonWriter writer, PeerId value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
