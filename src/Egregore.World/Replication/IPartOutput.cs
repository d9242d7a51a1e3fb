namespace Egregore.World.Replication;

/// <summary>An <see cref="ITransactorOutput"/> that can send one delta over several flushes.</summary>
internal interface IPartOutput
{
    /// <summary>Whether the session's client has read enough of what was sent so far.</summary>
    bool HasRoom(ulong session);

    /// <summary>Sends the next bytes of a delta. No other delta may be sent before its last ones.</summary>
    void SendParts(ulong session, ReadOnlySpan<byte> bytes, bool isLast);
}
