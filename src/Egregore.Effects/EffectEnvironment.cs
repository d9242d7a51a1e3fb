namespace Egregore.Effects;

/// <summary>What a host supplies to run effects. Thread-safe.</summary>
/// <param name="Start">Starts an attempt outside the world's thread.</param>
/// <param name="CreateHandler">Returns a handler for HTTP requests, which its user does not dispose of.</param>
/// <param name="Config">The game's settings.</param>
/// <param name="Services">The host's services.</param>
internal sealed record EffectEnvironment(
    Func<Func<Task<byte[]?>>, Task<byte[]?>> Start,
    Func<HttpMessageHandler> CreateHandler,
    GameConfig Config,
    IServiceProvider Services
)
{
    /// <summary>
    /// A player's device has no secrets, and sends no requests: a former host could aim them at the player's network.
    /// </summary>
    public static EffectEnvironment OfDevice(IServiceProvider services) =>
        new(
            attempt => attempt(),
            () => throw new EffectFailedException("ctx.Http needs a server, and a player hosts this room"),
            GameConfig.None,
            services
        );
}
