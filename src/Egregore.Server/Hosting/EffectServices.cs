using Egregore.Effects;
using Egregore.Server.Core.Effects;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Egregore.Server.Hosting;

/// <summary>Gives effects the thread pool, the HTTP client factory and the configuration.</summary>
internal static class EffectServices
{
    /// <summary>The name under which a host can add handlers, with <c>AddHttpClient</c>.</summary>
    private const string HttpClientName = "Egregore.Effects";

    public static void AddGameServices(this IServiceCollection services)
    {
        services
            .AddHttpClient(HttpClientName)
            .UseSocketsHttpHandler(
                (handler, provider) =>
                {
                    // All rooms share the handler, so they would share cookies.
                    handler.UseCookies = false;
                    handler.ConnectCallback = new EffectConnections(ConfigOf(provider)).ConnectAsync;
                }
            )
            // They would log URLs, and that of a webhook is a secret.
            .RemoveAllLoggers();
        services.TryAddSingleton(provider =>
        {
            var section = ConfigOf(provider);
            return new GameServices(
                provider.GetRequiredService<ILoggerFactory>().CreateLogger("Egregore.Game"),
                new EffectEnvironment(
                    Task.Run,
                    () => provider.GetRequiredService<IHttpMessageHandlerFactory>().CreateHandler(HttpClientName),
                    new GameConfig(key => section?[key]),
                    provider
                )
            );
        });
    }

    private static IConfigurationSection? ConfigOf(IServiceProvider provider) =>
        provider.GetRequiredService<ServerOptions>().Configuration?.GetSection(GameConfig.SectionName);
}
