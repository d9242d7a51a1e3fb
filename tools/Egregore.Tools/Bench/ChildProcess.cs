using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Egregore.Tools.Bench;

/// <summary>
/// A child process of a benchmark, with its output lines and the CPU time that the kernel reports. Disposing it kills
/// the process and its children.
/// </summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    // USER_HZ, the time unit of /proc, is 100 on every Linux that .NET runs on.
    private const double ClockTicksPerSecond = 100;
    private const int ErrorCharactersMax = 4000;

    private readonly Process _process;
    private readonly string _name;
    private readonly StringBuilder _errors = new();

    /// <summary>MSBuild prints its errors to the standard output.</summary>
    private string _lastSkippedLine = "";

    private ChildProcess(Process process, string name)
    {
        _process = process;
        _name = name;
        process.ErrorDataReceived += (_, line) =>
        {
            lock (_errors)
            {
                if (line.Data is { } text && _errors.Length < ErrorCharactersMax)
                    _errors.Append(text).Append(" | ");
            }
        };
        process.BeginErrorReadLine();
    }

    /// <summary>The command line that starts this program (the CLI): the .NET host and the assembly.</summary>
    /// <exception cref="BenchException">The running program is not the CLI.</exception>
    public static string[] Cli
    {
        get
        {
            var library = Path.Combine(AppContext.BaseDirectory, "Egregore.Tools.dll");
            if (!File.Exists(library))
            {
                throw new BenchException(
                    "this area starts servers and bots as separate processes: run it as 'egregore bench'."
                );
            }

            var path = Environment.ProcessPath;
            return [Path.GetFileNameWithoutExtension(path) == "dotnet" ? path! : "dotnet", library];
        }
    }

    public int Id => _process.Id;

    /// <summary>Starts a program.</summary>
    /// <exception cref="BenchException">The program was not found.</exception>
    public static ChildProcess Start(
        string program,
        IEnumerable<string> arguments,
        string? directory = null,
        params (string Key, string Value)[] environment
    )
    {
        var start = new ProcessStartInfo(program)
        {
            WorkingDirectory = directory ?? "",
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);
        foreach ((var key, var value) in environment)
            start.Environment[key] = value;
        var name =
            $"{Path.GetFileName(program)} {string.Join(' ', start.ArgumentList.Take(2).Select(Path.GetFileName))}";
        try
        {
            return new ChildProcess(
                Process.Start(start) ?? throw new BenchException($"{program} did not start."),
                name
            );
        }
        catch (Win32Exception missing)
        {
            var installHint = program switch
            {
                "node" or "npm" or "npm.cmd" => "Node 26 or later from https://nodejs.org",
                "ip" => "apt-get install iproute2",
                _ => $"apt-get install {program}",
            };
            throw new BenchException($"{program} was not found; get it: {installHint}", missing);
        }
    }

    /// <summary>Starts another instance of this program (the CLI).</summary>
    /// <exception cref="BenchException">The running program is not the CLI.</exception>
    public static ChildProcess StartCli(params string[] arguments) => Start(Cli[0], [Cli[1], .. arguments]);

    /// <summary>
    /// User and system time of the whole process so far, in seconds, from <c>/proc/PID/stat</c>, to a hundredth of a
    /// second.
    /// </summary>
    /// <exception cref="BenchException">The system is not Linux, or the process has exited.</exception>
    public double CpuSeconds() => CpuSecondsOf(_process.Id) ?? throw Ended();

    /// <summary>The CPU time of any process; null if it has exited.</summary>
    /// <exception cref="BenchException">The system is not Linux.</exception>
    public static double? CpuSecondsOf(int process)
    {
        if (!OperatingSystem.IsLinux())
            throw new BenchException("the CPU time of a process is read from /proc: run this area on Linux.");
        try
        {
            var stat = File.ReadAllText($"/proc/{process}/stat");
            // The second field, the name, may hold spaces; utime and stime are fields 14 and 15.
            var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            return (
                    double.Parse(fields[11], CultureInfo.InvariantCulture)
                    + double.Parse(fields[12], CultureInfo.InvariantCulture)
                ) / ClockTicksPerSecond;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>The private, anonymous memory of the process, in bytes, from <c>/proc/PID/status</c>.</summary>
    /// <exception cref="BenchException">The system is not Linux, or the process has exited.</exception>
    public long PrivateBytes()
    {
        const string Field = "RssAnon:";
        if (!OperatingSystem.IsLinux())
            throw new BenchException("the memory of a process is read from /proc: run this area on Linux.");
        try
        {
            string line = File.ReadLines($"/proc/{_process.Id}/status")
                .FirstOrDefault(line => line.StartsWith(Field, StringComparison.Ordinal))
                ?? throw Ended();
            return long.Parse(line.AsSpan(Field.Length).Trim().TrimEnd(" kB"), CultureInfo.InvariantCulture) * 1024;
        }
        catch (IOException)
        {
            throw Ended();
        }
    }

    /// <summary>The next line that begins with a prefix; others are skipped.</summary>
    /// <exception cref="BenchException">The process exited first, or the wait timed out.</exception>
    public Task<string> ReadAsync(string prefix, TimeSpan within, CancellationToken cancellation) =>
        ReadAsync(line => line.StartsWith(prefix, StringComparison.Ordinal), within, cancellation);

    /// <summary>The next line that contains the text; others are skipped.</summary>
    /// <exception cref="BenchException">The process exited first, or the wait timed out.</exception>
    public Task<string> ReadLineWithAsync(string text, TimeSpan within, CancellationToken cancellation) =>
        ReadAsync(line => line.Contains(text, StringComparison.Ordinal), within, cancellation);

    private async Task<string> ReadAsync(Func<string, bool> wanted, TimeSpan within, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(within);
        try
        {
            while (await _process.StandardOutput.ReadLineAsync(limit.Token).ConfigureAwait(false) is { } line)
            {
                if (wanted(line))
                    return line;
                _lastSkippedLine = line;
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new BenchException($"{_name} printed nothing for {within.TotalSeconds:0} s. {Errors()}");
        }
        throw Ended();
    }

    /// <summary>Waits until the process exits successfully.</summary>
    /// <exception cref="BenchException">The process failed.</exception>
    public async Task EndsAsync(CancellationToken cancellation)
    {
        await _process.WaitForExitAsync(cancellation).ConfigureAwait(false);
        if (_process.ExitCode != 0)
            throw Ended();
    }

    /// <summary>Writes a line to its standard input.</summary>
    public async Task WriteAsync(string line)
    {
        await _process.StandardInput.WriteLineAsync(line).ConfigureAwait(false);
        await _process.StandardInput.FlushAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        try
        {
            if (!_process.HasExited)
                _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync().ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // The process has already exited.
        }
        _process.Dispose();
    }

    private BenchException Ended() => new($"{_name} ended before it was measured. {Errors()}");

    private string Errors()
    {
        lock (_errors)
            return _errors + _lastSkippedLine;
    }
}
