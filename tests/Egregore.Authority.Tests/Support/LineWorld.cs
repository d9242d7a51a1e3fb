using Egregore.Authority.Sessions;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests.Support;

/// <summary>Worlds for <see cref="RawClient"/>s, and access to their server's state.</summary>
internal static class LineWorld
{
    /// <summary>Starts a world whose network has no delay.</summary>
    /// <param name="options">Null: the server sees every step.</param>
    /// <param name="game">Null: <see cref="LineGame"/>.</param>
    public static TestWorld Start(AuthorityOptions? options = null, Func<Game>? game = null) =>
        new(
            game ?? (() => new LineGame()),
            options: new()
            {
                Server = options ?? Streaming,
                Network = new() { LatencyMs = 0 },
            }
        );

    /// <summary>The options of a server to which clients stream every step.</summary>
    public static AuthorityOptions Streaming { get; } = new() { Authority = AuthorityMode.Server };

    public static Conduct Conduct(this TestWorld world) => world.Server!.Services.Conduct;

    public static SessionTable Sessions(this TestWorld world) => world.World(null).Sessions;

    public static long StatesAccepted(this TestWorld world) => world.World(null).Crowd!.Accepted;
}
