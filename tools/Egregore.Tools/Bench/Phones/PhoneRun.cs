using System.Text.Json;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Phones;

/// <summary>What tools/bench/peers/phone.mjs has measured in one version of a sample.</summary>
internal sealed record PhoneRun(PhoneFrames Frames, PhoneVisits Visits)
{
    private const int FrameSeconds = 15;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);

    /// <summary>The server and the rivals are the same program, so they may be of any version of the engine.</summary>
    /// <param name="game">This version's game, for its name and its seats.</param>
    /// <param name="published">The folder with the published samples; null for the clone's build.</param>
    /// <param name="context">The settings.</param>
    /// <param name="cancellation">Ends all processes.</param>
    public static async Task<PhoneRun> MeasureAsync(
        Game game,
        string? published,
        BenchContext context,
        CancellationToken cancellation
    )
    {
        var name = game.GetType().Name;
        var folder = Path.GetFullPath(Path.Combine(published ?? $"{context.PeersDirectory}/../../../samples", name));
        var library = Path.Combine(folder, published is null ? "bin/Release/net10.0" : "", $"{name}.dll");
        if (!File.Exists(library))
            throw new BenchException($"{library} does not exist: see \"Phones\" in docs/internals/bench.md.");
        context.Log($"Playing {folder} ...");
        string[] program = ["env", "-C", folder, .. published is null ? ChildProcess.Cli : ["dotnet", "egregore.dll"]];
        var players = Play.Setup.PlayersOf(game);
        string[] bots = ["bots", LossyLink.Url, "--game", library, "--rooms=1", $"--count={players - 1}"];
        var settings = new
        {
            LossyLink.Url,
            Sample = name,
            Players = players,
            Seconds = context.Scaled(FrameSeconds),
            Visits = context.Scaled(context.Repeats),
            context.Throttle,
        };
        var data = Directory.CreateTempSubdirectory("egregore-bench-");
        try
        {
            string[] serve = ["serve", library, "--url", LossyLink.Url, "--data", data.FullName, "--quiet"];
            await using var server = LossyLink.Start(
                LossyLink.ServerAddress,
                [.. program, .. serve, .. ServedGame.OneAddress]
            );
            // The first line of input starts the bots, and the second ends them.
            await using var rivals = LossyLink.Start(
                LossyLink.PlayersAddress,
                ["sh", "-c", "echo waiting; read _; \"$@\" 2>&1 & read _; kill $!; read _", "sh", .. program, .. bots]
            );
            // A real phone does not share its processor with the server and the rivals.
            var script = Path.Combine(context.PeersDirectory, "phone.mjs");
            await using var phone = LossyLink.Start(
                GoodLines.PhoneAddress,
                ["nice", "-n", "-10", "node", script, JsonSerializer.Serialize(settings, JsonSerializerOptions.Web)]
            );
            await server.ReadAsync("http", WaitTimeout, cancellation).ConfigureAwait(false);
            await rivals.ReadAsync("waiting", WaitTimeout, cancellation).ConfigureAwait(false);
            await phone.ReadAsync("waiting", WaitTimeout, cancellation).ConfigureAwait(false);
            using var link = new LossyLink([server, rivals, phone], new GoodLines().Arrive);
            await rivals.WriteAsync("").ConfigureAwait(false);
            context.Log(await rivals.ReadAsync("", WaitTimeout, cancellation).ConfigureAwait(false));
            var frames = await QueryAsync<PhoneFrames>(phone, cancellation).ConfigureAwait(false);
            await rivals.WriteAsync("").ConfigureAwait(false);
            return new(frames, await QueryAsync<PhoneVisits>(phone, cancellation).ConfigureAwait(false));
        }
        finally
        {
            data.Delete(recursive: true);
        }
    }

    private static async Task<T> QueryAsync<T>(ChildProcess phone, CancellationToken cancellation)
    {
        await phone.WriteAsync("").ConfigureAwait(false);
        var json = await phone.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
        return JsonSerializer.Deserialize<T>(json, JsonSerializerOptions.Web)!;
    }
}

/// <summary>The engine's time for a frame in a full room, and the circumstances as text.</summary>
internal sealed record PhoneFrames(double MeanMs, double P99Ms, double Fps, string Note);

/// <summary>When each visit was playable; when .NET ran in the first one, and its longest task until then.</summary>
internal sealed record PhoneVisits(double[] PlayableS, double PredictsS, double FreezeMs);
