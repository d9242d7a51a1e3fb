using System.Diagnostics;
using System.Text;
using Egregore.Server;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Cluster.Tests;

/// <summary>A node in a separate process: <c>egregore serve --cluster</c>.</summary>
internal sealed class Node : IDisposable
{
    private readonly string _folder;
    private readonly string[] _more;
    private readonly bool _ownsFolder;
    private readonly StringBuilder _log = new();
    private readonly string[] _arguments;
    private Process _process = null!;
    private bool _isPaused;

    private Node(int port, string? folder, string? database, string game, string[] more)
    {
        (_folder, _ownsFolder, _more) = (
            folder ?? Directory.CreateTempSubdirectory("egregore-node-").FullName,
            folder is null,
            more
        );
        Address = new Uri($"http://127.0.0.1:{port}");
        _arguments =
        [
            Path.Combine(AppContext.BaseDirectory, "Egregore.Tools.dll"),
            "serve",
            game,
            "--url",
            Address.ToString(),
            "--data",
            _folder,
            .. database is null ? [] : new[] { "--cluster", database, "--node-endpoint", $"127.0.0.1:{InternalPort}" },
            .. more,
        ];
    }

    public Uri Address { get; }

    /// <summary>The port on which other nodes reach it.</summary>
    public int InternalPort { get; } = Postgres.FreePort();

    /// <summary>The address in the format that nodes use.</summary>
    public string Url => Address.ToString().TrimEnd('/');

    /// <summary>The URL fragment of the link that the node prints for its operator.</summary>
    public string KeyFragment => "#key=" + Key;

    /// <summary>The operator's API key.</summary>
    public string Key => File.ReadAllText(Path.Combine(_folder, "operator.key"));

    public string DataFolder => _folder;

    public bool HasEnded => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>Whether the node has exited or is paused.</summary>
    public bool IsDown => HasEnded || _isPaused;

    public string Log
    {
        get
        {
            lock (_log)
                return _log.ToString();
        }
    }

    /// <param name="database">The cluster's connection string; null for a standalone server on SQLite.</param>
    /// <param name="game">The game's library.</param>
    /// <param name="more">Extra command-line arguments.</param>
    public static Task<Node> StartAsync(string? database, string game, params string[] more) =>
        StartAsync(Postgres.FreePort(), database, game, more);

    /// <summary>Creates a node that has yet to be started.</summary>
    public static Node Create(string database, string game, string[] more) =>
        new(Postgres.FreePort(), folder: null, database, game, more);

    /// <summary>Starts a node on a given port.</summary>
    public static async Task<Node> StartAsync(int port, string? database, string game, params string[] more)
    {
        var node = new Node(port, folder: null, database, game, more);
        return await Startup.WaitAsync(node, node.StartAsync());
    }

    /// <summary>Starts another version of a standalone server, which takes over its port and its data folder.</summary>
    public async Task<Node> ReplaceAsync(string game)
    {
        var node = new Node(Address.Port, _folder, database: null, game, [.. _more.Union(["--take-over"])]);
        return await Startup.WaitAsync(node, node.StartAsync());
    }

    /// <summary>Waits for a text in its log.</summary>
    public async Task WaitForLogAsync(string text)
    {
        for (var clock = Stopwatch.StartNew(); !Log.Contains(text, StringComparison.Ordinal); await Task.Delay(50))
            Assert.True(clock.Elapsed < Patience.Time, $"its log lacks '{text}':\n{Log}");
    }

    /// <summary>Starts a node in the test's own process.</summary>
    public static Task<EgregoreServer> StartInProcessAsync(Game game, string database, string folder) =>
        EgregoreCluster.StartAsync(
            game,
            new ServerOptions
            {
                Url = $"http://127.0.0.1:{Postgres.FreePort()}",
                DataFolder = folder,
                Log = false,
                PagesFolder = "",
                BrowserFolder = "",
            },
            new ClusterOptions { Database = database, Endpoint = $"127.0.0.1:{Postgres.FreePort()}" }
        );

    /// <summary>Runs another command of <c>egregore</c>, and returns what it prints.</summary>
    public static async Task<string> RunAsync(string[] arguments, string apiKey = "")
    {
        var tool = Path.Combine(AppContext.BaseDirectory, "Egregore.Tools.dll");
        using var run = Process.Start(
            new ProcessStartInfo("dotnet", [tool, .. arguments])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment = { ["EGREGORE_API_KEY"] = apiKey },
            }
        )!;
        return (await run.StandardOutput.ReadToEndAsync() + await run.StandardError.ReadToEndAsync()).Trim();
    }

    /// <summary>Starts or restarts the process, and waits until it listens.</summary>
    public async Task StartAsync()
    {
        _isPaused = false;
        var listens = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _process = new Process
        {
            StartInfo = new ProcessStartInfo("dotnet", _arguments)
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            },
        };
        _process.OutputDataReceived += (_, line) => Read(line.Data);
        _process.ErrorDataReceived += (_, line) => Read(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        Task starting = Task.WhenAny(listens.Task, _process.WaitForExitAsync()).WaitAsync(Patience.Time);
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!listens.Task.IsCompleted)
            throw new InvalidOperationException((HasEnded ? "it ended: " : "it did not listen in time: ") + Log);

        void Read(string? line)
        {
            lock (_log)
                _log.AppendLine(line);
            if (line?.Contains(Address.Authority, StringComparison.Ordinal) ?? false)
                listens.TrySetResult();
        }
    }

    /// <summary>Sends SIGKILL, so the node flushes nothing and notifies nobody.</summary>
    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    /// <summary>Sends SIGTERM, for a graceful shutdown.</summary>
    public void Stop() => Signal("TERM");

    /// <summary>Sends SIGUSR1, so the node finishes its rooms first.</summary>
    public void Drain() => Signal("USR1");

    /// <summary>Sends SIGSTOP, so the node hangs with its sockets open.</summary>
    public void Pause()
    {
        Signal("STOP");
        _isPaused = true;
    }

    /// <summary>Sends SIGCONT.</summary>
    public void Resume() => Signal("CONT");

    /// <summary>Whether its process has a TCP socket with this local port. Linux only.</summary>
    public bool HasSocketOn(int port)
    {
        const int LocalAddress = 1;
        const int Inode = 9;
        string[] sockets =
        [
            .. from table in Directory.GetFiles("/proc/net", "tcp*")
            from line in File.ReadLines(table)
            let columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where columns[LocalAddress].EndsWith($":{port:X4}", StringComparison.Ordinal)
            select $"socket:[{columns[Inode]}]",
        ];
        try
        {
            var files = new DirectoryInfo($"/proc/{_process.Id}/fd").EnumerateFileSystemInfos();
            return files.Any(file => sockets.Contains(file.LinkTarget));
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            // The process has ended, or is being started again.
            return false;
        }
    }

    public Task EndAsync() => _process.WaitForExitAsync().WaitAsync(Patience.Time);

    public void Dispose()
    {
        if (!_process.HasExited)
            Kill();
        _process.Dispose();
        if (_ownsFolder)
            Directory.Delete(_folder, recursive: true);
    }

    private void Signal(string name)
    {
        using var kill = Process.Start("kill", [$"-{name}", $"{_process.Id}"]);
        kill.WaitForExit();
    }
}
