using Egregore.Accounts.Server.Storage;
using Egregore.Modules;
using Egregore.Server.Identity;

namespace Egregore.Accounts.Server;

/// <summary>
/// Reads accounts, grants roles and bans players, from application code. Get it by dependency injection. A change is
/// durable when its task completes, and reaches the player's sessions on all nodes within two seconds. Thread-safe.
/// </summary>
/// <remarks>
/// Each method throws a <see cref="System.Data.Common.DbException"/> if the database is unreachable.
/// In a game with regions, only the home region has this service.
/// </remarks>
public sealed class EgregoreAccounts
{
    private const int ReasonLengthMax = 200;
    private const int BanDaysMax = 36_500;

    private readonly AccountStore _store;
    private readonly PlayerLogins _logins;
    private readonly IAccountRules? _rules;

    internal EgregoreAccounts(AccountStore store, PlayerLogins logins, Game game) =>
        (_store, _logins, _rules) = (store, logins, game.Modules.OfType<IAccountRules>().FirstOrDefault());

    /// <summary>Reads an account. An id without one is a guest.</summary>
    public Task<AccountInfo> FindAsync(PeerId player) =>
        _store.Database.ReadAsync(sql => AccountStore.Find(sql, player).WithAllBans(_logins, sql.NowMs));

    /// <summary>
    /// Whether a device still plays as a player, and is a guest or has signed in within the last ten minutes. Require
    /// this for any action that a stolen device must not perform.
    /// </summary>
    public Task<bool> IsFreshAsync(PeerId device, PeerId player) =>
        _store.Database.ReadAsync(sql => SignIns.IsFresh(sql, device) && AccountStore.PlayerOf(sql, device) == player);

    /// <summary>Why an account fails the game's provider or account age requirement; null if it passes.</summary>
    public string? RefusalOf(AccountInfo account) => _rules?.Refusal(account.ToPlayerAccount(), _store.NowMs);

    /// <summary>Gives an account a role.</summary>
    /// <param name="player">It must have signed in.</param>
    /// <param name="role">1 to 64 letters, digits and the characters <c>_ . : -</c>.</param>
    /// <exception cref="ArgumentException">The player is a guest or has 32 roles, or the name is not valid.</exception>
    public Task GrantAsync(PeerId player, string role) => SetRoleAsync(player, role, isGranted: true);

    /// <summary>
    /// Removes a role from an account, whichever source granted it. A provider or a token that still lists the role
    /// grants it again at the next sign-in.
    /// </summary>
    /// <exception cref="ArgumentException">The player is a guest, or the name is not valid.</exception>
    public Task RevokeAsync(PeerId player, string role) => SetRoleAsync(player, role, isGranted: false);

    /// <summary>
    /// Removes a player from all worlds, and refuses its devices. Deleting the account does not end it.
    /// </summary>
    /// <param name="player">An account or a guest.</param>
    /// <param name="duration">More than zero, and at most 36,500 days. It replaces an earlier ban.</param>
    /// <param name="reason">The reason shown to the player. It is truncated to 200 characters.</param>
    /// <exception cref="ArgumentException">The duration is out of range.</exception>
    public Task BanAsync(PeerId player, TimeSpan duration, string reason) =>
        duration.TotalDays is > 0 and <= BanDaysMax
            ? SetBanAsync(
                player,
                new BanInfo(_store.NowMs + (long)duration.TotalMilliseconds, Proof.Clean(reason, ReasonLengthMax))
            )
            : throw new ArgumentException($"A ban must last more than 0 and at most {BanDaysMax} days.");

    /// <summary>Lifts a ban set by <see cref="BanAsync"/>, if there is one.</summary>
    public Task UnbanAsync(PeerId player) => SetBanAsync(player, null);

    private async Task SetBanAsync(PeerId player, BanInfo? ban) =>
        await _store.ChangeAsync(sql =>
        {
            sql.Run($"DELETE FROM account_ban WHERE player = {player}");
            if (ban is not null)
                sql.Run($"INSERT INTO account_ban VALUES ({player}, {ban.EndsMs}, {ban.Reason})");
            return [player];
        });

    private async Task SetRoleAsync(PeerId player, string role, bool isGranted) =>
        await _store.ChangeAsync(sql =>
        {
            if (!Proof.IsRole(role))
                throw new ArgumentException("A role name must have 1 to 64 letters, digits or the characters _ . : -");
            if (!AccountStore.IsLive(sql, player))
                throw new ArgumentException($"{player} has no account. It must sign in before it can have roles.");
            sql.Run($"DELETE FROM account_role WHERE player = {player} AND role = {role}");
            if (isGranted)
            {
                if (sql.Find<long>($"SELECT count(*) FROM account_role WHERE player = {player}") >= Proof.RolesMax)
                    throw new ArgumentException($"The account already has {Proof.RolesMax} roles.");
                sql.Run($"INSERT INTO account_role VALUES ({player}, {role})");
                return [player];
            }

            // A provider's roles are read only at a sign-in, which a player who is being demoted would avoid.
            sql.Run(
                $"""
                UPDATE account_login SET roles = trim(replace(' ' || roles || ' ', {" " + role + " "}, ' '))
                WHERE player = {player}
                """
            );
            return [player];
        });
}
