using System.Text.Json.Nodes;
using Egregore.Server;
using Microsoft.Playwright;
using Xunit.Abstractions;
using static System.StringComparison;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// docs/guides/online.md: a game from the packages goes to a fresh Debian machine, over SSH. It needs root.
/// </summary>
[Trait("Suite", "Soak")]
public sealed class OnlineTests(BrowserFixture chromium, ITestOutputHelper output)
    : IClassFixture<BrowserFixture>,
        IDisposable
{
    private const string Address = "https://play.local";
    private const string Game = "egregore-mygame";
    private const string Backups = $"/var/backups/{Game}";

    private const string Notes = """
        public partial class MyGame
        {
            [Table]
            public partial record Note([Key] int Id);

            [Reducer(Internal = true)]
            private void Write(ReducerContext ctx, int id) => Notes.Put(new(id));

            [Reducer(Internal = true)]
            private void Expect(ReducerContext ctx, int count)
            {
                if (Notes.Count != count)
                    throw ctx.Reject($"There are {Notes.Count} notes.");
            }
        }
        """;

    // Lets the test hold a deploy in its trial, and crash a process that has just taken over.
    private const string Faults = $"""
        mkdir /etc/systemd/system/{Game}@.service.d
        cat >/etc/systemd/system/{Game}@.service.d/faults.conf <<'END'
        [Service]
        ExecStartPre=sh -c 'while [ -e /run/hold ]; do sleep 0.1; done'
        ExecStartPost=+sh -c '[ %i = trial ] || ! rm /run/crash 2>/dev/null || kill -9 $MAINPID'
        END
        """;

    private const string Watch = """
        async () => {
          window.world = await (await import('/egregore.js')).join();
          await world.loadRuntime();
          world.move(() => ({ move: { y: Math.floor(performance.now() / 700) % 2 ? 127 : -127 } }));
          window.statuses = [];
          world.onStatus(({ status }) => statuses.push(status));
        }
        """;

    private readonly Maker _maker = new();
    private readonly DebianHost _host = new();

    [Fact]
    public async Task A_match_spans_deploys_and_failed_ones_leave_the_old_version_running()
    {
        await CreateGameAsync();
        await _host.WaitForBootAsync();
        await DeployFirstAsync();

        var launcher = $"exec nsenter {string.Join(' ', _host.AtMaker)} '{BrowserFixture.Chromium}' \"$@\"";
        await using (var browser = await chromium.LaunchAsync(_host.WriteScript("web", launcher), "--no-proxy-server"))
        {
            await using (var ada = await PlayAsync(browser, "Ada", "first"))
            {
                await DeploySecondAsync();
                await ExpectUninterruptedAsync(ada);
            }

            await using var bob = await PlayAsync(browser, "Bob", "second");
            await FailInEachStepAsync();
            await ExpectUninterruptedAsync(bob);
        }

        await _host.CutPowerAsync();
        await ExpectAsync("second", notes: 1);
        await LoseConnectionAsync();
        await BackUpAndRestoreAsync();
        await ShareMachineAsync();
    }

    [Fact]
    public async Task A_game_whose_machine_is_lost_goes_on_from_a_copy_on_a_new_one()
    {
        await CreateGameAsync();
        await _host.WaitForBootAsync();
        var bucket = Directory.CreateDirectory(Path.Combine(_maker.Folder, "bucket/game"));
        string[] serve =
        [
            .. _host.AtMaker,
            "rclone",
            "serve",
            "webdav",
            "--addr",
            "203.0.113.2:8099",
            "--dir-cache-time=0s",
            bucket.Parent!.FullName,
        ];
        using var storage = new MakerCommand(_maker.Folder, _maker.Folder, serve, "nsenter");
        await storage.WaitForOutputAsync("Server started");
        _maker.Variables["RCLONE_CONFIG"] = Path.Combine(_maker.Folder, "rclone.conf");
        await File.WriteAllTextAsync(
            _maker.Variables["RCLONE_CONFIG"],
            "[store]\ntype = webdav\nurl = http://203.0.113.2:8099\n[other]\ntype = ftp\nuser = UNRELATED\n"
        );

        await DeployAsync("root@vps --domain play.local", 0, "Where should they go?", "y\nstore:game\n");
        var fetched = Assert.Single(Directory.GetFiles(Path.Combine(_maker.Folder, "share/egregore/backups/mygame")));
        Assert.StartsWith("age-encryption.org/v1", await File.ReadAllTextAsync(fetched), Ordinal);
        await _host.RunAsync("! grep -rE 'UNRELATED|AGE-SECRET-KEY' /etc /var/tmp /var/log");
        var signingKey = await _host.RunAsync($"md5sum /var/lib/{Game}/data/truth.key");

        // A daily backup reaches the storage, and displaces the oldest of 30 copies.
        for (var day = 1; day < 30; day++)
            await File.WriteAllTextAsync($"{bucket}/play.local-202001{day:00}T000000Z.tar.gz.age", "old");
        await _host.RunAsync($"touch -d '3 days ago' /var/lib/{Game}/last-copy");
        Assert.InRange(await CopyAgeHoursAsync(), 71, 73);
        await _host.RunAsync($"echo Egregore__SessionsMax=77 >>/etc/{Game}.env; {Game} call write id=1");
        await _host.RunAsync($"systemctl start {Game}-backup.service");
        Assert.Equal(0, await CopyAgeHoursAsync());
        var stored = bucket.GetFiles().Select(file => file.Name).Order().ToArray();
        Assert.Equal((30, "play.local-20200102T000000Z.tar.gz.age"), (stored.Length, stored[0]));

        await DeployAsync($"root@vps --restore {fetched} --yes", ExitCodes.Environment, "--restore is for a new one");
        await _host.RunAsync($"systemctl stop '{Game}@*'");
        var damaged = Path.Combine(_maker.Folder, "damaged.tar.gz.age");
        await File.WriteAllBytesAsync(damaged, (await File.ReadAllBytesAsync(fetched))[..^1]);
        await DeployAsync($"root@vps2 --domain far.local --restore {damaged} --yes", ExitCodes.Failed, "is damaged");
        await DeployAsync($"root@vps2 --domain far.local --restore {fetched} --yes", 0, "Online: https://far.local");
        await _host.RunAsync($"{Game} call expect count=0", "vps2");
        Assert.Equal(signingKey, await _host.RunAsync($"md5sum /var/lib/{Game}/data/truth.key", "vps2"));

        // The first machine comes back empty, and gets the newest daily backup.
        await _host.RunAsync($"rm -r /opt/{Game} /var/lib/{Game} {Backups} /etc/{Game}.* /usr/local/bin/{Game}");
        await DeployAsync("root@vps --domain play.local --restore store:game --yes", 0, $"Online: {Address}");
        await ExpectAsync("first", notes: 1);
        await _host.RunAsync($"grep SessionsMax=77 /etc/{Game}.env; grep store:game /etc/{Game}.copies/storage");

        async Task<int> CopyAgeHoursAsync()
        {
            var key = $"-H \"Authorization: Bearer $(cat /var/lib/{Game}/data/operator.key)\"";
            var overview = JsonNode.Parse(await _host.RunAsync($"curl -sk {key} {Address}/api/console/overview"))!;
            var copied = DateTimeOffset.FromUnixTimeMilliseconds((long)overview["lastCopyMs"]!);
            return (int)(DateTimeOffset.UtcNow - copied).TotalHours;
        }
    }

    /// <summary>docs/guides/regions.md, for a game that has run alone.</summary>
    [Fact]
    public async Task A_second_machine_becomes_a_region_with_the_shared_rows_of_the_first()
    {
        const string AddRegion = "--domain far.local --region america --home root@vps --home-region europe --yes";
        await CreateGameAsync();
        await _maker.ChangeAsync("Notes.cs", text => text.Replace("[Table]", "[Table(Scope = Scope.Game)]", Ordinal));
        await _host.WaitForBootAsync();
        await DeployAsync($"root@vps2 {AddRegion}", ExitCodes.Environment, "Deploy it here first");
        await DeployAsync("root@vps --domain play.local --yes", 0, $"Online: {Address}");
        await _host.RunAsync($"{Game} call write id=1");
        await DeployAsync($"root@vps {AddRegion}", ExitCodes.Environment, "needs a new machine");

        // "Online" means that it has the rows, and that both run the same version.
        await DeployAsync($"root@vps2 {AddRegion}", 0, "Online: https://far.local");
        await _host.RunAsync($"{Game} call expect count=1; {Game} call write id=2", "vps2");
        await _host.RunAsync($"{Game} call write id=3; {Game} call expect count=3");
        Assert.Contains("\"america\"", await _host.GetAsync($"{Address}/api/regions"), Ordinal);
        var key = await _host.RunAsync($"{Game} region-key");
        Assert.Equal("640", await _host.RunAsync($"stat -c %a /etc/{Game}.env", "vps2"));
        await _host.RunAsync($"! grep -rqF '{key}' /var/log /var/tmp /opt && ! journalctl | grep -qF '{key}'", "vps2");

        // A later deploy needs no flags, and its trial must not disturb the region.
        await DeployAsync("root@vps2 --yes", 0, "Online: https://far.local");
        await _host.RunAsync($"{Game} call write id=4; {Game} call expect count=4", "vps2");
    }

    public void Dispose()
    {
        _host.Dispose();
        _maker.Dispose();
    }

    private static async Task<Player> PlayAsync(IBrowser browser, string name, string title)
    {
        var context = await browser.NewContextAsync(
            new()
            {
                IgnoreHTTPSErrors = true,
                ViewportSize = new() { Width = 320, Height = 200 },
            }
        );
        var player = await Player.PlayAsync(context, $"{Address}/?name={name}");
        await player.UntilAsync($"document.title === '{title}' && location.search.includes('room=')");
        await player.Page.EvaluateAsync(Watch);
        await player.UntilAsync("world.figures().datagrams");
        return player;
    }

    private static async Task ExpectUninterruptedAsync(Player player)
    {
        // The call completes when the server has stored it.
        await player.Page.EvaluateAsync("async () => { await world.usePower(); }");
        Assert.Empty(await player.EvaluateAsync<string[]>("statuses"));
    }

    private async Task CreateGameAsync()
    {
        await _maker.NewFromTemplateAsync("egregore-football");
        await WriteAsync("Notes.cs", Notes);
        await SetTitleAsync("first");
        using var build = _maker.Start("build", "--disable-build-servers");
        await build.EndsAsync();
        _maker.Variables["NUGET_CERT_REVOCATION_MODE"] = "offline";
        _maker.Variables["XDG_CONFIG_HOME"] = Path.Combine(_maker.Folder, "config");
        _maker.Variables["XDG_DATA_HOME"] = Path.Combine(_maker.Folder, "share");
        _maker.Variables["SSL_CERT_FILE"] = _host.RootCertificate;
    }

    /// <summary>As a user whose sudo needs a password, to a machine with a firewall.</summary>
    private async Task DeployFirstAsync()
    {
        await _host.RunAsync("ufw allow 22/tcp; ufw --force enable; test ! -e /usr/bin/caddy");
        const string Files = "find /etc /opt /usr /var/lib/dpkg /var/tmp -type f -printf '%p %T@\\n' | sort | md5sum";
        var before = await _host.RunAsync(Files);
        await DeployAsync("root@vps", ExitCodes.Environment, "needs --domain");
        await DeployAsync("root@vps --domain play.local --dry-run", 0, "install Debian's packages caddy");
        await DeployAsync("root@vps --domain play.local", ExitCodes.Cancelled, "pass --yes");
        await DeployAsync("ada@vps --domain play.local", ExitCodes.Environment, "Nothing was changed", "wrong\n");
        Assert.Equal(before, await _host.RunAsync(Files));

        await DeployAsync("ada@vps --domain play.local", 0, $"Online: {Address}", $"{DebianHost.Password}\ny\n");
        Assert.Contains("<title>first", await _host.GetAsync("http://play.local"), Ordinal);
        Assert.Equal(Game, await _host.RunAsync($"stat -c %U /var/lib/{Game}/data/world.db"));
        var inService = $"nsenter -m -t $(systemctl show -P MainPID '{Game}@*') runuser -u {Game} -- test -w";
        await _host.RunAsync($"{inService} /var/lib/{Game}/data");
        await _host.RunAsync($"! {inService} {Backups} && ! {inService} /opt/{Game}/current/server");
        await _host.RunAsync($"{Game} call write id=1\n{Faults}");

        var link = (await _host.RunAsync($"{Game} console")).Split("#key=");
        Assert.Equal($"{Address}/console", link[0]);
        Assert.DoesNotContain(link[1], await _host.RunAsync("journalctl --no-pager"), Ordinal);
        var status = $"curl -sk -o /dev/null -w '%{{http_code}}' {Address}/api/console/overview";
        Assert.Equal("401", await _host.RunAsync(status));
        Assert.Equal("200", await _host.RunAsync($"{status} -H 'Authorization: Bearer {link[1]}'"));
    }

    private async Task DeploySecondAsync()
    {
        await SetTitleAsync("second");
        await _maker.ChangeAsync("Notes.cs", text =>
            text.Replace("[Key] int Id", "[Key] int Id, int Size = 0", Ordinal)
        );
        await DeployAsync("root@vps --yes", 0, "AddField: notes");
        await ExpectAsync("second", notes: 1);
    }

    private async Task FailInEachStepAsync()
    {
        await SetTitleAsync("third");
        var (notes, path) = (Path.Combine(_maker.Game, "Notes.cs"), Environment.GetEnvironmentVariable("PATH")!);

        // An upload that ends after its first megabyte.
        var ssh = _host.WriteScript("ssh", "head -c 1000000 | /usr/bin/ssh \"$@\"");
        _maker.Variables["PATH"] = $"{Path.GetDirectoryName(ssh)}:{path}";
        await FailAsync(ExitCodes.Failed, "the upload has failed");
        _maker.Variables["PATH"] = path;

        await WriteAsync("appsettings.json", """{ "Egregore": { "Nonsense": 1 } }""");
        await FailAsync(ExitCodes.Failed, "Nonsense is not an option");
        await WriteAsync("appsettings.json", "{}");

        await _host.RunAsync("touch /run/crash");
        await FailAsync(ExitCodes.Failed, "has failed to take over");

        await WriteAsync("Broken.cs", "class");
        await FailAsync(ExitCodes.Environment, "Broken.cs(1,6): error");
        File.Delete(Path.Combine(_maker.Game, "Broken.cs"));

        // The table has a row, so it cannot go without a declaration.
        File.Move(notes, notes + ".away");
        await FailAsync(ExitCodes.Failed, "cannot be migrated");
        File.Move(notes + ".away", notes);
        File.SetLastWriteTimeUtc(notes, DateTime.UtcNow);

        async Task FailAsync(int code, string says)
        {
            await DeployAsync("root@vps --yes", code, says);
            await ExpectAsync("second", notes: 1);
            Assert.Equal("1 2", await _host.RunAsync($"ls /opt/{Game}/versions | xargs"));
        }
    }

    /// <summary>A deploy that has begun keeps others out, and ends without its maker.</summary>
    private async Task LoseConnectionAsync()
    {
        await _host.RunAsync("touch /run/hold");
        using (var held = Start("root@vps --yes"))
        {
            await held.WaitForOutputAsync("try it on a copy", times: 2);
            await DeployAsync("root@vps --yes", ExitCodes.Failed, "another deploy");
        }

        await _host.RunAsync("rm /run/hold; flock /run/egregore-deploy.lock true");
        await ExpectAsync("third", notes: 1);
    }

    private async Task BackUpAndRestoreAsync()
    {
        await _host.RunAsync(
            $"""
            systemctl is-active {Game}-backup.timer
            for day in 1 2 3 4 5 6 7; do install -d -o {Game} {Backups}/2020010$day-daily; done
            systemctl start {Game}-backup.service
            {Game} call write id=2
            """
        );
        var daily = (await _host.RunAsync($"cd {Backups}; ls -d *-daily")).Split('\n');
        Assert.Equal((7, "20200102-daily"), (daily.Length, daily[0]));
        await ExpectAsync("third", notes: 2);

        await _host.RunAsync($"{Game} restore {daily[^1]}");
        await ExpectAsync("third", notes: 1);
        await _host.RunAsync($"{Game} restore {Backups}/*-replaced");
        await ExpectAsync("third", notes: 2);

        // Back across the migration of the second deploy.
        await _host.RunAsync($"{Game} restore {Backups}/*-version-1");
        await ExpectAsync("first", notes: 1);
    }

    /// <summary>Another site and a second game on the same Caddy.</summary>
    private async Task ShareMachineAsync()
    {
        await _host.RunAsync(
            "printf 'blog.local {\\n respond \"My blog\"\\n}' >>/etc/caddy/Caddyfile; systemctl reload caddy"
        );
        await DeployAsync("root@vps --name two --domain blog.local --yes", ExitCodes.Environment, "not yet serve");
        await DeployAsync("root@vps --name two --domain play.local --yes", ExitCodes.Environment, "--name mygame");
        await DeployAsync("root@vps --name two --domain two.local --yes", 0, "UDP ports 5180 to 5183");
        Assert.Contains("<title>third", await _host.GetAsync("https://two.local"), Ordinal);
        Assert.Equal("My blog", await _host.GetAsync("https://blog.local"));
        await _host.RunAsync("systemctl stop 'egregore-two@*'");
        var hook = await _host.RunAsync("curl -sk -X POST 'https://two.local/api/hooks/paid?key=HOOKSECRET'");
        Assert.Equal("The game is not running.", hook);
        Assert.DoesNotContain("HOOKSECRET", await _host.RunAsync("journalctl --no-pager -u caddy"), Ordinal);
        await ExpectAsync("first", notes: 1);
    }

    private async Task ExpectAsync(string title, int notes)
    {
        Assert.Contains($"<title>{title}", await _host.GetAsync(Address), Ordinal);
        await _host.RunAsync($"{Game} call expect count={notes}");
    }

    private async Task DeployAsync(string arguments, int code, string says, string input = "")
    {
        using var deploy = Start(arguments, input);
        var clock = System.Diagnostics.Stopwatch.StartNew();
        try
        {
            Assert.Equal(code, await deploy.ExitAsync());
        }
        finally
        {
            output.WriteLine($"$ egregore deploy {arguments} ({clock.Elapsed.TotalSeconds:0} s)\n{deploy.Output}");
        }

        Assert.Contains(says, deploy.Output, Ordinal);
        Assert.DoesNotContain("#key=", deploy.Output, Ordinal);
    }

    private MakerCommand Start(string arguments, string input = "")
    {
        var command = $"cd \"$0\" && printf %s \"$1\" | dotnet run --no-build -- deploy {arguments}";
        string[] inside = [.. _host.AtMaker, "sh", "-c", command, _maker.Game, input];
        return new(_maker.Folder, _maker.Game, inside, "nsenter", _maker.Variables);
    }

    private Task WriteAsync(string file, string text) => File.WriteAllTextAsync(Path.Combine(_maker.Game, file), text);

    private Task SetTitleAsync(string title) =>
        _maker.ChangeAsync("wwwroot/index.html", text =>
            System.Text.RegularExpressions.Regex.Replace(text, "<title>.*</title>", $"<title>{title}</title>")
        );
}
