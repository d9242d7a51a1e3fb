using System.Diagnostics;
using System.Reflection;
using System.Runtime.Loader;

namespace Egregore.EndToEnd.Tests;

/// <summary>Tests the output of a developer's build, and how a page sees that game.</summary>
[Trait("Suite", "Full")]
public sealed class PackagedGameTests(PackagedGame game, BrowserFixture browser)
    : IClassFixture<PackagedGame>,
        IClassFixture<BrowserFixture>
{
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    public void A_debug_build_is_not_optimized()
    {
        using var library = File.OpenRead(game.Library);
        var assembly = new AssemblyLoadContext("game").LoadFromStream(library);
        Assert.True(assembly.GetCustomAttribute<DebuggableAttribute>()!.IsJITOptimizerDisabled);
    }

    [Fact]
    public void The_build_creates_the_folder_for_the_types() =>
        Assert.Contains("paint(", File.ReadAllText(Path.Combine(game.Maker.Game, "new/folder/game.d.ts")), Ordinal);

    [Fact]
    public void The_build_warns_of_a_clock_in_a_reducer() =>
        Assert.Contains("warning EGGAME101: Stamp reads a clock", game.Output, Ordinal);

    [Fact]
    public async Task A_reducer_named_Then_does_not_keep_join_from_resolving()
    {
        using var server = await ServerProcess.StartAsync(game.Library);
        await using var ada = await JoinAsync(server);
        Assert.Equal(
            "then",
            await ada.EvaluateAsync<string>("world.reducers.then(7).then(() => world.notes.get(7).text)")
        );
    }

    [Fact]
    public async Task When_a_call_resolves_its_rows_are_there()
    {
        using var server = await ServerProcess.StartAsync(game.Library);
        await using var ada = await JoinAsync(server);
        var found = await ada.Page.EvaluateAsync<int>(
            """
            async () => {
              let found = 0;
              for (let id = 0; id < 100; id++) {
                await world.write(id, 'text');
                if (world.notes.get(id)) found++;
              }
              return found;
            }
            """
        );
        Assert.Equal(100, found);
    }

    [Fact]
    public async Task A_row_with_a_struct_as_its_key_changes_and_goes_with_its_values_intact()
    {
        using var server = await ServerProcess.StartAsync(game.Library);
        await using var ada = await JoinAsync(server);
        var seen = await ada.Page.EvaluateAsync<string[]>(
            """
            async () => {
              const seen = [];
              world.tiles.onChange((now, before) => seen.push(`${before?.colours} to ${now?.colours}`));
              for (const colour of [1, 2, 3]) await world.paint(colour);
              const { mood, best } = world.tiles.get({ x: 1, z: 2 }) ?? {};
              seen.push(`${world.tiles.size} row: ${mood}, ${best}`);
              await world.wipe();
              return [...seen, `${world.tiles.size} rows`];
            }
            """
        );
        Assert.Equal(
            ["undefined to 1", "1 to 2", "2 to 3", "1 row: Angry, Infinity", "3 to undefined", "0 rows"],
            seen
        );
    }

    [Fact]
    public async Task A_page_gets_typed_events_and_draws_smoothed_rows_between_two_runs_of_the_loop()
    {
        Assert.Contains(
            "onBatWoke(listener: (event: Game.BatWoke, confirmed: Promise<boolean>) => void): () => void;",
            await File.ReadAllTextAsync(Path.Combine(game.Maker.Game, "new/folder/game.d.ts")),
            Ordinal
        );

        var (ageMs, smoothFrames) = await WatchBatsAsync();

        Assert.InRange(ageMs, -Patience.Ms, Patience.Ms);
        // Without interpolation, it would be 0.
        Assert.NotEqual(0, smoothFrames);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task An_event_arrives_within_a_second_and_nine_of_ten_frames_are_interpolated()
    {
        var (ageMs, smoothFrames) = await WatchBatsAsync();

        Assert.InRange(ageMs, -250, 1_000);
        Assert.InRange(smoothFrames, 180, 199);
    }

    /// <summary>Returns the age of an event, and how many of 200 frames have shown a bat between two rows.</summary>
    private async Task<(int AgeMs, int SmoothFrames)> WatchBatsAsync()
    {
        using var server = await ServerProcess.StartAsync(game.Library);
        await using var ada = await JoinAsync(server);
        var seen = await ada.Page.EvaluateAsync<int[]>(
            """
            async () => {
              // Starting .NET blocks the page for some frames.
              await world.loadRuntime();
              const woke = await new Promise((resolve) => (world.onBatWoke(resolve), world.wake(100)));
              const ageMs = world.timeMs - Number(woke.atMs);
              const xs = [];
              await new Promise((resolve) =>
                world.onFrame(() => {
                  const { x } = world.bats.get(woke.id).at;
                  if (x > 10 && xs.push(x) === 200) resolve();
                }),
              );
              const moved = xs.filter((x, i) => x > xs[i - 1] && x % 0.5 !== 0).length;
              return [world.bats.size, Math.round(ageMs), moved];
            }
            """
        );
        Assert.Equal(100, seen[0]);
        return (seen[1], seen[2]);
    }

    [Fact]
    public async Task An_exception_in_a_prediction_reaches_the_console()
    {
        using var server = await ServerProcess.StartAsync(game.Library);
        await using var ada = await JoinAsync(server);
        await ada.UntilAsync("world.hasRuntime");
        var error = await ada.Page.RunAndWaitForConsoleMessageAsync(
            () => ada.Page.EvaluateAsync("world.slip(1)"),
            new() { Predicate = message => message.Text.Contains("slips", Ordinal) }
        );
        Assert.Equal("error", error.Type);
        Assert.StartsWith("The prediction of slip failed: System.InvalidOperationException", error.Text, Ordinal);
    }

    [Fact]
    public async Task An_exception_in_OnJoin_rejects_join_and_is_logged()
    {
        using var server = await ServerProcess.StartAsync(game.Library);
        await using (var ada = await JoinAsync(server))
            await ada.Page.EvaluateAsync("world.arm()");

        await using var bob = await StartJoiningAsync(server);
        await bob.UntilAsync("window.failure");
        Assert.Equal(
            "game-error: The game could not let you in. Its code failed; the server's log has the error.",
            await bob.EvaluateAsync<string>("`${failure.code}: ${failure.message}`")
        );
        await server.WaitForOutputAsync("the trap has sprung");
    }

    [Fact]
    public async Task A_journal_that_serve_has_bounded_refuses_calls_without_naming_its_path()
    {
        using var server = await ServerProcess.StartAsync(game.Library, "--journal-mib", "1");
        await using var ada = await JoinAsync(server);
        var refusal = await ada.Page.EvaluateAsync<string>(
            """
            async () => {
              try {
                for (let id = 0; id < 300; id++) await world.write(id, 'x'.repeat(4000));
                return 'all were stored';
              } catch (error) {
                return `${error.code}: ${error.message}`;
              }
            }
            """
        );
        Assert.Equal("storage-unavailable: the server cannot store changes at the moment", refusal);
    }

    [Fact]
    public async Task A_page_joins_through_the_Vite_plugin()
    {
        using var server = await ServerProcess.StartAsync(game.Library);
        using var vite = await game.Maker.StartViteAsync(
            $$"""
            import egregore from 'egregore/vite';
            export default { plugins: [egregore({ server: '{{server.Address}}' })] };
            """
        );
        await using var max = await browser.VisitAsync(game.Maker.Address);
        await max.UntilAsync("document.body.innerText === 'Max'");
    }

    private async Task<Player> JoinAsync(ServerProcess server)
    {
        var player = await StartJoiningAsync(server);
        await player.UntilAsync("window.world");
        return player;
    }

    /// <summary>An empty page on the server's origin, which gets <c>world</c> or <c>failure</c>.</summary>
    private async Task<Player> StartJoiningAsync(ServerProcess server)
    {
        var player = await browser.VisitAsync(server.Address + "/health");
        await player.Page.EvaluateAsync(
            """
            async () => void (await import('/egregore.js')).join()
              .then((world) => void (window.world = world), (error) => void (window.failure = error))
            """
        );
        return player;
    }
}
