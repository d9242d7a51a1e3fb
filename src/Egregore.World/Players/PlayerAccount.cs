using System.Collections.Immutable;

namespace Egregore;

/// <summary>What reducers see of a player's account. It has no names or addresses.</summary>
public sealed class PlayerAccount
{
    internal const string TableName = "kept_accounts";
    internal const string Missing = "add the package Egregore.Accounts, and new AccountsModule() to the game's Modules";

    internal PlayerAccount(long createdMs, ImmutableArray<string> providers, ImmutableArray<string> roles) =>
        (CreatedMs, Providers, Roles) = (createdMs, providers, roles);

    /// <summary>Whether the player has not signed in. A guest has no providers and no roles.</summary>
    public bool IsGuest => Providers.IsEmpty;

    /// <summary>The time of the first sign-in, in milliseconds since the Unix epoch; 0 for a guest.</summary>
    public long CreatedMs { get; }

    /// <summary>
    /// The ways in which the player can sign in, sorted: <c>passkey</c>, <c>token</c> for the host's own tokens, and
    /// the configured names of OpenID Connect providers.
    /// </summary>
    public ImmutableArray<string> Providers { get; }

    /// <summary>The roles that an operator or a provider has granted, sorted.</summary>
    public ImmutableArray<string> Roles { get; }

    internal static PlayerAccount Guest { get; } = new(0, [], []);

    /// <summary>The account's age at a time such as <c>ctx.WorldTimeMs</c>; zero for a guest.</summary>
    public TimeSpan AgeAt(long timeMs) =>
        IsGuest ? TimeSpan.Zero : TimeSpan.FromMilliseconds((double)Math.Max(0, timeMs - CreatedMs));
}
