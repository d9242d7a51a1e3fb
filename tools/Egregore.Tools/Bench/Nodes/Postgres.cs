using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Egregore.Tools.Bench.Nodes;

/// <summary>
/// A temporary PostgreSQL server for one run or test class, on loopback and in its own folder. PostgreSQL refuses to
/// run as root, so root starts it as Debian's <c>postgres</c> user.
/// </summary>
public sealed class Postgres : IDisposable
{
    private const int StartSeconds = 30;
    private const string Installed = "/usr/lib/postgresql";

    private static int _lastPort = RandomNumberGenerator.GetInt32(12_000);

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-postgres-").FullName;
    private readonly int _port = FreePort();
    private readonly string[] _enter;
    private Process _process;

    /// <summary>Starts the server, and waits until it responds.</summary>
    public Postgres()
        : this(enter: []) { }

    /// <summary>Starts the server in another network namespace.</summary>
    /// <param name="enter">The words that run a command there.</param>
    internal Postgres(string[] enter)
    {
        _enter = enter;
        if (Environment.IsPrivilegedProcess)
            Finish(Start("chown", ["postgres", _folder]));
        Finish(Run("initdb", "-D", Data, "-U", "egregore", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync"));
        Database = $"Host=127.0.0.1;Port={_port};Database=postgres;Username=egregore";
        _process = StartServer();
        WaitUntilReady();
    }

    /// <summary>Whether PostgreSQL is installed at Debian's path.</summary>
    public static bool IsInstalled => Directory.Exists(Installed);

    /// <summary>The connection string.</summary>
    public string Database { get; }

    /// <summary>The data folder. Files next to it are also deleted on disposal.</summary>
    public string Data => Path.Combine(_folder, "data");

    private string Standby => Path.Combine(_folder, "standby");

    /// <summary>The ids of its running processes. Linux only.</summary>
    public IReadOnlyList<int> ProcessIds()
    {
        var children = File.ReadAllText($"/proc/{_process.Id}/task/{_process.Id}/children");
        return
        [
            _process.Id,
            .. children
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(child => int.Parse(child, CultureInfo.InvariantCulture)),
        ];
    }

    /// <summary>Sends SIGKILL to all its processes.</summary>
    public void Kill()
    {
        // Its children end with it.
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
    }

    /// <summary>Shuts down as for an upgrade: sessions are disconnected, and all data is flushed.</summary>
    public void Stop()
    {
        Finish(Run("pg_ctl", "stop", "-D", Data, "-m", "fast"));
        _process.WaitForExit();
    }

    /// <summary>Restarts the server with its existing data.</summary>
    public void Restart()
    {
        _process.Dispose();
        _process = StartServer();
        WaitUntilReady();
    }

    /// <summary>Makes a standby, which receives nothing that is written after this call.</summary>
    public void CutOffStandby()
    {
        string[] source = ["-h", "127.0.0.1", "-p", $"{_port}", "-U", "egregore"];
        Finish(Run("pg_basebackup", [.. source, "-D", Standby, "--checkpoint=fast", "--no-sync"]));
        File.Create(Path.Combine(Standby, "standby.signal")).Dispose();
    }

    /// <summary>
    /// Kills the server, and starts the standby at its address. That is read-only until it is promoted.
    /// </summary>
    public void SwitchToStandby()
    {
        Kill();
        Directory.Delete(Data, recursive: true);
        Directory.Move(Standby, Data);
        Restart();
    }

    /// <summary>Ends the recovery of a standby, so that it accepts writes.</summary>
    public void Promote() => Finish(Run("pg_ctl", "promote", "-D", Data));

    /// <summary>Returns a free port below the ephemeral range, and never the same one twice.</summary>
    public static int FreePort()
    {
        while (true)
        {
            var port = 20_000 + (Interlocked.Increment(ref _lastPort) % 12_000);
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
                return port;
            }
            catch (SocketException)
            {
                // The port is in use, so try the next one.
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Kill();
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private Process StartServer() =>
        Run(
            "postgres",
            ["-D", Data, "-p", $"{_port}", "-c", "listen_addresses=127.0.0.1", "-c", "unix_socket_directories="]
        );

    private void WaitUntilReady()
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            using var asking = Run("pg_isready", "-h", "127.0.0.1", "-p", $"{_port}");
            asking.WaitForExit();
            if (asking.ExitCode == 0)
                return;
            if (Stopwatch.GetElapsedTime(started).TotalSeconds > StartSeconds)
                throw new InvalidOperationException("PostgreSQL does not answer");
        }
    }

    private Process Run(string program, params string[] arguments)
    {
        var path = Directory
            .EnumerateDirectories(Installed)
            .Select(version => Path.Combine(version, "bin", program))
            .Last(File.Exists);
        return Environment.IsPrivilegedProcess
            ? Start(
                "env",
                [.. _enter, "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", path, .. arguments]
            )
            : Start(path, arguments);
    }

    private Process Start(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = _folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var process = Process.Start(start)!;
        process.OutputDataReceived += (_, _) => { };
        process.ErrorDataReceived += (_, _) => { };
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private static void Finish(Process process)
    {
        using (process)
        {
            process.WaitForExit();
            if (process.ExitCode != 0)
                throw new InvalidOperationException($"{process.StartInfo.FileName} failed");
        }
    }
}
