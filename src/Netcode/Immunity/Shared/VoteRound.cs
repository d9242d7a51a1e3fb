using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.Immunity.Votes;

/// <summary>The outcome of a round.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum RoundOutcome : byte
{
    /// <summary>Votes are still awaited.</summary>
    Open = 0,

    /// <summary>Two thirds of the voting weight voted yes.</summary>
    Yes,

    /// <summary>Two thirds of the voting weight voted no.</summary>
    No,

    /// <summary>Neither majority can still be reached.</summary>
    Undecided,
}

/// <summary>
/// One vote among several players: whether another player broke the rules, or whether an asset is accepted. Weights are
/// fixed when it begins, and abstentions count towards the total, so less than a third of the weight cannot decide the
/// outcome.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class VoteRound
{
    private readonly Dictionary<PeerId, Ballot> _ballots = [];
    private long _all;
    private long _yes;
    private long _no;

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

    /// <summary>The outcome, which is decided as soon as the missing votes cannot change it.</summary>
    public RoundOutcome Outcome
    {
        get
        {
            var open = _all - _yes - _no;
            return _all == 0 ? RoundOutcome.Undecided
                : 3 * _yes >= 2 * _all ? RoundOutcome.Yes
                : 3 * _no >= 2 * _all ? RoundOutcome.No
                : 3 * (_yes + open) < 2 * _all && 3 * (_no + open) < 2 * _all ? RoundOutcome.Undecided
                : RoundOutcome.Open;
        }
    }

    /// <summary>The eligible voters, ordered by id.</summary>
    public IEnumerable<PeerId> Voters => _ballots.Keys.Order();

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
        else
            _no += ballot.Weight;
        return true;
    }

    private readonly record struct Ballot(int Weight, bool? Yes);
}
