namespace Egregore.Crdt.Tests;

/// <summary>
/// Finds stable cuts from what the members of a store report: their vector and a clock that their later writes will be
/// above.
/// </summary>
/// <remarks>
/// A candidate is made of one report of each member: the least of the clocks, each member's own counter, and of those
/// who left the highest that a member knows. It is stable once every member has reported a vector that covers it.
/// Members are all replicas that hold the store's state or may write to it; one that went away for good is taken out by
/// <see cref="Leave"/>, and must come back as a new one (see docs/internals/crdt.md).
/// </remarks>
internal sealed class StabilityTracker
{
    private sealed class Member
    {
        public VersionVector? Vector;
        public HlcTimestamp Clock;
    }

    private readonly SortedDictionary<ReplicaId, Member> _members = [];
    private readonly int _membersMax;
    private StableCut? _candidate;

    /// <summary>Makes a tracker without members.</summary>
    /// <param name="membersMax">More members are refused.</param>
    public StabilityTracker(int membersMax = CrdtLimits.ReplicasMaxDefault) => _membersMax = membersMax;

    /// <summary>The last stable cut found, if any.</summary>
    public StableCut? Stable { get; private set; }

    /// <summary>Members.</summary>
    public int Count => _members.Count;

    /// <summary>Adds a member, before it gets any state. False: it is one already, or there are too many.</summary>
    public bool Join(ReplicaId replica)
    {
        if (_members.Count >= _membersMax || !_members.TryAdd(replica, new Member()))
            return false;
        _candidate = null;
        return true;
    }

    /// <summary>Takes a member out, with all that it reported. False: it was none.</summary>
    public bool Leave(ReplicaId replica)
    {
        if (!_members.Remove(replica))
            return false;
        _candidate = null;
        return true;
    }

    /// <summary>Takes a member's report. False: not a member, or older than its last one.</summary>
    /// <param name="replica">The member.</param>
    /// <param name="vector">What it covers; kept as a copy.</param>
    /// <param name="clock">All its later writes are above this (<see cref="HybridLogicalClock.Observe"/>, before the
    /// vector was taken).</param>
    public bool Report(ReplicaId replica, VersionVector vector, HlcTimestamp clock)
    {
        if (!_members.TryGetValue(replica, out var member))
            return false;
        if (member.Vector is not null && (clock < member.Clock || !vector.Covers(member.Vector)))
            return false;
        member.Vector = vector.Clone();
        member.Clock = clock;
        if (
            _candidate is not null
            && _members.Values.All(m => m.Vector is not null && m.Vector.Covers(_candidate.Vector))
        )
        {
            Stable = _candidate;
            _candidate = null;
        }
        _candidate ??= Candidate();
        return true;
    }

    private StableCut? Candidate()
    {
        var vector = new VersionVector(_members.Count);
        var time = ulong.MaxValue;
        foreach ((var replica, var member) in _members)
        {
            if (member.Vector is null)
                return null;
            vector.Raise(replica, member.Vector[replica]);
            var known = member.Vector.Replicas;
            for (var i = 0; i < known.Length; i++)
            {
                if (!_members.ContainsKey(known[i]))
                    vector.Raise(known[i], member.Vector.Counters[i]);
            }
            time = Math.Min(time, member.Clock.Value);
        }
        return _members.Count == 0 || (Stable is not null && time <= Stable.Time.Value)
            ? null
            : new StableCut(new(time), vector);
    }
}
