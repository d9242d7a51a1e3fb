using Egregore.Protocol;
using Egregore.Server.Core.Routing;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// Decides when a room runs its game only once a second: while nobody plays in it, and while its thread is saturated
/// and all its clients come from addresses with many rooms. The second rule is for clients that fake activity.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
/// <param name="idleSeconds">The game's <see cref="Game.RoomIdleSeconds"/>.</param>
/// <param name="options">The room's options.</param>
/// <param name="sessions">Its sessions.</param>
/// <param name="sockets">The connections of the whole server.</param>
/// <param name="hasLoops">Whether players would notice that it slows down.</param>
internal sealed class RoomPace(
    int? idleSeconds,
    AuthorityOptions options,
    SessionTable sessions,
    AddressSlots sockets,
    bool hasLoops
)
{
    /// <summary>A room without connections is idle this long after its last activity.</summary>
    private const int UnconnectedIdleMs = 5_000;

    private const int SaturatedPercent = 90;
    private const int ManyRooms = 5;
    private const int ShedMs = 10_000;

    private Session[]? _pricedSessions;
    private int _price;
    private long _activeMs;
    private long _shedUntilMs;

    public bool IsSlow { get; private set; }

    /// <summary>
    /// The fewest rooms that one of its clients' addresses has, estimated from their connections. Its time counts that
    /// many times, so all rooms of an address together get the share of one.
    /// </summary>
    public int Price
    {
        get
        {
            if (_pricedSessions != sessions.All)
                (_pricedSessions, _price) = (sessions.All, CountRooms());
            return _price;
        }
    }

    /// <summary>Whether it has no clients, or only ones whose addresses have many rooms.</summary>
    public bool IsOneOfMany => Price >= ManyRooms;

    /// <summary>
    /// Records activity: the room has started, a client has acted, or the server has called a reducer.
    /// </summary>
    public void OnActivity(long nowMs) => (_activeMs, IsSlow) = (nowMs, nowMs < _shedUntilMs);

    /// <summary>Call it once a second, with the load of the room's thread.</summary>
    public void Update(int loadPercent, long nowMs)
    {
        _pricedSessions = null;
        if (loadPercent >= SaturatedPercent && options.ConnectionsPerAddressMax == 0 && IsOneOfMany)
            _shedUntilMs = nowMs + ShedMs;
        var isWatched = Array.Exists(sessions.All, static session => session.Connection is not null);
        var isIdle =
            idleSeconds is { } seconds && nowMs - _activeMs >= (isWatched ? seconds * 1_000L : UnconnectedIdleMs);
        var wasSlow = IsSlow;
        IsSlow = isIdle || nowMs < _shedUntilMs;
        if (!IsSlow || wasSlow || !hasLoops)
            return;
        var notice = isIdle
            ? "Nobody is playing, so the game has slowed down. Play on to resume."u8
            : "The server is overloaded, so the game has slowed down."u8;
        foreach (var session in sessions.All)
            session.Send(Kind.Announcement, notice);
    }

    private int CountRooms()
    {
        var sites = sessions
            .All.Select(session => session.IsLocalPlayer ? null : session.Connection?.Address)
            .OfType<string>()
            .GroupBy(AddressPrefix.SiteOf);
        return sites.Select(RoomsOf).DefaultIfEmpty(Math.Max(_price, ManyRooms)).Min();

        // If one address has the server to itself, slowing its rooms helps nobody.
        int RoomsOf(IEnumerable<string> connections) =>
            sockets.CountOf(connections.First()) is var own && own < sockets.Count
                ? Math.Max(1, own / connections.Count())
                : 1;
    }
}
