using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Ice;

/// <summary>
/// Collects an agent's local candidates (RFC 8445 section 5.1.1): those of its bases, and the public addresses that
/// STUN servers report for them.
/// </summary>
/// <param name="newTransaction">Creates the id of a request.</param>
/// <param name="onCandidate">Gets each candidate, and then null.</param>
internal sealed class IceGatherer(Func<TransactionId> newTransaction, Action<IceCandidate?> onCandidate)
{
    private const int ServersMax = 8;

    private readonly List<IceBase> _bases = [];
    private readonly List<Query> _queries = [];
    private int _servers;

    // The number of name lookups, TURN allocations and queries that have not ended.
    private int _sources;

    public List<IceCandidate> Candidates { get; } = [];

    public bool IsComplete { get; private set; }

    public long NextDeadlineUs => _queries.Count == 0 ? long.MaxValue : _queries.Min(query => query.NextUs);

    /// <summary>Keeps gathering open until the matching <see cref="EndSource"/>.</summary>
    public void BeginSource() => _sources++;

    public void EndSource()
    {
        if (--_sources > 0)
            return;
        IsComplete = true;
        onCandidate(null);
    }

    public void AddBase(IceBase local)
    {
        _bases.Add(local);
        Add(local.Candidate);
    }

    /// <summary>Queries a server from every socket that can reach it.</summary>
    public void AddStunServer(TransportAddress server, long nowUs)
    {
        if (++_servers > ServersMax)
            return;
        foreach (var local in _bases)
        {
            var from = local.Candidate.Address;
            if (local.IsRelay || from.IsIPv6 != server.IsIPv6 || from.IsLoopback != server.IsLoopback)
                continue;
            BeginSource();
            _queries.Add(new Query(local, server, newTransaction()) { NextUs = nowUs });
        }
    }

    public void OnTimer(long nowUs)
    {
        Span<byte> buffer = stackalloc byte[64];
        foreach (var query in _queries.FindAll(query => query.NextUs <= nowUs))
        {
            if (query.Attempts == StunRetransmission.AttemptsMax)
            {
                End(query);
                continue;
            }

            query.NextUs = nowUs + StunRetransmission.TimeoutUs(++query.Attempts);
            var writer = new StunWriter(buffer, StunClass.Request, StunMethod.Binding, query.Transaction);
            writer.AddFingerprint();
            query.Local.Link.Send(query.Server, buffer[..writer.Length]);
        }
    }

    /// <summary>Handles a server's response. Returns false if it answers no query.</summary>
    public bool OnResponse(IceBase local, TransportAddress server, in StunMessage response)
    {
        var id = response.TransactionId;
        if (
            _queries.Find(query => (query.Local, query.Server, query.Transaction) == (local, server, id)) is not { } own
        )
        {
            return false;
        }
        if (response.TryGetAddress(StunAttribute.XorMappedAddress, out var mapped) && mapped.IsUnicast)
            Add(IceCandidate.Create(IceCandidateType.ServerReflexive, mapped, local.Preference));
        End(own);
        return true;
    }

    private void Add(IceCandidate candidate)
    {
        if (Candidates.Exists(known => known.Address == candidate.Address))
            return;
        Candidates.Add(candidate);
        onCandidate(candidate);
    }

    private void End(Query query)
    {
        _queries.Remove(query);
        EndSource();
    }

    private sealed record Query(IceBase Local, TransportAddress Server, TransactionId Transaction)
    {
        public int Attempts { get; set; }

        public long NextUs { get; set; }
    }
}
