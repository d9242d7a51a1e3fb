using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Egregore.Server.Routes;

/// <summary>
/// The description of the HTTP API. It takes 30 ms to generate and never changes, so that happens once.
/// </summary>
internal static class OpenApi
{
    private const string Document = "v1";

    public static void Add(IServiceCollection services) =>
        services.AddOpenApi(Document, api => api.AddDocumentTransformer(
                (document, _, _) =>
                {
                    document.Info.Title = "Egregore";
                    document.Info.Version = "1";
                    document.Info.Description =
                        "Logins and console data. The game protocol uses FlatBuffers on /ws "
                        + "(docs/reference/wire.md).";
                    return Task.CompletedTask;
                }
            ));

    public static void Map(WebApplication app)
    {
        var json = new Lazy<Task<byte[]>>(async () =>
        {
            await using var scope = app.Services.CreateAsyncScope();
            var provider = scope.ServiceProvider.GetRequiredKeyedService<IOpenApiDocumentProvider>(Document);
            using var bytes = new MemoryStream();
            await (await provider.GetOpenApiDocumentAsync()).SerializeAsJsonAsync(bytes, OpenApiSpecVersion.OpenApi3_1);
            return bytes.ToArray();
        });
        app.MapGet($"/openapi/{Document}.json", async () => TypedResults.Bytes(await json.Value, "application/json"))
            // It is compressed for each response.
            .WithCost(100)
            .ExcludeFromDescription();
    }
}
