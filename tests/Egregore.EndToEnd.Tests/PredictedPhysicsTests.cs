using Egregore.Client;
using Egregore.Quarries;
using Egregore.WebRtc.Tests.Interop;
using Egregore.World.Rollback;
using Xunit.Abstractions;

namespace Egregore.EndToEnd.Tests;

/// <summary>Rapier in a rollback room, in real browsers.</summary>
[Trait("Suite", "Full")]
public sealed class PredictedPhysicsTests(BrowserFixture chromium, FirefoxFixture firefox, ITestOutputHelper output)
    : IClassFixture<BrowserFixture>,
        IClassFixture<FirefoxFixture>
{
    // A page logs an error when its checksum differs.
    private const string Join = """
        async (name) => {
          window.errors = [];
          console.error = (error) => errors.push(`${error}`);
          window.world = await (await import('/egregore.js')).join({ name });
          await world.loadRuntime();
          return name;
        }
        """;

    private const string Roam = """
        async (seconds) => {
          const timer = setInterval(() => {
            const yaw = (Math.atan2(world.me.x, world.me.z) * 32768) / Math.PI;
            const buttons = Math.random() < 0.2 ? 1 : 0;
            world.move({ x: Math.random() * 254 - 127, y: -100, yaw: yaw & 0xffff, buttons });
          }, 300);
          await new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
          clearInterval(timer);
          return `${world.status} ${world.players.length} ${world.tallies.get(0).contacts > 20} ${errors}`;
        }
        """;

    /// <summary>Weaves down the course, jumping and shoving, and counts the rounds that it sees.</summary>
    private const string Race = """
        async (seconds) => {
          await world.start();
          window.rounds ??= new Set();
          const timer = setInterval(() => {
            const { round } = world.races.get(0);
            const x = Math.max(-127, Math.min(127, 30 * (100 * round - world.me.x) + Math.random() * 160 - 80));
            world.move({ x, y: -127, buttons: Math.floor(Math.random() * 4) });
            rounds.add(round);
          }, 300);
          await new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
          clearInterval(timer);
          return `${world.status} ${world.racers.size} ${errors}`;
        }
        """;

    /// <summary>Returns for how many milliseconds the player was drawn against the crate before that moved.</summary>
    private const string Push = """
        async () => {
          let touchedMs;
          world.move({ x: 127 });
          return new Promise((resolve) =>
            world.onFrame(() => {
              if (world.me.x > 29.07) touchedMs ??= performance.now();
              if (world.props.get(1).body.at.x > 30.004) resolve(performance.now() - (touchedMs ?? performance.now()));
            }),
          );
        }
        """;

    private static string Quarry => ServerProcess.Game("Quarry", "tests/games");

    [FirefoxFact]
    public async Task Chromium_Firefox_and_a_native_client_compute_the_same_bits_as_the_server()
    {
        using var server = await ServerProcess.StartAsync(Quarry);
        await using var ada = await chromium.VisitAsync(server.Address);
        await ada.Page.EvaluateAsync<string>(Join, "Ada");
        await using var bob = await firefox.OpenTabAsync(server.Address + "/health");
        await bob.CallAsync(Join, "Bob");
        await using var cay = await GameClient.JoinAsync(
            new Uri(server.Address),
            new Quarry(),
            new GameClientOptions { Name = "Cay" }
        );
        List<StateDifference> differences = [];
        cay.Prediction.Fixed = Protocol.PredictionLevel.Full;
        cay.ClientCore.Rollback!.Replica.Differed = differences.Add;

        var clock = System.Diagnostics.Stopwatch.StartNew();
        for (var isDone = false; !isDone; )
        {
            var playing = Task.WhenAll(ada.Page.EvaluateAsync<string>(Roam, 15), bob.CallAsync(Roam, "15"));
            for (; !playing.IsCompleted; await Task.Delay(16))
                cay.Update();
            var state = (await playing, cay.ClientCore.Rollback.Replica.State, cay.ClientCore.Rollback.Rollbacks);
            isDone = state is (["live 3 true ", "live 3 true "], ReplicaState.Synchronized, >= 20);
            Assert.True(isDone || clock.Elapsed < Patience.Time, $"{string.Join(", ", await playing)} {state}");
        }

        Assert.Empty(differences);
        Assert.Empty(ada.Errors);
    }

    [FirefoxFact]
    public Task They_agree_for_half_a_minute_of_Scramble_with_loss() =>
        RaceAsync(seconds: 30, rollbacksMin: 1, rounds: 1);

    [FirefoxFact]
    [Trait("Suite", "Soak")]
    public Task They_agree_for_ten_minutes_of_Scramble_with_loss() =>
        RaceAsync(seconds: 600, rollbacksMin: 1_000, rounds: 3);

    /// <summary>Each client compares its checksum with the server's once a second.</summary>
    private async Task RaceAsync(int seconds, int rollbacksMin, int rounds)
    {
        const string Lossy = "/health?delay=80&jitter=30&loss=5";
        using var server = await ServerProcess.StartInDevelopmentAsync(ServerProcess.Game("Scramble"));
        await using var ada = await chromium.VisitAsync(server.Address + Lossy);
        await ada.Page.EvaluateAsync<string>(Join, "Ada");
        await using var bob = await firefox.OpenTabAsync(server.Address + Lossy);
        await bob.CallAsync(Join, "Bob");
        await using var cay = await GameClient.JoinAsync(
            new Uri(server.Address),
            new Scramble(),
            new() { Name = "Cay" }
        );
        cay.Prediction.Fixed = Protocol.PredictionLevel.Full;
        var rollback = cay.ClientCore.Rollback!;
        List<StateDifference> differences = [];
        rollback.Replica.Differed = differences.Add;

        for (var round = 0; round < seconds / 15; round++)
        {
            var playing = Task.WhenAll(ada.Page.EvaluateAsync<string>(Race, 15), bob.CallAsync(Race, "15"));
            cay.Move(new Physics.CharacterInput((sbyte)((round % 3 * 20) - 20), -127));
            for (; !playing.IsCompleted; await Task.Delay(16))
                cay.Update();
            Assert.All(await playing, result => Assert.Equal("live 12 ", result));
        }

        output.WriteLine($"The native client rolled back {rollback.Rollbacks} times.");
        Assert.Empty(differences);
        Assert.DoesNotContain("differed", server.Log, StringComparison.Ordinal);
        Assert.Equal(ReplicaState.Synchronized, rollback.Replica.State);
        Assert.InRange(rollback.Rollbacks, rollbacksMin, int.MaxValue);
        Assert.True(await ada.EvaluateAsync<bool>($"rounds.size >= {rounds} && world.latencyMs > 70"));
    }

    [Fact]
    public async Task With_a_round_trip_of_120_ms_players_who_run_into_each_other_never_overlap()
    {
        // The fine coordinates are the simulation's own, whereas x and z are smoothed for drawing.
        const string Chase = """
            async () => {
              const gaps = [];
              return new Promise((resolve) =>
                world.onFrame(() => {
                  const other = world.players.find((player) => player !== world.me);
                  const [x, z] = [world.me.fineX - other.fineX, world.me.fineZ - other.fineZ];
                  gaps.push(Math.hypot(x, z) / 4096);
                  const yaw = ((Math.atan2(x, z) * 32768) / Math.PI) & 0xffff;
                  if (gaps.length % 10 === 0) world.move({ x: (gaps.length % 70) - 30, y: -127, yaw });
                  if (gaps.length >= 600 && Math.min(...gaps) <= 0.9) resolve(Math.min(...gaps));
                }),
              );
            }
            """;
        using var server = await ServerProcess.StartInDevelopmentAsync(Quarry);
        await using var ada = await chromium.VisitAsync(server.Address + "/health?delay=120");
        await using var bob = await chromium.VisitAsync(server.Address + "/health?delay=120");
        Player[] players = [ada, bob];
        foreach (var (player, z) in players.Zip([-3, 3]))
        {
            await player.Page.EvaluateAsync<string>(Join, z < 0 ? "Ada" : "Bob");
            await player.Page.EvaluateAsync($"world.go({{ x: -30, y: 0, z: {z} }})");
        }

        foreach (var player in players)
            await player.UntilAsync("world.latencyMs > 110 && world.players.filter((one) => one.x < -29).length === 2");
        var gaps = await Task.WhenAll(players.Select(player => player.Page.EvaluateAsync<double>(Chase)))
            .WaitAsync(Patience.Time);

        Assert.All(gaps, gap => Assert.InRange(gap, 0.8 - 0.005, 0.9));
        Assert.Empty(await ada.EvaluateAsync<string[]>("errors"));
    }

    [Fact]
    public Task With_a_round_trip_of_120_ms_a_crate_yields_and_a_platform_carries_its_rider() => PushAndRideAsync();

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_crate_yields_at_once_and_the_rider_slips_in_no_frame()
    {
        var (waitedMs, slip) = await PushAndRideAsync();

        Assert.InRange(waitedMs, 0, 60);
        Assert.InRange(slip, 0, 0.05);
    }

    private async Task<(double WaitedMs, double Slip)> PushAndRideAsync()
    {
        using var server = await ServerProcess.StartInDevelopmentAsync(Quarry);
        await using var ada = await chromium.VisitAsync(server.Address + "/?delay=120");
        await ada.Page.EvaluateAsync<string>(Join, "Ada");
        await ada.UntilAsync("world.latencyMs > 110");
        await ada.Page.EvaluateAsync("world.go({ x: 26, y: 0, z: 0 })");
        await ada.UntilAsync("world.me.x === 26");

        var waitedMs = await ada.Page.EvaluateAsync<double>(Push).WaitAsync(Patience.Time);
        output.WriteLine($"The crate moved {waitedMs:0} ms after the touch.");

        await ada.Page.EvaluateAsync("world.move({}); world.go({ x: 0, y: 1.25, z: 20 })");
        await ada.UntilAsync("world.me.z === 20 && world.me.airMs === 0");
        const string Slip = """
            async () => {
              await new Promise((resolve) => setTimeout(resolve, 2000));
              const offsets = [];
              world.onFrame(() => offsets.push(world.me.x - world.props.get(0).body.at.x));
              await new Promise((resolve) => setTimeout(resolve, 8000));
              return Math.max(...offsets) - Math.min(...offsets);
            }
            """;
        var slip = await ada.Page.EvaluateAsync<double>(Slip);
        output.WriteLine($"The rider slipped by {slip:0.000} units on the screen.");
        // The platform goes five units to either side, and the rider holds no key.
        var x = await ada.EvaluateAsync<double>("world.me.x");
        await ada.UntilAsync($"Math.abs(world.me.x - ({x})) > 4 && world.me.y > 1");
        Assert.Empty(await ada.EvaluateAsync<string[]>("errors"));
        return (waitedMs, slip);
    }
}
