using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Links;

/// <summary>
/// The server's control of one world's mesh. Clients link only to players that the server has introduced. Interest
/// management introduces the near ones; this class picks random distant ones, for long links.
/// </summary>
/// <remarks>
/// It also decides who may link at all; see docs/decisions/0131-strangers-link-by-consent.md. It belongs to the world's
/// loop, but any thread may call <see cref="Allows"/> and <see cref="MayRelay"/>.
/// </remarks>
internal sealed class LinkControl(
    WorldSettings settings,
    Database db,
    SessionTable sessions,
    AuthorityServices services
)
{
    /// <summary>Twice the long links that a client wants, since some players have no room for another link.</summary>
    private const int RandomPeersMax = 8;

    /// <summary>A client has room for links to this many players, so a smaller world needs no long links.</summary>
    private const int SmallWorld = 12;

    private volatile bool _isRated;
    private bool _hadStrangers;

    public LinkPolicy Policy { get; private set; } = PolicyOf(settings.Game, settings.Definition, settings.Options);

    public bool HasMesh => Policy != LinkPolicy.None;

    public bool HasMeshModules => settings.Definition.HasMeshModules;

    /// <summary>
    /// Whether a link could show a player's address to a stranger. So could one in a private room, since its code may
    /// be posted anywhere.
    /// </summary>
    public bool HasStrangers => !services.IsLocal && Policy != LinkPolicy.Hidden;

    public static LinkPolicy PolicyOf(Game game, WorldDefinition definition, AuthorityOptions options)
    {
        // The mesh cannot hide positions.
        return !definition.UsesMesh || !options.DirectLinks || game.ActiveVisibility is not null ? LinkPolicy.None
            : game.HidesAddresses ? LinkPolicy.Hidden
            : LinkPolicy.Direct;
    }

    /// <summary>Whether a player may open peer connections.</summary>
    public bool Allows(Session session) => !_isRated && (session.LinksWithStrangers || !HasStrangers);

    /// <summary>Whether a message may be relayed from or to a player. Any signal but a bye holds addresses.</summary>
    public bool MayRelay(Session session, in EnvelopeView envelope)
    {
        var isAllowed =
            envelope.Header.Kind != Kind.Signal
            || Allows(session)
            || (SignalView.TryRead(envelope.Payload, out var one) == VerifyError.None && one.Type == SignalType.Bye);
        // Without a mesh, a relayed message could only clog the line of a rival.
        isAllowed &= Policy != LinkPolicy.None;
        if (!isAllowed)
            ServerMeter.Refused(RefusalCode.Forbidden);
        return isAllowed;
    }

    /// <summary>Call it before each welcome. Matchmaking stores a room's terms before it names the room.</summary>
    public void OnJoining(Session session, bool linksWithStrangers)
    {
        session.LinksWithStrangers = linksWithStrangers;
        _isRated = settings.Kind == WorldKind.Match && Matches.TermsOf(db) is { Rated: true };
        if (_isRated && Policy != LinkPolicy.None)
            Policy = HasMeshModules ? LinkPolicy.Relayed : LinkPolicy.None;
        Tick();
    }

    /// <summary>Tells the players when a local server turns out to be public. Call it before introductions.</summary>
    public void Tick()
    {
        if (_hadStrangers || !HasStrangers)
            return;
        _hadStrangers = true;
        foreach (var session in sessions.All)
            WarnOfStrangers(session);
    }

    public void WarnOfStrangers(Session session)
    {
        if (HasStrangers && Policy == LinkPolicy.Direct && !session.IsThin)
            session.Send(Kind.Strangers, []);
    }

    /// <summary>Records a player's choice. Returns whether its viewers have to learn of it.</summary>
    public bool SetConsent(Session session, bool linksWithStrangers)
    {
        var wasAllowed = Allows(session);
        session.LinksWithStrangers = linksWithStrangers;
        return Allows(session) != wasAllowed && HasMesh && !session.IsSpectator;
    }

    /// <summary>Introduces a player and a few random others to each other. The player cannot choose them.</summary>
    public void Introduce(Session session, long nowMs)
    {
        var all = sessions.All;
        if (
            Policy == LinkPolicy.None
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
            var other = all[services.Random.Next(all.Length)];
            if (
                other != session
                && other is { Connection: not null, IsPlayer: true, IsThin: false }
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

    private byte[] Write(List<Session> players) =>
        new Neighbours
        {
            Peers =
            [
                .. players.Select(player => new Neighbour
                {
                    Peer = player.Peer,
                    Name = player.Name,
                    RefusesLinks = !Allows(player),
                }),
            ],
        }.ToArray();
}
