using System.CommandLine;
using Egregore.Modules;
using Egregore.Server;
using Microsoft.AspNetCore.Mvc;

namespace Egregore.Content.Server;

/// <summary>The server half of the content module: its routes and the command <c>content</c>.</summary>
public sealed class ContentServer : ServerModule
{
    /// <inheritdoc/>
    public override IEnumerable<Command> Commands =>
        [new Command("content", "Try content generators and validators") { new ContentTryCommand() }];

    /// <inheritdoc/>
    public override IEnumerable<ServeFlag> Flags =>
        [
            new(
                "--prose",
                "Prose:Url",
                "A language model that rewrites players' texts on request: an OpenAI-compatible address, such as "
                    + "http://localhost:11434/v1; its key is in EGREGORE_PROSE_KEY"
            ),
            new("--prose-model", "Prose:Model", "With --prose: the model's name [default: default]"),
        ];

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services
            .AddSingleton<Egregore.Server.Seams.IAssetCatalog>(s => AssetCatalog.Create(s)!)
            .AddModuleOptions<LlmTextOptions>("Prose")
            .AddSingleton(s => s.GetRequiredService<LlmTextOptions>().CreateClient())
            .AddSingleton(s => new LlmTextWriter(
                s.GetRequiredService<OpenAiChatClient>(),
                s.GetRequiredService<ILogger<LlmTextWriter>>()
            ))
            .AddSingleton<LlmTextApi>()
            .AddSingleton<TiledApi>();

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes)
    {
        if (routes.ServiceProvider.GetRequiredService<Game>().Modules.Any(one => one is ContentModule or ContentKind))
        {
            ModerationApi.Map(routes);
            AuthorsApi.Map(routes);
            routes
                .MapPost("/api/tiled", routes.ServiceProvider.GetRequiredService<TiledApi>().AnswerAsync)
                .WithMetadata(new RequestSizeLimitAttribute(TiledApi.BodyBytesMax))
                .WithLimitPerMinute(TiledApi.PerAddressPerMinuteMax);
        }
        var hasModel = routes.ServiceProvider.GetRequiredService<LlmTextOptions>().Url.Length > 0;
        routes.MapGet("/api/prose", () => hasModel);
        if (hasModel)
        {
            routes
                .MapPost("/api/prose", routes.ServiceProvider.GetRequiredService<LlmTextApi>().AnswerAsync)
                .WithLimitPerMinute(LlmTextApi.PerAddressPerMinuteMax);
        }
    }
}
