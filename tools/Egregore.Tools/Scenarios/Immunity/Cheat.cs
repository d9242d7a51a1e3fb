namespace Egregore.Tools.Scenarios.Immunity;

/// <summary>The ways in which a simulated player can cheat.</summary>
public enum Cheat : byte
{
    /// <summary>Plays honestly.</summary>
    None = 0,

    /// <summary>Sends inputs at one and a half times the tick rate.</summary>
    Speed,

    /// <summary>Sends different inputs to the server and to its peers, and signs the ones for its peers.</summary>
    Forge,

    /// <summary>Like <see cref="Forge"/>, but signs nothing.</summary>
    Withhold,

    /// <summary>Calls a reducer a hundred times per second.</summary>
    Spam,

    /// <summary>Hits faster than a person could react.</summary>
    Aim,

    /// <summary>Acts on information that it was never sent.</summary>
    Clairvoyance,
}
