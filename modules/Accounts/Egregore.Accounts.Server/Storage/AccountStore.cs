using System.Data.Common;
using System.Globalization;
using Egregore.Protocol;
using Egregore.Server.Core.Identity;

namespace Egregore.Accounts.Server.Storage;

/// <summary>Reads accounts, and notifies the worlds on all nodes when one changes. Thread-safe.</summary>
/// <remarks>Each asynchronous method can throw an exception for which <see cref="IsOutage"/> holds.</remarks>
internal sealed partial class AccountStore(SqlDatabase database, AccountOptions options, ILogger<AccountStore> log)
    : AccountDirectory,
        IDisposable
{
    public const long HourMs = 3_600_000;

    private const int ChangesPerReadMax = 1_000;

    private readonly Lock _outageLock = new();
    private TokenBucket _outageLogLimit = new(1, 1, 0);
    private long _lastChange;

    public SqlDatabase Database => database;

    public long NowMs => database.NowMs;

    public static bool IsOutage(Exception exception) => exception is DbException or TimeoutException;

    /// <summary>
    /// Returns a device's player. Null if the device was revoked, or has left the account that was created with its id.
    /// </summary>
    public static PeerId? PlayerOf(Sql sql, PeerId device) =>
        sql.Rows<(PeerId, bool)>($"SELECT player, revoked FROM account_device WHERE device = {device}") switch
        {
            [var (player, isRevoked)] => isRevoked ? null : player,
            _ => Exists(sql, device) ? null : device,
        };

    /// <summary>Whether an account has or had this id.</summary>
    public static bool Exists(Sql sql, PeerId player) => sql.Exists($"SELECT 1 FROM account WHERE player = {player}");

    public static bool IsLive(Sql sql, PeerId player) =>
        sql.Exists($"SELECT 1 FROM account WHERE player = {player} AND deleted = 0");

    public static AccountInfo Find(Sql sql, PeerId player)
    {
        var ban = sql.Find<BanInfo>(
            $"SELECT ends, reason FROM account_ban WHERE player = {player} AND ends > {sql.NowMs}"
        );
        var createdMs = sql.Find<long>($"SELECT created FROM account WHERE player = {player} AND deleted = 0");
        if (createdMs == 0)
            return new(player.ToString(), 0, [], [], [], ban);
        var roles = sql.Rows<string>(
                $"""
                SELECT role FROM account_role WHERE player = {player}
                UNION SELECT roles FROM account_login WHERE player = {player}
                """
            )
            .SelectMany(some => some.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var logins = sql.Rows<LoginInfo>(
            $"SELECT id, provider, subject, label, added FROM account_login WHERE player = {player} ORDER BY added, id"
        );
        var devices = sql.Rows<DeviceInfo>(
            $"""
            SELECT device, label, added, seen FROM account_device WHERE player = {player} AND revoked = 0
            ORDER BY added, device
            """
        );
        return new(
            player.ToString(),
            createdMs,
            [.. roles.Distinct().Order(StringComparer.Ordinal)],
            logins,
            devices,
            ban
        );
    }

    /// <summary>A device without an account, not even a guest's, was signed out.</summary>
    public static Login LoginOf(PeerId device, AccountInfo? account, string name)
    {
        if (account is null)
            return Login.OfGuest(device) with { Refusal = (RefusalCode.SignedOut, Login.Revoked) };
        return new Login(device, account.Player, account.ToPlayerAccount())
        {
            Name = name,
            Refusal = account.Ban is { } ban ? (RefusalCode.Removed, TextOf(ban)) : null,
        };
    }

    public static SqlFormat Format { get; } =
        new(
            "accounts",
            "account_schema",
            new(First: 1, new SqlStep(SqlStep.Embedded(typeof(AccountStore), "schema.sql")))
        );

    /// <summary>Creates or upgrades the tables, and refuses those of a newer format.</summary>
    public Task PrepareAsync() => database.WriteAsync(Format.Upgrade);

    /// <summary>The account of a device, or its guest; null if the device was signed out.</summary>
    public Task<AccountInfo?> FindByDeviceAsync(PeerId device) =>
        database.ReadAsync(sql => PlayerOf(sql, device) is { } player ? Find(sql, player) : null);

    /// <summary>The passkeys of a player, or the one with a credential id.</summary>
    public Task<List<(PeerId Player, string Json)>> FindPasskeysAsync(string player = "", string subject = "") =>
        database.ReadAsync(sql =>
            sql.Rows<(PeerId, string)>(
                $"""
                SELECT player, passkey FROM account_login
                WHERE (player = {player} OR id = {Proof.IdOf(Proof.Passkey, subject)}) AND passkey <> ''
                """
            )
        );

    /// <summary>As <see cref="FindByDeviceAsync"/>. It also records the login, at most once an hour.</summary>
    public async Task<AccountInfo?> LogInAsync(PeerId device)
    {
        var account = await FindByDeviceAsync(device);
        var own = account?.Devices.FirstOrDefault(one => one.Id == device.ToString());
        if (own is not null && NowMs - own.SeenMs >= HourMs)
        {
            await database.WriteAsync(sql =>
                sql.Run($"UPDATE account_device SET seen = {sql.NowMs} WHERE device = {own.Id}")
            );
        }
        return account;
    }

    /// <summary>Runs a write, and notifies the worlds on all nodes about the players that it returns.</summary>
    public async Task<PeerId[]> ChangeAsync(Func<Sql, PeerId[]> change)
    {
        var changed = await database.WriteAsync(sql =>
        {
            var players = change(sql);
            foreach (var player in players.Distinct())
            {
                sql.Run(
                    $"""
                    INSERT INTO account_change
                    SELECT coalesce(max(number), 0) + 1, {player}, {sql.NowMs} FROM account_change
                    """
                );
            }
            return players;
        });
        foreach (var player in changed)
            Changed(player);
        return changed;
    }

    /// <summary>Forwards the changes of other nodes, or of a draining version, to this one's worlds.</summary>
    public async Task FollowAsync()
    {
        var changes = await ReadChangesAsync(_lastChange);
        changes.ReportTo(this);
        _lastChange = changes.Last;
    }

    /// <param name="after">The number of the last change that the reader knows; 0 at first.</param>
    public async Task<AccountChanges> ReadChangesAsync(long after)
    {
        var changes = await database.ReadAsync(sql =>
            sql.Rows<(long Number, string Player, long Erased)>(
                $"""
                SELECT number, player, (
                  SELECT count(*) FROM account
                  WHERE account.player = account_change.player AND erased = 1 AND deleted > 0)
                FROM account_change WHERE number > {after} ORDER BY number DESC LIMIT {ChangesPerReadMax}
                """
            )
        );
        if (changes is [])
            return new(after, [], [], IsComplete: true);
        string[] erased = [.. changes.Where(one => one.Erased > 0).Select(one => one.Player).Distinct()];
        return new(changes[0].Number, [.. changes.Select(one => one.Player)], erased, changes[^1].Number == after + 1);
    }

    /// <summary>Logs a database outage, at most once a second.</summary>
    public void ReportOutage(Exception exception)
    {
        lock (_outageLock)
        {
            if (_outageLogLimit.TryTake(1, NowMs))
                LogOutage(log, exception.Message);
        }
    }

    public void Dispose() => database.Dispose();

    protected override void Read(PeerId device, Action<Login?> done) => _ = ReadAsync(device, done);

    private static string TextOf(BanInfo ban) => $"You are banned until {DateOf(ban.EndsMs)}: {ban.Reason}";

    private static string DateOf(long ms) =>
        DateTimeOffset.FromUnixTimeMilliseconds(ms).ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    private async Task ReadAsync(PeerId device, Action<Login?> done)
    {
        Login? login = null;
        try
        {
            // Never query on the caller's thread, which may be a world's thread.
            var account = await FindByDeviceAsync(device).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            login = LoginOf(device, account, options.NameOf(account));
        }
        catch (Exception e) when (IsOutage(e) || e is InvalidDataException)
        {
            ReportOutage(e);
        }
        finally
        {
            done(login);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "accounts cannot be reached, so joins are refused: {Why}")]
    private static partial void LogOutage(ILogger log, string why);
}
