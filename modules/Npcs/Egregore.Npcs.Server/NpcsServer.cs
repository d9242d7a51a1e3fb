using Egregore.Modules;
using Egregore.Server;
using Egregore.Server.Access;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Egregore.Npcs.Server;

/// <summary>The server part of <see cref="NpcsModule"/>: minds and paths on helpers, and the language model.</summary>
public sealed class NpcsServer : ServerModule
{
    /// <inheritdoc/>
    public override IEnumerable<ServeFlag> Flags =>
        [
            new(
                "--npc-model",
                "NpcModel:Url",
                "A language model that speaks for NPCs: an OpenAI-compatible address, such as "
                    + "http://localhost:11434/v1; its key is in EGREGORE_NPC_MODEL_KEY"
            ),
            new("--npc-model-name", "NpcModel:Name", "With --npc-model: the model's name [default: default]"),
        ];

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services)
    {
        services.TryAddSingleton<IHelperService, HelperService>();
        services.AddModuleOptions<NpcModelOptions>("NpcModel");
        // Without an address, the service is null, as if it were not registered.
        services.TryAddSingleton<IChatClient>(static provider =>
            provider.GetRequiredService<NpcModelOptions>() is { Url.Length: > 0 } options
                ? new OpenAiChatClient(
                    new Uri(options.Url),
                    options.Name,
                    Environment.GetEnvironmentVariable("EGREGORE_NPC_MODEL_KEY") ?? ""
                )
                : null!
        );
    }

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapGet("/api/npcs/minds", (EgregoreWorlds worlds, TimeProvider time, string? room, string? find) =>
                worlds.ReadAsync(
                    db => MindsReport.Read(db, find ?? "", time.GetUtcNow().ToUnixTimeMilliseconds()),
                    room
                )
            )
            .RequireApiKey(ApiRoles.Auditor);
    }
}
