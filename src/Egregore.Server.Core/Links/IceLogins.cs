using Egregore.Protocol;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Links;

/// <summary>Gives players the ICE servers for their links, and a new TURN login before the last one expires.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class IceLogins(AuthorityOptions options, SessionTable sessions, LinkControl links, TimeProvider time)
{
    public TurnLogin CreateLogin(PeerId player) => TurnLogin.Of(player, options, time.NowMs());

    /// <summary>The ICE servers for a player's links, with a new TURN login.</summary>
    public IceServers ServersOf(PeerId player)
    {
        var turn = CreateLogin(player);
        return new IceServers
        {
            Urls = [.. options.IceServers],
            StunPort = sessions.Find(player)?.Connection?.StunPort ?? 0,
            RelayOnly = links.Policy == LinkPolicy.Hidden,
            TurnUsername = turn.Username,
            TurnPassword = turn.Password,
        };
    }

    public void ScheduleRenewal(Session session)
    {
        if (options.TurnSecret.Length > 0 && !session.IsSpectator)
            session.PartState<State>().RenewalMs = time.NowMs() + (TurnLogin.LifetimeSeconds * 1000L / 2);
    }

    public void RenewDue(long nowMs)
    {
        if (options.TurnSecret.Length == 0)
            return;
        foreach (var session in sessions.All)
        {
            if (nowMs < session.PartState<State>().RenewalMs)
                continue;
            ScheduleRenewal(session);
            session.Send(Kind.IceServers, ServersOf(session.Peer).ToArray());
        }
    }

    private sealed class State
    {
        public long RenewalMs { get; set; } = long.MaxValue;
    }
}
