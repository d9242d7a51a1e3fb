using System.Diagnostics;
using Egregore.EndToEnd.Tests;
using Egregore.Server.Tests.Support;
using Xunit.Abstractions;

namespace Egregore.Hosts.Tests;

/// <summary>Runs modules/Hosts/web/test/hosted-matches.ts, which checks every call and coin of every match.</summary>
public sealed class MigrationTests(ITestOutputHelper output) : IDisposable
{
    private readonly DirectoryInfo _site = Directory.CreateTempSubdirectory("egregore-tally-");

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData("replicated")]
    [InlineData("rollback")]
    public Task No_acknowledged_call_is_lost_or_doubled_when_hosts_fail(string netcode) => PlayAsync(netcode, 8);

    [Fact]
    [Trait("Suite", "Soak")]
    public Task A_thousand_matches_outlive_their_hosts() =>
        Task.WhenAll(PlayAsync("replicated", 500), PlayAsync("rollback", 500));

    public void Dispose() => _site.Delete(recursive: true);

    private async Task PlayAsync(string netcode, int matches)
    {
        var folder = Path.Combine(_site.FullName, netcode);
        string[] arguments =
        [
            Built("tools", "Egregore.Tools"),
            "static",
            Built("tests/games", "Tally"),
            "--out",
            folder,
        ];
        var start = new ProcessStartInfo("dotnet", arguments) { RedirectStandardError = true };
        start.Environment["Egregore__Seed"] = netcode == "rollback" ? "2" : "1";
        using var export = Process.Start(start)!;
        var errors = await export.StandardError.ReadToEndAsync();
        await export.WaitForExitAsync();
        Assert.True(export.ExitCode == 0, errors);

        const string Script = "../modules/Hosts/web/test/hosted-matches.mjs";
        var totals = await NodeScript.RunAsync<Totals>(Script, new Job(folder, Soak.Seed, matches));

        output.WriteLine($"{netcode}: {totals}");
        Assert.InRange(totals.Calls, 50 * matches, int.MaxValue);
        Assert.InRange(totals.Migrations, matches, int.MaxValue);
        Assert.NotEqual(0, totals.Splits);
    }

    private static string Built(string folder, string project) =>
        Path.Combine(Guide.Root(), folder, project, "bin", "Release", "net11.0", $"{project}.dll");

    private sealed record Job(string Folder, int Seed, int Matches);

    private sealed record Totals(int Calls, int Migrations, int Splits);
}
