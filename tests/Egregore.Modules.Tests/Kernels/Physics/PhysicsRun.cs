using System.Diagnostics;
using System.Text.Json;
using Egregore.Kernels.Physics;
using Egregore.Kernels.Work;

namespace Egregore.Kernels.Tests.Physics;

/// <summary>The result of a physics task.</summary>
/// <param name="Code">0, or the kernel's error code.</param>
/// <param name="Fuel">Fuel used.</param>
/// <param name="Output">The output bytes.</param>
internal sealed record PhysicsRun(long Code, long Fuel, byte[] Output)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>The kernel's folder.</summary>
    public static string Folder { get; } =
        Path.Combine(Root(), "modules", "Helpers", "kernels", PhysicsTask.KernelName);

    /// <summary>Runs a task in the sandbox.</summary>
    /// <param name="task">The task.</param>
    /// <param name="metered">A module to run instead of the kernel.</param>
    public static PhysicsRun Of(ReadOnlySpan<byte> task, byte[]? metered = null)
    {
        var run = metered is null
            ? KernelRun.Of(PhysicsTask.KernelName, task)
            : KernelRun.Of(KernelHash.Of(metered), metered, task);
        Assert.Null(run.Trap);
        return new PhysicsRun(run.Code, run.Fuel, run.Output);
    }

    /// <summary>Runs tasks in Node's V8.</summary>
    public static async Task<PhysicsRun[]> InV8Async(IEnumerable<byte[]> tasks)
    {
        var start = new ProcessStartInfo("node", ["run.mjs"])
        {
            WorkingDirectory = Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var node = Process.Start(start)!;
        using var limit = new CancellationTokenSource(Limit);
        try
        {
            var written = node.StandardOutput.ReadToEndAsync(limit.Token);
            var errors = node.StandardError.ReadToEndAsync(limit.Token);
            foreach (var task in tasks)
                await node.StandardInput.WriteLineAsync(Convert.ToBase64String(task));
            node.StandardInput.Close();
            var lines = await written;
            await node.WaitForExitAsync(limit.Token);
            Assert.True(node.ExitCode == 0, await errors);
            return
            [
                .. lines
                    .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Select(line => JsonElement.Parse(line))
                    .Select(answer => new PhysicsRun(
                        answer.GetProperty("code").GetInt64(),
                        long.Parse(
                            answer.GetProperty("fuel").GetString()!,
                            System.Globalization.CultureInfo.InvariantCulture
                        ),
                        answer.GetProperty("output").GetBytesFromBase64()
                    )),
            ];
        }
        catch (OperationCanceledException)
        {
            node.Kill(entireProcessTree: true);
            throw;
        }
    }

    private static string Root()
    {
        for (DirectoryInfo? at = new(AppContext.BaseDirectory); at is not null; at = at.Parent)
        {
            if (File.Exists(Path.Combine(at.FullName, "egregore.slnx")))
                return at.FullName;
        }
        throw new InvalidOperationException($"No checkout above {AppContext.BaseDirectory}.");
    }
}
