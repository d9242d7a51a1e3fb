namespace Egregore.Server.Core.Immunity;

/// <summary>
/// A server's sanctions and reputations, as opaque records that the nodes of a cluster exchange. Records merge in any
/// order, and repeating one changes nothing. Get it by dependency injection. Thread-safe.
/// </summary>
public interface IReputationLog
{
    /// <summary>The changes since the last call, or null if there are none. The first call starts collecting.</summary>
    /// <param name="all">If false, returns null unless a sanction has changed, since reputation can wait.</param>
    byte[]? ExportChanges(bool all);

    /// <summary>The whole state as one record.</summary>
    byte[] Export();

    /// <summary>Merges a record. Returns null, or why it cannot be read.</summary>
    string? Import(byte[] bytes);
}
