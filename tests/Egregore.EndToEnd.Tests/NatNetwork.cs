using System.Diagnostics;

namespace Egregore.EndToEnd.Tests;

/// <summary>Two homes behind NATs, and a public host: the network namespaces of the script <c>two-nats</c>.</summary>
internal sealed class NatNetwork : IDisposable
{
    public const string PublicAddress = "203.0.113.1";

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-nat-").FullName;
    private readonly List<Process> _processes = [];

    public NatNetwork()
    {
        var script = Start([Path.Combine(ServerProcess.Root(), "tests", "Egregore.EndToEnd.Tests", "two-nats")]);
        if (script.StandardOutput.ReadLine() == "ready")
            return;
        var error = script.StandardError.ReadToEnd();
        Dispose();
        throw new InvalidOperationException($"two-nats needs nftables, iproute2 and user namespaces: {error}");
    }

    /// <summary>The start of a command line that runs a program on the public host.</summary>
    public string[] OnPublicHost =>
        ["nsenter", $"--target={_processes[0].Id}", "--user", "--preserve-credentials", "--mount", "--net", "--wd"];

    /// <summary>The start of a command line that runs a program in home 1 or 2.</summary>
    public string[] AtHome(int home) => [.. OnPublicHost, "nsenter", $"--net=/run/netns/home{home}"];

    /// <summary>Runs a program until the network ends.</summary>
    public void Run(string[] command)
    {
        var process = Start(command);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    /// <summary>Writes a script that starts a program at a home, and returns its path.</summary>
    public string Launcher(int home, string program)
    {
        var path = Path.Combine(_folder, $"home{home}");
        File.WriteAllText(path, $"#!/bin/sh\nexec {string.Join(' ', AtHome(home))} '{program}' \"$@\"\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return path;
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    private Process Start(string[] command)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["XDG_CONFIG_HOME"] = _folder, ["XDG_DATA_HOME"] = _folder },
        };
        _processes.Add(Process.Start(start)!);
        return _processes[^1];
    }
}
