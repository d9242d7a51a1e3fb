namespace Egregore.Client.Core;

/// <summary>A client core's counters since its creation.</summary>
public sealed class ClientCoreStats
{
    /// <summary>Bytes from the server.</summary>
    public long ServerBytesIn { get; internal set; }

    /// <summary>Messages from the server that were malformed or unexpected.</summary>
    public long ServerMessagesRefused { get; internal set; }

    /// <summary>Corrections from the server that changed the player's predicted state.</summary>
    public long Corrections { get; internal set; }

    /// <summary>Signals that were malformed, unsigned, of another attempt, or over a limit.</summary>
    public long SignalsRefused { get; internal set; }

    /// <summary>Offers from players that the server has not introduced, or that the game does not allow.</summary>
    public long OffersForbidden { get; internal set; }

    /// <summary>Attempts at direct links that exceeded the limit on attempts, or timed out.</summary>
    public long AttemptsRefused { get; internal set; }

    /// <summary>Relayed messages over the rate limit of their sender, or of all senders.</summary>
    public long RelayedRefused { get; internal set; }

    /// <summary>Chat messages on the mesh that were neither delivered nor forwarded.</summary>
    public long ChatRefused { get; internal set; }

    /// <summary>Votes against neighbours whose inputs broke the rules.</summary>
    public long Votes { get; internal set; }

    /// <summary>Neighbours' signed inputs that were sent to the server as evidence.</summary>
    public long Accusations { get; internal set; }

    /// <summary>Votes and evidence that were not sent, because neighbours provoked more than 3 a second.</summary>
    public long ReportsDropped { get; internal set; }

    /// <summary>The bytes of long messages. It grows while a large world is loading.</summary>
    public long PartBytesIn { get; internal set; }
}
