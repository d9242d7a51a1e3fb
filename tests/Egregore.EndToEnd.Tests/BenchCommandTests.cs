using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Egregore.Bench;

namespace Egregore.EndToEnd.Tests;

/// <summary><c>egregore bench</c> as a person or a script calls it.</summary>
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
    public async Task The_area_net_measures_both_transports_or_says_that_it_needs_root()
    {
        string[] arguments = ["bench", "net", "--json", "--quick", "--repeats", "1"];

        (var exit, var output) = await RunAsync(arguments, Environment.GetEnvironmentVariable("PATH"), seconds: 300);

        if (!Environment.IsPrivilegedProcess || !File.Exists("/dev/net/tun"))
        {
            Assert.Equal(69, exit);
            Assert.Contains("run it as root", output, StringComparison.Ordinal);
            return;
        }

        Assert.True(exit == 0, output);
        var lines = output.Trim().Split('\n').Select(line => JsonSerializer.Deserialize<JsonElement>(line)).ToArray();
        Assert.Equal(
            ["net.input_p99_ms", "net.late", "net.packet_us"],
            lines.Select(line => line.GetProperty("name").GetString())
        );
        // No input is faster than the link.
        Assert.True(lines[0].GetProperty("value").GetDouble() >= 30, output);
        Assert.True(lines[0].GetProperty("peerValue").GetDouble() >= 30, output);
        // An input whose arrival was not matched counts as late.
        Assert.True(lines[1].GetProperty("value").GetDouble() < 1, output);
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
    private static Task<(int Exit, string Output)> RunAsync(params string[] arguments) =>
        RunAsync(arguments, path: "", seconds: 60);

    private static async Task<(int Exit, string Output)> RunAsync(string[] arguments, string? path, int seconds)
    {
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../dotnet"));
        var start = new ProcessStartInfo(dotnet, [ServerProcess.Cli, .. arguments]) { RedirectStandardOutput = true };
        start.Environment["PATH"] = path;
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(seconds));
        var output = await process.StandardOutput.ReadToEndAsync(limit.Token);
        await process.WaitForExitAsync(limit.Token);
        return (process.ExitCode, output);
    }
}
