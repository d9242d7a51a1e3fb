using System.Collections.Concurrent;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// Finds the seats of all kinds. Any thread may read the ghosts; the rest belongs to the world's loop.
/// </summary>
internal sealed class SeatTable(SessionTable sessions)
{
    private readonly Dictionary<PeerId, BotSeat> _bots = [];
    private readonly ConcurrentDictionary<PeerId, GhostSeat> _ghosts = new(concurrencyLevel: 1, capacity: 1);

    public bool HasGhosts => !_ghosts.IsEmpty;

    public IEnumerable<GhostSeat> Ghosts => _ghosts.Select(static pair => pair.Value);

    /// <summary>A seat of any kind.</summary>
    public Seat? Find(PeerId id) => FindLocal(id) ?? FindGhost(id);

    /// <summary>Any seat but a ghost. A bot comes first, since it may play the former seat of a spectator.</summary>
    public Seat? FindLocal(PeerId id) => (Seat?)FindBot(id) ?? sessions.Find(id)?.Seat;

    public BotSeat? FindBot(PeerId id) => _bots.GetValueOrDefault(id);

    public GhostSeat? FindGhost(PeerId id) => _ghosts.GetValueOrDefault(id);

    public void Add(BotSeat bot) => _bots.Add(bot.Id, bot);

    public void Remove(BotSeat bot) => _bots.Remove(bot.Id);

    public void Add(GhostSeat ghost) => _ghosts[ghost.Id] = ghost;

    public GhostSeat? RemoveGhost(PeerId id) => _ghosts.TryRemove(id, out var ghost) ? ghost : null;
}
