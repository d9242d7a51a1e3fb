using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Egregore.Tools.Bench;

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
    public async Task A_missing_peer_is_reported_with_how_to_install_it()
    {
        (var exit, var output) = await RunAsync("bench", "rooms", "--json");

        Assert.Equal(69, exit);
        var line = JsonSerializer.Deserialize<JsonElement>(output);
        Assert.Equal("rooms", line.GetProperty("name").GetString());
        Assert.Equal(JsonValueKind.Null, line.GetProperty("value").ValueKind);
        Assert.Contains("from https://nodejs.org", line.GetProperty("missing").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_area_that_needs_root_says_so()
    {
        // In a user namespace without a mapping, everybody is the user nobody.
        using var bench = new MakerCommand(
            Maker.Shared,
            Maker.Shared,
            ["--user", "dotnet", ServerProcess.Cli, "bench", "net", "--json"],
            "unshare"
        );

        Assert.Equal(69, await bench.ExitAsync());
        Assert.Contains("run it as root", bench.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_area_net_measures_both_transports()
    {
        var lines = await RunQuicklyAsync("net");

        Assert.Equal(["net.input_p99_ms", "net.late", "net.packet_us"], lines.Keys);
        // No input is faster than the link.
        Assert.InRange(lines["net.input_p99_ms"].Value!.Value, 30, double.MaxValue);
        Assert.InRange(lines["net.input_p99_ms"].PeerValue!.Value, 30, double.MaxValue);
        // An input whose arrival was not matched counts as late.
        Assert.True(lines["net.late"].Value < 1, lines["net.late"].Note);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_area_world_measures_both_kinds_of_client()
    {
        var lines = await RunQuicklyAsync("world", "--part", "rts");

        Assert.Equal(["world.rts_bytes", "world.rts_thin_bytes"], lines.Keys);
        Assert.All(lines.Values, line => Assert.InRange(line.Value!.Value, 1_000, 40_000));
    }

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData("football", "load.football_rooms")]
    [InlineData("rpg", "load.rpg_players")]
    [InlineData("amoeba", "load.amoeba_players")]
    [InlineData("colyseus", "load.colyseus_crowd_players")]
    public async Task The_area_load_serves_all_its_clients(string part, string line)
    {
        var lines = await RunQuicklyAsync("load", "--part", part);

        // So short a warm-up may leave ticks late. That verdict comes only after all other checks have passed.
        Assert.Matches(@"\d: (on time|ticks were late) ", lines[line].Note);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_server_that_is_killed_under_load_has_lost_no_acknowledged_transfer()
    {
        var lines = await RunQuicklyAsync("load", "--part", "transfers");

        Assert.InRange(lines["load.transfers"].Value!.Value, 1_000, double.MaxValue);
        Assert.Equal(0, lines["load.transfers_lost"].Value);
    }

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData("football")]
    [InlineData("skirmish")]
    [InlineData("rts")]
    public async Task The_area_play_prices_bytes_and_CPU_time(string game)
    {
        var lines = await RunQuicklyAsync("play", "--part", game);

        var (egress, cpu, bill) = (lines[$"play.{game}_egress"], lines[$"play.{game}_cpu"], lines[$"play.{game}_bill"]);
        Assert.All(lines.Values, line => Assert.True(line is { Value: > 0, PeerValue: > 0 }, line.ToString()));
        // One byte per second is 3.6 MB in 1,000 hours.
        Assert.Equal((egress.Value!.Value * 0.0036 * 0.09) + cpu.Value!.Value, bill.Value!.Value, tolerance: 0.01);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_area_play_times_a_kick()
    {
        var outcome = (await RunQuicklyAsync("play", "--part", "chromium"))["play.chromium_outcome_ms"];

        // No kick is faster than the direct link, or than the route through the server.
        Assert.InRange(outcome.Value!.Value, 20, double.MaxValue);
        Assert.InRange(outcome.PeerValue!.Value, 60, double.MaxValue);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_area_phone_measures_a_match_and_a_visit()
    {
        // That takes longer than a quick run may.
        await CompiledSample.PublishAsync("Football");
        var lines = await RunQuicklyAsync("phone", "--part", "football");

        var cpu = lines["phone.football_cpu_ms"];
        Assert.InRange(cpu.Value!.Value, 1, cpu.PeerValue!.Value);
        Assert.InRange(lines["phone.football_interpreted"].Value!.Value, 0, 5);
        // A visit takes at least six round trips.
        Assert.InRange(lines["phone.playable_s"].Value!.Value, 0.1, lines["phone.football_predicts_s"].Value!.Value);
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_area_hosts_times_a_migration_and_bills_the_introductions()
    {
        var match = await RunQuicklyAsync("hosts", "--part", "match");
        var bill = (await RunQuicklyAsync("hosts", "--part", "bill"))["hosts.bill"];

        Assert.All(match.Values, line => Assert.True(line.Value > 0, line.ToString()));
        Assert.True(bill.Ratio > 1, bill.ToString());
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Two_regions_that_spend_from_the_same_wallets_fail_no_call_and_overdraw_none()
    {
        var lines = await RunQuicklyAsync("regions");

        Assert.Equal(0, lines["regions.failed"].Value);
        Assert.True(lines["regions.distant_trips"].Value > 0, lines["regions.distant_trips"].ToString());
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_area_lines_plays_three_games()
    {
        var lines = await RunQuicklyAsync("lines");

        string[] names = ["lines.egress", "lines.skirmish_egress", "lines.scramble_egress", "lines.outcome_overseas"];
        Assert.All(names, name => Assert.True(lines[name].Ratio > 1, lines[name].ToString()));
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task The_area_frames_watches_shots_and_samples()
    {
        var frames = await RunQuicklyAsync("frames");

        Assert.InRange(frames["frames.shots_good"].Value ?? 0, 99, 100);
        Assert.InRange(frames["frames.shots_rough"].Value ?? 0, 95, 100);
        Assert.Contains("frames.skirmish_freezes", frames.Keys);
        Assert.Contains("frames.amoeba_egress", frames.Keys);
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

    /// <summary>The lines of a quick run, by name. Network namespaces need root.</summary>
    private static async Task<Dictionary<string, Measure>> RunQuicklyAsync(params string[] area)
    {
        string[] arguments = ["bench", .. area, "--json", "--quick", "--repeats", "1"];
        (var exit, var output) = await RunAsync(arguments, Environment.GetEnvironmentVariable("PATH"), seconds: 300);

        Assert.True(exit == 0, output);
        return output
            .Trim()
            .Split('\n')
            .Select(line => JsonSerializer.Deserialize<Measure>(line, JsonSerializerOptions.Web)!)
            .ToDictionary(line => line.Name);
    }

    /// <summary>Runs the command line as if no other program were installed.</summary>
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
