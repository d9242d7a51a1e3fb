using System.Buffers.Text;
using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Egregore.Accounts.Server;
using Egregore.Accounts.Server.Storage;
using Egregore.Accounts.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Egregore.Accounts.Tests.Support.Device;

namespace Egregore.Accounts.Tests;

public sealed class SqliteSignInTests(ClubServer club) : SignInTests(club), IClassFixture<ClubServer>;

/// <summary>Signing in and out, and attacks on both, against a real server.</summary>
public abstract class SignInTests(ClubServer club)
{
    [Fact]
    public async Task A_token_keeps_the_guest_and_brings_the_same_player_and_its_roles_to_another_device()
    {
        using Device desktop = club.NewDevice(),
            phone = club.NewDevice();
        await using (var guest = await desktop.JoinAsync())
            await CallAsync(guest, Club.Calls.Win());
        Assert.Equal(desktop.Id.ToString(), await desktop.LogInAsync(club.Token("ada")));

        await using var ada = await phone.JoinAsync(club.Token("ada", roles: ["moderator", "not a role"]));
        Assert.Equal(desktop.Id, ada.Self);
        Assert.Equal(2, await CallAsync(ada, Club.Calls.Win()));
        Assert.Equal("token moderator", await CallAsync(ada, Club.Calls.Describe()));

        // Another person at the first device gets an account of their own.
        Assert.NotEqual(desktop.Id.ToString(), await desktop.LogInAsync(club.Token("ada's brother")));
        Assert.Equal(desktop.Id.ToString(), await phone.LogInAsync());
    }

    [Fact]
    public async Task Forged_expired_and_replayed_tokens_are_refused_and_change_nothing()
    {
        using Device bob = club.NewDevice(),
            eve = club.NewDevice();
        var token = club.Token("bob");
        await bob.LogInAsync(token);
        var unsigned = $"{Base64Url.EncodeToString("{\"alg\":\"none\"}"u8)}.{club.Token("bob").Split('.')[1]}.";
        (string Token, string Why)[] attacks =
        [
            (club.Token("bob", secret: new string('x', 32)), "signature is not valid"),
            (unsigned, "signature is not valid"),
            (club.Token("bob", minutes: -2), "has expired"),
            (club.Token("bob", minutes: 25 * 60), "within 24 hours"),
            (club.Token("bob", audience: "shop"), "another game"),
            (club.Token(null), "subject"),
            (token, "used already"),
            ("nonsense", "not a signed JSON Web Token"),
        ];
        foreach (var (attack, reason) in attacks)
            Assert.Matches($"^bad-token: .*{reason}", await RefusalAsync(() => eve.LogInAsync(attack)));
        Assert.Equal(
            "The token has been used already. Ask for a new one.",
            await RefusalAsync(() => eve.JoinAsync(token))
        );

        Assert.Equal(eve.Id.ToString(), await eve.LogInAsync());
        Assert.Equal(bob.Id.ToString(), await bob.LogInAsync(token));
        Assert.Single((await club.Accounts.FindAsync(bob.Id)).Devices);
    }

    [Fact]
    public async Task A_revoked_device_loses_its_session_and_its_token_and_the_account_loses_nothing()
    {
        using Device stolen = club.NewDevice(),
            phone = club.NewDevice(),
            eve = club.NewDevice();
        var token = club.Token("cy");
        await using var thief = await stolen.JoinAsync(token, room: "red");
        await CallAsync(thief, Club.Calls.Win());
        await phone.LogInAsync(club.Token("cy"));
        Assert.StartsWith(
            "bad-arguments",
            await RefusalAsync(() => eve.RequestAsync("revoke", new() { ["id"] = $"{phone.Id}" }))
        );

        await phone.RequestAsync("revoke", new() { ["id"] = $"{stolen.Id}" });
        await UntilAsync(thief, () => thief.Refusal is not null);
        Assert.StartsWith("This device was signed out", thief.Refusal);
        Assert.Contains("used already", await RefusalAsync(() => stolen.JoinAsync(token)));
        await stolen.RequestAsync("sign-out");
        foreach (var path in (string[])["login", "export", "delete", "revoke", "passkey/add/begin"])
            Assert.StartsWith("signed-out", await RefusalAsync(() => stolen.RequestAsync(path)));

        await using var cy = await phone.JoinAsync(room: "red");
        Assert.Equal(2, await CallAsync(cy, Club.Calls.Win()));
    }

    [Fact]
    public async Task A_stolen_device_cannot_take_the_account_over_and_its_owner_signs_in_again()
    {
        using Device stolen = club.NewDevice(),
            phone = club.NewDevice();
        using SoftPasskey passkey = new(),
            thiefs = new();
        var token = club.Token("ida");
        await stolen.LogInAsync(token);
        await passkey.AddAsync(stolen);
        await passkey.UseAsync(phone);
        var login = (await club.Accounts.FindAsync(stolen.Id)).Logins[0].Id;
        // Eleven minutes pass. The nodes of a cluster are not on the test's clock.
        var store = club.Server.Services.GetRequiredService<AccountStore>();
        await store.Database.WriteAsync(sql =>
            sql.Run($"UPDATE account_device SET added = added - 660000 WHERE player = {stolen.Id}")
        );

        // The device still has its token. Repeating it renews nothing, also after a visit to another account.
        await stolen.LogInAsync(token);
        Assert.StartsWith("sign-in-required", await RefusalAsync(() => stolen.RequestAsync("delete")));
        await stolen.LogInAsync(club.Token("ida's thief"));
        await stolen.LogInAsync(token);
        await stolen.LogInAsync();
        var signIns = club.Server.Services.GetRequiredService<SignIns>();
        var refusal = await Assert.ThrowsAsync<AccountRefusal>(() =>
            signIns.SignInAsync(stolen.Id, "", new Proof("down", "thief", "", []))
        );
        Assert.Equal("sign-in-required", refusal.Code);
        Func<Task>[] attacks =
        [
            () => thiefs.AddAsync(stolen),
            () => stolen.RequestAsync("revoke", new() { ["id"] = $"{phone.Id}" }),
            () => stolen.RequestAsync("remove-login", new() { ["id"] = login }),
            () => stolen.RequestAsync("delete"),
        ];
        foreach (var attack in attacks)
            Assert.StartsWith("sign-in-required", await RefusalAsync(attack));

        await passkey.UseAsync(phone);
        await phone.RequestAsync("revoke", new() { ["id"] = $"{stolen.Id}" });
        var account = await club.Accounts.FindAsync(stolen.Id);
        Assert.Equal((2, $"{phone.Id}"), (account.Logins.Count, Assert.Single(account.Devices).Id));
    }

    [Fact]
    public async Task A_device_returns_to_its_guest_when_it_signs_out_or_is_one_too_many()
    {
        var devices = Enumerable.Range(0, 2).Select(_ => club.NewDevice()).ToArray();
        foreach (var device in devices)
        {
            club.Time.Advance(TimeSpan.FromMilliseconds(5));
            Assert.Equal($"{devices[0].Id}", await device.LogInAsync(club.Token("dee")));
        }

        var signIns = club.Server.Services.GetRequiredService<SignIns>();
        for (var i = 1ul; i < SignIns.DevicesMax; i++)
            await signIns.SignInAsync(new PeerId(1, i), "", new Proof("token", "dee", "", []));

        Assert.StartsWith("signed-out", await RefusalAsync(() => devices[0].LogInAsync()));
        await devices[1].RequestAsync("sign-out");
        Assert.Equal($"{devices[1].Id}", await devices[1].LogInAsync());
        Assert.Equal(SignIns.DevicesMax - 1, (await club.Accounts.FindAsync(devices[0].Id)).Devices.Count);
    }

    [Fact]
    public async Task A_passkey_signs_in_once_for_the_device_and_the_origin_that_asked()
    {
        using Device first = club.NewDevice(),
            second = club.NewDevice(),
            eve = club.NewDevice();
        using SoftPasskey passkey = new(),
            eves = new();
        await passkey.AddAsync(first);
        await eves.AddAsync(eve);

        var answer = await passkey.SignAsync(second);
        Assert.Contains("did not begin here", await RefusalAsync(() => eve.RequestAsync("passkey/use", answer)));
        await second.RequestAsync("passkey/use", answer);
        Assert.Equal($"{first.Id}", await second.LogInAsync());
        Assert.Contains("used already", await RefusalAsync(() => second.RequestAsync("passkey/use", answer)));

        var phished = await passkey.SignAsync(eve, origin: "https://evil.example");
        Assert.StartsWith("sign-in-failed", await RefusalAsync(() => eve.RequestAsync("passkey/use", phished)));
        eves.User = passkey.User;
        Assert.StartsWith("sign-in-failed", await RefusalAsync(() => eves.UseAsync(eve)));
        passkey.Key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Assert.StartsWith("sign-in-failed", await RefusalAsync(() => passkey.UseAsync(eve)));
        Assert.Equal($"{eve.Id}", await eve.LogInAsync());
    }

    [Fact]
    public async Task A_removed_login_opens_neither_its_account_nor_a_new_one_and_the_last_login_stays()
    {
        using Device fay = club.NewDevice(),
            other = club.NewDevice();
        using var passkey = new SoftPasskey();
        await fay.LogInAsync(club.Token("fay"));
        await passkey.AddAsync(fay);
        var logins = (await club.Accounts.FindAsync(fay.Id)).Logins.ToDictionary(one => one.Provider, one => one.Id);
        await fay.RequestAsync("remove-login", new() { ["id"] = logins["token"] });
        Assert.Contains(
            "the last one",
            await RefusalAsync(() => fay.RequestAsync("remove-login", new() { ["id"] = logins["passkey"] }))
        );
        Assert.Contains("was removed", await RefusalAsync(() => other.LogInAsync(club.Token("fay"))));
        Assert.Equal($"{fay.Id}", await fay.LogInAsync(club.Token("fay")));
    }

    [Fact]
    public async Task Neither_a_removed_login_nor_an_old_key_gets_the_id_of_a_deleted_account()
    {
        using Device owner = club.NewDevice(),
            thief = club.NewDevice();
        using var passkey = new SoftPasskey();
        await owner.LogInAsync(club.Token("leaked"));
        await passkey.AddAsync(owner);
        await owner.RequestAsync("remove-login", new() { ["id"] = Proof.IdOf("token", "leaked") });
        await owner.RequestAsync("delete");
        var store = club.Server.Services.GetRequiredService<AccountStore>();
        await store.Database.WriteAsync(sql => sql.Run($"UPDATE account SET erased = 1 WHERE player = {owner.Id}"));
        Assert.Contains("now deleted", await RefusalAsync(() => thief.LogInAsync(club.Token("leaked"))));

        await store.Database.WriteAsync(sql => sql.Run($"UPDATE account SET deleted = 1 WHERE player = {owner.Id}"));
        await store.Database.WriteAsync(AccountUpkeep.Purge);
        Assert.Null(await store.FindByDeviceAsync(owner.Id));
    }

    [Fact]
    public async Task Deleting_an_account_keeps_its_ban_and_nothing_else()
    {
        using Device gus = club.NewDevice(),
            fresh = club.NewDevice();
        await using var client = await gus.JoinAsync(club.Token("gus"));
        await CallAsync(client, Club.Calls.SetMotto("Buy now"));
        await club.Accounts.GrantAsync(gus.Id, "tester");
        await club.Accounts.BanAsync(gus.Id, TimeSpan.FromDays(3), "Spam.");
        await UntilAsync(client, () => client.Refusal is not null);
        Assert.Matches("^You are banned until .* UTC: Spam.$", client.Refusal);
        var export = await gus.RequestAsync("export");
        Assert.Equal("gus", (string?)export["account"]!["logins"]![0]!["subject"]);
        Assert.Equal("Buy now", (string?)export["rows"]!["profiles"]![0]!["motto"]);
        Assert.Empty(export["leftOut"]!.AsArray());

        await gus.RequestAsync("delete");
        Assert.StartsWith("signed-out", await RefusalAsync(() => gus.LogInAsync()));
        var refusal = "";
        for (var i = 0; i < 1_000 && !refusal.Contains("banned", StringComparison.Ordinal); i++)
        {
            // The deletion ends in the background.
            club.Time.Advance(TimeSpan.FromSeconds(i < 3 ? 5 : 0));
            await Task.Delay(50);
            refusal = await RefusalAsync(() => fresh.JoinAsync(club.Token("gus")));
        }

        Assert.EndsWith("Spam.", refusal);
        await club.Accounts.UnbanAsync(gus.Id);
        await using var again = await fresh.JoinAsync();
        Assert.Equal("token", await CallAsync(again, Club.Calls.Describe()));
        Assert.Equal("", await CallAsync(again, Club.Calls.SetMotto("Sorry")));
    }

    [Fact]
    public async Task An_operator_exports_and_deletes_a_player_who_is_online()
    {
        using var joe = club.NewDevice();
        await using var client = await joe.JoinAsync(club.Token("joe"));
        await CallAsync(client, Club.Calls.SetMotto("Forget me"));
        using var http = new HttpClient { BaseAddress = club.Server.Address };
        var path = $"api/console/players/{joe.Id}";
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.DeleteAsync(path)).StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", ClubServer.ApiKey);
        Assert.Contains("Forget me", await http.GetStringAsync($"{path}/export"));

        for (var i = 0; i < 2; i++)
            Assert.Equal(HttpStatusCode.NoContent, (await http.DeleteAsync(path)).StatusCode);

        await UntilAsync(client, () => client.Refusal is not null);
        Assert.DoesNotMatch("Forget me|\"joe\"", await http.GetStringAsync($"{path}/export"));
        Assert.StartsWith("signed-out", await RefusalAsync(() => joe.LogInAsync()));
    }

    [Fact]
    public async Task A_provider_that_is_down_gives_a_clear_error()
    {
        using var device = club.NewDevice();
        JsonObject begin = new()
        {
            ["id"] = "down",
            ["home"] = Device.Origin,
            ["page"] = Device.Origin,
        };
        Assert.Equal(
            "provider-unavailable: Down is not responding. Nothing has changed; try again later.",
            await RefusalAsync(() => device.RequestAsync("provider/begin", begin))
        );
        Assert.Contains(
            "did not begin here",
            await RefusalAsync(() => device.RequestAsync("provider/redeem", new() { ["state"] = "AAAA" }))
        );
        using var http = new HttpClient { BaseAddress = club.Server.Address };
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("api/account/start?state=2")).StatusCode);
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            (await http.GetAsync("api/account/callback/down?code=1&state=2")).StatusCode
        );
    }

    [Fact]
    public async Task Only_an_operator_grants_roles_and_a_live_session_gets_them()
    {
        using Device hal = club.NewDevice(),
            guest = club.NewDevice();
        await using var client = await hal.JoinAsync(club.Token("hal"));
        var keyFile = Path.Combine(club.DataFolder, "operator.key");
        await File.WriteAllTextAsync(keyFile, "a guess");
        Assert.Contains("needs an API key", await FailureAsync($"grant {hal.Id} admin"));
        await File.WriteAllTextAsync(keyFile, ClubServer.ApiKey);
        Assert.Contains("has no account", await FailureAsync($"grant {guest.Id} admin"));

        Assert.Contains("\"moderator\"", await RunAsync($"grant {hal.Id} moderator"));
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (await CallAsync(client, Club.Calls.Describe()) != "token moderator")
            await Task.Delay(50, limit.Token);
        Assert.DoesNotContain("moderator", await RunAsync($"revoke {hal.Id} moderator"));

        using var zed = club.NewDevice();
        await using var fromToken = await zed.JoinAsync(club.Token("zed", roles: ["mod", "moderator", "host"]));
        await RunAsync($"revoke {zed.Id} mod");
        await RunAsync($"revoke {zed.Id} host");
        while (await CallAsync(fromToken, Club.Calls.Describe()) != "token moderator")
            await Task.Delay(50, limit.Token);

        Assert.Contains("Rude.", await RunAsync($"ban {guest.Id} --days 1 --reason Rude."));
        Assert.EndsWith("Rude.", await RefusalAsync(() => guest.JoinAsync()));

        async Task<string> FailureAsync(string line) =>
            (await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => RunAsync(line))).Message;

        async Task<string> RunAsync(string line)
        {
            await using var output = new StringWriter();
            string[] arguments = [.. line.Split(' '), "--url", $"{club.Server.Address}", "--api-key-file", keyFile];
            var parsed = new AccountsServer().Commands.Single().Parse(arguments);
            await parsed.InvokeAsync(
                new InvocationConfiguration { Output = output, EnableDefaultExceptionHandler = false }
            );
            return output.ToString();
        }
    }

    internal static async Task<string> RefusalAsync(Func<Task> attempt) =>
        (await Assert.ThrowsAsync<HttpRequestException>(attempt)).Message;
}
