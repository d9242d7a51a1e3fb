namespace Egregore.Peer;

/// <summary>
/// A client core's counters since it was made. What was refused is counted, never dropped in silence.
/// </summary>
public sealed class ClientCoreStats
{
    /// <summary>Messages from truth that failed verification or had no business there.</summary>
    public long TruthRefused { get; internal set; }

    /// <summary>Neighbours' signed inputs that were sent to the server as evidence.</summary>
    public long Accusations { get; internal set; }

    /// <summary>Signals that are malformed, unsigned, of another attempt or over the bound.</summary>
    public long SignalsRefused { get; internal set; }

    /// <summary>Offers from players that the server has not introduced, or that the game does not allow.</summary>
    public long OffersForbidden { get; internal set; }

    /// <summary>Messages that truth relayed from a peer, over its rate or over that of all.</summary>
    public long RelayedRefused { get; internal set; }

    /// <summary>
    /// Attempts at direct links that were not begun, because as many were under way as may be, or given up after their
    /// time.
    /// </summary>
    public long AttemptsRefused { get; internal set; }

    /// <summary>Messages of a kind that no peer may send.</summary>
    public long UnexpectedKinds { get; internal set; }

    /// <summary>Gossip messages delivered.</summary>
    public long GossipDelivered { get; internal set; }

    /// <summary>Texts of others that were too long or too many: neither heard nor passed on.</summary>
    public long SaysRefused { get; internal set; }

    /// <summary>Times that this client core told of somebody who breaks the rules, without a proof.</summary>
    public long Votes { get; internal set; }

    /// <summary>Votes and proofs that were not sent, because neighbours provoked more than 3 a second.</summary>
    public long ReportsDropped { get; internal set; }

    /// <summary>Corrections from the server that changed the player's predicted state.</summary>
    public long Corrections { get; internal set; }

    /// <summary>Bytes from truth.</summary>
    public long TruthBytesIn { get; internal set; }

    /// <summary>Bytes to truth.</summary>
    public long TruthBytesOut { get; internal set; }
}
