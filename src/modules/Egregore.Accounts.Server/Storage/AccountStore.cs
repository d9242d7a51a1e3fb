using System.Data.Common;
using System.Globalization;
using Egregore.Authority.Identity;
using Egregore.Wire;

namespace Egregore.Accounts.Server.Storage;

/// <summary>Accounts, their devices, logins, roles and bans. Thread-safe.</summary>
/// <remarks>Each method can throw what <see cref="AccountDatabase.WriteAsync"/> throws.</remarks>
internal sealed partial class AccountStore(
    AccountDatabase database,
    AccountOptions options,
    TimeProvider time,
    ILogger<AccountStore> log
) : AccountDirectory
{
    private const long HourMs = 3_600_000;

    private readonly Lock _outageLock = new();
    private TokenBucket _outageLines = new(1, 1, 0);

    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private long RetentionMs => options.DeletedDays * 24 * HourMs;

    /// <summary>The account of a device, or its guest; null if the device was signed out.</summary>
    public Task<AccountInfo?> FindByDeviceAsync(PeerId device) =>
        database.ReadAsync(async sql =>
            await PlayerOfAsync(sql, device) is { } player ? await ReadAsync(sql, player) : null
        );

    public Task<AccountInfo> FindAsync(PeerId player) => database.ReadAsync(sql => ReadAsync(sql, player));

    /// <summary>The passkeys of a player, or the one with a credential id.</summary>
    public Task<List<(PeerId Player, string Json)>> FindPasskeysAsync(string? player = null, string subject = "") =>
        database.ReadAsync(sql =>
            sql.RowsAsync(
                "SELECT player, passkey FROM account_login WHERE (player = @p0 OR id = @p1) AND passkey <> ''",
                row => (Sql.IdAt(row, 0), row.GetString(1)),
                player ?? "",
                Proof.IdOf(Proof.Passkey, subject)
            )
        );

    /// <summary>Notes that a device has logged in, at most once an hour.</summary>
    public Task NoteSeenAsync(DeviceInfo device) =>
        NowMs - device.SeenMs < HourMs
            ? Task.CompletedTask
            : database.WriteAsync(sql =>
                sql.RunAsync("UPDATE account_device SET seen = @p0 WHERE device = @p1", NowMs, device.Id)
            );

    /// <returns>False if the player has no account.</returns>
    /// <exception cref="ArgumentException">It has too many roles.</exception>
    public async Task<bool> SetRoleAsync(PeerId player, string role, bool isGranted)
    {
        var exists = false;
        await ChangeAsync(async sql =>
        {
            exists = await IsLiveAsync(sql, player);
            await sql.RunAsync("DELETE FROM account_role WHERE player = @p0 AND role = @p1", player, role);
            if (!isGranted)
            {
                // A provider's roles are read only at a sign-in, which a player who is being demoted would avoid.
                await sql.RunAsync(
                    "UPDATE account_login SET roles = trim(replace(' ' || roles || ' ', @p1, ' ')) WHERE player = @p0",
                    player,
                    $" {role} "
                );
            }

            if (!exists || !isGranted)
                return [player];
            if (await sql.NumberAsync("SELECT count(*) FROM account_role WHERE player = @p0", player) >= Proof.RolesMax)
                throw new ArgumentException($"The account has {Proof.RolesMax} roles already.");
            await sql.RunAsync("INSERT INTO account_role VALUES (@p0, @p1)", player, role);
            return [player];
        });
        return exists;
    }

    /// <param name="player">An account or a guest.</param>
    /// <param name="ban">Null lifts it.</param>
    public Task SetBanAsync(PeerId player, BanInfo? ban) =>
        ChangeAsync(async sql =>
        {
            await sql.RunAsync("DELETE FROM account_ban WHERE player = @p0", player);
            if (ban is not null)
                await sql.RunAsync("INSERT INTO account_ban VALUES (@p0, @p1, @p2)", player, ban.EndsMs, ban.Reason);
            return [player];
        });

    /// <summary>Logs that the database does not answer, at most once a second.</summary>
    public void NoteOutage(Exception exception)
    {
        lock (_outageLock)
        {
            if (_outageLines.TryTake(1, NowMs))
                LogOutage(log, exception.Message);
        }
    }

    public static bool IsOutage(Exception exception) => exception is DbException or TimeoutException;

    // On the thread pool: SQLite would block the caller, which may be a world's thread.
    protected override void Read(PeerId device, Action<Login?> done) =>
        _ = Task.Run(async () =>
        {
            Login? login = null;
            try
            {
                login = LoginOf(device, await FindByDeviceAsync(device));
            }
            catch (Exception e) when (IsOutage(e) || e is InvalidDataException)
            {
                NoteOutage(e);
            }
            finally
            {
                done(login);
            }
        });

    private static Login LoginOf(PeerId device, AccountInfo? account)
    {
        if (account is null)
            return Login.OfGuest(device) with { Refusal = (RefusalCode.SignedOut, Login.Revoked) };
        return new Login(device, account.Player, account.ToPlayerAccount())
        {
            Refusal = account.Ban is { } ban ? (RefusalCode.Removed, TextOf(ban)) : null,
        };
    }

    private static string TextOf(BanInfo ban) => $"You are banned until {DateOf(ban.EndsMs)}: {ban.Reason}";

    private static string DateOf(long ms) =>
        DateTimeOffset.FromUnixTimeMilliseconds(ms).ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Null: the device was revoked, or its key gave an account its id and has left that account.</summary>
    private static async Task<PeerId?> PlayerOfAsync(Sql sql, PeerId device)
    {
        var rows = await sql.RowsAsync(
            "SELECT player, revoked FROM account_device WHERE device = @p0",
            row => (Player: Sql.IdAt(row, 0), IsRevoked: row.GetInt64(1) != 0),
            device
        );
        if (rows is [var known])
            return known.IsRevoked ? null : known.Player;
        return await ExistsAsync(sql, device) ? null : device;
    }

    private static async Task<bool> ExistsAsync(Sql sql, PeerId player) =>
        await sql.NumberAsync("SELECT count(*) FROM account WHERE player = @p0", player) > 0;

    private static async Task<bool> IsLiveAsync(Sql sql, PeerId player) =>
        await sql.NumberAsync("SELECT count(*) FROM account WHERE player = @p0 AND deleted = 0", player) > 0;

    private async Task<AccountInfo> ReadAsync(Sql sql, PeerId player)
    {
        var bans = await sql.RowsAsync(
            "SELECT ends, reason FROM account_ban WHERE player = @p0 AND ends > @p1",
            row => new BanInfo(row.GetInt64(0), row.GetString(1)),
            player,
            NowMs
        );
        var createdMs = await sql.NumberAsync("SELECT created FROM account WHERE player = @p0 AND deleted = 0", player);
        if (createdMs == 0)
            return new AccountInfo(player.ToString(), 0, [], [], [], bans.FirstOrDefault());
        var roles = await sql.RowsAsync(
            "SELECT role FROM account_role WHERE player = @p0 UNION SELECT roles FROM account_login WHERE player = @p0",
            row => row.GetString(0).Split(' ', StringSplitOptions.RemoveEmptyEntries),
            player
        );
        return new AccountInfo(
            player.ToString(),
            createdMs,
            [.. roles.SelectMany(some => some).Distinct().Order(StringComparer.Ordinal)],
            await sql.RowsAsync(
                "SELECT id, provider, subject, label, added FROM account_login WHERE player = @p0 ORDER BY added, id",
                row => new LoginInfo(
                    row.GetString(0),
                    row.GetString(1),
                    row.GetString(2),
                    row.GetString(3),
                    row.GetInt64(4)
                ),
                player
            ),
            await sql.RowsAsync(
                "SELECT device, label, added, seen FROM account_device WHERE player = @p0 AND revoked = 0 "
                    + "ORDER BY added, device",
                row => new DeviceInfo(row.GetString(0), row.GetString(1), row.GetInt64(2), row.GetInt64(3)),
                player
            ),
            bans.FirstOrDefault()
        );
    }

    /// <summary>Runs a transaction, and tells the worlds of all nodes about the players that it returns.</summary>
    private async Task ChangeAsync(Func<Sql, Task<PeerId[]>> change)
    {
        var changed = await database.WriteAsync(async sql =>
        {
            var players = await change(sql);
            foreach (var player in database.IsShared ? players.Distinct() : [])
            {
                await sql.RunAsync(
                    "INSERT INTO account_change SELECT coalesce(max(number), 0) + 1, @p0, @p1 FROM account_change",
                    player,
                    NowMs
                );
            }

            return players;
        });
        foreach (var player in changed)
            Changed(player);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "accounts cannot be reached, so joins are refused: {Why}")]
    private static partial void LogOutage(ILogger log, string why);
}
