using System.ComponentModel;

namespace Egregore.Immunity;

/// <summary>What a player can be accused of.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Offence : byte
{
    /// <summary>Moves that the rules forbid. Only sanctions stored by earlier versions have it.</summary>
    Movement = 0,

    /// <summary>More ticks than time.</summary>
    Pace,

    /// <summary>Too many calls. Only sanctions stored by earlier versions have it.</summary>
    Flood,

    /// <summary>Sending its peers other inputs than the server.</summary>
    Equivocation,

    /// <summary>Signing other inputs than it has sent to its peers.</summary>
    Withholding,

    /// <summary>Sending its peers inputs late, or not at all. A bad link looks the same.</summary>
    Delay,

    /// <summary>Acting on what it was never sent.</summary>
    Clairvoyance,

    /// <summary>Aim beyond human ability: always a suspicion, never a proof.</summary>
    Aim,

    /// <summary>Another player says so, in words of its own.</summary>
    Reported,
}
