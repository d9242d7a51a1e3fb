using System.Security.Cryptography;
using static Egregore.Accounts.Server.Storage.AccountStore;

namespace Egregore.Accounts.Server.Storage;

/// <summary>A player's own changes: signing devices in and out, removing logins, and deleting the account.</summary>
internal sealed class SignIns(AccountStore store)
{
    /// <summary>Per account. Adding another signs out the least recently used device.</summary>
    public const int DevicesMax = 32;

    /// <summary>
    /// How long a provider's login stays tied to its player after it was removed or its account deleted, so that
    /// sanctions still apply. The server stores only a hash. An operator's ban extends the time.
    /// </summary>
    public const long RetentionMs = 365 * 24 * HourMs;

    /// <summary>The maximum number of passkeys and providers per account.</summary>
    private const int LoginsMax = 16;

    /// <summary>
    /// For how long after its sign-in a device may change logins and devices, or delete the account. Later it has to
    /// sign in again, so that a stolen device cannot take the account over.
    /// </summary>
    private const long FreshMs = 10 * 60_000;

    /// <summary>The id prefix of a login that had already been removed when its account was deleted.</summary>
    private const string Removed = "removed:";

    private const string OtherAccount =
        "This device is signed in to an account without this login. Sign in to that account again to add the login, "
        + "or sign out to start a new account with it.";

    /// <summary>Whether a device is a guest, or has just signed in.</summary>
    public static bool IsFresh(Sql sql, PeerId device) =>
        !sql.Exists($"SELECT 1 FROM account_device WHERE device = {device} AND added < {sql.NowMs - FreshMs}");

    /// <summary>
    /// Signs a device in as the owner of a login. A new login joins the device's account, or turns its guest into
    /// one. If the account has a login of that provider already, it starts another account.
    /// </summary>
    /// <param name="device">It may have been revoked.</param>
    /// <param name="label">As in <see cref="DeviceInfo"/>.</param>
    /// <param name="proof">Verified by the caller.</param>
    /// <param name="owner">For a passkey: the player that it must belong to.</param>
    /// <exception cref="AccountRefusal">The proof was used before, or its login cannot be added.</exception>
    public Task SignInAsync(PeerId device, string label, Proof proof, PeerId? owner = null) =>
        store.ChangeAsync(sql =>
        {
            var isNew = Spend(sql, device, proof);
            var (id, before) = (Proof.IdOf(proof.Provider, proof.Subject), PlayerOf(sql, device));
            var player = sql.Find<PeerId?>($"SELECT player FROM account_login WHERE id = {id}")
                ?? ChooseAccount(sql, device, before, id, proof);
            if (player != (owner ?? player))
                throw AccountRefusal.Failed("The passkey belongs to another account, or was removed.");
            sql.Run(
                $"""
                INSERT INTO account_login VALUES ({id}, {player}, {proof.Provider}, {proof.Subject}, {proof.Label},
                  {string.Join(' ', proof.Roles)}, {proof.PasskeyJson}, {sql.NowMs})
                ON CONFLICT (id) DO UPDATE SET roles = excluded.roles, passkey = excluded.passkey,
                  label = CASE WHEN excluded.label = '' THEN account_login.label ELSE excluded.label END
                """
            );
            AddDevice(sql, device, label, player, isFresh: isNew);
            return [player, before ?? player];
        });

    /// <summary>Ends a device's own sign-in, or clears its revocation. It is a guest again if its id is free.</summary>
    public Task SignOutAsync(PeerId device) =>
        store.ChangeAsync(sql =>
        {
            ForgetProofs(sql, device);
            return [.. sql.Rows<PeerId>($"DELETE FROM account_device WHERE device = {device} RETURNING player")];
        });

    /// <exception cref="AccountRefusal">The two are not devices of one account, or the sign-in is old.</exception>
    public Task RevokeAsync(PeerId device, PeerId other) =>
        store.ChangeAsync(sql =>
        {
            var player = RequireFresh(sql, device);
            var revoked = sql.Run(
                $"UPDATE account_device SET revoked = {sql.NowMs} WHERE device = {other} AND player = {player}"
            );
            if (revoked == 0)
                throw AccountRefusal.Bad("That is not a device of this account.");
            ForgetProofs(sql, other);
            return [player];
        });

    /// <exception cref="AccountRefusal">
    /// The login is not the account's or is its only one, or the sign-in is too old.
    /// </exception>
    public Task RemoveLoginAsync(PeerId device, string login) =>
        store.ChangeAsync(sql =>
        {
            var player = RequireFresh(sql, device);
            var logins = Find(sql, player).Logins;
            if (logins.All(one => one.Id != login))
                throw AccountRefusal.Bad("That is not a login of this account.");
            if (logins.Count == 1)
                throw AccountRefusal.Bad("Add another way to sign in before you remove the last one.");
            RetireLogins(sql, player, login);
            return [player];
        });

    /// <summary>Deletes the account or the guest of a device, but not its ban or its rows in the game.</summary>
    /// <exception cref="AccountRefusal">The device was signed out, or its sign-in is old.</exception>
    public async Task<PeerId> DeleteAsync(PeerId device) =>
        (await store.ChangeAsync(sql => [Delete(sql, RequireFresh(sql, device))]))[0];

    /// <summary>The same for an operator, unless the player is deleted already.</summary>
    public Task DeletePlayerAsync(PeerId player) =>
        store.ChangeAsync(sql => Exists(sql, player) && !IsLive(sql, player) ? [] : [Delete(sql, player)]);

    /// <summary>The player of a device that is a guest, or has just signed in.</summary>
    /// <exception cref="AccountRefusal">It is neither.</exception>
    public Task<PeerId> RequireFreshAsync(PeerId device) => store.Database.ReadAsync(sql => RequireFresh(sql, device));

    private static PeerId RequireFresh(Sql sql, PeerId device)
    {
        var player = PlayerOf(sql, device) ?? throw AccountRefusal.SignedOut();
        return IsFresh(sql, device)
            ? player
            : throw new AccountRefusal(
                StatusCodes.Status403Forbidden,
                "sign-in-required",
                "Sign in again to confirm that this is your account, and then repeat this. Nothing has changed."
            );
    }

    private static PeerId Delete(Sql sql, PeerId player)
    {
        sql.Run(
            $"""
            UPDATE account_former_login SET id = {Removed} || id WHERE player = {player} AND id NOT LIKE {Removed + "%"}
            """
        );
        RetireLogins(sql, player, only: "");
        sql.Run($"DELETE FROM account_role WHERE player = {player}");
        foreach (var device in sql.Rows<PeerId>($"SELECT device FROM account_device WHERE player = {player}"))
            ForgetProofs(sql, device);
        sql.Run(
            $"UPDATE account_device SET revoked = {sql.NowMs}, label = '', added = 0, seen = 0 WHERE player = {player}"
        );
        PutAccount(sql, player, createdMs: 0, deletedMs: sql.NowMs);
        return player;
    }

    /// <summary>A token that a device holds must not sign it in again.</summary>
    private static void ForgetProofs(Sql sql, PeerId device) =>
        sql.Run($"UPDATE account_proof SET device = '' WHERE device = {device}");

    private static void PutAccount(Sql sql, PeerId player, long createdMs, long deletedMs) =>
        sql.Run(
            $"""
            INSERT INTO account VALUES ({player}, {createdMs}, {deletedMs}, 0)
            ON CONFLICT (player) DO UPDATE SET created = {createdMs}, deleted = {deletedMs}, erased = 0
            """
        );

    /// <returns>False if the device repeats a token, and may do so.</returns>
    private static bool Spend(Sql sql, PeerId device, Proof proof)
    {
        if (proof.Once is not var (text, endsMs))
            return true;
        var (id, isToken) = (Proof.Hash(text), proof.Kind != ProofKind.Answer);
        // A page that is reloaded brings the same token again.
        var holder = isToken ? device.ToString() : "";
        if (sql.Run($"INSERT INTO account_proof VALUES ({id}, {holder}, {endsMs}) ON CONFLICT DO NOTHING") == 1)
            return true;
        if (proof.Kind == ProofKind.ReusedToken)
            return false;
        if (sql.Exists($"SELECT 1 FROM account_proof WHERE id = {id} AND device = {device}"))
            return false;
        throw isToken
            ? AccountRefusal.BadToken("The token has been used already. Ask for a new one.")
            : AccountRefusal.Failed("This sign-in has been used already. Try again.");
    }

    /// <summary>Chooses the account of a login that has none, and creates it if necessary.</summary>
    private static PeerId ChooseAccount(Sql sql, PeerId device, PeerId? current, string id, Proof proof)
    {
        var provider = proof.Provider;
        var isToken = proof.Kind != ProofKind.Answer;
        var removedFrom = RemoveFormer(Removed + id);
        var former = removedFrom ?? RemoveFormer(id);
        var account = current is { } known ? Find(sql, known) : null;
        var joins =
            account is { IsGuest: false }
            && (former ?? current) == current
            && (provider == Proof.Passkey || account.Logins.All(login => login.Provider != provider));
        if (joins)
        {
            // Otherwise a thief could add a login and sign in with it. A page cannot confirm the return of a token's
            // former login.
            if (!isToken)
                RequireFresh(sql, device);
            else if (former is null && !IsFresh(sql, device))
                throw new AccountRefusal(StatusCodes.Status403Forbidden, "sign-in-required", OtherAccount);
            return account!.Logins.Count < LoginsMax
                ? current!.Value
                : throw AccountRefusal.Bad($"An account can have {LoginsMax} ways to sign in. Remove one.");
        }

        if (former is { } old)
            RequireErased(sql, old);
        // The login may have been stolen, and the id can still own a wallet.
        if (removedFrom is not null)
            throw AccountRefusal.Failed("This login was removed from an account that is now deleted. Use another.");
        var player = former ?? (Exists(sql, device) ? PeerId.Read(RandomNumberGenerator.GetBytes(16)) : device);
        PutAccount(sql, player, createdMs: sql.NowMs, deletedMs: 0);
        return player;

        PeerId? RemoveFormer(string login) =>
            sql.Find<PeerId?>($"DELETE FROM account_former_login WHERE id = {login} RETURNING player");
    }

    /// <summary>
    /// A former login restores its deleted player's id, without data, but never signs in to a live account.
    /// </summary>
    private static void RequireErased(Sql sql, PeerId player)
    {
        if (IsLive(sql, player))
            throw AccountRefusal.Failed("This login was removed from an account. Add it again from that account.");
        if (sql.Exists($"SELECT 1 FROM account WHERE player = {player} AND erased = 0"))
            throw AccountRefusal.Failed("The account of this login is still being deleted. Try again in a minute.");
    }

    /// <remarks>
    /// A repeated token does not count as a fresh sign-in, because the thief of a device has that token too.
    /// </remarks>
    private static void AddDevice(Sql sql, PeerId device, string label, PeerId player, bool isFresh)
    {
        // Twice the period, since the clocks of nodes differ.
        var addedMs = isFresh ? sql.NowMs : sql.NowMs - (2 * FreshMs);
        sql.Run($"DELETE FROM account_device WHERE device = {device} AND (player <> {player} OR revoked <> 0)");
        sql.Run(
            $"""
            INSERT INTO account_device AS old VALUES ({device}, {player}, {label}, {addedMs}, {sql.NowMs}, 0)
            ON CONFLICT (device) DO UPDATE
            SET seen = {sql.NowMs}, added = CASE WHEN {isFresh} = 1 THEN {addedMs} ELSE old.added END
            """
        );
        sql.Run(
            $"""
            DELETE FROM account_device WHERE player = {player} AND device <> {device} AND device NOT IN (
              SELECT device FROM account_device WHERE player = {player} AND device <> {device}
              ORDER BY revoked, seen DESC LIMIT {DevicesMax - 1})
            """
        );
    }

    /// <summary>Deletes one login, or all if <paramref name="only"/> is empty. Passkeys leave no trace.</summary>
    private static void RetireLogins(Sql sql, PeerId player, string only)
    {
        sql.Run(
            $"""
            INSERT INTO account_former_login SELECT id, player, {sql.NowMs + RetentionMs} FROM account_login
            WHERE player = {player} AND {only} IN ('', id) AND passkey = ''
            """
        );
        sql.Run($"DELETE FROM account_login WHERE player = {player} AND {only} IN ('', id)");
    }
}
