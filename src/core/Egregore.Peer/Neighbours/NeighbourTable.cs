using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>The players near this client, and the players who were removed for cheating.</summary>
internal sealed class NeighbourTable(ClientCore client)
{
    private readonly Dictionary<PeerId, Neighbour> _neighbours = [];
    private readonly HashSet<PeerId> _removed = [];

    /// <summary>In the order in which they were met. Only this class changes the list.</summary>
    public List<Neighbour> All { get; } = [];

    public Neighbour? Find(PeerId peer) => _neighbours.GetValueOrDefault(peer);

    /// <summary>Finds or adds a neighbour. Null for this player, for a removed one, or if the table is full.</summary>
    public Neighbour? Meet(PeerId peer, long nowMs)
    {
        if (_neighbours.TryGetValue(peer, out var neighbour))
        {
            neighbour.HeardAtMs = nowMs;
            return neighbour;
        }

        if (peer == client.Self || _removed.Contains(peer) || _neighbours.Count >= client.Options.NeighboursMax)
            return null;
        neighbour = new Neighbour(client, peer) { HeardAtMs = nowMs };
        _neighbours[peer] = neighbour;
        All.Add(neighbour);
        return neighbour;
    }

    public void Forget(Neighbour neighbour)
    {
        _neighbours.Remove(neighbour.Peer);
        All.Remove(neighbour);
        client.Cache.States.Remove(neighbour.Peer);
    }

    public bool IsRemoved(PeerId peer) => _removed.Contains(peer);

    /// <summary>Ends the effect of <see cref="Shun"/>.</summary>
    public void Admit(PeerId peer) => _removed.Remove(peer);

    /// <summary>Closes the links to a cheater, and ignores it until it is admitted again.</summary>
    public void Shun(PeerId peer, long nowMs)
    {
        if (_removed.Count < client.Options.NeighboursMax)
            _removed.Add(peer);
        client.Signalling.HangUp(peer);
        client.Mesh.LinkClosed(peer, LinkKind.Direct, nowMs);
        client.Mesh.LinkClosed(peer, LinkKind.Relay, nowMs);
        if (Find(peer) is { } neighbour)
            Forget(neighbour);
    }
}
