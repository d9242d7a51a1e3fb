using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Sessions;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Support;

/// <summary>Worlds for <see cref="RawClient"/>s, and access to their server's state.</summary>
internal static class LineWorld
{
    /// <summary>Starts a world whose network has no delay.</summary>
    /// <param name="options">Null: <see cref="Unlinked"/>.</param>
    /// <param name="game">Null: <see cref="LineGame"/>.</param>
    public static TestWorld Start(AuthorityOptions? options = null, Func<Game>? game = null)
    {
        options ??= Unlinked;
        return new(
            game ?? (() => new LineGame()),
            options: new()
            {
                // Raw clients do not ping.
                Server = options with
                {
                    SilenceSeconds = 60,
                },
                Network = new() { LatencyMs = 0 },
            }
        );
    }

    /// <summary>The options of a server whose clients open no direct links.</summary>
    public static AuthorityOptions Unlinked { get; } = new() { DirectLinks = false };

    public static AuthorityOptions Linked { get; } = new() { DirectLinks = true };

    public static ReputationService Reputation(this TestWorld world) => world.Server!.Services.Reputation;

    public static SessionTable Sessions(this TestWorld world) => world.World(null).Sessions;

    /// <summary>Advances time to the start of the next tick of a <see cref="LineGame"/>.</summary>
    public static void NextTick(this TestWorld world) =>
        world.Advance((LineGame.Clock.TimeOf(LineGame.Clock.TickAt(world.NowMs) + 1) - world.NowMs + 0.001) / 1_000);

    /// <summary>Gives players the reputation of the given hours of play without an offence.</summary>
    public static void Praise(this TestWorld world, int hours, IEnumerable<PeerId> players)
    {
        foreach (var player in players)
        {
            for (var minute = hours * 60; minute > 0; minute--)
                world.Reputation().RecordPlay(player, world.NowMs - (minute * 60_000L));
        }
    }
}
