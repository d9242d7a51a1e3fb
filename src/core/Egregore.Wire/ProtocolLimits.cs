using System.ComponentModel;

namespace Egregore.Wire;

/// <summary>Bounds that are part of the protocol: servers and clients share them, and no option changes them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ProtocolLimits
{
    /// <summary>Longest message between a player and the server, in either direction, in bytes.</summary>
    public const int MessageBytesMax = 64 * 1024;

    /// <summary>Longest payload that the server relays, in bytes. The envelope takes the rest.</summary>
    public const int RelayedBytesMax = MessageBytesMax - 256;

    /// <summary>Longest body of a <see cref="ModuleMessage"/>, in bytes.</summary>
    public const int ModuleBytesMax = 60_000;

    /// <summary>Longest chat message, in bytes of UTF-8.</summary>
    public const int ChatBytesMax = 1_024;

    /// <summary>Chat messages of one player in a second, averaged.</summary>
    public const int ChatPerSecond = 2;

    /// <summary>Chat messages of one player that a receiver takes at once. A client sends half as many.</summary>
    public const int ChatBurst = 8;

    /// <summary>The shortest time between two requests for introductions, in milliseconds.</summary>
    public const int IntroductionsIntervalMs = 30_000;

    /// <summary>Longest reason of a report, in bytes of UTF-8.</summary>
    public const int ReasonBytesMax = 200;

    /// <summary>Players that one <see cref="MissingPlayers"/> names.</summary>
    public const int MissingPlayersMax = 128;

    /// <summary>Motion ticks in one message of inputs.</summary>
    public const int InputTicksMax = 255;

    /// <summary>The interval between two batches of inputs, and between two messages of receipts.</summary>
    public const int BatchMs = 1_000;

    /// <summary>The longest server outage for which a client keeps its inputs.</summary>
    public const int OutageSecondsMax = 120;

    /// <summary>Receipts in one message.</summary>
    public const int ReceiptsMax = 32;

    /// <summary>The value of <see cref="MotionReceipt.LateMs"/> for a position that other peers have relayed.</summary>
    public const short RelayedReceipt = short.MinValue;

    /// <summary>The value of <see cref="MotionReceipt.LateMs"/> if the viewer has refused a state.</summary>
    public const short RefusedReceipt = short.MaxValue;

    /// <summary>The value of <see cref="MotionReceipt.LateMs"/> if a near player's stream had a long gap.</summary>
    public const short GapReceipt = short.MaxValue - 1;

    /// <summary>
    /// Clients make up for at most this delay of another player's states, in milliseconds. A player whose states take
    /// longer is drawn in the past.
    /// </summary>
    public const int LeadMsMax = 100;

    /// <summary>Within this many units, a player that the mesh does not deliver is replaced without delay.</summary>
    public const int NearUnits = 20;

    /// <summary>Players whose drawn position a reducer call carries.</summary>
    public const int SeenPlayersMax = 16;

    /// <summary>The version in <see cref="Hello.Protocol"/>. Clients of version 1 sent positions.</summary>
    public const ushort Version = 2;
}
