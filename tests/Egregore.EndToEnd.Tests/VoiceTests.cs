using System.Net.Http.Json;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>Voice chat in Chromium, whose fake microphone beeps twice a second.</summary>
[Trait("Suite", "Full")]
public sealed class VoiceTests(BrowserFixture chromium, Xunit.Abstractions.ITestOutputHelper output)
    : IClassFixture<BrowserFixture>,
        IAsyncLifetime
{
    // Records the audio connections, the zone, and the peak levels that reach the left and the right speaker.
    private const string Probe = """
        window.calls = [];
        window.RTCPeerConnection = class extends RTCPeerConnection {
          setLocalDescription(...given) {
            if (this.getTransceivers().length > 0 && !calls.includes(this)) calls.push(this);
            return super.setLocalDescription(...given);
          }
        };
        window.openCalls = () => calls.filter((call) => call.connectionState !== 'closed');
        window.sentBytes = async () => {
          const stats = await Promise.all(openCalls().map((call) => call.getStats()));
          const reports = stats.flatMap((all) => [...all.values()]);
          return reports.reduce((sum, one) => sum + (one.type === 'outbound-rtp' ? one.bytesSent : 0), 0);
        };
        const send = WebSocket.prototype.send;
        WebSocket.prototype.send = function (bytes) {
          window.zone = new URL(this.url).pathname;
          send.call(this, bytes);
        };
        window.peaks = [0, 0];
        const connect = AudioNode.prototype.connect;
        AudioNode.prototype.connect = function (to, ...rest) {
          if (to instanceof AudioDestinationNode && this instanceof StereoPannerNode) {
            const splitter = connect.call(this, new ChannelSplitterNode(this.context));
            for (const ear of [0, 1]) {
              const meter = connect.call(splitter, new AnalyserNode(this.context, { fftSize: 16384 }), ear);
              const samples = new Float32Array(meter.fftSize);
              setInterval(() => {
                meter.getFloatTimeDomainData(samples);
                peaks[ear] = samples.reduce((peak, sample) => Math.max(peak, sample), peaks[ear]);
              }, 100);
            }
          }
          return connect.call(this, to, ...rest);
        };
        """;

    // A modified client, which keeps sending its microphone whatever the server says.
    private const string KeepSending = """
        const replace = RTCRtpSender.prototype.replaceTrack;
        RTCRtpSender.prototype.replaceTrack = async function (track) { if (track) await replace.call(this, track); };
        """;

    private const string UntilHeard = "Math.max(...peaks) > 0.02";
    private const double SilenceMax = 0.0001;

    private IBrowser _browser = null!;

    private static string Plaza => ServerProcess.Game("Plaza", "tests/games");

    public async Task InitializeAsync() =>
        _browser = await chromium.LaunchAsync(BrowserFixture.Chromium, "--use-fake-device-for-media-stream");

    public async Task DisposeAsync() => await _browser.DisposeAsync();

    [Fact]
    public async Task A_near_player_is_heard_on_the_correct_side_a_far_one_is_not_and_a_muted_one_sends_nothing()
    {
        using var server = await ServerProcess.StartAsync(Plaza);
        await using var ada = await OpenAsync(server, "?name=Ada&x=270");
        await using var bob = await OpenAsync(server, "?name=Bob&x=266");
        await JoinVoiceAsync(bob);
        await bob.UntilAsync("voice.hasMicrophone");
        await Task.Delay(1_000);
        Assert.Equal(0, await ada.EvaluateAsync<int>("calls.length") + await bob.EvaluateAsync<int>("calls.length"));

        await JoinVoiceAsync(ada);
        await bob.UntilAsync("voice.partners[0]?.isConnected");
        Assert.Equal(0, (await MeasureAsync("key up", bob, ada, SendsNothing)).SentBytes);

        await bob.Page.Keyboard.DownAsync("v");
        await ada.UntilAsync($"{UntilHeard} && voice.partners[0].isSpeaking");
        var left = await MeasureAsync("4 units to the left", bob, ada, heard => heard.Left > 3 * heard.Right);
        Assert.True(left is { SentBytes: > 0, Left: > 0.02 } && left.Left > 3 * left.Right, $"{left}");

        // This is in the next zone, and the link outlasts the handoff.
        var calls = await ada.EvaluateAsync<int>("calls.length");
        await GoAsync(bob, 274, ada);
        await bob.UntilAsync("zone !== '/ws'");
        Assert.Equal("/ws", await ada.EvaluateAsync<string>("zone"));
        var right = await MeasureAsync("4 units to the right", bob, ada, heard => heard.Right > 3 * heard.Left);
        Assert.True(right is { SentBytes: > 0, Right: > 0.02 } && right.Right > 3 * right.Left, $"{right}");
        Assert.Equal(calls, await ada.EvaluateAsync<int>("calls.length"));

        await GoAsync(bob, 310, ada);
        await ada.UntilAsync("openCalls().length === 0");
        await bob.UntilAsync("openCalls().length === 0");
        Assert.InRange((await MeasureAsync("40 units away", bob, ada, IsSilent)).Peak, 0, SilenceMax);

        // This link is made across the border.
        await GoAsync(bob, 275, ada);
        await ada.UntilAsync(UntilHeard);
        await bob.Page.EvaluateAsync("() => world.silence()");
        await Assertions.Expect(bob.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("You are muted");
        var muted = await MeasureAsync("muted", bob, ada, heard => IsSilent(heard) && SendsNothing(heard));
        Assert.True(muted is { SentBytes: 0, Peak: <= SilenceMax }, $"{muted}");
        Assert.True(await bob.EvaluateAsync<bool>("voice.isTalking && voice.partners[0].isConnected"));
        Assert.Empty(ada.Errors.Concat(bob.Errors));
    }

    [Fact]
    public async Task A_player_without_a_microphone_is_told_why_listens_and_does_not_hear_a_muted_cheater()
    {
        using var server = await ServerProcess.StartAsync(Plaza);
        await using var ada = await OpenAsync(server, "?name=Ada&x=30", hasMicrophone: false);
        await using var bob = await OpenAsync(server, "?name=Bob&x=32", KeepSending);
        await JoinVoiceAsync(ada);
        await Assertions.Expect(ada.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("The microphone is blocked");
        await ada.ScreenshotAsync("voice-refused");
        await JoinVoiceAsync(bob);
        await bob.Page.GetByLabel("Open microphone").CheckAsync();
        await GoAsync(ada, 33, bob);
        await ada.UntilAsync(UntilHeard);

        using var console = server.NewOperator();
        var path = $"/api/console/players/{await bob.EvaluateAsync<string>("world.self")}/mute";
        (await console.PutAsJsonAsync(path, new { minutes = 5, reason = "Noise" })).EnsureSuccessStatusCode();
        await ada.UntilAsync("voice.partners[0].isMutedByServer");
        var muted = await MeasureAsync("muted, and modified", bob, ada, IsSilent);
        Assert.True(muted is { SentBytes: > 0, Peak: <= SilenceMax }, $"{muted}");
        Assert.Empty(ada.Errors);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Teammates_talk_in_Football_through_a_restart_and_can_mute_and_block_each_other()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await EnterAsync("Ada", isPhone: false);
        await ada.Page.EvaluateAsync("() => world.loadRuntime()");
        Assert.DoesNotContain(
            await ada.EvaluateAsync<string[]>("performance.getEntriesByType('resource').map((file) => file.name)"),
            file => file.Contains("voice", StringComparison.OrdinalIgnoreCase)
        );
        await using var rival = await chromium.VisitAsync(server.Address + "/health");
        await rival.Page.EvaluateAsync(
            "async () => void (await (await import('/egregore.js')).join({ room: 'cup', runtime: 'never' }))"
        );
        await using var cay = await EnterAsync("Cay", isPhone: true);
        await JoinVoiceAsync(ada);
        await JoinVoiceAsync(cay);

        var talk = (await cay.Page.Locator(".talk:visible").BoundingBoxAsync())!;
        var touch = await cay.Page.Context.NewCDPSessionAsync(cay.Page);
        var finger = new[] { new { x = talk.X + 20, y = talk.Y + 20 } };
        await touch.SendAsync("Input.dispatchTouchEvent", new() { ["type"] = "touchStart", ["touchPoints"] = finger });
        await ada.UntilAsync($"{UntilHeard} && document.querySelector('.speaking')?.innerText.includes('Cay')");
        await ada.ScreenshotAsync("voice-desktop");
        await cay.ScreenshotAsync("voice-phone");
        await touch.SendAsync("Input.dispatchTouchEvent", new() { ["type"] = "touchEnd", ["touchPoints"] = finger });
        Assert.Equal(0, (await MeasureAsync("finger up", cay, ada, SendsNothing)).SentBytes);

        await cay.Page.GetByLabel("Open microphone").CheckAsync();
        await server.KillAsync();
        Assert.InRange((await MeasureAsync("server down", cay, ada, heard => !IsSilent(heard))).Peak, 0.02, 2);
        await server.RestartAsync(ServerProcess.Game("Football"));
        await ada.UntilAsync("world.status === 'live'");
        await cay.UntilAsync("world.status === 'live'");
        await Task.Delay(2_000);
        await ada.UntilAsync("!!(peaks = [0, 0])");
        await ada.UntilAsync(UntilHeard);

        await ada.Page.GetByLabel("Mute Cay").PressAsync("Space");
        Assert.InRange((await MeasureAsync("muted by the listener", cay, ada, IsSilent)).Peak, 0, SilenceMax);
        await cay.Page.SetViewportSizeAsync(780, 390);
        await cay.ScreenshotAsync("voice-phone-landscape");
        await ada.Page.GetByLabel("Block Cay").ClickAsync();
        await cay.UntilAsync("openCalls().length === 0");
        await ada.Page.ReloadAsync();
        await JoinVoiceAsync(ada);
        await ada.Page.GetByLabel("Unblock Cay").ClickAsync();
        await ada.UntilAsync(UntilHeard);
        Assert.Empty(ada.Errors.Concat(cay.Errors));

        async Task<Player> EnterAsync(string name, bool isPhone)
        {
            var context = await NewContextAsync("", hasMicrophone: true, isPhone);
            var player = await Player.PlayAsync(context, $"{server.Address}/?room=cup&name={name}");
            await player.Page.Locator("#voice").WaitForAsync();
            await player.Page.EvaluateAsync(
                "async () => void (window.world = await (await import('/egregore.js')).join())"
            );
            return player;
        }
    }

    [Fact]
    public async Task A_player_who_hides_the_address_talks_only_through_the_turn_server()
    {
        using var turn = await Guide.StartTurnAsync("north");
        var secret = Path.GetTempFileName();
        await File.WriteAllTextAsync(secret, "north\n");
        using var server = await ServerProcess.StartAsync(
            Plaza,
            "--turn",
            $"turn:127.0.0.1:{turn.Port}",
            "--turn-secret",
            secret
        );
        File.Delete(secret);
        await using var ada = await OpenAsync(server, "?name=Ada&x=30");
        await using var bob = await OpenAsync(server, "?name=Bob&x=32&hide");
        await JoinVoiceAsync(ada);
        await JoinVoiceAsync(bob);
        await bob.Page.GetByLabel("Open microphone").CheckAsync();
        await ada.UntilAsync(UntilHeard);

        var types = await bob.EvaluateAsync<string[]>(
            "calls.flatMap((call) => call.localDescription.sdp.match(/ typ \\w+/g) ?? [])"
        );
        Assert.Equal([" typ relay"], types.Distinct());
    }

    [Theory]
    [InlineData("Plaza", "/", false)]
    [InlineData("Plaza", "/console", true)]
    [InlineData("Trampoline", "/", true)]
    public async Task Only_the_pages_of_a_game_with_voice_may_use_the_microphone(
        string game,
        string page,
        bool isForbidden
    )
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game(game, "tests/games"));
        using var http = new HttpClient();
        using var response = await http.GetAsync(server.Address + page);
        var policy = Assert.Single(response.Headers.GetValues("Permissions-Policy"));
        Assert.Equal(isForbidden, policy.Contains("microphone=()", StringComparison.Ordinal));
    }

    private static async Task JoinVoiceAsync(Player player)
    {
        await player.Page.GetByRole(AriaRole.Button, new() { Name = "Voice", Exact = true }).ClickAsync();
        await player.Page.GetByRole(AriaRole.Button, new() { Name = "Join voice" }).ClickAsync();
    }

    private static async Task GoAsync(Player player, int x, Player viewer)
    {
        await player.Page.EvaluateAsync("(x) => world.go(x)", x);
        await viewer.UntilAsync($"Math.abs(world.players[1]?.x - {x}) < 0.1");
    }

    private static bool SendsNothing(Heard heard) => heard.SentBytes == 0;

    private static bool IsSilent(Heard heard) => heard.Peak <= SilenceMax;

    /// <summary>Waits until a change has taken effect, and then measures two more seconds of audio.</summary>
    private async Task<Heard> MeasureAsync(string title, Player speaker, Player listener, Func<Heard, bool> hasSettled)
    {
        for (var seconds = 0; !hasSettled(await ListenAsync(1_000)); seconds++)
            Assert.True(seconds < 60, $"{title}: the change has had no effect");
        var heard = await ListenAsync(2_000);
        output.WriteLine($"{title}: {heard}");
        return heard;

        async Task<Heard> ListenAsync(int ms)
        {
            var bytes = await speaker.EvaluateAsync<int>("sentBytes()");
            await listener.Page.EvaluateAsync("() => void (peaks = [0, 0])");
            await Task.Delay(ms);
            var peaks = await listener.EvaluateAsync<double[]>("peaks");
            return new Heard(peaks[0], peaks[1], await speaker.EvaluateAsync<int>("sentBytes()") - bytes);
        }
    }

    private async Task<Player> OpenAsync(
        ServerProcess server,
        string query,
        string script = "",
        bool hasMicrophone = true
    )
    {
        var player = await Player.PlayAsync(await NewContextAsync(script, hasMicrophone), $"{server.Address}/{query}");
        await player.UntilAsync("window.voice");
        return player;
    }

    private async Task<IBrowserContext> NewContextAsync(string script, bool hasMicrophone, bool isPhone = false)
    {
        var context = await _browser.NewContextAsync(
            new()
            {
                Permissions = hasMicrophone ? ["microphone"] : [],
                ViewportSize = isPhone ? new() { Width = 390, Height = 780 } : new() { Width = 1000, Height = 620 },
                HasTouch = isPhone,
                IsMobile = isPhone,
            }
        );
        if (!Player.TakesScreenshots)
            await context.AddInitScriptAsync(BrowserFixture.WithoutPixels);
        await context.AddInitScriptAsync(Probe + script);
        return context;
    }

    private sealed record Heard(double Left, double Right, int SentBytes)
    {
        public double Peak => Math.Max(Left, Right);
    }
}
