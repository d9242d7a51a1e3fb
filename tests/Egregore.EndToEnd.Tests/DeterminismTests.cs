using Egregore.Games;
using Egregore.Physics;
using Egregore.Testing;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// A replay has the server's checksum for each second, so a host that plays it to its end has computed the same rows.
/// </summary>
[Trait("Suite", "Full")]
public sealed class DeterminismTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const int MatchSeconds = 40;

    private const string Watch = """
        async (base64) => {
          const world = await (await import('/egregore.js')).join({ runtime: 'first' });
          const replay = await world.replay({ file: new Blob([Uint8Array.fromBase64(base64)]) });
          replay.speed = 16;
          while (replay.isPlaying) await new Promise(requestAnimationFrame);
          return Math.floor((replay.timeMs - replay.startMs) / 1000);
        }
        """;

    [Theory]
    [InlineData("Drift", "tests/games")]
    [InlineData("Football", "samples")]
    [InlineData("Scramble", "samples")]
    [InlineData("Skirmish", "samples")]
    public async Task A_match_gives_the_same_result_on_x64_on_ARM_and_in_Chromium(string name, string folder)
    {
        var replay = Record(name);
        var game = ServerProcess.Game(name, folder);
        using var server = await ServerProcess.StartAsync(game);
        var file = Path.Combine(server.DataPath, "match.replay");
        await File.WriteAllBytesAsync(file, replay);

        long seconds;
        await using (var ada = await browser.VisitAsync(server.Address + "/health"))
        {
            seconds = await ada.Page.EvaluateAsync<long>(Watch, Convert.ToBase64String(replay));
            Assert.Empty(ada.Errors);
        }

        Assert.InRange(seconds, MatchSeconds - 2, long.MaxValue);
        await CheckAsync("dotnet", ServerProcess.Cli);
        await CheckAsync(Path.Combine(ServerProcess.Root(), "build/arm"));

        async Task CheckAsync(string program, params string[] before)
        {
            string[] arguments = [.. before, "replay", "--match", file, "--game", game];
            using var command = new MakerCommand(server.DataPath, server.DataPath, arguments, program);
            await command.EndsAsync();
            Assert.Contains($"Checked {seconds} seconds: equal", command.Output, StringComparison.Ordinal);
        }
    }

    private static byte[] Record(string name) =>
        name switch
        {
            "Drift" => Record(new TestWorld<Drift>(), (x, y) => new Drift.Pad(x, y)),
            "Football" => Record(new TestWorld<Football>(), (x, y) => new Football.Pad(new(x, y), Kick: true)),
            "Skirmish" => Record(new TestWorld<Skirmish>(), (x, y) =>
                new TopDownInput(x, y, (byte)x, TopDownButtons.Primary)
            ),
            _ => Record(
                new TestWorld<Scramble>(),
                (x, y) => new CharacterInput(x, y, Buttons: CharacterButtons.Jump),
                Racing.Calls.Start()
            ),
        };

    /// <summary>Plays among the game's bots, with a stick that moves at random and rests at times.</summary>
    private static byte[] Record<TInput>(TestWorld world, Func<sbyte, sbyte, TInput> input, ReducerCall? start = null)
        where TInput : unmanaged
    {
        var ada = world.Join("Ada");
        if (start is { } call)
            ada.Call(call);
        var random = new Random(1);
        for (var i = 0; i < 2 * MatchSeconds; i++)
        {
            ada.Move(i % 3 == 0 ? default : input((sbyte)random.Next(-127, 128), (sbyte)random.Next(-127, 128)));
            world.Advance(seconds: 0.5);
        }

        return ada.FetchReplay();
    }
}
