using Egregore.Protocol;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Leaving;

/// <summary>Removes the players in the <see cref="KickQueue"/>, and remembers the reason for absent ones.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Kicks(
    AuthorityOptions options,
    KickQueue queue,
    SessionTable sessions,
    SeatTable seats,
    Departures departures,
    BotSeating? bots
)
{
    // For dropped players, whose clients have not been told yet. At most SessionsMax.
    private readonly OrderedDictionary<PeerId, string> _untoldReasons = [];

    /// <inheritdoc cref="KickQueue"/>
    public void Add(PeerId player, string reason) => queue.Add(player, reason);

    /// <summary>Removes and returns the reason why a disconnected player was kicked; null if it was not.</summary>
    public string? TakeReason(PeerId player) => _untoldReasons.Remove(player, out var reason) ? reason : null;

    /// <summary>Call it between two transactions.</summary>
    public void Execute(long nowMs)
    {
        while (queue.Take() is var (player, reason))
            Execute(player, reason, nowMs);
    }

    private void Execute(PeerId player, string reason, long nowMs)
    {
        seats.FindBot(player)?.Kick();
        var session = sessions.Find(player);
        var isConnected = session?.Connection is not null;
        if (!departures.End(player, RefusalCode.Removed, reason, nowMs))
            return;
        bots?.OnKicked(player);
        if (!isConnected)
            _untoldReasons[player] = reason;
        if (_untoldReasons.Count > options.SessionsMax)
            _untoldReasons.RemoveAt(0);
        if (session is not { IsSpectator: false })
            return;
        // The other players close their links to it.
        var notice = new Refusal
        {
            Code = RefusalCode.Removed,
            Text = $"{session.Name} was removed",
            Target = player,
        }.ToArray();
        foreach (var other in sessions.All)
            other.Send(Kind.Refusal, notice);
    }
}
