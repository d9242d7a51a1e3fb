using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Egregore.Bench;

namespace Egregore.EndToEnd.Tests;

/// <summary><c>egregore bench</c> as a person or a script calls it, without measuring anything.</summary>
[Trait("Suite", "Full")]
public sealed class BenchCommandTests
{
    [Fact]
    public async Task Help_says_what_each_area_measures_needs_and_takes()
    {
        (var exit, var output) = await RunAsync("bench", "--help");

        Assert.Equal(0, exit);
        foreach (var area in BenchRunner.All.Areas)
        {
            Assert.Matches($@"{area.Name} +\S.*; needs \S.*; \d+:\d\d min", output);
        }
    }

    [Fact]
    public async Task A_peer_that_is_not_there_is_a_line_that_says_how_to_get_it()
    {
        (var exit, var output) = await RunAsync("bench", "crdt", "--json");

        Assert.Equal(69, exit);
        var line = JsonSerializer.Deserialize<JsonElement>(output);
        Assert.Equal("crdt", line.GetProperty("name").GetString());
        Assert.Equal(JsonValueKind.Null, line.GetProperty("value").ValueKind);
        Assert.Contains("apt-get install nodejs", line.GetProperty("missing").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_has_the_fields_that_docs_bench_md_names()
    {
        var measure = Measure.LessIsBetter("area.what", "ms", Figure.Of([3, 1, 2]), "peer 1.0", 4, "how");

        var line = JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(measure.ToJson())!;
        string[] fields =
        [
            "high",
            "low",
            "missing",
            "name",
            "note",
            "peer",
            "peerHigh",
            "peerLow",
            "peerValue",
            "ratio",
            "unit",
            "value",
        ];
        Assert.Equal(fields, line.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((2, 1, 3), (line["value"].GetDouble(), line["low"].GetDouble(), line["high"].GetDouble()));
        Assert.Equal((4, 2), (line["peerValue"].GetDouble(), line["ratio"].GetDouble()));
    }

    /// <summary>Runs the command line on a machine without any other program.</summary>
    private static async Task<(int Exit, string Output)> RunAsync(params string[] arguments)
    {
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../dotnet"));
        var start = new ProcessStartInfo(dotnet, [ServerProcess.Cli, .. arguments]) { RedirectStandardOutput = true };
        start.Environment["PATH"] = "";
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var output = await process.StandardOutput.ReadToEndAsync(limit.Token);
        await process.WaitForExitAsync(limit.Token);
        return (process.ExitCode, output);
    }
}
