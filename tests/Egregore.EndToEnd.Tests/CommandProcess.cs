using System.Diagnostics;

namespace Egregore.EndToEnd.Tests;

/// <summary>A real <c>egregore</c> command that connects to a server, in a process of its own.</summary>
internal sealed class CommandProcess : IDisposable
{
    private readonly Process _process;

    private CommandProcess(string[] arguments, string? apiKey = null)
    {
        var start = new ProcessStartInfo("dotnet")
        {
            WorkingDirectory = ServerProcess.Root(),
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in (string[])[ServerProcess.Cli, .. arguments])
            start.ArgumentList.Add(argument);
        start.Environment["EGREGORE_GAME"] = ServerProcess.Game("VoxelArena");
        start.Environment["EGREGORE_API_KEY"] = apiKey;
        _process = Process.Start(start)!;
        // Its lines are read and thrown away, so that it never waits for a reader.
        _process.OutputDataReceived += (_, _) => { };
        _process.ErrorDataReceived += (_, _) => { };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public static CommandProcess Bots(string address, params string[] arguments) =>
        new(["bots", address, .. arguments]);

    public static CommandProcess Lend(string address, params string[] arguments) =>
        new(["lend", address, "--json", .. arguments]);

    /// <summary>Starts a helper with an API key, which never pauses for other programs.</summary>
    public static CommandProcess CloudWorker(ServerProcess server) =>
        new(["lend", server.Address, "--tier", "cloud", "--cores", "1", "--busy", "100", "--on-battery"], server.Key);

    /// <summary>Sends SIGKILL to it and its workers, like a machine that loses power.</summary>
    public void Kill()
    {
        if (_process.HasExited)
            return;
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }
}
