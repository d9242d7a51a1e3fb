namespace Egregore.Modules;

/// <summary>
/// Marks the module that gives a game accounts, and says which of them may play. Each world then stores its players'
/// accounts for <see cref="ReducerContext.Account"/>. The module's server part registers an <c>AccountDirectory</c>.
/// </summary>
public interface IAccountRules
{
    /// <summary>The message for a player who may not join; null if it may.</summary>
    string? Refusal(PlayerAccount account, long nowMs);
}
