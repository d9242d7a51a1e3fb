using System.Security.Cryptography;

namespace Egregore.Accounts.Server.Storage;

// Devices come and go.
internal sealed partial class AccountStore
{
    /// <summary>Precedes the id of a former login that its account no longer had when it was deleted.</summary>
    private const string Removed = "removed:";

    /// <summary>
    /// Makes a device play as the owner of a login. A new login joins the device's account, or turns its guest into
    /// one. If the account has a login of that provider already, or the login is a token, it starts another account.
    /// </summary>
    /// <param name="device">It may have been revoked.</param>
    /// <param name="label">As in <see cref="DeviceInfo"/>.</param>
    /// <param name="proof">Verified by the caller.</param>
    /// <param name="owner">For a passkey: the player that it must belong to.</param>
    /// <exception cref="AccountRefusal">The proof was used before, or its login cannot be added.</exception>
    public Task SignInAsync(PeerId device, string label, Proof proof, PeerId? owner = null) =>
        ChangeAsync(async sql =>
        {
            var isNew = await SpendAsync(sql, device, proof);
            var id = Proof.IdOf(proof.Provider, proof.Subject);
            var before = await PlayerOfAsync(sql, device);
            var player = await sql.PlayerAsync("SELECT player FROM account_login WHERE id = @p0", id)
                ?? await PlaceLoginAsync(sql, device, before, id, proof.Provider);
            if (player != (owner ?? player))
                throw AccountRefusal.Failed("The passkey belongs to another account, or was removed.");
            await sql.RunAsync(
                "INSERT INTO account_login VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7) ON CONFLICT (id) DO UPDATE "
                    + "SET roles = excluded.roles, passkey = excluded.passkey, "
                    + "label = CASE WHEN excluded.label = '' THEN account_login.label ELSE excluded.label END",
                id,
                player,
                proof.Provider,
                proof.Subject,
                proof.Label,
                string.Join(' ', proof.Roles),
                proof.PasskeyJson,
                NowMs
            );
            await AddDeviceAsync(sql, device, label, player, isFresh: isNew);
            return [player, before ?? player];
        });

    /// <summary>Ends a device's own sign-in, or clears its revocation. It is a guest again if its id is free.</summary>
    public Task SignOutAsync(PeerId device) =>
        ChangeAsync(async sql =>
        {
            await ForgetProofsAsync(sql, device);
            return
                await sql.PlayerAsync("DELETE FROM account_device WHERE device = @p0 RETURNING player", device)
                    is { } player
                ? [player]
                : [];
        });

    /// <exception cref="AccountRefusal">The two are not devices of one account, or the sign-in is old.</exception>
    public Task RevokeAsync(PeerId device, PeerId other) =>
        ChangeAsync(async sql =>
        {
            var player = await RequireFreshAsync(sql, device);
            const string Revoke = "UPDATE account_device SET revoked = @p0 WHERE device = @p1 AND player = @p2";
            if (await sql.RunAsync(Revoke, NowMs, other, player) == 0)
                throw AccountRefusal.Bad("That is not a device of this account.");
            await ForgetProofsAsync(sql, other);
            return [player];
        });

    /// <exception cref="AccountRefusal">It is not the account's, it is the last, or the sign-in is old.</exception>
    public Task RemoveLoginAsync(PeerId device, string login) =>
        ChangeAsync(async sql =>
        {
            var player = await RequireFreshAsync(sql, device);
            var logins = (await ReadAsync(sql, player)).Logins;
            if (logins.All(one => one.Id != login))
                throw AccountRefusal.Bad("That is not a login of this account.");
            if (logins.Count == 1)
                throw AccountRefusal.Bad("Add another way to sign in before you remove the last one.");
            await RetireLoginsAsync(sql, player, login);
            return [player];
        });

    /// <summary>
    /// Deletes the account or the guest of a device, but not its ban. Its rows are still to be erased.
    /// </summary>
    /// <exception cref="AccountRefusal">The device was signed out, or its sign-in is old.</exception>
    public async Task<PeerId> DeleteAsync(PeerId device)
    {
        PeerId player = default;
        await ChangeAsync(async sql =>
        {
            player = await RequireFreshAsync(sql, device);
            await sql.RunAsync(
                $"UPDATE account_former_login SET id = @p1 || id WHERE player = @p0 AND id NOT LIKE '{Removed}%'",
                player,
                Removed
            );
            await RetireLoginsAsync(sql, player, only: "");
            await sql.RunAsync("DELETE FROM account_role WHERE player = @p0", player);
            await sql.RunAsync(
                "UPDATE account_proof SET device = '' WHERE device IN "
                    + "(SELECT device FROM account_device WHERE player = @p0)",
                player
            );
            await sql.RunAsync(
                "UPDATE account_device SET revoked = @p0, label = '', added = 0, seen = 0 WHERE player = @p1",
                NowMs,
                player
            );
            await PutAccountAsync(sql, player, createdMs: 0, deletedMs: NowMs);
            return [player];
        });
        return player;
    }

    /// <summary>The player of a device that is a guest, or has just signed in.</summary>
    /// <exception cref="AccountRefusal">It is neither.</exception>
    public Task<PeerId> RequireFreshAsync(PeerId device) => database.ReadAsync(sql => RequireFreshAsync(sql, device));

    /// <summary>Whether a device still plays as this player, and is a guest or has just signed in.</summary>
    public Task<bool> IsFreshAsync(PeerId device, PeerId player) =>
        database.ReadAsync(async sql => await IsFreshAsync(sql, device) && await PlayerOfAsync(sql, device) == player);

    private async Task<bool> IsFreshAsync(Sql sql, PeerId device)
    {
        const string Stale = "SELECT count(*) FROM account_device WHERE device = @p0 AND added < @p1";
        return await sql.NumberAsync(Stale, device, NowMs - (options.FreshSignInMinutes * 60_000L)) == 0;
    }

    private async Task<PeerId> RequireFreshAsync(Sql sql, PeerId device)
    {
        // In this order, because a read is no snapshot, and a device that signs out in between is a fresh guest.
        var isFresh = await IsFreshAsync(sql, device);
        var player = await PlayerOfAsync(sql, device) ?? throw AccountRefusal.SignedOut();
        return isFresh
            ? player
            : throw new AccountRefusal(
                StatusCodes.Status403Forbidden,
                "sign-in-required",
                "Sign in again to confirm that this is your account, and then repeat this. Nothing has changed."
            );
    }

    /// <summary>A token that a device holds must not sign it in again.</summary>
    private static Task<int> ForgetProofsAsync(Sql sql, PeerId device) =>
        sql.RunAsync("UPDATE account_proof SET device = '' WHERE device = @p0", device);

    private static Task<int> PutAccountAsync(Sql sql, PeerId player, long createdMs, long deletedMs) =>
        sql.RunAsync(
            "INSERT INTO account VALUES (@p0, @p1, @p2, 0) ON CONFLICT (player) DO UPDATE "
                + "SET created = excluded.created, deleted = excluded.deleted, erased = 0",
            player,
            createdMs,
            deletedMs
        );

    /// <returns>False if this device repeats a token that it has used before.</returns>
    private static async Task<bool> SpendAsync(Sql sql, PeerId device, Proof proof)
    {
        if (proof.Once is not var (text, endsMs))
            return true;
        var (id, isToken) = (Proof.Hash(text), proof.Provider == Proof.Token);
        var users = await sql.RowsAsync("SELECT device FROM account_proof WHERE id = @p0", row => row.GetString(0), id);
        if (users is [])
        {
            // A page that is reloaded brings the same token again.
            var holder = isToken ? device.ToString() : "";
            await sql.RunAsync("INSERT INTO account_proof VALUES (@p0, @p1, @p2)", id, holder, endsMs);
        }
        else if (users[0] != device.ToString())
        {
            throw isToken
                ? AccountRefusal.BadToken("The token has been used already. Ask for a new one.")
                : AccountRefusal.Failed("This sign-in has been used already. Try again.");
        }
        return users is [];
    }

    /// <summary>Chooses the account of a login that has none, and creates it if necessary.</summary>
    private async Task<PeerId> PlaceLoginAsync(Sql sql, PeerId device, PeerId? current, string id, string provider)
    {
        const string Take = "DELETE FROM account_former_login WHERE id = @p0 RETURNING player";
        var removedFrom = await sql.PlayerAsync(Take, Removed + id);
        var former = removedFrom ?? await sql.PlayerAsync(Take, id);
        var account = current is { } known ? await ReadAsync(sql, known) : null;
        var joins =
            account is { IsGuest: false }
            && (former ?? current) == current
            && (provider != Proof.Token || former is not null)
            && (provider == Proof.Passkey || account.Logins.All(login => login.Provider != provider));
        if (joins)
        {
            // Otherwise a thief would add a login, and sign in with that. A token here was the account's own before.
            if (provider != Proof.Token)
                await RequireFreshAsync(sql, device);
            return account!.Logins.Count < options.LoginsMax
                ? current!.Value
                : throw AccountRefusal.Bad($"An account can have {options.LoginsMax} ways to sign in. Remove one.");
        }

        if (former is { } old)
            await RequireErasedAsync(sql, old);
        // It may have been stolen, and the id can still own a wallet.
        if (removedFrom is not null)
            throw AccountRefusal.Failed("This login was removed from an account that is now deleted. Use another.");
        var player = former
            ?? (await ExistsAsync(sql, device) ? PeerId.Read(RandomNumberGenerator.GetBytes(16)) : device);
        await PutAccountAsync(sql, player, createdMs: NowMs, deletedMs: 0);
        return player;
    }

    /// <summary>A former login brings its deleted player back, without data, but never opens a live account.</summary>
    private static async Task RequireErasedAsync(Sql sql, PeerId player)
    {
        if (await IsLiveAsync(sql, player))
            throw AccountRefusal.Failed("This login was removed from an account. Add it again from that account.");
        if (await sql.NumberAsync("SELECT count(*) FROM account WHERE player = @p0 AND erased = 0", player) > 0)
            throw AccountRefusal.Failed("The account of this login is still being deleted. Try again in a minute.");
    }

    /// <remarks>A repeated token is no fresh sign-in, because the thief of a device has that token too.</remarks>
    private async Task AddDeviceAsync(Sql sql, PeerId device, string label, PeerId player, bool isFresh)
    {
        // Twice the period, since the clocks of nodes differ.
        var addedMs = isFresh ? NowMs : NowMs - (2 * options.FreshSignInMinutes * 60_000L);
        await sql.RunAsync(
            "DELETE FROM account_device WHERE device = @p0 AND (player <> @p1 OR revoked <> 0)",
            device,
            player
        );
        await sql.RunAsync(
            "INSERT INTO account_device VALUES (@p0, @p1, @p2, @p3, @p4, 0) ON CONFLICT (device) DO UPDATE "
                + (isFresh ? "SET added = excluded.added, seen = excluded.seen" : "SET seen = excluded.seen"),
            device,
            player,
            label,
            addedMs,
            NowMs
        );
        await sql.RunAsync(
            "DELETE FROM account_device WHERE player = @p0 AND device <> @p1 AND device NOT IN (SELECT device FROM "
                + "account_device WHERE player = @p0 AND device <> @p1 ORDER BY revoked, seen DESC LIMIT @p2)",
            player,
            device,
            options.DevicesMax - 1
        );
    }

    /// <summary>Deletes one login, or all if <paramref name="only"/> is empty. Passkeys leave no trace.</summary>
    private async Task RetireLoginsAsync(Sql sql, PeerId player, string only)
    {
        const string Logins = "FROM account_login WHERE player = @p0 AND @p1 IN ('', id)";
        await sql.RunAsync(
            $"INSERT INTO account_former_login SELECT id, player, @p2 {Logins} AND passkey = ''",
            player,
            only,
            NowMs + RetentionMs
        );
        await sql.RunAsync($"DELETE {Logins}", player, only);
    }
}
