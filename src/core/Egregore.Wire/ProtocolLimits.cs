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

    /// <summary>Longest reason of a report, in bytes of UTF-8.</summary>
    public const int ReasonBytesMax = 200;

    /// <summary>Players that one <see cref="MissingPlayers"/> names.</summary>
    public const int MissingPlayersMax = 128;

    /// <summary>Movement states in one message.</summary>
    public const int StatesTogetherMax = 16;
}
