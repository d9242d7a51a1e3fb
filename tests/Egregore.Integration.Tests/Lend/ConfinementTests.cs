using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Egregore.Helpers.Lend;
using Egregore.Protocol;

namespace Egregore.Lend.Tests;

/// <summary>
/// Runs a hostile program instead of the worker, to test what a task that escaped WebAssembly could do.
/// </summary>
public sealed class ConfinementTests
{
    [BubblewrapFact]
    public async Task Under_bubblewrap_there_is_no_file_no_network_no_other_process_and_no_key()
    {
        var secret = Path.Combine(Path.GetTempPath(), $"lend-secret-{Environment.ProcessId}");
        File.WriteAllText(secret, "secret");
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        try
        {
            var port = ((IPEndPoint)listener.LocalEndpoint).Port.ToString(
                System.Globalization.CultureInfo.InvariantCulture
            );
            var within = await ProbeAsync(Isolation.FindBubblewrap(), port, secret);
            Assert.Equal(11, within.Count);
            Assert.All(within, line => Assert.StartsWith("no", line.Value, StringComparison.Ordinal));
            // Without bubblewrap the same attempts succeed, which shows that the probe works.
            var without = await ProbeAsync(null, port, secret);
            foreach (
                var name in (string[])["secret file", "password file", "loopback", "shell", "write beside the program"]
            )
            {
                Assert.StartsWith("YES", without[name], StringComparison.Ordinal);
            }
            // Even without it, the helper's environment variables are not inherited.
            Assert.StartsWith("no", without["environment"], StringComparison.Ordinal);
        }
        finally
        {
            listener.Stop();
            File.Delete(secret);
        }
    }

    [BubblewrapFact]
    public async Task A_worker_computes_under_bubblewrap_and_is_killed_with_it()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator, worker: () =>
            Isolation.Worker(Isolation.FindBubblewrap(), 256 << 20, 1_024)
        );
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(1, ProbeKernel.Sum(4));
        Assert.Equal(1UL, (await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult)).Lease);
        await coordinator.WaitForFreeSlotsAsync(1);
        var outer = Assert.Single(helper.Lender.ProcessIds);
        Assert.True(ProcessTree.Of(outer).ResidentBytes > 20 << 20, "the worker's memory is not visible from here");
        await coordinator.AssignAsync(2, ProbeKernel.Forever, runMs: 300, fuel: long.MaxValue);
        Assert.Equal(WorkFault.TooLate, (await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure)).Code);
        await coordinator.WaitForFreeSlotsAsync(1);
        Assert.NotEqual(outer, Assert.Single(helper.Lender.ProcessIds));
        Assert.Equal(default, ProcessTree.Of(outer));
    }

    private static async Task<Dictionary<string, string>> ProbeAsync(string? bubblewrap, params string[] arguments)
    {
        var assembly = typeof(HostileProgram).Assembly.Location;
        Environment.SetEnvironmentVariable("EGREGORE_API_KEY", "key");
        // Bubblewrap ends with the thread that started it, and a test's thread may end at any time.
        var start = Isolation.Program(bubblewrap, assembly, 128 << 20, [nameof(HostileProgram), .. arguments]);
        using var process = await WorkerProcess.SpawnAsync(start);
        var lines = await process.StandardOutput.ReadToEndAsync().WaitAsync(FakeCoordinator.WaitTimeout);
        await process.WaitForExitAsync();
        return lines
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(": ", 2))
            .ToDictionary(parts => parts[0], parts => parts[1]);
    }
}

/// <summary>A fact that needs bubblewrap and permission to create user namespaces.</summary>
internal sealed class BubblewrapFactAttribute : FactAttribute
{
    private static readonly Lazy<string?> Reason = new(FindSkipReason);

    public BubblewrapFactAttribute() => Skip = Reason.Value;

    private static string? FindSkipReason()
    {
        if (Isolation.FindBubblewrap() is not { } bubblewrap)
            return "bubblewrap is not installed (Debian: bubblewrap)";
        using var process = Process.Start(
            new ProcessStartInfo(bubblewrap, "--unshare-all --ro-bind / / true") { RedirectStandardError = true }
        )!;
        var errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? null : $"bubblewrap does not work here: {errors.Trim()}";
    }
}
