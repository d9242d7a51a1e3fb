namespace Egregore.Server.Core.Immunity;

/// <summary>
/// The players that the game, the immune system or the host wants removed. That must not happen in the middle of a
/// transaction, so they wait here until it has ended.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class KickQueue
{
    private readonly Queue<(PeerId Player, string Reason)> _kicked = [];

    public void Add(PeerId player, string reason) => _kicked.Enqueue((player, reason));

    /// <summary>The next player who has to leave, or null.</summary>
    public (PeerId Player, string Reason)? Take() => _kicked.TryDequeue(out var kicked) ? kicked : null;
}
