namespace Egregore.Scenarios.Immunity;

/// <summary>What a virtual player does that it should not.</summary>
public enum Cheat : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Sends one and a half times as many ticks as there is time for.</summary>
    Speed,

    /// <summary>Sends the server other inputs than its peers, and signs those for its peers.</summary>
    Forge,

    /// <summary>The same, but signs nothing.</summary>
    Withhold,

    /// <summary>Holds its inputs back from its peers for most of each second.</summary>
    Delay,

    /// <summary>Acts a hundred times a second.</summary>
    Spam,

    /// <summary>Hits before a person could.</summary>
    Aim,

    /// <summary>Acts on what it was never sent.</summary>
    Clairvoyance,
}
