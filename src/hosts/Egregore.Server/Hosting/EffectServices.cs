using Egregore.Authority.Effects;
using Egregore.Effects;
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
            // All rooms share the handler, so they would share cookies.
            .UseSocketsHttpHandler((handler, _) => handler.UseCookies = false)
            // They would log URLs, and that of a webhook is a secret.
            .RemoveAllLoggers();
        services.TryAddSingleton(provider =>
        {
            var section = provider
                .GetRequiredService<ServerOptions>()
                .Configuration?.GetSection(GameConfig.SectionName);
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
}
