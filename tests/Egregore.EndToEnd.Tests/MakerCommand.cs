using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;

namespace Egregore.EndToEnd.Tests;

/// <summary>A command, most often <c>dotnet</c>, with its own home folder.</summary>
internal sealed class MakerCommand : IDisposable
{
    /// <summary>The variable for how well a publish compresses. Tests of sizes empty it, and get the default.</summary>
    public const string Compression = "_BlazorBrotliCompressionLevel";

    // The longest build takes two minutes on an idle machine.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(15);

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private TaskCompletionSource _more = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _openStreams = 2;

    public MakerCommand(
        string home,
        string folder,
        string[] arguments,
        string program = "dotnet",
        Dictionary<string, string>? variables = null
    )
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["DOTNET_CLI_HOME"] = Path.Combine(home, "home");
        start.Environment["NUGET_PACKAGES"] = Path.Combine(Maker.Shared, "packages");
        start.Environment["npm_config_prefer_offline"] = "true";
        start.Environment["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false";
        start.Environment[Compression] = "Fastest";
        start.Environment["DOTNET_NOLOGO"] = "1";
        // Builds leave no process behind that would keep the output open.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        foreach (var (name, value) in variables ?? [])
            start.Environment[name] = value;
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => OnLine(line.Data);
        _process.ErrorDataReceived += (_, line) => OnLine(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The number of its process.</summary>
    public int Id => _process.Id;

    /// <summary>The output so far.</summary>
    public string Output
    {
        get
        {
            lock (_output)
                return _output.ToString();
        }
    }

    public async Task EndsAsync()
    {
        var code = await ExitAsync();
        Assert.True(code == 0, $"{_process.StartInfo.FileName} exited with code {code}:\n{Output}");
    }

    /// <summary>Waits for its exit code.</summary>
    public async Task<int> ExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(WaitTimeout);
        return _process.ExitCode;
    }

    /// <summary>Waits until the command has printed a text the given number of times.</summary>
    public Task WaitForOutputAsync(string text, int times = 1) =>
        WaitForOutputAsync(new Regex(Regex.Escape(text)), times);

    public async Task WaitForOutputAsync(Regex text, int times = 1)
    {
        using var timeout = new CancellationTokenSource(WaitTimeout);
        while (true)
        {
            Task more;
            lock (_output)
            {
                if (text.Count(_output.ToString()) >= times)
                    return;
                Assert.True(_openStreams > 0, $"it exited before printing '{text}' {times} times:\n{_output}");
                more = _more.Task;
            }

            try
            {
                await more.WaitAsync(timeout.Token);
            }
            catch (OperationCanceledException)
            {
                Assert.Fail($"it did not print '{text}' {times} times:\n{_output}");
            }
        }
    }

    /// <summary>Sends SIGKILL to the command and all its children.</summary>
    public void Kill()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
    }

    public void Dispose()
    {
        if (!_process.HasExited)
            Kill();
        _process.Dispose();
    }

    private void OnLine(string? line)
    {
        lock (_output)
        {
            if (line is null)
                _openStreams--;
            else
                _output.AppendLine(line);
            _more.SetResult();
            _more = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }
}
