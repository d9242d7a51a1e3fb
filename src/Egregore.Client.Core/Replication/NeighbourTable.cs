using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>The players near this client, and the players who were removed for cheating.</summary>
internal sealed class NeighbourTable(ClientContext context)
{
    private const int NeighboursMax = 256;

    /// <summary>A neighbour outside the relevant set is removed after this much silence.</summary>
    private const int ForgetMs = 10_000;

    private readonly Dictionary<PeerId, Neighbour> _neighbours = [];
    private readonly HashSet<PeerId> _removed = [];

    /// <summary>The neighbours, in the order in which they were added. Only this class changes the list.</summary>
    public List<Neighbour> All { get; } = [];

    public Neighbour? Find(PeerId peer) => _neighbours.TryGetValue(peer, out var neighbour) ? neighbour : null;

    /// <summary>Finds or adds a neighbour. Null for this player, for a removed one, or if the table is full.</summary>
    public Neighbour? FindOrAdd(PeerId peer)
    {
        if (_neighbours.TryGetValue(peer, out var neighbour))
        {
            neighbour.HeardAtMs = context.NowMs;
            return neighbour;
        }

        if (context.IsLocal(peer) || _removed.Contains(peer) || _neighbours.Count >= NeighboursMax)
            return null;
        neighbour = new Neighbour(context, peer) { HeardAtMs = context.NowMs };
        _neighbours[peer] = neighbour;
        All.Add(neighbour);
        return neighbour;
    }

    public void Forget(Neighbour neighbour)
    {
        _neighbours.Remove(neighbour.Peer);
        All.Remove(neighbour);
        context.Cache.States.Remove(neighbour.Peer);
    }

    /// <summary>
    /// Removes silent neighbours, except relevant ones: the server sends nothing about players who stand still.
    /// </summary>
    public void ForgetSilent()
    {
        for (var i = All.Count - 1; i >= 0; i--)
        {
            if (!All[i].IsInSight && context.NowMs - All[i].HeardAtMs >= ForgetMs)
                Forget(All[i]);
        }
    }

    public bool IsRemoved(PeerId peer) => _removed.Contains(peer);

    /// <summary>Ends the effect of <see cref="Remove"/>.</summary>
    public void Admit(PeerId peer) => _removed.Remove(peer);

    /// <summary>Forgets a cheater, and ignores it until it is admitted again.</summary>
    public void Remove(PeerId peer)
    {
        if (_removed.Count < NeighboursMax)
            _removed.Add(peer);
        if (Find(peer) is { } neighbour)
            Forget(neighbour);
    }
}
