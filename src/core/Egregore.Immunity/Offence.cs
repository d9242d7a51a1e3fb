namespace Egregore.Immunity;

/// <summary>What a player can be accused of.</summary>
public enum Offence : byte
{
    /// <summary>States that the game's rules forbid: speed, teleports, flight, walls. The rules say which.</summary>
    Movement = 0,

    /// <summary>More ticks than time.</summary>
    Pace,

    /// <summary>More actions than the game allows.</summary>
    Flood,

    /// <summary>Two accounts of one tick, both signed.</summary>
    Equivocation,

    /// <summary>Not signing the states that it sends, or signing others.</summary>
    Withholding,

    /// <summary>Holding back states that the link would have carried in time.</summary>
    Delay,

    /// <summary>Acting on what it was never sent.</summary>
    Clairvoyance,

    /// <summary>Aim beyond human ability: always a suspicion, never a proof.</summary>
    Aim,

    /// <summary>Another player says so, in words of its own.</summary>
    Reported,
}
