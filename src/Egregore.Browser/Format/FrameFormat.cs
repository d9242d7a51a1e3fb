using System.Runtime.InteropServices;
using Egregore.Client.Core;
using Egregore.Protocol;

// The one definition of what a frame sends to the page. web/generate.mjs writes the page's readers from this file. A
// record's body starts with the struct named here, packed and little-endian. Texts are UTF-8.
namespace Egregore.Browser.Format;

internal enum RecordType : byte
{
    /// <summary>A row as a FlatBuffer. The record's source is the index of its table.</summary>
    Row,

    /// <summary>A deleted row, in the same format.</summary>
    RowGone,

    /// <summary>A <see cref="ResultHead"/>, then the return value or the reason for a refusal.</summary>
    Result,

    /// <summary>A <see cref="StatusHead"/> and the reason why the session has ended for good.</summary>
    Status,

    /// <summary>A <see cref="PersonHead"/> and a name: before a player's first frame, and after a rename.</summary>
    Person,

    /// <summary>For each visible player: a <see cref="PlayerHead"/>, its motion state and its last input.</summary>
    Players,

    /// <summary>A <see cref="SenderHead"/> and a chat message.</summary>
    Said,

    /// <summary>The reason why the server refused a message that is not a reducer call.</summary>
    Refused,

    /// <summary>The exception of a predicted reducer or of a client module.</summary>
    GameError,

    /// <summary>A message from a module on the server. The record's source is the index of the module.</summary>
    ModuleMessage,

    /// <summary>An event of a module's client part, in the same format.</summary>
    ModuleEvent,

    /// <summary>An event of the game as a FlatBuffer. The record's source is the index of the event.</summary>
    Event,

    /// <summary>A <see cref="RowTimeHead"/> for all later rows.</summary>
    RowTime,

    /// <summary>A <see cref="ClockHead"/>, in every frame.</summary>
    Clock,

    /// <summary>A <see cref="PredictionHead"/>: the next event is predicted, and will be settled.</summary>
    Predicted,

    /// <summary>A <see cref="PredictionHead"/>: the outcome of such an event.</summary>
    Settled,

    /// <summary>The replay file that the page has asked for; empty if the room has none.</summary>
    Replay,

    /// <summary>A <see cref="SeatEndHead"/> and the reason why the server has refused or removed a seat.</summary>
    SeatEnd,

    /// <summary>A delta of forwarded tables. The record's source is 1 if the page has these rows already.</summary>
    Forwarded,

    /// <summary>The table whose index is the record's source is no longer forwarded.</summary>
    ForwardingEnd,

    /// <summary>The record's source is a <see cref="HostWarning"/>.</summary>
    Warning,

    /// <summary>An <see cref="EventTimeHead"/>. Without it, the next event is played at once.</summary>
    EventTime,

    /// <summary>The reason why the client predicts less for good.</summary>
    PredictionProblem,
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct SeatEndHead
{
    public PeerId Id;
    public RefusalCode Code;
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct PredictionHead
{
    public uint Number;
    public bool IsConfirmed;
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct RowTimeHead
{
    /// <summary>The <c>ChangeTiming</c> of the following rows.</summary>
    public double AtMs;
    public uint Kind;
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct EventTimeHead
{
    /// <summary>The <c>EventTiming</c> of the next event.</summary>
    public double AtMs;
    public bool IsInterpolated;
}

/// <summary>See <see cref="ServerClock"/>.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct ClockHead
{
    public double TimeMs;
    public double SmoothTimeMs;
    public double PlayersTimeMs;
    public int DelayMs;
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct ResultHead
{
    public uint Request;
    public RefusalCode Code;
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct StatusHead
{
    /// <summary>The round trip to the server; -1 if unknown.</summary>
    public float RttMs;

    /// <summary>Why the session has ended for good, if it has.</summary>
    public RefusalCode Code;

    /// <summary>See <see cref="ClientCore.IsServerSilent"/>.</summary>
    public bool IsSilent;

    /// <summary>Whether the player has a position, and all rows have arrived.</summary>
    public bool IsReady;
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct PersonHead
{
    public PeerId Id;
    public uint Handle;
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct PlayerHead
{
    /// <summary>The position, in the game's units.</summary>
    public double X;
    public double Y;
    public double Z;

    /// <summary>0 for the local player, for which the following fields are unused.</summary>
    public uint Handle;

    /// <summary>The round trip to the player; -1 if unknown.</summary>
    public float RttMs;
    public NeighbourPath Path;
    public bool IsStale;
    public bool IsCorrected;
}

[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct SenderHead
{
    public PeerId Id;
}
