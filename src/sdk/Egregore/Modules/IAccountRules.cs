namespace Egregore.Modules;

/// <summary>Marks the module that gives a game accounts, and says which of them may play.</summary>
internal interface IAccountRules
{
    /// <summary>What a player reads who may not join; null: the player may.</summary>
    string? Refusal(PlayerAccount account, long nowMs);
}
