using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;

namespace Egregore.Tools.Bench;

/// <summary>
/// Installs the libraries in tools/bench/peers (<c>npm ci</c>) if they are missing or differ from the lock file.
/// </summary>
public static class NodePeers
{
    /// <summary>A library's name and installed version, for notes: <c>bullmq 6.7.0</c>.</summary>
    public static string Named(BenchContext context, string library)
    {
        var package = File.ReadAllText(Path.Combine(context.PeersDirectory, "node_modules", library, "package.json"));
        using var json = JsonDocument.Parse(package);
        return $"{library} {json.RootElement.GetProperty("version").GetString()}";
    }

    /// <summary>Installs the libraries of tools/bench/peers if they are missing.</summary>
    /// <exception cref="BenchException">They cannot be installed.</exception>
    internal static async Task InstallAsync(BenchContext context, CancellationToken cancellation)
    {
        // Without Node, fail now, and not after our side has been measured.
        Start(context.PeersDirectory, "node", ["--eval", "0"]).Dispose();
        var wanted = Path.Combine(context.PeersDirectory, "package-lock.json");
        var installed = Path.Combine(context.PeersDirectory, "node_modules", ".package-lock.json");
        if (File.Exists(installed) && File.GetLastWriteTimeUtc(installed) >= File.GetLastWriteTimeUtc(wanted))
            return;
        context.Log("Installing the libraries to measure against (npm ci in tools/bench/peers) ...");
        var npm = OperatingSystem.IsWindows() ? "npm.cmd" : "npm";
        using var process = Start(context.PeersDirectory, npm, ["ci", "--no-audit", "--no-fund", "--loglevel=error"]);
        try
        {
            var errors = process.StandardError.ReadToEndAsync(cancellation);
            await process.StandardOutput.ReadToEndAsync(cancellation).ConfigureAwait(false);
            await process.WaitForExitAsync(cancellation).ConfigureAwait(false);
            if (process.ExitCode == 0)
                return;
            throw new BenchException(
                $"npm ci in tools/bench/peers failed (is the network available?): "
                    + $"{LastLines(await errors.ConfigureAwait(false))}"
            );
        }
        finally
        {
            if (!process.HasExited)
                process.Kill(entireProcessTree: true);
        }
    }

    private static Process Start(string directory, string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(program)
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);
        try
        {
            return Process.Start(start) ?? throw new BenchException($"{program} did not start.");
        }
        catch (Win32Exception missing)
        {
            throw new BenchException($"{program} was not found; get Node 26 or later from https://nodejs.org", missing);
        }
    }

    private static string LastLines(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return lines.Length == 0 ? "no message" : string.Join(" | ", lines.TakeLast(3));
    }
}
