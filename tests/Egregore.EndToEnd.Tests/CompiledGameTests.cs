using Egregore.WebRtc.Tests.Interop;

namespace Egregore.EndToEnd.Tests;

/// <summary>The templates with rollback as players get them: compiled ahead of time.</summary>
[Trait("Suite", "Soak")]
public sealed class CompiledGameTests(BrowserFixture chromium, FirefoxFixture firefox)
    : IClassFixture<BrowserFixture>,
        IClassFixture<FirefoxFixture>
{
    // A page logs an error when its checksum differs, and when Mono aborts. The thin client plays first.
    private const string Join = """
        async (sample) => {
          window.errors = [];
          console.error = (error) => errors.push(`${error}`);
          addEventListener('error', ({ message }) => errors.push(message));
          addEventListener('unhandledrejection', ({ reason }) => errors.push(`${reason}`));
          const { send } = WebSocket.prototype;
          WebSocket.prototype.send = function (message) {
            window.socket = this;
            send.call(this, message);
          };
          window.until = async (isDone) => {
            for (const endMs = performance.now() + 60_000; !isDone(); await new Promise((go) => setTimeout(go, 20)))
              if (performance.now() > endMs) throw new Error(`never ${isDone}: ${world.status} ${errors}`);
          };

          const { join, linkWithStrangers } = await import('/egregore.js');
          linkWithStrangers(true);
          window.world = await join({ name: 'Player', room: 'match' });
          const wasThin = !world.hasRuntime;
          world.move(() => {
            const turn = Math.floor(performance.now() / 400);
            const [x, y] = [Math.cos(turn * turn), Math.sin(turn * turn)].map((tilt) => 127 * Math.round(tilt));
            const isPressed = turn % 3 === 0;
            return sample === 'Football' ? { move: { x, y }, kick: isPressed } : { x, y, buttons: Number(isPressed) };
          });
          await until(() => world.hasRuntime && world.players.filter(({ id }) => !world.botPlays(id)).length === 2);
          return `${wasThin}`;
        }
        """;

    // Plays for six seconds, and until both people have moved on this screen.
    private const string Play = """
        async (level) => {
          world.setPrediction(level);
          await until(() => world.status === 'live' && world.prediction === level);
          const xOf = ({ id, x }) => world.discs?.find(({ player }) => player === id)?.at.x ?? x;
          const starts = new Map(world.players.map((player) => [player.id, xOf(player)]));
          const [moved, endMs] = [new Set(), performance.now() + 6_000];
          await until(() => {
            for (const player of world.players.filter(({ id }) => !world.botPlays(id))) {
              if (!starts.has(player.id)) starts.set(player.id, xOf(player));
              if (Math.abs(xOf(player) - starts.get(player.id)) > 0.5) moved.add(player.id);
            }
            return moved.size === 2 && performance.now() > endMs;
          });
          return `${world.status} ${world.prediction} ${errors}`;
        }
        """;

    private const string Disconnect = """
        async () => {
          const old = socket;
          old.close();
          await until(() => socket !== old && world.status === 'live');
          return 'reconnected';
        }
        """;

    // A replay has the server's checksum for each second, and closes at the first that differs.
    private const string Replay = """
        async () => {
          const replay = await world.replay();
          replay.speed = 16;
          await until(() => !replay.isPlaying);
          const isWhole = !replay.isClosed && replay.timeMs === replay.endMs && replay.endMs - replay.startMs > 20_000;
          return `${isWhole} ${errors}`;
        }
        """;

    [FirefoxTheory]
    [InlineData("Football")]
    [InlineData("Skirmish")]
    [InlineData("Scramble")]
    public async Task A_compiled_game_takes_over_steps_down_reconnects_and_replays_in_two_browsers(string sample)
    {
        var compiled = await CompiledSample.PublishAsync(sample);
        using var maker = new Maker();
        using var server = await compiled.ServeAsync(maker);
        await using var ada = await chromium.VisitAsync(maker.Address + "/health");
        await using var bob = await firefox.OpenTabAsync(maker.Address + "/health");

        await AssertBothAsync("true", Join, sample);
        if (sample == "Scramble")
            await ada.Page.EvaluateAsync("world.start()");
        foreach (var level in (string[])["full", "own", "none", "full"])
            await AssertBothAsync($"live {level} ", Play, level);

        await AssertBothAsync("reconnected", Disconnect, "");
        await AssertBothAsync("live full ", Play, "full");
        await AssertBothAsync("true ", Replay, "");

        server.Kill();
        await AssertBothAsync("away", "async () => (await until(() => world.status !== 'live'), 'away')", "");
        using var restarted = await compiled.ServeAsync(maker);
        await AssertBothAsync("live full ", Play, "full");
        Assert.DoesNotContain("state differed", server.Output + restarted.Output, StringComparison.Ordinal);

        async Task AssertBothAsync(string expected, string script, string argument)
        {
            var results = await Task.WhenAll(
                ada.Page.EvaluateAsync<string>(script, argument),
                bob.CallAsync(script, argument)
            );
            Assert.Equal([expected, expected], results);
        }
    }
}
