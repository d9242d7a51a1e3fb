namespace Egregore.Tools;

/// <summary>What a bot does against the rules, to see what becomes of it.</summary>
internal enum Cheat : byte
{
    None = 0,

    /// <summary>Two steps in the time of one.</summary>
    Speed,

    /// <summary>Each two seconds it is suddenly somewhere else.</summary>
    Teleport,

    /// <summary>It rises and does not fall.</summary>
    Fly,

    /// <summary>Walls do not stop it.</summary>
    NoClip,

    /// <summary>Its clock runs a quarter faster than time.</summary>
    Pace,

    /// <summary>It tells every other neighbour of another place.</summary>
    Equivocate,

    /// <summary>It holds back its steps for most of each second.</summary>
    Delay,

    /// <summary>It asks for the same thing again and again.</summary>
    Spam,
}
