using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text;

namespace Egregore.EndToEnd.Tests;

/// <summary>A real <c>egregore serve</c> process on a loopback port, with its own data folder.</summary>
internal sealed class ServerProcess : IDisposable
{
    private readonly StringBuilder _log = new();
    private (string Text, TaskCompletionSource Said)? _awaited;
    private Process _process;
    private IReadOnlyDictionary<string, string> _environment = new Dictionary<string, string>();
    private string[] _program = ["dotnet"];

    private ServerProcess(Process process, string dataPath)
    {
        _process = process;
        DataPath = dataPath;
    }

    /// <summary>
    /// The printed address, as <c>http://127.0.0.1:PORT</c>; with accounts, the host is <c>localhost</c>.
    /// </summary>
    public string Address { get; private set; } = "";

    public string DataPath { get; }

    /// <summary>The operator's API key.</summary>
    public string Key => File.ReadAllText(Path.Combine(DataPath, "operator.key"));

    /// <summary>The URL fragment of the link that the server prints for its operator.</summary>
    public string KeyFragment => "#key=" + Key;

    /// <summary>A JavaScript expression: the promise of the helpers' report.</summary>
    public string WorkScript => WorkScriptFor(Key);

    public static string WorkScriptFor(string key) =>
        $"fetch('/api/work', {{ headers: {{ authorization: 'Bearer {key}' }} }}).then((answer) => answer.json())";

    /// <summary>A client with the operator's key.</summary>
    public HttpClient NewOperator() =>
        new() { BaseAddress = new(Address), DefaultRequestHeaders = { Authorization = new("Bearer", Key) } };

    public string Log
    {
        get
        {
            lock (_log)
                return _log.ToString();
        }
    }

    /// <summary>Starts it in the Development environment, in which pages can simulate a slow network.</summary>
    public static Task<ServerProcess> StartInDevelopmentAsync(params string[] arguments) =>
        StartAsync(new Dictionary<string, string> { ["DOTNET_ENVIRONMENT"] = "Development" }, arguments);

    public static Task<ServerProcess> StartAsync(params string[] arguments) =>
        StartAsync(new Dictionary<string, string>(), arguments);

    public static async Task<ServerProcess> StartAsync(
        IReadOnlyDictionary<string, string> environment,
        params string[] arguments
    )
    {
        var data = Directory.CreateTempSubdirectory("egregore-e2e-").FullName;
        var server = new ServerProcess(new Process(), data) { _environment = environment };
        return await Startup.WaitAsync(server, server.LaunchAsync(0, arguments));
    }

    /// <summary>Starts it through another command, such as <c>nsenter</c>.</summary>
    public static async Task<ServerProcess> StartInsideAsync(string[] command, params string[] arguments)
    {
        var data = Directory.CreateTempSubdirectory("egregore-e2e-").FullName;
        var server = new ServerProcess(new Process(), data) { _program = [.. command, "dotnet"] };
        return await Startup.WaitAsync(server, server.LaunchAsync(0, arguments));
    }

    /// <summary>Waits until it has printed a text.</summary>
    public Task WaitForOutputAsync(string text)
    {
        var printed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_log)
        {
            if (_log.ToString().Contains(text, StringComparison.Ordinal))
                return Task.CompletedTask;
            _awaited = (text, printed);
        }

        return printed.Task.WaitAsync(Patience.Time);
    }

    /// <summary>Waits until it has ended by itself, and returns its exit code.</summary>
    public async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Patience.Time);
        return _process.ExitCode;
    }

    /// <summary>Sends SIGKILL, so no handler runs and nothing is flushed.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Starts again on the same port and the same data.</summary>
    public Task RestartAsync(params string[] arguments) => LaunchAsync(new Uri(Address).Port, arguments);

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        _process.Dispose();
        Directory.Delete(DataPath, recursive: true);
    }

    private async Task LaunchAsync(int port, string[] arguments)
    {
        var start = new ProcessStartInfo(_program[0], _program[1..])
        {
            WorkingDirectory = Root(),
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (
            var argument in (string[])
                [Cli, "serve", "--url", $"http://127.0.0.1:{port}", "--data", DataPath, .. arguments]
        )
        {
            start.ArgumentList.Add(argument);
        }

        start.Environment["EGREGORE_GAME"] = Game("VoxelArena");
        // A test that needs the village passes --set Config:Village=on.
        start.Environment["Egregore__Config__Village"] = "off";
        foreach (var (name, value) in _environment)
            start.Environment[name] = value;

        var address = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, e) => Read(e.Data, address);
        _process.ErrorDataReceived += (_, e) => Read(e.Data, address);
        var process = _process;
        _process.Exited += (_, _) =>
        {
            if (address.Task.IsCompleted)
                return;
            // Wait until its last output has been read.
            process.WaitForExit();
            address.TrySetException(
                new InvalidOperationException("the server ended before it printed its address:\n" + Log)
            );
        };
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        Address = await address.Task.WaitAsync(Patience.Time);
        if (_program is not ["dotnet"])
            return;
        // The first request for it costs the server seconds of CPU time, and a page waits only for ten.
        using var http = new HttpClient { Timeout = Patience.Time };
        using var description = await http.GetAsync(Address + "/_egregore/game.json");
    }

    private void Read(string? line, TaskCompletionSource<string> address)
    {
        if (line is null)
            return;
        lock (_log)
        {
            _log.AppendLine(line);
            if (_awaited is { } awaited && line.Contains(awaited.Text, StringComparison.Ordinal))
                awaited.Said.TrySetResult();
        }

        var at = Math.Max(
            line.IndexOf("http://127.0.0.1:", StringComparison.Ordinal),
            line.IndexOf("http://localhost:", StringComparison.Ordinal)
        );
        if (at >= 0)
        {
            address.TrySetResult(
                line[at..].Split(' ', '/', StringSplitOptions.RemoveEmptyEntries) is [var scheme, var host, ..]
                    ? $"{scheme}//{host}"
                    : line[at..]
            );
        }
    }

#if DEBUG
    private const string Configuration = "Debug";
#else
    private const string Configuration = "Release";
#endif

    /// <summary>The path of the built CLI.</summary>
    public static string Cli =>
        Path.Combine(Root(), "tools/Egregore.Tools/bin", Configuration, "net11.0/Egregore.Tools.dll");

    /// <summary>The path of a built game in <c>samples/</c>.</summary>
    public static string Game(string name, string folder = "samples") =>
        Path.Combine(Root(), folder, name, "bin", Configuration, "net11.0", name + ".dll");

    /// <summary>The root folder of the checkout.</summary>
    public static string Root([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../.."));
}
