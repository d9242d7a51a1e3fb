using System.ComponentModel;

namespace Egregore.World.Immunity;

/// <summary>
/// One vote on whether a player broke the rules. A voter's weight is fixed when it is added, and abstentions count
/// towards the total.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class VoteRound
{
    private readonly Dictionary<PeerId, Ballot> _ballots = [];
    private long _all;
    private long _yes;

    /// <summary>Begins a round.</summary>
    /// <param name="voters">The eligible voters and their weights.</param>
    public VoteRound(IEnumerable<(PeerId Peer, int Weight)> voters) => Add(voters);

    /// <summary>Adds eligible voters.</summary>
    public void Add(IEnumerable<(PeerId Peer, int Weight)> voters)
    {
        foreach ((var peer, var weight) in voters)
        {
            if (weight > 0 && _ballots.TryAdd(peer, new Ballot(weight, null)))
                _all += weight;
        }
    }

    /// <summary>The total voting weight.</summary>
    public long Weight => _all;

    /// <summary>The total weight of the yes votes.</summary>
    public long YesWeight => _yes;

    /// <summary>The number of eligible voters.</summary>
    public int Count => _ballots.Count;

    /// <summary>Whether more than half of the weight voted yes.</summary>
    public bool HasMajority => 2 * _yes > _all;

    /// <summary>The voters who cast this vote, ordered by id.</summary>
    public IEnumerable<PeerId> Voted(bool yes) =>
        _ballots.Where(ballot => ballot.Value.Yes == yes).Select(ballot => ballot.Key).Order();

    /// <summary>Records a vote. Returns false if the voter is not eligible or has already voted.</summary>
    public bool TryVote(PeerId voter, bool yes)
    {
        if (!_ballots.TryGetValue(voter, out var ballot) || ballot.Yes is not null)
            return false;
        _ballots[voter] = ballot with { Yes = yes };
        if (yes)
            _yes += ballot.Weight;
        return true;
    }

    private readonly record struct Ballot(int Weight, bool? Yes);
}
