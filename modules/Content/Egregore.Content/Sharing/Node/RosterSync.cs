using Egregore.Modules;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// A client's copy of the roster. A client learns the server's key only from the server, and stores it. So a player who
/// returns while the server is down can accept a newer roster from any peer.
/// </summary>
internal sealed class RosterSync(IClientModuleContext host)
{
    private const int QueryMs = 5_000;
    private const int RetryMs = 300;
    private const int PeersMax = 1_024;

    private readonly BoundedMap<PeerId, long> _offeredTimes = new(PeersMax);
    private readonly PeerLimiter _offers = new(perSecond: 2, burst: 1);
    private long _queryDueMs;

    /// <summary>Raised with the previous roster.</summary>
    public event Action<Voters>? Changed;

    public Voters Voters { get; private set; } = new(new Roster());

    /// <summary>False while it is a stored roster, which may be that of another server at this address.</summary>
    public bool IsFromServer { get; private set; }

    /// <summary>
    /// The weight of a player's vote; 0 for a newcomer, or a player that this client has seen cheating.
    /// </summary>
    public int WeightOf(PeerId player) => host.WeightOf(player) * Voters.WeightOf(player);

    public void Tick()
    {
        if (host.NowMs < _queryDueMs)
            return;
        var query = new RosterQuery { Time = IsFromServer ? Voters.Time : 0 };
        _queryDueMs = host.NowMs + (host.SendToServer(MessageBody.RosterQuery(query).Pack()) ? QueryMs : RetryMs);
    }

    public void ReceiveFromServer(Roster roster)
    {
        IsFromServer = true;
        Adopt(roster);
    }

    public void Restore(Roster? roster)
    {
        if (roster is not null && !IsFromServer)
            Adopt(roster);
    }

    /// <summary>Sends the roster to a peer with an older one; only once, since it may know another key.</summary>
    public void Offer(PeerId peer, long theirTime)
    {
        if (theirTime == 0 || theirTime >= Voters.Time || _offeredTimes[peer] == Voters.Time)
            return;
        _offeredTimes[peer] = Voters.Time;
        host.Send(peer, MessageBody.Roster(Voters.Roster).Pack());
    }

    public bool Receive(PeerId from, Roster roster)
    {
        var isSigned = Signed.Signer(roster.PublicKey, roster.Signature) is not null;
        if (!isSigned || !IsNewer() || !_offers.TryTake(from, 1, host.NowMs))
            return false;
        host.Verify(roster.PublicKey.Span, roster.Signature.Span, Signed.Bytes(roster), isValid =>
        {
            if (isValid && IsNewer())
                Adopt(roster);
        });
        return true;

        bool IsNewer() =>
            roster.Time > Voters.Time && roster.PublicKey.Span.SequenceEqual(Voters.Roster.PublicKey.Span);
    }

    private void Adopt(Roster roster)
    {
        var previous = Voters;
        Voters = new(roster);
        Changed?.Invoke(previous);
    }
}
