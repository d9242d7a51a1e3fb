using System.ComponentModel;

namespace Egregore.World.Immunity;

/// <summary>What a player can be accused of.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Offence : byte
{
    /// <summary>Moves that the rules forbid. Only a vote can name it.</summary>
    Movement = 0,

    /// <summary>Sending inputs faster than the tick rate.</summary>
    Pace,

    /// <summary>Too many calls. Only a vote can name it.</summary>
    Flood,

    /// <summary>Sending different inputs to peers and to the server.</summary>
    Equivocation,

    /// <summary>Signing inputs that differ from those sent to peers.</summary>
    Withholding,

    /// <summary>Acting on information that the server never sent to the player.</summary>
    Clairvoyance = 6,

    /// <summary>Aim beyond human ability: always a suspicion, never a proof.</summary>
    Aim,

    /// <summary>A free-text report from another player.</summary>
    Reported,
}
