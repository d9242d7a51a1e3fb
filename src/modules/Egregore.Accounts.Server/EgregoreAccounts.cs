using Egregore.Accounts.Server.Storage;

namespace Egregore.Accounts.Server;

/// <summary>
/// Reads accounts, grants roles and bans players, from application code. Get it by dependency injection. A change is
/// durable when its task completes, and reaches the player's sessions on all nodes within two seconds. Thread-safe.
/// </summary>
/// <remarks>
/// Each method throws a <see cref="System.Data.Common.DbException"/> if the database does not answer.
/// </remarks>
public sealed class EgregoreAccounts
{
    private const int ReasonLengthMax = 200;
    private const int BanDaysMax = 36_500;

    private readonly AccountStore _store;

    internal EgregoreAccounts(AccountStore store) => _store = store;

    /// <summary>Reads an account. An id without one is a guest.</summary>
    public Task<AccountInfo> FindAsync(PeerId player) => _store.FindAsync(player);

    /// <summary>Gives an account a role.</summary>
    /// <param name="player">It must have signed in.</param>
    /// <param name="role">1 to 64 letters, digits and the signs <c>_ . : -</c>.</param>
    /// <exception cref="ArgumentException">The player is a guest or has 32 roles, or the name is not valid.</exception>
    public Task GrantAsync(PeerId player, string role) => SetRoleAsync(player, role, isGranted: true);

    /// <summary>
    /// Takes a role from an account, whatever has granted it. A provider or a token that still lists the role grants it
    /// again at the next sign-in.
    /// </summary>
    /// <exception cref="ArgumentException">The player is a guest, or the name is not valid.</exception>
    public Task RevokeAsync(PeerId player, string role) => SetRoleAsync(player, role, isGranted: false);

    /// <summary>
    /// Removes a player from all worlds, and refuses its devices. Deleting the account does not end it.
    /// </summary>
    /// <param name="player">An account or a guest.</param>
    /// <param name="duration">More than zero, and at most 36,500 days. It replaces an earlier ban.</param>
    /// <param name="reason">What the player reads. It is cut to 200 characters.</param>
    /// <exception cref="ArgumentException">The duration is out of range.</exception>
    public Task BanAsync(PeerId player, TimeSpan duration, string reason) =>
        duration.TotalDays is > 0 and <= BanDaysMax
            ? _store.SetBanAsync(
                player,
                new BanInfo(_store.NowMs + (long)duration.TotalMilliseconds, Proof.Clean(reason, ReasonLengthMax))
            )
            : throw new ArgumentException($"A ban lasts more than 0 and at most {BanDaysMax} days.");

    /// <summary>Ends a ban of <see cref="BanAsync"/>, if there is one.</summary>
    public Task UnbanAsync(PeerId player) => _store.SetBanAsync(player, null);

    private async Task SetRoleAsync(PeerId player, string role, bool isGranted)
    {
        if (!Proof.IsRole(role))
            throw new ArgumentException("A role has 1 to 64 letters, digits and the signs _ . : -");
        if (!await _store.SetRoleAsync(player, role, isGranted))
            throw new ArgumentException($"{player} has no account. A player must sign in before it can have roles.");
    }
}
