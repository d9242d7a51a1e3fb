using System.Text.RegularExpressions;
using Egregore.Client;
using Egregore.Protocol;
using Egregore.WebRtc.Tests.Interop;
using Egregore.World.Rollback;

namespace Egregore.EndToEnd.Tests;

/// <summary>A rollback room on three platforms, which must compute the same bits as the server.</summary>
[Trait("Suite", "Full")]
public sealed class FootballTests(BrowserFixture chromium, FirefoxFixture firefox)
    : IClassFixture<BrowserFixture>,
        IClassFixture<FirefoxFixture>
{
    // A page logs an error when its checksum differs.
    private const string Watch = """
        async (room) => {
          window.errors = [];
          console.error = (error) => errors.push(`${error}`);
          window.world = await (await import('/egregore.js')).join(room ? { room, name: 'Bob' } : undefined);
          await world.loadRuntime();
          window.kicks = [];
          world.onKick(async (_, confirmed) => kicks.push(await confirmed));
          return world.room;
        }
        """;

    private const string Chase = """
        async () => {
          const timer = setInterval(() => {
            const [own, ball] = [world.discs.get(world.members.get(world.self).seat), world.discs.get(8)];
            const toward = (axis) => 127 * Math.sign(ball.at[axis] - own.at[axis]);
            if (own) world.move({ move: { x: toward('x'), y: toward('y') }, kick: true });
          }, 200);
          await new Promise((resolve) => setTimeout(resolve, 3000));
          clearInterval(timer);
          if (errors.length > 0) throw new Error(`${errors}`);
          const people = world.players.filter(({ id }) => !world.botPlays(id));
          return `${world.status} ${people.length} ${kicks.includes(true)}`;
        }
        """;

    [FirefoxFact]
    public async Task Chromium_Firefox_and_a_native_client_play_one_match_through_a_restart()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await chromium.VisitAsync(server.Address);
        await ada.Page.SetViewportSizeAsync(1100, 700);
        await ada.Page.FillAsync("[name=name]", "Ada");
        await ada.ScreenshotAsync("football-lobby");
        await ada.Page.ClickAsync("text=Play with friends");
        await ada.UntilAsync("location.search.includes('room=')");
        var room = await ada.Page.EvaluateAsync<string>(Watch, "");
        // A late input pauses a link, so the page may show it only for a while.
        await ada.Page.EvaluateAsync(
            "void world.onFrame(() => (window.wasLinked ||= /ms direct/.test(pings.textContent)))"
        );
        await using var bob = await firefox.OpenTabAsync(server.Address + "/health");
        await bob.CallAsync(Watch, room);
        await using var cay = await GameClient.JoinAsync(
            new Uri(server.Address),
            new Football(),
            new GameClientOptions { Name = "Cay", Room = room }
        );
        List<StateDifference> differences = [];
        cay.Prediction.Fixed = PredictionLevel.Full;
        cay.ClientCore.Rollback!.Replica.Differed = differences.Add;

        await UpdateUntilAsync(ada.UntilAsync("window.wasLinked"));
        await PlayAsync();
        await ada.ScreenshotAsync("football");
        await server.KillAsync();
        await server.RestartAsync(ServerProcess.Game("Football"));
        await ada.Page.EvaluateAsync("kicks.length = 0");
        await PlayAsync();

        Assert.Empty(differences);
        Assert.Empty(ada.Errors);

        // Until all three are in step, both pages have seen a confirmed kick, and the native client has rolled back.
        async Task PlayAsync()
        {
            var rollback = cay.ClientCore.Rollback!;
            var (before, clock) = (rollback.Rollbacks, System.Diagnostics.Stopwatch.StartNew());
            while (true)
            {
                var playing = Task.WhenAll(ada.Page.EvaluateAsync<string>(Chase), bob.CallAsync(Chase, ""));
                await UpdateUntilAsync(playing);
                var state = (string.Join(", ", await playing), rollback.Replica.State, rollback.Rollbacks - before);
                if (state is ("live 3 true, live 3 true", ReplicaState.Synchronized, >= 20))
                    return;
                Assert.True(clock.Elapsed < Patience.Time, $"{state}");
            }
        }

        async Task UpdateUntilAsync(Task task)
        {
            for (; !task.IsCompleted; await Task.Delay(16))
                cay.Update();
            await task;
        }
    }

    [Fact]
    public async Task A_page_that_keeps_desyncing_predicts_less_and_says_why()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"), "--no-udp");
        await using var ada = await chromium.VisitAsync(server.Address + "/health");
        await ada.Page.RouteWebSocketAsync(new Regex("/ws"), page =>
            page.ConnectToServer().OnMessage(frame => page.Send(SpoilChecksums(frame.Binary!)))
        );
        await ada.Page.ReloadAsync();
        await ada.Page.EvaluateAsync("void (window.warnings = [], console.warn = (text) => warnings.push(text))");
        await ada.Page.EvaluateAsync(Watch, "blue");
        await ada.Page.EvaluateAsync("world.setPrediction('full')");

        await ada.UntilAsync("world.predictionProblem && world.prediction === 'own' && world.status === 'live'");

        var warning = Assert.Single(await ada.EvaluateAsync<string[]>("warnings"));
        Assert.Equal(warning, await ada.EvaluateAsync<string>("world.predictionProblem"));
        Assert.Contains("differed from the server's", warning, StringComparison.Ordinal);
        await ada.EvaluateAsync<bool>("(kicks.length = 0, true)");
        await ada.UntilAsync("kicks.length > 0");
    }

    [Fact]
    public async Task A_player_on_a_phone_wins_a_rated_match_that_its_rival_leaves()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await chromium.VisitAsync(server.Address);
        await ada.Page.SetViewportSizeAsync(390, 700);
        await ada.Page.FillAsync("[name=name]", "Ada");
        await ada.Page.ClickAsync("text=Play a rated match");
        var rated = new GameClientOptions { Room = RoomChoice.Match(), RoomOptions = new Football.Mode(Rated: true) };
        await using (var bob = await GameClient.JoinAsync(new Uri(server.Address), new Football(), rated))
        {
            var joined = ada.UntilAsync("/Server: /.test(pings.textContent)");
            for (; !joined.IsCompleted; await Task.Delay(16))
                bob.Update();
            await joined;
        }

        await ada.UntilAsync("/Your rival is away/.test(banner.textContent)");
        await ada.UntilAsync("end.open && /You win.*1 won · rating 1105/s.test(end.textContent)");
        await ada.ScreenshotAsync("football-rated");
        Assert.Empty(ada.Errors);
        await ada.Page.ClickAsync("text=Play again");
        await ada.Page.WaitForSelectorAsync("text=Play a rated match");
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task In_a_game_from_the_template_a_link_to_a_moment_opens_the_replay_there()
    {
        // From the packages, and published, so that .NET in the browser is trimmed.
        using var maker = new Maker();
        await maker.NewFromTemplateAsync("egregore-football");
        await maker.RunAsync("test", "MyGame/tests");
        await maker.PublishAsync("out");
        using var server = maker.StartPublished("egregore.dll", "serve", "MyGame.dll", "--url", maker.Address);
        await server.WaitForOutputAsync(maker.Address);
        await using var ada = await chromium.VisitAsync(maker.Address + "/?name=Ada");
        await ada.UntilAsync("location.search.includes('room=')");
        var room = await ada.Page.EvaluateAsync<string>(Watch, "");
        await ada.UntilAsync("kicks.length > 2");
        var moment = await ada.EvaluateAsync<double[]>("[Math.round(world.timeMs), world.discs.get(8).at.x]");
        await ada.UntilAsync($"world.timeMs > {moment[0] + 2_000}");

        await using var bob = await chromium.VisitAsync($"{maker.Address}/?room={room}&at={moment[0]}");
        await bob.Page.SetViewportSizeAsync(1100, 700);
        await bob.UntilAsync("document.body.dataset.replay === 'whole'");
        await bob.ScreenshotAsync("football-replay");
        await bob.Page.EvaluateAsync<string>(Watch, "");
        const string Seek = """
            async (timeMs) => {
              const replay = await world.replay({ file: (await world.replay()).file });
              replay.seek(timeMs);
              return replay.discs.get(8).at.x;
            }
            """;
        Assert.Equal(moment[1], await bob.Page.EvaluateAsync<double>(Seek, moment[0]), tolerance: 0.5);
        Assert.Equal(
            "bad-replay: This is not a replay file.",
            await bob.EvaluateAsync<string>(
                "world.replay({ file: new Blob(['x']) }).catch((e) => `${e.code}: ${e.message}`)"
            )
        );

        // A live replay continues beyond the file that it began with. The game's page would replace it after a goal.
        await bob.Page.GotoAsync(maker.Address + "/health");
        await bob.Page.EvaluateAsync(
            "async (room) => void (window.world = await (await import('/egregore.js')).join({ room, spectate: true }))",
            room
        );
        var endMs = await bob.EvaluateAsync<double>(
            "world.replay({ live: true }).then((one) => (window.live = one).endMs)"
        );
        await bob.UntilAsync($"live.timeMs > {endMs + 5_000} && live.isPlaying && live.discs.size === 5");
        Assert.Empty(await ada.EvaluateAsync<string[]>("errors"));
        Assert.Empty(bob.Errors);
    }

    [Fact]
    public async Task A_player_on_a_phone_finds_a_match_runs_by_dragging_and_uses_a_power_up()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Football"));
        await using var ada = await chromium.VisitAsync(server.Address + "/?name=Ada", isPhone: true);
        await ada.UntilAsync("location.search.includes('room=')");
        await ada.Page.EvaluateAsync<string>(Watch, "");

        // In portrait orientation, the pitch's y axis points to the right.
        await ada.Page.Mouse.MoveAsync(150, 400);
        await ada.Page.Mouse.DownAsync();
        await ada.Page.Mouse.MoveAsync(220, 400);
        await ada.UntilAsync("world.discs.get(0)?.at.y > 5");
        var knob = (await ada.Page.Locator("#stick i").BoundingBoxAsync())!;
        Assert.Equal((180, 400), (Math.Round(knob.X + (knob.Width / 2)), Math.Round(knob.Y + (knob.Height / 2))));
        await ada.Page.EvaluateAsync(
            """
            addEventListener('click', ({ target }) => (window.tapped = target.id));
            void world.onFrame(() => (window.hadPower ||= world.discs.get(0).power !== 'None'));
            """
        );
        await ada.Page.TapAsync("#power");
        await ada.UntilAsync("window.tapped === 'power'");
        await ada.UntilAsync("window.hadPower");
        await ada.ScreenshotAsync("football-phone");

        // Held sideways, no control covers the pitch.
        await ada.Page.Mouse.UpAsync();
        await ada.Page.SetViewportSizeAsync(667, 375);
        await ada.UntilAsync(
            """
            [...document.querySelectorAll('#stick, #kick, #power, #voice, nav')].every((control) => {
              const [box, pitch] = [control, document.querySelector('canvas')].map((e) => e.getBoundingClientRect());
              return box.right <= pitch.left || box.left >= pitch.right;
            })
            """
        );

        Assert.Empty(await ada.EvaluateAsync<string[]>("errors"));
        Assert.Empty(ada.Errors);
    }

    /// <summary>A confirmation comes as one part: its kind, its header, a number of ticks, and the checksum.</summary>
    private static byte[] SpoilChecksums(byte[] message)
    {
        EnvelopeCodec.TryRead(message, out var outer);
        if (outer.Header.Kind != Kind.Batch)
            return Spoil(message);
        for (var batch = new BatchReader(outer.Payload); batch.TryNext(out var inner); )
            Spoil(inner);
        return message;

        byte[] Spoil(ReadOnlySpan<byte> envelope)
        {
            EnvelopeCodec.TryRead(envelope, out var view);
            var isConfirmation = view.Header.Kind == Kind.Part && view.Payload[0] == (byte)Kind.Confirmation;
            if (isConfirmation && message.AsSpan().Overlaps(view.Payload, out var at))
                message[at + 1 + World.Replication.SnapshotHeader.SizeBytes + 1] ^= 1;
            return message;
        }
    }
}
