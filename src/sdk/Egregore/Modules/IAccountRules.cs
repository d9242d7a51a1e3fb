namespace Egregore.Modules;

/// <summary>Marks the module that gives a game accounts, and says which of them may play.</summary>
internal interface IAccountRules
{
    /// <summary>The message for a player who may not join; null if it may.</summary>
    string? Refusal(PlayerAccount account, long nowMs);
}
