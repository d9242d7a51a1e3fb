namespace Egregore.Scenarios.Immunity;

/// <summary>What a virtual player does that it should not.</summary>
public enum Cheat : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Moves twice as far as it runs.</summary>
    Speed,

    /// <summary>Is at full speed at once.</summary>
    Dash,

    /// <summary>Jumps 20 blocks away now and then.</summary>
    Teleport,

    /// <summary>Shows one half of its neighbours another way than the other half, and signs both.</summary>
    Equivocate,

    /// <summary>Hovers above the walls.</summary>
    Fly,

    /// <summary>Walks through walls.</summary>
    NoClip,

    /// <summary>Moves as <see cref="Speed"/>, and does not sign when it is asked.</summary>
    Withhold,

    /// <summary>Counts a fifth more ticks than there is time.</summary>
    Pace,

    /// <summary>Holds its states back for most of each second.</summary>
    Delay,

    /// <summary>Acts a hundred times a second.</summary>
    Spam,

    /// <summary>Hits before a person could.</summary>
    Aim,

    /// <summary>Acts on what it was never sent.</summary>
    Clairvoyance,
}
