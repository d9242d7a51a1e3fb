using System.Text.RegularExpressions;
using Egregore.Tools.Bench.Net;
using Egregore.WebRtc.Tests.Interop;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Two browsers play Football in a network namespace whose IP packets are delayed and lost.</summary>
[Trait("Suite", "Soak")]
public sealed class LastingLinkTests(ITestOutputHelper output) : IDisposable
{
    // The test cannot reach into the namespace, so each page plays by itself, and reports on its console.
    private const string Page = """
        import { join, linkWithStrangers } from '/egregore.js';

        linkWithStrangers(true);
        const name = location.hash.slice(1);
        const world = await join({ name, room: 'soak', runtime: 'first' });
        const monitor = await world.monitorNetwork();
        const wait = (ms) => new Promise((waited) => setTimeout(waited, ms));
        const key = () => Math.floor(3 * Math.random()) - 1;
        while (!world.players.some((one) => one !== world.me && one.way === 'direct')) await wait(100);
        for (let minute = 1; ; minute++) {
          let [moves, direct] = [0, 0];
          for (const endMs = performance.now() + 60_000; performance.now() < endMs; moves++) {
            world.move({ move: { x: 127 * key(), y: 127 * key() }, kick: moves % 2 === 1 });
            await wait(250);
            direct += monitor.report().links[0]?.state === 'direct';
          }
          console.log(`Link of ${name} in minute ${minute}: ${Math.round((100 * direct) / moves)} percent`);
        }
        """;

    // Neither browser may hide its address behind mDNS, since the link carries no multicast.
    private const string Preferences = $"""
        user_pref("dom.securecontext.allowlist", "{LossyLink.ServerAddress}");
        user_pref("media.peerconnection.ice.obfuscate_host_addresses", false);
        user_pref("devtools.console.stdout.content", true);
        user_pref("datareporting.policy.dataSubmissionEnabled", false);
        user_pref("network.manage-offline-status", false);
        user_pref("network.proxy.type", 0);
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-link-").FullName;

    [FirefoxFact]
    public async Task Chromium_and_Firefox_still_use_their_link_after_five_minutes_of_loss_and_jitter()
    {
        Write("pages", "index.html", "<!doctype html><script type=module src=main.js></script>");
        Write("pages", "main.js", Page);
        Write("firefox", "user.js", Preferences);
        var serve = $"""
            cd '{ServerProcess.Root()}'
            exec dotnet '{ServerProcess.Cli}' serve '{ServerProcess.Game("Football")}' --url {LossyLink.Url} --quiet \
              --data '{_folder}/data' --set GamePagesFolder='{_folder}/pages'
            """;
        var browse = $"""
            echo waiting; read line; export HOME='{_folder}'
            '{BrowserFixture.Chromium}' --headless --no-sandbox --disable-gpu --no-proxy-server \
              --enable-logging=stderr \
              --remote-debugging-port=0 --user-data-dir="$HOME/chromium" --disable-features=WebRtcHideLocalIpsWithMdns \
              --unsafely-treat-insecure-origin-as-secure={LossyLink.Url} '{LossyLink.Url}/#Chromium' 2>&1 &
            '{FirefoxFixture.Path}' --headless --no-remote --profile "$HOME/firefox" '{LossyLink.Url}/#Firefox' &
            wait
            """;
        await using var server = LossyLink.Start(LossyLink.ServerAddress, "sh", "-c", serve);
        await using var browsers = LossyLink.Start(LossyLink.PlayersAddress, "sh", "-c", browse);
        await server.ReadAsync("http", Patience.Time, default);
        await browsers.ReadAsync("waiting", Patience.Time, default);
        using var link = new LossyLink(server, browsers, loss: 0.03, directMs: 15, jitterMs: 30);
        await browsers.WriteAsync("");

        for (var finished = 0; finished < 2; )
        {
            var line = await browsers.ReadLineWithAsync("Link of", TimeSpan.FromMinutes(4), default);
            output.WriteLine(line);
            if (Regex.Match(line, @"minute 6: (\d+)") is not { Success: true } share)
                continue;
            Assert.InRange(int.Parse(share.Groups[1].Value, provider: null), 50, 100);
            finished++;
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void Write(string folder, string name, string text) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, folder)).FullName, name), text);
}
