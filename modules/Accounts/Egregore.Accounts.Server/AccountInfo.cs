using Egregore.Server.Core.Identity;
using Egregore.Server.Identity;

namespace Egregore.Accounts.Server;

/// <summary>A player's account. Times are milliseconds since the Unix epoch.</summary>
/// <param name="Id">The player's id: 32 hexadecimal digits.</param>
/// <param name="CreatedMs">The first sign-in; 0 for a guest.</param>
/// <param name="Roles">The roles that operators and providers have granted, sorted.</param>
/// <param name="Logins">The sign-in methods; empty for a guest.</param>
/// <param name="Devices">The devices that are signed in.</param>
/// <param name="Ban">The account's, the console's or the anti-cheat's, whichever ends last; or null.</param>
public sealed record AccountInfo(
    string Id,
    long CreatedMs,
    IReadOnlyList<string> Roles,
    IReadOnlyList<LoginInfo> Logins,
    IReadOnlyList<DeviceInfo> Devices,
    BanInfo? Ban
)
{
    /// <summary>Whether the player has not signed in, or has deleted the account.</summary>
    public bool IsGuest => Logins.Count == 0;

    internal PeerId Player => PeerId.TryParse(Id, out var player) ? player : default;

    /// <summary>The store knows only the account's own ban.</summary>
    internal AccountInfo WithAllBans(PlayerLogins logins, long nowMs) =>
        logins.BanOf(Player, nowMs) is var (endsMs, reason) && endsMs > (Ban?.EndsMs ?? 0)
            ? this with
            {
                Ban = new BanInfo(endsMs, reason),
            }
            : this;

    /// <summary>The account as the game's rules see it.</summary>
    internal PlayerAccount ToPlayerAccount() => Login.AccountOf(CreatedMs, Logins.Select(one => one.Provider), Roles);
}

/// <summary>One sign-in method of an account.</summary>
/// <param name="Id">Identifies it on this server.</param>
/// <param name="Provider"><c>passkey</c>, <c>discord</c>, or the configured name of a provider or an issuer.</param>
/// <param name="Subject">The provider's id of the person, or a passkey's credential id.</param>
/// <param name="Label">The person's name at the provider, or the device that made the passkey. It is untrusted.</param>
/// <param name="AddedMs">Milliseconds since the Unix epoch.</param>
public sealed record LoginInfo(string Id, string Provider, string Subject, string Label, long AddedMs);

/// <summary>A browser or a program that is signed in to an account.</summary>
/// <param name="Id">The hash of its key: 32 hexadecimal digits.</param>
/// <param name="Label">Its browser and system, as in <c>Firefox on Android</c>.</param>
/// <param name="AddedMs">When it last signed in, in milliseconds since the Unix epoch.</param>
/// <param name="SeenMs">When it last logged in, to the hour.</param>
public sealed record DeviceInfo(string Id, string Label, long AddedMs, long SeenMs);

/// <summary>A ban from all worlds of the server.</summary>
/// <param name="EndsMs">Milliseconds since the Unix epoch.</param>
/// <param name="Reason">The reason shown to the player.</param>
public sealed record BanInfo(long EndsMs, string Reason);
