using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Links;

/// <summary>
/// The server's control of one world's mesh. Clients link only to players that the server has introduced. Interest
/// management introduces the near ones; this class picks random distant ones, for long links.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class LinkHost(LinkPolicy policy, SessionTable sessions, RandomSource random)
{
    /// <summary>Twice the long links that a client wants, since some players have no room for another link.</summary>
    private const int RandomPeersMax = 8;

    /// <summary>A client has room for links to this many players, so a smaller world needs no long links.</summary>
    private const int SmallWorld = 12;

    public LinkPolicy Policy => policy;

    public static LinkPolicy PolicyOf(Game game, WorldDefinition definition, AuthorityOptions options)
    {
        // The mesh cannot hide positions.
        return !definition.UsesMesh || !options.DirectLinks || game.ActiveVisibility is not null ? LinkPolicy.None
            : game.HidesAddresses ? LinkPolicy.Hidden
            : LinkPolicy.Direct;
    }

    /// <summary>Introduces a player and a few random others to each other. The player cannot choose them.</summary>
    public void Introduce(Session session, long nowMs)
    {
        var all = sessions.All;
        if (
            policy == LinkPolicy.None
            || all.Length <= SmallWorld
            || session.Connection is not { } connection
            || nowMs < connection.Allowance.IntroductionsDueMs
        )
        {
            return;
        }

        connection.Allowance.IntroductionsDueMs = nowMs + ProtocolLimits.IntroductionsIntervalMs;
        var drawn = new List<Session>();
        for (var i = 0; i < RandomPeersMax; i++)
        {
            var other = all[random.Next(all.Length)];
            if (
                other != session
                && other is { Connection: not null, IsSpectator: false, IsThin: false }
                && !drawn.Contains(other)
            )
            {
                drawn.Add(other);
            }
        }

        // The messages are sent with the next tick.
        var introduction = Write([session]);
        foreach (var other in drawn)
            other.Send(Kind.Introductions, introduction);
        session.Send(Kind.Introductions, Write(drawn));
    }

    private static byte[] Write(List<Session> players) =>
        new Neighbours
        {
            Peers = [.. players.Select(player => new Neighbour { Peer = player.Peer, Name = player.Name })],
        }.ToArray();
}
