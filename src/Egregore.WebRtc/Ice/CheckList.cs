using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Ice;

/// <summary>The state of a pair's latest connectivity check.</summary>
internal enum CheckState
{
    Waiting,
    InProgress,

    /// <summary>The check was answered or abandoned.</summary>
    Finished,
}

/// <summary>A local base, a remote candidate, and what checks have shown about the path between them.</summary>
internal sealed class CandidatePair(IceBase local, IceCandidate remote)
{
    /// <summary>How long an answer to a check permits sending (RFC 7675 section 5.1).</summary>
    public const long ConsentUs = 30_000_000;

    public IceBase Local => local;

    public IceCandidate Remote { get; set; } = remote;

    public CheckState State { get; set; }

    /// <summary>The check whose answer is awaited.</summary>
    public TransactionId? Transaction { get; set; }

    public int Attempts { get; set; }

    public long SentAtUs { get; set; }

    /// <summary>
    /// Whether the remote address has proved that it knows the password, so that its data is accepted.
    /// </summary>
    public bool IsAuthenticated { get; set; }

    /// <summary>When the latest check was answered.</summary>
    public long? AnsweredAtUs { get; set; }

    /// <summary>When the controlling agent last nominated the pair.</summary>
    public long? NominatedAtUs { get; set; }

    public bool IsRelayed => local.IsRelay || Remote.Type == IceCandidateType.Relayed;

    public bool IsValid(long nowUs) => nowUs < AnsweredAtUs + ConsentUs;

    public void Send(ReadOnlySpan<byte> datagram) => local.Link.Send(Remote.Address, datagram);
}

/// <summary>
/// An agent's bounded list of candidate pairs (RFC 8445 section 6.1.2). With one component, no pair is ever frozen.
/// </summary>
/// <param name="onRemoved">Is called for each pair that leaves the list.</param>
internal sealed class CheckList(Action<CandidatePair> onRemoved)
{
    public const int RemotesMax = 64;
    public const int PairsMax = 100;

    // Chromium repeats its nomination on the pair that it uses. A nomination older than this is superseded.
    private const long NominationUs = 3_000_000;

    private readonly List<IceBase> _bases = [];
    private readonly List<IceCandidate> _remotes = [];

    /// <summary>Whether this agent nominates. The role also breaks ties between priorities.</summary>
    public bool IsControlling { get; set; }

    public List<CandidatePair> Pairs { get; } = [];

    public void AddBase(IceBase local)
    {
        _bases.Add(local);
        foreach (var remote in _remotes)
            Pair(local, remote);
    }

    public void RemoveBase(IceBase local)
    {
        _bases.Remove(local);
        foreach (var pair in Pairs.FindAll(pair => pair.Local == local))
            Remove(pair);
    }

    public void AddRemote(IceCandidate remote)
    {
        if (_remotes.Count >= RemotesMax || _remotes.Exists(known => known.Address == remote.Address))
            return;
        _remotes.Add(remote);
        foreach (var local in _bases)
            Pair(local, remote);
    }

    public CandidatePair? Find(IceBase local, in TransportAddress remote)
    {
        foreach (var pair in Pairs)
        {
            if (pair.Local == local && pair.Remote.Address == remote)
                return pair;
        }

        return null;
    }

    /// <summary>
    /// Adds a pair. In a full list, it replaces the lowest-priority pair that was never answered, if there is one.
    /// </summary>
    public CandidatePair? TryAdd(IceBase local, IceCandidate remote)
    {
        if (Pairs.Count >= PairsMax)
        {
            var unanswered = Pairs.Where(pair => pair.AnsweredAtUs is null);
            if (unanswered.MinBy(pair => pair.State == CheckState.Finished ? 0 : Priority(pair)) is not { } worst)
                return null;
            Remove(worst);
        }

        Pairs.Add(new CandidatePair(local, remote));
        return Pairs[^1];
    }

    public CandidatePair? NextWaiting() => Pairs.Where(pair => pair.State == CheckState.Waiting).MaxBy(Priority);

    /// <summary>Returns the valid pair with the highest priority, among the latest nominated ones if any.</summary>
    public CandidatePair? Best(long nowUs)
    {
        var valid = Pairs.FindAll(pair => pair.IsValid(nowUs));
        var latestUs = valid.Max(pair => pair.NominatedAtUs);
        return valid.Where(pair => latestUs is null || pair.NominatedAtUs >= latestUs - NominationUs).MaxBy(Priority);
    }

    private void Pair(IceBase local, IceCandidate remote)
    {
        var (from, to) = (local.Candidate.Address, remote.Address);
        // The peer's check may have revealed the address before signalling did.
        if (Find(local, to) is { } known)
            known.Remote = remote;
        else if (from.IsIPv6 == to.IsIPv6 && !to.IsLinkLocal && (local.IsRelay || from.IsLoopback == to.IsLoopback))
            TryAdd(local, remote);
    }

    private void Remove(CandidatePair pair)
    {
        Pairs.Remove(pair);
        pair.AnsweredAtUs = null;
        onRemoved(pair);
    }

    // RFC 8445 section 6.1.2.3.
    private ulong Priority(CandidatePair pair)
    {
        ulong local = pair.Local.Candidate.Priority;
        ulong remote = pair.Remote.Priority;
        var (g, d) = IsControlling ? (local, remote) : (remote, local);
        return (Math.Min(g, d) << 32) + (2 * Math.Max(g, d)) + (g > d ? 1UL : 0);
    }
}
