namespace Egregore.Content;

/// <summary>What a mod does in the studio of a player who installs it.</summary>
public enum ModRole
{
    /// <summary>It makes drafts, which must pass the game's rules.</summary>
    Generator,

    /// <summary>It hides assets from that player.</summary>
    Validator,
}
