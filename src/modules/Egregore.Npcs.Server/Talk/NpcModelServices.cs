using Egregore.Modules;
using Egregore.Server;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Egregore.Npcs.Server;

/// <summary>Sets up the language model of dialogs from the configuration.</summary>
internal static class NpcModelServices
{
    public static IEnumerable<ServeFlag> Flags =>
        [
            new(
                "--npc-model",
                "NpcModel:Url",
                "A language model that speaks for NPCs: an OpenAI-compatible address, such as "
                    + "http://localhost:11434/v1; its key is in EGREGORE_NPC_MODEL_KEY"
            ),
            new("--npc-model-name", "NpcModel:Name", "With --npc-model: the model's name [default: default]"),
        ];

    public static void Add(IServiceCollection services)
    {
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
}
