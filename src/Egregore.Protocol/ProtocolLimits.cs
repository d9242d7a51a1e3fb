using System.ComponentModel;

namespace Egregore.Protocol;

/// <summary>Bounds that are part of the protocol: servers and clients share them, and no option changes them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ProtocolLimits
{
    /// <summary>Longest message between a player and the server, in either direction, in bytes.</summary>
    public const int MessageBytesMax = 64 * 1024;

    /// <summary>Longest message that travels as a datagram, in bytes. A longer one uses the WebSocket.</summary>
    public const int DatagramBytesMax = 1_100;

    /// <summary>A datagram from the server has no envelope, but only <c>u8 kind | u32 sequence</c> in front.</summary>
    public const int DatagramHeadBytes = 5;

    /// <summary>The server acknowledges inputs that came as datagrams at least this often, in milliseconds.</summary>
    public const int InputAckMs = 200;

    /// <summary>
    /// The acknowledgement interval in a rollback room, where these confirmations are most of the server's traffic.
    /// </summary>
    public const int ConfirmationMs = 250;

    /// <summary>A client acknowledges a snapshot within this many milliseconds.</summary>
    public const int SnapshotAckMs = 100;

    /// <summary>Longest payload that the server relays, in bytes. The envelope takes the rest.</summary>
    public const int RelayedBytesMax = MessageBytesMax - 256;

    /// <summary>Longest body of a <see cref="ModuleMessage"/>, in bytes.</summary>
    public const int ModuleBytesMax = 60_000;

    /// <summary>Longest <see cref="Piece"/> of a large call, in bytes.</summary>
    public const int PieceBytesMax = 16 * 1024;

    /// <summary>Longest chat message, in bytes of UTF-8.</summary>
    public const int ChatBytesMax = 1_024;

    /// <summary>The average number of chat messages per second that one player may send.</summary>
    public const int ChatPerSecond = 2;

    /// <summary>
    /// The burst of chat messages that a receiver accepts from one player. A client sends half as many.
    /// </summary>
    public const int ChatBurst = 8;

    /// <summary>The shortest time between two requests for introductions, in milliseconds.</summary>
    public const int IntroductionsIntervalMs = 30_000;

    /// <summary>The most seats that a game can allow on one connection.</summary>
    public const int SeatsMax = 8;

    /// <summary>Longest reason of a report, in bytes of UTF-8.</summary>
    public const int ReasonBytesMax = 200;

    /// <summary>A client that holds a key or moves tells the server this often that its input is unchanged.</summary>
    public const int InputHeartbeatMs = 200;

    /// <summary>The server releases an input after this much silence: more than three lost heartbeats.</summary>
    public const int InputHoldMs = 1_000;

    /// <summary>The maximum number of motion ticks in one input message.</summary>
    public const int InputTicksMax = 255;

    /// <summary>A player who is carrying out an order sends an input this often, for its checksum.</summary>
    public const int OrderCheckMs = 500;

    /// <summary>The longest server outage for which a client keeps its inputs.</summary>
    public const int OutageSecondsMax = 120;

    /// <summary>No honest client sends an input this many milliseconds before the server runs its tick.</summary>
    public const int LeadMsMax = 1_000;

    /// <summary>
    /// The maximum number of players for which a reducer call reports the time at which they were drawn.
    /// </summary>
    public const int SeenPlayersMax = 16;

    /// <summary>The maximum number of players in a rollback room.</summary>
    public const int RollbackPlayersMax = 32;

    /// <summary>The direct links of a client in a rollback room. The server sends it the other inputs.</summary>
    public const int RollbackLinksMax = 15;

    /// <summary>The jitter margin that a client adds to the delay with which it draws a player.</summary>
    public const int JitterMs = 10;

    /// <summary>
    /// The version in <see cref="Hello.Protocol"/>.
    /// </summary>
    public const ushort Version = 14;

    /// <summary>A client at <see cref="PredictionLevel.None"/> gets its states and rows this often, in ms.</summary>
    public const int UnpredictedUpdateMs = 100;

    /// <summary>How many matches a client tries, if running ones reject its player.</summary>
    public const int MatchAttemptsMax = 8;
}
